import type { Graph } from '../model/graph.ts';

/** The graphs that a cluster has had under one schema, by their commits. */
export class History {
  /** For each change, the graphs from before it to after it, and a commit by which it was complete. */
  readonly #changes: { readonly graphs: readonly Graph[]; readonly until: number }[];
  #latest: Graph;

  constructor(graph: Graph, commit: number) {
    this.#changes = [{ graphs: [graph], until: commit }];
    this.#latest = graph;
  }

  get latest(): Graph {
    return this.#latest;
  }

  add(graphs: readonly Graph[], until: number): void {
    this.#changes.push({ graphs: [this.#latest, ...graphs], until });
    this.#latest = graphs.at(-1) ?? this.#latest;
  }

  /** Says that the next change may have begun before the last one was known to be complete. */
  expectEarly(next: Graph): void {
    const last = this.#changes.pop();
    if (last !== undefined) this.#changes.push({ ...last, graphs: [...last.graphs, next] });
  }

  /** The graphs before and after the change to which a commit belongs. */
  around(commit: number): readonly Graph[] {
    return this.#changes.find(({ until }) => until >= commit)?.graphs ?? [this.#latest];
  }

  /** The same, and all later ones. */
  since(commit: number): readonly Graph[] {
    return [...this.#changes.flatMap(({ graphs, until }) => (until >= commit ? graphs : [])), this.#latest];
  }

  /** The commit with which the last `count` changes begin. */
  startOfLast(count: number): number {
    return (this.#changes.slice(-count - 1)[0]?.until ?? 0) + 1;
  }
}
