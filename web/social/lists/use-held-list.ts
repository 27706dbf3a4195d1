/**
 * A live list that does not move while it is read. It takes two live queries of one document. The first asks what lies before the entry that was
 * on top when the list opened: how many entries, and the nearest one. The list itself begins after that one, so new entries cost it nothing.
 */
import { useLocation } from '@tanstack/react-router';
import { useEffect, useMemo, useState } from 'react';
import type { TypedDocumentNode } from 'urql';
import type { Client } from '#server/client/client.ts';
import { useLiveList } from '#server/client/react.ts';
import { send } from '../../connection/page-client.ts';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import type { OwnLikeFragment } from '../../generated/graphql.ts';
import { keepLatest } from '../../parts/keep-latest.ts';
import { useWithCards } from './use-with-cards.ts';

export interface Edge<Node> {
  readonly cursor: string;
  /** When the edge was created. Absent if the list is not one of associations. */
  readonly time?: string;
  /** Those of the association, if the query asks for them. */
  readonly properties?: Readonly<Record<string, unknown>>;
  /** Whether the reader likes the node, if that is a status. */
  readonly own?: OwnLikeFragment | null;
  /** The items of a timeline have no id of their own. */
  readonly node: (Node & { readonly id?: string; readonly status?: { readonly id: string } | null }) | null;
}

/** One page of a list as the API gives it. */
export interface Page<Node> {
  readonly countBefore?: number | null;
  readonly edges: readonly Edge<Node>[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
}

export interface HeldListOptions<Data, Variables, Node> {
  /** A query with `@live`. Unless it is a search, it also takes `$last`, `$before`, `$countsNew` and `$throttle`. */
  readonly document: TypedDocumentNode<Data, Variables>;
  readonly variables: Omit<Variables, 'first' | 'after' | 'reader'>;
  /** The list in a response; null if it could not be read or its entity does not exist. */
  readonly pick: (data: Data) => Page<Node> | null | undefined;
  /** The best matches come first, so there is no place before which all new entries lie. */
  readonly isSearch?: boolean;
  /** New entries are shown whenever this value changes. It tells that the reader has added one. */
  readonly ownAdditions?: unknown;
}

interface Shown<Node> {
  readonly edges: readonly Edge<Node>[];
  /** The entries that the list has last read, with those that are held back. */
  readonly read: readonly Edge<Node>[];
  readonly hasMore: boolean;
  /** The cursor of the first entry that was shown. Null: nothing is held back, and the next answer is shown whole. */
  readonly top: string | null;
  /** The cursor after which the list begins. Null: there is no entry before `top`. */
  readonly start: string | null;
  /** There are more new entries than are counted, so the list has stopped asking for them. */
  readonly isFarBehind?: boolean;
}

const PAGE_SIZE = 20;
/** The variables of the query for new entries. In a busy list its answer always changes, so it is sent less often. */
const NEWS = { last: 1, countsNew: true, throttle: 3_000 };
/** The documents count new entries up to this number. */
export const NEW_MAX = 50;
/** By history entry and list, so that Back shows a list as the reader left it, and they find their position again. */
const left = new Map<string, Shown<unknown>>();

/** `name` stands for the document and its variables, and must not change. `edges` is undefined until the first answer. */
export function useHeldList<Data, Variables, Node>(name: string, options: HeldListOptions<Data, Variables, Node>) {
  const { pick, isSearch = false, ownAdditions } = options;
  const key = `${useLocation({ select: (location) => location.state.__TSR_key })} ${name}`;
  const [shown, setShown] = useState(() => left.get(key) as Shown<Node> | undefined);
  useEffect(() => shown && keepLatest(left, key, shown), [key, shown]);
  const { query, variables } = useWithCards<Data, object>(options.document, options.variables);

  const top = shown?.top ?? null;
  const pause = top === null || isSearch || shown?.isFarBehind === true;
  const [news] = useSteadyQuery({ query, variables: { ...variables, ...NEWS, before: top }, pause });
  const newer = pause || news.data === undefined || news.stale ? undefined : (pick(news.data) ?? null);
  const start = newer === undefined ? (shown?.start ?? null) : (newer?.edges[0]?.cursor ?? null);

  const [openings, setOpenings] = useState(0);
  // oxlint-disable-next-line react/exhaustive-deps -- each opening reads the list again, so that it has what the reader has just written
  const source = useMemo(() => beginningAfter(start), [start, openings]);
  const list = useLiveList(source, query, { ...variables, first: PAGE_SIZE }, { list: pick });
  const { error, hasMore, isLoading, loadMore } = list;
  // A list that begins again replaces the shown one once it is as long.
  const isShort = hasMore && list.edges.length < (shown?.edges.length ?? 0) && error === undefined;
  useEffect(() => {
    if (isShort && !isLoading) loadMore();
  }, [isShort, isLoading, loadMore]);

  const isStartKnown = pause || newer !== undefined || news.error !== undefined;
  const isCurrent = isStartKnown && list.data !== undefined && !isLoading && !isShort;
  const showNew = (): void => {
    setShown(shown && { ...shown, top: null, start: null, isFarBehind: false });
    setOpenings(openings + 1);
  };
  const [lastAdditions, setLastAdditions] = useState(ownAdditions);
  if (lastAdditions !== ownAdditions) {
    setLastAdditions(ownAdditions);
    showNew();
  } else if (isCurrent && list.edges !== shown?.read) {
    const edges = top === null ? list.edges : withoutNew(list.edges, shown?.edges ?? []);
    // An empty list has nothing that could move.
    const place =
      edges[0] === undefined ? { top: null, start: null } : { ...shown, top: top ?? edges[0].cursor, start };
    setShown({ ...place, edges, read: list.edges, hasMore });
  } else if (shown && newer?.countBefore === NEW_MAX) setShown({ ...shown, start, isFarBehind: true });
  const heldWithin = isCurrent && shown ? shown.read.length - shown.edges.length : 0;
  const newCount = shown?.isFarBehind ? NEW_MAX : (newer?.countBefore ?? newer?.edges.length ?? 0) + heldWithin;
  return { edges: shown?.edges, hasMore: shown?.hasMore, error, loadMore, newCount, showNew };
}

/** Back must not show again what a page has found to be gone. */
export function forgetInLists(id: string): void {
  for (const [key, shown] of left)
    left.set(key, { ...shown, edges: shown.edges.filter(({ node }) => (node?.id ?? node?.status?.id) !== id) });
}

/** Sends the first page of a list with this cursor. */
function beginningAfter(start: string | null): Pick<Client, 'watch'> {
  return {
    watch: ({ query, variables }, sink) => {
      const { after = null }: { readonly after?: string | null } = { ...variables };
      return send({ query, variables: { ...variables, after: after ?? start } }, sink);
    },
  };
}

/** Leaves out the entries that have appeared above one that is shown. Those that follow the last one move nothing. */
function withoutNew<Node>(edges: readonly Edge<Node>[], shown: readonly Edge<Node>[]): readonly Edge<Node>[] {
  const keyOf = ({ cursor, node }: Edge<Node>): string => node?.id ?? cursor;
  const known = new Set(shown.map(keyOf));
  const last = edges.findLastIndex((edge) => known.has(keyOf(edge)));
  return edges.filter((edge, index) => index > last || known.has(keyOf(edge)));
}
