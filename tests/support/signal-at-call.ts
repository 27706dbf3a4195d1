// Loaded before a program: its process gets a signal at the nth call of a function of node:fs, before the call does anything.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isMainThread } from 'node:worker_threads';

const [signal = '', name = '', nth = ''] = (process.env['SIGNAL_AT_CALL'] ?? '').split(' ');
const isPromised = name.startsWith('promises.');
const functions = (isPromised ? fs.promises : fs) as unknown as Record<
  string,
  (...args: readonly unknown[]) => unknown
>;
const called = name.replace('promises.', '');
const original = functions[called];
if (original === undefined) throw new Error(`node:fs has no ${name}`);
let calls = 0;
if (isMainThread) {
  functions[called] = (...args) => {
    calls += 1;
    if (calls === Number(nth)) process.kill(process.pid, signal);
    return original(...args);
  };
  syncBuiltinESMExports();
}
