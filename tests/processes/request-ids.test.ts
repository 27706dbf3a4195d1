/** Goal: the id that a client gave its request is in the logs of every node that handled it. Method: three node processes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startSteadyCluster({ env: { INSTAFACE_SLOW_OPERATION_MS: '0', INSTAFACE_LOG_LEVEL: 'debug' } });
});

afterAll(() => cluster.stop());

const createUser =
  'mutation { createUser(input: { handle: "traced", name: "Traced", idempotencyKey: "traced" }) { commit { index } } }';

interface Created {
  readonly data: { readonly createUser: { readonly commit: { readonly index: string } } | null };
}

function post(node: NodeProcess, query: string, headers: Readonly<Record<string, string>> = {}): Promise<Response> {
  return fetch(`${node.url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify({ query }),
  });
}

/** The lines that a node logged about a request, in order. */
function linesOf(node: NodeProcess, requestId: string): readonly Record<string, unknown>[] {
  return readFileSync(join(node.folder, 'node.log'), 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('{') && line.includes(requestId))
    .map((line) => JSON.parse(line) as Record<string, unknown>)
    .filter((line) => line['requestId'] === requestId);
}

test('a mutation sent to a follower has the same request id on both nodes and in the answer', async () => {
  const leader = await cluster.leader();
  const [follower] = await cluster.followers();
  if (follower === undefined) throw new Error('no follower');
  const requestId = 'shop:42.a-b';
  // On a busy machine the mutation may exceed its deadline. Then it is sent again.
  const index = await waitFor('the mutation', async () => {
    const answer = await post(follower, createUser, { 'x-request-id': requestId });
    expect(answer.headers.get('x-request-id')).toBe(requestId);
    const { data } = (await answer.json()) as Created;
    return data.createUser === null ? null : Number(data.createUser.commit.index);
  });
  const logged = (node: NodeProcess, words: object) =>
    waitFor(`${node.options.id} to log it`, () => {
      const lines = linesOf(node, requestId).map(
        (line) => JSON.stringify({ ...line, ...words }) === JSON.stringify(line),
      );
      return lines.includes(true);
    });
  await logged(follower, { leader: leader.options.id, index });
  await logged(leader, { from: follower.options.id, outcome: 'done', index });
});

test('a missing request id, or one that could break a log, is replaced by a new one', async () => {
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('no node');
  const names = new Set<string | null>();
  for (const given of [undefined, 'x'.repeat(65), 'two words', '']) {
    const answer = await post(node, '{ __typename }', given === undefined ? {} : { 'x-request-id': given });
    names.add(answer.headers.get('x-request-id'));
  }
  expect([...names].map((name) => /^n1-[0-9a-z]+$/.test(name ?? ''))).toEqual([true, true, true, true]);
  // The same holds for an answer with an error, which takes another route.
  const refused = await post(node, '{ nothing }', { 'x-request-id': 'mine' });
  expect(refused.headers.get('x-request-id')).toBe('mine');
});
