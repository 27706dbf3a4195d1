import { setTimeout as pause } from 'node:timers/promises';
import { GraphError } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import type { MigrationProgress } from '#server/gateway/context/async-functions.ts';
import type { ClusterTarget } from './cluster-commands.ts';

const fields = '{ done total isComplete failures error }';
const startDocument = `mutation StartMigration($name: String!, $page: Int, $again: Boolean!) {
  progress: startMigration(name: $name, pageLength: $page, again: $again) ${fields}
}`;
const progressDocument = `query MigrationProgress($name: String!) { progress: migrationProgress(name: $name) ${fields} }`;
const pollMs = 500;
/** A failover can fail a page once or twice. */
const failuresMax = 3;

type Answer = { readonly progress: MigrationProgress | null };

/** Starts a data migration unless it has been started, and shows its progress until it ends. The cluster runs it, also without this command. */
export async function migrateCommand(
  name: string,
  { urls, json, page, again }: ClusterTarget & { readonly page?: number; readonly again: boolean },
): Promise<string> {
  const client = connectCommand(urls);
  let { progress } = await client.mutate<Answer>(startDocument, { name, page, again });
  for (let shown = -1; progress !== null; { progress } = await client.query<Answer>(progressDocument, { name })) {
    const { done, total, error } = progress;
    if (progress.isComplete) return json ? JSON.stringify({ name, done }) : `${name} is complete: ${done} entities`;
    if (progress.failures >= failuresMax)
      throw failure(
        'FUNCTION_FAILED',
        `${name} fails after ${done} of ${total} entities, and the cluster keeps trying: ${error}`,
      );
    if (done !== shown && !json) process.stderr.write(`${name}: ${done} of ${total}\n`);
    shown = done;
    await pause(pollMs);
  }
  throw failure('NOT_FOUND', `the job of ${name} was deleted`);
}

function failure(code: string, message: string): GraphError {
  return new GraphError([{ message, extensions: { code } }]);
}
