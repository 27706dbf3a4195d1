// Goal: a leader that does not know the rules refuses mutations that need them. Method: one of three real nodes is restarted with rules.
import { expect, onTestFinished, test } from 'vitest';
import { clubSchema } from '#server/gateway/testing/club-schema.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { gatewayOf } from '#tests/support/cluster/gateway-of-node.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { waitFor } from '#tests/support/wait.ts';

const boundMs = 180_000;
const { declarations } = clubSchema;

async function started(declarationsOf: (node: string) => Declarations): Promise<InProcessCluster> {
  const cluster = await InProcessCluster.startSteady({ declarations: declarationsOf });
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  return cluster;
}

test('a leader without the rules refuses mutations that need them', async () => {
  const { rules: _, ...withoutRules } = declarations;
  const restarted = new Set<string>();
  const cluster = await started((id) => (restarted.has(id) ? declarations : withoutRules));
  const leader = await cluster.leader();
  const follower = cluster.ids.find((id) => id !== leader.nodeId) ?? '';
  await cluster.stopNode(follower);
  restarted.add(follower);
  const node = await cluster.startNode(follower);
  await waitFor(`${follower} to be ready`, () => node.health().ready, boundMs);
  const execute = gatewayOf(node, clubSchema);
  const create = 'mutation { createPerson(input: { login: "ada" }) { person { login } } }';
  const { errors = [] } = await execute('ada', create);
  expect(errors.map(({ extensions }) => extensions['code'])).toEqual(['SCHEMA_DIFFERS']);
  expect(await execute(undefined, create)).toMatchObject({ data: { createPerson: { person: { login: 'ada' } } } });
});
