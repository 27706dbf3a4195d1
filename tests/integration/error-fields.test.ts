// Goal: an error names what its sender has written, and says so in fields. Method: one app in this process, asked through the client.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { GraphError } from '#server/client/client.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const schema = `
  type Team @entity(key: "name") { name: String! }
  type Role { rank: Int @constraint(min: 1) }
  type Member @entity(key: "login") {
    login: String!
    email: String @constraint(minLength: 3) @was(name: "mail")
    team: Team! @association(type: "in", inverse: "has", properties: "Role")
  }`;

let graph: Awaited<ReturnType<typeof startPatiently>>;
let teamId: string;
const send = (field: string) => graph.mutate(`mutation { ${field.replaceAll('TEAM', `"${teamId}"`)} { __typename } }`);
const member = (login: string, more = ''): string => `{ login: "${login}", team: { id: TEAM } ${more} }`;

beforeAll(async () => {
  graph = await startPatiently({ schema, memory: true, port: 0 });
  const { createTeam } = await graph.mutate<{ createTeam: { team: { id: string } } }>(
    'mutation { createTeam(input: { name: "red" }) { team { id } } }',
  );
  teamId = createTeam.team.id;
  for (const login of ['ada', 'bob']) await send(`createMember(input: ${member(login)})`);
});
afterAll(() => graph.stop());

async function refusal(field: string) {
  const error: unknown = await send(field).catch((thrown: unknown) => thrown);
  if (!(error instanceof GraphError)) return expect.fail('it was not refused');
  const { commit: _, idempotencyKey: __, ...extensions } = error.errors[0]?.extensions ?? expect.fail();
  expect(error.operation).toBe(extensions['operation']);
  return { message: error.message, ...extensions };
}

const short = { code: 'BAD_INPUT', field: 'email', message: 'email must have at least 3 characters, not 1' };
const taken = { code: 'CONFLICT', field: 'login', message: 'another Member already has the login "ada"' };
const everybody = 'where: { createdAt: { gt: "2000-01-01T00:00:00Z" } }';

test.each([
  ['a creation', `createMember(input: ${member('eve', 'email: "x"')})`, short],
  ['a taken key', `createMember(input: ${member('ada')})`, taken],
  ['a bulk mutation', `updateMembers(input: { ${everybody}, set: { email: "x" } })`, short],
  ['a taken key in a bulk mutation', `updateMembers(input: { ${everybody}, set: { login: "ada" } })`, taken],
  [
    'a nested input',
    'createMember(input: { login: "eve", team: { id: TEAM, rank: 0 } })',
    { code: 'BAD_INPUT', field: 'rank', message: 'rank must be at least 1, not 0' },
  ],
  [
    'a long string',
    `createMember(input: ${member('eve', `email: "${'x'.repeat(9_000)}"`)})`,
    { code: 'BAD_INPUT', field: 'email', message: expect.stringMatching(/^email /) },
  ],
  [
    'a built-in mutation',
    'createUser(input: { handle: "eve", name: " " })',
    { code: 'BAD_INPUT', field: 'name', message: 'name must not be blank' },
  ],
])('%s names the field, and no operation', async (_name, field, expected) => {
  expect(await refusal(field)).toEqual(expected);
});

// The import of 0.3.0 reads these prefixes.
test.each([
  [`createMember: ${member('ida', 'email: "x"')}`, 'operations[1].properties.', short],
  [`createMember: ${member('ada')}`, 'operations[1]: ', taken],
  [
    'createEntity: { type: "Member", properties: { login: "ida" } }',
    'operations[1]: ',
    { code: 'BAD_INPUT', field: 'team', message: 'team is required: a Member needs a Team' },
  ],
  [
    'createTeam: { name: "blue", idempotencyKey: "k" }',
    'operations[1]: ',
    { code: 'BAD_INPUT', message: 'give the idempotencyKey with the batch, not with its operations' },
  ],
])('a batch names the operation as its sender counts: %s', async (second, prefix, { message, ...fields }) => {
  const batch = `batch(input: { operations: [{ createMember: ${member('eve')} }, { ${second} }] })`;
  expect(await refusal(batch)).toEqual({ ...fields, message: prefix + message, operation: 1, problem: message });
});
