// Goal: with the real bounds, a search looks only among the entities that its conditions lead back to. Method: all entities have the word, and a few are mine.
import { describe, expect, test, vi } from 'vitest';
import { IndexRead } from '#server/cache/indexes/index-read.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { idOf, IndexedNode } from './indexed-node.ts';

const me = 1 as EntityId;
const sizes = { all: 5_000, mine: 400, isNew: 100 };
const first = (length: number): readonly number[] => Array.from({ length }, (_, nth) => nth);
const put = (
  id: EntityId,
  ofType: string,
  properties: Record<string, string>,
  version: LogIndex,
): Extract<Effect, { kind: 'entity-put' }> => {
  const entity = { id, type: ofType, properties, createdAt: 1, updatedAt: 1, version, deletingKey: null };
  return { kind: 'entity-put', created: true, entity };
};

describe.each([
  { type: 'Tool', searched: 'name', association: 'ownedby', inverse: 'owns', kind: 'find' },
  { type: 'Guide', searched: 'note', association: 'writtenby', inverse: 'wrote', kind: 'find' },
  { type: 'Guide', searched: 'note', association: 'writtenby', inverse: 'wrote', kind: 'rank' },
] as const)('$kind of the type $type', ({ type, searched, association, inverse, kind }) => {
  const isMine: Condition = {
    kind: 'associated',
    association,
    inverse,
    type: 'Person',
    newest: 1,
    where: [{ kind: 'ids', ids: [me] }],
  };
  const link = (nth: number, version: LogIndex): readonly Effect[] =>
    [
      { from: me, type: inverse, to: idOf(nth) },
      { from: idOf(nth), type: association, to: me },
    ].map((ends) => ({
      kind: 'association-put',
      association: { ...ends, time: nth, properties: {}, version },
      created: true,
    }));

  function start() {
    const node = new IndexedNode({ bytesMax: 50_000_000, isWhole: true });
    const propertiesOf = (nth: number) => ({ [searched]: 'saw', state: nth < sizes.isNew ? 'NEW' : 'USED' });
    node.commit((index) => [
      put(me, 'Person', {}, index),
      ...first(sizes.all).map((nth) => put(idOf(nth), type, propertiesOf(nth), index)),
    ]);
    node.commit((index) => first(sizes.mine).flatMap((nth) => link(sizes.all - 1 - nth, index)));
    const search = async (where: Conditions) => {
      const query = { type, text: 'saw', where, after: null, length: 1_000 };
      const answer = await node.ask(kind === 'find' ? { ...query, kind, isNear: false } : { ...query, kind });
      expect(answer.reason).toBeNull();
      return { ...answer, ids: idsIn(answer.result) };
    };
    return { node, search };
  }

  test('a list is read once, and again when it has changed', async () => {
    const { node, search } = start();
    await search([]);
    const [cold, warm] = [await search([isMine]), await search([isMine])];
    expect([warm.ids.length, warm.result]).toEqual([sizes.mine, cold.result]);
    expect(warm.steps).toBeLessThan(cold.steps - sizes.mine / 40);
    node.commit((index) => link(0, index));
    expect(warm.isTouched()).toBe(true);
    expect(new Set((await search([isMine])).ids)).toEqual(new Set([...warm.ids, idOf(0)]));
  });

  test('a new word is found with a typing error that found nothing before', async () => {
    const { node } = start();
    const query = { kind: 'find', type, text: 'hamer', isNear: true, after: null, length: 9 } as const;
    await node.ask(query);
    const before = await node.ask(query);
    node.commit((index) => [put(idOf(sizes.all), type, { [searched]: 'hammer' }, index)]);
    const after = await node.ask(query);
    expect([idsIn(before.result), before.isTouched()]).toEqual([[], true]);
    expect([idsIn(after.result), after.reason]).toEqual([[idOf(sizes.all)], null]);
  });

  test('a rule with a value that many have does not lead to a check of all matches', async () => {
    const { search } = start();
    const isNew: Condition = { kind: 'value', property: 'state', operator: '=', values: ['1NEW'] };
    const { ids, steps } = await search([{ kind: 'any', of: [[isMine], [isNew]] }]);
    expect(ids).toHaveLength(sizes.mine + sizes.isNew);
    expect(steps).toBeLessThan(sizes.all / 2);
  });
});

/** A node with a tool for each name. The first tool is mine. */
function withTools(names: readonly string[]): IndexedNode {
  const node = new IndexedNode({ bytesMax: 50_000_000, isWhole: true });
  const ends = [
    { from: me, type: 'owns', to: idOf(0) },
    { from: idOf(0), type: 'ownedby', to: me },
  ];
  node.commit((version) => [
    put(me, 'Person', {}, version),
    ...names.map((name, nth) => put(idOf(nth), 'Tool', { name }, version)),
    ...ends.map((each): Effect => ({
      kind: 'association-put',
      association: { ...each, time: 1, properties: {}, version },
      created: true,
    })),
  ]);
  return node;
}

const ofTools = { kind: 'find', type: 'Tool', isNear: false, after: null, length: 20 } as const;

test('a search for several words reads only the entities that have all of them', async () => {
  const node = withTools(['saw blades', ...first(3_000).map((nth) => ['saw', 'blade'][nth % 10] ?? 'hammer')]);
  using entity = vi.spyOn(IndexRead.prototype, 'entity');
  const before = await node.ask({ ...ofTools, text: 'saw blade' });
  expect([idsIn(before.result), before.reason]).toEqual([[idOf(0)], null]);
  expect(new Set(entity.mock.calls.flat())).toEqual(new Set([idOf(0)]));
  // It has one of the words already, so only the rows of the other change.
  node.commit((index) => [{ ...put(idOf(2), 'Tool', { name: 'blade saw' }, index), created: false }]);
  const after = await node.ask({ ...ofTools, text: 'saw blade' });
  expect([before.isTouched(), idsIn(after.result)]).toEqual([true, [idOf(2), idOf(0)]]);
});

test.each([
  { matches: 20, owners: 1, goesBack: false },
  { matches: 200, owners: 1, goesBack: true },
  { matches: 200, owners: 100, goesBack: false },
  { matches: 2_000, owners: 100, goesBack: true },
])('a search with $matches matches goes back to $owners lists: $goesBack', async ({ matches, owners, goesBack }) => {
  const node = withTools(first(matches).map(() => 'saw'));
  const ids = [me, ...first(owners - 1).map((nth) => idOf(matches + nth))];
  const where: Conditions = [
    {
      kind: 'associated',
      association: 'ownedby',
      inverse: 'owns',
      type: 'Person',
      newest: 1,
      where: [{ kind: 'ids', ids }],
    },
  ];
  using trying = vi.spyOn(IndexRead.prototype, 'trying');
  const { result, reason } = await node.ask({ ...ofTools, text: 'saw', where });
  expect([idsIn(result), reason, trying.mock.calls.length > 0]).toEqual([[idOf(0)], null, goesBack]);
});
