// Goal: people share the cached parts of answers, and each still gets exactly their own answer. Method: while rights change at random, people, a
// visitor and an operator ask the same queries with and without parts. Each query has one kind of decision, so that no other one covers for it.
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { SharedAnswer } from '../execution/shared-answers.ts';
import { ask, forum, logins, queries, randomHistory } from '../testing/changing-rights.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { RecordingGraph } from './recording-graph.ts';

/** The queries to which somebody got another answer with parts than without. */
async function differing(seed: number, changes: number): Promise<ReadonlySet<string>> {
  const graph = await forum();
  const { shared, alone } = graph;
  const { any, changeAt } = randomHistory(graph, seed);
  const found = new Set<string>();
  for (let step = 0; step < changes; step++) {
    await changeAt(step);
    for (const query of [...queries, ...queries]) {
      const subject = any([...logins, ...logins, null, undefined]);
      const answers = [await ask(shared, subject, query), await ask(alone, subject, query)];
      if (JSON.stringify(answers[0]) !== JSON.stringify(answers[1])) found.add(query);
    }
  }
  return found;
}

stopClock();
// A whole answer would cover for its parts.
beforeEach(() => {
  const of = vi.spyOn(SharedAnswer, 'of').mockReturnValue(null);
  return () => of.mockRestore();
});

test('shared parts give everybody their own answer, however rights change', async () => {
  expect(await differing(1, scaled(42))).toEqual(new Set());
});

test('that is also so if decisions have to wait for later time slices', async () => {
  let nowMs = performance.now();
  performance.now = () => (nowMs += 0.4);
  const agreesWith = vi.spyOn(RecordingGraph.prototype, 'agreesWith');
  onTestFinished(() => agreesWith.mockRestore());
  expect(await differing(2, 18)).toEqual(new Set());
  expect(agreesWith).toHaveReturnedWith(undefined);
});

test('the comparison notices each kind of decision that is not made again', async () => {
  const agreesWith = vi.spyOn(RecordingGraph.prototype, 'agreesWith').mockReturnValue(true);
  onTestFinished(() => agreesWith.mockRestore());
  const found = await differing(1, 30);
  // In these, only the entity of the part is decided on.
  expect(queries.filter((query) => !found.has(query))).toEqual([
    '{ notes { nodes { stars club { isOpen } } } }',
    '{ clubs { nodes { properties members { totalCount } } } }',
    '{ people { nodes { phone clubs { totalCount } } } }',
  ]);
});

test('a part that was made for one person is given to all who have not voted either', async () => {
  const { shared, change, people, notes } = await forum();
  await change({ addAssociation: { from: notes[0], type: 'votedby', to: people[2], properties: { value: 1 } } });
  const query = '{ notes(where: { stars: { eq: 0 } }) { nodes { voters { totalCount } } } }';
  const setPart = shared.responseCache.setPart.bind(shared.responseCache);
  shared.responseCache.setPart = (part) => setPart({ ...part, data: '"cached"' });
  for (let times = 0; times < 3; times++) await ask(shared, 'ada', query);
  for (const subject of ['bob', null])
    expect(await ask(shared, subject, query)).toEqual({ notes: { nodes: ['cached'] } });
  for (const subject of ['cyd', undefined])
    expect(await ask(shared, subject, query)).toEqual({ notes: { nodes: [{ voters: { totalCount: 1 } }] } });
});

test('an empty list needs no decision, and its first entry outdates the part', async () => {
  const { shared, change, people, notes } = await forum();
  const query = '{ notes(where: { stars: { eq: 0 } }) { nodes { voters { nodes { login } } } } }';
  const voters = (...nodes: object[]) => ({ notes: { nodes: [{ voters: { nodes } }] } });
  const setPart = vi.spyOn(shared.responseCache, 'setPart');
  for (let times = 0; times < 3; times++) await ask(shared, 'ada', query);
  expect(setPart.mock.lastCall?.[0]).toHaveProperty('decisions', []);

  await change({ addAssociation: { from: notes[0], type: 'votedby', to: people[1], properties: { value: 1 } } });
  for (let times = 0; times < 3; times++) expect(await ask(shared, 'ada', query)).toEqual(voters());
  expect(await ask(shared, 'bob', query)).toEqual(voters({ login: 'bob' }));
});

test('the own vote is looked up, however many others there are', async () => {
  const { alone, create, change, people, notes } = await forum();
  const others = await create(Array.from({ length: 100 }, (_, nth) => ({ createPerson: { login: `p${nth}` } })));
  const vote = (to: unknown, value: number) => ({
    addAssociation: { from: notes[0], type: 'votedby', to, properties: { value } },
  });
  await change(...[people[0], ...others].map(vote));
  alone.node.forget();
  const query = `{ note(id: "${notes[0]}") { voters(first: 1) { totalCount nodes { login } pageInfo { hasNextPage } } } }`;
  const voters = (...nodes: object[]) => ({
    note: { voters: { totalCount: nodes.length, nodes, pageInfo: { hasNextPage: false } } },
  });
  expect(await ask(alone, 'ada', query)).toEqual(voters({ login: 'ada' }));
  for (const subject of ['bob', null]) expect(await ask(alone, subject, query)).toEqual(voters());
  const read = alone.node.state.fills.flatMap(({ keys }) => keys);
  expect(read.filter((key) => key.kind === 'list' && key.type === 'votedby')).toMatchObject([{ length: 16 }]);
});

test('a part with variables is shared by the requests that give them the same values', async () => {
  const { shared, alone } = await forum();
  const query = `query ($first: Int = 2, $stars: Int, $all: Boolean = true) { clubs { nodes { ...Notes } } }
    fragment Notes on Club { notes(first: $first, where: { stars: { eq: $stars } }) { nodes { id stars @include(if: $all) } } }`;
  const setPart = vi.spyOn(shared.responseCache, 'setPart');
  const all = [{}, { first: 1 }, { stars: 1 }, { stars: 2 }, { all: false }];
  for (let times = 0; times < 5; times++)
    for (const variables of all)
      expect(await shared.data(query, variables)).toEqual(await alone.data(query, variables));
  expect(new Set(setPart.mock.calls.map(([{ selection }]) => selection)).size).toBe(all.length);
});
