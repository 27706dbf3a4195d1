// Goal: a node answers no read under a schema that it will refuse, and the others go on. Method: three real nodes in one process, whose
// database lags behind the only value that the change would lose.
import { expect, onTestFinished, test } from 'vitest';
import type { Declarations } from '#server/graph/declarations.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { ChangingCluster } from '#tests/support/cluster/changing-cluster.ts';
import { mutate, read } from '#tests/support/graphs/graph-operations.ts';
import { waitFor } from '#tests/support/wait.ts';

const boundMs = 60_000;

function schemaWith(flag: string, more = ''): Declarations {
  const text = `type Note @entity @deny(read: ["everybody"], where: { ${flag}: { eq: true } }) @access(read: ["everybody"]) { ${flag}: Boolean @index }`;
  return readNodeSchema({ social: false }, text + more).declarations;
}

const note = (properties = {}) => ({ kind: 'create-entity', type: 'Note', properties }) as const;

test('a follower waits for the database, reads all pages, and ends', async () => {
  const lag = { isOn: false, ...Promise.withResolvers<void>() };
  const wrapStore = (store: GraphStore): GraphStore => {
    const materialize = store.materialize.bind(store);
    const later: typeof materialize = (write) =>
      lag.isOn ? lag.promise.then(() => materialize(write)) : materialize(write);
    return Object.assign(store, { materialize: later });
  };
  const changing = await ChangingCluster.start(schemaWith('isHidden'), { wrapStore });
  onTestFinished(() => lag.resolve());
  const { cluster } = changing;
  const leader = await cluster.leader();
  await mutate(leader, [note()]);
  lag.isOn = true;
  await mutate(leader, [note({ isHidden: true }), ...Array.from({ length: 600 }, () => note())]);
  const id = cluster.ids.find((each) => each !== leader.nodeId) ?? '';

  const node = await changing.restartOne(id, schemaWith('isSecret'));
  await expect(read(node, () => 'answered')).rejects.toMatchObject({ code: 'DATABASE_BEHIND' });
  expect(node.health().reasons).toContain('the schema is being compared with the stored data');
  lag.resolve();
  const refusal = await waitFor('the refusal', () => cluster.ends.pop() ?? null, boundMs);
  expect(refusal.message).toContain('Note.isHidden');
  await mutate(leader, [note()]);
  await changing.restartWith(schemaWith('isHidden'), [id]);
});

test('during a rolling change, a node starts again with the former schema', async () => {
  const [former, next] = [
    schemaWith('isHidden'),
    schemaWith('isSecret', 'extend schema @abandon(data: "Note.isHidden")'),
  ];
  const changing = await ChangingCluster.start(former);
  const { cluster } = changing;
  await mutate(await cluster.leader(), [note({ isHidden: true })]);
  await changing.restartWith(next, ['n1', 'n2']);
  await cluster.stopNode('n3');
  await mutate(await cluster.leader(), [note({ isSecret: true })]);
  await changing.restartWith(former, ['n3']);

  const leader = await changing.restartWith(next, ['n3']);
  await waitFor('the change to end', () => leader.storedSchema()?.ruleInputs?.running.length === 1, boundMs);
  await changing.restartOne('n3', former);
  expect((await waitFor('the refusal', () => cluster.ends.pop() ?? null, boundMs)).message).toContain('Note.isSecret');
});
