import type { AnyDocument, Client } from './client.ts';
import { GraphError, type GraphResult, type GraphResultError } from './operations.ts';

/** What a query must select of each edge. The id of the node tells an entry that has moved from a new one. */
export interface ListEdge {
  readonly cursor: string;
  readonly node?: { readonly id?: string; readonly [field: string]: unknown } | null;
}

export interface ListPage<Edge> {
  readonly edges: readonly Edge[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor?: string | null };
}

export interface LiveListOptions<Data, Edge> {
  /** Finds the connection in an answer. If it is null, the list is empty. */
  readonly list: (data: Data) => ListPage<Edge> | null | undefined;
  /** Whether the list can have a node several times. */
  readonly repeats?: boolean;
}

export interface LiveList<Data, Edge> {
  readonly edges: readonly Edge[];
  /** The answer with the first page, for fields such as `totalCount`. */
  readonly data?: Data | undefined;
  readonly error?: GraphResultError | undefined;
  readonly hasMore: boolean;
  readonly isLoading: boolean;
  /** Shows `first` more entries, and tries again what has failed. */
  readonly loadMore: () => void;
}

/** A live query for the `first` entries after a cursor, with its latest answer. */
interface Page<Data> extends GraphResult<Data> {
  readonly after: string | null;
  readonly first: number;
  readonly stop: () => void;
}

/** The largest `first` that nodes accept. */
const firstMax = 1_000;
/** A list uses at most so many pages, and a few more to find its end. A connection may have 100 operations by default. */
const pagesMax = 40;
const emptyPagesMax = 10;
const readsMax = 4;
const noPage: ListPage<never> = { edges: [], pageInfo: { hasNextPage: false } };

/**
 * A list whose pages are live queries. After each answer it is put together again from its start: each page goes on from the last cursor of
 * the one before. Pages may overlap, so a change needs a new page only where it opens a gap.
 */
export class LiveListStore<Data, Edge extends ListEdge> {
  readonly #graph: Client;
  readonly #query: AnyDocument | null;
  readonly #variables: object;
  readonly #options: LiveListOptions<Data, Edge>;
  readonly #first: number;
  readonly #pages = new Set<Page<Data>>();
  readonly #used = new Set<Page<Data>>();
  #shown: LiveList<Data, Edge>;
  #wanted: number;
  /** Null while no component shows the list. */
  #reader: { readonly listener: () => void; isReading: boolean; isOutdated: boolean } | null = null;

