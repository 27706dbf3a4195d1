import { expect, onTestFinished, test, vi } from 'vitest';
import { functionLog } from './function-log.ts';

test('the terminal gets only problems, without control characters, and ten in ten seconds', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const said: string[] = [];
  const log = functionLog({ debug() {}, info() {}, warn() {}, error() {} }, (line) => said.push(line));
  const fail = () => log.warn({ function: 'mail', err: { stack: 'Error: a\u001Bb' } }, 'a job has failed');
  log.info({ function: 'mail' }, 'hello');
  for (let count = 0; count < 20; count++) fail();
  vi.advanceTimersByTime(10_000);
  fail();
  const line = 'Function mail: a job has failed\n  Error: a b';
  expect(said).toEqual([...Array.from({ length: 10 }, () => line), expect.stringContaining('only the log'), line]);
});
