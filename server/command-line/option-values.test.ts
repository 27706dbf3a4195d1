import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { clusterFolder } from './option-values.ts';

// The tests run in the checkout, as a script of npm does.
afterEach(() => void vi.unstubAllEnvs());

test('a data folder is where the command was typed', () => {
  vi.stubEnv('INIT_CWD', join(tmpdir(), 'app'));
  expect(clusterFolder('data')).toBe(join(tmpdir(), 'app', 'data'));
  expect(clusterFolder(join(tmpdir(), 'other'))).toBe(join(tmpdir(), 'other'));
  vi.stubEnv('INIT_CWD', '');
  expect(clusterFolder('data')).toBe(resolve('data'));
});

test('in every folder of the checkout it is the same one', () => {
  vi.stubEnv('INIT_CWD', resolve('web'));
  expect(clusterFolder('data')).toBe(resolve('data'));
});

test('a cluster that is already in the checkout is found again, unless there is one where the command was typed', () => {
  const folder = join('.cache', `data-option-${process.pid}`);
  const app = testFolder();
  const makeCluster = (path: string): void => {
    mkdirSync(path, { recursive: true });
    onTestFinished(() => rmSync(path, { recursive: true, force: true }));
    writeFileSync(join(path, 'secret'), '');
  };
  vi.stubEnv('INIT_CWD', app);
  makeCluster(resolve(folder));
  expect(clusterFolder(folder)).toBe(resolve(folder));
  makeCluster(join(app, folder));
  expect(clusterFolder(folder)).toBe(join(app, folder));
});
