import { allCheckers } from './all-checkers.ts';
import { Random } from '../random.ts';
import { Violation } from './evidence.ts';
import { Faults } from './faults.ts';
import { SimulatedClient } from './simulated-client.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { drawProfile } from './draw-profile.ts';
import type { ProfileKind } from './fault-profile.ts';
import { World } from './world.ts';

/** The results of one seed. The counters show whether a run tested what it should. */
export interface SeedResult {
  readonly seed: number;
  readonly profile: ProfileKind;
  readonly events: number;
  /** The cycles of nodes that all checkers checked. */
  readonly checks: number;
  readonly simulatedUs: number;
  readonly faults: number;
  readonly proposals: number;
  readonly acknowledged: number;
  readonly elections: number;
  readonly truncations: number;
  readonly crashes: number;
  readonly crashesInAppend: number;
  readonly snapshots: number;
  readonly tornTails: number;
  readonly diskFailures: number;
  readonly partitions: number;
  readonly pauses: number;
  readonly hungDisks: number;
  readonly fullDisks: number;
  readonly startsWithoutSpace: number;
  readonly writesWithoutSpace: number;
  readonly bitFlips: number;
  readonly repairs: number;
  readonly wipes: number;
  readonly quarantines: number;
  readonly newDisks: number;
  readonly clockFaults: number;
  readonly reads: number;
  readonly transfers: number;
  readonly configurations: number;
  /** Equal in every run of this seed with the same code. */
  readonly digest: number;
}

/** A property was violated, or an expected event did not happen. */
export class SeedFailed extends Error {
  readonly seed: number;
  readonly events: number;

