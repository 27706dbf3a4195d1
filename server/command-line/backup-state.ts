/** What `status` and `doctor` say of the last backup. */
import * as is from '#consensus/collections/checks.ts';
import { healthAt } from '#server/client/node-health.ts';
import type { BackupState } from '#server/cluster/node-service.ts';
import { duration } from './text-table.ts';

const answerMsMax = 3_000;
/** A day, and some time to make the next backup. The alert has the same bound. */
const ageSecondsMax = 26 * 3_600;

const isState = is.orNull(
  is.fields({ index: is.count, ageSeconds: is.count, logs: is.listOf(is.string), archives: is.listOf(is.string) }),
);

/** The last backup, from the first of these nodes that tells. Null: it knows of none. Undefined: no node tells. */
export async function backupStateAt(urls: readonly string[]): Promise<BackupState | null | undefined> {
  for (const url of urls) {
    const state = (await healthAt(url, answerMsMax))?.['backup'];
    if (isState(state)) return state;
  }
  return undefined;
}

/** `advice` is null if nothing needs to be done. */
export function describeBackup(state: BackupState | null): {
  readonly message: string;
  readonly advice: string | null;
} {
  if (state === null) return { message: 'none is known', advice: 'make one every day with `instaface backup`' };
  const { ageSeconds, archives, index, logs } = state;
  const made = `${duration(ageSeconds)} old, up to commit ${index}`;
  if (logs.length + archives.length === 0)
    return {
      message: `${made}; NO LOG OR ARCHIVE reaches back to it, so later mutations would be lost with the database`,
      advice: 'make a backup, and leave the archive on and large enough (INSTAFACE_ARCHIVE_BYTES_MAX)',
    };
  const kept = archives.length > 0 ? `the archive of ${archives.join(', ')}` : `only the log of ${logs.join(', ')}`;
  return {
    message: `${made}; ${kept} reaches back to it`,
    advice: ageSeconds > ageSecondsMax ? 'make a backup every day' : null,
  };
}
