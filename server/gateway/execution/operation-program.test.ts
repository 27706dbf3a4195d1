/** Goal: a program gives the same answer as graphql-js, errors included. Method: operations over a small graph, executed both ways. */
import { setImmediate } from 'node:timers/promises';
import { assert, constantFrom, iterator, nat, property } from 'fast-check';
import {
  experimentalExecuteIncrementally,
  getIntrospectionQuery,
  getOperationAST,
  OperationTypeNode,
  parse,
} from 'graphql';
import type { ExecutionResult, OperationDefinitionNode } from 'graphql';
import { beforeAll, describe, expect, test } from 'vitest';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { randomSelection } from '../testing/random-selection.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { TestGateway } from '../testing/test-gateway.ts';
import { BotControl } from '#server/modules/bot/bot-control.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { OperationContext } from '../operation/operation-context.ts';
import { Reader } from '../context/reader.ts';
import { executableSchema } from './executable-schema.ts';
import { compileOperation, StartedProgram } from './operation-program.ts';
import { errorsMax, type ProgramResult } from './program-run.ts';

const { typeDefs, declarations, modules } = readNodeSchema();
const schema = executableSchema({ typeDefs, declarations, modules });
const gateway = new TestGateway();
const ids: Record<string, string> = {};

stopClock();

beforeAll(async () => {
  ids['ada'] = await gateway.user('ada');
  for (const handle of ['bob', 'cid', 'dan']) {
    const friend = (ids[handle] = await gateway.user(handle));
    await gateway.befriend(ids['ada'], friend);
    for (const day of [1, 2, 3])
      await gateway.like(ids['ada'], await gateway.status(friend, `${handle} "on" day ${day}\n`));
  }
});

interface Answer {
  readonly data: unknown;
  readonly errors: readonly { readonly message: string }[];
}

function newContext(): OperationContext {
  const session = gateway.node.openRead({ consistency: 'LOCAL', atLeast: 0 as LogIndex });
  if (session instanceof Promise) throw new Error('a session of a node in memory is there at once');
  const reader = new Reader(session);
  reader.beginRun();
  const request = { requestId: 'r', signal: new AbortController().signal };
  const moduleServices = [new BotControl()];
  return new OperationContext({ service: gateway.node, declarations, reader, session, moduleServices, request });
}

function start(text: string, variableValues: Readonly<Record<string, unknown>> = {}) {
  const [document, context] = [parse(text), newContext()];
  const operation = getOperationAST(document) as OperationDefinitionNode;
  const input = { rootValue: undefined, context, variableValues, parts: null };
  return { document, operation, context, started: compileOperation(schema, document, operation).start(input) };
}

/** The answers of both. */
async function bothWays(text: string, variableValues: Readonly<Record<string, unknown>> = {}) {
  const { document, operation, started } = start(text, variableValues);
  const answer = async (): Promise<Partial<ProgramResult>> => {
    if (!(started instanceof StartedProgram)) return { errors: started };
    if (operation.operation === OperationTypeNode.MUTATION) await started.act();
    return started.run();
  };
  const fast = await answer();
  // `execute` refuses a schema that has `@defer`.
  const slow = await experimentalExecuteIncrementally({ schema, document, contextValue: newContext(), variableValues });
  if ('initialResult' in slow) throw new Error('these operations defer nothing');
  const plain = ({ data, errors = [] }: Partial<ProgramResult> | ExecutionResult): Answer =>
    JSON.parse(JSON.stringify({ data, errors })) as Answer;
  return {
    fast: plain(fast),
    slow: plain(slow),
    inOrder: JSON.stringify(fast.data) === JSON.stringify(slow.data),
  };
}

async function expectSame(text: string, variableValues: Readonly<Record<string, unknown>> = {}): Promise<Answer> {
  const { fast, slow, inOrder } = await bothWays(text, variableValues);
  expect([text, fast]).toEqual([text, slow]);
  expect(inOrder).toBe(true);
  return slow;
}

test('random operations are answered as by the executor of graphql', async () => {
  let failed = 0;
  await assert(
    property(iterator(nat(), { minLength: Infinity }), constantFrom('User', 'Node'), async (numbers, type) => {
      const draw = (max: number): number => Number(numbers.next().value) % max;
      const root = schema.getType(type);
      if (root === undefined) throw new Error(`no type ${type}`);
      const field = type === 'User' ? 'user' : 'node';
      const directives = (): string =>
        ['', '@include(if: $yes)', '@skip(if: $yes)', '@include(if: false)'][draw(4)] ?? '';
      const selection = randomSelection(schema, root, { draw, directives });
      const text = `query ($id: ID!, $first: Int, $yes: Boolean!) { ${field}(id: $id) { ${selection} } first: __typename @skip(if: $yes) }`;
      // Some pages are longer than allowed, so their fields fail.
      const { errors } = await expectSame(text, { id: ids['ada'], first: draw(2) * 5_000 + 1, yes: draw(2) === 0 });
      if (errors.length > 0) failed += 1;
    }),
    { numRuns: scaled(1_000) },
  );
  if (isFullLength) expect(failed).toBeGreaterThan(10);
});

