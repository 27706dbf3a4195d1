// What server/launch.mjs and server/instaface.mjs share: they run a program with the `node` that npm has installed for it.
import { spawn, spawnSync } from 'node:child_process';
import { whenParentIsGone, whenScriptEnds } from './node/process/script-end.mjs';

const nodeVersionMin = 26;

/** The node that PATH gives in this environment, which need not be the one that runs this file. */
export function refuseOldNode(env) {
  const found = spawnSync('node', ['--version'], { env, encoding: 'utf8' });
  const version = (found.stdout ?? '').trim();
  if (Number.parseInt(version.slice(1)) >= nodeVersionMin) return;
  // If Node cannot start, such as without libatomic, this prints the reason.
  process.stderr.write(found.stderr ?? '');
  process.stderr.write(
    `Instaface runs on Node ${nodeVersionMin} or newer; found ${version || 'none'}. On Linux (x64, arm64) npm installs ` +
      'Node 26 for it by itself, unless optional packages are left out; elsewhere install Node 26 from nodejs.org.\n',
  );
  process.exit(1);
}

/** Runs the program, with this process as its end of all signals: both end in the same way. */
export function runProgram(program, programArguments, { env }) {
  const child = spawn('node', [program, ...programArguments], {
    env: programArguments[0] === 'node' ? environmentOfNode(env) : env,
    // The program notices over the channel that this process is gone.
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  });
  // Ctrl-C reaches the child through the terminal as well; our programs take both for one signal (server/node/process/stop-signals.ts).
  const passedOn = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  // On Windows the console tells every process of a Ctrl-C, and `kill` would end the child at once instead of telling it.
  const passOn = process.platform === 'win32' ? () => {} : (signal) => child.kill(signal);
  for (const signal of passedOn) process.on(signal, passOn);
  const stop = () => child.kill('SIGTERM');
  const { npm_lifecycle_script: script, npm_lifecycle_event: event } = process.env;
  // npm passes on SIGINT and SIGTERM. Of a SIGHUP, or of its being killed, its child only learns by looking.
  if (script?.includes('server/launch.mjs') || event === 'npx') whenParentIsGone(stop);
  else whenScriptEnds(programArguments[0] ?? '', stop);
  child.on('error', (error) => {
    process.stderr.write(`${program} could not be started: ${error.message}\n`);
    process.exit(1);
  });
  child.on('exit', (code, signal) => {
    if (!signal) process.exit(code ?? 1);
    // This process ends in the same way, for the shell that waits for it; its own handlers would only pass the signal on.
    for (const each of passedOn) process.removeAllListeners(each);
    process.kill(process.pid, signal);
  });
}

/**
 * `instaface node` gets the young generation and the malloc arenas that `up` and the image give a node. The defaults follow the machine, not the
 * memory of the node, and a process cannot change them after its start. The user's own values win.
 */
function environmentOfNode(env) {
  return { MALLOC_ARENA_MAX: '2', ...env, NODE_OPTIONS: `--max-semi-space-size=16 ${env.NODE_OPTIONS ?? ''}` };
}
