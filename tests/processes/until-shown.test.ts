// Goal: after `untilShown`, every live query has the client's last mutation, so an optimistic value never falls back. Method: three nodes, one with a
// gateway thread, and React without a browser. A throttle makes the live answer come after that of the mutation.
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { useLive } from '#server/client/react.ts';
import { useOptimisticValue } from '#server/client/testing/optimistic-value.ts';
import { runStrictly } from '#server/client/testing/run-strictly.ts';
import { startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';

const patienceMs = 45_000;
const soon = { timeout: patienceMs };
const ignored = { next() {}, error() {}, complete() {} };

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startSteadyCluster();
});
afterAll(() => cluster?.stop());

async function showName(handle: string, throttle: number, urls = cluster.urls) {
  const graph = connect(urls, { patienceMs });
  const save = (name: string) =>
    graph.mutate(`mutation { upsertUser(input: { handle: "${handle}", name: "${name}" }) { user { id } } }`);
  await save('0');
  const query = `query @live(throttle: ${throttle}) { user(handle: "${handle}") { name } }`;
  const renders: (string | undefined)[] = [];
  const { result, stop } = runStrictly(function useName() {
    const saved = useLive<{ user: { name: string } }>(graph, query).data?.user.name;
    const [name, setName] = useOptimisticValue(saved);
    if (name !== renders.at(-1)) renders.push(name);
    return { saved, setName };
  });
  onTestFinished(() => (stop(), graph.close()));
  await expect.poll(() => result().saved, soon).toBe('0');
  return { graph, save, result, renders };
}

test.each([0, 1])('an optimistic value does not flicker at node %i, beside streams that get no answer', async (nth) => {
  const { graph, save, result, renders } = await showName(`ada${nth}`, 100, cluster.urls.slice(nth));
  graph.watch({ query: '{ user(handle: "nobody") { id } }' }, ignored);
  graph.watch({ query: `{ user(handle: "ada${nth}") { id } }` }, ignored);
  graph.watch({ query: 'subscription { statusPosted { __typename } }' }, ignored);
  const names = Array.from({ length: 10 }, (_, index) => String(index + 1));
  for (const name of names) {
    const action = Promise.withResolvers<boolean>();
    result().setName(name, async () => {
      await save(name);
      action.resolve(await graph.untilShown(patienceMs));
    });
    expect([await action.promise, result().saved]).toEqual([true, name]);
  }
  expect(renders).toEqual(['0', ...names]);
});

test('gives up while the answer is held back, and succeeds at the next node when this one dies', async () => {
  const { graph, save, result } = await showName('bob', 60_000);
  await save('1');
  // After a stall, the client may have connected again, which brings a new answer.
  expect(await graph.untilShown(300)).toBe(result().saved === '1');
  const shown = graph.untilShown(patienceMs);
  await cluster.nodes[cluster.urls.indexOf(graph.connection.origin)]?.kill();
  expect([await shown, result().saved]).toEqual([true, '1']);
});
