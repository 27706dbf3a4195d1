import type { Entry, LogIndex, Message, NodeId, SnapshotMark, Term } from '#consensus/core/types.ts';
import { isNoSpace } from '#consensus/storage/disk.ts';
import { SimulatedDisk, type DiskWork } from '#consensus/storage/testing/simulated-disk.ts';
import type { Random } from '../random.ts';
import type { SimulatedEvent } from '../event-queue.ts';
import { Timeline } from '../timeline.ts';
import { Evidence, type Checker } from './evidence.ts';
import { decideOnWiped } from './quarantine.ts';
import { SimulatedNetwork } from './simulated-network.ts';
import { SimulatedNode } from './simulated-node.ts';
import type { FaultProfile } from './fault-profile.ts';
import { Witness } from './witness.ts';

/** Nodes outside the cluster at first, if members change. */
const spareNodes = 2;

export interface WorldOptions {
  readonly profile: FaultProfile;
  readonly random: Random;
  readonly checkers: readonly Checker[];
  /** Called with each entry that a node applies, to inform its clients. */
  readonly onApplied: (node: SimulatedNode, entries: readonly Entry[]) => void;
  /** Called when a leader was isolated from all other nodes. */
  readonly onCutOff: (leader: SimulatedNode) => void;
  /** Called when a new leader should change members at once. */
  readonly onRashLeader: (leader: SimulatedNode) => void;
  readonly trace?: ((line: string) => void) | undefined;
}

/** Clock, network and nodes of one run. All checkers check each event. */
export class World {
  readonly profile: FaultProfile;
  readonly network: SimulatedNetwork;
  readonly evidence = new Evidence();
  readonly nodes: readonly SimulatedNode[];
  /** Number of cycles that all checkers checked. An idle tick is an event but is not checked. */
  checks = 0;
  readonly seen = {
    elections: 0,
    truncations: 0,
    snapshots: 0,
    crashes: 0,
    crashesInAppend: 0,
    repairs: 0,
    startsWithoutSpace: 0,
    writesWithoutSpace: 0,
    quarantines: 0,
    newDisks: 0,
  };
  /** From now on disks are fast and no new faults occur. */
  isCalm = false;
  readonly #random: Random;
  readonly #checkers: readonly Checker[];
  readonly #onCutOff: (leader: SimulatedNode) => void;
  readonly #onRashLeader: (leader: SimulatedNode) => void;
  readonly #trace: ((line: string) => void) | undefined;
  readonly #timeline = new Timeline();
  readonly #witnesses: readonly Witness[];
  readonly #positions: ReadonlyMap<NodeId, number>;

