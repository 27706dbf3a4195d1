import type { AnyDocument, Client, Sink } from './client.ts';
import { distinctBy, LivePages, type ListEdge, type ListPage, type Stretch } from './live-pages.ts';
import type { GraphResult, GraphResultError } from './operations.ts';

export interface LiveListOptions<Data, Edge> {
  /** Finds the connection in an answer. If it is null, the list is empty. */
  readonly list: (data: Data) => ListPage<Edge> | null | undefined;
  /** Whether the list can have a node several times. */
  readonly repeats?: boolean;
  /** The cursor of the entry around which the list opens, or `end`. Default: its start. The query must also take `$last` and `$before`. */
  readonly from?: string | null | undefined;
}

export interface LiveList<Data, Edge> {
  readonly edges: readonly Edge[];
  /** The answer with the first page, for fields such as `totalCount`. */
  readonly data?: Data | undefined;
  readonly error?: GraphResultError | undefined;
  readonly hasMore: boolean;
  readonly hasPrevious: boolean;
  readonly isLoading: boolean;
  /** Shows `first` more entries, and tries again what has failed. */
  readonly loadMore: () => void;
  /** The same towards the start of the list. */
  readonly loadPrevious: () => void;
}

const readsMax = 4;
/** If more entries arrive at once beyond an end that was reached, they wait to be loaded. */
const followedMax = 1_000;

/** A list whose pages are live queries. After each answer it is put together again, outwards from the place at which it was opened. */
export class LiveListStore<Data, Edge extends ListEdge> {
  readonly #isIdle: boolean;
  readonly #from: string | null;
  readonly #keyOf: (edge: Edge) => string;
  /** Backwards and forwards. */
  readonly #sides: readonly [LivePages<Data, Edge>, LivePages<Data, Edge>];
  #shown: LiveList<Data, Edge>;
  /** Null while no component shows the list. */
  #reader: { readonly listener: () => void; isReading: boolean; isOutdated: boolean } | null = null;

  constructor(
    graph: Pick<Client, 'watch'>,
    query: AnyDocument | null,
    variables: object,
    options: LiveListOptions<Data, Edge>,
  ) {
    const { list, repeats = false, from = null } = options;
    this.#isIdle = query === null;
    this.#from = from;
    this.#keyOf = ({ cursor, node }) => (repeats ? cursor : (node?.id ?? cursor));
    const watch = (page: object, sink: Sink<GraphResult>): (() => void) =>
      this.#reader && query !== null ? graph.watch({ query, variables: { ...variables, ...page } }, sink) : () => {};
    const common = { first: firstOf(variables) ?? 20, keyOf: this.#keyOf, onChange: () => void this.#update() };
    const backwards = new LivePages<Data, Edge>({
      ...common,
      watch: (last, before, sink) => watch({ first: null, last, before }, sink),
      list: (data) => reversed(list(data)),
      needs: 'use `$last` and `$before`, and select `hasPreviousPage` and `startCursor`',
    });
    const forwards = new LivePages<Data, Edge>({
      ...common,
      watch: (first, after, sink) => watch({ first, after }, sink),
      list,
      needs: 'use `$after` and select `endCursor`',
    });
    this.#sides = [backwards, forwards];
    const loads = { loadMore: () => this.#load(forwards), loadPrevious: () => this.#load(backwards) };
    this.#shown = { edges: [], hasMore: false, hasPrevious: false, isLoading: !this.#isIdle, ...loads };
  }

  readonly get = (): LiveList<Data, Edge> => this.#shown;

  readonly subscribe = (listener: () => void): (() => void) => {
    if (!this.#isIdle) this.#reader = { listener, isReading: false, isOutdated: false };
    void this.#update();
    return () => {
      this.#reader = null;
      for (const side of this.#sides) side.close();
    };
  };

  #load(growing: LivePages<Data, Edge>): void {
    if (this.#shown.isLoading || !(growing.shown.hasMore || this.#shown.error)) return;
    growing.grow();
    for (const side of this.#sides) side.close(({ errors }) => errors !== undefined);
    this.#show({ isLoading: true });
    void this.#update();
  }

  #show(changes: Partial<LiveList<Data, Edge>>): void {
    this.#shown = { ...this.#shown, ...changes };
    this.#reader?.listener();
  }

  /** Answers that arrive meanwhile wait for the next round. So each round ends, however fast the list changes. */
  async #update(): Promise<void> {
    const reader = this.#reader;
    if (reader === null) return;
    reader.isOutdated = true;
    while (reader.isOutdated && !reader.isReading) {
      Object.assign(reader, { isOutdated: false, isReading: true });
      const { before, after, edges } = await this.#readWithoutLoss();
      if (reader !== this.#reader) return;
      reader.isReading = false;
      this.#keep(this.#sides[0], before);
      this.#keep(this.#sides[1], after);
      const { data = before.data, error = before.error, hasMore } = after;
      this.#show({ edges, data, error, hasMore, hasPrevious: before.hasMore, isLoading: false });
    }
  }

  #keep(side: LivePages<Data, Edge>, stretch: Stretch<Data, Edge>): void {
    side.shown = stretch;
    side.closeUnused();
    // A chat that has reached its newest message shows those that follow.
    if (this.#from !== null && !stretch.hasMore && !stretch.error) side.grow(followedMax);
  }

  /** Pages answer one by one. An entry that is missing may have moved to a page whose answer is still to come, so all are read again. */
  async #readWithoutLoss() {
    const [from, [backwards, forwards]] = [this.#from, this.#sides];
    let expected = this.#shown.edges.map(this.#keyOf);
    for (let reads = 1; ; reads++) {
      const before = from === null ? backwards.shown : await backwards.read(from === 'end' ? null : from);
      // No page begins at its cursor. So the entry of `from` is read as the one after its neighbour.
      const neighbour = before.edges[0]?.cursor ?? null;
      const hasStart = from !== 'end' && (neighbour !== null || !before.error);
      const after = hasStart ? await forwards.read(neighbour) : forwards.shown;
      const edges = distinctBy([...before.edges].reverse().concat(after.edges), this.#keyOf);
      const keys = new Set(edges.map(this.#keyOf));
      const found = expected.filter((key) => keys.has(key));
      if (found.length === expected.length || backwards.size + forwards.size <= 1 || reads === readsMax)
        return { before, after, edges };
      expected = found;
      for (const side of this.#sides) side.close();
    }
  }
}

/** A page as one of the reversed list. If the query does not say whether it goes on, it seems to go on without a cursor, which is an error. */
function reversed<Edge>(page: ListPage<Edge> | null | undefined): ListPage<Edge> | null {
  if (!page) return null;
  const { hasPreviousPage = true, startCursor = null } = page.pageInfo;
  return { edges: [...page.edges].reverse(), pageInfo: { hasNextPage: hasPreviousPage, endCursor: startCursor } };
}

export function firstOf(variables: object): number | undefined {
  return 'first' in variables && typeof variables.first === 'number' ? variables.first : undefined;
}
