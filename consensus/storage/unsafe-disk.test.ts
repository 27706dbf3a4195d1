/** Kills a real process with `kill -9`, on disks that make this as harmful as a power loss. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setImmediate as nextTick } from 'node:timers/promises';
import { describe, expect, test, vi } from 'vitest';
import { openFileLog } from './file-log.ts';
import { NodeDisk } from './disk.ts';
import { testFolder } from './testing/test-folder.ts';
import { withDiskFaults } from './testing/unsafe-disk.ts';

const acknowledgedMin = 500;

describe('a process that is killed while it appends', () => {
  test.each(['', 'drop-unsynced'])('loses nothing that it acknowledged, on a disk with faults "%s"', async (faults) => {
    const { acknowledged, recovered } = await killedWhileAppending({ faults, segmentBytes: 20_000 });
    expect(recovered.length).toBeGreaterThanOrEqual(acknowledged);
    expect(recovered).toEqual(Array.from({ length: recovered.length }, (_, at) => at + 1));
  });

  test('loses acknowledged data if its syncs do nothing, which shows that these tests can detect it', async () => {
    const faults = 'drop-unsynced,skip-fdatasync';
    const { acknowledged, recovered } = await killedWhileAppending({ faults, segmentBytes: 100_000_000 });
    expect(recovered.length).toBeLessThan(acknowledged);
    // If a later segment reports that an earlier one was durable, the loss is detected.
    expect((await killedWhileAppending({ faults, segmentBytes: 20_000 })).damages).toBeGreaterThan(0);
  });
});

test('a disk whose syncs are blocked by a file continues when the file is removed', async () => {
  const folder = testFolder();
  const file = path.join(folder, 'disk');
  fs.writeFileSync(file, 'hang');
  const disk = withDiskFaults(new NodeDisk(path.join(folder, 'log')), `slow-sync=${file}`);
  disk.installNow('a', new Uint8Array());
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  try {
    const synced: string[] = [];
    disk.sync('a', () => synced.push('a'));
    while (vi.getTimerCount() === 0) await nextTick();
    expect(synced).toEqual([]);
    fs.rmSync(file);
    vi.runOnlyPendingTimers();
    while (synced.length === 0) await nextTick();
  } finally {
    vi.useRealTimers();
  }
});

test('without faults the disk is returned unchanged, and an unknown fault is refused', () => {
  const disk = new NodeDisk(os.tmpdir());
  expect(withDiskFaults(disk, undefined)).toBe(disk);
  expect(withDiskFaults(disk, '')).toBe(disk);
  expect(() => withDiskFaults(disk, 'drop-unsynced,melt')).toThrow("unknown disk fault 'melt'");
});

async function killedWhileAppending(options: {
  readonly faults: string;
  readonly segmentBytes: number;
}): Promise<{ readonly acknowledged: number; readonly recovered: readonly number[]; readonly damages: number }> {
  const folder = testFolder();
  const log = path.join(folder, 'log');
  const program = path.join(import.meta.dirname, 'testing/appender.ts');
  const child = spawn(process.execPath, [program, log, String(options.segmentBytes), options.faults], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  let printed = '';
  for await (const chunk of child.stdout) {
    printed += String(chunk);
    if (printed.split('\n').length > acknowledgedMin && child.signalCode === null) child.kill('SIGKILL');
  }
  await exited;
  expect(child.signalCode).toBe('SIGKILL');
  // The last line may be incomplete, the one before it is not.
  const acknowledged = Number(printed.split('\n').at(-2));
  const { recovered } = openFileLog({
    disk: new NodeDisk(log),
    segmentBytesMax: options.segmentBytes,
    onFailure: (error) => {
      throw error;
    },
  });
  const damages = recovered.damages?.length ?? 0;
  return { acknowledged, recovered: recovered.entries.map(({ index }) => index), damages };
}
