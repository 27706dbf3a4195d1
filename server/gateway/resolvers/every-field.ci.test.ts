// Goal: no field of the schema can crash a node, whatever ids a client sends. Method: each field, found by introspection, is queried with
// pairs of ids that exist, never existed, were deleted or have another type. The entities are cached, not cached, or only one of them is;
// and the database may be unavailable.
import { isObjectType, type ExecutionResult, type GraphQLError } from 'graphql';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClusterEvent } from '#server/cluster/node-service.ts';
import { GraphError } from '#server/graph/errors.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { fieldDocuments, type FieldDocument } from '../testing/field-documents.ts';
import { schema, TestGateway } from '../testing/test-gateway.ts';

const documents = fieldDocuments(schema);
const unhandled: unknown[] = [];
const keep = (reason: unknown): void => void unhandled.push(reason);

beforeAll(() => void process.on('unhandledRejection', keep));
afterAll(() => void process.off('unhandledRejection', keep));

interface Ids {
  readonly one: string;
  readonly other: string;
  readonly present: string;
}

/** A small graph, with ids that exist, never existed, were deleted or have another type. */
async function smallGraph() {
  const gateway = new TestGateway();
  const [ada, bob, gone] = [await gateway.user('ada'), await gateway.user('bob'), await gateway.user('gone')];
  const status = await gateway.status(ada, 'hello');
  await gateway.befriend(ada, bob);
  await gateway.befriend(ada, gone);
  await gateway.like(bob, status);
  await gateway.data('mutation($id: ID!) { deleteUser(input: { id: $id }) { deletedId } }', { id: gone });
  const missing = encodeGlobalId('User', 999_999_999 as EntityId);
  return { gateway, present: bob, ids: { present: ada, missing, deleted: gone, 'of a status': status } };
}

/** The states of the node's cache in which each query is tested, with the functions that prepare them. */
const memories: Readonly<Record<string, (gateway: TestGateway, ids: Ids) => unknown>> = {
  'nothing remembered': (gateway) => gateway.node.forget(),
  'all remembered that the same query needed before': () => undefined,
  'the first remembered': (gateway, { one }) => remember(gateway, one),
  'the second remembered': (gateway, { other }) => remember(gateway, other),
  'the first remembered, the database away': async (gateway, { one }) => {
    await remember(gateway, one);
    gateway.node.state.beforeFill = () => {
      throw new GraphError('DATABASE_UNAVAILABLE', 'the database is away');
    };
  },
};

async function remember(gateway: TestGateway, id: string): Promise<void> {
  gateway.node.forget();
  await gateway.execute('query($id: ID!) { node(id: $id) { id } }', { id });
}

/** Sends a query and returns the code and message of each error. */
async function ask(gateway: TestGateway, { operation, text }: FieldDocument, ids: Ids): Promise<readonly string[]> {
  const variables = Object.fromEntries(Object.entries(ids).filter(([name]) => text.includes(`$${name}`)));
  const isStream = operation === 'subscription';
  const { errors = [] } = isStream
    ? await firstResult(gateway, text, variables)
    : await gateway.execute(text, variables);
  return errors.map(({ extensions, message }) => `${String(extensions['code'])}: ${message}`);
}

/**
 * The first result of a subscription. Each one has a result immediately: the history of `$present`, the state of the cluster, or an event
 * of it.
 */
async function firstResult(
  gateway: TestGateway,
  text: string,
  variables: Readonly<Record<string, string>>,
): Promise<Pick<ExecutionResult, 'errors'>> {
  const stream = await gateway.subscribe(text, variables).catch((error: AggregateError) => error);
  if (stream instanceof Error) return { errors: stream.errors as readonly GraphQLError[] };
  const first = stream.next();
  gateway.node.events.append(somethingHappened);
  const { value } = await first;
  await stream.return();
  return value ?? {};
}

const somethingHappened: ClusterEvent = {
  source: 'n1' as NodeId,
  incarnation: 'a',
  sequence: 1,
  atMicros: 1,
  term: 1 as Term,
  details: { kind: 'COMMIT', index: 1 as LogIndex, mutations: 1 },
};

/** All errors that clients should never get. */
async function faultsOf(document: FieldDocument): Promise<readonly string[]> {
  const faults: string[] = [];
  let graph = await smallGraph();
  const { appliedIndex } = graph.gateway.node.state;
  const kinds = Object.keys(graph.ids) as (keyof typeof graph.ids)[];
  const others = document.text.includes('$other') ? kinds : kinds.slice(0, 1);
  for (const first of document.text.includes('$one') ? kinds : kinds.slice(0, 1))
    for (const second of others)
      for (const [memory, prepare] of Object.entries(memories)) {
        // If a mutation has changed the graph, the next query gets a new one.
        if (graph.gateway.node.state.appliedIndex > appliedIndex) graph = await smallGraph();
        const { gateway, ids, present } = graph;
        const asked: Ids = { one: ids[first], other: ids[second], present };
        await prepare(gateway, asked);
        const errors = await ask(gateway, document, asked);
        gateway.node.state.beforeFill = () => {};
        // Fills that are still running fail in the next macrotask, and Node.js reports unhandled failures before the one after that.
        for (let tick = 0; tick < 2; tick++) await new Promise((resolve) => setImmediate(resolve));
        // Nothing else changes the graph during the query, so BUSY is unexpected.
        const unexpected = errors.filter((error) => /^(INTERNAL_SERVER_ERROR|BUSY)/.test(error));
        const trial = `${document.field} (${first}, ${second}, ${memory})`;
        for (const error of [...unexpected, ...unhandled.splice(0).map((reason) => `unhandled: ${String(reason)}`)])
          faults.push(`${trial}: ${error}`);
      }
  return faults;
}

test('there is an operation for every field of every type', () => {
  const asked = new Set(documents.map(({ field }) => field));
  const fields = Object.values(schema.getTypeMap()).flatMap((type) =>
    isObjectType(type) && !type.name.startsWith('__')
      ? Object.keys(type.getFields()).map((field) => `${type.name}.${field}`)
      : [],
  );
  // Only a property of an app leads to these. `tests/integration/files.test.ts` asks for them.
  const ofFiles = ['url', 'name', 'type', 'size'].map((field) => `FileDetails.${field}`);
  expect(fields.filter((field) => !asked.has(field))).toEqual(ofFiles);
  expect(fields.length).toBeGreaterThan(200);
});

test.each(['query', 'mutation', 'subscription'])(
  'no %s leaves a failure that nobody handles',
  async (operation) => {
    const faults: string[] = [];
    const chosen = documents.filter((document) => document.operation === operation);
    expect(chosen).not.toEqual([]);
    for (const document of chosen) faults.push(...(await faultsOf(document)));
    expect(faults).toEqual([]);
  },
  180_000,
);
