// Goal: with the real bounds, a search looks only among the entities that its conditions lead back to. Method: all entities have the word, and a few are mine.
import { describe, expect, test } from 'vitest';
import { idsIn } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { idOf, IndexedNode } from './indexed-node.ts';

const me = 1 as EntityId;
const sizes = { all: 5_000, mine: 400, isNew: 100 };
const first = (length: number): readonly number[] => Array.from({ length }, (_, nth) => nth);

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
  const put = (id: EntityId, ofType: string, properties: Record<string, string>, version: LogIndex): Effect => {
    const entity = { id, type: ofType, properties, createdAt: 1, updatedAt: 1, version, deletingKey: null };
    return { kind: 'entity-put', created: true, entity };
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
    expect(warm.steps).toBeLessThan(cold.steps - sizes.mine / 10);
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
