// Goal: a condition that names entities means the same from whichever side a list is searched. Method: random graphs and conditions under small bounds.
// `Scan` and every database are compared with a walk through all entries. STORE_SEED repeats a run.
import '#tests/product/small-bounds.ts';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { Scan, type ScannedGraph } from '#server/graph/query/scan.ts';
import { associated, ruleStepsMax } from '#server/graph/query/where.ts';
import { openStore } from '#server/store/open-store.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryPrivateStore } from '#tests/support/services/test-databases.ts';
import { unmetered } from '#server/graph/testing/indexed-answer.ts';

const seed = Number(process.env['STORE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`STORE_SEED=${seed}`);

const [type, version] = ['Node', 1 as LogIndex];
const declared = (name: string, inverse: string, single = false) =>
  ({ type: name, inverse, fromType: type, toType: type, single }) satisfies AssociationDeclaration;
/** An entity may have several parents, as if that association had been a list. */
const [parent, links] = [declared('parent', 'children', true), declared('links', 'linkedby')];
const associations = [parent, declared('children', 'parent'), links, declared('linkedby', 'links')];
const declarations = {
  entities: new Map([[type, { type, key: null, properties: new Map() }]]),
  associations: new Map(associations.map((each) => [each.type, each])),
};
const ids = Array.from({ length: 14 }, (_, nth) => (14 - nth) as EntityId);
const entityOf = (id: EntityId): Entity => {
  return { id, type, properties: {}, createdAt: 1, updatedAt: 1, version, deletingKey: id % 3 === 0 ? 'key' : null };
};

const anId = fc.constantFrom(...ids);
/** Newest first. */
const graphs = fc
  .uniqueArray(fc.tuple(anId, fc.constantFrom(parent, links), anId), {
    minLength: 25,
    maxLength: 50,
    size: 'max',
    selector: (each) => JSON.stringify(each),
  })
  .map((all) =>
    all.flatMap(([from, association, to], nth): Association[] => [
      { from, type: association.type, to, time: 100 - nth, properties: {}, version },
      { from: to, type: association.inverse, to: from, time: 100 - nth, properties: {}, version },
    ]),
  );

function paths(steps: number): fc.Arbitrary<Condition> {
  if (steps === 0) return fc.array(anId, { minLength: 1, maxLength: 2 }).map((named) => ({ kind: 'ids', ids: named }));
  const shorter = paths(steps - 1);
  const others = fc.constantFrom<Conditions>(
    [],
    [],
    [{ kind: 'not', where: [{ kind: 'deleting' }] }],
    [{ kind: 'time', since: 70, until: null }],
  );
  const one = fc.tuple(shorter, others).map((parts): Conditions => parts.flat());
  const either = fc.tuple(one, one).map((of): Conditions => [{ kind: 'any', of }]);
  const inner = steps > 3 ? fc.tuple(shorter) : fc.oneof(one, one, either, fc.tuple(shorter, shorter));
  return fc
    .tuple(fc.constantFrom(...associations), inner)
    .map(([each, where]) => associated(each, each.inverse, where));
}

const questions = fc
  .tuple(
    fc.array(fc.oneof(paths(1), paths(2), paths(3)), { minLength: 20, maxLength: 20, size: 'max' }),
    paths(ruleStepsMax),
  )
  .map((all) => all.flat().flatMap((path): Conditions[] => [[path], [{ kind: 'not', where: [path] }]]));

function meets(edges: readonly Association[], id: EntityId, where: Conditions, time = 0): boolean {
  return where.every((each) => {
    if (each.kind === 'ids') return each.ids.includes(id);
    if (each.kind === 'time') return time >= (each.since ?? 0);
    if (each.kind === 'not') return !meets(edges, id, each.where, time);
    if (each.kind === 'any') return each.of.some((one) => meets(edges, id, one, time));
    if (each.kind !== 'associated') return entityOf(id).deletingKey !== null;
    const list = edges.filter((edge) => edge.from === id && edge.type === each.association);
    return list.slice(0, each.newest).some((edge) => meets(edges, edge.to, each.where, edge.time));
  });
}

it('a scan finds what a walk through all entries does', async () => {
  const property = fc.property(graphs, questions, fc.boolean(), (edges, asked, isFrozen) => {
    const listOf = (from: EntityId, name: string) => edges.filter((edge) => edge.from === from && edge.type === name);
    const graph: ScannedGraph = {
      ...unmetered,
      entity: entityOf,
      association: (from, name, to) => listOf(from, name).find((edge) => edge.to === to) ?? null,
      newest: (from, name) => listOf(from, name)[0]?.to ?? null,
      list: (from, name, length) => ({
        edges: listOf(from, name).slice(0, length),
        complete: listOf(from, name).length < length,
      }),
    };
    const scan = new Scan(declarations, graph, { isFrozen });
    for (const where of asked)
      expect(ids.map((id) => scan.holdsFor(id, where))).toEqual(ids.map((id) => meets(edges, id, where)));
  });
  await fc.assert(property, { numRuns: scaled(100), seed, endOnFailure: true });
});

await describeEveryPrivateStore('a store', (databases) => {
  it('finds what a walk through all entries does', { timeout: 240_000 }, async () => {
    const property = fc.property(graphs, questions, async (edges, asked) => {
      const log = { info: () => undefined, warn: () => undefined };
      const store = openStore(databases.freshUrl(), { timeoutMs: 30_000, log });
      onTestFinished(() => store.close());
      await store.open();
      await store.claim(claimOf(1));
      const effects = [
        ...ids.map((id): Effect => ({ kind: 'entity-put', created: true, entity: entityOf(id) })),
        ...edges.map((association): Effect => ({ kind: 'association-put', association })),
      ];
      await store.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: [entryWith(1, effects)] });
      for (const where of asked) {
        const count = { kind: 'count-indexed', type, within: null, where, ruleConditions: 1 } as const;
        const page = { ...count, kind: 'indexed', order: null, after: null, length: 20 } as const;
        const { results } = await store.read({ keys: [], queries: [count, page], mutations: [] });
        const found = results.map((result) => (result.kind === 'number' ? result.value : idsIn(result)));
        const expected = ids.filter((id) => meets(edges, id, where));
        expect(found, JSON.stringify(where)).toEqual([expected.length, expected]);
      }
      await store.close();
    });
    await fc.assert(property, { numRuns: scaled(8), seed, endOnFailure: true });
  });
});
