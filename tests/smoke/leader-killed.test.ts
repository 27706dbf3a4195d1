// Goal: the compiled program forms a cluster that survives its leader. Method: three processes, and the client of the package.
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { askUntilAnswered, startCluster } from '#tests/support/cluster/cluster-process.ts';

test('after the leader is killed, writes go on, a retry takes effect once, and the other nodes have everything', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const client = connect(cluster.urls);
  onTestFinished(() => client.close());
  const create = (handle: string) =>
    client.mutate('mutation ($input: CreateUserInput!) { createUser(input: $input) { commit { replayed } } }', {
      input: { handle, name: handle, idempotencyKey: handle },
    });
  await create('ada');

  const leader = await cluster.leader();
  await leader.kill();
  await create('bob');
  expect(await create('ada')).toEqual({ createUser: { commit: { replayed: true } } });

  const query = 'query @read(consistency: LINEARIZABLE) { users { nodes { handle } } }';
  for (const { url } of cluster.nodes.filter((node) => node !== leader))
    expect(await askUntilAnswered(url, query)).toEqual({ users: { nodes: [{ handle: 'bob' }, { handle: 'ada' }] } });
});
