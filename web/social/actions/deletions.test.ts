import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { toasts, UNDO_MS } from '../../parts/toasts.ts';
import { actAs, actingPerson } from './acting-person.ts';
import { deleteLater, unfriendLater } from './deletions.ts';
import { foreseenEdges } from './own-edges.ts';
import { deleting } from './own-tools.ts';
import type * as Perform from './perform.ts';

const sent: unknown[] = [];
let outcome: object = { data: {} };
vi.mock('./perform.ts', (): Partial<typeof Perform> => ({
  perform: ({ input }) => {
    sent.push(input);
    return Promise.resolve(outcome as never);
  },
}));

const ada = { id: 'ada' };
const page = new EventTarget();

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
  vi.stubGlobal('removeEventListener', page.removeEventListener.bind(page));
  sent.length = 0;
  outcome = { data: {} };
  deleting.set(new Set());
  toasts.set([]);
  actAs(ada);
});
afterEach(() => {
  vi.useRealTimers();
});

test('a status is hidden at once, and deleted when it can no longer be taken back', async () => {
  void deleteLater({ kind: 'status', id: 's1' });
  expect([[...deleting.get()], sent]).toEqual([['s1'], []]);
  await vi.advanceTimersByTimeAsync(UNDO_MS);
  expect([[...deleting.get()], sent]).toEqual([['s1'], [{ id: 's1' }]]);
});

test('what was taken back is shown again, and stays', async () => {
  void deleteLater({ kind: 'profile', id: 'ada' });
  expect(actingPerson.get()).toBeNull();
  toasts.get()[0]?.undo?.();
  await vi.advanceTimersByTimeAsync(2 * UNDO_MS);
  page.dispatchEvent(new Event('pagehide'));
  expect([[...deleting.get()], sent, toasts.get()]).toEqual([[], [], []]);
  expect(actingPerson.get()).toEqual(ada);
});

test('a friendship ends later, and may then begin again', async () => {
  const bob = { id: 'bob', name: 'Bob' };
  unfriendLater(ada, bob);
  toasts.get()[0]?.undo?.();
  await vi.advanceTimersByTimeAsync(UNDO_MS);
  expect(sent).toEqual([]);
  unfriendLater(ada, bob);
  expect(foreseenEdges.get()).toMatchObject([{ to: 'bob', isPresent: false, isPending: true }]);
  await vi.advanceTimersByTimeAsync(2 * UNDO_MS);
  expect([foreseenEdges.get(), sent]).toEqual([[], [{ user: 'ada', friend: 'bob' }]]);
});

test('a page that is closed deletes at once, and only once', async () => {
  void deleteLater({ kind: 'status', id: 's1' });
  page.dispatchEvent(new Event('pagehide'));
  await vi.advanceTimersByTimeAsync(2 * UNDO_MS);
  expect(sent).toEqual([{ id: 's1' }]);
});

test('what the cluster refuses to delete is shown again', async () => {
  outcome = { failure: {} };
  void deleteLater({ kind: 'status', id: 's1' });
  await vi.advanceTimersByTimeAsync(UNDO_MS);
  expect([...deleting.get()]).toEqual([]);
});
