import { expect, test } from 'vitest';
import type { LogIndex, EntryId, RaftStatus, Term } from '#consensus/core/types.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble } from '../testing/raft-double.ts';
import { tellOfRepairs } from './own-events.ts';

test('a loss that shows while the node runs is told once, and so is the end of its repair', () => {
  const lines: [string, object, string][] = [];
  const log = {
    debug: () => expect.fail('nothing is told here'),
    info: (fields: object, message: string) => void lines.push(['info', fields, message]),
    warn: () => expect.fail('nothing is told here'),
    error: (fields: object, message: string) => void lines.push(['error', fields, message]),
  };
  const whole: RaftStatus = new RaftDouble().status();
  const raftStatus = new RaftStatusWatch(new ManualClock(), whole);
  tellOfRepairs(raftStatus, log);
  const losing = (lost: EntryId): RaftStatus => ({ ...whole, lost });
  const place = { index: 9 as LogIndex, term: 2 as Term };
  raftStatus.update(whole);
  raftStatus.update(losing(place));
  raftStatus.update(losing({ ...place }));
  raftStatus.update(whole);
  raftStatus.update(whole);
  expect(lines.map(([level, fields]) => [level, fields])).toEqual([
    ['error', { code: 'LOG_REPAIR', lostUpTo: 9, lostTerm: 2 }],
    ['info', { lostUpTo: 9 }],
  ]);
});
