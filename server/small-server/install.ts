/** The steps of a deployment on a server. They run as root, with the lock. Each resolves to whether it has succeeded, and has reported why not. */
import { closeSync, existsSync, openSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { textSettings } from '#server/config/config-source.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { findFallback } from '#server/gateway/pages/fallback-page.ts';
import { appFolder, home, keptFolder, nodeOfRelease, programOfRelease, sentFolder } from './places.ts';
import { prepareServer } from './prepare-server.ts';
import { attempt } from './programs.ts';
import type { Deployment } from './remote-scripts.ts';
import { messageOf, type Report } from './report.ts';
import { problemOfInstalled, rollBack } from './roll-back.ts';
import { startRollbackService } from './rollback-service.ts';
import { hasPeers, nodeUrlOf, operatorTokenOf, type Settings } from './settings.ts';
import { systemFilesOf } from './system-files.ts';
import { backupUnit, nodeUnit, proxyUnit, stateOf, stop } from './systemd.ts';
import { checkServices, steadyMs, watchNode, whatWorks, type Working } from './trial.ts';
import { beginSwitch, finishSwitch, formerVersionIn, type Version } from './version-switch.ts';

export interface Step extends Deployment {
  readonly report: Report;
}

/** Checks the release that was sent, and switches to it. */
export async function install(step: Step): Promise<boolean> {
  const { id, report } = step;
  const release = sentFolder(id);
  let checked: { readonly version: Version; readonly working: Working };
  try {
    await startRollbackService();
    await rollBack(step);
    await prepareServer(release);
    const [former, settings] = [report.readSettings(appFolder), report.readSettings(release)];
    const problems = [...settings.doubts, ...settings.faults];
    if (problems.length > 0) throw new UsageError(problems.map((problem) => `${problem}.`).join('\n'));
    await checkPages(former, settings);
    const working = await whatWorks(former);
    const hasProxy = (await stateOf(proxyUnit)).isWanted;
    // The checks need its memory. The rollback service starts it again.
    await stop(backupUnit);
    await checkRelease(release, { running: working.node ? former : null, report });
    if (hasProxy) await checkCaddyfile(release);
    checked = { version: { folder: release, files: systemFilesOf(release, { hasProxy }) }, working };
  } catch (error) {
    report.say(`${messageOf(error)}\nThe installed version was not changed.`);
    return false;
  }
  removeLeftovers();
  return switchTo(checked.version, checked.working, step);
}

/** Returns to the version before this deployment, since another server has failed. */
export async function revert(step: Step): Promise<boolean> {
  await startRollbackService();
  await rollBack(step);
  const version = formerVersionIn(keptFolder(step.id));
  if (version === null) step.report.say('There is no former version, so the new one stays.');
  const working = await whatWorks(step.report.readSettings(appFolder));
  const isDone = version === null || (await switchTo(version, working, { ...step, hasOtherServers: false }));
  removeLeftovers();
  return isDone;
}

/** Removes the former version, since all servers have the new one. A node that had no leader must have one by now. */
export async function finish({ report, waitSeconds }: Step): Promise<boolean> {
  removeLeftovers();
  if (!(await stateOf(nodeUnit)).isWanted) return true;
  const problem = await problemOfInstalled({ report, waitSeconds }, Date.now());
  if (problem !== null) report.say(problem);
  return problem === null;
}

/** A build can succeed without writing a page. The node would be ready all the same, and answer visitors with status 503. */
async function checkPages(former: Settings, settings: Settings): Promise<void> {
  const lacksPage = async ({ folder, variables }: Settings): Promise<boolean> => {
    const pages = variables[textSettings.pages];
    return !!pages && (await findFallback(resolve(folder, pages), { path: '/', isRoute: true })) === null;
  };
  if ((await lacksPage(settings)) && !(await lacksPage(former)))
    throw new UsageError(
      `${settings.variables[textSettings.pages]} has no index.html: check \`npm run build\` and ${textSettings.pages}.`,
    );
}

/** `running`: the settings of the node that serves, if one does. */
async function checkRelease(
  release: string,
  { running, report }: { readonly running: Settings | null; readonly report: Report },
): Promise<void> {
  // The new version may have other tokens than the running one.
  const token = running && operatorTokenOf(running);
  const env = { ...process.env, ...(token !== null && { INSTAFACE_TOKEN: token }) };
  const command = (...words: string[]) =>
    attempt(join(release, nodeOfRelease), [programOfRelease, 'command', ...words], { cwd: release, env });
  const check = await command('check', ...(running === null ? [] : ['--url', nodeUrlOf(running)]));
  if (!check.isOk) throw new UsageError(`${check.output}\n\`instaface check\` refuses the new version.`);
  report.say(check.output);
  const doctor = await command('doctor');
  if (!doctor.isOk && running !== null)
    throw new UsageError(`${doctor.output}\n\`instaface doctor\` refuses the new version.`);
  report.say(doctor.output);
  // A server that is being set up may still lack its own settings, or its database.
  if (!doctor.isOk) report.say('Attention: `instaface doctor` has found a problem. The node may not start.');
}

async function checkCaddyfile(release: string): Promise<void> {
  const file = join(release, 'small-server/Caddyfile');
  if (!existsSync(file)) return;
  // As root, Caddy would create log files that its service cannot write.
  const words = ['-u', 'caddy', '--', 'caddy', 'validate', '--adapter', 'caddyfile', '--config', '-'];
  const input = openSync(file, 'r');
  const { isOk, output } = await attempt('runuser', words, { cwd: '/', stdio: [input, 'pipe', 'pipe'] });
  closeSync(input);
  if (!isOk) throw new UsageError(`${output}\nCaddy refuses small-server/Caddyfile.`);
}

async function switchTo(version: Version, working: Working, step: Step): Promise<boolean> {
  const { report } = step;
  const runsNode = (await stateOf(nodeUnit)).isWanted;
  try {
    const sinceMs = Date.now();
    await beginSwitch(version, { runsNode, wasNodeReady: working.node });
    const settings = report.readSettings(appFolder);
    // If most nodes are down, the first one that is repaired cannot become ready.
    const mayLackLeader = !working.node && hasPeers(settings);
    const trial = { settings, sinceMs, waitMs: 1_000 * step.waitSeconds, steadyMs, mayLackLeader, report };
    const outcome = runsNode ? await watchNode({ ...trial, cluster: working.cluster }) : 'disabled';
    if (outcome !== 'leaderless') await checkServices(working, trial);
    finishSwitch(step.hasOtherServers ? keptFolder(step.id) : undefined);
    report.say(endings[outcome]);
    return true;
  } catch (error) {
    report.say(messageOf(error));
  }
  await rollBack(step);
  return false;
}

const endings = {
  ready: 'The node is ready.',
  leaderless: 'The node runs, but it is not ready: it waits for the other nodes.',
  disabled: 'The app is installed. Its service is not enabled.',
};

/** The scripts of 0.8.0 leave `next` and `old`. */
function removeLeftovers(): void {
  for (const name of readdirSync(home).filter((each) => /^(kept-\w+|next|old)$/.test(each)))
    rmSync(join(home, name), { recursive: true, force: true });
}
