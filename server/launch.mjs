// Runs one of the project's programs, on any machine that has Node 20 or newer and npm: installs what the lockfile names if that
// is missing or stale, goes on with the `node` that the installed packages bring, and compiles what has changed (server/build).
//
//   node server/launch.mjs <program> [arguments]
//
// Plain JavaScript that imports nothing of the project, since on a fresh clone nothing of it can run yet.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { refuseOldNode, runProgram } from './run-program.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const binFolder = join(root, 'node_modules', '.bin');
const wanted = packagesIn(join(root, 'package-lock.json'));
const ownNode = `node_modules/node-${process.platform}-${process.arch}`;
const installLock = join(root, '.cache', 'install.lock');
const installWaitMsMax = 15 * 60_000;
const env = { ...process.env, PATH: `${binFolder}${delimiter}${process.env.PATH ?? ''}` };

/**
 * Whether everything is installed that the lockfile names now, by this program or by hand. npm notes what it has installed, as its last
 * step. Optional packages may be missing, but for the Node that this machine gets.
 */
function isInstalled() {
  const found = packagesIn(join(root, 'node_modules', '.package-lock.json'));
  return Object.entries(wanted).every(
    ([path, { version, optional, devOptional }]) =>
      path === '' || found[path]?.version === version || ((optional || devOptional) && path !== ownNode),
  );
}

function packagesIn(lockFile) {
  try {
    return JSON.parse(readFileSync(lockFile, 'utf8')).packages;
  } catch {
    return {};
  }
}

/** `npm ci` empties node_modules first, so a command in a second terminal must wait for that of the first. */
async function installAlone() {
  const deadline = Date.now() + installWaitMsMax;
  mkdirSync(dirname(installLock), { recursive: true });
  let locks = tryLock();
  if (locks === null) process.stderr.write('Waiting for another command that installs the packages.\n');
  for (; locks === null; locks = tryLock()) {
    if (Date.now() > deadline) {
      process.stderr.write(`It has not finished. If there is no such command, delete ${installLock}*.\n`);
      process.exit(1);
    }
    await sleep(200);
  }
  if (!isInstalled()) install();
  for (const lock of locks) rmSync(lock, { force: true });
}

/**
 * Returns the files to delete after the installation, or null if another command holds the lock. Node 20 lacks the SQLite with which
 * builds lock, so a lock is a file with the id of its process. If that has ended, the next file counts: a command that deleted the
 * stale file might delete the new one of another command instead.
 */
function tryLock(staleLocks = []) {
  const lock = staleLocks.length === 0 ? installLock : `${installLock}.${staleLocks.length}`;
  try {
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return [...staleLocks, lock];
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
  }
  return isStale(lock) ? tryLock([...staleLocks, lock]) : null;
}

function isStale(lock) {
  try {
    process.kill(Number(readFileSync(lock, 'utf8')), 0);
    return false;
  } catch (error) {
    return error.code === 'ESRCH';
  }
}

function install() {
  process.stderr.write('Installing what the project needs (npm ci), once.\n');
  // Whatever NODE_ENV and omit say: what is needed to start from a clone is among the development and optional packages.
  // Without warnings: npm would say of 50 packages that they are not for its own Node, but they run with the one that is installed here.
  const options = ['--include=dev', '--include=optional', '--no-audit', '--no-fund', '--loglevel=error'];
  const npm = spawnSync('npm', ['ci', ...options], {
    cwd: root,
    env: process.env,
    stdio: ['ignore', 2, 2],
    shell: process.platform === 'win32',
  });
  if (npm.status !== 0) {
    process.stderr.write(`npm ci failed (${npm.error?.message ?? `status ${npm.status}`}). Nothing was started.\n`);
    process.exit(npm.status || 1);
  }
}

/** Also for tests and benchmarks: they start nodes. */
function compile() {
  const words = [join(root, 'server', 'build', 'build.ts'), 'program'];
  // Without the cache, Node would load the code that strips types each time.
  const cached = { NODE_COMPILE_CACHE: join(root, '.cache', 'compiled'), ...env };
  const { status } = spawnSync('node', words, { env: cached, stdio: ['ignore', 2, 2] });
  if (status === 0) return;
  process.stderr.write('The program could not be compiled. Nothing was started.\n');
  process.exit(1);
}

const [program, ...programArguments] = process.argv.slice(2);
if (!program) {
  process.stderr.write('usage: node server/launch.mjs <program> [arguments]\n');
  process.exit(2);
}
// Where npm has no Node for this machine, the one that is there must do.
if (wanted[ownNode] === undefined) refuseOldNode(env);
if (!isInstalled()) await installAlone();
refuseOldNode(env);
compile();
runProgram(join(root, program), programArguments, { env });