  constructor(options: WorldOptions) {
    const { profile, random } = options;
    this.profile = profile;
    this.#random = random.fork();
    this.#checkers = options.checkers;
    this.#onCutOff = options.onCutOff;
    this.#onRashLeader = options.onRashLeader;
    this.#trace = options.trace;
    this.network = new SimulatedNetwork({
      profile,
      random: random.fork(),
      deliverIn: (delayUs, message) => {
        const to = this.#positions.get(message.to);
        const node = to === undefined ? undefined : this.nodes[to];
        if (to === undefined || node === undefined) return;
        this.plan(delayUs, { node: to, label: message.kind }, () => {
          if (this.network.isCut(message.from, message.to)) this.#holdUp(message, { node, at: to });
          else if (node.isUp) node.driver.deliver(message);
        });
      },
    });
    this.nodes = this.#makeNodes(random, options.onApplied);
    this.#positions = new Map(this.nodes.map((node, at) => [node.id, at]));
    this.#witnesses = this.nodes.map((node) => node.witness);
    for (const [at, node] of this.nodes.entries()) {
      this.start(node);
      const drift = profile.drift ** (2 * this.#random.next() - 1);
      this.#tickFrom(at, node, Math.round(profile.tickUs * drift));
    }
    this.#checkTouched();
  }

  get nowUs(): number {
    return this.#timeline.nowUs;
  }

  get events(): number {
    return this.#timeline.events;
  }

  get digest(): number {
    return this.#timeline.digest;
  }

  /** If the node is suspended at that time, the event happens when it resumes. */
  plan(delayUs: number, what: { readonly node: number | null; readonly label: string }, run: () => void): void {
    this.#timeline.plan(delayUs, what, run);
  }

  /** Runs the next event, then the checkers. */
  step(): void {
    const event = this.#timeline.next();
    if (event === null) return;
    event.run();
    this.#checkTouched();
    if (this.#trace !== undefined) this.#traceEvent(event);
  }

  crash(node: SimulatedNode, how: 'process' | 'power'): void {
    this.resume(node);
    this.seen.crashes += 1;
    if (node.disk.isUnderWay('append')) this.seen.crashesInAppend += 1;
    node.crash(how);
    const downTicks = this.#random.between(1, this.isCalm ? 40 : this.profile.restartTicksMax);
    this.plan(downTicks * this.profile.tickUs, { node: null, label: `${node.id}: restart` }, () => {
      this.start(node);
    });
    // Most nodes with a connection to it notice that it ended.
    for (const [at, other] of this.nodes.entries()) {
      if (other === node || this.#random.chance(0.3)) continue;
      this.plan(this.#random.between(50, this.profile.tickUs), { node: at, label: 'peer closed' }, () => {
        if (other.isUp && !node.isUp && !this.network.isCut(node.id, other.id)) other.driver.peerClosed(node.id);
      });
    }
  }

  /** Starts the process if its disk allows it. A full disk is tried again. A damaged or empty one needs an operator. */
  start(node: SimulatedNode): void {
    if (node.isUp || node.isHeldDown) return;
    if (node.isWiped && !this.#letIn(node)) return;
    try {
      node.start();
      // Detected damage costs nothing, or only entries that other nodes have.
      node.isDamaged = node.witness.isUnderRepair;
    } catch (error) {
      if (node.disk.isFull && isNoSpace(error)) {
        this.seen.startsWithoutSpace += 1;
        const again = (): void => this.start(node);
        this.plan(5 * this.profile.tickUs, { node: null, label: `${node.id}: starts again` }, again);
      } else throw error;
    }
  }

  /** The node is down and restarts with an empty disk; `start` handles the rest. */
  wipe(node: SimulatedNode): void {
    if (node.isUp) this.crash(node, 'process');
    node.wipe();
  }

  /** Whether the node takes part from now on. If disks are replaced, it waits until it is added. */
  #letIn(node: SimulatedNode): boolean {
    const decision = decideOnWiped(node, this);
    const isReplaced = this.profile.newDiskProbability > 0 && !this.isCalm;
    if (decision.kind === 'become' || decision.kind === 'done') return true;
    if (decision.kind === 'join') {
      this.seen.newDisks += 1;
      node.join(decision.joining);
      if (isReplaced) this.#changeGuard(decision.joining.leader);
      return true;
    }
    this.seen.quarantines += 1;
    if (this.profile.newDiskProbability > 0)
      this.plan(2 * this.profile.tickUs, { node: null, label: `${node.id}: asks again` }, () => this.start(node));
    return false;
  }

  /** Isolates the leader while clients keep using it for a while. */
  cutOff(leader: SimulatedNode): void {
    const others = this.nodes.filter((node) => node !== leader).map((node) => node.id);
    this.network.partition([leader.id], others);
    this.#onCutOff(leader);
  }

  pause(node: SimulatedNode): void {
    node.isPaused = true;
    this.#timeline.pause(this.nodes.indexOf(node));
  }

  resume(node: SimulatedNode): void {
    if (!node.isPaused) return;
    node.isPaused = false;
    // Events that waited in its sockets and timers are handled in any order, so clients may come before peers.
    this.#timeline.resume(this.nodes.indexOf(node), (waited) => this.#random.shuffled(waited));
  }

  /** The link was cut while this message was under way. */
  #holdUp(message: Message, { node, at }: { readonly node: SimulatedNode; readonly at: number }): void {
    const { isCutAtOnce, lateUs } = this.profile;
    if (isCutAtOnce) return;
    this.plan(this.#random.between(1, lateUs), { node: at, label: `late ${message.kind}` }, () => {
      if (node.isUp) node.driver.deliver(message);
    });
  }

  #tickFrom(at: number, node: SimulatedNode, everyUs: number): void {
    const tick = (): void => {
      if (node.isUp && this.nowUs >= node.clockStandsUntilUs) node.driver.tick();
      // Without pre-vote, a node with a fast clock and an old configuration always has a higher term than the nodes
      // that could win. No random timeout compensates for that (thesis 9.6).
      const isMended = this.isCalm && !this.profile.preVote;
      this.plan(isMended ? this.profile.tickUs : everyUs, { node: at, label: 'tick' }, tick);
    };
    this.plan(this.#random.between(1, everyUs), { node: at, label: 'tick' }, tick);
  }

