import { expect, test } from 'vitest';
import type { Links } from '#consensus/transport/links.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { NodeReport } from '../node-service.ts';
import type { EventHead } from '../protocol/event-protocol.ts';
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

function monitorWith(clock: ManualClock, given: Partial<ConstructorParameters<typeof Monitor>[0]> = {}): Monitor {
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
    ...given,
  });
}

test('those who watch the cluster are notified when a node falls silent', async () => {
  const clock = new ManualClock();
  const monitor = monitorWith(clock);
  const seen: boolean[] = [];
  const stop = monitor.watch(() => seen.push(monitor.reachableReports().some(({ id }) => id === other)));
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

test('what is true of the other members is known only when each has reported', () => {
  const monitor = monitorWith(new ManualClock(), { members: () => [self, other] });
  const haveTerm = (wanted: number) => monitor.isTrueOfOthers(({ term }) => term === wanted);
  expect(haveTerm(1)).toBe(null);
  monitor.onMessage(other, message);
  expect([haveTerm(1), haveTerm(2)]).toEqual([true, false]);
});
