/**
 * Replaces the installed version in a way that can be undone at any moment, also by another process. The folder `switch` holds all that this needs:
 *
 *     plan.json   the system files that change, and which services are to run
 *     files/      the former content of those files
 *     next/       the new version, until it becomes `app`
 *     former/     the former version, once it is no longer `app`
 *
 * The folder appears and disappears by one rename. While it exists, the switch is unfinished, and whoever gets the lock next undoes it.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncFolderNow } from '#consensus/storage/disk.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { appFolder, home, switchFolder, trashFolder, undoneFolder } from './places.ts';
import { attempt, run } from './programs.ts';
import { changesIn, contentOf, isOfProxy, replaceFile, restoreFile, type SystemFiles } from './system-files.ts';
import {
  backupUnit,
  forgetFailures,
  journalOf,
  nodeUnit,
  proxyUnit,
  reloadUnits,
  start,
  stateOf,
  stop,
} from './systemd.ts';

export interface Version {
  /** It is moved. */
  readonly folder: string;
  readonly files: SystemFiles;
}

/** Another release may have to read this, so fields can only be added. */
interface Plan {
  readonly paths: readonly string[];
  readonly runsNode: boolean;
  readonly wasNodeReady: boolean;
  readonly wasProxyRunning: boolean;
}

const next = join(switchFolder, 'next');
const former = join(switchFolder, 'former');

/** Installs and starts a version. `finishSwitch` or `undoSwitch` must follow, also if this rejects. */
export async function beginSwitch(version: Version, node: Pick<Plan, 'runsNode' | 'wasNodeReady'>): Promise<void> {
  const sinceMs = Date.now();
  const failure = async (unit: string, what: string) => new UsageError(`${await journalOf(unit, sinceMs)}\n${what}`);
  const changes = changesIn(version.files);
  const paths = [...changes.keys()];
  await writePlan(version.folder, { paths, ...node, wasProxyRunning: (await stateOf(proxyUnit)).isRunning });
  for (const [path, content] of changes) replaceFile(path, content);
  await reloadUnits();
  // These two can fail while the former node still serves.
  if (!(await stateOf(nodeUnit)).isLoaded) throw await failure(nodeUnit, 'systemd refuses instaface.service.');
  if (paths.some(isOfProxy) && !(await start(proxyUnit, 'restart')))
    throw await failure(proxyUnit, 'Caddy does not start with the new Caddyfile.');
  // A running node loads parts of its package later, so it stops first.
  await stop(nodeUnit, backupUnit);
  await forgetFailures(backupUnit);
  if (existsSync(appFolder)) renameSync(appFolder, former);
  renameSync(next, appFolder);
  if (node.runsNode && !(await start(nodeUnit))) throw await failure(nodeUnit, 'systemd cannot start the node.');
}

async function writePlan(release: string, plan: Plan): Promise<void> {
  rmSync(trashFolder, { recursive: true, force: true });
  // What is left of it after a crash is trash.
  const draft = trashFolder;
  mkdirSync(join(draft, 'files'), { recursive: true });
  writeFileSync(join(draft, 'plan.json'), JSON.stringify(plan));
  for (const path of plan.paths) {
    const content = contentOf(path);
    if (content !== null) writeFileSync(copyOf(path, { folder: draft }), content);
  }
  renameSync(release, join(draft, 'next'));
  // The release too must survive a loss of power.
  await run('sync', '--file-system', home);
  renameSync(draft, switchFolder);
  syncFolderNow(home);
}

/** `keptAs`: the folder in which `formerVersionIn` finds the former version. Without it, that version is removed. */
export function finishSwitch(keptAs: string = trashFolder): void {
  renameSync(switchFolder, keptAs);
  syncFolderNow(home);
  rmSync(trashFolder, { recursive: true, force: true });
}

/** Null if the switch was the first on this server. */
export function formerVersionIn(kept: string): Version | null {
  const folder = join(kept, 'former');
  const files = new Map(planIn(kept).paths.map((path) => [path, contentOf(copyOf(path, { folder: kept }))]));
  return existsSync(folder) ? { folder, files } : null;
}

/** Starts the former version, if a switch is unfinished. Each step can be repeated. `undone`: the folder that the new version has moved to. */
export async function undoSwitch(): Promise<(Plan & { readonly undone: string }) | null> {
  if (!existsSync(switchFolder)) return null;
  const plan = planIn(switchFolder);
  const { paths, runsNode, wasProxyRunning } = plan;
  for (const path of paths) restoreFile(path, { copy: copyOf(path, { folder: switchFolder }) });
  // On a full disk this may fail, and the former version is still better than none.
  await attempt('systemctl', ['daemon-reload']);
  if (existsSync(former) || !existsSync(next)) {
    await attempt('systemctl', ['stop', nodeUnit]);
    await attempt('systemctl', ['stop', backupUnit]);
    if (!existsSync(next)) renameSync(appFolder, next);
    if (existsSync(former)) renameSync(former, appFolder);
  }
  if (paths.some(isOfProxy)) await (wasProxyRunning ? start(proxyUnit, 'restart') : stop(proxyUnit));
  if (runsNode && existsSync(appFolder)) await start(nodeUnit);
  removeUndone();
  finishSwitch(undoneFolder);
  return { ...plan, undone: join(undoneFolder, 'next') };
}

export function removeUndone(): void {
  rmSync(undoneFolder, { recursive: true, force: true });
}

function planIn(folder: string): Plan {
  return JSON.parse(readFileSync(join(folder, 'plan.json'), 'utf8'));
}

function copyOf(path: string, { folder }: { readonly folder: string }): string {
  return join(folder, 'files', encodeURIComponent(path));
}
