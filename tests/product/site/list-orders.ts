import { deepStrictEqual } from 'node:assert/strict';
import type { Graph } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { associationType } from './names.ts';
import type { Site } from './site.ts';

/** The model has no clock. Where a single association has several entries, it takes their order from the product. */
export class ListOrders {
  readonly #site: Site;
  /** The lists that are in order. The model replaces a list when it changes one. */
  #ordered = new WeakSet<readonly string[]>();

  constructor(site: Site) {
    this.#site = site;
  }

  /** New ids may change the order of entries with the same time. */
  forget(): void {
    this.#ordered = new WeakSet();
  }

  async learn(graph: Graph): Promise<void> {
    for (const field of graph.app.fields.filter(({ isSingle }) => isSingle)) {
      const { name, type } = field;
      for (const { tag, ends } of graph.all(type)) {
        const tags = ends[name] ?? [];
        if (tags.length <= 1 || this.#ordered.has(tags)) continue;
        ends[name] = await this.#inOrder(
          graph,
          `from: "${idOf(tag)}", type: "${associationType(graph.app, field)}"`,
          tags,
        );
        this.#ordered.add(ends[name]);
      }
    }
  }

  async #inOrder(graph: Graph, list: string, tags: readonly string[]): Promise<string[]> {
    const site = this.#site;
    const { data, errors } = await site.ask(site.operator, {
      query: `{ associations(${list}, first: 1000) { edges { node { id } } } }`,
    });
    deepStrictEqual(errors, undefined);
    const { edges } = (data as { associations: { edges: { node: { id: string } | null }[] } }).associations;
    // Without an inverse, entries may lead to deleted entities. These take up positions too.
    const deleted = tags.filter((tag) => !graph.entities.has(tag));
    const ordered = edges.map(
      ({ node }) => (node ? tags.find((tag) => site.ids.get(idOf(tag)) === node.id) : deleted.shift()) ?? 'unknown',
    );
    deepStrictEqual({ [list]: ordered.toSorted() }, { [list]: tags.toSorted() });
    return ordered;
  }
}
