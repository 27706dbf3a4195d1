import { expect, test, vi } from 'vitest';
import type { NodeId } from '#server/graph/identifiers.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { WarmWait } from './warm-wait.ts';

const id = 'n2' as NodeId;
const warm = { id, plugged: true, knownLeader: id as NodeId | null, isWarm: true };
type Other = typeof warm;

function starting(others: readonly Other[]) {
  const [clock, log] = [new ManualClock(), { info: vi.fn(), warn: vi.fn() }];
  const progress = { text: 'built 1 of 2 indexes', isStalled: false };
  const links = { self: 'n1' as NodeId, request: vi.fn((to: NodeId) => Promise.reject(new Error(`${to} is away`))) };
  const wait = new WarmWait({ clock, log, links, waitMsMax: 60_000, progress: () => progress, others: () => others });
  return { clock, links, log, progress, wait };
}

test.each<[string, boolean, Other[]]>([
  ['a warm node', true, [warm]],
  ['no node', false, []],
  ['a cold node', false, [{ ...warm, isWarm: false }]],
  ['an unplugged node', false, [{ ...warm, plugged: false }]],
  ['a node without a leader', false, [{ ...warm, knownLeader: null }]],
])('beside %s, a cold node waits: %s', (_, waits, others) => {
  expect(starting(others).wait.reason(true) !== null).toBe(waits);
});

test('the wait outlasts a change of the leader, but not the loss of the warm nodes', async () => {
  const others = [warm];
  const { clock, wait } = starting(others);
  for (const canLoad of [true, false, false, true, true]) {
    expect(wait.reason(canLoad)).toContain('built 1 of 2 indexes');
    await clock.advance(600);
  }
  others.pop();
  wait.reason(true);
  await clock.advance(1_000);
  expect(wait.reason(true)).toBeNull();
});

test('a node that cannot load the graph does not wait', () => {
  const { progress, wait } = starting([warm]);
  expect(wait.reason(false)).toBeNull();
  progress.isStalled = true;
  expect(wait.reason(true)).toBeNull();
});

test('the wait has a bound, and the log names its setting', async () => {
  const { clock, log, wait } = starting([warm]);
  await clock.advance(59_999);
  const reason = wait.reason(true);
  expect(log.info).toHaveBeenCalledWith({}, reason);
  await clock.advance(1);
  expect(wait.reason(true)).toBeNull();
  wait.onReady();
  expect(log.warn).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('INSTAFACE_WARM_UP_MS_MAX'));
});

test('the leader and warm nodes are asked for their indexes, and need not answer', async () => {
  const { links, wait } = starting([warm]);
  expect(await wait.indexesOfOthers('n3' as NodeId)).toEqual([]);
  expect(links.request.mock.calls.map(([to]) => to)).toEqual(['n3', 'n2']);
});
