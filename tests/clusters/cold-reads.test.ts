// Goal: a node also answers queries for data that it does not have in memory, even while the leader changes, and with large results.
// Method: three real nodes in one process, whose caches hold almost nothing of the graph.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { mutate, read } from '../support/graphs/graph-operations.ts';
import { InProcessCluster } from '../support/cluster/in-process-cluster.ts';
import { waitFor } from '../support/wait.ts';

const boundMs = 60_000;
const people = 1_200;
const peoplePerBatch = 200;
/** The length of each text. All people together are larger than a message may be (16 MiB). */
const textLength = 8_000;
const handOvers = 6;

let cluster: InProcessCluster;
const ids: EntityId[] = [];
beforeAll(async () => {
  cluster = await InProcessCluster.startSteady({ limits: { cacheBytesMax: 1024 * 1024 } });
  const leader = await cluster.leader();
  const text = 'x'.repeat(textLength);
  while (ids.length < people) {
    const operations = Array.from({ length: peoplePerBatch }, (_, nth) => {
      const properties = { handle: `person-${ids.length + nth}`, name: 'A person', first: text, second: text };
      return { kind: 'create-entity', type: 'User', properties } as const;
    });
    const { results } = await mutate(leader, operations);
    ids.push(...results.flatMap(({ id }) => id ?? []));
  }
  await waitFor('the database to have them', () => leader.databaseReport().behind === 0, boundMs);
});
afterAll(async () => {
  await cluster.close();
  expect(cluster.ends).toEqual([]);
});

async function found(node: InstafaceNode, wanted: readonly EntityId[]): Promise<number> {
  const { value } = await read(
    node,
    (session, misses) => {
      const missing = wanted.filter((id) => session.entity(id) === undefined);
      misses.keys.push(...missing.map((id) => ({ kind: 'entity', id }) as const));
      return wanted.length - missing.length;
    },
    { deadlineMs: 15_000 },
  );
  return value;
}

test('a follower can fetch more data than fits into one message', async () => {
  for (const node of await cluster.followers()) expect(await found(node, ids)).toBe(people);
});

test(`${handOvers} leadership transfers fail no read of data that is not cached`, async () => {
  let reads = 0;
  const over = new AbortController();
  const look = async (node: InstafaceNode, from: number): Promise<void> => {
    for (let position = from; !over.signal.aborted; position = (position + 7) % people) {
      expect(await found(node, ids.slice(position, position + 1))).toBe(1);
      reads += 1;
    }
  };
  const looking = Promise.all(cluster.running.map((node, nth) => look(node, nth)));
  try {
    for (let turn = 0; turn < handOvers; turn += 1) {
      const [next] = await cluster.followers();
      const before = reads;
      await (await cluster.leader()).transferLeadership(next?.nodeId as InstafaceNode['nodeId']);
      await Promise.race([looking, waitFor('reads to go on', () => reads > before + 20)]);
    }
  } finally {
    over.abort();
  }
  await looking;
});
