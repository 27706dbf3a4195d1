// Goal: people share whole answers, and each still gets exactly their own. Method: while rights change at random, everybody asks a gateway that caches
// every answer, and one that caches none.
import { expect, onTestFinished, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { PublicEntities } from '../rules/public-entities.ts';
import { ReadAuthorizer } from '../rules/read-authorizer.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';
import { ask, forum, logins, markShared, queries as withParts, randomHistory } from '../testing/changing-rights.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { CacheBenefit } from './response-cache.ts';

const best = '{ notes(orderBy: { stars: DESC }, first: 2) { nodes { id } pageInfo { hasNextPage } } }';
const queries = [
  best,
  '{ notes { nodes { id } } }',
  '{ notes { totalCount } }',
  '{ notes(where: { author: { phone: { gte: "0" } } }) { nodes { id } } }',
  '{ notes(where: { author: { id: { isMe: true } } }) { nodes { id } } }',
  '{ notes(where: { voters: { none: { id: { isMe: true } } } }, first: 2) { nodes { id } } }',
  '{ people(orderBy: { phone: ASC }) { nodes { login } } }',
  '{ person(login: "bob") { phone } }',
  '{ person(login: "bob") { news { nodes { stars author { phone } } } } }',
  '{ clubs { nodes { members(where: { id: { isMe: true } }) { nodes { login } } } } }',
  '{ clubs { nodes { members(where: { id: { isMe: false } }) { totalCount } } } }',
  '{ clubs { nodes { members(where: { id: { isMe: false }, blocked: { none: { id: { isMe: true } } } }) { totalCount } } } }',
];

/** The queries to which somebody got a wrong answer. */
async function differing(asked: readonly string[], steps = 30): Promise<ReadonlySet<string>> {
  vi.spyOn(CacheBenefit.prototype, 'admits').mockReturnValue(true);
  onTestFinished(() => void vi.restoreAllMocks());
  const graph = await forum();
  const { any, changeAt } = randomHistory(graph, 3);
  const found = new Set<string>();
  for (let step = 0; step < steps; step++) {
    await changeAt(step);
    for (const query of [...asked, ...asked, ...asked]) {
      const subject = any([...logins, null]);
      const answers = [await ask(graph.alone, subject, query), await ask(graph.shared, subject, query)];
      if (JSON.stringify(answers[0]) !== JSON.stringify(answers[1])) found.add(query);
    }
  }
  return found;
}

stopClock();

test('everybody gets their own answer, however rights change', async () => {
  expect(await differing([...queries, ...withParts], scaled(30))).toEqual(new Set());
});

test.each([
  ['a private entity counts as public', () => vi.spyOn(PublicEntities.prototype, 'has').mockReturnValue(true)],
  ['denials are skipped', () => vi.spyOn(VisibleGraph.prototype, 'isPublicVisible').mockReturnValue(true)],
])('the comparison notices if %s', async (_, plant) => {
  plant();
  expect(await differing([best])).toEqual(new Set([best]));
});

test('a public page is shared without reading its entities, until one is blocked or turns private', async () => {
  const { shared, change, people, clubs } = await forum();
  const query = '{ notes(where: { stars: { eq: 0 } }) { nodes { stars } } }';
  markShared(shared);
  for (let times = 0; times < 3; times++) await ask(shared, 'bob', query);
  const allows = vi.spyOn(ReadAuthorizer.prototype, 'allows');
  onTestFinished(() => allows.mockRestore());
  for (const subject of ['ada', 'cyd', null]) expect(await ask(shared, subject, query)).toEqual({ isShared: true });
  expect(allows.mock.calls.filter(([, at]) => at !== 'everywhere')).toEqual([]);
  expect(await ask(shared, undefined, query)).toEqual({ notes: { nodes: [{ stars: 0 }] } });

  await change({ addAssociation: { from: people[2], type: 'bars', to: people[0] } });
  expect(await ask(shared, 'cyd', query)).toEqual({ notes: { nodes: [] } });
  expect(await ask(shared, null, query)).toEqual({ isShared: true });
  await change({ updateClub: { id: clubs[0], isOpen: false } });
  expect(await ask(shared, null, query)).toEqual({ notes: { nodes: [] } });
});

test.each([
  ['a type', '{ notes { nodes { stars } } }'],
  ['a path', '{ person(login: "cyd") { news { nodes { stars } } } }'],
])('the entities of %s share their decisions, and each is still checked', async (_, query) => {
  const { shared, alone, create, change, people, clubs } = await forum();
  const [eve] = await create([{ createPerson: { login: 'eve' } }]);
  const noteAt = (stars: number) => ({ createNote: { stars, author: stars === 15 ? eve : people[0], club: clubs[0] } });
  await create(Array.from({ length: 30 }, (_item, stars) => noteAt(stars)));
  await change({ addAssociation: { from: people[0], type: 'bars', to: eve } });
  markShared(shared);
  const setPart = vi.spyOn(shared.responseCache, 'setPart');
  for (let times = 0; times < 3; times++) await ask(shared, 'eve', query);
  const [part] = setPart.mock.lastCall ?? [];
  expect(part && 'decisions' in part ? part.decisions.length : Infinity).toBeLessThan(5);
  expect(await ask(shared, null, query)).toEqual({ isShared: true });
  expect(await ask(shared, 'ada', query)).toEqual(await ask(alone, 'ada', query));
});

test('only requests with the same variables share an answer', async () => {
  const { shared } = await forum();
  const askFor = (login: string) =>
    Object.assign(shared, { subject: 'ada' }).data('query ($login: String!) { person(login: $login) { login } }', {
      login,
    });
  markShared(shared);
  for (let times = 0; times < 3; times++) await askFor('bob');
  expect([await askFor('bob'), await askFor('cyd')]).toEqual([{ isShared: true }, { person: { login: 'cyd' } }]);
});

test('few answers are cached of a query whose answers nobody uses', async () => {
  const { shared } = await forum();
  const setPart = vi.spyOn(shared.responseCache, 'setPart');
  shared.subject = 'ada';
  for (let first = 1; first <= 300; first++)
    for (let times = 0; times < 2; times++)
      await shared.data('query ($first: Int) { person(login: "ada") { clubs(first: $first) { totalCount } } }', {
        first,
      });
  expect(setPart.mock.calls.length).toBeGreaterThan(50);
  expect(setPart.mock.calls.length).toBeLessThan(100);
});

test('an answer that depends on who asks is cached for that person, and operators learn why it is not shared', async () => {
  const { shared } = await forum();
  shared.responseCache.isRequestedAgain = () => true;
  const query = '{ people(where: { id: { isMe: true } }) { nodes { login } } }';
  for (const login of ['ada', 'ada', 'bob'])
    expect(await ask(shared, login, query)).toEqual({ people: { nodes: [{ login }] } });
  expect(shared.responseCache.stats().hits).toBe(1);
  expect(await shared.execute(query)).not.toHaveProperty('extensions.instaface.notShared');
  shared.subject = undefined;
  expect(await shared.execute(query)).toHaveProperty('extensions.instaface.notShared', 'it depends on who asks');
});

test('a page with "voted by me" is shared by all who have not voted', async () => {
  const { shared, change, people, notes } = await forum();
  const query = `{ note(id: "${notes[0]}") { voters(where: { id: { isMe: true } }) { totalCount } } }`;
  markShared(shared);
  await change({ addAssociation: { from: notes[0], type: 'votedby', to: people[2], properties: { value: 1 } } });
  for (let times = 0; times < 3; times++) await ask(shared, 'ada', query);
  for (const subject of ['bob', null]) expect(await ask(shared, subject, query)).toEqual({ isShared: true });
  expect(await ask(shared, 'cyd', query)).toEqual({ note: { voters: { totalCount: 1 } } });
});
