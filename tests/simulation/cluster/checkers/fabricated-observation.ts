// Helpers for the tests of checkers: small logs, and observations with any content.
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Effect, AppliedEntry, CommandRecord, Outcome } from '#server/graph/payload/log-payload.ts';
import type { Association } from '#server/graph/entity.ts';
import { idsPerEntryMax, type EntityId, type LogIndex, type NodeId, type Term } from '#server/graph/identifiers.ts';
import { CommittedGraph } from './committed-graph.ts';
import type { ClusterObservation, DatabaseView, NodeView } from './cluster-observation.ts';

export const n1 = 'n1' as NodeId;
export const n2 = 'n2' as NodeId;
export const done: Outcome = { kind: 'done', results: [{ id: null, changed: true }] };

export function at(index: number): LogIndex {
  return index as LogIndex;
}

/** The first id that belongs to an entry. */
export function idOf(index: number): EntityId {
  return (index * idsPerEntryMax) as EntityId;
}

export function record(key: string, effects: readonly Effect[] = [], outcome: Outcome = done): CommandRecord {
  return { key, hash: `hash of ${key}`, outcome, effects };
}

export function entry(index: number, records: readonly CommandRecord[], time = index * 10): AppliedEntry {
  return { index: at(index), term: 1 as Term, payload: { kind: 'mutations', time, leader: n1, records } };
}

export function user(index: number, name: string, version = index): Extract<Effect, { kind: 'entity-put' }> {
  const dates = { createdAt: index, updatedAt: version, version: at(version), deletingKey: null };
  const entity = { id: idOf(index), type: 'User', properties: { name }, ...dates };
  return { kind: 'entity-put', created: version === index, entity };
}

export function edge(from: number, to: number, version: number): Association {
  return { from: idOf(from), type: 'friend', to: idOf(to), time: version, properties: {}, version: at(version) };
}

/** Both directions with both counts, as the leader writes them. */
export function friends(one: number, other: number, version: number): readonly Effect[] {
  return [
    { kind: 'association-put', association: edge(one, other, version) },
    { kind: 'association-put', association: edge(other, one, version) },
    { kind: 'count-put', from: idOf(one), type: 'friend', count: 1 },
    { kind: 'count-put', from: idOf(other), type: 'friend', count: 1 },
  ];
}

/** Two users become friends, then one of them is renamed. */
export function smallLog(): readonly AppliedEntry[] {
  return [
    entry(1, [record('a', [user(1, 'Ann')])]),
    entry(2, [record('b', [user(2, 'Ben')])]),
    entry(3, [record('c', friends(1, 2, 3))]),
    entry(4, [record('d', [user(1, 'Anna', 4)])]),
  ];
}

export const entityKey: CacheKey = { kind: 'entity', id: idOf(1) };
export const listKey: CacheKey = { kind: 'list', from: idOf(1), type: 'friend', length: 10 };

/** Returns the given value for a key, whether it is true or not. */
export function node(options: {
  readonly applied: number;
  readonly life?: number;
  readonly cached?: readonly { readonly key: CacheKey; readonly value: CacheValue; readonly asOfIndex: number }[];
}): NodeView {
  const values = (options.cached ?? []).map((each) => ({ ...each, asOfIndex: at(each.asOfIndex) }));
  return {
    id: n1,
    life: options.life ?? 1,
    appliedIndex: at(options.applied),
    cached: (key) => values.find((each) => JSON.stringify(each.key) === JSON.stringify(key)),
    cachedValues: () => values,
    holdsWholeGraph: () => false,
  };
}

/** A correct database after this many entries of the graph. */
export function databaseAt(graph: CommittedGraph, index: number): DatabaseView {
  return {
    mark: { cluster: 'c', epoch: 1 as Term, index: at(index), term: 1 as Term, owner: n1 },
    value: (key) => graph.valueAt(key, at(index)),
    mutation: (key) => ({ ...record(key), index: at(1), term: 1 as Term, leader: n1, time: 0 }),
  };
}

export function graphOf(entries: readonly AppliedEntry[]): CommittedGraph {
  const graph = new CommittedGraph();
  for (const each of entries) graph.append(each);
  return graph;
}

const association = { type: 'friend', inverse: 'friend', fromType: 'User', toType: 'User', single: false };
const declarations: Declarations = {
  entities: new Map(),
  associations: new Map([['friend', association]]),
  digest: '',
};

export function observation(what: Partial<ClusterObservation> = {}): ClusterObservation {
  const graph = what.graph ?? graphOf(what.committed ?? smallLog());
  return {
    declarations,
    graph,
    committed: [],
    touched: [],
    fills: [],
    database: { mark: null, value: (key) => graph.valueAt(key, at(0)), mutation: () => null },
    databaseWrites: [],
    mutationsAsked: [],
    mutationsObserved: [],
    readsObserved: [],
    statusesObserved: [],
    changesObserved: [],
    isSweep: false,
    ...what,
  };
}
