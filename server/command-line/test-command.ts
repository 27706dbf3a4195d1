import { spawn } from 'node:child_process';
import { once } from 'node:events';

/**
 * `test`: runs `node --test` with the Node of this program, and returns its exit code. Not every package manager gives
 * scripts that Node, and an older one finds no test in TypeScript, and reports success.
 */
export async function testCommand(folder: string, words: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, ['--test', ...words], { cwd: folder, stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  await once(child, 'exit');
  return child.exitCode ?? 1;
}
