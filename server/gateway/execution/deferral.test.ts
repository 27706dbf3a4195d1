/**
 * Goal: an answer in parts equals the answer in one piece, at one log index. Method: random queries with deferred fragments, whose parts
 * are merged again; and changes of the graph between the parts.
 */
import { assert, iterator, nat, property } from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { randomSelection } from '../testing/random-selection.ts';
import { TestGateway } from '../testing/test-gateway.ts';
import type { IncrementalResult } from './deferral.ts';
import { executableSchema } from './executable-schema.ts';

const { typeDefs, declarations, modules } = readNodeSchema();
const schema = executableSchema({ typeDefs, declarations, modules });
const gateway = new TestGateway();
let ada = '';

beforeAll(async () => {
  ada = await gateway.user('ada');
  for (const handle of ['bob', 'cid']) {
    const friend = await gateway.user(handle);
    await gateway.befriend(ada, friend);
    for (const day of [1, 2]) await gateway.like(ada, await gateway.status(friend, `${handle} on day ${day}`));
  }
});

type Json = Record<string, unknown>;

/** Merges a new part into what a client already holds. */
function merge(into: Json, data: Json): void {
  for (const [key, value] of Object.entries(data)) into[key] = merged(into[key], value);
}

function merged(before: unknown, now: unknown): unknown {
  if (Array.isArray(before) && Array.isArray(now)) return now.map((item, position) => merged(before[position], item));
  if (!isObject(before) || !isObject(now)) return now;
  merge(before, now);
  return before;
}

function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

async function partsOf(query: string, variables: Json = {}, between?: () => Promise<unknown>) {
  const results = gateway.inParts(query, variables);
  if (results === null) throw new Error('it is answered in one piece');
  const parts: IncrementalResult[] = [];
  for await (const part of results) {
    parts.push(JSON.parse(JSON.stringify(part)) as IncrementalResult);
    await between?.();
  }
  return parts;
}

/** Merges all parts, as a client does. */
function together([first, ...later]: readonly IncrementalResult[]): unknown {
  const data = first?.data as Json;
  for (const { incremental = [] } of later)
    for (const { path, data: found } of incremental) {
      let target: unknown = data;
      for (const key of path) target = (target as Json)[key];
      if (found !== null) merge(target as Json, found);
    }
  return data;
}

async function whole(query: string, variables: Json = {}): Promise<unknown> {
  const { data } = await gateway.execute(query, variables);
  return JSON.parse(JSON.stringify(data));
}

test('random queries in parts are the answer in one piece', async () => {
  let deferred = 0;
  await assert(
    property(iterator(nat(), { minLength: Infinity }), async (numbers) => {
      const draw = (max: number): number => Number(numbers.next().value) % max;
      const directives = (): string => ['', '@defer', '@defer(label: "x")', '@defer(if: false)'][draw(4)] ?? '';
      const type = schema.getType('User');
      if (type === undefined) throw new Error('no type User');
      const text = `query ($id: ID!, $first: Int) { user(id: $id) { ${randomSelection(schema, type, { draw, directives })} }
        two: mostConnected(first: $first) { id } }`;
      const variables = { id: ada, first: 1 };
      if (gateway.inParts(text, variables) === null) return;
      const parts = await partsOf(text, variables);
      expect([text, together(parts)]).toEqual([text, await whole(text, variables)]);
      expect(parts.map(({ hasNext }) => hasNext)).toEqual([true, false]);
      deferred += 1;
    }),
    { numRuns: scaled(350) },
  );
  if (isFullLength) expect(deferred).toBeGreaterThan(100);
});

const query = `query ($id: ID!, $late: Boolean = true) { user(id: $id) { name friends(first: 2) { nodes { handle
  ...Said @defer(if: $late, label: "said") } } } }
  fragment Said on User { handle statuses(first: 1) { nodes { text } } }`;

