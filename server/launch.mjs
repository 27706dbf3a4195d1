// Runs one of the project's programs: installs what the lockfile names if that is missing or stale, and compiles what has changed (server/build).
//
//   node server/launch.mjs <program> [arguments]
//
// It imports no package, since a fresh clone has none yet.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { refuseOldNode, runProgram } from './run-program.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const installWaitMsMax = 15 * 60_000;

/**
 * Whether everything is installed that the lockfile names now, by this program or by hand. npm notes what it has installed, as its last
 * step. Optional packages may be missing.
 */
function isInstalled() {
  const found = packagesIn(join(root, 'node_modules', '.package-lock.json'));
  return Object.entries(packagesIn(join(root, 'package-lock.json'))).every(
    ([path, { version, optional, devOptional }]) =>
      path === '' || found[path]?.version === version || optional || devOptional,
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
  const { lockFile } = await import('./build/file-lock.ts');
  const sayWaiting = () => process.stderr.write('Waiting for another command that installs the packages.\n');
  const lock = lockFile(join(root, '.cache', 'install.db'), installWaitMsMax, sayWaiting);
  if (!isInstalled()) install();
  lock.close();
}

function install() {
  process.stderr.write('Installing what the project needs (npm ci), once.\n');
  // Whatever NODE_ENV and omit say: what is needed to start from a clone is among the development and optional packages.
  const options = ['--include=dev', '--include=optional', '--no-audit', '--no-fund'];
  const npm = spawnSync('npm', ['ci', ...options], {
    cwd: root,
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
  const cached = { NODE_COMPILE_CACHE: join(root, '.cache', 'compiled'), ...process.env };
  const { status } = spawnSync(process.execPath, words, { env: cached, stdio: ['ignore', 2, 2] });
  if (status === 0) return;
  process.stderr.write('The program could not be compiled. Nothing was started.\n');
  process.exit(1);
}

const [program, ...programArguments] = process.argv.slice(2);
if (!program) {
  process.stderr.write('usage: node server/launch.mjs <program> [arguments]\n');
  process.exit(2);
}
refuseOldNode();
if (!isInstalled()) await installAlone();
compile();
runProgram(join(root, program), programArguments);
