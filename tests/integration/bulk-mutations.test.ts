// Goal: a bulk mutation acts on exactly the entities that meet its conditions at its commit. Method: three nodes whose database lags. Other
// clients write at random just before the mutation, and between its search and its commit. Plain objects say what is right. SEED repeats a run.
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import { schemaWith } from '#server/gateway/testing/test-gateway.ts';
import { Random } from '../simulation/random.ts';
import { gatewayOf, type Execute } from '#tests/support/cluster/gateway-of-node.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';

const served = schemaWith(`
type Club @entity @access(read: ["everybody"]) { color: String @index  members: [Person!]! @association(type: "members", inverse: "in") }
type Person @entity(key: "name") @access(read: ["everybody"]) {
  name: String! @subject
  city: String @index
  club: Club @association(type: "in", inverse: "members")
  tools: [Tool!]! @association(type: "keeps", inverse: "keptby")
}
type Tool @entity @access(read: ["owner", "owner.club.members"], write: ["owner", "owner.club.members"]) {
  state: String @index
  mark: Int @index
  owner: Person @association(type: "keptby", inverse: "keeps")
}`);

type Club = { id: string; color: string };
type Person = { id: string; name: string; city: string; club: Club | null };
type Tool = { id: string; state: string; owner: Person | null };

const conditions: readonly (readonly [where: string, meets: (tool: Tool) => boolean])[] = [
  ['{}', () => true],
  ['{ state: { eq: "a" } }', ({ state }) => state === 'a'],
  ['{ owner: null }', ({ owner }) => owner === null],
  ['{ owner: { city: { eq: "a" } } }', ({ owner }) => owner?.city === 'a'],
  ['{ not: { owner: { club: { color: { eq: "a" } } } } }', ({ owner }) => owner?.club?.color !== 'a'],
  [
    '{ or: [{ state: { eq: "b" } }, { owner: { club: null } }] }',
    ({ state, owner }) => state === 'b' || owner?.club === null,
  ],
];

const isReadable = ({ owner }: Tool, person: Person | undefined): boolean =>
  person === undefined || owner === person || (person.club !== null && owner?.club === person.club);

const seed = Number(process.env['SEED'] ?? Date.now() % 2 ** 31);
const random = new Random(seed);
const clubs: Club[] = [];
const people: Person[] = [];
const tools = new Set<Tool>();
let cluster: InProcessCluster;
let plain: readonly Execute[];

beforeAll(async () => {
  console.log(`SEED=${seed}`);
  cluster = await InProcessCluster.startSteady({
    declarations: () => served.declarations,
    wrapStore: (store) => {
      const materialize = store.materialize.bind(store);
      return Object.assign(store, {
        materialize: (write: Parameters<typeof materialize>[0]) => pause(10).then(() => materialize(write)),
      });
    },
  });
  plain = cluster.running.map((node) => gatewayOf(node, served));
  for (const color of ['a', 'b'])
    clubs.push({ id: await write(`createClub(input: { color: "${color}" }) { made: club { id } }`), color });
  for (const name of ['ada', 'bob', 'cyd']) {
    const id = await write(`createPerson(input: { name: "${name}", city: "a" }) { made: person { id } }`);
    people.push({ id, name, city: 'a', club: null });
  }
});
afterAll(() => cluster?.close());

/** As an operator, at any node. Returns the id of what is selected as `made`. */
async function write(field: string): Promise<string> {
  const { data, errors } = await random.pick(plain)(undefined, `mutation { it: ${field} }`);
  expect(errors).toBeUndefined();
  return (data as { it: { made?: { id: string } } }).it.made?.id ?? '';
}

