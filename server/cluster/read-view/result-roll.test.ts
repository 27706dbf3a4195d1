// Goal: a page brought forward is the page that a later read would give, as far as it goes. Method: random effects against a plain list.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import { rollEntities, rollPage, type EntitiesQuery, type PageResult } from './result-roll.ts';

const from = 1 as EntityId;
const edge = (to: number, time: number): Association => ({
  from,
  type: 'friend',
  to: to as EntityId,
  time,
  properties: {},
  version: 1 as LogIndex,
});

/** The page as the database would read it. */
function pageOf(edges: readonly Association[], query: PageQuery): PageResult {
  const sign = query.isOldestFirst === true ? -1 : 1;
  const wanted = edges
    .filter((each) => query.after === null || sign * comparePositions(each, query.after) > 0)
    .filter((each) => query.since === null || each.time >= query.since)
    .filter((each) => query.until === null || each.time < query.until)
    .sort((left, right) => sign * comparePositions(left, right));
  return { kind: 'page', edges: wanted.slice(0, query.length), complete: wanted.length <= query.length };
}

const time = fc.nat(8);
const to = fc.integer({ min: 2, max: 9 });
const change = fc.oneof(
  fc.record({ kind: fc.constant('put' as const), to, time }),
  fc.record({ kind: fc.constant('remove' as const), to }),
);

test('a page that is rolled forward is the beginning of what a later read gives', async () => {
  await fc.assert(
    fc.property(
      fc.uniqueArray(fc.tuple(to, time), { selector: ([id]) => id, maxLength: 8 }),
      fc.array(change, { maxLength: 8 }),
      fc.record({
        length: fc.integer({ min: 1, max: 4 }),
        after: fc.option(time),
        since: fc.option(time),
        until: fc.option(time),
        isOldestFirst: fc.boolean(),
      }),
      (start, changes, { after, ...rest }) => {
        const position = after === null ? null : { time: after, to: 5 as EntityId };
        const query: PageQuery = { kind: 'page', from, type: 'friend', after: position, ...rest };
        const before = start.map(([id, at]) => edge(id, at));
        let now = before;
        const effects = changes.map((each): Effect => {
          now = now.filter((other) => other.to !== each.to);
          if (each.kind === 'remove')
            return { kind: 'association-removed', from, type: 'friend', to: each.to as EntityId };
          now = [...now, edge(each.to, each.time)];
          return { kind: 'association-put', association: edge(each.to, each.time) };
        });
        const rolled = rollPage(query, pageOf(before, query), effects);
        const truth = pageOf(now, query);
        if (rolled === undefined) return;
        expect(rolled.edges).toEqual(truth.edges.slice(0, rolled.edges.length));
        if (rolled.complete) expect(rolled).toEqual(truth);
      },
    ),
    { numRuns: scaled(3_000) },
  );
});

const entity = (id: number, type: string) => ({
  id: id as EntityId,
  type,
  properties: {},
  createdAt: 0,
  updatedAt: 0,
  deletingKey: null,
  version: 1 as LogIndex,
});
const type = fc.constantFrom('User', 'Status');

test('all entities of a type that are rolled forward are what a later read gives, or are asked for again', async () => {
  let again = 0;
  const runs = scaled(3_000);
  await fc.assert(
    fc.property(
      fc.array(type, { maxLength: 6 }),
      fc.array(fc.oneof(type, fc.nat(9)), { maxLength: 6 }),
      fc.record({ length: fc.integer({ min: 1, max: 4 }), before: fc.option(fc.integer({ min: 1, max: 12 })) }),
      (start, changes, { length, before }) => {
        const query = { kind: 'entities-of-type', type: 'User', before, length } as EntitiesQuery;
        const read = (all: ReadonlyMap<number, string>): readonly number[] =>
          [...all]
            .filter(([id, of]) => of === 'User' && (before === null || id < before))
            .map(([id]) => id)
            .sort((a, b) => b - a)
            .slice(0, length);
        const all = new Map(start.map((of, position) => [position + 1, of]));
        const found = read(all) as readonly EntityId[];
        let last = all.size;
        const effects = changes.flatMap((change): Effect[] => {
          if (typeof change === 'string') {
            last += 1;
            all.set(last, change);
            return [{ kind: 'entity-put', entity: entity(last, change), created: true }];
          }
          const of = all.get(change);
          if (of === undefined) return [];
          all.delete(change);
          return [{ kind: 'entity-removed', id: change as EntityId, type: of }];
        });
        const rolled = rollEntities(query, found, effects);
        if (rolled === undefined) again += 1;
        else expect(rolled).toEqual(read(all));
      },
    ),
    { numRuns: runs },
  );
  if (isFullLength) expect(again).toBeLessThan(runs / 4);
});
