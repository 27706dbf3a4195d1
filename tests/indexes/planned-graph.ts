import type { Graph } from '#server/embedded/start.ts';
import type { PlanOfList } from '#schema/response-report.ts';
import { waitFor } from '#tests/support/wait.ts';

const batchLength = 200;

/** Returns the ids of what the operations have created. */
export async function createIn(
  graph: Graph,
  count: number,
  operationOf: (nth: number) => object,
): Promise<readonly string[]> {
  const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const [all, ids] = [Array.from({ length: count }, (_, nth) => operationOf(nth)), new Array<string>()];
  while (all.length > 0) {
    const operations = all.splice(0, batchLength);
    ids.push(...(await graph.mutate<{ batch: { ids: string[] } }>(batch, { operations })).batch.ids);
  }
  return ids;
}

export async function untilWhole(graph: Graph): Promise<void> {
  const metrics = async () => (await fetch(`${graph.url}/metrics`)).text();
  await waitFor('a whole cache', async () => /^instaface_cache_whole\S* 1$/m.test(await metrics()));
}

interface Answer {
  readonly data: object;
  readonly extensions: { readonly instaface: { readonly plans: readonly PlanOfList[]; readonly cacheHits: number } };
}

/** Ada's answer, and the plan of its first list. */
export async function askWithPlan(graph: Graph, field: string) {
  const response = await fetch(`${graph.url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: 'Bearer as:ada' },
    body: JSON.stringify({ query: `{ ${field} }`, extensions: { instaface: { plans: true } } }),
  });
  const { data, extensions }: Answer = JSON.parse(await response.text());
  const { plans, cacheHits } = extensions.instaface;
  const [plan] = plans;
  const found = JSON.stringify(data).match(/"id"/g)?.length;
  return {
    data,
    found,
    cacheHits,
    sources: plan?.sources.map(({ detail }) => detail),
    steps: plan?.steps,
    rules: plan?.rules,
  };
}
