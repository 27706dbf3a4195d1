import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ValueAsOf } from '#server/cache/graph-cache.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { keysTouched } from './committed-graph.ts';
import type { ClusterObservation, ClusterChecker, NodeView } from './cluster-observation.ts';
import { contradiction } from './same-value.ts';

/**
 * Every cached value equals the value that a replay of the log up to max(asOfIndex, applied index) gives for its key.
 * Checks the keys changed by newly applied entries, and newly filled values. Checks everything in a sweep, after a
 * restart, and after a snapshot. A cache that holds the whole graph is then asked for every key that ever existed.
 */
export class CachesAreTrue implements ClusterChecker {
  readonly property = 'caches are true';
  readonly #lookedUpTo = new Map<string, number>();

  check(observation: ClusterObservation): void {
    for (const node of observation.touched) {
      const name = `${node.id} ${node.life}`;
      const from = this.#lookedUpTo.get(name);
      this.#lookedUpTo.set(name, node.appliedIndex);
      if (observation.isSweep || from === undefined) this.#sweep(observation, node);
      else this.#lookAtNews(observation, node, from);
    }
  }

  atEnd(observation: ClusterObservation): void {
    for (const node of observation.touched) this.#sweep(observation, node);
  }

  #sweep(observation: ClusterObservation, node: NodeView): void {
    for (const { key, value, asOfIndex } of node.cachedValues())
      this.#check(observation, node, { key, value, asOfIndex });
    if (node.holdsWholeGraph()) this.#lookUp(observation, node, observation.graph.keys());
  }

  #lookAtNews(observation: ClusterObservation, node: NodeView, from: number): void {
    const keys: CacheKey[] = observation.fills.flatMap((fill) => fill.keys);
    for (let index = from + 1; index <= node.appliedIndex; index++) {
      const payload = observation.graph.entryAt(index as NodeView['appliedIndex'])?.payload;
      if (payload?.kind !== 'mutations') continue;
      for (const { effects } of payload.records) keys.push(...effects.flatMap(keysTouched));
    }
    this.#lookUp(observation, node, keys);
  }

  #lookUp(observation: ClusterObservation, node: NodeView, keys: Iterable<CacheKey>): void {
    for (const key of keys) {
      const cached = node.cached(key);
      if (cached !== undefined) this.#check(observation, node, { key, ...cached });
    }
  }

  #check(
    { graph }: ClusterObservation,
    node: NodeView,
    { key, value, asOfIndex }: ValueAsOf & { key: CacheKey },
  ): void {
    const index = asOfIndex > node.appliedIndex ? asOfIndex : node.appliedIndex;
    const wrong = contradiction(graph, { key, value, index });
    if (wrong !== null)
      throw new Violation(this.property, `in the cache of ${node.id} at ${node.appliedIndex}, ${wrong}`);
  }
}
