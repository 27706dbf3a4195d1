import { folderRefusal } from '../folder-lock.ts';

/** Errors that only a person can fix. All others may be temporary: a port that is still taken, an unreachable Redis, a failing disk. */
const lastingCodes: ReadonlySet<unknown> = new Set([
  'BAD_CONFIG',
  'SCHEMA_CONTRADICTION',
  'REDIS_REFUSED',
  'FOLDER_IN_USE',
  'FOLDER_REFUSED',
  'WRONG_NODE_ID',
  'WRONG_CLUSTER',
  'WRONG_MEMBERS',
  'IDENTITY_MISSING',
  'IDENTITY_TOO_NEW',
]);

/**
 * The last message of a node that ends because of an error, sent over the channel to the process that started it. The node's log may be on
 * a full disk, and the supervisor must know whether a restart can help.
 */
export interface ExitReport {
  /** Code and message; if the disk is the reason, also what to do. */
  readonly error: string;
  /** The next start would fail in the same way. */
  readonly isLasting: boolean;
}

/** Sends the last message, if there is a parent process. Resolves when it is sent, which is at once unless the channel is full. */
export async function sendExitReport(error: unknown, folder?: string): Promise<void> {
  if (!process.connected) return;
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const explained = folder === undefined ? error : folderRefusal(error, folder);
  const message = explained instanceof Error ? explained.message : String(explained);
  const isOwnCode = typeof code === 'string' && !message.startsWith(code);
  const exitReport: ExitReport = {
    error: isOwnCode ? `${code}: ${message}` : message,
    isLasting: lastingCodes.has(code),
  };
  await new Promise<void>((resolve) => {
    // An error means that the parent process is gone.
    process.send?.({ exitReport }, undefined, undefined, () => resolve());
  });
}

/** Returns null if the message is of another kind. */
export function readExitReport(message: unknown): ExitReport | null {
  if (typeof message !== 'object' || message === null || !('exitReport' in message)) return null;
  const { error, isLasting } = message.exitReport as Partial<ExitReport>;
  return typeof error === 'string' && typeof isLasting === 'boolean' ? { error, isLasting } : null;
}