describe('a program', () => {
  test.each([
    ['an error', '{ user(id: "VXNlcjo0MDk2", handle: "ada") { id } }'],
    ['an error in a list', '{ nodes(ids: ["rubbish", "VXNlcjo0MDk2"]) { id } }'],
    [
      'an error where null is not allowed',
      '{ users(first: 5000) { nodes { id } } entities(type: "x") { nodes { id } } }',
    ],
    ['a value that cannot be', 'query ($id: ID! = "nonsense") { user(id: $id) { id } }'],
    [
      'variables that are missing',
      'query ($id: ID!, $first: Int!) { user(id: $id) { friends(first: $first) { totalCount } } }',
    ],
    [
      'a condition',
      'query ($yes: Boolean = true) { user(handle: "ada") { id @include(if: $yes) name @skip(if: $yes) } }',
    ],
    ['a mutation that fails', 'mutation { deleteUser(input: { id: "x" }) { commit { index } } }'],
    ['introspection', getIntrospectionQuery()],
    ['one type', '{ __type(name: "User") { name fields { name } } none: __type(name: "None") { name } }'],
    ['a name that is none of a member', '{ __proto__: user(handle: "ada") { id } }'],
  ])('answers %s as the executor', async (_what, text) => {
    await expectSame(text);
  });

  test('answers a field that is asked once an operation when it has waited for it', async () => {
    const { data, errors } = await gateway.execute('{ mutationStatus(idempotencyKey: "k") { status } }');
    expect(errors).toBeUndefined();
    expect(data).toEqual({ mutationStatus: { status: 'UNKNOWN' } });
  });

  test('keeps the first errors, and the first of each further kind', async () => {
    const rubbish = Array.from({ length: 2 * errorsMax }, () => 'rubbish');
    const {
      data,
      errors = [],
      extensions,
    } = await gateway.execute(
      'query ($ids: [ID!]!) { nodes(ids: $ids) { id } mutual: friendPath(from: "VXNlcjo5OTk5", to: "VXNlcjo5OTk5") { id } }',
      { ids: rubbish },
    );
    expect(data).toEqual({ nodes: rubbish.map(() => null), mutual: null });
    expect(errors).toHaveLength(errorsMax + 1);
    expect(errors.at(-1)).toMatchObject({ path: ['mutual'], extensions: { code: 'NOT_FOUND' } });
    expect(extensions?.['instaface']).toMatchObject({ errorsLeftOut: errorsMax });
  });

  test('answers null where nothing is, an interface by its type, and variables that are absent by their defaults', async () => {
    for (const text of [
      '{ user(handle: "nobody") { id friends { nodes { id } } } }',
      '{ nodes(ids: ["VXNlcjo0MDk2", "VXNlcjo0MDk3"]) { __typename id ... on User { handle } ... on Status { text } } }',
      'query ($first: Int = 2) { user(handle: "ada") { friends(first: $first) { nodes { handle } } } }',
    ]) {
      const { errors } = await expectSame(text);
      expect(errors).toEqual([]);
    }
  });

  test('answers mutations as the executor answers those that follow with their keys', async () => {
    const text = `mutation ($author: ID!, $friend: ID!) {
      said: postStatus(input: { author: $author, text: "one", idempotencyKey: "program-1" }) {
        status { id text author { handle statuses(first: 2) { nodes { text } } } } commit { index term }
      }
      befriend(input: { user: $author, friend: $friend, idempotencyKey: "program-2" }) { changed user { handle } }
    }`;
    const { data, errors } = await expectSame(text, { author: ids['bob'], friend: ids['cid'] });
    expect(errors).toEqual([]);
    expect(data).toMatchObject({ befriend: { changed: true } });
  });

  test('a mutation behind one that fails takes effect once, where the executor says that it does', async () => {
    const text = `mutation ($author: ID!) {
      postStatus(input: { author: $author, text: "before", idempotencyKey: "program-3" }) { commit { index replayed } }
      deleteUser(input: { id: "x" }) { commit { index } }
      after: postStatus(input: { author: $author, text: "after", idempotencyKey: "program-4" }) { commit { replayed } }
    }`;
    const { data, errors } = await gateway.execute(text, { author: ids['dan'] });
    expect(errors).toHaveLength(1);
    expect(data).toMatchObject({ postStatus: { commit: { replayed: false } }, after: { commit: { replayed: false } } });
    const { data: read } = await gateway.execute('{ user(handle: "dan") { statuses(first: 2) { nodes { text } } } }');
    expect(read).toEqual({ user: { statuses: { nodes: [{ text: 'after' }, { text: 'before' }] } } });
  });

  test('that has failed finds nothing more, so no fill waits for it', async () => {
    gateway.node.forget();
    const { started, context } = start('{ user(handle: "ada") { name } randomUsers(count: 5001) { id } }');
    if (!(started instanceof StartedProgram)) return expect.unreachable();
    expect(await started.run()).toMatchObject({ data: null });
    // The first field gets its value in the same way.
    const ada = await context.reader.unique('User', 'ada');
    await context.reader.entity(ada ?? expect.unreachable());
    await setImmediate();
    expect(started.isFindingMore).toBe(false);
  });

  test('waits for what is missing in memory', async () => {
    gateway.node.forget();
    const { data } = await expectSame(
      '{ user(handle: "ada") { name friends { nodes { name statuses { totalCount } } } } }',
    );
    expect(data).toMatchObject({ user: { name: 'ada' } });
  });
});
