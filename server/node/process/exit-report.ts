import { folderRefusal } from '../folder-lock.ts';
import { sendToUp } from './message-to-up.ts';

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

/** Sends the last message, if there is a parent process. Resolves when it is sent, which is at once unless the channel is full. */
export async function sendExitReport(error: unknown, folder?: string): Promise<void> {
  if (!process.connected) return;
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const explained = folder === undefined ? error : folderRefusal(error, folder);
  const message = explained instanceof Error ? explained.message : String(explained);
  const isOwnCode = typeof code === 'string' && !message.startsWith(code);
  const exitReport = {
    error: isOwnCode ? `${code}: ${message}` : message,
    isLasting: lastingCodes.has(code),
  };
  await sendToUp({ exitReport });
}
