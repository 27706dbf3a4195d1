import { createRootRoute, createRoute, createRouter, Link, retainSearchParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import {
  AppPage,
  BotPage,
  ClusterPage,
  EntitiesPage,
  EntityPage,
  FoundPage,
  NobodyHere,
  PathPage,
  PlaygroundPage,
  SettingsPage,
  StatusPage,
} from '../chunks.tsx';
import { pagePath } from '../connection/page-client.ts';
import { readEgoView } from '../social/ego-graph/ego-view.ts';
import { PersonPage } from '../social/person-page.tsx';
import { StartPage } from '../social/start-page.tsx';
import { useHasOwnTypes } from '../social/use-declared.ts';
import {
  atLeastOf,
  personSearchOf,
  useValidSearch,
  playgroundSearchOf,
  clusterSearchOf,
  entitySearchOf,
  foundSearchOf,
  listSearchOf,
  pathSearchOf,
  rootSearchOf,
  startSearchOf,
} from './page-search.ts';
import { App } from './app.tsx';

const root = createRootRoute({
  validateSearch: rootSearchOf,
  search: { middlewares: [retainSearchParams(['via', 'monitor'])] },
  component: App,
  notFoundComponent: Nowhere,
});

const start = createRoute({
  getParentRoute: () => root,
  path: '/',
  validateSearch: startSearchOf,
  component: function StartRoute(): ReactNode {
    const { feed } = useValidSearch(startSearchOf);
    return useHasOwnTypes() && feed === undefined ? <AppPage /> : <StartPage isOfFriends={feed === 'friends'} />;
  },
});

const found = createRoute({
  getParentRoute: () => root,
  path: '/search',
  validateSearch: foundSearchOf,
  component: function FoundRoute(): ReactNode {
    const { q = '', in: among } = useValidSearch(foundSearchOf);
    return <FoundPage key={q} text={q} isOfStatuses={among === 'statuses' || q.startsWith('#')} />;
  },
});

const cluster = createRoute({
  getParentRoute: () => root,
  path: '/cluster',
  validateSearch: clusterSearchOf,
  component: function ClusterRoute(): ReactNode {
    const { sel = null } = useValidSearch(clusterSearchOf);
    return <ClusterPage selected={sel} />;
  },
});

const person = createRoute({
  getParentRoute: () => root,
  path: '/u/$id',
  validateSearch: personSearchOf,
  component: function PersonRoute(): ReactNode {
    const { id } = person.useParams();
    const { view, list, ...ego } = useValidSearch(personSearchOf);
    return <PersonPage key={id} id={id} view={view ?? 'timeline'} list={list} ego={readEgoView(ego)} />;
  },
});

const handle = createRoute({
  getParentRoute: () => root,
  path: '/@{$name}',
  component: function HandleRoute(): ReactNode {
    const { name } = handle.useParams();
    return (
      <div className="page">
        <NobodyHere id={name} />
      </div>
    );
  },
});

const settings = createRoute({ getParentRoute: () => root, path: '/settings', component: SettingsPage });

const status = createRoute({
  getParentRoute: () => root,
  path: '/s/$id',
  validateSearch: atLeastOf,
  component: function StatusRoute(): ReactNode {
    const { id } = status.useParams();
    return <StatusPage key={id} id={id} />;
  },
});

const pathFrom = createRoute({
  getParentRoute: () => root,
  path: '/path/$a',
  component: function PathFromRoute(): ReactNode {
    const { a } = pathFrom.useParams();
    return <PathPage from={a} to={null} isFar={false} />;
  },
});

const path = createRoute({
  getParentRoute: () => root,
  path: '/path/$a/$b',
  validateSearch: pathSearchOf,
  component: function PathRoute(): ReactNode {
    const { a, b } = path.useParams();
    const { far } = useValidSearch(pathSearchOf);
    return <PathPage from={a} to={b} isFar={far ?? false} />;
  },
});

const data = createRoute({ getParentRoute: () => root, path: '/data', component: AppPage });

const entities = createRoute({
  getParentRoute: () => root,
  path: '/data/$type',
  validateSearch: listSearchOf,
  component: function EntitiesRoute(): ReactNode {
    const { type } = entities.useParams();
    return <EntitiesPage key={type} type={type} search={useValidSearch(listSearchOf)} />;
  },
});

const entity = createRoute({
  getParentRoute: () => root,
  path: '/data/$type/$id',
  validateSearch: entitySearchOf,
  component: function EntityRoute(): ReactNode {
    return <EntityPage {...entity.useParams()} list={useValidSearch(entitySearchOf).list} />;
  },
});

const bot = createRoute({ getParentRoute: () => root, path: '/bot', component: BotPage });

const playground = createRoute({
  getParentRoute: () => root,
  path: '/playground',
  validateSearch: playgroundSearchOf,
  component: PlaygroundPage,
});

export const router = createRouter({
  routeTree: root.addChildren([
    start,
    found,
    cluster,
    playground,
    data,
    entities,
    entity,
    bot,
    person,
    handle,
    settings,
    status,
    pathFrom,
    path,
  ]),
  basepath: `${pagePath}/`,
  scrollRestoration: true,
  defaultPreload: false,
});

declare module '@tanstack/react-router' {
  interface Register {
    router: typeof router;
  }
}

function Nowhere(): ReactNode {
  return (
    <div className="page">
      <h1>Page not found</h1>
      <p>
        <Link to="/">Back to home</Link>
      </p>
    </div>
  );
}
