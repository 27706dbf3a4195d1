import { expect, test } from 'vitest';
import { TestNetwork } from './testing/network.ts';

const three = ['n1', 'n2', 'n3'];
const electionTimeoutTicks = 10;
/** The time after which a disk counts as hung: three election timeouts. */
const graceTicks = 30;

/** n1 leads, and its disk hangs with a write under way. */
function withHungLeader(): TestNetwork {
  const network = new TestNetwork({ voters: three });
  network.elect('n1');
  network.pass(3);
  network.node('n1').isDiskSlow = true;
  network.propose('n1', 'waits');
  return network;
}

test('a leader with a hung disk hands over to a voter with a working disk, and nothing is lost', () => {
  const network = withHungLeader();
  network.pass(graceTicks);
  expect(network.node('n1').status.role).toBe('leader');
  network.pass(6);
  expect(network.node('n1').status.role).toBe('follower');
  const leader = network.waitForLeader();
  expect(leader.id).not.toBe('n1');
  expect(network.propose(leader.id, 'served')).toHaveProperty('index');
  network.pass(6);
  expect(leader.status.commitIndex).toBe(leader.status.lastIndex);
  network.node('n1').isDiskSlow = false;
  network.flush('n1');
  network.pass(6);
  expect(network.node('n1').status.commitIndex).toBe(leader.status.commitIndex);
});

test('a follower does not campaign while its disk hangs', () => {
  const network = withHungLeader();
  network.pass(graceTicks + 6);
  const at = network.sent.length;
  network.isolate('n1');
  network.tick('n1', 10 * electionTimeoutTicks);
  expect(network.kindsSince(at)).toEqual([]);
  network.node('n1').isDiskSlow = false;
  network.flush('n1');
  network.tick('n1', 3 * electionTimeoutTicks);
  expect(network.kindsSince(at)).toContain('pre-vote-request');
});

test('a slow disk that still acknowledges writes does not count as hung', () => {
  const network = withHungLeader();
  for (let write = 0; write < 10; write++) {
    network.pass(electionTimeoutTicks - 2);
    network.propose('n1', `${write}`);
    network.flushOne(network.node('n1'));
  }
  expect(network.node('n1').status).toMatchObject({ role: 'leader', transferringTo: null });
});

test('a leader whose disk is slightly slower than the others accepts every write', () => {
  const network = new TestNetwork({ voters: three });
  network.elect('n1');
  network.pass(3);
  for (const node of network.nodes.values()) node.isDiskSlow = true;
  for (let tick = 1; tick <= 300; tick++) {
    network.pass(1);
    expect(network.propose('n1', `${tick}`)).toHaveProperty('index');
    if (tick % 20 === 0) for (const name of ['n2', 'n3']) network.flush(name);
    if (tick % 20 === 3) network.flush('n1');
  }
});

test('if the other disks hang too, the leader stays', () => {
  const network = new TestNetwork({ voters: three });
  network.elect('n1');
  network.pass(3);
  for (const name of three) network.node(name).isDiskSlow = true;
  network.propose('n1', 'not stored by any disk');
  network.pass(1);
  network.pass(5 * electionTimeoutTicks);
  expect(network.node('n1').status.role).toBe('leader');
});

test('a node that did not take over is asked again only if there is no other', () => {
  const network = withHungLeader();
  network.pass(2);
  network.passes = ({ kind }) => kind !== 'timeout-now';
  network.pass(4 * electionTimeoutTicks);
  const asked = network.sent.filter(({ kind }) => kind === 'timeout-now').map(({ to }) => to);
  expect(new Set(asked)).toEqual(new Set(['n2', 'n3']));
  expect(network.node('n1').status.role).toBe('leader');
});
