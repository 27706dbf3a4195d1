// Steps that the tests of several pages take.
import { join } from 'node:path';
import { root } from './examples.ts';
import type { Machine } from './machine.ts';

export async function people(machine: Machine): Promise<{ readonly ada: string; readonly bob: string }> {
  const ada = await machine.create('User', { handle: 'ada', name: 'Ada' });
  return { ada, bob: await machine.create('User', { handle: 'bob', name: 'Bob' }) };
}

export const names = (...all: readonly string[]) => all.map((name) => ({ name }));

/** Compiles the files of the app, strictly, with the compiler of the clone. */
export function compile(machine: Machine): Promise<string> {
  const packages = join(root, 'node_modules');
  const options = '--strict --noEmit --target esnext --module nodenext --allowImportingTsExtensions --types node';
  return machine.run(`node ${packages}/typescript/bin/tsc ${options} --typeRoots ${packages}/@types *.ts`);
}
