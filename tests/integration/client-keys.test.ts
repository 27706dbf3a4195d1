// Goal: an idempotency key belongs to the client that sent it, and a retry at any node still takes effect only once.
import { v7 } from 'uuid';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { MutationAnswer } from '#server/cluster/node-service.ts';
import { idOf } from '#tests/support/graphs/graph-operations.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';

let cluster: InProcessCluster;
beforeAll(async () => {
  cluster = await InProcessCluster.startSteady();
});
afterAll(async () => {
  expect(cluster.ends).toEqual([]);
  await cluster.close();
});

/** Sends the same command for every client. */
function post(node: InstafaceNode, idempotencyKey: string, client: string | null, text = 'x'): Promise<MutationAnswer> {
  const command = { operations: [{ kind: 'create-entity', type: 'Status', properties: { text } } as const] };
  return node.mutate({ command, idempotencyKey, client, requestId: 'test', traceparent: null });
}

const outcomeOf = (answer: MutationAnswer) => ({ id: idOf(answer), replayed: answer.commit.replayed });

test('two clients with the same key and command create one entity each, and a retry returns it', async () => {
  const [one, other, third] = cluster.running;
  if (one === undefined || other === undefined || third === undefined) throw new Error('three nodes are needed');
  const [ofAda, ofBob] = await Promise.all([post(one, 'order-1', 'ada'), post(other, 'order-1', 'bob')]);
  expect([outcomeOf(ofAda).replayed, outcomeOf(ofBob).replayed]).toEqual([false, false]);
  expect(idOf(ofAda)).not.toBe(idOf(ofBob));
  expect(outcomeOf(await post(third, 'order-1', 'ada'))).toEqual({ id: idOf(ofAda), replayed: true });
  expect(outcomeOf(await post(third, 'order-1', 'bob'))).toEqual({ id: idOf(ofBob), replayed: true });
  for (const [client, id] of [
    ['ada', idOf(ofAda)],
    ['bob', idOf(ofBob)],
  ] as const) {
    const { recorded } = await one.mutationStatus('order-1', client);
    expect(recorded?.outcome).toMatchObject({ kind: 'done', results: [{ id }] });
  }
  expect((await one.mutationStatus('order-1', 'eve')).status).toBe('UNKNOWN');
  await expect(post(one, 'order-1', 'ada', 'something else')).rejects.toMatchObject({ code: 'IDEMPOTENCY_MISMATCH' });
});

test('a retry also finds a mutation that was recorded without a client, as earlier versions did', async () => {
  const [one, other] = cluster.running;
  if (one === undefined || other === undefined) throw new Error('two nodes are needed');
  const before = await post(one, 'order-2', null);
  expect(outcomeOf(await post(other, 'order-2', 'ada'))).toEqual({ id: idOf(before), replayed: true });
  // A retry through a node that does not pass on the client's name.
  const since = await post(one, 'order-3', 'ada');
  expect(outcomeOf(await post(other, 'order-3', null))).toEqual({ id: idOf(since), replayed: true });
});

test('a refusal has the same details at every node, also for a retry', async () => {
  const create = { kind: 'create-entity', type: 'User', properties: { handle: 'twice', name: 'x' } } as const;
  const request = {
    command: { operations: [create, create] },
    idempotencyKey: 'twice',
    requestId: 'test',
    traceparent: null,
  };
  for (const node of cluster.running)
    await expect(node.mutate(request)).rejects.toMatchObject({
      code: 'CONFLICT',
      details: { field: 'handle', position: 1 },
    });
});

test('a UUID is the same key for all clients', async () => {
  const [one] = cluster.running;
  if (one === undefined) throw new Error('a node is needed');
  const key = v7();
  const first = await post(one, key, 'ada');
  expect(outcomeOf(await post(one, key, 'bob'))).toEqual({ id: idOf(first), replayed: true });
});
