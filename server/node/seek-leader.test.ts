import { afterEach, expect, test, vi } from 'vitest';
import type { MemberAddress, NodeId } from '#consensus/core/types.ts';
import { seekLeader } from './seek-leader.ts';

const everyMs = 10;
const n2: MemberAddress = { id: 'n2' as NodeId, peer: '10.0.0.2:4100', publicUrl: 'http://10.0.0.2:4000' };

afterEach(() => {
  vi.useRealTimers();
});

function seeking(members: readonly string[], { answers = true } = {}) {
  vi.useFakeTimers();
  const state = {
    leader: null as NodeId | null,
    lines: [] as unknown[][],
    asked: [] as NodeId[],
    received: [] as unknown[],
  };
  const stop = seekLeader({
    address: { id: 'n3', peerUrl: '10.0.0.3:4100', publicUrl: 'http://10.0.0.3:4000' },
    health: () => {
      return {
        node: 'n3' as NodeId,
        leader: state.leader,
        members: members as NodeId[],
        reasons: ['no leader is known'],
      };
    },
    links: () => [
      { to: 'n1' as NodeId, open: true, failure: null },
      { to: 'n2' as NodeId, open: false, failure: 'ECONNREFUSED' },
    ],
    ask: (node) => {
      if (node === 'n2' || !answers) return Promise.reject(new Error('no answer'));
      state.asked.push(node);
      return Promise.resolve({ state: { kind: 'founded', clusterId: 'c' }, members: ['n1'], addresses: [n2] });
    },
    onAddresses: (addresses) => state.received.push(...addresses),
    log: { warn: (fields: object, text: string) => void state.lines.push([fields, text]) },
    everyMs,
    looksMax: 3,
  });
  return { state, stop };
}

test('without a leader, a node asks those that it reaches for addresses, and logs once why it has none', async () => {
  const { state, stop } = seeking(['n1', 'n2', 'n3']);
  await vi.advanceTimersByTimeAsync(2 * everyMs);
  expect(state).toMatchObject({ asked: ['n1', 'n1'], received: [n2, n2], lines: [] });
  await vi.advanceTimersByTimeAsync(8 * everyMs);
  expect(state.lines).toHaveLength(1);
  expect(state.lines[0]?.[0]).toMatchObject({ code: 'NO_LEADER', unreachable: ['n2: ECONNREFUSED'], unanswered: [] });
  state.leader = 'n2' as NodeId;
  state.asked = [];
  await vi.advanceTimersByTimeAsync(8 * everyMs);
  expect(state.asked).toEqual([]);
  stop();
});

test('a removed node does not report that it has no leader', async () => {
  const { state, stop } = seeking(['n1', 'n2']);
  await vi.advanceTimersByTimeAsync(10 * everyMs);
  expect(state.lines).toEqual([]);
  stop();
  expect(vi.getTimerCount()).toBe(0);
});

test('a node whose address has changed logs how to give the others the new one', async () => {
  const { state, stop } = seeking(['n1', 'n2', 'n3'], { answers: false });
  await vi.advanceTimersByTimeAsync(3 * everyMs);
  expect(state.lines).toEqual([
    [
      expect.objectContaining({ unanswered: ['n1'] }),
      expect.stringMatching(
        /n1 can be reached, but cannot reach this node.*instaface remove n3.*add n3 --peer-url 10.0.0.3:4100/,
      ),
    ],
  ]);
  stop();
});
