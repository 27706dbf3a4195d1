// Goal: no field of an input is accepted and then ignored. Method: walk the input types of the schema. A request that succeeds is sent
// again with one field changed. For some value, the command that the node gets or the answer to the client must differ.
import { getNamedType, isEnumType, isInputObjectType, isListType, isNonNullType, isRequiredInputField } from 'graphql';
import type {
  GraphQLArgument,
  GraphQLInputField,
  GraphQLInputObjectType,
  GraphQLInputType,
  GraphQLNamedType,
  GraphQLInterfaceType,
} from 'graphql';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { ClusterEvent } from '#server/cluster/node-service.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { fieldDocuments } from '../testing/field-documents.ts';
import { schema, TestGateway, textAt } from '../testing/test-gateway.ts';

type Members = Readonly<Record<string, unknown>>;

/** A field of Mutation or Subscription, and the one argument that takes an input type. */
interface Root {
  readonly operation: 'mutation' | 'subscription';
  readonly field: string;
  readonly argument: GraphQLArgument;
}

/** How many values are tried for one field, and for a whole argument until one succeeds. */
const valuesMax = 12;
const argumentsMax = 3_000;
const shownBot = fieldDocuments(schema).find(({ field }) => field === 'Query.bot')?.text ?? '';

// The versions of the bot's settings follow the clock.
beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: 1_800_000_000_000 }));
afterAll(() => void vi.useRealTimers());

/** A graph in which each mutation can have an effect, and values for inputs, by scalar. */
async function makeBench() {
  const gateway = new TestGateway();
  const [ada, bob] = [await gateway.user('ada'), await gateway.user('bob')];
  const query = 'mutation { createEntity(input: { type: "Status", properties: { text: "x" } }) { entity { id } } }';
  const status = textAt(await gateway.data(query), 'createEntity', 'entity', 'id');
  await gateway.like(ada, status);
  for (const sequence of [1, 2, 3, 4]) gateway.node.events.append(eventOf(sequence));
  const others = await oneOfEachOtherType(gateway);
  const { appliedIndex } = gateway.node.state;
  const scalars: Readonly<Record<string, readonly unknown[]>> = {
    ID: ['n1', ada, bob, status, ...others],
    String: ['User', 'likes', 'posted', 'postedby', 'a text'],
    JSONObject: [{ handle: 'new', name: 'New' }, { mood: 'good' }],
    LogIndex: [String(appliedIndex), '1', '2', '3'],
    Sequence: ['2', '3'],
    DateTime: ['2026-01-01T00:00:00.000Z', '2027-01-01T00:00:00.000Z'],
    Picture: [`pictures/${'A'.repeat(43)}`],
    Int: [1, 2],
    Float: [0.5, 1],
    Boolean: [true, false],
  };
  await gateway.data('mutation($input: BotReport!) { reportBot(input: $input) { rate } }', {
    // Differs from everything that the test reports, to show whether a report was accepted.
    input: { ...firstOf(productOf(Object.values(inputType('BotReport').getFields()), scalars)), sent: '7' },
  });
  return { gateway, scalars, appliedIndex };
}
type Bench = Awaited<ReturnType<typeof makeBench>>;

/** Creates an entity of each declared type other than User and Status. Returns their ids. */
async function oneOfEachOtherType(gateway: TestGateway): Promise<readonly string[]> {
  const ids: string[] = [];
  const scalars = { String: ['x'], Int: [1], Float: [1], Boolean: [true], ID: ['x'], JSON: ['x'], DateTime: [] };
  for (const { name } of schema.getPossibleTypes(schema.getType('Entity') as GraphQLInterfaceType)) {
    if (name === 'User' || name === 'Status') continue;
    const input = firstOf(valuesOf(inputType(`Create${name}Input`), scalars));
    const query = `mutation($input: Create${name}Input!) { create${name}(input: $input) { __typename } }`;
    await gateway.data(query, { input });
    const all = [...gateway.node.state.graph.entities.values()];
    ids.push(...all.filter(({ type }) => type === name).map(({ id }) => encodeGlobalId(name, id)));
  }
  return ids;
}

