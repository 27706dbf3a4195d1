import { expect, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { appWith } from './app-with-functions.ts';

const schema = `
  type Wish @entity @access(read: [], write: []) { text: String! @unique @constraint(maxLength: 5) @was(name: "words") }
  extend type Mutation { wish(text: String!, idempotencyKey: ID): Wish @visitors, resetPassword(name: String): Boolean @access(call: ["everybody"]) }`;
const functions = `
  export function wish({ text }, graph) {
    if (text === 'pony') throw Object.assign(new Error('me: ' + graph.me), { reason: 'SOLD_OUT', field: 'text' });
    if (text === 'odd') throw Object.assign(new Error('no'), { reason: {}, field: 'x'.repeat(101) });
    return graph.operator.createWish({ text });
  }
  export function resetPassword() { throw new Error('of the app'); }`;
const env = { INSTAFACE_ACCOUNTS: '1', INSTAFACE_CLUSTER_SECRET: 'a secret of this test' };

test('visitors call what is opened to them, and refusals name their reason and field', async () => {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0, env });
  const visitor = connect([graph.url ?? '']);
  const ask = (fields: string) => visitor.mutate(`mutation { ${fields} }`);
  expect(await ask('wish(text: "kite") { text }')).toEqual({ wish: null });
  expect(await graph.query('{ wishes { totalCount } }')).toEqual({ wishes: { totalCount: 1 } });
  const soldOut = { code: 'REFUSED', message: 'me: null', reason: 'SOLD_OUT', field: 'text' };
  for (const [fields, error] of [
    ['wish(text: "ball") { id } resetPassword', { code: 'FORBIDDEN' }],
    ['wish(text: "pony", idempotencyKey: "twice") { id }', soldOut],
    ['wish(text: "pony", idempotencyKey: "twice") { id }', soldOut],
    ['wish(text: "odd") { id }', { code: 'REFUSED', reason: undefined, field: undefined }],
    ['wish(text: "kite") { id }', { code: 'CONFLICT', field: 'text' }],
    ['wish(text: "castle") { id }', { code: 'BAD_INPUT', field: 'text' }],
  ] as const)
    await expect(ask(fields)).rejects.toMatchObject(error);
  await expect(graph.mutate('mutation { createWish(input: { text: "castle" }) { __typename } }')).rejects.toMatchObject(
    { field: 'text' },
  );
  // An app keeps a mutation whose name accounts use too.
  await expect(graph.mutate('mutation { resetPassword }')).rejects.toThrow('of the app');
});

test('@visitors is refused at other fields', async () => {
  const types = 'type Wish @entity { text: String @visitors }';
  await expect(appWith(types, {})).rejects.toThrow('@visitors must be at a mutation');
});

test('visitors, people and the program do not take idempotency keys from each other', async () => {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0, env });
  const clients = [connect([graph.url ?? '']), graph, graph.as('ada')];
  for (const [nth, client] of [...clients.entries(), ...clients.entries()])
    await client.mutate(`mutation { wish(text: "no ${nth}", idempotencyKey: "first") { id } }`);
  expect(await graph.query('{ wishes { totalCount } }')).toEqual({ wishes: { totalCount: 3 } });
});
