// Counts the bytes that a thread allocates on V8's heap. The contents of buffers and typed arrays lie outside it.
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { GCProfiler, getHeapStatistics } from 'node:v8';

let profiler: GCProfiler | null = null;
let collectedBytes = 0;

/** The bytes in use, and those collected since the first call. Two calls differ by what was allocated between them. */
export function allocatedBytes(): number {
  // Reading a profiler allocates, and so can cause a collection. The next profiler must already run by then.
  const former = profiler;
  profiler = new GCProfiler();
  const usedBytes = getHeapStatistics().used_heap_size;
  profiler.start();
  for (const { beforeGC, afterGC } of former?.stop().statistics ?? [])
    collectedBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  return collectedBytes + usedBytes;
}

/** An abstract socket of Linux, which leaves no file behind. */
export const allocationSocketOf = (pid: number): string => `\0instaface-bench-allocation-${pid}`;

/** The same for the main thread of a process that has loaded `allocation-server.ts`. */
export async function allocatedBytesOf(pid: number): Promise<number> {
  return Number(await text(connect(allocationSocketOf(pid))));
}
