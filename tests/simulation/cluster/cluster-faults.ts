import type { NodeId } from '#consensus/core/types.ts';
import { hungMs } from '#server/cluster/read-view/read-view-feed.ts';
import type { Random } from '../random.ts';
import type { ClusterNode } from './cluster-node.ts';
import type { ClusterThread } from './cluster-thread.ts';
import { clusterFaultKinds, type ClusterFaultKind } from './cluster-profile.ts';
import type { ClusterWorld } from './cluster-world.ts';
import type { DatabaseMood } from './simulated-store.ts';

/** Far enough to put an idempotency key into the future, or to make it expire. */
const calendarJumpMsMax = 9 * 86_400_000;
const goesBackTransactionsMax = 6;
const absenceMsMax = 1_500;
/** Long enough for the node to need a snapshot. */
const backMsMax = 400;
/** Several election timeouts. */
const muteMsMax = 1_000;

/** Injects random faults into nodes, links, clocks and the database, and heals some of them after a while. */
export class ClusterFaults {
  faults = 0;
  readonly #world: ClusterWorld;
  readonly #random: Random;
  #isOver = false;

  constructor(world: ClusterWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  begin(): void {
    this.#planNext();
  }

  /** Stops new faults. Existing ones stay. */
  end(): void {
    this.#isOver = true;
  }

  #planNext(): void {
    const world = this.#world;
    world.plan(this.#random.between(1, 2_000 * world.profile.faultEveryMs), { node: null, label: 'fault' }, () => {
      if (this.#isOver) return;
      const kind = this.#random.pickByWeight(clusterFaultKinds, world.profile.faults) ?? 'heal-links';
      world.count(kind);
      // Healing does not count as a fault.
      if (kind !== 'heal-links') this.faults += 1;
      this.#strike(kind, this.#random.pick(world.nodes));
      this.#planNext();
    });
  }

