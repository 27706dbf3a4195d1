/** `deploy`: packs a release, and has one server after the other install it. If one fails, those before it return to their former version. */
import { randomBytes } from 'node:crypto';
import { closeSync, mkdtempSync, openSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '#server/config/usage-error.ts';
import { handleStopSignals } from '#server/node/process/stop-signals.ts';
import { exitOf } from './programs.ts';
import { packRelease } from './release.ts';
import { installScript, keptScript, type Deployment } from './remote-scripts.ts';

/** The exit code of ssh itself, as opposed to that of the remote command. */
const sshFailed = 255;
/** A shell adds this to the number of the signal that has ended a program. */
const signalCodesStart = 128;

export interface DeployOptions {
  /** The folder of the app. */
  readonly folder: string;
  /** As ssh takes them, such as `root@app.example.org`. */
  readonly servers: readonly string[];
  /** How long a node may take to become ready. */
  readonly waitSeconds: number;
}

/** Rejects with UsageError. The servers print their own messages. */
export async function deploy({ folder, servers: named, waitSeconds }: DeployOptions): Promise<void> {
  const servers = [...new Set(named)];
  const scratch = mkdtempSync(join(tmpdir(), 'instaface-deploy-'));
  // It holds the secrets.
  process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
  const stop = new AbortController();
  handleStopSignals({ onStop: () => stop.abort(), onInsist: () => process.exit(1) });
  const { signal } = stop;
  const deployment = { id: randomBytes(6).toString('hex'), waitSeconds, hasOtherServers: servers.length > 1 };
  let archive: string;
  try {
    archive = await packRelease({ folder, scratch, signal });
    // Otherwise a wrong name would restart the nodes before it twice.
    for (const server of servers.slice(1))
      if ((await ssh(server, 'true', { signal })) !== 0) throw new UsageError(`${server} cannot be reached.`);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    throw new UsageError(
      `${signal.aborted ? 'The deployment was interrupted.' : error.message}\nNo server was changed.`,
    );
  }
  await installOnAll(servers, deployment, { archive, signal });
}

async function installOnAll(
  servers: readonly string[],
  deployment: Deployment,
  upload: { readonly archive: string; readonly signal: AbortSignal },
): Promise<void> {
  const script = installScript(deployment, statSync(upload.archive).size);
  for (const [nth, server] of servers.entries()) {
    process.stdout.write(`Deploying to ${server}.\n`);
    const code = upload.signal.aborted ? null : await ssh(server, script, upload);
    if (code === 0) continue;
    const isCut = upload.signal.aborted || code === null || code > signalCodesStart;
    const cause = isCut
      ? `${causeOfCut(server, code, upload.signal)} Unless the new version has passed its trial there, the server returns to the former one by itself.`
      : `The deployment has failed on ${server}.`;
    // A server whose connection was cut may have finished.
    const reverted = deployment.hasOtherServers ? servers.slice(0, isCut ? nth + 1 : nth).toReversed() : [];
    const failed = await onEach(reverted, keptScript('revert', deployment), 'Returning to the former version on');
    const rest = failed.length > 0 ? `\nThe new version may still run on ${failed.join(', ')}: deploy again.` : '';
    throw new UsageError(cause + rest);
  }
  if (!deployment.hasOtherServers) return;
  const failed = await onEach(servers, keptScript('finish', deployment), 'Finishing on');
  if (failed.length > 0)
    throw new UsageError(`All servers have the new version, but ${failed.join(', ')} did not report a ready node.`);
}

function causeOfCut(server: string, code: number | null, signal: AbortSignal): string {
  if (signal.aborted) return `The deployment was interrupted at ${server}.`;
  return code === null || code === sshFailed
    ? `The connection to ${server} has failed.`
    : `The installer on ${server} was killed, perhaps for lack of memory.`;
}

/** Returns the servers on which the script has failed. */
async function onEach(servers: readonly string[], script: string, heading: string): Promise<readonly string[]> {
  const failed: string[] = [];
  for (const server of servers) {
    process.stdout.write(`${heading} ${server}.\n`);
    if ((await ssh(server, script, {})) !== 0) failed.push(server);
  }
  return failed;
}

async function ssh(
  server: string,
  script: string,
  { archive, signal }: { readonly archive?: string; readonly signal?: AbortSignal },
): Promise<number | null> {
  const input = archive === undefined ? 'ignore' : openSync(archive, 'r');
  try {
    return await exitOf('ssh', ['-C', server, script], { stdio: [input, 'inherit', 'inherit'], signal });
  } finally {
    if (input !== 'ignore') closeSync(input);
  }
}