/** Source and incarnation have the same name, so that one value fits both. */
function eventOf(sequence: number): ClusterEvent {
  const details = { kind: 'COMMIT', index: sequence as LogIndex, mutations: 1 } as const;
  return { source: 'n1' as NodeId, incarnation: 'n1', sequence, atMicros: 1, term: 1 as Term, details };
}

/** Conditions can hold others without end: see filtered-list.test.ts. For the orders of groups, see tests/integration/rankings.test.ts. */
function isFilter({ name }: GraphQLNamedType): boolean {
  return /(Filter|Order|Ranking)$/.test(name);
}

function inputType(name: string): GraphQLInputObjectType {
  const type = schema.getType(name);
  if (!isInputObjectType(type)) throw new Error(`${name} is no input type`);
  return type;
}

/** Values of a type, with only the required fields. */
function* valuesOf(type: GraphQLInputType, scalars: Bench['scalars']): Generator<unknown> {
  if (isNonNullType(type)) return yield* valuesOf(type.ofType, scalars);
  if (isListType(type)) {
    for (const item of valuesOf(type.ofType, scalars)) yield [item];
  } else if (isEnumType(type)) {
    for (const { name } of type.getValues()) yield name;
  } else if (isFilter(type)) yield {};
  else if (!isInputObjectType(type)) yield* scalars[type.name] ?? [];
  else if (type.isOneOf) {
    for (const { name, type: of } of Object.values(type.getFields()))
      for (const value of valuesOf(of, scalars)) yield { [name]: value };
  } else {
    const fields = Object.values(type.getFields());
    const required = fields.filter(isRequiredInputField);
    // Without a required field, an empty object may be valid and change nothing.
    if (required.length === 0) for (const field of fields) yield* productOf([field], scalars);
    yield* productOf(required, scalars);
    // A mutation of many entities needs conditions, or this flag.
    if (fields.some(({ name }) => name === 'all'))
      for (const each of productOf(required, scalars)) yield { ...each, all: true };
  }
}

function* productOf(
  [field, ...others]: readonly { readonly name: string; readonly type: GraphQLInputType }[],
  scalars: Bench['scalars'],
): Generator<Members> {
  if (field === undefined) return yield {};
  for (const rest of productOf(others, scalars))
    for (const value of valuesOf(field.type, scalars)) yield { [field.name]: value, ...rest };
}

function firstOf<Value>(values: Iterable<Value>): Value {
  for (const value of values) return value;
  throw new Error('there is no value');
}

/** Sends each request to the same graph: a graph that has changed is replaced. */
class Observer {
  #bench: Bench;

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  get scalars(): Bench['scalars'] {
    return this.#bench.scalars;
  }

  /** The effects of a request: the command that the node gets, the answer to the client, and the visible state of the bot. */
  async observe({ operation, field, argument }: Root, value: unknown) {
    const { gateway, appliedIndex } = this.#bench;
    const { node } = gateway;
    const before = node.mutations.length;
    const query = `${operation}($value: ${String(argument.type)}) { ${field}(${argument.name}: $value) { __typename } }`;
    const result =
      operation === 'mutation' ? await gateway.execute(query, { value }) : await firstResult(gateway, query, value);
    const { data } = await gateway.execute(shownBot);
    const errors = result.errors?.map(({ message }) => message) ?? [];
    const seen = JSON.stringify([node.mutations.slice(before), result.data, errors, data]);
    if (operation === 'mutation' && (node.state.appliedIndex > appliedIndex || field.endsWith('Bot')))
      this.#bench = await makeBench();
    return { seen, succeeds: errors.length === 0 };
  }
}

async function firstResult(gateway: TestGateway, query: string, value: unknown) {
  const stream = await gateway.subscribe(query.replace('__typename', '__typename sequence'), { value });
  const first = await stream.next();
  await stream.return();
  return first.value ?? {};
}

