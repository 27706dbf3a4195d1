// Goal: with the real bounds, filtered groups, searches and feeds under rules do not read each entity that fails them.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sources } from '#server/cache/indexes/index-read.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { askWithPlan, createIn, untilWhole } from './planned-graph.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"]) {
  handle: String!
  projects: [Project!]! @association(type: "memberof", inverse: "members")
  starred: [Project!]! @association(type: "starred", inverse: "starredby")
  feed: [Issue!]! @through(paths: ["projects.issues"])
  digest: [Issue!]! @through(paths: ["projects.issues", "starred.issues"])
  rare: [Issue!]! @through(paths: ["projects.issues(or: [{ number: { lt: 11 } }, { number: { gt: 1990 } }])"])
  ends: [Issue!]! @through(paths: ["projects.issues(number: 0)", "starred.issues(number: 1991)"])
}
type Project @entity @access(read: ["members"]) {
  members: [Person!]! @association(type: "members", inverse: "memberof")
  issues: [Issue!]! @association(type: "issues", inverse: "issuein")
}
type Issue @entity @access(read: ["mayRead(project)"]) @access(read: ["everybody"], where: { isPublic: { eq: true } }) {
  title: String! @search(posts: true)
  number: Int! @index
  isPublic: Boolean! @index
  project: Project! @association(type: "issuein", inverse: "issues")
  blocks: Project @association(type: "blocks", inverse: "blockedby")
}
type Comment @entity @access(read: ["mayRead(issue)"]) {
  issue: Issue! @association(type: "commenton", inverse: "comments")
}`;

// The issues go to the projects in turn. Ada is in the first two, and those of the last one are public.
const sizes = { projects: 10, mine: 2, issues: 2_000 };
let graph: Graph;
let projects: readonly string[];

beforeAll(async () => {
  graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  projects = await createIn(graph, sizes.projects, () => ({ createProject: {} }));
  const mine = projects.slice(0, sizes.mine);
  await createIn(graph, 1, () => ({ createPerson: { handle: 'ada', projects: mine, starred: mine } }));
  const issues = await createIn(graph, sizes.issues, (number) => {
    const [project, hidden] = [projects[number % sizes.projects], projects.at(-1)];
    return { createIssue: { title: 'crash', number, project, isPublic: project === hidden, blocks: hidden } };
  });
  await createIn(graph, sizes.projects, (nth) => ({ createComment: { issue: issues[nth] } }));
  await untilWhole(graph);
}, 120_000);
afterAll(() => graph.stop());

/** Asks until the indexes are built. */
const eventually = (field: string) => expect.poll(() => askWithPlan(graph, field));
const below = (max: number): unknown => expect.toSatisfy((value: number) => value > 0 && value < max);
const ofAda = (field: string): string => `person(handle: "ada") { ${field} }`;

test('groups under a private and a public grant come from a table', async () => {
  await eventually(
    'issuesAggregate(where: { number: { lt: 900 } }) { groups(by: [isPublic]) { count } }',
  ).toMatchObject({
    data: { issuesAggregate: { groups: [{ count: 180 }, { count: 90 }] } },
    sources: [sources.columns],
    steps: below(400),
  });
});

test('a search passes over the matches that fail its filter', async () => {
  await eventually('searchIssues(text: "crash", where: { number: { lt: 20 } }) { totalCount }').toMatchObject({
    data: { searchIssues: { totalCount: 6 } },
    sources: [sources.words],
    steps: below(700),
  });
});

test.each(['', 'orderBy: { number: DESC }'])('a feed finds rare matches in indexes: %s', async (order) => {
  const where = '{ or: [{ number: { lt: 11 } }, { number: { gt: 1990 } }] }';
  await eventually(ofAda(`feed(where: ${where}, first: 5 ${order}) { nodes { number } }`)).toMatchObject({
    data: { person: { feed: { nodes: [1991, 10, 1, 0].map((number) => ({ number })) } } },
    sources: [sources.index],
    // The lists have 400 entries.
    cacheHits: below(200),
    steps: below(150),
  });
});

test.each(['', 'orderBy: { number: DESC }'])('indexes decide the condition of a last step too: %s', async (order) => {
  await eventually(ofAda(`rare(first: 5 ${order}) { nodes { number } }`)).toMatchObject({
    data: { person: { rare: { nodes: [1991, 10, 1, 0].map((number) => ({ number })) } } },
    sources: [sources.index],
    cacheHits: below(200),
    steps: below(150),
  });
  await eventually(ofAda(`ends(first: 5 ${order}) { nodes { number } }`)).toMatchObject({
    data: { person: { ends: { nodes: [{ number: 1991 }, { number: 0 }] } } },
  });
});

test('the indexes of a feed take a hidden end as missing', async () => {
  const feed = 'feed(where: { blocks: null }, orderBy: { number: ASC }, first: 3) { nodes { id } }';
  await eventually(ofAda(feed)).toMatchObject({ found: 3, sources: [sources.index] });
});

test('a list that two paths end in gives each entry once', async () => {
  const digest = 'digest(orderBy: { number: ASC }, first: 3) { edges { pathCount node { number } } }';
  await eventually(ofAda(digest)).toMatchObject({
    data: { person: { digest: { edges: [0, 1, 10].map((number) => ({ pathCount: 2, node: { number } })) } } },
    sources: [sources.index],
  });
});

test.each([
  ['my project', 0, 1, 'decided by the owner or a named entity'],
  ['a hidden project', 2, 0, 'all entries are hidden'],
  ['a hidden project with public issues', -1, 0, 'all entries are hidden'],
])('the rules of comments are decided two steps away, at %s', async (_, nth, totalCount, how) => {
  const where = `{ issue: { project: { id: { eq: "${projects.at(nth)}" } } } }`;
  await eventually(`comments(where: ${where}) { totalCount }`).toMatchObject({
    data: { comments: { totalCount } },
    rules: [{ how }],
  });
});