  constructor(graph: Client, query: AnyDocument | null, variables: object, options: LiveListOptions<Data, Edge>) {
    [this.#graph, this.#query, this.#variables, this.#options] = [graph, query, variables, options];
    this.#wanted = this.#first = firstOf(variables) ?? 20;
    this.#shown = { edges: [], hasMore: false, isLoading: query !== null, loadMore: () => this.#loadMore() };
  }

  readonly get = (): LiveList<Data, Edge> => this.#shown;

  readonly subscribe = (listener: () => void): (() => void) => {
    if (this.#query !== null) this.#reader = { listener, isReading: false, isOutdated: false };
    void this.#update();
    return () => {
      this.#reader = null;
      this.#close(() => true);
    };
  };

  #loadMore(): void {
    if (this.#shown.isLoading || !(this.#shown.hasMore || this.#shown.error)) return;
    this.#wanted = this.#shown.edges.length + this.#first;
    this.#close(({ errors }) => errors !== undefined);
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
      const list = await this.#readWithoutLoss();
      if (reader !== this.#reader) return;
      reader.isReading = false;
      this.#close((page) => !this.#used.has(page));
      this.#show({ ...list, isLoading: false });
    }
  }

  /** Pages answer one by one. An entry that is missing may have moved to a page whose answer is still to come, so all are read again. */
  async #readWithoutLoss(): Promise<Partial<LiveList<Data, Edge>>> {
    const keyOf = ({ cursor, node }: Edge): string => (this.#options.repeats === true ? cursor : (node?.id ?? cursor));
    let expected = this.#shown.edges.map(keyOf);
    for (let reads = 1; ; reads++) {
      const { edges = this.#shown.edges, ...rest } = await this.#read();
      const byKey = new Map(edges.map((edge) => [keyOf(edge), edge]));
      const found = expected.filter((key) => byKey.has(key));
      if (found.length === expected.length || this.#pages.size <= 1 || reads === readsMax)
        return { ...rest, edges: [...byKey.values()] };
      expected = found;
      this.#close(() => true);
    }
  }

  /** Reads as many entries as are wanted, and at least up to the last one shown. If it fails before that one, it returns only the error. */
  async #read(): Promise<Partial<LiveList<Data, Edge>>> {
    const edges: Edge[] = [];
    let [after, hasMore, length]: [string | null, boolean, number] = [null, true, -1];
    let error: GraphResultError | undefined;
    this.#used.clear();
    try {
      for (let pages = 0; hasMore && (length < 0 || edges.length < this.#wanted); pages++) {
        if (pages === pagesMax) throw refusal('LIMIT_EXCEEDED', `a live list has at most ${pagesMax} pages`);
        // Pages grow with their distance from the start, so a long list needs few, and those that change most often are small.
        const page = await this.#pageAfter(after, Math.max(this.#first, Math.min(edges.length, firstMax)));
        edges.push(...page.edges);
        [after, hasMore] = [page.pageInfo.endCursor ?? null, page.pageInfo.hasNextPage];
        length = await this.#shownLengthIn(edges);
      }
    } catch (thrown) {
      [error] = (thrown instanceof GraphError ? thrown : refusal('BAD_INPUT', String(thrown))).errors;
      if (length < 0) return { error };
    }
    const shown = length < 0 ? edges : edges.slice(0, Math.max(length, this.#wanted));
    const head = [...this.#used].find((page) => page.after === null);
    error ??= [...this.#used].find(({ errors }) => errors)?.errors?.[0];
    return { edges: shown, hasMore: hasMore || shown.length < edges.length, data: head?.data ?? undefined, error };
  }

  /** How many of these edges reach as far as the list that is shown; -1: they may not reach so far. */
  async #shownLengthIn(edges: readonly Edge[]): Promise<number> {
    let after = this.#shown.edges.at(-1)?.cursor ?? null;
    const index = indexOf(edges, after);
    if (after === null || index >= 0) return index + 1;
    if ([...this.#pages].some((page) => indexOf(this.#listOf(page).edges, after) >= 0)) return -1;
    // The last entry may be gone, and cursors cannot be compared. So the entry after it marks the end.
    for (let pages = 0; pages < emptyPagesMax; pages++) {
      const { edges: behind, pageInfo }: ListPage<Edge> = await this.#pageAfter(after, this.#first);
      if (behind.length > 0 || !pageInfo.hasNextPage) return indexOf(edges, behind[0]?.cursor);
      after = pageInfo.endCursor ?? null;
    }
    return -1;
  }

  /** The entries after a cursor, from the open page that has most of them, or from a new one. Pages far smaller than `first` are replaced. */
  async #pageAfter(after: string | null, first: number): Promise<ListPage<Edge>> {
    const restOf = (page: Page<Data>): readonly Edge[] => {
      const { edges } = this.#listOf(page);
      return edges.slice(indexOf(edges, after) + 1);
    };
    const goesOn = (page: Page<Data>): boolean => {
      const { edges, pageInfo } = this.#listOf(page);
      return page.after === after || (indexOf(edges, after) >= 0 && pageInfo.endCursor !== after);
    };
    const open = [...this.#pages].filter((page) => 2 * page.first >= first && goesOn(page));
    const page = open.sort((a, b) => restOf(b).length - restOf(a).length)[0] ?? (await this.#open(after, first));
    this.#used.add(page);
    const list = this.#listOf(page);
    if (list === noPage && page.errors) throw new GraphError(page.errors);
    if (list.pageInfo.hasNextPage && (list.pageInfo.endCursor ?? after) === after)
      throw refusal('BAD_INPUT', 'the list does not go on: the query must use `$after` and select `endCursor`');
    return { edges: restOf(page), pageInfo: list.pageInfo };
  }

  #listOf({ data }: Page<Data>): ListPage<Edge> {
    return (data ? this.#options.list(data) : null) ?? noPage;
  }

  /** Resolves with the first answer. It never does if the list is no longer shown, which ends the round. */
  #open(after: string | null, first: number): Promise<Page<Data>> {
    return new Promise((resolve) => {
      if (this.#reader === null) return;
      const next = ({ data, errors }: GraphResult): void => {
        const isFirst = !('data' in page);
        resolve(Object.assign(page, { data, errors }));
        if (!isFirst) void this.#update();
      };
      const error = (errors: unknown): void => next({ errors: errors as readonly GraphResultError[] });
      const operation = { query: this.#query ?? '', variables: { ...this.#variables, first, after } };
      const page: Page<Data> = { after, first, stop: this.#graph.watch(operation, { next, error, complete() {} }) };
      this.#pages.add(page);
    });
  }

  #close(isOver: (page: Page<Data>) => boolean): void {
    for (const page of this.#pages) if (isOver(page) && this.#pages.delete(page)) page.stop();
  }
}

export function firstOf(variables: object): number | undefined {
  return 'first' in variables && typeof variables.first === 'number' ? variables.first : undefined;
}

function indexOf(edges: readonly ListEdge[], cursor: string | null | undefined): number {
  return edges.findIndex((edge) => edge.cursor === cursor);
}

function refusal(code: string, message: string): GraphError {
  return new GraphError([{ message, extensions: { code } }]);
}