async function changeSomething(): Promise<void> {
  const value = random.pick(['a', 'b']);
  const [person, club, owner] = [random.pick(people), random.pick([...clubs, null]), random.pick([...people, null])];
  const tool = tools.size < 4 ? undefined : random.pick([...tools]);
  const idOf = (entity: { id: string } | null): string => JSON.stringify(entity?.id ?? null);
  const update = (type: string, entity: { id: string }, set: string, change: object) =>
    write(`update${type}(input: { id: "${entity.id}", ${set} }) { __typename }`).then(() =>
      Object.assign(entity, change),
    );
  const kind = random.below(7);
  if (tool === undefined || kind === 0) {
    const id = await write(`createTool(input: { state: "${value}", owner: ${idOf(owner)} }) { made: tool { id } }`);
    tools.add({ id, state: value, owner });
  } else if (kind === 1)
    await write(`deleteTool(input: { id: "${tool.id}" }) { __typename }`).then(() => tools.delete(tool));
  else if (kind === 2) await update('Tool', tool, `state: "${value}"`, { state: value });
  else if (kind === 3) await update('Tool', tool, `owner: ${idOf(owner)}`, { owner });
  else if (kind === 4) await update('Person', person, `city: "${value}"`, { city: value });
  else if (kind === 5) await update('Person', person, `club: ${idOf(club)}`, { club });
  else await update('Club', random.pick(clubs), `color: "${value}"`, { color: value });
}

/** A gateway at which `between` happens after each search of a bulk mutation, before its command is sent. */
function interrupted(node: InstafaceNode, between: () => Promise<unknown>): Execute {
  const mutate: InstafaceNode['mutate'] = (request) => between().then(() => node.mutate(request));
  const get = (_: unknown, name: string | symbol): unknown => {
    const member: unknown = name === 'mutate' ? mutate : Reflect.get(node, name);
    return typeof member === 'function' ? member.bind(node) : member;
  };
  return gatewayOf(new Proxy<InstafaceNode>(node, { get }), served);
}

async function idsOf(where: string): Promise<readonly string[]> {
  const query = `query @read(consistency: LINEARIZABLE) { tools(first: 1000, where: ${where}) { nodes { id } } }`;
  const { data } = await random.pick(plain)(undefined, query);
  return (data as { tools: { nodes: { id: string }[] } }).tools.nodes.map(({ id }) => id).toSorted();
}

test('a bulk mutation acts on what meets its conditions at its commit', async () => {
  const seen = { repeated: 0, notRepeated: 0 };
  for (let round = 1; round <= scaled(120); round++) {
    for (let left = random.between(1, 3); left > 0; left--) await changeSomething();
    const [where, meets] = random.pick(conditions);
    const person = random.chance(0.5) ? random.pick(people) : undefined;
    const isDeletion = random.chance(0.15);
    let sent = 0;
    const execute = interrupted(random.pick(cluster.running), async () => {
      if ((sent += 1) < 3) for (let left = 2; left > 0; left--) await changeSomething();
    });
    const input = where === '{}' ? 'all: true' : `where: ${where}`;
    const field = isDeletion
      ? `deleteTools(input: { ${input} })`
      : `updateTools(input: { ${input}, set: { mark: ${round} } })`;
    const { data, errors } = await execute(person?.name, `mutation { it: ${field} { count } }`);
    const right = [...tools].filter((tool) => meets(tool) && isReadable(tool, person));
    expect({ field, errors, data }).toEqual({ field, data: { it: { count: right.length } } });
    if (isDeletion) for (const tool of right) tools.delete(tool);
    const expected = (isDeletion ? [...tools] : right).map(({ id }) => id).toSorted();
    expect(await idsOf(isDeletion ? '{}' : `{ mark: { eq: ${round} } }`)).toEqual(expected);
    if (sent > 0) seen[sent > 1 ? 'repeated' : 'notRepeated'] += 1;
  }
  if (isFullLength) expect(Math.min(seen.repeated, seen.notRepeated)).toBeGreaterThan(5);
});

test('it fails with CONFLICT if its entities change each time, and what a person cannot see does not count', async () => {
  const create = (owner: string) => write(`createTool(input: { state: "new", owner: "${owner}" }) { __typename }`);
  const [ada = '', bob = ''] = people.map(({ id }) => id);
  await write(`updatePerson(input: { id: "${bob}", club: null }) { __typename }`);
  await create(ada);
  const execute = interrupted(random.pick(cluster.running), () => create(bob));
  const mutation = 'mutation { updateTools(input: { where: { state: { eq: "new" } }, set: { mark: 0 } }) { count } }';
  expect((await execute(undefined, mutation)).errors?.map(({ extensions }) => extensions['code'])).toEqual([
    'CONFLICT',
  ]);
  expect(await idsOf('{ mark: { eq: 0 } }')).toEqual([]);
  expect((await execute('ada', mutation)).data).toEqual({ updateTools: { count: 1 } });
});
