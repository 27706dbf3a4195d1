// Goal: whatever the disk reports as done survives a power loss. Method: check the order of syncs, renames and
// removals. A new or removed name is durable only after the folder that contains it was synced.
import fs, { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, vi } from 'vitest';
import { NodeDisk } from './disk.ts';
import { DurableCalls } from './testing/durable-calls.ts';
import { describeOn } from './testing/requirements.ts';

const content = Buffer.from('content');
/** The real function: the tests replace `fs.write`. */
const { write } = fs;

/** The arguments with which the disk calls `fs.write`. */
type WriteCall = [number, Buffer, number, number, number, (error: Error | null, written: number) => void];

/** The data in a file of the log, without the zeros that are written ahead of it. */
function dataOf({ folder }: DurableCalls, name: string): string {
  return readFileSync(join(folder, 'log', name), 'utf8').replace(/\0+$/, '');
}

async function watched(): Promise<{ calls: DurableCalls; disk: NodeDisk }> {
  const calls = new DurableCalls();
  await calls.watchHandles();
  return { calls, disk: new NodeDisk(join(calls.folder, 'log')) };
}

describeOn('Unix', 'syncing the folders of the log', () => {
  it('a file is synced before it is renamed, and its folder afterwards', async () => {
    const { calls, disk } = await watched();
    const appears = ['sync log/1.new', 'rename log/1.new to log/1', 'sync log'];
    // The folder is new too.
    disk.installNow('1', content);
    expect(calls.take()).toEqual(['sync .', ...appears]);
    await promisify(disk.install.bind(disk))('2', content);
    expect(calls.take()).toEqual(appears.map((call) => call.replaceAll('1', '2')));
  });
});

it('appended data is in the file and synced once', async () => {
  const { calls, disk } = await watched();
  disk.installNow('1', content);
  // The first append also writes the reserve.
  await promisify(disk.append.bind(disk))('1', content);
  calls.take();
  await promisify(disk.append.bind(disk))('1', content);
  await promisify(disk.sync.bind(disk))('1');
  expect(calls.take()).toEqual(['sync log/1']);
  expect(dataOf(calls, '1')).toBe('contentcontentcontent');
});

it('data that the system accepts in parts is written completely', async () => {
  const { calls, disk } = await watched();
  disk.installNow('1', Buffer.alloc(0));
  // This happens on a nearly full disk, or after a signal.
  vi.spyOn(fs, 'write').mockImplementation((...call: unknown[]) => {
    const [descriptor, bytes, offset, length, position, done] = call as WriteCall;
    write(descriptor, bytes, offset, Math.min(length, 3), position, done);
  });
  await promisify(disk.append.bind(disk))('1', content);
  expect(dataOf(calls, '1')).toBe('content');
});

it('a file grows by many appends at once, and has its exact length when it is closed', async () => {
  const { calls, disk } = await watched();
  disk.installNow('1', content);
  const lengths = new Set<number>();
  for (let appends = 1; appends <= 100; appends++) {
    await promisify(disk.append.bind(disk))('1', content);
    lengths.add(statSync(join(calls.folder, 'log', '1')).size);
  }
  expect(lengths.size).toBe(1);
  await promisify(disk.close.bind(disk))();
  expect(readFileSync(join(calls.folder, 'log', '1'), 'utf8')).toBe('content'.repeat(101));
});

it('data is written without a reserve if the disk has no space for one', async () => {
  const { calls, disk } = await watched();
  disk.installNow('1', content);
  vi.spyOn(fs, 'write').mockImplementation((...call: unknown[]) => {
    const [descriptor, bytes, offset, length, position, done] = call as WriteCall;
    if (length > content.length) done(new Error('ENOSPC: no space left on device'), 0);
    else write(descriptor, bytes, offset, length, position, done);
  });
  for (let appends = 1; appends <= 2; appends++) await promisify(disk.append.bind(disk))('1', content);
  expect(readFileSync(join(calls.folder, 'log', '1'), 'utf8')).toBe('content'.repeat(3));
});

it('a file that was not renamed before a power loss does not belong to the log and is removed', async () => {
  const { calls, disk } = await watched();
  disk.installNow('1', content);
  writeFileSync(join(calls.folder, 'log', '2.new'), content);
  expect(disk.listNow()).toEqual(['1']);
  expect(readdirSync(join(calls.folder, 'log'))).toEqual(['1']);
});

it('an append reports that the length of its file cannot be read, and closes the file', async () => {
  const { disk } = await watched();
  disk.installNow('1', content);
  const failure = new Error('EIO: i/o error, fstat');
  vi.spyOn(fs, 'fstat').mockImplementation((...call: unknown[]) => {
    (call.at(-1) as (error: Error) => void)(failure);
  });
  const close = vi.spyOn(fs, 'close');
  await expect(promisify(disk.append.bind(disk))('1', content)).rejects.toBe(failure);
  expect(close).toHaveBeenCalledTimes(1);
});

it('a file is closed when the next one is written to, and the last one when the disk is closed', async () => {
  const { disk } = await watched();
  for (const name of ['1', '2']) disk.installNow(name, content);
  const close = vi.spyOn(fs, 'close');
  for (const name of ['1', '1', '2', '1']) await promisify(disk.append.bind(disk))(name, content);
  expect(close).toHaveBeenCalledTimes(2);
  await promisify(disk.close.bind(disk))();
  expect(close).toHaveBeenCalledTimes(3);
});

describeOn('Unix', 'syncing the folders of the log', () => {
  it('the parent of each new folder is synced', async () => {
    const calls = new DurableCalls();
    new NodeDisk(join(calls.folder, 'a', 'b')).installNow('1', content);
    expect(calls.take().slice(0, 2).toSorted()).toEqual(['sync .', 'sync a']);
  });
});

describeOn('Unix', 'syncing the folders of the log', () => {
  it('the folder is synced after a file was removed, or set aside', async () => {
    const { calls, disk } = await watched();
    mkdirSync(join(calls.folder, 'log'));
    for (const name of ['1', '2']) writeFileSync(join(calls.folder, 'log', name), content);
    await promisify(disk.remove.bind(disk))('1');
    expect(calls.take()).toEqual(['remove log/1', 'sync log']);
    disk.setAsideNow('2');
    expect(calls.take()).toEqual(['rename log/2 to log/2.damaged', 'sync log']);
  });
});
