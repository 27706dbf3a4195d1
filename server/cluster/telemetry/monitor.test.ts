import { expect, test } from 'vitest';
import type { Links } from '#consensus/transport/links.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { type EventHead } from '../protocol/monitor-protocol.ts';
import type { NodeReport } from '../node-service.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { Monitor } from './monitor.ts';

const other = 'n2' as NodeId;
const counts = { term: 1, firstIndex: 1, lastIndex: 1, commitIndex: 1, appliedIndex: 1, uptimeSeconds: 1 };
const report = { id: other, role: 'FOLLOWER', ...counts, log: [], links: [], cache: {} };
const address = { id: other, peer: 'b:1', publicUrl: '' };
const events = { incarnation: 'a', sequence: 0 };
const message = { about: 'report', report, hasQuorum: true, watching: false, address, events };

function monitorWith(clock: ManualClock): Monitor {
  return new Monitor({
    self,
    links: {} as Links,
    clock,
    raftStatus: new RaftStatusWatch(clock, new RaftDouble().status()),
    members: () => [self],
    report: () => ({ links: [] as NodeReport['links'] }) as NodeReport,
    address: { id: self, peer: 'a:1', publicUrl: '' },
    onAddress: () => undefined,
    events: () => ({}) as EventHead,
    onEvents: () => undefined,
  });
}

test('those who watch the cluster are told when a node falls silent', async () => {
  const clock = new ManualClock();
  const monitor = monitorWith(clock);
  const seen: (boolean | undefined)[] = [];
  const stop = monitor.watch(() => seen.push(monitor.heard().get(other)?.isReachable));
  monitor.start();
  await clock.advance(1_000);
  monitor.onMessage(other, message);
  await clock.advance(1_000);
  expect(seen.at(-1)).toBe(true);
  await clock.advance(3_000);
  expect(seen.at(-1)).toBe(false);
  stop();
  monitor.stop();
});
