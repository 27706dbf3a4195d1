// Goal: in an app with rules, no answer shows an undeclared property to anybody but operators. Method: an operator stores
// some, and all clients ask the same in turns, so that answers and their parts are cached.
import { describe, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const types = `
  extend type User @subject
  type Tie { rank: Int @was(name: "grade") }
  type Note { secret: String }
  type Tool @entity(key: "name") @access(read: ["everybody"], write: ["everybody"]) {
    name: String! @index @search
    title: String @was(name: "caption")
    near: [Tool!]! @association(type: "near", inverse: "nearof")
    tied: [Tool!]! @association(type: "tied", properties: "Tie")
    noted: [Tool!]! @association(type: "noted", properties: "Note")
  }`;
const open = '@access(read: ["everybody"], write: [])';
const withRules = `${types} extend type User ${open} extend type Status ${open}`;
const edges = '{ edges { properties } }';
const documents = [
  '{ tools { nodes { properties near { nodes { properties } } } } }',
  '{ entities(type: "Tool") { nodes { properties } } }',
  '{ node(id: SAW) { ... on Entity { properties } } }',
  '{ searchTools(text: "saw") { nodes { properties } } }',
  `{ tools { nodes { near ${edges} } } }`,
  `{ tools { nodes { near(orderBy: { name: ASC }) ${edges} } } }`,
  `{ associations(from: SAW, type: "tied") ${edges} }`,
  '{ association(from: AXE, type: "nearof", to: SAW) { properties } }',
  '{ undeclared(all: true) { entities(type: "Tool") { nodes { properties } } } }',
  `{ undeclared(all: true) { associations(from: SAW, type: "near") ${edges} } }`,
  'subscription { entityChanged(ids: [SAW], fromCommit: "1") { entity { properties } } }',
  'subscription { associationsChanged(from: [SAW], fromCommit: "1") { association { properties } } }',
  'mutation { updateTool(input: { id: SAW, title: "sharp" }) { tool { properties } } }',
  'mutation { addAssociation(input: { from: SAW, type: "near", to: AXE }) { association { properties } } }',
];

async function filled(served: ReturnType<typeof schemaWith>) {
  const gateway = new TestGateway(served);
  const created = await gateway.data(`mutation { batch(input: { operations: [
    { createEntity: { type: "Tool", properties: { name: "saw", title: "sharp", secret: "s" } } }
    { createEntity: { type: "Tool", properties: { name: "axe", secret: "s" } } }
    { addAssociation: { from: "#0", type: "near", to: "#1", properties: { secret: "s" } } }
    { addAssociation: { from: "#0", type: "tied", to: "#1", properties: { rank: 1, secret: "s" } } }
    { createUser: { handle: "ada", name: "Ada" } }
  ] }) { ids } }`);
  const idAt = (nth: number) => JSON.stringify(textAt(created, 'batch', 'ids', nth));
  gateway.asText = true;
  return async (subject: string | null | undefined, document: string): Promise<unknown> => {
    gateway.subject = subject;
    const text = document.replaceAll('SAW', idAt(0)).replaceAll('AXE', idAt(1));
    if (!text.startsWith('subscription')) return gateway.data(text);
    for await (const { data } of await gateway.subscribe(text)) return data;
    return null;
  };
}

describe.each([
  ['nothing else', schemaWith(withRules)],
  ['a type too', schemaWith(`${withRules} type Safe @entity @access(read: []) { code: String }`)],
])('an app that hides %s', (_, served) => {
  test.each(documents)('shows them only to operators: %s', async (document) => {
    const ask = await filled(served);
    for (let round = 0; round < 4; round++) {
      const whole = JSON.stringify(await ask(undefined, document));
      expect(whole).toContain('secret');
      const declared: unknown = JSON.parse(whole, (name, value: unknown) => (name === 'secret' ? undefined : value));
      for (const subject of document.startsWith('mutation') ? ['ada'] : ['ada', null])
        expect(await ask(subject, document)).toEqual(declared);
    }
  });

  test('a person cannot uncover one by changing the type of its association', async () => {
    const ask = await filled(served);
    const change =
      'mutation { changeAssociationType(input: { from: SAW, type: "near", to: AXE, newType: "noted" }) { changed } }';
    await expect(ask('ada', change)).rejects.toThrow('would show an undeclared property');
    await ask(
      undefined,
      'mutation { addAssociation(input: { from: SAW, type: "near", to: AXE, properties: {} }) { changed } }',
    );
    expect(await ask('ada', change)).toEqual({ changeAssociationType: { changed: true } });
  });
});

test('an app without rules shows them', async () => {
  const ask = await filled(
    schemaWith(types.replace('extend type User @subject', '').replaceAll(/@access\(.*?\)/g, '')),
  );
  for (const document of documents) expect(JSON.stringify(await ask('ada', document)), document).toContain('secret');
});
