import { expect, test } from 'vitest';
import { inheritedOptions } from './inherited-options.ts';

const kept = ['--import', 'tsx', '--enable-source-maps'];

test.each([
  '-e run()',
  '--eval=run()',
  '-p run()',
  '-pe run()',
  '--print -e run()',
  '--input-type module',
  '--watch-path src',
  '--inspect-port 9230',
  '--test --test-reporter tap',
])('jobs do not inherit %s', (options) => {
  const execArgv = [...kept, ...options.split(' '), ...kept];
  expect(inheritedOptions({ env: {}, execArgv }).execArgv).toEqual([...kept, ...kept]);
});

test('the same holds for NODE_OPTIONS, whose quoted values stay whole', () => {
  const env = { A: 'b', NODE_OPTIONS: '--inspect-brk --require "my  --test/a.js"' };
  expect(inheritedOptions({ env, execArgv: [] }).env).toEqual({ A: 'b', NODE_OPTIONS: '--require "my  --test/a.js"' });
});
