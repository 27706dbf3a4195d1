import { RouterProvider } from '@tanstack/react-router';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { Provider } from 'urql';
import { takeArrival } from './account/arrival.ts';
import { connection, followSession, urqlClient, pagePath } from './connection/page-client.ts';
import { actAs, followOtherTabs } from './social/actions/acting-person.ts';
import { DeclaredDocument } from './generated/graphql.ts';
import { loadAhead } from './chunks.tsx';
import { guardDoubleClicks } from './parts/double-click.ts';
import { keepFocus } from './parts/focus.ts';
import { router } from './shell/router.tsx';
import './parts/theme.ts';
import './styles/fonts.css';
import './styles/tokens.css';
import './styles/base.css';
import './styles/shell.css';
import './styles/picker.css';
import './styles/switch.css';
import './styles/page.css';
import './styles/people.css';
import './styles/statuses.css';

takeArrival();
followSession(actAs);
followOtherTabs();
keepFocus();
guardDoubleClicks();
// Before anything asks for it, so that the state of the cluster is shown soon.
connection.retryNow();
// Pages about people wait for it. It stays open for all of them.
urqlClient.query(DeclaredDocument, {}).subscribe(() => undefined);
const showsCluster = location.pathname === `${pagePath}/cluster` || matchMedia('(min-width: 1200px)').matches;
loadAhead(showsCluster ? 0 : 2_000);

const root = document.getElementById('root');
if (root === null) throw new Error('index.html has no element with the id root');
createRoot(root).render(
  <StrictMode>
    <Provider value={urqlClient}>
      <RouterProvider router={router} />
    </Provider>
  </StrictMode>,
);
