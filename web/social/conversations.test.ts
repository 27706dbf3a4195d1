import { expect, onTestFinished, test, vi } from 'vitest';
import type { ConversationFragment } from '../generated/later/graphql.ts';
import { Conversations } from './conversations.ts';

const conversation = (id: string, totalCount: number): ConversationFragment => ({
  id,
  inReplyTo: null,
  replies: { totalCount },
});

/** A page whose reads are answered by hand. */
function openPage() {
  const asked: {
    ids: readonly string[];
    answer: (found: readonly ConversationFragment[]) => void;
    fail: () => void;
  }[] = [];
  const renders: (() => void)[] = [];
  const conversations = new Conversations({
    load: (ids) => new Promise((answer, fail) => asked.push({ ids, answer, fail: () => fail(new Error('no answer')) })),
    afterRender: (act) => void renders.push(act),
  });
  return { conversations, asked, render: () => renders.shift()?.() };
}

const settled = () => new Promise((done) => setImmediate(done));

test('all cards of a page are read with one request, and each is notified', async () => {
  const { conversations, asked, render } = openPage();
  let notified = 0;
  conversations.subscribe(() => (notified += 1));
  for (const id of ['s1', 's2', 's1']) conversations.read(id);
  render();
  expect(asked.map(({ ids }) => ids)).toEqual([['s1', 's2']]);
  expect(conversations.get('s1')).toBeNull();
  asked[0]?.answer([conversation('s1', 3)]);
  await settled();
  expect([conversations.get('s1')?.replies?.totalCount, conversations.get('s2'), notified]).toEqual([3, null, 1]);
});

test('what was read stays while it is read again, also if that fails', async () => {
  const { conversations, asked, render } = openPage();
  conversations.read('s1');
  render();
  asked[0]?.answer([conversation('s1', 3)]);
  await settled();
  conversations.read('s1');
  render();
  asked[1]?.fail();
  await settled();
  expect(conversations.get('s1')?.replies?.totalCount).toBe(3);
  conversations.read('s1');
  render();
  asked[2]?.answer([conversation('s1', 4)]);
  await settled();
  expect(conversations.get('s1')?.replies?.totalCount).toBe(4);
});

test('after a failure, the statuses that are still shown are read again', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { conversations, asked, render } = openPage();
  conversations.subscribe(() => conversations.get('s1'));
  for (const id of ['s1', 's2']) conversations.read(id);
  render();
  asked[0]?.fail();
  await vi.runAllTimersAsync();
  render();
  asked[1]?.answer([conversation('s1', 3)]);
  await vi.runAllTimersAsync();
  render();
  expect(asked.map(({ ids }) => ids)).toEqual([['s1', 's2'], ['s1']]);
  expect(conversations.get('s1')?.replies?.totalCount).toBe(3);
});

test('long lists are read in parts, and what was read long ago is forgotten', async () => {
  const { conversations, asked, render } = openPage();
  const ids = Array.from({ length: 2_100 }, (_, nth) => `s${nth}`);
  for (const id of ids) conversations.read(id);
  render();
  expect(Math.max(...asked.map((each) => each.ids.length))).toBe(200);
  for (const { ids: part, answer } of asked) answer(part.map((id) => conversation(id, 0)));
  await settled();
  expect([conversations.get('s0'), conversations.get('s2099')?.id]).toEqual([null, 's2099']);
});
