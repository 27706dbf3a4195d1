import { useEffect, useMemo, useState, useSyncExternalStore } from 'react';
import { type AnyDocument, type Client, type Operation, type Session, textOf } from './client.ts';
import { firstOf, type LiveList, type LiveListOptions, LiveListStore } from './live-list.ts';
import type { ListEdge } from './live-pages.ts';
import { readAccountLink, type AccountLink } from './mailed-links.ts';
import type {
  AnyVariables,
  GraphError,
  GraphResult,
  GraphResultError,
  TypedDocument,
  UntypedDocument,
  VariablesAnd,
} from './operations.ts';

export type { ListEdge, ListPage } from './live-pages.ts';
export type { LiveList, LiveListOptions } from './live-list.ts';

/** `data` stays while a newer answer is on its way, and if one fails. Both are missing until the first answer. */
export interface Live<Data> {
  readonly data?: Data | undefined;
  readonly error?: GraphResultError | undefined;
}

interface Store {
  readonly get: () => Live<unknown>;
  readonly subscribe: (listener: () => void) => () => void;
}

/** A live query, and the components that show it. */
interface Shared {
  live: Live<unknown>;
  readonly listeners: Set<() => void>;
  readonly stop: () => void;
}

const nothing: Live<unknown> = {};
const idle: Store = { get: () => nothing, subscribe: () => () => {} };
const running = new WeakMap<Client, Map<string, Shared>>();

/**
 * The answer to a query, now and after each change. Components that ask the same share one live query. Without a document, nothing is asked.
 * If only the variable `first` grows, the shorter answer stays until the longer one arrives.
 *
 * @example
 * const { data, error } = useLive<{ users: { totalCount: number } }>(graph, '{ users { totalCount } }');
 */
export function useLive<Data, Variables>(
  graph: Client,
  document: TypedDocument<Data, Variables> | null,
  ...rest: VariablesAnd<Variables, never>
): Live<Data>;
export function useLive<Data = AnyVariables>(
  graph: Client,
  document: UntypedDocument | null,
  variables?: AnyVariables,
): Live<Data>;
export function useLive(graph: Client, document: AnyDocument | null, variables?: object): Live<unknown> {
  const key = requestKey(document, variables);
  // oxlint-disable-next-line react/exhaustive-deps -- the key stands for the document and the variables
  const store = useMemo(() => storeOf(graph, key, document, variables), [graph, key]);
  const live = useSyncExternalStore(store.subscribe, store.get, () => nothing);
  const first = firstOf(variables ?? {}) ?? 0;
  const listKey = requestKey(document, { ...variables, first: undefined });
  // oxlint-disable-next-line react/exhaustive-deps -- another client or another list has no earlier answer
  const earlier = useMemo((): { first: number; data?: unknown } => ({ first: Infinity }), [graph, listKey]);
  useEffect(() => {
    if (live.data !== undefined) Object.assign(earlier, { first, data: live.data });
  });
  return live.data === undefined && first > earlier.first ? { ...live, data: earlier.data } : live;
}

/**
 * A list that grows by `first` entries with each `loadMore`, and stays live as a whole. The query passes `$first` and `$after` to a connection.
 * With the option `from`, it also grows towards its start. Without a document, nothing is asked.
 *
 * @example
 * const Statuses = `query ($first: Int, $after: String) {
 *   statuses(first: $first, after: $after) { edges { cursor node { id text } } pageInfo { hasNextPage endCursor } }
 * }`;
 * const list = (data: { statuses: ListPage<ListEdge> }) => data.statuses;
 * const { edges, hasMore, loadMore } = useLiveList(graph, Statuses, { first: 20 }, { list });
 */
export function useLiveList<Data, Edge extends ListEdge, Variables = AnyVariables>(
  graph: Pick<Client, 'watch'>,
  document: TypedDocument<Data, Variables> | string | null,
  variables: NoInfer<Omit<Variables, 'after'>>,
  options: LiveListOptions<Data, Edge>,
): LiveList<Data, Edge> {
  const key = requestKey(document, variables);
  // oxlint-disable-next-line react/exhaustive-deps -- the key stands for the document and the variables, and the options belong to these
  const store = useMemo(() => new LiveListStore(graph, document, variables, options), [graph, key, options.from]);
  return useSyncExternalStore(store.subscribe, store.get, store.get);
}

/**
 * Who has signed in, or null if nobody has. It is undefined while that is not known: on a server, and until an asynchronous storage is read.
 *
 * @example
 * const session = useSession(graph);
 * const greeting = session === undefined ? '' : `Hello ${session?.name ?? 'visitor'}`;
 */
export function useSession(graph: Client): Session | null | undefined {
  const known = (): Session | null | undefined => (graph.isSessionKnown ? graph.session : undefined);
  return useSyncExternalStore(graph.onSession, known, () => undefined);
}

/** `link` is null if the page was not opened by a mailed link. Both are missing until that is known. */
export interface OpenedLink {
  readonly link?: AccountLink | null;
  readonly error?: GraphError;
}

/**
 * The mailed link that has opened this page, or the one in `url`. Reading it does not use it up.
 *
 * @example
 * const { link, error } = useAccountLink(graph);
 */
export function useAccountLink(graph: Client, url?: string): OpenedLink {
  const [opened, setOpened] = useState<OpenedLink>({});
  useEffect(() => {
    let latest = 0;
    const read = (): void => {
      const own = ++latest;
      readAccountLink(graph, url).then(
        (link) => own === latest && setOpened({ link }),
        (error: GraphError) => own === latest && setOpened({ error }),
      );
    };
    read();
    // Another link to the same page does not load it again. React Native has no such event.
    globalThis.addEventListener?.('hashchange', read);
    return () => {
      latest++;
      globalThis.removeEventListener?.('hashchange', read);
    };
  }, [graph, url]);
  return opened;
}

function requestKey(document: AnyDocument | null, variables: object | undefined): string {
  return document === null ? '' : JSON.stringify([textOf(document), variables]);
}

/** Only `subscribe` leaves something behind. React does not call it on a server, or for a render that it discards. */
function storeOf(graph: Client, key: string, query: AnyDocument | null, variables: object | undefined): Store {
  if (query === null) return idle;
  // The answer stays if React ends the subscription and starts another one, as it does for a component that was hidden.
  let last = nothing;
  return {
    get: () => (last = running.get(graph)?.get(key)?.live ?? last),
    subscribe: (listener) => {
      const all = running.get(graph) ?? new Map<string, Shared>();
      const shared = all.get(key) ?? follow(graph, { query, variables }, last);
      running.set(graph, all.set(key, shared));
      shared.listeners.add(listener);
      return () => {
        shared.listeners.delete(listener);
        if (shared.listeners.size > 0) return;
        shared.stop();
        all.delete(key);
      };
    },
  };
}

function follow(graph: Client, operation: Operation, first: Live<unknown>): Shared {
  const set = (live: Live<unknown>): void => {
    shared.live = live;
    for (const listener of shared.listeners) listener();
  };
  const next = ({ data, errors }: GraphResult): void =>
    set(errors ? { data: data ?? shared.live.data, error: errors[0] } : { data });
  const error = (errors: unknown): void => set({ ...shared.live, error: (errors as readonly GraphResultError[])[0] });
  const stop = graph.watch(operation, { next, error, complete: () => {} });
  const shared: Shared = { live: first, listeners: new Set(), stop };
  return shared;
}