/** Names of the fields that make no difference within an input object; `put` puts such an object into the argument. */
async function droppedFields(
  observer: Observer,
  root: Root,
  object: { readonly type: GraphQLInputObjectType; readonly value: Members; readonly put: (value: Members) => unknown },
): Promise<readonly string[]> {
  const { type, value, put } = object;
  const { seen: before } = await observer.observe(root, put(value));
  const dropped: string[] = [];
  for (const field of Object.values(type.getFields()).filter((each) => !isFilter(getNamedType(each.type)))) {
    const change = (changed: unknown): Members =>
      type.isOneOf ? { [field.name]: changed } : { ...value, [field.name]: changed };
    let isHandled = false;
    let nested: unknown;
    let tries = 0;
    for (const changed of valuesOf(field.type, observer.scalars)) {
      const { seen, succeeds } = await observer.observe(root, put(change(changed)));
      isHandled ||= seen !== before;
      if (succeeds) nested ??= changed;
      const inner = getNamedType(field.type);
      if (isHandled && (nested !== undefined || !isInputObjectType(inner))) break;
      if (++tries === (isInputObjectType(inner) ? argumentsMax : valuesMax)) break;
    }
    isHandled ||= await mattersElsewhere(observer, root, { ...object, field });
    if (!isHandled) dropped.push(`${root.field}: ${type.name}.${field.name}`);
    const inner = getNamedType(field.type);
    if (!isInputObjectType(inner)) continue;
    expect(nested, `a valid ${type.name}.${field.name}`).toBeDefined();
    const isList = Array.isArray(nested);
    dropped.push(
      ...(await droppedFields(observer, root, {
        type: inner,
        value: (isList ? (nested as readonly unknown[])[0] : nested) as Members,
        put: (changed) => put(change(isList ? [changed] : changed)),
      })),
    );
  }
  return dropped;
}

/** Whether a field makes a difference within another value of its input. Some fields concern only one kind of operation. */
async function mattersElsewhere(
  observer: Observer,
  root: Root,
  { type, put, field }: Parameters<typeof droppedFields>[2] & { readonly field: GraphQLInputField },
): Promise<boolean> {
  let tries = 0;
  for (const value of valuesOf(type, observer.scalars) as Iterable<Members>) {
    const { seen: before, succeeds } = await observer.observe(root, put(value));
    if (succeeds)
      for (const changed of valuesOf(field.type, observer.scalars))
        if ((await observer.observe(root, put({ ...value, [field.name]: changed }))).seen !== before) return true;
    if (++tries === argumentsMax) break;
  }
  return false;
}

const roots: readonly Root[] = [
  { operation: 'mutation' as const, type: schema.getMutationType() },
  { operation: 'subscription' as const, type: schema.getSubscriptionType() },
].flatMap(({ operation, type }) =>
  Object.values(type?.getFields() ?? {}).flatMap(({ name: field, args }) =>
    args
      .filter((argument) => isInputObjectType(getNamedType(argument.type)))
      .map((argument) => ({ operation, field, argument })),
  ),
);

test('every input type is reached', () => {
  const reached = new Set<string>();
  const reach = (type: GraphQLInputType): void => {
    const named = getNamedType(type);
    if (!isInputObjectType(named) || reached.has(named.name)) return;
    reached.add(named.name);
    for (const field of Object.values(named.getFields())) reach(field.type);
  };
  for (const { argument } of roots) reach(argument.type);
  const inputs = Object.values(schema.getTypeMap())
    .filter(isInputObjectType)
    .filter((type) => !isFilter(type));
  expect(inputs.map(({ name }) => name).filter((name) => !reached.has(name))).toEqual([]);
  expect(inputs.length).toBeGreaterThan(20);
});

test.each(roots)('$field drops no field of its input', async (root) => {
  const observer = new Observer(await makeBench());
  const type = getNamedType(root.argument.type);
  if (!isInputObjectType(type)) throw new Error(`${root.field} takes no input type`);
  let tries = 0;
  for (const argument of valuesOf(root.argument.type, observer.scalars)) {
    if (!(await observer.observe(root, argument)).succeeds) {
      if (++tries === argumentsMax) break;
      continue;
    }
    const isList = Array.isArray(argument);
    const value = (isList ? (argument as readonly unknown[])[0] : argument) as Members;
    const put = (changed: Members): unknown => (isList ? [changed] : changed);
    return expect(await droppedFields(observer, root, { type, value, put })).toEqual([]);
  }
  throw new Error(`no argument of ${root.field} succeeds: its input may need a value that this test does not try`);
});
