// Goal: `cliffs` names the cliffs and nothing else, and the product accepts what it draws. Method: graphs with known faults, and real small ones.
import { expect, test } from 'vitest';
import type { GraphResult } from '#server/embedded/start.ts';
import { upTo } from '../support/app-graph.ts';
import { drawApp } from './draw-app.ts';
import { drawCase } from './draw-case.ts';
import { celebrityOf, drawTenants } from './draw-tenant.ts';
import { isCliff, judgeCase, type Graphs } from './judge-case.ts';
import { entitiesIn, priceCases } from './price-cases.ts';
import { TenantGraph } from './tenant-graph.ts';

const rounds = 3;

/** Each request takes so much CPU time, sends so many statements, and gets this result. */
function graphWith({ ms = 2, statements = 0, result = { data: { ref: 'a' } } }: Behaviour): Graphs['few'] {
  const sent = { statements: 0 };
  const send = (): Promise<GraphResult> => {
    const before = process.cpuUsage();
    for (let used = 0; used < 1_000 * ms;) {
      const { user, system } = process.cpuUsage(before);
      used = user + system;
    }
    sent.statements += statements;
    return Promise.resolve(result);
  };
  return { prepare: () => send, statements: () => Promise.resolve(sent.statements) };
}

interface Behaviour {
  readonly ms?: number;
  readonly statements?: number;
  readonly result?: GraphResult;
}

test.each<[string, Behaviour, object, boolean]>([
  ['the same cost is no cliff', {}, { grows: false, asksSql: false, hasResults: true }, false],
  ['five times the cost is a cliff', { ms: 10 }, { grows: true, asksSql: false }, true],
  ['SQL is a cliff', { statements: 1 }, { grows: false, asksSql: true }, true],
  ['another answer is a cliff', { result: { data: { ref: 'b' } } }, { kind: 'failed' }, true],
  [
    'an error is a cliff',
    { result: { data: { ref: 'a' }, errors: [{ message: 'no', extensions: { code: 'BUSY' } }] } },
    { kind: 'failed' },
    true,
  ],
])('with many tenants, %s', async (_name, behaviour, expected, isNamed) => {
  const app = drawApp(1);
  const page = drawCase(app, drawTenants(app, 0), 0);
  const verdict = await judgeCase(page, { few: graphWith({}), many: graphWith(behaviour) }, rounds);
  expect(verdict).toMatchObject(expected);
  expect(isCliff(verdict)).toBe(isNamed);
});

test.each<[string, object, number]>([
  ['shown entities', { nodes: [{ ref: 'a', assignee: { name: 'b' } }, { ref: 'c' }] }, 3],
  ['an entity that is shown and counted once', { totalCount: 5, nodes: [{ ref: 'a' }] }, 5],
  ['the entities in groups', { groups: [{ count: 2 }, { count: 4 }] }, 6],
  ['one look-up for an empty list', { ref: 'a', list: { totalCount: 0, nodes: [] } }, 2],
])('an answer needs %s', (_name, data, entities) => {
  expect(entitiesIn(data)).toBe(entities);
});

test('a price is the time for an entity and shows SQL, and a case that fails has none', async () => {
  const app = drawApp(1);
  const page = drawCase(app, drawTenants(app, 0), 0);
  const { prices } = await priceCases([page], graphWith({ statements: 2, result: { data: { count: 100 } } }), rounds);
  expect(prices).toMatchObject([
    { entities: 100, statements: 2, microsecondsEach: (prices[0]?.microseconds ?? 0) / 100 },
  ]);
  const failing = graphWith({ result: { data: {}, errors: [{ message: 'no', extensions: { code: 'BUSY' } }] } });
  expect(await priceCases([page], failing, rounds)).toEqual({
    prices: [],
    failures: new Map([[page, expect.stringContaining('BUSY')]]),
  });
});

test('a price has the allocated memory, also what has been collected since', async () => {
  const app = drawApp(1);
  const page = drawCase(app, drawTenants(app, 0), 0);
  // 1,000 arrays of 8 KiB.
  const numbers = upTo(1_024).map((nth) => nth + 0.5);
  const send = () => Promise.resolve({ data: { count: upTo(1_000).map(() => numbers.slice()).length } });
  const { prices } = await priceCases([page], { ...graphWith({}), prepare: () => send }, rounds);
  expect(prices[0]?.kiBEach).toBeCloseTo(8, 0);
});

test.each(upTo(8))('the product answers the cases of app %i', { timeout: 60_000 }, async (seed) => {
  const app = drawApp(seed);
  const tenants = drawTenants(app, 0);
  await using graph = await TenantGraph.start(app, tenants, 10);
  for (const number of upTo(40))
    for (const request of drawCase(app, tenants, number).requestsOf(0).slice(0, 2))
      expect((await graph.prepare(request)()).errors, request.document).toBeUndefined();
});

test('the strangers follow the celebrity', { timeout: 60_000 }, async () => {
  // In this app, everybody may read all people.
  const app = drawApp(13);
  const tenants = drawTenants(app, 0);
  await using graph = await TenantGraph.start(app, tenants, 600);
  const person = celebrityOf(tenants);
  const document = `{ person(ref: "${person.ref}") { followers(where: { name: { eq: "Unknown" } }) { totalCount } } }`;
  const { data } = await graph.prepare({ person, document, variables: {} })();
  expect(data).toEqual({ person: { followers: { totalCount: 600 } } });
});
