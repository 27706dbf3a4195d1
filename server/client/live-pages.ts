import type { Sink } from './connection.ts';
import { GraphError, type GraphResult, type GraphResultError } from './operations.ts';

/** What a query must select of each edge. The id of the node tells an entry that has moved from a new one. */
export interface ListEdge {
  readonly cursor: string;
  readonly node?: { readonly id?: string; readonly [field: string]: unknown } | null;
}

export interface ListPage<Edge> {
  readonly edges: readonly Edge[];
  readonly pageInfo: {
    readonly hasNextPage: boolean;
    readonly endCursor?: string | null;
    /** Only for a list with `from`. */
    readonly hasPreviousPage?: boolean;
    readonly startCursor?: string | null;
  };
}

/** A list in one direction. */
export interface Direction<Data, Edge> {
  readonly first: number;
  readonly watch: (first: number, after: string | null, sink: Sink<GraphResult>) => () => void;
  readonly list: (data: Data) => ListPage<Edge> | null | undefined;
  readonly keyOf: (edge: Edge) => string;
  /** What the query must do to go on, for an error message. */
  readonly needs: string;
  /** Called when a page that was read has another answer. */
  readonly onChange: () => void;
}

/** The entries that were read in one direction, the nearest first. */
export interface Stretch<Data, Edge> {
  readonly edges: readonly Edge[];
  readonly hasMore: boolean;
  readonly data?: Data | undefined;
  readonly error?: GraphResultError | undefined;
}

/** A live query for the `first` entries after a cursor, with its latest answer. */
interface Page<Data> extends GraphResult<Data> {
  readonly after: string | null;
  readonly first: number;
  readonly stop: () => void;
}

/** The largest `first` that nodes accept. */
const firstMax = 1_000;
/** A list uses at most this many pages, and a few more to find its end. A connection may have 100 operations by default. */
const pagesMax = 40;
const emptyPagesMax = 10;
const noPage: ListPage<never> = { edges: [], pageInfo: { hasNextPage: false } };

/**
 * The live queries that follow a list in one direction. Each page goes on from the last cursor of the one before. Pages may overlap, so a change
 * needs a new page only where it opens a gap.
 */
export class LivePages<Data, Edge extends ListEdge> {
  shown: Stretch<Data, Edge> = { edges: [], hasMore: false };
  #wanted: number;
  readonly #direction: Direction<Data, Edge>;
  readonly #first: number;
  readonly #pages = new Set<Page<Data>>();
  readonly #used = new Set<Page<Data>>();

  constructor(direction: Direction<Data, Edge>) {
    this.#direction = direction;
    this.#wanted = this.#first = direction.first;
  }

  get size(): number {
    return this.#pages.size;
  }

  /** Asks for more entries than are shown. */
  grow(count = this.#first): void {
    this.#wanted = this.shown.edges.length + count;
  }

  /** Ends the pages that the last read did not need. */
  closeUnused(): void {
    this.close((page) => !this.#used.has(page));
  }

  /** Reads as many entries as are wanted, and at least up to the last one shown. If it fails before that one, it returns those that are shown. */
  async read(start: string | null): Promise<Stretch<Data, Edge>> {
    const edges: Edge[] = [];
    let [after, hasMore, length] = [start, true, -1];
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
      if (length < 0) return { ...this.shown, error };
    }
    const shown = length < 0 ? edges : edges.slice(0, Math.max(length, this.#wanted));
    const [head] = this.#used;
    error ??= [...this.#used].find(({ errors }) => errors)?.errors?.[0];
    const distinct = distinctBy(shown, this.#direction.keyOf);
    return { edges: distinct, hasMore: hasMore || shown.length < edges.length, data: head?.data ?? undefined, error };
  }

  /** How many of these edges reach as far as the list that is shown; -1: they may not reach so far. */
  async #shownLengthIn(edges: readonly Edge[]): Promise<number> {
    let after = this.shown.edges.at(-1)?.cursor ?? null;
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
    const open = [...this.#pages].filter((page) => 'data' in page && 2 * page.first >= first && goesOn(page));
    const page = open.sort((a, b) => restOf(b).length - restOf(a).length)[0] ?? (await this.#open(after, first));
    this.#used.add(page);
    const list = this.#listOf(page);
    if (list === noPage && page.errors) throw new GraphError(page.errors);
    if (list.pageInfo.hasNextPage && (list.pageInfo.endCursor ?? after) === after)
      throw refusal('BAD_INPUT', `the list does not go on: the query must ${this.#direction.needs}`);
    return { edges: restOf(page), pageInfo: list.pageInfo };
  }

  #listOf({ data }: Page<Data>): ListPage<Edge> {
    return (data ? this.#direction.list(data) : null) ?? noPage;
  }

  /** Resolves with the first answer. It never does if the list is no longer shown, which ends the round. */
  #open(after: string | null, first: number): Promise<Page<Data>> {
    return new Promise((resolve) => {
      const next = ({ data, errors }: GraphResult): void => {
        const isFirst = !('data' in page);
        resolve(Object.assign(page, { data, errors }));
        if (!isFirst) this.#direction.onChange();
      };
      const error = (errors: unknown): void => next({ errors: errors as readonly GraphResultError[] });
      const page: Page<Data> = {
        after,
        first,
        stop: this.#direction.watch(first, after, { next, error, complete() {} }),
      };
      this.#pages.add(page);
    });
  }

  close(isOver: (page: Page<Data>) => boolean = () => true): void {
    for (const page of this.#pages) if (isOver(page) && this.#pages.delete(page)) page.stop();
  }
}

export function distinctBy<Edge>(edges: readonly Edge[], keyOf: (edge: Edge) => string): readonly Edge[] {
  return [...new Map(edges.map((edge) => [keyOf(edge), edge])).values()];
}

function indexOf(edges: readonly ListEdge[], cursor: string | null | undefined): number {
  return edges.findIndex((edge) => edge.cursor === cursor);
}

function refusal(code: string, message: string): GraphError {
  return new GraphError([{ message, extensions: { code } }]);
}
