import { existsSync, statfsSync } from 'node:fs';
import { sizesOfDisk } from '#server/observability/disk-space.ts';
import { appFolder, home } from './places.ts';
import { messageOf, type Report } from './report.ts';
import { systemFilesOf } from './system-files.ts';
import { watchNode } from './trial.ts';
import { beginSwitch, finishSwitch, removeUndone, undoSwitch } from './version-switch.ts';

/** With less free space, the former node needs that of the new version. */
const freeBytesMin = 128 * 2 ** 20;

interface Waiting {
  readonly report: Report;
  readonly waitSeconds: number;
}

/** Undoes a switch, if one is unfinished, and reports how the former version fares. */
export async function rollBack(waiting: Waiting): Promise<void> {
  const { report } = waiting;
  const sinceMs = Date.now();
  const plan = await undoSwitch();
  if (plan === null) return;
  if (sizesOfDisk(statfsSync(home)).freeBytes < freeBytesMin) removeUndone();
  if (!existsSync(appFolder)) report.say('There is no former version, so nothing is installed.');
  else if (!plan.runsNode) report.say('The former version is installed again.');
  else if (!plan.wasNodeReady) report.say('The former version starts again, but it was not ready before either.');
  else {
    report.say('The former version starts again.');
    let problem = await problemOfInstalled(waiting, sinceMs);
    // The new version has stored something that the former one cannot read, such as a new value of an enum.
    if (problem?.includes('SCHEMA_CONTRADICTION') && existsSync(plan.undone)) {
      report.say(`${problem}\nThe former version refuses what the new one has stored. So the new one starts again.`);
      problem = await switchForward(plan.undone, waiting);
    }
    report.say(problem === null ? 'It is ready.' : `${problem}\nThis version fails too, so the app is down.`);
  }
  removeUndone();
}

/** Caddy keeps its former file, which may be all that was wrong. */
async function switchForward(folder: string, waiting: Waiting): Promise<string | null> {
  const sinceMs = Date.now();
  const version = { folder, files: systemFilesOf(folder, { hasProxy: false }) };
  await beginSwitch(version, { runsNode: true, wasNodeReady: true });
  finishSwitch();
  return problemOfInstalled(waiting, sinceMs);
}

/** Waits for the node of the installed version. Null: it is ready. */
export function problemOfInstalled({ report, waitSeconds }: Waiting, sinceMs: number): Promise<string | null> {
  const trial = { sinceMs, waitMs: 1_000 * waitSeconds, steadyMs: 0, mayLackLeader: false, report };
  return watchNode({ ...trial, settings: report.readSettings(appFolder) }).then(() => null, messageOf);
}
