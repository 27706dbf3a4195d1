import { expect, test } from 'vitest';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { NodeReport } from '../node-service.ts';
import { BackupWatch } from './backup-watch.ts';

function watchWith(firstIndex: number, more: Pick<NodeReport, 'archived' | 'backup'>): BackupWatch {
  const report = { id: 'n1' as NodeId, firstIndex: firstIndex as LogIndex, ...more };
  return new BackupWatch({ clock: { nowMs: () => 9_000 }, file: undefined, reports: () => [report] });
}

test.each([
  [11, null, ['n1'], []],
  [12, null, [], []],
  [50, { from: 11, to: 49 }, [], ['n1']],
  [50, { from: 12, to: 49 }, [], []],
  [50, { from: 11, to: 48 }, [], []],
])('what reaches back to commit 10, of a log from %i and the archive %j', (firstIndex, archived, logs, archives) => {
  const watch = watchWith(firstIndex, { archived, backup: { sequence: 1, index: 10, atMs: 2_000 } });
  expect(watch.state()).toEqual({ index: 10, ageSeconds: 7, logs, archives });
});

test('a new backup replaces one that a wrong clock has dated in the future', () => {
  const watch = watchWith(1, { archived: null, backup: { sequence: 4, index: 10, atMs: 1_000_000 } });
  watch.note(20);
  expect(watch.state()).toMatchObject({ index: 20 });
});
