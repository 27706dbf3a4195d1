// Goal: a grant with `after` allows exactly the changes from its `where` to its `after`.
import { expect, test } from 'vitest';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const sdlWith = (rules: string): string => `
  extend schema @strict
  enum State { DRAFT SENT APPROVED PAID }
  type Person @entity(key: "login", plural: "people") @subject @access(read: ["everybody"]) { login: String! }
  type Bill @entity @access(read: ["signedIn"]) ${rules} {
    state: State! @index
    author: Person! @association(type: "by", inverse: "wrote")
    blocked: Person @association(type: "blocks", inverse: "blockedat")
  }
  type Line @entity @access(read: ["signedIn"], update: ["mayUpdate(bill)"]) {
    amount: Int
    bill: Bill! @association(type: "on", inverse: "lines")
  }`;
const step = (who: string, from: string, to: string): string =>
  `@access(update: ["${who}"], where: { state: { eq: ${from} } }, after: { state: { eq: ${to} } })`;

async function billUnder(rules: string, state: string) {
  const gateway = new TestGateway(schemaWith(sdlWith(rules)));
  const create = async (type: string, input: string): Promise<string> => {
    const query = `mutation { it: create${type}(input: { ${input} }) { it: ${type.toLowerCase()} { id } } }`;
    return textAt(await gateway.data(query), 'it', 'it', 'id');
  };
  const [ada, bob] = [await create('Person', 'login: "ada"'), await create('Person', 'login: "bob"')];
  const bill = await create('Bill', `state: ${state}, author: "${ada}"`);
  const line = await create('Line', `bill: "${bill}"`);
  gateway.subject = 'ada';
  /** The message of the refusal, or `done`. */
  const send = async (...operations: readonly string[]): Promise<string> => {
    const { errors } = await gateway.execute(
      `mutation { batch(input: { operations: [${operations.join()}] }) { ids } }`,
    );
    return errors?.[0]?.message ?? 'done';
  };
  const set = (values: string): string => `{ updateBill: { id: "${bill}", ${values} } }`;
  return { send, set, ada, bob, line };
}

test('each step is allowed, but not back, and not two of them in one commit', async () => {
  const { send, set } = await billUnder(step('author', 'DRAFT', 'SENT') + step('author', 'SENT', 'PAID'), 'DRAFT');
  expect(await send(set('state: PAID'))).toMatch(/in this way .*allows it to: author where .*DRAFT.* after .*SENT/);
  expect(await send(set('state: SENT'), set('state: PAID'))).toMatch(/^you may not change/);
  expect(await send(set('state: SENT'))).toBe('done');
  expect(await send(set('state: DRAFT'))).toMatch(/^you may not change/);
  expect(await send(set('state: PAID'))).toBe('done');
  expect(await send(set('state: PAID'))).toMatch(/^you may not change/);
});

test('a grant with after and one without do not complete each other', async () => {
  const plain = '@access(update: ["author"], where: { state: { in: [DRAFT, PAID] } })';
  const rules = plain + step('author', 'SENT', 'APPROVED');
  const [sent, draft] = [await billUnder(rules, 'SENT'), await billUnder(rules, 'DRAFT')];
  expect(await sent.send(sent.set('state: PAID'))).toMatch(/^you may not change/);
  expect(await draft.send(draft.set('state: APPROVED'))).toMatch(/^you may not change/);
  expect(await draft.send(draft.set('state: PAID'))).toBe('done');
});

test('with an empty after, people give their right away, but denials still count', async () => {
  const rules = '@access(update: ["author"], after: {}) @deny(update: ["blocked"])';
  const { send, set, ada, bob } = await billUnder(rules, 'DRAFT');
  expect(await send(set(`blocked: "${ada}"`))).toMatch(/denies it to: blocked/);
  expect(await send(set(`author: "${bob}"`))).toBe('done');
  expect(await send(set(`author: "${ada}"`))).toMatch(/^you may not change/);
});

test('mayUpdate stands for those who may begin an update, and takes over no after', async () => {
  const { send, set, line } = await billUnder(step('author', 'DRAFT', 'SENT'), 'DRAFT');
  const change = (amount: number): string => `{ updateLine: { id: "${line}", amount: ${amount} } }`;
  expect(await send(change(1))).toBe('done');
  expect(await send(set('state: SENT'))).toBe('done');
  expect(await send(change(2))).toMatch(/^you may not change/);
});

test.for([
  ['@access(write: ["author"], after: {})', 'after is only about the right to update'],
  ['@access(create: ["author"], update: ["author"], after: {})', 'after is only about the right to update'],
  ['@access(field: "author", add: ["author"], after: {})', 'after is only about the right to update'],
  ['@deny(update: ["author"], after: {})', 'Unknown argument "after"'],
  ['@access(update: ["author"], after: { status: { eq: SENT } })', 'after of @access is invalid'],
  ['@access(update: ["author"], after: true)', 'after of @access is invalid'],
])('%s is refused', ([rules = '', message]) => {
  expect(() => readDeclarations({ text: sdlWith(rules) })).toThrow(message);
});

test('nodes notice a schema that differs only in after', () => {
  const afters = ['', 'after: {}', 'after: { state: { eq: SENT } }', 'after: { state: { eq: PAID } }'];
  const texts = afters.map((after) => sdlWith(`@access(update: ["author"] ${after})`));
  expect(new Set(texts.map((text) => readDeclarations({ text }).declarations.digest)).size).toBe(afters.length);
});