  #makeNodes(random: Random, onApplied: WorldOptions['onApplied']): readonly SimulatedNode[] {
    const { profile } = this;
    const count = profile.voters + profile.learners + (profile.isMembershipChanging ? spareNodes : 0);
    const ids = Array.from({ length: count }, (_, at) => `n${at + 1}` as NodeId);
    const initialConfiguration = {
      voters: ids.slice(0, profile.voters),
      learners: ids.slice(profile.voters, profile.voters + profile.learners),
    };
    return ids.map((id, at) => {
      const witness = new Witness(id, emptyLog(initialConfiguration));
      const disk = this.#makeDisk(at, random.fork());
      const node: SimulatedNode = new SimulatedNode({
        id,
        initialConfiguration,
        profile,
        disk,
        witness,
        random: random.fork().next,
        send: (message) => this.network.send(message),
        onApplied: (entries) => onApplied(node, entries),
        onDiskFailure: () =>
          this.plan(1, { node: null, label: `${id}: disk failed` }, () => node.isUp && this.crash(node, 'process')),
        onDiskFull: (retry) => {
          const { driver } = node;
          this.seen.writesWithoutSpace += 1;
          // The process may have ended meanwhile.
          const again = (): void => {
            if (node.isUp && node.driver === driver) retry();
          };
          this.plan(3 * profile.tickUs, { node: at, label: 'write is tried again' }, again);
        },
      });
      return node;
    });
  }

  #makeDisk(at: number, random: Random): SimulatedDisk {
    const [least, most] = this.profile.diskUs;
    const schedule = (step: () => void, work: DiskWork): void => {
      const slow = !this.isCalm && random.chance(0.03) ? this.profile.slowDiskFactor : 1;
      const node = this.nodes[at];
      const calmUs = 0.2 * this.profile.tickUs;
      const workUs = random.between(least, this.isCalm ? Math.min(most, Math.max(least, calmUs)) : most) * slow;
      const takesUs = Math.max(workUs, (node?.diskHangsUntilUs ?? 0) - this.nowUs);
      this.plan(takesUs, { node: at, label: `disk ${work}` }, step);
      if (node?.isToCrashInAppend !== true || work !== 'append') return;
      node.isToCrashInAppend = false;
      const how = random.chance(0.5) ? 'process' : 'power';
      this.plan(
        random.below(takesUs),
        { node: null, label: `${node.id}: crash in append` },
        () => node.isUp && this.crash(node, how),
      );
    };
    return new SimulatedDisk({ schedule, random: random.next });
  }

  #checkTouched(): void {
    // An index loop instead of an iterator, because every event goes through it.
    for (let at = 0; at < this.nodes.length; at++) {
      const node = this.nodes[at];
      if (node?.witness.isTouched === true) this.#check(node);
    }
  }

  #check(node: SimulatedNode): void {
    const { witness } = node;
    node.refreshStatus();
    if (witness.hasNews) {
      this.checks += 1;
      this.#count(node);
      const observation = this.evidence.observationOf(witness, this.#witnesses);
      for (const checker of this.#checkers) checker.check(observation);
      this.evidence.close(observation);
      if (this.#trace !== undefined) this.#trace(describe(witness));
      this.#timeline.digest =
        (Math.imul(this.#timeline.digest, 33) + (witness.status?.term ?? 0) + 7 * witness.log.lastIndex) | 0;
    }
    const wasUnderRepair = witness.isUnderRepair;
    witness.endCycle();
    if (!wasUnderRepair || witness.isUnderRepair) return;
    this.seen.repairs += 1;
    node.isDamaged = false;
  }

  #count(node: SimulatedNode): void {
    const { status, before, cycle } = node.witness;
    if (status?.role === 'leader' && before?.role !== 'leader') {
      this.seen.elections += 1;
      if (this.#random.chance(this.profile.newLeaderFallsProbability)) this.#failSoon(node);
      if (!this.isCalm && this.#random.chance(this.profile.rashChangeProbability)) this.#changeSoon(node);
    }
    if (status?.role === 'candidate' && before?.role !== 'candidate') {
      if (this.#random.chance(this.profile.newCandidateFallsProbability)) this.#losePowerSoon(node);
    }
    for (const write of cycle.writes) if (write.truncateFrom !== null) this.seen.truncations += 1;
    this.seen.snapshots += cycle.restarts.length;
  }

  /** The leader fails, and a node that was down returns, possibly without any recent change. */
  #changeGuard(leading: NodeId): void {
    for (const node of this.nodes) {
      if (node.id === leading) this.#failSoon(node);
      else if (!node.isUp && !node.isWiped) this.start(node);
    }
  }

  #failSoon(leader: SimulatedNode): void {
    // Half of them fail before a peer can have received their first entries.
    const delayUs = this.#random.chance(0.5)
      ? this.#random.between(2, this.profile.delayUs[1])
      : 3 * this.profile.tickUs;
    const event = { node: null, label: `${leader.id}: falls` };
    this.plan(this.#random.between(1, delayUs), event, () => {
      if (this.isCalm || !leader.isUp) return;
      if (this.#random.chance(0.4)) return this.crash(leader, 'process');
      if (this.#random.chance(0.5)) this.cutOff(leader);
      else this.#keepHalf(leader);
      this.plan(this.#random.between(2, 30) * this.profile.tickUs, { node: null, label: 'join' }, () =>
        this.network.joinAll(),
      );
    });
  }

  /** Usually before its disk has written its entries. */
  #losePowerSoon(candidate: SimulatedNode): void {
    const delayUs = this.#random.between(1, this.profile.diskUs[1]);
    this.plan(delayUs, { node: null, label: `${candidate.id}: falls as a candidate` }, () => {
      if (!this.isCalm && candidate.isUp && candidate.status?.role !== 'leader') this.crash(candidate, 'power');
    });
  }

  /** The leader keeps contact with half of its voters, including itself: no majority, unless the members change. */
  #keepHalf(leader: SimulatedNode): void {
    const voters = leader.status?.configuration.voters ?? [];
    const others = this.#random.shuffled(voters.filter((id) => id !== leader.id));
    const kept = [leader.id, ...others.slice(0, Math.max(0, Math.floor(voters.length / 2) - 1))];
    const ids = this.nodes.map((node) => node.id);
    this.network.joinAll();
    this.network.partition(
      kept,
      ids.filter((id) => !kept.includes(id)),
    );
  }

  /** Usually before it has committed anything. */
  #changeSoon(leader: SimulatedNode): void {
    this.plan(1, { node: null, label: `${leader.id}: changes members as a new leader` }, () => {
      if (leader.isUp && !leader.isPaused) this.#onRashLeader(leader);
    });
  }

  #traceEvent(event: SimulatedEvent): void {
    const who = event.node === null ? '' : ` at ${this.nodes[event.node]?.id}`;
    this.#trace?.(`${this.events}. ${(this.nowUs / this.profile.tickUs).toFixed(2)}: ${event.label}${who}`);
  }
}

function emptyLog(configuration: SnapshotMark['configuration']): ConstructorParameters<typeof Witness>[1] {
  const mark: SnapshotMark = { index: 0 as LogIndex, term: 0 as Term, configuration };
  return { hardState: { term: 0 as Term, votedFor: null }, mark, entries: [], tornBytes: 0 };
}

function describe({ id, status, log, cycle }: Witness): string {
  if (status === null) return `    ${id} is down`;
  const { role, term, commitIndex } = status;
  const writes = cycle.writes.map((write) => {
    const vote = write.hardState === null ? '' : ` vote ${write.hardState.term}:${write.hardState.votedFor}`;
    const cut = write.truncateFrom === null ? '' : ` truncate ${write.truncateFrom}`;
    const reset = write.reset === null ? '' : ` reset ${write.reset.index}`;
    const added = write.entries.map((entry) => ` +${entry.index}:${entry.term}`).join('');
    return `[${write.sequence}${vote}${reset}${cut}${added}]`;
  });
  const sent = cycle.sent.map((message) => `${message.kind}>${message.to}`).join(' ');
  return `    ${id} ${role} term ${term} log ${log.mark.index}..${log.lastIndex} commit ${commitIndex} ${writes.join('')} ${sent}`;
}
