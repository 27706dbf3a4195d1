import { writeFileSync } from 'node:fs';

/** Asks Linux to end this process first if the machine runs out of memory. Otherwise it ends the largest, which is the node. */
export function markAsExpendable(): void {
  try {
    writeFileSync('/proc/self/oom_score_adj', '1000', { flag: 'r+' });
  } catch {
    // Other systems lack the file.
  }
}
