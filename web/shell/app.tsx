import { Outlet, useMatches } from '@tanstack/react-router';
import { useEffect, useRef, type ReactNode } from 'react';
import { arrival } from '../account/arrival.ts';
import { useClusterFeed } from '../cluster/telemetry/cluster-feed.ts';
import {
  AccountDialog,
  ActingPersonDialog,
  AppPage,
  ClusterPanel,
  Cost,
  Help,
  OperatorSignIn,
  OwnTaskDialog,
  Palette,
  SignIn,
  TokenDialog,
  loadingPage,
} from '../chunks.tsx';
import { isBesideApp } from '../connection/beside-app.ts';
import { connection, useEndpoints } from '../connection/page-client.ts';
import { useHasAccounts } from '../connection/session.ts';
import { ownRole, tokenNeed, useMay } from '../connection/token.ts';
import { viewedPerson } from '../connection/viewed-person.ts';
import { personPrompt } from '../social/actions/acting-person.ts';
import { ownTask } from '../social/actions/own-tools.ts';
import { useDeclared } from '../social/use-declared.ts';
import { ErrorBoundary, ErrorPanel } from '../parts/states.tsx';
import { restoreFocus } from '../parts/focus.ts';
import { isHelpOpen, isPaletteOpen, useKeyboard } from '../parts/keyboard.ts';
import { useMedia } from '../parts/window.ts';
import { useObservable } from '../parts/observable.ts';
import { rootSearchOf, useValidSearch } from './page-search.ts';
import { Rail } from './rail.tsx';
import { ToastList } from './toast-list.tsx';
import { TopBar } from './top-bar.tsx';

export function App(): ReactNode {
  const role = useObservable(ownRole);
  // Nodes let only operators connect as another person.
  const isOperator = role === 'operate' || (role !== null && viewedPerson !== null);
  return isBesideApp && !isOperator ? <OperatorSignIn /> : <Frame />;
}

/** The frame of every page. From 1,200 px on the cluster can stand beside the graph. */
function Frame(): ReactNode {
  const { via, monitor } = useValidSearch(rootSearchOf);
  // Of the page that is shown: the URL changes before it.
  const path = useMatches({ select: (matches) => matches.at(-1)?.pathname ?? '/' });
  const isWide = useMedia('(min-width: 1200px)');
  const isClusterPage = path === '/cluster';
  const isPlayground = path === '/playground';
  const isData = path.startsWith('/data');
  const isSettings = path === '/settings';
  const showsMonitor = isWide && !isClusterPage && !isPlayground && monitor === 'ring';
  useClusterFeed(isClusterPage || showsMonitor);
  useKeyboard();
  useChosenNode(via);
  useFocusOnNewPage(path);
  const needsToken = useObservable(tokenNeed) !== 'none';
  const isIn = useObservable(ownRole) !== null;
  if (needsToken && !isIn) return <SignIn />;
  return (
    <div className="shell">
      <a href="#main" className="skip">
        Skip to content
      </a>
      <Rail />
      <div className="frame">
        <TopBar offersMonitor={isWide && !isClusterPage && !isPlayground && !showsMonitor} />
        <div className={showsMonitor ? 'halves' : 'whole'}>
          <main id="main" tabIndex={-1}>
            <ErrorBoundary key={path} name="This page">
              {isClusterPage || isPlayground || isData || isSettings ? <Outlet /> : <PageAboutPeople />}
            </ErrorBoundary>
            {isClusterPage || isPlayground || isData ? null : <Cost />}
          </main>
          {showsMonitor ? (
            <aside className="monitor" aria-label="Cluster">
              <ErrorBoundary name="The cluster">
                <ClusterPanel />
              </ErrorBoundary>
            </aside>
          ) : null}
        </div>
      </div>
      <ToastList />
      <ErrorBoundary name="The dialog">
        <Dialogs />
      </ErrorBoundary>
    </div>
  );
}

/** Waits until a node has said that there are people: otherwise it would refuse the queries of the page, and the types are shown instead. */
function PageAboutPeople(): ReactNode {
  const [{ data, error }, readAgain] = useDeclared();
  if (data?.declared.social === true) return <Outlet />;
  if (data !== undefined) return <AppPage />;
  if (error === undefined) return loadingPage;
  return (
    <div className="page">
      <ErrorPanel error={error} onRetry={readAgain} />
    </div>
  );
}

/** After a link was followed, which is gone with its page, the focus is where the new page begins. */
function useFocusOnNewPage(path: string): void {
  const shown = useRef(path);
  useEffect(() => {
    if (shown.current === path) return undefined;
    shown.current = path;
    const frame = requestAnimationFrame(restoreFocus);
    return () => cancelAnimationFrame(frame);
  }, [path]);
}

function Dialogs(): ReactNode {
  const isChoosing = useObservable(personPrompt) !== null;
  const mayWrite = useMay('write');
  const isOfAccounts = useHasAccounts();
  const hasArrived = useObservable(arrival) !== null;
  const hasOwnTask = useObservable(ownTask) !== null;
  const needsToken = useObservable(tokenNeed) === 'asked' || (isChoosing && !mayWrite && !isOfAccounts);
  const hasHelp = useObservable(isHelpOpen);
  const hasPalette = useObservable(isPaletteOpen);
  return (
    <>
      {(isChoosing || hasArrived) && isOfAccounts ? <AccountDialog /> : null}
      {isChoosing && mayWrite && !isOfAccounts ? <ActingPersonDialog /> : null}
      {hasOwnTask ? <OwnTaskDialog /> : null}
      {hasHelp ? <Help /> : null}
      {hasPalette ? <Palette /> : null}
      {needsToken ? <TokenDialog /> : null}
    </>
  );
}

/** Connects to the node named by `?via=n3` as soon as its URL is known. */
function useChosenNode(via: string | undefined): void {
  const isKnown = useEndpoints().some((endpoint) => endpoint.nodeId === via);
  useEffect(() => {
    if (via !== undefined && isKnown) connection.choose(via);
  }, [via, isKnown]);
}
