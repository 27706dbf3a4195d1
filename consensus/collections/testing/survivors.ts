/**
 * Prints how many bytes of each value reach the old generation while 64 values at a time pass through a map. The full collection before
 * brings the first table of the map there. Run it with `--expose-gc`.
 */
import { getHeapSpaceStatistics } from 'node:v8';
import { BriefMap } from '../brief-map.ts';

const inMap = 64;
const values = 20_000;
const valuesPerCollection = 250;

const map = process.argv[2] === 'Map' ? new Map<number, object>() : new BriefMap<number, object>();

function pass(key: number): void {
  map.delete(key - inMap);
  map.set(key, { parts: Array.from({ length: 50 }, () => ({ key })) });
}

function collect(type: 'major' | 'minor'): void {
  if (globalThis.gc === undefined) throw new Error('run this with --expose-gc');
  globalThis.gc({ type });
}

function oldBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name: name }) => name === 'old_space')?.space_used_size ?? 0;
}

for (let key = 0; key < inMap; key++) pass(key);
collect('major');
let before = oldBytes();
let survived = 0;
for (let key = inMap; key < values; key++) {
  pass(key);
  if (key % valuesPerCollection > 0) continue;
  collect('minor');
  // Less than before: a full collection has happened in between.
  const now = oldBytes();
  survived += Math.max(0, now - before);
  before = now;
}
process.stdout.write(String(Math.round(survived / values)));
