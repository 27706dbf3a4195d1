/** What `first`, `after`, `last` and `before` mean (https://relay.dev/graphql/connections.htm), for any list that can be read both ways. */
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { pageLength } from '../resolvers/arguments.ts';
import type { Page } from './pages.ts';

export interface PagingArguments {
  readonly first?: number | null;
  readonly after?: string | null;
  readonly last?: number | null;
  readonly before?: string | null;
}

export interface TwoWayList<Item, Position> {
  /** Throws BAD_INPUT. `argument`: its name, for the message. */
  positionOf(cursor: string, argument: string): Position;
  /** Negative if the edge comes before the position. */
  compare(edge: Item, position: Position): number;
  /** The entries after a position, or from the start. The list may act as if it ended at `end`. */
  forwards(length: number, after: Position | null, end?: Position): MaybePromise<Page<Item>>;
  /** The same for the reversed list: the nearest entry comes first, and the next page is the one nearer to the start. */
  backwards(length: number, before: Position | null): MaybePromise<Page<Item>>;
  /** Counts the entries, or returns null if they are too many. */
  count?(): MaybePromise<number | null>;
  /** Converts a cursor of an earlier release. */
  presentCursor?(cursor: string): MaybePromise<string>;
  /** Default: its time and id. */
  readonly cursor?: (edge: Item) => string;
}

/** Most lists have few unread entries, so a count begins with a short page. */
const countedAtFirst = 4;
const growth = 5;

/** A list with the page that its arguments ask for. */
export class Paging<Item, Position> {
  readonly cursor: TwoWayList<Item, Position>['cursor'];
  readonly #list: TwoWayList<Item, Position>;
  readonly #first: number;
  /** The argument `last`. Null if the page is not cut from its end. */
  readonly #last: number | null;
  readonly #start: Position | null;
  readonly #end: Position | null;
  readonly #isBackwards: boolean;
  readonly #args: PagingArguments;

  /** Checks the arguments, and reads nothing. */
  constructor(list: TwoWayList<Item, Position>, args: PagingArguments) {
    const { first = null, after = null, last = null, before = null } = args;
    this.cursor = list.cursor;
    this.#list = list;
    this.#args = args;
    this.#first = pageLength(first);
    this.#last = last === null ? null : pageLength(last, 'last');
    this.#start = after === null ? null : list.positionOf(after, 'after');
    this.#end = before === null ? null : list.positionOf(before, 'before');
    this.#isBackwards = first === null && (last !== null || (before !== null && after === null));
  }

  page(): MaybePromise<Page<Item>> {
    const { after = null, before = null } = this.#args;
    if (!this.#list.presentCursor || (after === null && before === null)) return this.#between(this.#start, this.#end);
    const positions = allOf([this.#present(after, 'after'), this.#present(before, 'before')]);
    return andThen(positions, ([start = null, end = null]) => this.#between(start, end));
  }

  #present(cursor: string | null, argument: string): MaybePromise<Position | null> {
    const list = this.#list;
    if (cursor === null) return null;
    return andThen(list.presentCursor?.(cursor) ?? cursor, (present) => list.positionOf(present, argument));
  }

  #between(start: Position | null, end: Position | null): MaybePromise<Page<Item>> {
    const [first, last] = [this.#first, this.#last];
    if (this.#isBackwards) return andThen(between(mirrored(this.#list), last ?? first, end, start), turned);
    const page = between(this.#list, Math.max(first, last ?? 0), start, end);
    return last === null ? page : andThen(page, lastOfFirst(first, last));
  }

  count(): MaybePromise<number | null> {
    return this.#list.count?.() ?? null;
  }

  /** The number of entries before a cursor, up to `max`. Null: the list gave up its search for them. */
  countBefore(cursor: string | null, max: number): MaybePromise<number | null> {
    const countUpTo = (length: number, end: Position | null): MaybePromise<number | null> =>
      andThen(between(this.#list, length, null, end), ({ edges, hasNextPage }) => {
        if (!hasNextPage || edges.length === max) return edges.length;
        return length === max ? null : countUpTo(Math.min(max, growth * length), end);
      });
    return andThen(this.#present(cursor, 'cursor'), (end) => countUpTo(Math.min(max, countedAtFirst), end));
  }
}

/** Cuts a page to its first entries, and these to their last ones. */
function lastOfFirst(first: number, last: number): <Item>(page: Page<Item>) => Page<Item> {
  return (page) => {
    const edges = page.edges.slice(0, first);
    return {
      ...(edges.length < page.edges.length ? endingWith(edges, page, true) : page),
      edges: edges.slice(Math.max(0, edges.length - last)),
      hasPreviousPage: page.hasNextPage || page.edges.length > last,
    };
  };
}

type OneWayList<Item, Position> = Pick<TwoWayList<Item, Position>, 'forwards' | 'compare'>;

/** The first entries between two positions. Only these count for `hasNextPage`. */
function between<Item, Position>(
  list: OneWayList<Item, Position>,
  length: number,
  start: Position | null,
  end: Position | null,
): MaybePromise<Page<Item>> {
  if (end === null) return list.forwards(length, start);
  return andThen(list.forwards(length + 1, start, end), (page) => {
    // The edges are in order, and a comparison may have to make a cursor.
    const edges = page.edges.slice(0, page.edges.findLastIndex((edge) => list.compare(edge, end) < 0) + 1);
    if (edges.length > length) return endingWith(edges.slice(0, length), page, true);
    const farthest = page.lastChecked ?? page.edges.at(-1);
    return farthest !== undefined && list.compare(farthest, end) >= 0 ? endingWith(edges, page, false) : page;
  });
}

/** The beginning of a page. How far the search went behind it no longer matters. */
function endingWith<Item>(edges: readonly Item[], page: Page<Item>, hasNextPage: boolean): Page<Item> {
  return { ...page, edges, hasNextPage, lastChecked: undefined };
}

function mirrored<Item, Position>(list: TwoWayList<Item, Position>): OneWayList<Item, Position> {
  return {
    forwards: (length, position) => list.backwards(length, position),
    compare: (edge, position) => -list.compare(edge, position),
  };
}

/** A page of the reversed list, in the order of the list. */
function turned<Item>({ edges, hasNextPage, hasPreviousPage, lastChecked, ...rest }: Page<Item>): Page<Item> {
  return {
    ...rest,
    edges: edges.toReversed(),
    hasNextPage: hasPreviousPage,
    hasPreviousPage: hasNextPage,
    firstChecked: lastChecked,
  };
}
