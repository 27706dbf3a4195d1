import type { JournalCheck } from '#tests/support/load/recording-client.ts';
import { zero, type BenchRow } from './row.ts';

export function lostAndDoubled(name: string, checks: readonly JournalCheck[]): readonly BenchRow[] {
  const lost = new Set(checks.flatMap((check) => check.lost)).size;
  const doubled = new Set(checks.flatMap((check) => check.doubled)).size;
  const sent = `${checks[0]?.acknowledged} acknowledged of ${checks[0]?.sent} sent, on ${checks.length} nodes`;
  return [
    { name: `${name}: lost`, measured: lost, unit: 'mutations', target: zero, note: sent },
    { name: `${name}: doubled`, measured: doubled, unit: 'mutations', target: zero },
  ];
}
