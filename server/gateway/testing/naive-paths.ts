/** What `docs/reference/paths.md` says a list holds, found by trying every way. It shares no code with the product. */
import type { Link } from './path-graph.ts';

export interface NaiveField {
  readonly paths: readonly string[];
  readonly except: readonly string[];
  readonly repeats: boolean;
  readonly width: number;
}

/** The end of one way, or of several. `from` and `type` are empty for the path `self`. */
export interface Arrival {
  readonly node: string;
  readonly from: string;
  readonly type: string;
  readonly time: number;
  readonly path: string;
  readonly pathCount: number;
  readonly distance: number;
}

export interface NaiveGraph {
  /** Both directions of each association. */
  readonly links: readonly Link[];
  /** The association type of each field. */
  readonly types: Readonly<Record<string, string>>;
  readonly fields: Readonly<Record<string, NaiveField>>;
  /** Whether an entity meets what a step has in parentheses, as the client sees the graph. */
  readonly meets: (name: string, conditions: string) => boolean;
  readonly entityOf: (name: string) => { readonly id: number; readonly createdAt: number };
}

export class NaivePaths {
  /** Whether a list was longer than the width. */
  hasCut = false;
  readonly #graph: NaiveGraph;
  /** Whether the client may read an entity. Null if the paths are those of `except`, which see everything and have no width. */
  readonly #isVisible: ((name: string) => boolean) | null;

  constructor(graph: NaiveGraph, isVisible: ((name: string) => boolean) | null) {
    this.#graph = graph;
    this.#isVisible = isVisible;
  }

  readonly newestFirst = (left: Arrival, right: Arrival): number => {
    const idOf = (name: string): number => (name === '' ? 0 : this.#graph.entityOf(name).id);
    const byIds = idOf(right.node) - idOf(left.node) || idOf(right.from) - idOf(left.from);
    return right.time - left.time || byIds || right.type.localeCompare(left.type);
  };

  /** Newest first. `isMerged`: the lists of the last steps have no width. */
  list(field: NaiveField, start: string, isMerged: boolean): readonly Arrival[] {
    const whole = new NaivePaths(this.#graph, null);
    const removed = new Set(
      field.except.flatMap((path) => whole.#follow(path, start, field, false)).map(({ node }) => node),
    );
    const ways = field.paths.flatMap((path) => this.#follow(path, start, field, isMerged)).sort(this.newestFirst);
    const groups = Map.groupBy(ways, ({ node, from, type }) => (field.repeats ? `${node} ${from} ${type}` : node));
    return [...groups.values()].flatMap((group) => {
      const [newest] = group;
      if (newest === undefined || removed.has(newest.node)) return [];
      return { ...newest, pathCount: group.length, distance: Math.min(...group.map(({ distance }) => distance)) };
    });
  }

  #follow(path: string, start: string, { width }: NaiveField, isMerged: boolean): readonly Arrival[] {
    const time = this.#graph.entityOf(start).createdAt;
    let ways: readonly Arrival[] = [{ node: start, from: '', type: '', time, path, pathCount: 1, distance: 0 }];
    const steps = path === 'self' ? [] : path.split('.');
    for (const [index, text] of steps.entries()) {
      const [step = '', conditions] = text.split(/[()]/);
      const isMet = ({ node }: Arrival): boolean => conditions === undefined || this.#graph.meets(node, conditions);
      const inner = this.#graph.fields[step];
      const isWhole = step.endsWith('+') || (isMerged && index === steps.length - 1 && inner === undefined);
      ways = (step.endsWith('+') ? this.#closure(ways, step, isMet) : ways).flatMap((way) => {
        const all = inner === undefined ? this.#associations(way.node, step) : this.list(inner, way.node, false);
        const followed = isWhole || this.#isVisible === null ? all : all.slice(0, width);
        this.hasCut ||= followed.length < all.length;
        return followed.filter(isMet).map((next) => ({ ...next, path, distance: way.distance + next.distance }));
      });
    }
    return ways;
  }

  #associations(start: string, step: string): readonly Arrival[] {
    const wanted = this.#graph.types[step.replace('+', '')];
    return this.#graph.links
      .filter(([from, type, to]) => from === start && type === wanted && this.#isVisible?.(to) !== false)
      .map(([from, type, node, time]) => ({ node, from, type, time, path: '', pathCount: 1, distance: 1 }))
      .sort(this.newestFirst);
  }

  #closure(first: readonly Arrival[], step: string, isMet: (way: Arrival) => boolean): readonly Arrival[] {
    const reached = new Map<string, Arrival>();
    const visit = (way: Arrival): void => {
      if ((reached.get(way.node)?.distance ?? Number.POSITIVE_INFINITY) <= way.distance) return;
      reached.set(way.node, way);
      for (const next of this.#associations(way.node, step).filter(isMet))
        visit({ ...next, distance: way.distance + 1 });
    };
    for (const way of first) visit(way);
    return [...reached.values()];
  }
}
