import { randomUUID } from 'node:crypto';
import { askUntilAnswered } from '../cluster/cluster-process.ts';

/**
 * Writes operations as one mutation, and returns the ids of the created entities. Retries within a time limit if there
 * is no leader. Because of its key the mutation takes effect once.
 */
export async function writeBatch(
  url: string,
  operations: readonly object[],
  options: { readonly allowIncomplete?: true } = {},
): Promise<readonly string[]> {
  const { batch } = await askUntilAnswered<{ batch: { ids: readonly string[] } }>(
    url,
    'mutation Write($input: BatchInput!) { batch(input: $input) { ids } }',
    { input: { ...options, operations, idempotencyKey: randomUUID() } },
  );
  return batch.ids;
}
