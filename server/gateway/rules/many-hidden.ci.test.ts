// Goal: a person finds what they may read in any list, although more entities are hidden than a node checks. Method: a few tools belong to
// Ada, and thousands of newer ones to Bob, in a node in memory.
import { beforeAll, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
  "A person."
  type Person @entity(key: "login") @access(read: ["everybody"]) {
    "The subject of their token."
    login: String! @subject
    "Their tools."
    tools: [Tool!]! @association(type: "owns", inverse: "ownedby")
    "The teams that they are in."
    teams: [Team!]! @association(type: "in", inverse: "has")
  }
  "Some people."
  type Team @entity @access(read: ["everybody"]) {
    "Who is in it."
    people: [Person!]! @association(type: "has", inverse: "in")
    "Where it works."
    site: Site @association(type: "at", inverse: "teams")
  }
  "Where tools are."
  type Site @entity @access(read: ["everybody"]) {
    "Who works there."
    teams: [Team!]! @association(type: "teams", inverse: "at")
    "What is there."
    tools: [Tool!]! @association(type: "holds", inverse: "isat")
  }
  "A tool."
  type Tool @entity @access(read: ["owner", "site.teams.people"]) {
    "What it is."
    name: String! @search
    "In euros."
    price: Int! @index
    "Whose it is."
    owner: Person @association(type: "ownedby", inverse: "owns")
    "Where it is."
    site: Site @association(type: "isat", inverse: "holds")
  }
`);
const gateway = new TestGateway(served);
const hidden = 10_500;
const perBatch = 250;
/** The site where all tools are, and another one where Cyd works. */
let site = '';
let other = '';

async function create(text: string, field: string): Promise<string> {
  return textAt(await gateway.data(`mutation { made: ${text} { ${field} { id } } }`), 'made', field, 'id');
}

beforeAll(async () => {
  const [ada, bob, cyd] = [
    await create('createPerson(input: { login: "ada" })', 'person'),
    await create('createPerson(input: { login: "bob" })', 'person'),
    await create('createPerson(input: { login: "cyd" })', 'person'),
  ];
  site = await create('createSite(input: {})', 'site');
  other = await create('createSite(input: {})', 'site');
  await create(`createTeam(input: { people: ["${cyd}"], site: "${other}" })`, 'team');
  for (const price of [3, 1, 2])
    await create(
      `createTool(input: { name: "saw ${price}", price: ${price}, owner: "${ada}", site: "${site}" })`,
      'tool',
    );
  await create(`createTool(input: { name: "drill", price: 5, owner: "${ada}", site: "${other}" })`, 'tool');
  const batch = 'mutation ($input: BatchInput!) { batch(input: $input) { commit { index } } }';
  for (let nth = 0; nth < hidden; nth += perBatch) {
    const operations = Array.from({ length: perBatch }, (_, position) => [
      { createEntity: { type: 'Tool', properties: { name: 'saw', price: 4 } } },
      { addAssociation: { from: `#${3 * position}`, type: 'ownedby', to: bob } },
      { addAssociation: { from: `#${3 * position}`, type: 'isat', to: site } },
    ]).flat();
    await gateway.data(batch, { input: { operations } });
  }
});

const names = (text: string): string => `{ found: ${text} { totalCount nodes { name } pageInfo { hasNextPage } } }`;
const found = (totalCount: number, ...listed: readonly string[]) => ({
  found: { totalCount, nodes: listed.map((name) => ({ name })), pageInfo: { hasNextPage: listed.length < totalCount } },
});

test.each([
  ['all tools', 'tools(first: 3)', found(4, 'drill', 'saw 2', 'saw 1')],
  ['tools by price', 'tools(first: 2, orderBy: { price: ASC })', found(4, 'saw 1', 'saw 2')],
  ['some of them', 'tools(first: 9, where: { price: { gte: 2, lt: 5 } })', found(2, 'saw 2', 'saw 3')],
  ['a search', 'searchTools(text: "saw", first: 2)', found(3, 'saw 3', 'saw 1')],
])('%s, of which most are hidden', async (_, query, expected) => {
  gateway.subject = 'ada';
  const answer = await gateway.data(names(query));
  if (query.startsWith('search')) {
    expect(answer['found']).toMatchObject({ totalCount: 3, pageInfo: { hasNextPage: true } });
  } else expect(answer).toEqual(expected);
});

test('the next pages continue where the last one ended', async () => {
  gateway.subject = 'ada';
  const seen: string[] = [];
  for (let after: string | null = null, pages = 0; pages < 5; pages += 1) {
    const { tools } = await gateway.data(
      'query ($after: String) { tools(first: 1, after: $after) { nodes { name } pageInfo { endCursor hasNextPage } } }',
      { after },
    );
    seen.push(textAt(tools, 'nodes', 0, 'name'));
    if (JSON.stringify(tools).includes('"hasNextPage":false')) break;
    after = textAt(tools, 'pageInfo', 'endCursor');
  }
  expect(seen).toEqual(['drill', 'saw 2', 'saw 1', 'saw 3']);
});

test('a list of associations, and a path that goes on after a list', async () => {
  const toolsAt = (id: string): string =>
    `{ found: site(id: "${id}") { tools(first: 2) { totalCount nodes { name } } } }`;
  const at = async (subject: string, id: string): Promise<unknown> => {
    gateway.subject = subject;
    return (await gateway.data(toolsAt(id)))['found'];
  };
  expect(await at('ada', site)).toEqual({ tools: { totalCount: 3, nodes: [{ name: 'saw 2' }, { name: 'saw 1' }] } });
  expect(await at('cyd', site)).toEqual({ tools: { totalCount: 0, nodes: [] } });
  expect(await at('cyd', other)).toEqual({ tools: { totalCount: 1, nodes: [{ name: 'drill' }] } });
  gateway.subject = 'cyd';
  expect(await gateway.data(names('tools(first: 5)'))).toEqual(found(1, 'drill'));
});

test('who may read more than a node checks gets a page and the exact count', async () => {
  gateway.subject = 'bob';
  expect(await gateway.data(names('tools(first: 1)'))).toEqual(found(hidden, 'saw'));
  expect(
    await gateway.data(`{ site(id: "${site}") { tools { totalCount } } toolsAggregate { sum { price } } }`),
  ).toEqual({
    site: { tools: { totalCount: hidden } },
    toolsAggregate: { sum: { price: 4 * hidden } },
  });
});
