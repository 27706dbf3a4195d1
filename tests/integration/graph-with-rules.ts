import { onTestFinished } from 'vitest';
import type { StartOptions } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { withIntentions } from '#tests/support/intentions.ts';

const person =
  'type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }';

const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
const operationsPerBatch = 250;

/** A node in the process of the test, with the type `Person` and these others. Their escalations are accepted. */
export async function startWithRules(types: string, options: Pick<StartOptions, 'data' | 'env' | 'log'> = {}) {
  const storage = options.data === undefined ? { memory: true } : { data: options.data };
  const graph = await startPatiently({
    ...storage,
    env: options.env,
    log: options.log,
    social: false,
    schema: withIntentions(`${person} ${types}`, { social: false }),
  });
  onTestFinished(() => graph.stop());
  const write = async (...operations: readonly object[]): Promise<readonly string[]> =>
    (await graph.mutate<{ batch: { ids: string[] } }>(batch, { operations })).batch.ids;
  return {
    graph,
    write,
    people: (...names: readonly string[]) => write(...names.map((name) => ({ createPerson: { name } }))),
    writeMany: async (length: number, operation: (nth: number) => object): Promise<readonly string[]> => {
      const operations = Array.from({ length }, (_, nth) => operation(nth));
      const ids: string[] = [];
      while (operations.length > 0) ids.push(...(await write(...operations.splice(0, operationsPerBatch))));
      return ids;
    },
    /** The code of the error, or `done`. */
    tryAs: async (subject: string, ...operations: readonly object[]): Promise<unknown> =>
      (await graph.execute(batch, { operations }, { subject })).errors?.[0]?.extensions?.['code'] ?? 'done',
    /** The changes from the first commit on, as `KIND id`, up to that of the entity `last`. */
    replay: async (subject: string | null, field: string, last: string | undefined): Promise<readonly string[]> => {
      const id = field.startsWith('associations') ? 'to' : 'entityId';
      const text = `subscription { change: ${field.replace(')', ', fromCommit: "1")')} { kind id: ${id} } }`;
      const heard: string[] = [];
      for await (const { change } of graph.as(subject).live<{ change: { kind: string; id: string } }>(text)) {
        if (change.id === last) break;
        heard.push(`${change.kind} ${change.id}`);
      }
      return heard;
    },
  };
}