  #strike(kind: ClusterFaultKind, node: ClusterNode): void {
    const world = this.#world;
    const leader = world.leader() ?? node;
    switch (kind) {
      case 'crash':
        return world.crash(node, this.#how());
      case 'crash-leader':
        return world.crash(leader, this.#how());
      case 'lose-power-everywhere':
        for (const each of world.nodes) world.crash(each, 'power');
        return;
      case 'stop-in-good-order':
        return world.stop(node);
      case 'pause':
        return this.#pause(node);
      case 'pause-leader':
        return this.#pause(leader);
      case 'partition':
      case 'isolate-leader':
      case 'cut-one-way':
      case 'heal-links':
        return this.#changeLinks(kind, node);
      case 'unplug':
        return this.#unplug(this.#random.chance(0.5) ? leader : node);
      case 'transfer':
        return this.#transfer(leader, node);
      case 'calendar-jumps':
        return this.#setCalendar(node);
      case 'database-away':
        return this.#mood(this.#random.chance(0.5) ? 'all' : node.id, 'away');
      case 'database-hangs':
        return this.#mood('all', 'hangs');
      case 'database-hangs-for-leader':
        return this.#mood(leader.id, 'hangs');
      case 'database-goes-back':
        return this.#goBack();
      case 'connection-stalls':
        return this.#stall(this.#random.chance(0.7) ? leader : node);
      case 'leader-sleeps-alone':
        return this.#sleepAlone(leader);
      case 'absent-one-leads':
        return this.#absence(node);
      case 'thread-ends':
        return world.endThread(this.#random.pick(world.threads));
      case 'thread-hangs':
        return this.#hang(this.#random.pick(world.threads));
      case 'disk-full':
        return this.#fill(this.#random.chance(0.3) ? world.nodes : [this.#random.chance(0.5) ? leader : node]);
    }
  }

  /** A node learns of it by a measurement, by a write that fails, or by both. */
  #fill(nodes: readonly ClusterNode[]): void {
    for (const node of nodes) {
      const how = this.#random.pick(['measured', 'failing', 'both'] as const);
      if (how !== 'measured' && node.isUp) node.disk.fill();
      if (how !== 'failing') node.disks.change({ isFull: true });
      this.#later(3_000, `${node.id} has space again`, () => {
        node.disk.freeSpace();
        node.disks.change({ isFull: false, isLogWaiting: false });
      });
    }
  }

  /** Jumps by seconds or minutes are as frequent as those by hours or days. Sometimes all nodes are affected. */
  #setCalendar(node: ClusterNode): void {
    const drawn = this.#random.between(-1_000, 1_000);
    const offsetMs = Math.round(calendarJumpMsMax * (drawn / 1_000) ** 7);
    for (const each of drawn % 4 === 0 ? this.#world.nodes : [node]) each.calendarOffsetMs = offsetMs;
  }

  #how(): 'process' | 'power' {
    return this.#random.chance(0.5) ? 'process' : 'power';
  }

  #pause(node: ClusterNode, onResumed: () => void = () => undefined): void {
    const world = this.#world;
    const { life } = node;
    world.pause(node);
    this.#later(world.profile.pauseMsMax, `${node.id} goes on`, () => {
      if (node.life === life) world.resume(node);
      onResumed();
    });
  }

  /** Seldom for so long that the node ends the thread. */
  #hang(thread: ClusterThread): void {
    const { life } = thread;
    this.#world.pause(thread);
    this.#later(this.#random.chance(0.2) ? 2 * hungMs : 2_000, `${thread.id} goes on`, () => {
      if (thread.life === life && !thread.node.isPaused) this.#world.resume(thread);
    });
  }

  #changeLinks(kind: 'partition' | 'isolate-leader' | 'cut-one-way' | 'heal-links', node: ClusterNode): void {
    const { network, nodes } = this.#world;
    if (kind === 'heal-links') return network.joinAll();
    const ids = nodes.map(({ id }) => id);
    if (kind === 'cut-one-way') return network.cut(node.id, this.#random.pick(ids));
    const left = kind === 'partition' ? this.#someOf(ids) : [(this.#world.leader() ?? node).id];
    network.partition(
      left,
      ids.filter((id) => !left.includes(id)),
    );
  }

  #someOf(ids: readonly NodeId[]): readonly NodeId[] {
    return this.#random.shuffled(ids).slice(0, this.#random.between(1, Math.max(1, ids.length - 1)));
  }

  /** Usually shorter than an election timeout, so that only callers that wait for this connection notice it. */
  #stall(from: ClusterNode): void {
    const { network, nodes, profile } = this.#world;
    const to = this.#random.pick(nodes).id;
    const timeoutMs = profile.tickMs * profile.electionTimeoutTicks;
    const lengthMs = this.#random.between(1, this.#random.chance(0.8) ? timeoutMs : 3 * timeoutMs);
    network.stall(
      { from: from.id, to, channel: this.#random.pick(['raft', 'raft', 'fill', 'forward'] as const) },
      1_000 * lengthMs,
    );
  }

  /** After it resumes, the old leader still considers itself leader for a while, and clients use it. */
  #sleepAlone(leader: ClusterNode): void {
    const { network } = this.#world;
    this.#cutOff(leader);
    this.#pause(leader, () =>
      this.#later(muteMsMax, `${leader.id} is heard again`, () => {
        if (!this.#isOver) network.joinAll();
      }),
    );
  }

  /** A node misses commits for a while, and becomes leader soon after it is back. */
  #absence(node: ClusterNode): void {
    const { network } = this.#world;
    this.#cutOff(node);
    this.#later(absenceMsMax, `${node.id} is back`, () => {
      if (this.#isOver) return;
      network.joinAll();
      this.#later(backMsMax, `${node.id} is to lead`, () => {
        const leader = this.#world.leader();
        if (!this.#isOver && leader !== undefined) this.#transfer(leader, node);
      });
    });
  }

  #cutOff(node: ClusterNode): void {
    const { network, nodes } = this.#world;
    const others = nodes.filter((each) => each !== node);
    network.partition(
      [node.id],
      others.map(({ id }) => id),
    );
  }

  /** Sent to the node itself, like an operator does. */
  #unplug(node: ClusterNode): void {
    if (!node.isUp) return;
    const { life, links } = node;
    links.setPlugged(false);
    this.#later(4_000, `${node.id} is plugged in`, () => {
      if (node.isUp && node.life === life) links.setPlugged(true);
    });
  }

  #transfer(leader: ClusterNode, to: ClusterNode): void {
    if (!leader.isUp || leader.isPaused || leader === to) return;
    leader.service.transferLeadership(to.id).then(
      () => this.#world.count('transfers done'),
      () => this.#world.count('transfers refused'),
    );
  }

  #mood(whom: 'all' | NodeId, mood: DatabaseMood): void {
    const { moods } = this.#world;
    moods.set(whom, mood);
    this.#later(5_000, 'the database is well again', () => {
      if (moods.get(whom) === mood) moods.delete(whom);
    });
  }

  /**
   * Never further back than the log is guaranteed to reach. Otherwise an operator would have to restore a newer backup.
   */
  #goBack(): void {
    const { database, profile } = this.#world;
    const count = this.#random.between(1, goesBackTransactionsMax);
    const isKept = database.indexBefore(count) >= database.highest - profile.retainedEntries;
    if (count >= database.transactions || !isKept) return;
    this.#world.count('database went back');
    database.goBack(count);
  }

  #later(mostMs: number, label: string, run: () => void): void {
    this.#world.plan(this.#random.between(1_000, mostMs * 1_000), { node: null, label }, run);
  }
}
