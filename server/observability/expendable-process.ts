import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';

/** The rest of a container's memory is for what a process takes between two looks. */
const usedShareMax = 15 / 16;
/** It runs in a thread, since the process may be blocked. Cached files do not count, because Linux can drop them. */
const watch = `
  const { file, bytesMax } = process.getBuiltinModule('node:worker_threads').workerData;
  const used = () => process.getBuiltinModule('node:fs').readFileSync(file, 'utf8').match(/(?<=^(anon|shmem) )\\d+/gm);
  let rss = process.memoryUsage.rss();
  setInterval(() => {
    const hasGrown = rss < (rss = process.memoryUsage.rss());
    if (hasGrown && used().reduce((sum, bytes) => sum + Number(bytes), 0) > bytesMax) process.kill(process.pid, 'SIGKILL');
  }, 10);`;

/**
 * Asks Linux to end this process first if the machine runs out of memory. Otherwise it ends the largest, which is the node. Kubernetes has
 * Linux end all processes of a container together. There this process ends itself if it grows while the container is nearly full.
 */
export function markAsExpendable(root = '/'): void {
  const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8').trim();
  try {
    writeFileSync(join(root, 'proc/self/oom_score_adj'), '1000', { flag: 'r+' });
    const group = join('sys/fs/cgroup', /^0::(.*)/m.exec(read('proc/self/cgroup'))?.[1] ?? '');
    const bytesMax = Number(read(group, 'memory.max')) * usedShareMax;
    if (Number.isNaN(bytesMax) || read(group, 'memory.oom.group') !== '1') return;
    const workerData = { file: join(root, group, 'memory.stat'), bytesMax };
    new Worker(watch, { eval: true, execArgv: [], workerData }).unref();
  } catch {
    // Other systems lack these files.
  }
}
