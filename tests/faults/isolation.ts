// A run has its own namespaces for networks, mounts and processes (`unshare`). The run is the first process in them.
// When it ends for any reason, the kernel removes all its processes, mounts and networks.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { rmSync } from 'node:fs';
import { runAfterThisProcess } from '#consensus/storage/testing/after-this-process.ts';
import { runFolderVariable, testFolder } from '#consensus/storage/testing/test-folder.ts';
import { handleStopSignals } from '#server/node/process/stop-signals.ts';

const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
const marker = 'INSTAFACE_FAULTS_ISOLATED';

export const isIsolated = (): boolean => process.env[marker] === '1';

/** Why this machine does not support isolation, or null if it does. */
export function isolationMissing(): string | null {
  if (process.platform !== 'linux') return 'needs Linux';
  if (process.getuid?.() !== 0) return 'needs root';
  for (const program of ['unshare', 'ip', 'tc', 'mount', 'mkfs.ext4', 'fallocate']) {
    if (spawnSync(program, ['--version'], { stdio: 'ignore' }).error) return `needs ${program}`;
  }
  const tried = spawnSync('unshare', [...namespaces, 'mount', '-t', 'tmpfs', 'none', '/run'], { encoding: 'utf8' });
  return tried.status === 0 ? null : `unshare does not work here: ${tried.stderr.trim()}`;
}

/** Runs this program again, in its own namespaces and temporary folder, and resolves to its exit code. */
export async function runIsolated(program: string, args: readonly string[]): Promise<number> {
  const folder = testFolder();
  const node = [process.execPath, '--disable-warning=ExperimentalWarning', program, ...args];
  const child = spawn('unshare', [...namespaces, ...node], {
    env: { ...process.env, [marker]: '1', TMPDIR: folder, [runFolderVariable]: folder },
    // The run notices the end of this process when this channel closes.
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const forward = (signal: NodeJS.Signals): void => {
    // Send the signal to the run itself. `unshare` would only die from it and kill the run at once.
    if (child.connected) child.send(signal);
  };
  handleStopSignals({ onStop: (signal) => forward(signal ?? 'SIGTERM'), onInsist: forward });
  const watch = removeAfter(child.pid ?? 0, folder);
  try {
    return await new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('exit', (code) => resolve(code ?? 1));
    });
  } finally {
    watch.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Waits until the run is over, even if this process ends first, and removes its folder. */
function removeAfter(pid: number, folder: string): ChildProcess {
  const script = 'while kill -0 "$1" 2> /dev/null; do sleep 0.2; done; rm -rf "$2"';
  return runAfterThisProcess(script, String(pid), folder);
}

/** Named networks are files in /run, which must be writable. */
export function prepareIsolation(): void {
  const { status, stderr } = spawnSync('mount', ['-t', 'tmpfs', 'none', '/run'], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`mount /run: ${stderr}`);
}
