// Goal: far conditions, conditions on a field with `@through` and its aggregate hold under rules and in live queries, whether memory or the
// database answers. Method: a whole node in this process, with indexes in memory and without.
import { expect, test } from 'vitest';
import { appWith, change } from '#tests/functions/app-with-functions.ts';

const schema = `
  type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
    login: String! @subject @index
    clubs: [Club!]! @association(of: "members")
    runs: [Run!]! @association(of: "runner")
    muted: [Person!]! @access(read: ["self"])
    friends: [Person!]! @association(of: "friends") @access(read: ["self", "friends"]) @deny(read: ["muted"])
    news: [Run!]! @through(paths: ["clubs.members.runs"], except: ["muted.runs"]) @access(read: ["self"])
  }
  type Club @entity(key: "name") @access(read: ["everybody"]) {
    name: String!
    members: [Person!]!
    parent: Club
    chapters: [Club!]! @association(of: "parent")
    everybody: [Person!]! @through(paths: ["members", "chapters+.members"])
    runs: [Run!]! @through(paths: ["everybody.runs"])
  }
  type Run @entity @access(read: ["runner"]) @access(read: ["everybody"], where: { metres: { gt: 1 } }) {
    metres: Int! @index
    runner: Person!
  }`;

async function startClubs(indexes: string) {
  const { graph } = await appWith(schema, {}, { memory: true, env: { INSTAFACE_MEMORY_INDEXES: indexes } });
  const batch = async (operations: readonly object[]) => {
    const text = '($input: BatchInput!) { batch(input: $input) { ids } }';
    return (await change<{ batch: { ids: string[] } }>(graph, text, { input: { operations } })).batch.ids;
  };
  const [ada, bob, top, , run] = await batch([
    { createPerson: { login: 'ada' } },
    { createPerson: { login: 'bob', friends: ['#0'] } },
    { createClub: { name: 'top' } },
    { createClub: { name: 'north', parent: '#2', members: ['#0', '#1'] } },
    { createRun: { metres: 5, runner: '#1' } },
    { createRun: { metres: 1, runner: '#1' } },
  ]);
  return { graph, batch, ada, bob, top, run };
}

/** Takes answers until one is as expected. */
async function shows(answers: AsyncIterator<unknown>, expected: unknown): Promise<void> {
  while (JSON.stringify((await answers.next()).value) !== JSON.stringify(expected));
}

const settings = ['1', '0'];

test.for(settings)('an aggregate follows the members and their runs, with indexes in memory: %s', async (indexes) => {
  const { graph, batch, top } = await startClubs(indexes);
  const query = '{ club(name: "top") { runsAggregate { count sum { metres } } } }';
  const numbers = (count: number, metres: number) => ({ club: { runsAggregate: { count, sum: { metres } } } });
  expect(await graph.as('bob').query(query)).toEqual(numbers(2, 6));
  const answers = graph.as('ada').live(query)[Symbol.asyncIterator]();
  await shows(answers, numbers(1, 5));
  const runners = await batch(Array.from({ length: 150 }, (_, nth) => ({ createPerson: { login: `p${nth}` } })));
  await batch(runners.map((runner) => ({ createRun: { metres: 2, runner } })));
  await batch([{ createClub: { name: 'south', parent: top, members: runners } }]);
  await shows(answers, numbers(151, 305));
  await batch([{ createRun: { metres: 10, runner: runners[0] } }]);
  await shows(answers, numbers(152, 315));
  await answers.return?.();
});

test.for(settings)(
  'a condition follows the rule and the except of a list, with indexes in memory: %s',
  async (indexes) => {
    const { graph, batch, ada, bob, run } = await startClubs(indexes);
    const query = `{ people(where: { news: { some: { id: { eq: "${run}" } } } }) { totalCount nodes { login } } }`;
    const found = (...logins: readonly string[]) => ({
      people: { totalCount: logins.length, nodes: logins.map((login) => ({ login })) },
    });
    expect(await graph.query(query)).toEqual(found('bob', 'ada'));
    expect(await graph.as('bob').query(query)).toEqual(found('bob'));
    const answers = graph.as('ada').live(query)[Symbol.asyncIterator]();
    await shows(answers, found('ada'));
    await batch([{ updatePerson: { id: ada, muted: { connect: [bob] } } }]);
    await shows(answers, found());
    await answers.return?.();
  },
);

test.for(settings)(
  'four associations count only for those who may read them, with indexes in memory: %s',
  async (indexes) => {
    const { graph } = await startClubs(indexes);
    const where = `${'{ friends: { some: '.repeat(4)}{ login: { eq: "ada" } }${' } }'.repeat(4)}`;
    const query = `{ people(where: ${where}) { nodes { login } } }`;
    expect(await graph.as('ada').query(query)).toEqual({ people: { nodes: [{ login: 'ada' }] } });
    expect(await graph.as('cyd').query(query)).toEqual({ people: { nodes: [] } });
  },
);

test('a function and a bulk mutation put their caller into the conditions of a step', async () => {
  const { graph } = await appWith(
    `type Person @entity(key: "login", plural: "people") @access(read: ["everybody"], write: ["everybody"]) {
       login: String! @subject
       isLiked: Boolean
       likes: [Person!]!
       likedBy: [Person!]! @association(of: "likes")
       others: [Person!]! @through(paths: "likes(id: { isMe: false })")
     }
     extend type Mutation { fansOfOthers: Int @access(call: ["everybody"]) }`,
    'export const fansOfOthers = (_, graph) => graph.me.likedBy.where({ others: { some: {} } }).count;',
  );
  const operations = [
    { createPerson: { login: 'ada' } },
    { createPerson: { login: 'bob', likes: ['#0'] } },
    { createPerson: { login: 'cyd', likes: ['#0', '#1'] } },
  ];
  await change(graph, '($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
  expect(await change(graph.as('ada'), '{ fansOfOthers }')).toEqual({ fansOfOthers: 1 });
  const update = '{ updatePeople(input: { where: { others: { some: {} } }, set: { isLiked: true } }) { count } }';
  expect(await change(graph.as('ada'), update)).toEqual({ updatePeople: { count: 1 } });
});
