// Goal: the archive returns exactly the entries that were committed, or says what is wrong. Method: real files, and a clock that the test sets.
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Entry, LogIndex, Term } from '../core/types.ts';
import { listSegments, pathOf } from './archive-format.ts';
import { readArchive, segmentsOf } from './archive-reader.ts';
import { ArchiveWriter } from './archive-writer.ts';
import { testFolder } from './testing/test-folder.ts';

const hourMs = 3_600_000;

async function commit(writer: ArchiveWriter, from: number, to: number, data = Buffer.from('data')): Promise<void> {
  const entry = (index: number): Entry => ({ index: index as LogIndex, term: 1 as Term, kind: 'command', data });
  writer.onCommitted(Array.from({ length: to - from + 1 }, (_, nth) => entry(from + nth)));
  await writer.flush();
}

function newArchive() {
  vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] });
  const root = testFolder();
  onTestFinished(() => {
    vi.useRealTimers();
  });
  const [folder, cluster, onGap] = [join(root, 'archive'), randomUUID(), vi.fn<() => void>()];
  mkdirSync(folder);
  const given = { backupMs: null as number | null, bytesMax: Infinity, onFull: vi.fn<() => void>() };
  const bounds = { backupMs: () => given.backupMs, bytesMax: async () => given.bytesMax, onFull: given.onFull };
  return {
    given,
    folder,
    cluster,
    onGap,
    open: (node: string, of: string = cluster, keptMs = 2 * hourMs, at = folder) =>
      ArchiveWriter.open({
        ...bounds,
        createsFolder: false,
        folder: at,
        cluster: of,
        node,
        keptMs,
        progressFile: join(root, node),
        onGap,
      }),
    paths: async () => (await listSegments(folder)).map(pathOf),
    read: async (from = 1) => {
      const found = [];
      for await (const each of readArchive(await segmentsOf([folder]), from))
        found.push(each instanceof Error ? each.code : each.index);
      return found;
    },
  };
}

test('the gap of one node is reported, and closed by the segments of another', async () => {
  const { open, read, onGap } = newArchive();
  const writer = await open('n1');
  await commit(writer, 1, 2);
  await commit(writer, 5, 6);
  expect(onGap.mock.calls).toEqual([[{ from: 3, to: 4 }]]);
  expect(await read()).toEqual([1, 2, 'ARCHIVE_GAP', 5, 6]);
  expect(await read(5)).toEqual([5, 6]);
  await commit(await open('n2'), 2, 5);
  expect(await read()).toEqual([1, 2, 3, 4, 5, 6]);
});

test('the range begins after the last gap, also after a restart, and loses what expires', async () => {
  const { open } = newArchive();
  const first = await open('n1');
  await commit(first, 1, 2);
  expect(first.range).toEqual({ from: 1, to: 2 });
  await commit(first, 5, 6);
  const second = await open('n1');
  expect(second.range).toEqual({ from: 5, to: 6 });
  vi.setSystemTime(Date.now() + 4 * hourMs);
  await commit(second, 7, 8);
  expect(second.range).toEqual({ from: 7, to: 8 });
});

test('no changed byte goes unnoticed, and an unfinished write is not damage', async () => {
  const { open, read, paths } = newArchive();
  await commit(await open('n1'), 1, 2);
  const [path = ''] = await paths();
  const whole = readFileSync(path);
  for (const offset of whole.keys()) {
    writeFileSync(
      path,
      whole.map((byte, at) => (at === offset ? byte ^ 1 : byte)),
    );
    expect(await read().catch(() => [])).not.toContain(2);
  }
  expect(await read()).toEqual([1, 'ARCHIVE_DAMAGED']);
  writeFileSync(path, whole.subarray(0, -1));
  expect(await read()).toEqual([1]);
  writeFileSync(path, whole.with(whole.length - 1, 0));
  await commit(await open('n2'), 1, 2);
  expect(await read()).toEqual([1, 2]);
});

test('segments of two histories, or of another cluster, are refused', async () => {
  const { open, read, folder, cluster } = newArchive();
  await commit(await open('n1'), 1, 3);
  await commit(await open('n2'), 3, 4, Buffer.from('else'));
  await expect(read()).rejects.toThrow('differ in commit 3');
  await expect(segmentsOf([folder], randomUUID())).rejects.toMatchObject({ code: 'ARCHIVE_FOREIGN' });
  renameSync(join(folder, cluster), join(folder, randomUUID()));
  await expect(read()).rejects.toThrow('of another cluster');
});

test('while the folder is missing, 64 MiB of entries wait for it', async () => {
  const { open, read, folder, onGap, paths } = newArchive();
  rmSync(folder, { recursive: true });
  const writer = await open('n1');
  await commit(writer, 1, 70, Buffer.alloc(1024 * 1024));
  expect(writer.failure).toBe('ENOENT');
  await expect(read()).rejects.toMatchObject({ code: 'ARCHIVE_MISSING' });
  mkdirSync(folder);
  await writer.flush();
  await commit(writer, 71, 71);
  expect(writer.failure).toBeNull();
  expect(onGap.mock.calls).toEqual([[{ from: 65, to: 70 }]]);
  expect(await read(63)).toEqual([63, 64, 'ARCHIVE_GAP', 71]);
  expect(await paths()).toHaveLength(5);
});

