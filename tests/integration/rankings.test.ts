// Goal: leaderboards, missing values at either end and sorted searches, from memory and from the database. Method: a small tracker with rules.
import { describe, expect, test } from 'vitest';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { startWithRules } from './graph-with-rules.ts';

const types = `
  type Team @entity(key: "name") @access(read: ["members"]) {
    name: String!
    members: [Person!]! @association(type: "members", inverse: "memberof")
  }
  type Board @entity(key: "name") @access(read: ["everybody"]) {
    name: String!
    issues: [Issue!]! @association(type: "shows", inverse: "on")
    all: [Issue!]! @through(paths: ["issues"])
  }
  type Issue @entity @access(read: ["everybody"]) {
    title: String! @search @index
    body: String @search @constraint(maxLength: 100000)
    points: Int @index
    due: Int @index
    cost: Int @index @access(read: ["assignee"])
    board: Board @association(type: "on", inverse: "shows")
    team: Team @association(type: "of", inverse: "works")
    assignee: Person @association(type: "assignedto", inverse: "assigned")
    reviewer: Person @association(type: "reviewedby", inverse: "reviews") @access(read: ["target"])
    watcher: Person @association(type: "watchedby")
  }
  input IssueAggregateRanking { count: Int }`;

interface Page {
  readonly nodes: readonly { readonly title: string }[];
  readonly pageInfo: Readonly<
    Record<'startCursor' | 'endCursor', string> & Record<'hasNextPage' | 'hasPreviousPage', boolean>
  >;
}

async function startTracker(env: Readonly<Record<string, string>>) {
  const node = await startWithRules(types, { env });
  const [ada, bob, cyd] = await node.people('ada', 'bob', 'cyd');
  const [red, blue, green, board] = await node.write(
    { createTeam: { name: 'red', members: [ada] } },
    { createTeam: { name: 'blue', members: [bob] } },
    { createTeam: { name: 'green', members: [bob] } },
    { createBoard: { name: 'main' } },
  );
  const issues = [
    { title: 'a saw', points: 1, due: 3, cost: 5, team: red, assignee: ada, reviewer: bob, watcher: cyd },
    { title: 'b sawdust', points: 2, cost: 1, team: blue, assignee: ada, reviewer: ada },
    { title: 'c chainsaw', points: 8, due: 1, cost: 9, team: blue, assignee: bob, reviewer: bob },
    { title: 'd hammer', due: 3, team: green, assignee: cyd, body: `${'nail '.repeat(5_000)}sawmill` },
    { title: 'e hamper', points: 2, team: blue, assignee: ada },
    { title: 'f nail' },
  ];
  const ids = await node.write(...issues.map((issue) => ({ createIssue: { ...issue, board } })));
  const execute = (field: string, subject?: string) =>
    node.graph.execute(`{ it: ${field} }`, {}, subject === undefined ? {} : { subject });
  const ask = async <Value>(field: string, subject?: string): Promise<Value> =>
    (await (subject === undefined ? node.graph : node.graph.as(subject)).query<{ it: Value }>(`{ it: ${field} }`)).it;
  return { ...node, ask, execute, ids, ada, cyd };
}

type Tracker = Awaited<ReturnType<typeof startTracker>>;

/** Each group as its end, its count and its sum. */
async function groupsOf({ ask }: Tracker, by: string, order = 'null', subject?: string): Promise<string> {
  type Group = { keys: { end: { name: string } | null }; count: number; sum: { points: number | null } };
  const { groups, groupCount } = await ask<{ groups: Group[]; groupCount: number }>(
    `issuesAggregate { groupCount(by: [${by}]) groups(by: [${by}], orderBy: ${order}) { keys { end: ${by} { name } } count sum { points } } }`,
    subject,
  );
  expect(groupCount).toBe(groups.length);
  return groups.map(({ keys, count, sum }) => `${keys.end?.name ?? 'none'} ${count} ${sum.points}`).join(', ');
}

