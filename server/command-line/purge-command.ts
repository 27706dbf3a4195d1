import { connect, GraphError } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { ClusterTarget } from './cluster-commands.ts';
import { confirmByTyping } from './database-commands.ts';

const document = 'mutation Purge($type: String!, $first: Int!) { purgeType(type: $type, first: $first) { count } }';
const pageLengthMax = 256;

/** Deletes all stored data of a removed type, and returns the text to print. It ends, since nobody can add to such a type. */
export async function purgeCommand(
  type: string,
  { urls, json, yes }: ClusterTarget & { readonly yes: boolean },
): Promise<string> {
  if (!yes) {
    const loss = `All stored data of ${type} will be deleted.`;
    if (!process.stdin.isTTY) throw new UsageError(`${loss} To confirm that, add --yes.`);
    process.stderr.write(`${loss}\n`);
    if (!(await confirmByTyping('purge'))) return 'Nothing was changed.';
  }
  const client = connect(urls);
  let deleted = 0;
  let first = pageLengthMax;
  for (;;) {
    try {
      const { purgeType } = await client.mutate<{ purgeType: { count: number } }>(document, { type, first });
      if (purgeType.count === 0)
        return json ? JSON.stringify({ type, deleted }) : `${type}: ${deleted} deleted, none is left`;
      deleted += purgeType.count;
      first = Math.min(2 * first, pageLengthMax);
    } catch (error) {
      // Large entities may not fit into one commit together.
      if (!(error instanceof GraphError) || error.code !== 'TOO_LARGE' || first === 1) throw error;
      first = Math.ceil(first / 4);
    }
  }
}
