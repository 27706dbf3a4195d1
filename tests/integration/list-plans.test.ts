// Goal: a plan tells what was wanted of a list, how its rules were applied, and where its entries came from. Method: a whole node in this
// process, asked by an operator who views as a person.
import { expect, test } from 'vitest';
import { sources } from '#server/cache/indexes/index-read.ts';
import type { PlanOfList } from '#schema/response-report.ts';
import { appWith, change } from '#tests/functions/app-with-functions.ts';

const schema = `
  type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
    login: String! @subject
    projects: [Project!]! @association(type: "joined", inverse: "members")
    notes: [Note!]! @association(type: "wrote", inverse: "author")
    work: [Issue!]! @through(paths: ["projects.issues"])
    read: [Note!]! @through(paths: ["projects.notes"])
  }
  type Project @entity(key: "slug") @access(read: ["members"]) {
    slug: String!
    members: [Person!]! @association(type: "members", inverse: "joined")
    issues: [Issue!]! @association(type: "has", inverse: "in")
    notes: [Note!]! @association(type: "noted", inverse: "about")
  }
  type Issue @entity @access(read: ["project.members"]) {
    title: String! @search
    points: Int! @index
    project: Project! @association(type: "in", inverse: "has")
  }
  type Note @entity @access(read: ["author"]) {
    text: String! @index
    author: Person! @association(type: "author", inverse: "wrote")
    project: Project! @association(type: "about", inverse: "noted")
  }`;

async function startTracker(authorsOfNotes = ['#0', '#0', '#1']) {
  const { graph } = await appWith(schema, {}, { memory: true, port: 0 });
  const operations = [
    { createPerson: { login: 'ada' } },
    { createPerson: { login: 'bob' } },
    { createProject: { slug: 'web', members: ['#0', '#1'] } },
    ...Array.from({ length: 100 }, (_, nth) => ({ createIssue: { title: 'a bug', points: nth % 5, project: '#2' } })),
    ...authorsOfNotes.map((author) => ({ createNote: { text: 'hi', author, project: '#2' } })),
  ];
  await change(graph, '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }', {
    operations,
  });
  await expect.poll(async () => (await fetch(`${graph.url}/metrics`)).text()).toMatch(/^instaface_cache_whole\S* 1$/m);
  return async (subject: string | null, query: string): Promise<readonly PlanOfList[]> => {
    const response = await fetch(`${graph.url}/graphql`, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        ...(subject !== null && { authorization: `Bearer as:${subject}` }),
      },
      body: JSON.stringify({ query, extensions: { instaface: { plans: true } } }),
    });
    const { errors, extensions } = JSON.parse(await response.text());
    expect(errors).toBeUndefined();
    return extensions.instaface.plans;
  };
}

function linesOf(plans: readonly PlanOfList[]): readonly string[] {
  return plans.map(({ field, wanted, times, rules, sources: used }) => {
    const ways = rules.map(({ how, entries }) => (entries === undefined ? how : `${how} (${entries})`));
    return `${field}, ${wanted} × ${times} | ${ways.join('; ')} | ${used.map(({ detail }) => detail).join('; ')}`;
  });
}

const query = `{
  project(slug: "web") {
    plain: issues(first: 5) { totalCount nodes { title } }
    sorted: issues(first: 5, orderBy: { points: DESC }) { nodes { title } }
    issuesAggregate { sum { points } groups(by: [points]) { count } }
  }
  notes { totalCount nodes { text } }
  searchIssues(text: "bug", first: 3) { nodes { title } }
  person(login: "ada") {
    work(first: 5) { nodes { title } }
    read { nodes { text } }
  }
  people { nodes { notes { nodes { text } } } }
}`;

