import { expect, test } from 'vitest';
import type { Failure } from '../../connection/failure.ts';
import type { Outcome } from './perform.ts';
import { Posts } from './posts.ts';

const lost: Failure = { text: 'No reply.', code: 'NO_ANSWER', requestId: null, mayHaveHappened: true, isFinal: false };
const refused: Failure = { ...lost, text: 'Too long.', code: 'BAD_INPUT', mayHaveHappened: false };

const ada = { author: 'ada', inReplyTo: null };
const bob = { author: 'bob', inReplyTo: null };

/** A tab whose posts are answered by hand. `kept`: what its storage has. */
function openTab(kept: { value: string | null } = { value: null }) {
  const sent: { author: string; text: string; key: string; answer: (outcome: Outcome<unknown>) => void }[] = [];
  const posts = new Posts({
    storage: { getItem: () => kept.value, setItem: (_, value) => void (kept.value = value) },
    send: (post) => new Promise((answer) => sent.push({ ...post, answer })),
  });
  return { posts, sent, kept };
}

test('a status waits for its pictures, and is posted with them', async () => {
  const { posts, sent, kept } = openTab();
  const sea = { address: 'pictures/sea', text: '' };
  posts.write(ada, 'Hello');
  posts.attach(ada, { picturesOnTheWay: 1 });
  expect(await posts.post(ada)).toBe(false);
  posts.attach(ada, { picturesOnTheWay: 0, pictures: [sea] });
  expect(openTab(kept).posts.get(ada).pictures).toEqual([sea]);
  const posted = posts.post(ada);
  expect(sent[0]).toMatchObject({ text: 'Hello', pictures: [sea] });
  // Another picture is added meanwhile: it stays, and the next attempt is another status.
  posts.attach(ada, { pictures: [sea, { ...sea, text: 'Waves' }] });
  sent[0]?.answer({ failure: lost });
  await posted;
  void posts.post(ada);
  expect(sent[1]?.key).not.toBe(sent[0]?.key);
});

test('a picture that cannot be used leaves the reason, also where nothing is written', () => {
  const { posts } = openTab();
  posts.attach(ada, { picturesOnTheWay: 1 });
  posts.attach(ada, { picturesOnTheWay: 0, problem: 'This is no picture.' });
  expect(posts.get(ada).problem).toBe('This is no picture.');
});

test('a draft is there again after a reload', () => {
  const { posts, kept } = openTab();
  posts.write(ada, 'Half a thought');
  expect(openTab(kept).posts.get(ada).text).toBe('Half a thought');
});

test('a refused post keeps its text, with the reason until it is changed', async () => {
  const { posts, sent } = openTab();
  posts.write(ada, 'Hello');
  const posted = posts.post(ada);
  sent[0]?.answer({ failure: refused });
  expect(await posted).toBe(false);
  expect(posts.get(ada)).toEqual({ text: 'Hello', isSending: false, problem: 'Too long.' });
  posts.write(ada, 'Hell');
  expect(posts.get(ada).problem).toBeNull();
});

test('a post without an answer is repeated under its key, also after a reload while it was sent', async () => {
  const { posts, sent, kept } = openTab();
  posts.write(ada, 'Hello');
  void posts.post(ada);
  const later = openTab(kept);
  const repeated = later.posts.post(ada);
  later.sent[0]?.answer({ failure: refused });
  await repeated;
  void later.posts.post(ada);
  expect(later.sent.map(({ key }) => key)).toEqual([sent[0]?.key, sent[0]?.key]);
});

test('an answer belongs to who posted, and nobody else has to wait for it', async () => {
  const { posts, sent } = openTab();
  posts.write(ada, 'Hello');
  const byAda = posts.post(ada);
  posts.move('ada', 'bob');
  expect(posts.get(bob)).toEqual({ text: '', isSending: false, problem: null });
  posts.write(bob, 'Hello');
  const byBob = posts.post(bob);
  sent[0]?.answer({ failure: lost });
  sent[1]?.answer({ data: null });
  expect([await byAda, await byBob]).toEqual([false, true]);
  expect(sent[0]?.key).not.toBe(sent[1]?.key);
  expect(posts.get(ada).text).toBe('Hello');
  expect(posts.get(bob).text).toBe('');
});

test('what was never sent goes along with the reader, and never over another draft', () => {
  const { posts } = openTab();
  posts.write(ada, 'For Bob');
  posts.move('ada', 'bob');
  expect([posts.get(ada).text, posts.get(bob).text]).toEqual(['', 'For Bob']);
  posts.write(ada, 'For nobody else');
  posts.move('ada', 'bob');
  expect([posts.get(ada).text, posts.get(bob).text]).toEqual(['For nobody else', 'For Bob']);
});

test('what is written while a post is under way stays', async () => {
  const { posts, sent } = openTab();
  posts.write(ada, 'One');
  const posted = posts.post(ada);
  posts.write(ada, 'Two');
  sent[0]?.answer({ data: null });
  expect(await posted).toBe(true);
  expect(posts.get(ada).text).toBe('Two');
});

test('a reply has a draft of its own, and goes to its status', async () => {
  const { posts, sent, kept } = openTab();
  const reply = { author: 'ada', inReplyTo: 's1' };
  posts.write(ada, 'A status');
  posts.write(reply, 'A reply');
  expect(openTab(kept).posts.get(reply).text).toBe('A reply');
  const posted = posts.post(reply);
  expect(sent[0]).toMatchObject({ author: 'ada', inReplyTo: 's1', text: 'A reply' });
  sent[0]?.answer({ data: null });
  expect(await posted).toBe(true);
  expect([posts.get(ada).text, posts.get(reply).text]).toEqual(['A status', '']);
  posts.write(reply, 'Another one');
  posts.move('ada', 'bob');
  expect([posts.get(bob).text, posts.get({ author: 'bob', inReplyTo: 's1' }).text]).toEqual([
    'A status',
    'Another one',
  ]);
});
