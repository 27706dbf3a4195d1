// Goal: a trigger that keeps a total at a parent does not keep that parent from being deleted, and an error names its trigger.
import { expect, test } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, countOnlyProcessorTime } from './app-with-functions.ts';

const schema = `
extend schema @strict
type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  name: String!
  total: Int! @default(value: 0) @index
  workouts: [Workout!]! @association(of: "athlete")
  club: Club
  coach: Person
}
type Workout @entity @access(read: ["everybody"]) { metres: Int! athlete: Person! @association(onDelete: CASCADE) }
type Month @entity @unique(fields: ["athlete", "name"]) {
  name: String!
  total: Int! @default(value: 0)
  athlete: Person! @association(onDelete: CASCADE)
}
type Entry @entity(plural: "entries") { athlete: Person }
type Club @entity(key: "name") { name: String! total: Int! @default(value: 0) }
extend type Mutation { leave: Boolean @access(call: ["signedIn"]) }`;

const functionsWith = (code: string) => `
export const leave = (_, graph) => graph.deletePerson({ id: graph.me });
export function Workout(now, before, graph) {
  const { operator } = graph;
  const { athlete } = now ?? before;
  const more = (now?.metres ?? 0) - (before?.metres ?? 0);
  ${code}
}`;
const ofClub = `const club = graph.club({ name: 'all' }); operator.updateClub({ id: club, total: club.total + more });`;
const totals = {
  'at the parent': `operator.updatePerson({ id: athlete, total: athlete.total + more });`,
  'at the parent, which it reads first': `
    const { total } = operator.updatePerson({ id: athlete, total: graph.person(athlete.id).total + more });
    if (typeof total !== 'number') throw new TypeError('no total');`,
  'in a child that it creates': `
    const month = graph.month({ athlete, name: 'May' }) ?? operator.createMonth({ athlete, name: 'May' });
    operator.updateMonth({ id: month, total: month.total + more });`,
};

async function batch(graph: Graph, operations: readonly object[], skipFunctions = true): Promise<string[]> {
  const document = '($input: BatchInput!) { batch(input: $input) { ids } }';
  return (await change<{ batch: { ids: string[] } }>(graph, document, { input: { operations, skipFunctions } })).batch
    .ids;
}

/** Ada has so many workouts of one metre, and Bob one. */
async function club(code: string, count = 2) {
  countOnlyProcessorTime();
  const env = { INSTAFACE_MUTATION_DEADLINE_MS: '60000' };
  const { graph, lines } = await appWith(schema, functionsWith(code), { env, memory: true, social: false });
  const [ada = '', bob = ''] = await batch(graph, [
    { createPerson: { name: 'ada', total: count } },
    { createPerson: { name: 'bob', total: 1 } },
    { createClub: { name: 'all', total: count + 1 } },
  ]);
  const workouts = await batch(
    graph,
    [bob, ...Array<string>(count).fill(ada)].map((athlete) => ({ createWorkout: { athlete, metres: 1 } })),
  );
  const leave = () => change(graph.as('ada'), `{ deletePerson(input: { id: "${ada}" }) { deletedId } }`);
  const state = () =>
    graph.query(
      '{ people { nodes { name } } workouts { totalCount } months { totalCount } club(name: "all") { total } }',
    );
  return { graph, lines, ada, workouts, leave, state };
}

const withoutAda = (total: number) => ({
  people: { nodes: [{ name: 'bob' }] },
  workouts: { totalCount: 1 },
  months: { totalCount: 0 },
  club: { total },
});

// A deletion in one commit, one in steps, and one whose triggers are deferred.
const cases = Object.entries(totals).flatMap(([where, code]) => [2, 220, 400].map((count) => ({ where, code, count })));

test.for(cases)('a total $where lets a person with $count workouts go', async ({ code, count }) => {
  const { leave, lines, state } = await club(code + ofClub, count);
  await leave();
  await expect.poll(state, { timeout: 30_000 }).toEqual(withoutAda(1));
  expect(lines.join()).not.toContain('has changed nothing');
});

test.for([2, 400])('with %i workouts, it needs no other write, and holds in bulk and in a function', async (count) => {
  for (const mutation of ['deletePeople(input: { where: { total: { gt: 1 } } }) { __typename }', 'leave']) {
    const { graph, state } = await club(totals['at the parent'], count);
    await change(graph.as('ada'), `{ ${mutation} }`);
    await expect.poll(state, { timeout: 30_000 }).toEqual(withoutAda(count + 1));
  }
});

const throughParent = {
  'that it reads': 'graph.person(athlete.id)',
  'that it writes': 'operator.updatePerson({ id: athlete, total: 0 })',
  'and its deleted coach': 'graph.person(athlete.id).coach',
};

test.for(Object.entries(throughParent).flatMap(([how, code]) => [2, 220, 400].map((count) => ({ how, code, count }))))(
  'a total that stays counts all $count workouts, through the deleted parent $how',
  async ({ code, count }) => {
    const { ada, graph, leave, state } = await club(
      `const { club } = ${code}; operator.updateClub({ id: club, total: club.total + more });`,
      count,
    );
    const { club: all } = await graph.query<{ club: { id: string } }>('{ club(name: "all") { id } }');
    await batch(graph, [{ updatePerson: { id: ada, club: all.id, coach: ada } }]);
    await leave();
    await expect.poll(state, { timeout: 15_000 }).toEqual(withoutAda(1));
  },
);

test('what the trigger wrote before it met the deleted parent counts once, and its other writes lose only that parent', async () => {
  const { graph, leave, state } = await club(
    `${ofClub} operator.createEntry({ athlete }); operator.deletePerson({ id: athlete });`,
  );
  await leave();
  expect(await state()).toEqual(withoutAda(1));
  expect(await graph.query('{ entries { nodes { athlete { id } } } }')).toEqual({
    entries: { nodes: [{ athlete: null }, { athlete: null }] },
  });
});

test('a trigger that catches the error still learns that the parent is deleted', async () => {
  const { graph, leave, workouts } = await club(
    `try { graph.person(athlete.id); } catch { return; } throw new Error('workouts stay');`,
  );
  await expect(batch(graph, [{ deleteWorkout: { id: workouts[1] } }], false)).rejects.toThrow(/^workouts stay$/);
  await leave();
});

test.for([
  [
    `operator.updatePerson({ id: athlete }); operator.createClub({ name: 'all' });`,
    'CONFLICT',
    /name "all" \(in the trigger of Workout\)$/,
  ],
  [`graph.workout(btoa('Workout:' + 2 ** 40).replaceAll('=', ''));`, 'NOT_FOUND', /\(in the trigger of Workout\)$/],
  [`null.length;`, 'FUNCTION_FAILED', /^the function Workout has failed/],
  [`for (;;);`, 'FUNCTION_FAILED', /^the function Workout ran for more than/],
] as const)('the error of %s names the trigger', async ([code, errorCode, message]) => {
  const { graph } = await club(code);
  await expect(change(graph.as('ada'), '{ leave }')).rejects.toMatchObject({
    code: errorCode,
    message: expect.stringMatching(message),
  });
});

test('a timeout names the triggers that have shared the time of a function', async () => {
  const functions = `
    export const join = (_, graph) => graph.createNote({});
    export const Note = () => { for (;;); };`;
  countOnlyProcessorTime();
  const { graph } = await appWith(
    'type Note @entity { text: String } extend type Mutation { join: Boolean }',
    functions,
  );
  await expect(change(graph, '{ join }')).rejects.toThrow(/^the function join ran .* the trigger of Note\)$/);
});