test('entries stay for the stated time and up to an hour more, and a restart does not bring them back', async () => {
  const { open, read } = newArchive();
  const writer = await open('n1');
  const beganMs = Date.now();
  for (const [nth, hours] of [0, 0.99, 1, 2.99].entries()) {
    vi.setSystemTime(beganMs + hours * hourMs);
    await commit(writer, nth + 1, nth + 1);
  }
  expect(await read()).toEqual([1, 2, 3, 4]);
  vi.setSystemTime(beganMs + 3.02 * hourMs);
  await writer.close();
  expect(await read()).toEqual(['ARCHIVE_GAP', 3, 4]);
  await commit(await open('n1'), 1, 5);
  expect(await read()).toEqual(['ARCHIVE_GAP', 3, 4, 5]);
});

test('another cluster removes old segments too, after the time that their own cluster has stated', async () => {
  const { open, paths } = newArchive();
  await commit(await open('n1'), 1, 1);
  vi.setSystemTime(Date.now() + 2.5 * hourMs);
  await (await open('n1', randomUUID(), hourMs)).flush();
  expect(await paths()).toHaveLength(1);
  vi.setSystemTime(Date.now() + hourMs);
  await (await open('n1', randomUUID(), 100 * hourMs)).flush();
  expect(await paths()).toEqual([]);
});

test.each(['empty', 'an older copy', 'empty, and mounted late'])(
  'a new disk that is %s gets the log again',
  async (kind) => {
    const { open, read, folder, onGap, paths } = newArchive();
    await commit(await open('n1'), 1, 3);
    const [path = ''] = await paths();
    if (kind === 'an older copy') writeFileSync(path, readFileSync(path).subarray(0, -1));
    else rmSync(kind === 'empty' ? path : folder, { recursive: true });
    vi.setSystemTime(Date.now() + 1);
    const writer = await open('n1');
    await commit(writer, 1, 4);
    mkdirSync(folder, { recursive: true });
    await writer.flush();
    expect(await read()).toEqual([1, 2, 3, 4]);
    expect(onGap).not.toHaveBeenCalled();
  },
);

test('a folder that is emptied while the node runs is reported as a gap', async () => {
  const { open, folder, cluster, onGap } = newArchive();
  const writer = await open('n1');
  await commit(writer, 1, 3);
  rmSync(join(folder, cluster), { recursive: true });
  await commit(writer, 4, 4);
  expect(onGap.mock.calls).toEqual([[{ from: 1, to: 3 }]]);
  expect(writer.stats).toEqual({ writable: true, archivedIndex: 4, gapMs: Date.now() });
});

test('a folder that was moved is continued', async () => {
  const { open, folder, cluster } = newArchive();
  await commit(await open('n1'), 1, 3);
  renameSync(folder, `${folder}-large`);
  await commit(await open('n1', cluster, hourMs, `${folder}-large`), 1, 4);
  expect(await listSegments(`${folder}-large`)).toMatchObject([{ firstIndex: 1 }, { firstIndex: 4 }]);
});

test('entries are found after a node has archived its log twice', async () => {
  const { open, read, folder } = newArchive();
  for (const last of [2, 4, 7]) {
    if (last === 7) rmSync(join(folder, '..', 'n1'));
    vi.setSystemTime(Date.now() + 1);
    await commit(await open('n1'), 1, last);
  }
  expect(await read(4)).toEqual([4, 5, 6, 7]);
  expect(await read(6)).toEqual([6, 7]);
});

test('the entries since the last backup stay beyond the stated time, until there is a newer one', async () => {
  const { open, read, given } = newArchive();
  const writer = await open('n1');
  const commitLater = (index: number): Promise<void> => {
    vi.setSystemTime(Date.now() + 100 * hourMs);
    return commit(writer, index, index);
  };
  await commit(writer, 1, 1);
  given.backupMs = Date.now() + 50 * hourMs;
  for (const index of [2, 3, 4]) await commitLater(index);
  expect([await read(2), writer.range]).toEqual([[2, 3, 4], { from: 2, to: 4 }]);
  given.backupMs = Date.now();
  await commitLater(5);
  expect(writer.range).toEqual({ from: 4, to: 5 });
});

test('at its bound the archive loses its oldest entries, and says so', async () => {
  const { open, read, paths, given } = newArchive();
  given.bytesMax = 80_000;
  const writer = await open('n1');
  for (let index = 1; index <= 40; index++) {
    await commit(writer, index, index, Buffer.alloc(4_000));
    await writer.flush();
    const sizes = (await paths()).map((path) => statSync(path).size);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(given.bytesMax + 4_100);
    if (index === 12) expect(given.onFull).not.toHaveBeenCalled();
  }
  const { from } = writer.range;
  expect(given.onFull).toHaveBeenLastCalledWith({ from, bytesMax: 80_000 });
  expect(await read(from)).toEqual(Array.from({ length: 41 - from }, (_, nth) => from + nth));
  expect(from).toBeLessThan(30);
});

test('a database gets the entries after its own, up to the first gap, and none of another history', async () => {
  const { open, paths } = newArchive();
  const writer = await open('n1');
  for (const from of [1, 3, 5]) {
    vi.setSystemTime(Date.now() + hourMs);
    await commit(writer, from, from + 1);
  }
  const after = async (index: number, term = 1) => {
    const found = [];
    for await (const entry of writer.entriesAfter({ index: index as LogIndex, term: term as Term }))
      found.push(entry.index);
    return found;
  };
  expect([await after(0, 0), await after(4)]).toEqual([
    [1, 2, 3, 4, 5, 6],
    [5, 6],
  ]);
  rmSync((await paths())[1] ?? '');
  expect([await after(1), writer.range]).toEqual([[2], { from: 4, to: 6 }]);
  expect(await after(5, 2)).toEqual([]);
});
