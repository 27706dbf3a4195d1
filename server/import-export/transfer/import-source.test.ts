import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { openSource, type ImportSource } from './import-source.ts';

test('a file is read where it is, and its notes lie beside it', async () => {
  const file = join(testFolder(), 'graph.jsonl');
  writeFileSync(file, 'graph');
  const temporary = new DisposableStack();
  const { path, notes } = await openSource(file, temporary);
  expect({ path, notes }).toEqual({ path: file, notes: `${file}.progress` });
  temporary.dispose();
  expect(existsSync(file)).toBe(true);
});

describeOn('Unix', 'an import from a named pipe', () => {
  test('what comes out of a pipe can be read as often as it is needed, and its notes are found again', async () => {
    const pipe = join(testFolder(), 'pipe');
    execFileSync('mkfifo', [pipe]);
    const openPipe = async (): Promise<ImportSource> => {
      const writer = spawn('bash', ['-c', 'echo graph > "$0"', pipe], { stdio: 'ignore' });
      onTestFinished(() => void writer.kill());
      return openSource(pipe, new DisposableStack());
    };
    const { path, notes, temporary } = await openPipe();
    for (const _ of [1, 2]) expect(readFileSync(path, 'utf8')).toBe('graph\n');
    writeFileSync(notes, 'so far');
    temporary.dispose();
    expect(existsSync(path)).toBe(false);
    const again = await openPipe();
    expect(readFileSync(again.notes, 'utf8')).toBe('so far');
    rmSync(notes);
    again.temporary.dispose();
    expect([path, notes, again.path].filter((each) => existsSync(each))).toEqual([]);
  });
});

test('a file that is not there is named', async () => {
  await expect(openSource(join(testFolder(), 'missing'), new DisposableStack())).rejects.toThrow(
    /missing cannot be read: ENOENT/,
  );
});