describe('a deferred fragment', () => {
  test('comes after the rest, with its label, wherever it is', async () => {
    const [first, second, ...more] = await partsOf(query, { id: ada });
    expect(first?.data).toEqual({
      user: { name: 'ada', friends: { nodes: [{ handle: 'cid' }, { handle: 'bob' }] } },
    });
    expect(second?.incremental).toEqual(
      ['cid', 'bob'].map((handle, position) => ({
        path: ['user', 'friends', 'nodes', position],
        label: 'said',
        data: { handle, statuses: { nodes: [{ text: `${handle} on day 2` }] } },
      })),
    );
    expect(more).toEqual([]);
  });

  test('comes with the rest where its condition says so, and in what changes the graph', async () => {
    expect(gateway.inParts(query, { id: ada, late: false })).toBeNull();
    expect(gateway.inParts('mutation { setPlugged(node: "n1", plugged: true) { ... @defer { id } } }')).toBeNull();
    expect(gateway.inParts('{ cluster { id } }')).toBeNull();
  });

  test('may be all there is, or about nothing that is there', async () => {
    const all = await partsOf('query ($id: ID!) { ... @defer { user(id: $id) { name } } }', { id: ada });
    expect(all[0]?.data).toEqual({});
    expect(together(all)).toEqual({ user: { name: 'ada' } });
    const nothing = await partsOf('{ user(handle: "nobody") { ... @defer { name } } }');
    expect(nothing.map(({ data, incremental, hasNext }) => [data, incremental, hasNext])).toEqual([
      [{ user: null }, undefined, true],
      [undefined, undefined, false],
    ]);
  });

  test('is of the moment of the rest: what changes elsewhere does no harm, what changes in it fails', async () => {
    let changes = 0;
    const elsewhere = await partsOf(query, { id: ada }, () => gateway.user(`stranger${(changes += 1)}`));
    expect(together(elsewhere)).toEqual(await whole(query, { id: ada }));
    const within = await partsOf(query, { id: ada }, async () => {
      if ((changes += 1) % 2 === 1) await gateway.befriend(ada, await gateway.user(`friend${changes}`));
    });
    const incremental = within[1]?.incremental ?? [];
    expect(incremental.map(({ path, label, data }) => [path.join('.'), label, data])).toEqual([
      ['user.friends.nodes.0', 'said', null],
      ['user.friends.nodes.1', 'said', null],
    ]);
    expect(incremental.flatMap(({ errors = [] }) => errors.map(({ extensions }) => extensions['code']))).toEqual([
      'BUSY',
    ]);
  });

  test('says its own errors, and not those of the rest again', async () => {
    const parts = await partsOf(
      `query ($id: ID!) { other: friendPath(from: $id, to: "nonsense") { id }
        user(id: $id) { name ... @defer { friends(first: 1, after: "nonsense") { nodes { id } } } } }`,
      { id: ada },
    );
    const codes = (errors: IncrementalResult['errors']) => (errors ?? []).map(({ path }) => path?.join('.'));
    expect(codes(parts[0]?.errors)).toEqual(['other']);
    expect(parts[1]?.incremental?.map(({ errors }) => codes(errors))).toEqual([['user.friends']]);
  });

  test('is sent under whatever name it was asked for', async () => {
    const text = '{ user(handle: "ada") { id ... @defer { __proto__: name constructor: handle } } }';
    const [, second] = await partsOf(text);
    const data = second?.incremental?.[0]?.data ?? {};
    expect(Object.entries(data)).toEqual([
      ['__proto__', 'ada'],
      ['constructor', 'ada'],
    ]);
  });

  test('draws nothing twice, and does not wait for a cluster to stand still', async () => {
    for (let nth = 0; nth < 20; nth++) {
      const parts = await partsOf(
        '{ randomUsers(count: 2) { handle ... @defer { name } } cluster { nodes { appliedIndex } } }',
      );
      expect(parts[1]?.incremental?.[0]?.errors).toBeUndefined();
    }
  });
});
