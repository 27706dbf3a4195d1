import { expect, onTestFinished, test, vi } from 'vitest';
import { requestText, type AnswerValue, type GraphRequest, type SentEntity } from './messages.ts';
import { ReadAhead, type Step } from './read-ahead.ts';

const entity = (id: string): SentEntity => ({ id, type: 'Any', properties: {}, createdAt: 0, updatedAt: 0 });
const list = (id: string, association: string) => ({ id, association, isBefore: false });

/** A chat `ab` has the members `a` and `b`. */
function answerTo(request: GraphRequest): AnswerValue {
  if (request.kind === 'ends') return { entities: request.id.split('').map(entity), next: null };
  return request.kind === 'entity' ? entity(request.id) : null;
}

/** Returns a function that sends a message, and returns the kinds of its requests that were not guessed. */
function sender(msPerRead = 0) {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const steps: Step[] = [];
  return (me: string, chat: string): readonly string[] => {
    const requests: readonly GraphRequest[] = [
      { kind: 'entity', type: 'Chat', id: chat },
      { kind: 'ends', ...list(chat, 'members'), length: 9, offset: 0 },
      ...chat.split('').map((id): GraphRequest => ({ kind: 'edge', ...list(id, 'blocks'), to: me })),
      { kind: 'mutate', name: 'createMessage', input: '{}' },
      { kind: 'count', ...list(chat, 'messages') },
    ];
    const call = { kind: 'call', name: 'send', input: { to: { chat } }, me: entity(me), nowMs: 0 } as const;
    const ahead = new ReadAhead(steps, call, ({ request }) => {
      vi.advanceTimersByTime(msPerRead);
      return answerTo(request);
    });
    const asked: string[] = [];
    let [early, used] = [ahead.guess(), 0];
    for (const request of requests)
      if (early[used]?.[0] === requestText({ request, isOperator: false })) used += 1;
      else {
        asked.push(request.kind);
        ahead.learn({ request, isOperator: false }, answerTo(request), used);
        [early, used] = [ahead.guess(), 0];
      }
    return asked;
  };
}

test('a function soon asks only for its changes, whichever entities it reads', () => {
  const send = sender();
  expect(send('a', 'ab')).toHaveLength(6);
  // So far, the first member was the caller.
  expect(send('d', 'cd')).toEqual(['edge', 'mutate']);
  expect([send('e', 'ef'), send('h', 'gh')]).toEqual([['mutate'], ['mutate']]);
});

test('a function that takes another path is learned again', () => {
  const send = sender();
  send('x', 'ab');
  expect(send('x', 'cde')).toEqual(['edge', 'mutate', 'count']);
  expect(send('x', 'fgh')).toEqual(['mutate']);
});

test('a slow guess is the last one of its run', () => {
  const send = sender(10);
  send('x', 'ab');
  expect(send('x', 'cd')).toEqual(['ends', 'edge', 'edge', 'mutate', 'count']);
});
