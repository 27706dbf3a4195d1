// Goal: with two of three nodes down, no client gets a wrong answer. Method: kill two nodes, then write and read on the
// third.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, askUntilAnswered, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const create =
  'mutation Create($input: CreateUserInput!) { createUser(input: $input) { user { id } commit { index } } }';
const read = 'query Read($handle: String!) @read(consistency: LOCAL) { user(handle: $handle) { id name } }';
const answerBoundMs = 2_000;

interface Created {
  readonly createUser: { readonly user: { readonly id: string } } | null;
}

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(async () => {
  await cluster.stop();
});

test(
  'mutations fail in time and with the right code, and reads continue and report how stale they are',
  { timeout: 120_000 },
  async () => {
    const survivor = await cluster.leader();
    await askUntilAnswered<Created>(survivor.url, create, {
      input: { handle: 'kept', name: 'Kept', idempotencyKey: 'kept' },
    });
    await askUntilAnswered(survivor.url, read, { handle: 'kept' });
    const others = cluster.nodes.filter((node) => node !== survivor);
    await Promise.all(others.map((node) => node.kill()));

    // Until the old leader notices the loss of its quorum it appends the mutation, so the outcome is unknown.
    const codes: unknown[] = [];
    const created: unknown[] = [];
    await waitFor(
      'the node to notice that it has no quorum',
      async () => {
        const startedAtMs = performance.now();
        const idempotencyKey = `quorum:${codes.length}`;
        const { data, errors } = await ask<Created>(survivor.url, create, {
          input: { handle: `lost.${codes.length}`, name: 'Lost', idempotencyKey },
        });
        if (data?.createUser) created.push(data.createUser);
        expect(performance.now() - startedAtMs).toBeLessThan(answerBoundMs + 500);
        const [error] = errors ?? [];
        const code = error?.extensions?.['code'];
        expect(['NO_QUORUM', 'OUTCOME_UNKNOWN']).toContain(code);
        if (code === 'OUTCOME_UNKNOWN') expect(error?.extensions?.['idempotencyKey']).toBe(idempotencyKey);
        codes.push(code);
        return code === 'NO_QUORUM';
      },
      20_000,
    );
    expect(created).toEqual([]);

    const answer = await ask<{ user: { name: string } | null }>(survivor.url, read, { handle: 'kept' });
    expect(answer.errors).toBeUndefined();
    expect(answer.data?.user?.name).toBe('Kept');
    expect(Number(answer.extensions?.instaface?.['leaderHeardMs'])).toBeGreaterThan(0);
    const strict = await ask(survivor.url, read.replace('LOCAL', 'LINEARIZABLE'), { handle: 'kept' });
    expect(['NO_LEADER', 'NO_QUORUM']).toContain(strict.errors?.[0]?.extensions?.['code']);

    for (const node of others) node.start();
    await cluster.waitUntilReady();
    // The outcome is known again: repeating the mutation with the same key gives one final answer.
    for (const nth of codes.keys()) {
      const input = { handle: `lost.${nth}`, name: 'Lost', idempotencyKey: `quorum:${nth}` };
      const { createUser } = await askUntilAnswered<Created>(survivor.url, create, { input });
      expect(createUser?.user.id).toEqual(expect.any(String));
    }
  },
);