/** The first letters of the titles. They must be the same for pages of any length in both directions. `list`: a field with `…` for the page. */
async function lettersOf({ ask }: Tracker, list: string, subject?: string): Promise<string> {
  const selected = `list: ${list} { nodes { title } pageInfo { startCursor endCursor hasNextPage hasPreviousPage } }`;
  const read = async (page: string): Promise<Page> =>
    /^(all|board)/.test(list)
      ? (
          await ask<{ list: Page }>(
            `board(name: "main") { ${selected.replace('board.', '').replace('…', page)} }`,
            subject,
          )
        ).list
      : ask<Page>(selected.replace('list: ', '').replace('…', page), subject);
  const letters = ({ nodes }: Page): string => nodes.map(({ title }) => title[0]).join('');
  const whole = await read('first: 20');
  const all = letters(whole);
  const between = `first: 20, after: "${whole.pageInfo.startCursor}", before: "${whole.pageInfo.endCursor}"`;
  if (all !== '') expect(letters(await read(between)), list).toBe(all.slice(1, -1));
  for (const length of [1, 2]) {
    let [forwards, backwards] = [await read(`first: ${length}`), await read(`last: ${length}`)];
    const found = { forwards: letters(forwards), backwards: letters(backwards) };
    while (forwards.pageInfo.hasNextPage && found.forwards.length <= all.length) {
      forwards = await read(`first: ${length}, after: "${forwards.pageInfo.endCursor}"`);
      found.forwards += letters(forwards);
    }
    while (backwards.pageInfo.hasPreviousPage && found.backwards.length <= all.length) {
      backwards = await read(`last: ${length}, before: "${backwards.pageInfo.startCursor}"`);
      found.backwards = letters(backwards) + found.backwards;
    }
    expect(found, list).toEqual({ forwards: all, backwards: all });
  }
  return all;
}

