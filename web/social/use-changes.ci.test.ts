// Goal: no change is lost between reading a list and subscribing to it, and each one reaches the current handler. Method: the hook as React
// runs it, over a client whose subscriptions the test answers.
import { createElement } from 'react';
import { Client, Provider, subscriptionExchange, type ExecutionResult } from 'urql';
import { expect, it, vi } from 'vitest';
import { runHook } from '#server/client/testing/run-hook.ts';
import { useEdgeChanges } from './use-changes.ts';

interface Listening {
  readonly fromCommit: unknown;
  readonly send: (result: ExecutionResult) => void;
}

function listening() {
  const begun: Listening[] = [];
  const client = new Client({
    url: 'http://10.0.0.1:4000/graphql',
    preferGetMethod: false,
    exchanges: [
      subscriptionExchange({
        forwardSubscription: ({ variables }) => ({
          subscribe: (sink) => {
            begun.push({ fromCommit: variables?.['fromCommit'], send: (result) => sink.next(result) });
            return { unsubscribe: () => undefined };
          },
        }),
      }),
    ],
  });
  const calls: string[] = [];
  const hook = runHook<{ readonly after: string | null; readonly name: string }, void>(
    ({ after, name }) =>
      useEdgeChanges({
        from: 'u1',
        types: ['friend'],
        after,
        onChange: ({ to }) => calls.push(`${name} receives ${to}`),
        onLost: () => calls.push(`${name} reads again`),
      }),
    { after: null, name: 'the first' },
    (child) => createElement(Provider, { value: client, children: child }),
  );
  return { begun, calls, hook };
}

const change = (to: string) => ({ data: { associationsChanged: { type: 'friend', to, kind: 'ADDED' } } });
const waiting = { timeout: 10_000, interval: 5 };

it('listening begins behind what was read, once, and tells the handler of now', async () => {
  const { begun, calls, hook } = listening();
  expect(begun).toEqual([]);
  hook.rerun({ after: '10', name: 'the first' });
  await vi.waitFor(() => expect(begun).toMatchObject([{ fromCommit: '11' }]), waiting);
  hook.rerun({ after: '20', name: 'the second' });
  begun[0]?.send(change('u2'));
  await vi.waitFor(() => expect(calls).toEqual(['the second receives u2']), waiting);
  expect(begun).toHaveLength(1);
  hook.stop();
});

it('what a node does not remember is read again, and listening goes on behind that', async () => {
  const { begun, calls, hook } = listening();
  hook.rerun({ after: '10', name: 'the list' });
  await vi.waitFor(() => expect(begun).toHaveLength(1), waiting);
  begun[0]?.send({ data: null, errors: [{ message: 'gone', extensions: { code: 'HISTORY_GONE' } }] });
  await vi.waitFor(() => expect(calls).toEqual(['the list reads again']), waiting);
  expect(begun).toHaveLength(1);
  hook.rerun({ after: '30', name: 'the list' });
  await vi.waitFor(() => expect(begun[1]).toMatchObject({ fromCommit: '31' }), waiting);
  hook.stop();
});

it('listening begins again, also if the list was read at the same index as before', async () => {
  const { begun, calls, hook } = listening();
  hook.rerun({ after: '10', name: 'the list' });
  await vi.waitFor(() => expect(begun).toHaveLength(1), waiting);
  begun[0]?.send({ data: null, errors: [{ message: 'There are too many subscriptions.' }] });
  await vi.waitFor(() => expect(calls).toEqual(['the list reads again']), waiting);
  hook.rerun({ after: '10', name: 'the list' });
  await vi.waitFor(() => expect(begun).toMatchObject([{}, { fromCommit: '11' }]), waiting);
  hook.stop();
});
