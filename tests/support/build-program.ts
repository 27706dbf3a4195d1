// Compiles the program before the first test of a run, because tests start nodes from it, and the client that other programs import.
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { packageProgram } from './packaged-program.ts';

const root = resolve(import.meta.dirname, '../..');

export default function buildProgram(): void {
  const build = join(root, 'server', 'build', 'build.ts');
  execFileSync(process.execPath, ['--disable-warning=ExperimentalWarning', build, 'program', 'package client'], {
    stdio: 'inherit',
  });
  // Its folder is the first of the run, so this process also removes those of the workers.
  packageProgram();
}
