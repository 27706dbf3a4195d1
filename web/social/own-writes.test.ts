// Goal: a write stays one mutation, whatever the cluster answers before it succeeds. Method: the page's own client and actions over a
// stubbed `fetch`; the idempotency keys that are sent are compared.
import { beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { toasts } from '../parts/toasts.ts';
import type * as ActingPeople from './actions/acting-person.ts';
import { Attempts } from './actions/attempts.ts';
import type * as Likes from './actions/likes.ts';
import type * as OwnEdges from './actions/own-edges.ts';
import type * as OwnPosts from './actions/own-posts.ts';
import type * as Friendship from './people/friendship.tsx';

/** What a cluster answers while its leader fails. */
const refusals = ['OUTCOME_UNKNOWN', 'NO_LEADER', 'lost'] as const;
const sent: {
  readonly field: string;
  readonly key: string;
  readonly user: string | undefined;
  readonly atLeast: unknown;
}[] = [];
let answers: ('done' | 'NOT_FOUND' | (typeof refusals)[number])[] = [];
/** What is sent when `answers` are used up. */
let laterAnswer: (typeof answers)[number] = 'done';

vi.stubGlobal('location', new URL('http://10.0.0.1:4000/'));
vi.stubGlobal('document', { querySelector: () => null });
const storage = { getItem: () => null, setItem: () => undefined, removeItem: () => undefined };
vi.stubGlobal('localStorage', storage);
vi.stubGlobal('sessionStorage', storage);
vi.stubGlobal('fetch', (_url: string, init: { readonly body: string; readonly headers: Record<string, string> }) => {
  const { query, variables } = JSON.parse(init.body) as {
    readonly query: string;
    readonly variables?: { readonly input?: { readonly idempotencyKey: string; readonly user?: string } };
  };
  const field = /\{\s*(\w+)/.exec(query)?.[1] ?? '';
  if (variables?.input === undefined) return Promise.resolve(Response.json({ data: {} }));
  sent.push({
    field,
    key: variables.input.idempotencyKey,
    user: variables.input.user,
    atLeast: init.headers['instaface-at-least'],
  });
  const answer = answers.shift() ?? laterAnswer;
  if (answer === 'lost') return Promise.reject(new TypeError('fetch failed'));
  if (answer === 'done') {
    const extensions = { instaface: { node: 'n1', index: commit.index } };
    return Promise.resolve(Response.json({ data: { [field]: { commit } }, extensions }));
  }
  const error = { message: answer, path: [field], extensions: { code: answer } };
  return Promise.resolve(Response.json({ data: { [field]: null }, errors: [error] }));
});

const commit = { index: '7', leader: 'n1', term: 1, replayed: false };
const [me, bob] = [{ id: 'u1' }, { id: 'u2', name: 'Bob' }];

const waiting = { timeout: 60_000, interval: 5 };

let actions: typeof Likes;
let foreseen: typeof OwnEdges.foreseenEdges;
let people: typeof ActingPeople;
let postStatus: typeof OwnPosts.postStatus;
let setFriend: typeof Friendship.setFriend;

beforeAll(async () => {
  // Imported only now, because these modules read the URL and the storage of the page when they are loaded.
  actions = await import('./actions/likes.ts');
  ({ foreseenEdges: foreseen } = await import('./actions/own-edges.ts'));
  ({ postStatus } = await import('./actions/own-posts.ts'));
  ({ setFriend } = await import('./people/friendship.tsx'));
  people = await import('./actions/acting-person.ts');
});
beforeEach(() => {
  sent.length = 0;
  toasts.set([]);
  foreseen.set([]);
  laterAnswer = 'done';
  people.actAs({ id: 'u1' });
});

async function done(): Promise<void> {
  await vi.waitUntil(() => toasts.get().some(({ tone }) => tone === 'ok'), waiting);
}

test('a post is sent under one key until the cluster has taken it; the next one has a new key', async () => {
  const attempts = new Attempts<{ author: string; inReplyTo: null; text: string }>(
    (left, right) => left.text === right.text,
  );
  const post = { author: 'u1', inReplyTo: null, text: 'Hello' };
  answers = [...refusals, 'done'];
  for (let posted = 0; posted < 2; posted++) expect(await attempts.send(post, postStatus)).toHaveProperty('data');
  const keys = sent.map(({ key }) => key);
  expect(keys).toHaveLength(refusals.length + 2);
  expect(new Set(keys.slice(0, -1)).size).toBe(1);
  expect(keys.at(-1)).not.toBe(keys[0]);
});

test.each([
  ['likeStatus', () => actions.setLiked('s1', true)],
  ['unlikeStatus', () => actions.setLiked('s1', false)],
  ['befriend', () => setFriend(bob, true, { me })],
  ['unfriend', () => setFriend(bob, false, { me })],
] as const)('%s takes effect once although the leader fails, and the reader has nothing to do', async (field, act) => {
  answers = [...refusals, 'done'];
  act();
  await done();
  expect(new Set(sent.map(({ key }) => key)).size).toBe(1);
  expect(sent.map((one) => one.field)).toEqual([...refusals, 'done'].map(() => field));
  expect(toasts.get()).toHaveLength(1);
});

test('within a second a reader sees that a change is still being tried, and then its result', async () => {
  laterAnswer = 'lost';
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  actions.setLiked('s2', true);
  await vi.advanceTimersByTimeAsync(999);
  expect(toasts.get().map(({ tone }) => tone)).toContain('wait');
  expect(foreseen.get()).toEqual([{ me, type: 'likes', to: 's2', isPresent: true, isPending: true }]);
  laterAnswer = 'done';
  await done();
  expect(toasts.get().map(({ tone }) => tone)).toEqual(['ok']);
  expect(new Set(sent.map(({ key }) => key)).size).toBe(1);
});

test('what the cluster cannot take is taken back, and Retry repeats it under its key for whoever it was', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] });
  try {
    laterAnswer = 'NO_LEADER';
    actions.setLiked('s5', true);
    await vi.advanceTimersByTimeAsync(20_000);
    const retry = toasts.get().find(({ note }) => note === 'NO_LEADER')?.retry;
    expect(foreseen.get()).toEqual([]);
    people.actAs({ id: 'u2' });
    laterAnswer = 'done';
    retry?.();
    expect(foreseen.get()).toMatchObject([{ me, to: 's5' }]);
    await vi.advanceTimersByTimeAsync(100);
    expect(toasts.get().some(({ tone }) => tone === 'ok')).toBe(true);
    expect(new Set(sent.map(({ key, user }) => `${key} ${user}`)).size).toBe(1);
    expect(foreseen.get()).toEqual([]);
  } finally {
    vi.useRealTimers();
  }
});