describe.each([
  { source: 'memory', env: {} },
  { source: 'the database', env: sqlOnly },
])('from $source', ({ env }) => {
  test('groups by a single association are sorted by their count or a sum', async () => {
    const tracker = await startTracker(env);
    const by = (order?: string) => groupsOf(tracker, 'assignee', order);
    expect(await by()).toBe('ada 3 5, none 1 null, bob 1 8, cyd 1 null');
    expect(await by('{ count: ASC }')).toBe('none 1 null, bob 1 8, cyd 1 null, ada 3 5');
    expect(await by('{ sum: { points: DESC } }')).toBe('bob 1 8, ada 3 5, none 1 null, cyd 1 null');
    expect(await by('{ sum: { points: ASC } }')).toBe('none 1 null, cyd 1 null, ada 3 5, bob 1 8');
    expect(await by('{ sum: { due: ASC_NULLS_LAST } }')).toBe('bob 1 8, ada 3 5, cyd 1 null, none 1 null');
    expect(
      await tracker.ask(`board(name: "main") { issuesAggregate(where: { points: { gt: 1 } }) {
        groups(by: [assignee, points], orderBy: { count: ASC }, skip: 1, first: 1) { keys { assignee { name } points team { name } } count } } }`),
    ).toEqual({
      issuesAggregate: { groups: [{ keys: { assignee: { name: 'ada' }, points: 2, team: null }, count: 2 }] },
    });
    await tracker.write({ updateIssue: { id: tracker.ids[2], assignee: tracker.ada } });
    expect(await by()).toBe('ada 4 13, none 1 null, cyd 1 null');
    expect(await groupsOf(tracker, 'watcher')).toBe('none 5 12, cyd 1 1');
    await tracker.write({ deletePerson: { id: tracker.cyd } });
    expect(await groupsOf(tracker, 'watcher')).toBe('none 6 13');
  });

  test('a hidden end or association counts as none, and a hidden value is not added up', async () => {
    const tracker = await startTracker(env);
    expect(await groupsOf(tracker, 'team', 'null', 'ada')).toBe('none 5 12, red 1 1');
    expect(await groupsOf(tracker, 'team', '{ count: ASC }', 'bob')).toBe('green 1 null, none 2 1, blue 3 12');
    expect(await groupsOf(tracker, 'team', 'null', 'cyd')).toBe('none 6 13');
    expect(await groupsOf(tracker, 'reviewer', 'null', 'ada')).toBe('none 5 11, ada 1 2');
    expect(await groupsOf(tracker, 'reviewer', 'null', 'bob')).toBe('none 4 4, bob 2 9');
    const inList = 'board(name: "main") { issuesAggregate { groupCount(by: [team, reviewer]) } }';
    expect(await tracker.ask(inList, 'cyd')).toEqual({ issuesAggregate: { groupCount: 1 } });
    const byCost =
      'issuesAggregate { groups(by: [assignee], orderBy: { sum: { cost: DESC } }, first: 1) { count sum { cost } } }';
    expect(await tracker.ask(byCost)).toEqual({ groups: [{ count: 1, sum: { cost: 9 } }] });
    expect(await tracker.ask(byCost, 'ada')).toEqual({ groups: [{ count: 3, sum: { cost: 6 } }] });
  });

  test('missing values come last or first, in lists of a type, of associations and along paths', async () => {
    const tracker = await startTracker(env);
    for (const list of ['issues', 'board.issues', 'all']) {
      const sorted = (order: string) => lettersOf(tracker, `${list}(…, ${order})`);
      expect(await sorted('orderBy: { due: ASC_NULLS_LAST }, thenBy: [{ title: ASC }]')).toBe('cadbef');
      expect(await sorted('orderBy: { due: DESC_NULLS_FIRST }, thenBy: [{ title: ASC }]')).toBe('befadc');
      expect(await sorted('orderBy: { due: ASC }, thenBy: [{ points: ASC_NULLS_LAST }, { title: DESC }]')).toBe(
        'ebfcad',
      );
      expect(
        await sorted('orderBy: { points: DESC_NULLS_FIRST }, thenBy: [{ due: DESC_NULLS_FIRST }, { title: ASC }]'),
      ).toBe('fdcbea');
    }
    expect(await lettersOf(tracker, 'issues(…, orderBy: { due: ASC_NULLS_LAST })')).toBe('cadbef');
    expect(await lettersOf(tracker, 'issues(…, orderBy: { due: DESC_NULLS_FIRST })')).toBe('febdac');
    expect(await lettersOf(tracker, 'issues(…, orderBy: { cost: ASC_NULLS_LAST })', 'ada')).toBe('bae');
  });

  test('a sorted search has words, beginnings and parts, but no typing errors', async () => {
    const tracker = await startTracker(env);
    const found = (text: string, more: string, subject?: string) =>
      lettersOf(tracker, `searchIssues(…, text: "${text}", ${more})`, subject);
    expect(await found('saw', 'sortBy: { points: DESC }')).toBe('cbad');
    expect(await found('saw', 'sortBy: { due: ASC_NULLS_LAST }, thenBy: [{ title: DESC }]')).toBe('cdab');
    expect(await found('saw nail', 'sortBy: { title: ASC }')).toBe('d');
    expect(await found('hammer', 'sortBy: { title: ASC }')).toBe('d');
    expect(await found('?', 'sortBy: { title: ASC }')).toBe('');
    expect(await found('saw', 'sortBy: { title: ASC }, where: { team: {} }', 'bob')).toBe('bcd');
    const counted = 'searchIssues(text: "saw", sortBy: { cost: ASC }) { totalCount countBefore }';
    expect(await tracker.ask(counted)).toEqual({ totalCount: 4, countBefore: 4 });
    expect(await tracker.ask(counted, 'ada')).toEqual({ totalCount: 2, countBefore: 2 });
    await tracker.write(
      { updateIssue: { id: tracker.ids[3], body: 'nothing' } },
      { updateIssue: { id: tracker.ids[5], title: 'f saw' } },
    );
    expect(await found('saw', 'sortBy: { points: DESC }')).toBe('cbaf');
  });
});

test('orders that contradict each other are refused', async () => {
  const { ask, execute } = await startTracker({});
  const { pageInfo } = await ask<Page>('searchIssues(text: "saw") { pageInfo { endCursor } }');
  for (const field of [
    'issuesAggregate { groups(by: [team], orderBy: { count: ASC, sum: { points: ASC } }) { count } }',
    'issuesAggregate { groups(by: [team], orderBy: { sum: { due: ASC, points: ASC } }) { count } }',
    'searchIssues(text: "saw", sortBy: { due: ASC }, orderBy: RELEVANCE) { totalCount }',
    'searchIssues(text: "saw", last: 1) { totalCount }',
    `searchIssues(text: "saw", sortBy: { due: ASC }, after: "${pageInfo.endCursor}") { nodes { id } }`,
  ])
    expect((await execute(field)).errors?.[0]?.extensions?.['code'], field).toBe('BAD_INPUT');
});