  constructor(options: { readonly seed: number; readonly events: number; readonly cause: unknown }) {
    const { seed, events, cause } = options;
    super(`seed ${seed}, event ${events}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.name = 'SeedFailed';
    this.seed = seed;
    this.events = events;
  }
}

export const eventsMin = 2000;
export const proposalsMin = 100;
/**
 * A healed majority must work within this many election timeouts, and all nodes must agree within the same number
 * again.
 */
const livenessTimeouts = 60;

export interface SeedOptions {
  readonly trace?: (line: string) => void;
  /** Replaces the kind of fault profile that the seed draws. */
  readonly profile?: ProfileKind;
}

/**
 * One complete run: a phase with faults (the storm), then a healed majority, then everything healed. Throws SeedFailed.
 */
export function runSeed(seed: number, options: SeedOptions = {}): SeedResult {
  const random = new Random(seed);
  const profile = drawProfile(random, options.profile ?? null);
  const checkers = allCheckers();
  const client = new SimulatedClient(random.fork());
  let world: World | null = null;
  try {
    world = new World({
      profile,
      random,
      checkers,
      trace: options.trace,
      onCutOff: (leader) => world !== null && client.useWhileCutOff(leader, world),
      onRashLeader: (leader) => world !== null && client.changeMembers(leader, world),
      onApplied: (node, entries) => world !== null && client.onApplied(world, node, entries),
    });
    const run = new Run(world, client, random.fork());
    run.storm();
    run.mendMajority();
    run.mendAll();
    return { seed, ...run.counts() };
  } catch (cause) {
    throw new SeedFailed({ seed, events: world?.events ?? 0, cause });
  }
}

class Run {
  readonly #world: World;
  readonly #client: SimulatedClient;
  readonly #random: Random;
  readonly #faults: Faults;
  #isClientActing = true;

  constructor(world: World, client: SimulatedClient, random: Random) {
    this.#world = world;
    this.#client = client;
    this.#random = random;
    this.#faults = new Faults(world, random.fork());
  }

  storm(): void {
    this.#faults.begin();
    this.#planClient();
    while (this.#world.events < this.#world.profile.stormEvents) this.#world.step();
    this.#faults.end();
  }

  /** All other nodes keep their faults, or are cut off from the healed ones permanently. */
  mendMajority(): void {
    const world = this.#world;
    const { profile, nodes, network } = world;
    world.isCalm = true;
    const mended = profile.isMembershipChanging ? nodes : this.#drawMajority();
    const ids = mended.map((node) => node.id);
    network.calm(ids);
    // Without pre-vote and check-quorum, one node with a bad link can depose leaders for ever (thesis 4.2.3, 9.6). A
    // leader whose links have a round trip of up to an election timeout is as slow as they are; Raft requires faster
    // ones (Raft paper 5.6).
    const isInTime = 2 * (profile.delayUs[1] + profile.lateUs) < profile.electionTimeoutTicks * profile.tickUs;
    const isRestCutOff = !profile.preVote || !profile.checkQuorum || !isInTime || this.#random.chance(0.5);
    for (const node of nodes.filter((each) => !mended.includes(each))) {
      node.isHeldDown = true;
      if (isRestCutOff) network.partition([node.id], ids);
    }
    for (const node of mended) this.#mend(node);
    // One of the other nodes may lead the healed ones, although some of them do not hear it. Then the cluster works,
    // but not on every node.
    const serving = isRestCutOff && !profile.isMembershipChanging ? mended : [];
    this.#until(
      `[${ids.join(' ')}] serve again`,
      this.#proposeUntilApplied(() => serving),
    );
  }

  mendAll(): void {
    const world = this.#world;
    world.network.calm(world.nodes.map((node) => node.id));
    for (const node of world.nodes) this.#mend(node);
    this.#until(
      'everybody serves',
      this.#proposeUntilApplied(() => this.#members()),
    );
    while (world.events < eventsMin || this.#client.proposals < proposalsMin) world.step();
    this.#isClientActing = false;
    this.#until('everybody agrees', () =>
      this.#members().every(
        ({ witness, isUp }) =>
          isUp &&
          witness.appliedIndex === world.evidence.committedIndex &&
          witness.log.lastIndex === witness.appliedIndex,
      ),
    );
    this.#closeTheBooks();
  }

  counts(): Omit<SeedResult, 'seed'> {
    const { events, checks, nowUs, profile, digest, seen, evidence, nodes } = this.#world;
    const { proposals, transfers, configurations } = this.#client;
    return {
      profile: profile.kind,
      events,
      checks,
      simulatedUs: nowUs,
      proposals,
      acknowledged: evidence.acknowledged.length,
      ...seen,
      ...this.#faults.seen,
      tornTails: nodes.reduce((sum, node) => sum + node.tornTails, 0),
      reads: nodes.reduce((sum, node) => sum + node.witness.readsAnswered, 0),
      transfers,
      configurations,
      digest,
    };
  }

  #planClient(): void {
    const { isCalm, profile } = this.#world;
    const { proposalEveryUs: stormyUs, calmProposalEveryUs: calmUs } = profile;
    const proposalEveryUs = isCalm ? Math.min(stormyUs, calmUs) : stormyUs;
    this.#world.plan(this.#random.between(1, 4 * proposalEveryUs), { node: null, label: 'client' }, () => {
      if (this.#isClientActing) this.#client.act(this.#world);
      this.#planClient();
    });
  }

  #drawMajority(): readonly SimulatedNode[] {
    const { nodes, profile } = this.#world;
    const voters = nodes.slice(0, profile.voters);
    const sound = this.#random.shuffled(voters.filter((node) => !node.isLost));
    return sound.slice(0, Math.floor(voters.length / 2) + 1);
  }

  #mend(node: SimulatedNode): void {
    node.isHeldDown = false;
    node.isToCrashInAppend = false;
    node.disk.failNothing();
    node.disk.freeSpace();
    node.diskHangsUntilUs = 0;
    node.clockStandsUntilUs = 0;
    this.#world.resume(node);
    this.#world.plan(1, { node: null, label: `${node.id}: mended` }, () => this.#world.start(node));
  }

  /** The members in the newest leader's configuration, as far as they can restart. */
  #members(): readonly SimulatedNode[] {
    const { nodes } = this.#world;
    const leader = nodes
      .filter((node) => node.status?.role === 'leader')
      .toSorted((a, b) => (b.status?.term ?? 0) - (a.status?.term ?? 0))[0];
    const { voters, learners } = leader?.status?.configuration ?? { voters: [], learners: [] };
    return nodes.filter(
      ({ id, isLost }) => !isLost && (leader === undefined || voters.includes(id) || learners.includes(id)),
    );
  }

  /** True once an entry that follows everything committed at this call is acknowledged, and applied by these nodes. */
  #proposeUntilApplied(nodes: () => readonly SimulatedNode[]): () => boolean {
    const { evidence } = this.#world;
    const committedBefore = evidence.committedIndex;
    const acknowledgedBefore = evidence.acknowledged.length;
    return () => {
      if (evidence.acknowledged.length === acknowledgedBefore) return false;
      const first = evidence.acknowledged.slice(acknowledgedBefore).find(({ entry }) => entry.index > committedBefore);
      return (
        first !== undefined && nodes().every(({ witness, isUp }) => isUp && witness.appliedIndex >= first.entry.index)
      );
    };
  }

  #until(what: string, isDone: () => boolean): void {
    const world = this.#world;
    const deadlineUs = world.nowUs + livenessTimeouts * world.profile.electionTimeoutTicks * world.profile.tickUs;
    while (!isDone()) {
      if (world.nowUs > deadlineUs)
        throw new Violation('liveness', `not within ${livenessTimeouts} election timeouts: ${what}`);
      world.step();
    }
  }

  #closeTheBooks(): void {
    const { evidence, nodes } = this.#world;
    for (const { entry } of evidence.acknowledged) {
      const committed = evidence.committedAt(entry.index)?.entry;
      if (committed?.term !== entry.term)
        throw new Violation('acknowledged is kept', `entry ${entry.index} of term ${entry.term} is gone`);
    }
    for (const node of nodes)
      if (!node.isLogAsWritten())
        throw new Violation('disk before memory', `${node.id} holds another log than it had written`);
  }
}
