// Goal: where Linux would end a whole container, a process that fills it ends alone. Method: a folder with the files of a cgroup.
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';

const full = { 'memory.max': '1600', 'memory.oom.group': '1', 'memory.stat': 'anon 1400\nfile 90\nshmem 101' };

test.each([
  ['ends if its container is nearly full', {}, 'SIGKILL'],
  ['goes on if cached files fill it', { 'memory.stat': 'anon 900\nfile 700\nshmem 0\nactive_anon 900' }, null],
  ['goes on if it has no limit', { 'memory.max': 'max' }, null],
  ['goes on if Linux ends single processes', { 'memory.oom.group': '0' }, null],
])('a process that is blocked and grows %s', (_, changes, expected) => {
  const root = testFolder();
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`);
  };
  write('proc/self/oom_score_adj', '0');
  write('proc/self/cgroup', '0::/pod');
  for (const [name, text] of Object.entries({ ...full, ...changes })) write(`sys/fs/cgroup/pod/${name}`, text);
  // It takes 64 kB in each step, for at most 30 s if it should end, and else for half a second.
  const program = `import { markAsExpendable } from ${JSON.stringify(new URL('expendable-process.ts', import.meta.url))};
    markAsExpendable(${JSON.stringify(root)});
    for (const kept = []; kept.push(Buffer.alloc(65_536, 1)) < ${expected === null ? 50 : 3_000}; )
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);`;
  const { signal, status } = spawnSync(process.execPath, ['--input-type=module', '--eval', program]);
  expect([signal, status]).toEqual([expected, expected === null ? 0 : null]);
});
