import { expect, test } from 'vitest';
import type { EntityId, LogIndex } from '../identifiers.ts';
import { PartialView } from '../testing/partial-view.ts';
import { ReplayedGraph } from '../testing/replayed-graph.ts';
import { socialDeclarations } from '../testing/social-declarations.ts';
import { KeysMissing } from './graph-view.ts';
import { putKeys, removeKeys, type KeyStep } from './key-change.ts';

/** Photos as 0.1.0 wrote them, which stored no keys for them. Their ids are 1, 2 … */
function photos(urls: readonly (string | null)[]): { readonly graph: ReplayedGraph; readonly step: KeyStep } {
  const graph = new ReplayedGraph();
  const ids = urls.map((_url, position) => (position + 1) as EntityId);
  const rest = { createdAt: 1, updatedAt: 1, version: 1 as LogIndex, deletingKey: null };
  ids.forEach((id, position) => {
    const url = urls[position] ?? null;
    const entity = { id, type: 'Photo', properties: url === null ? {} : { url }, ...rest };
    graph.apply([{ kind: 'entity-put', entity, created: true }]);
  });
  const at = { declarations: socialDeclarations, index: 2 as LogIndex, now: 2 };
  return { graph, step: { view: graph, ...at, type: 'Photo', space: 'Photo', ids: ids.toReversed(), property: 'url' } };
}

test('of several entities with the same key the oldest holds it, and the others are named', () => {
  const { graph, step } = photos(['a', 'b', 'a', null, 'a']);
  const { effects, conflicts } = putKeys(step);
  graph.apply(effects);
  expect([graph.unique('Photo', 'a'), graph.unique('Photo', 'b')]).toEqual([1, 2]);
  expect(conflicts.map(({ id }) => id)).toEqual([5, 3]);
  expect(putKeys(step).effects).toEqual([]);
});

test('a key that leads to nobody who has it is taken over', () => {
  const { graph, step } = photos(['a', 'b']);
  graph.apply([
    { kind: 'key-put', type: 'Photo', key: 'a', id: 2 as EntityId },
    { kind: 'key-put', type: 'Photo', key: 'b', id: 99 as EntityId },
  ]);
  const { effects, conflicts } = putKeys(step);
  graph.apply(effects);
  expect([graph.unique('Photo', 'a'), graph.unique('Photo', 'b'), conflicts]).toEqual([1, 2, []]);
});

test('keys are taken from those alone who hold them', () => {
  const { graph, step } = photos(['a', 'a']);
  graph.apply(putKeys(step).effects);
  graph.apply(removeKeys({ ...step, ids: [2 as EntityId] }));
  expect(graph.unique('Photo', 'a')).toBe(1);
  graph.apply(removeKeys(step));
  expect(graph.unique('Photo', 'a')).toBeNull();
});

test('a page asks for all that it lacks at once: its entities, their keys, and who holds those', () => {
  const { graph, step } = photos(['a', 'b', 'a']);
  graph.apply([{ kind: 'key-put', type: 'Photo', key: 'b', id: 99 as EntityId }]);
  const view = new PartialView(graph);
  const asked: number[] = [];
  for (;;) {
    try {
      putKeys({ ...step, view });
      break;
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      asked.push(error.keys.length);
      view.learn(error.keys);
    }
  }
  expect(asked).toEqual([3, 3, 1]);
});
