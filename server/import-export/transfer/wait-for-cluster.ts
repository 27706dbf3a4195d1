import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import { UsageError } from '#server/config/usage-error.ts';

const waitedMsMin = 2_000;
const pauseMsMin = 30_000;

let notedAtMs = -Infinity;

/**
 * For clients that try a request again for minutes: says why nothing happens, on the standard error. Several requests may wait at once for
 * the same reason, so there is at most one notice in half a minute.
 */
export function noteWaiting(reason: string, waitedMs: number): void {
  if (waitedMs < waitedMsMin || performance.now() - notedAtMs < pauseMsMin) return;
  notedAtMs = performance.now();
  // A progress bar may be on this line.
  const clearLine = process.stderr.isTTY ? '\r\u001B[K' : '';
  process.stderr.write(`${clearLine}No node answers yet, trying again (${reason}). --url gives other addresses.\n`);
}

/** A client for commands that go on when nodes answer again. */
export function retryingClient(urls: readonly string[], deadlineMs = 120_000): Client {
  return connectCommand(urls, { timeoutMs: 30_000, patienceMs: deadlineMs, onRetry: noteWaiting });
}

const pollMs = 25;
const usualBoundMs = 300_000;
/**
 * How many commits the database may be behind while an import goes on. The leader brings each value that it reads from the database up to date
 * with these commits. With thousands of them, that takes longer than the import.
 */
const commitsBehindMax = 100;

interface Answer {
  readonly cluster: { readonly database: { readonly materializedIndex: string } };
}

/** Waits until the database is near this commit. An import calls it before it sends more. */
export function untilDatabaseFollows(client: Client, commitIndex: number): Promise<void> {
  return untilMaterialized(client, commitIndex - commitsBehindMax);
}

/** Waits until a node reports that the database holds this commit. */
export async function untilMaterialized(client: Client, commitIndex: number, boundMs = usualBoundMs): Promise<void> {
  const end = performance.now() + boundMs;
  for (;;) {
    const { cluster } = await client.query<Answer>('{ cluster { database { materializedIndex } } }');
    if (Number(cluster.database.materializedIndex) >= commitIndex) return;
    if (performance.now() > end)
      throw new UsageError(
        `The cluster has acknowledged everything up to commit ${commitIndex}, but its database has only ${cluster.database.materializedIndex}. ` +
          '`instaface status` shows its state. When it follows again, repeat the command: an import continues.',
      );
    await pause(pollMs);
  }
}