test('what is refused is taken back at once, and what is done stays until the live queries show it', async () => {
  const { graph } = await import('../connection/page-client.ts');
  const shown = Promise.withResolvers<boolean>();
  const untilShown = vi.spyOn(graph, 'untilShown').mockReturnValue(shown.promise);
  onTestFinished(() => untilShown.mockRestore());
  answers = ['NOT_FOUND'];
  setFriend(bob, true, { me });
  await vi.waitUntil(() => toasts.get().some(({ tone }) => tone === 'bad'), waiting);
  await vi.waitUntil(() => foreseen.get().length === 0, waiting);
  setFriend(bob, true, { me });
  await vi.waitUntil(() => foreseen.get()[0]?.isPending === false, waiting);
  expect(foreseen.get()).toMatchObject([{ to: bob.id, isPresent: true }]);
  shown.resolve(true);
  await vi.waitUntil(() => foreseen.get().length === 0, waiting);
});

test('an answer that comes after a change of person says whose it is', async () => {
  const { urqlClient } = await import('../connection/page-client.ts');
  const kept = vi.spyOn(urqlClient, 'readQuery').mockReturnValue({ data: { user: { name: 'Ada' } } } as never);
  onTestFinished(() => kept.mockRestore());
  answers = ['done'];
  actions.setLiked('s3', true);
  people.actAs({ id: 'u2' });
  await done();
  expect(kept).toHaveBeenCalledWith(expect.anything(), { id: me.id });
  expect(toasts.get().map(({ text }) => text)).toEqual(['Liked as Ada']);
});

test('the first like is sent once the reader has said who they are', async () => {
  people.actAs(null);
  answers = ['done'];
  actions.setLiked('s1', true);
  expect(sent).toEqual([]);
  people.answerWhoActs({ id: 'u2' });
  await done();
  expect(sent.map(({ field, user }) => [field, user])).toEqual([['likeStatus', 'u2']]);
});

test('later reads include what was written', async () => {
  answers = ['done'];
  actions.setLiked('s1', true);
  await done();
  actions.setLiked('s1', false);
  await vi.waitUntil(() => sent.length === 2, waiting);
  expect(sent.at(-1)?.atLeast).toBe('7');
});
