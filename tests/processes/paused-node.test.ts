// Goal: a mutation is answered even if its node is paused while the client waits, as when the machine moves to another host.
// Method: a follower of a real cluster is stopped for longer than the deadline of its mutations, then goes on. A leader would be replaced, and
// its process ended if it kept the next leader from the SQLite file.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { elapse } from '#tests/support/elapse.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';

const deadlineMs = 3_000;
const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { id } } }';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startSteadyCluster({ env: { INSTAFACE_MUTATION_DEADLINE_MS: `${deadlineMs}` } });
});
afterAll(() => cluster?.stop());

test('mutations under way at a follower that is paused are answered', async () => {
  const leader = await cluster.leader();
  const [follower] = await cluster.followers();
  const author = await createAuthor(leader.url);
  const url = follower?.url ?? '';
  const answers = Array.from({ length: 40 }, (_, nth) => ask(url, post, { input: { author, text: `${nth}` } }));
  // Some of the mutations have come back by now, others are on their way.
  await Promise.race(answers);
  follower?.signal('SIGSTOP');
  await elapse(deadlineMs + 1_000);
  follower?.signal('SIGCONT');
  for (const { errors } of await Promise.all(answers)) expect(errors).toBeUndefined();
});
