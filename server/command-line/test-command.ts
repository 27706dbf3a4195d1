import { spawn } from 'node:child_process';
import { once } from 'node:events';

// Yarn's Plug'n'Play reads a `.mts` file as CommonJS if no module imports it. This hook gives each test file an importer.
const hook =
  'export const resolve = (url, context, next) => next(url, { ...context, parentURL: context.parentURL || url })';
const optionsForYarn = 'pnp' in process.versions ? [`--experimental-loader=data:text/javascript,${hook}`] : [];

/**
 * `test`: runs `node --test` with the Node of this program, and returns its exit code. Not every package manager gives
 * scripts that Node, and an older one finds no test in TypeScript, and reports success.
 */
export async function testCommand(folder: string, words: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [...optionsForYarn, '--test', ...words], { cwd: folder, stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  await once(child, 'exit');
  return child.exitCode ?? 1;
}
