// Goal: live queries and subscriptions work in urql, which expects one answer to a query. Method: urql with its cache, and a scripted node.
import { cacheExchange, Client, subscriptionExchange, type OperationResult } from '@urql/core';
import { expect, onTestFinished, test } from 'vitest';
import { connect, urqlTransport } from './client.ts';
import { scriptedNode } from './testing/scripted-node.ts';

const statusWith = (text: string) => ({ data: { status: { __typename: 'Status', text } } });
const failed = { data: { status: null }, errors: [{ message: 'no', extensions: { code: 'FORBIDDEN' } }] };
const liveQuery = 'query @live { status { text } }';

async function follow(kind: 'query' | 'subscription', document: string) {
  const node = await scriptedNode('n1', { replies: [{ body: statusWith('posted') }] });
  const graph = connect([node.url]);
  onTestFinished(() => graph.close());
  const urql = new Client({ url: node.url, exchanges: [cacheExchange, subscriptionExchange(urqlTransport(graph))] });
  const results: OperationResult[] = [];
  const following = urql[kind](document, {}).subscribe((result) => results.push(result));
  await expect.poll(node.asked).toHaveLength(1);
  return { node, urql, following, latest: () => results.at(-1) };
}

test('a live query stays open once, however often mutations make urql send it', async () => {
  const { node, urql, following, latest } = await follow('query', liveQuery);
  const open = (): number => node.asked().length - node.sent.filter(({ type }) => type === 'complete').length;
  for (const round of [1, 2, 3]) {
    const answer = statusWith(`round ${round}`);
    node.say('next', answer);
    await expect.poll(latest).toMatchObject({ ...answer, stale: false, error: undefined });
    await urql.mutation('mutation { status { text } }', {}).toPromise();
    await expect.poll(node.asked).toHaveLength(round + 1);
    expect(open()).toBe(1);
  }
  following.unsubscribe();
  await expect.poll(open).toBe(0);
});

test.each([
  ['query', liveQuery],
  ['subscription', 'subscription { status { text } }'],
] as const)('a result of a %s does not keep the error of the one before', async (kind, document) => {
  const { node, latest } = await follow(kind, document);
  node.say('next', failed);
  await expect.poll(() => latest()?.error).toBeDefined();
  node.say('next', statusWith('again'));
  await expect.poll(latest).toMatchObject(statusWith('again'));
  expect(latest()?.error).toBeUndefined();
});

test('a deferred answer keeps the error of its first part', async () => {
  const { node, latest } = await follow('query', '{ status { ... @defer { text } } }');
  node.say('next', { ...failed, hasNext: true });
  node.say('next', { hasNext: false });
  await expect.poll(latest).toMatchObject({ hasNext: false });
  expect(latest()?.error).toBeDefined();
});