test('the plans of an operator name the sources, and those of a person also how the rules were applied', async () => {
  const plansOf = await startTracker();
  // The first answers build the indexes.
  for (const subject of [null, 'ada']) await plansOf(subject, query);
  const plans = await plansOf(null, query);
  expect(linesOf(plans)).toMatchInlineSnapshot(`
    [
      "project.issues, count × 1 | none | the stored count of the list",
      "project.issues, page × 1 | none | the cached edges of the list",
      "project.issues, page × 1 | none | an index in the order of the list",
      "project.issuesAggregate, groups × 1 | none | a table of the columns that it is filtered or grouped by",
      "project.issuesAggregate.sum, totals × 1 | none | a table of the columns that it is filtered or grouped by",
      "notes, count × 1 | none | an index in the order of the list",
      "notes, page × 1 | none | an index in the order of the list",
      "searchIssues, search × 1 | none | the index of words",
      "person.work, page × 1 | none | the cached edges of the list",
      "person.read, page × 1 | none | the cached edges of the list",
      "people, page × 1 | none | an index in the order of the list",
      "people.nodes.notes, page × 2 | none | the cached edges of the list",
    ]
  `);
  expect(plans.filter(({ line }) => line === 4).map(({ steps }) => steps > 0)).toEqual([true]);
  expect(linesOf(await plansOf('ada', query))).toMatchInlineSnapshot(`
    [
      "project.issues, count × 1 | decided by the owner or a named entity | the stored count of the list",
      "project.issues, page × 1 | decided by the owner or a named entity | the cached edges of the list",
      "project.issues, page × 1 | decided by the owner or a named entity | an index in the order of the list",
      "project.issuesAggregate, groups × 1 | decided by the owner or a named entity | a table of the columns that it is filtered or grouped by",
      "project.issuesAggregate.sum, totals × 1 | decided by the owner or a named entity | a table of the columns that it is filtered or grouped by",
      "notes, count × 1 | added as conditions | the lists that its conditions lead back to",
      "notes, page × 1 | checked for each entry (3) | an index in the order of the list",
      "searchIssues, search × 1 | checked for each entry (4) | the index of words",
      "person.work, page × 1 | decided by the owner or a named entity | the cached edges of the list",
      "person.read, page × 1 | checked for each entry (3); decided by the owner or a named entity | the cached edges of the list",
      "people, page × 1 | none | an index in the order of the list",
      "people.nodes.notes, page × 2 | all entries are hidden; decided by the owner or a named entity | the cached edges of the list",
    ]
  `);
  const sorted = '{ searchIssues(text: "bug", sortBy: { points: DESC }) { totalCount nodes { title } } }';
  expect(await plansOf('ada', sorted)).toMatchObject([{ wanted: 'count' }, { wanted: 'search' }]);
  expect(linesOf(await plansOf('nobody', '{ issues { nodes { title } } }'))).toMatchInlineSnapshot(`
    [
      "issues, page × 1 | all entries are hidden | ",
    ]
  `);
});

test('a plan names the sources that were tried, in their order', async () => {
  const plansOf = await startTracker();
  const tried = async (list: string) => (await plansOf('ada', `{ ${list} { nodes { id } } } }`))[0]?.tried;
  const [project, person] = ['project(slug: "web") {', 'person(login: "ada") {'];
  expect(await tried(`${project} issues(first: 5)`)).toBeUndefined();
  expect(await tried(`${project} members(where: { id: { isMe: true } })`)).toEqual(['named']);
  expect(await tried(`${project} notes(orderBy: { text: ASC })`)).toEqual(['all']);
  expect(await tried(`${project} issues(orderBy: { points: ASC })`)).toEqual(['query']);
  expect(await tried(`${person} work(where: { points: { lt: 4 } })`)).toEqual(['query']);
  expect(await tried(`${person} work(where: { not: { points: { eq: 4 } } })`)).toEqual(['head']);
  expect(await tried(`${person} work(where: { not: { points: { lt: 5 } } })`)).toEqual(['head', 'query']);
});

test('a whole list is counted under rules in one way, also if it is sorted', async () => {
  const plansOf = await startTracker(Array.from({ length: 70 }, (_, nth) => `#${nth % 2}`));
  const counts = `{ project(slug: "web") {
    notes { totalCount }
    sorted: notes(orderBy: { text: ASC }) { totalCount }
  } }`;
  const sourcesOfCounts = async () => (await plansOf('ada', counts)).map((plan) => plan.sources.at(-1)?.detail);
  await expect.poll(sourcesOfCounts).toEqual([sources.total, sources.total]);
});
