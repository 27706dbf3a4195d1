// What server/launch.mjs and server/instaface.mjs share. It is plain JavaScript, so that an older Node can print its refusal.
import { spawnSync } from 'node:child_process';

export function refuseOldNode() {
  if (Number.parseInt(process.versions.node) >= 26) return;
  process.stderr.write(
    `Instaface needs Node 26 or newer, and this is ${process.version}: install it from nodejs.org.\n`,
  );
  process.exit(1);
}

/** Replaces this process by the program, which so gets all signals, and shares no memory with a launcher. */
export function runProgram(program, programArguments) {
  const { execPath } = process;
  const own = { ...process.env, LAUNCHED_PID: String(process.pid) };
  const env = programArguments[0] === 'node' ? environmentOfNode(own) : own;
  if (process.platform !== 'win32') process.execve(execPath, [execPath, program, ...programArguments], env);
  // Windows cannot replace a process. Its console tells both of a Ctrl-C, and this one must wait for the other.
  process.on('SIGINT', () => {});
  process.exit(spawnSync(execPath, [program, ...programArguments], { env, stdio: 'inherit' }).status ?? 1);
}

/**
 * `instaface node` gets the young generation and the malloc arenas that `up` and the image give a node. The defaults follow the machine, not the
 * memory of the node, and a process cannot change them after its start. The user's own values win.
 */
function environmentOfNode(env) {
  return { MALLOC_ARENA_MAX: '2', ...env, NODE_OPTIONS: `--max-semi-space-size=16 ${env.NODE_OPTIONS ?? ''}` };
}
