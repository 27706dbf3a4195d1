import type { Declarations } from '#server/graph/declarations.ts';
import { Random } from '../random.ts';
import { Violation } from '../consensus/evidence.ts';
import { SeedFailed } from '../consensus/run-seed.ts';
import { ClusterClients } from './cluster-clients.ts';
import { ClusterFaults } from './cluster-faults.ts';
import { ClusterOperator } from './cluster-operator.ts';
import { ClusterSubscribers } from './cluster-subscribers.ts';
import type { ClusterNode } from './cluster-node.ts';
import type { ClusterProfile } from './cluster-profile.ts';
import { ClusterWorld } from './cluster-world.ts';
import { drawClusterProfile } from './draw-cluster-profile.ts';
import { inMacrotask } from './drain-microtasks.ts';
import { allClusterCheckers } from './checkers/all-cluster-checkers.ts';

export interface ClusterSeedResult {
  readonly seed: number;
  readonly events: number;
  /** Number of events that the checkers checked. */
  readonly checks: number;
  /** Number of values from caches, fills, answers and the database that were compared with the log. */
  readonly values: number;
  readonly simulatedMs: number;
  readonly mutations: number;
  readonly faults: number;
  /** How often each kind of event happened, see `cluster-coverage.ts`. */
  readonly seen: Readonly<Record<string, number>>;
  readonly profile: ClusterProfile;
  /** Equal in every run of this seed with the same code. */
  readonly digest: number;
}

export interface ClusterSeedOptions {
  readonly declarations: Declarations;
  readonly trace?: (line: string) => void;
  readonly sweepEvery?: number | undefined;
}

/** After healing, the cluster must work within this time, and all nodes must agree within the same time again. */
const livenessMs = 40_000;

/**
 * One complete run: a phase with faults (the storm), then a healed majority, then everything healed. Rejects with
 * SeedFailed.
 */
export function runClusterSeed(seed: number, options: ClusterSeedOptions): Promise<ClusterSeedResult> {
  return inMacrotask(() => {
    const random = new Random(seed);
    const profile = drawClusterProfile(seed, random);
    let run: Run | null = null;
    try {
      run = new Run(profile, random, options);
      run.storm();
      run.mendMajority();
      run.mendAll();
      return run.result(seed);
    } catch (cause) {
      throw new SeedFailed({ seed, events: run?.world.events ?? 0, cause });
    }
  });
}

class Run {
  readonly world: ClusterWorld;
  readonly #clients: ClusterClients;
  readonly #faults: ClusterFaults;
  readonly #operator: ClusterOperator;
  readonly #subscribers: ClusterSubscribers;
  readonly #random: Random;

  constructor(profile: ClusterProfile, random: Random, { declarations, trace, sweepEvery }: ClusterSeedOptions) {
    this.world = new ClusterWorld({ profile, random, checkers: allClusterCheckers(), declarations, trace, sweepEvery });
    this.#clients = new ClusterClients(this.world, random.fork());
    this.#faults = new ClusterFaults(this.world, random.fork());
    this.#random = random.fork();
    this.#operator = new ClusterOperator(this.world, random.fork());
    this.#subscribers = new ClusterSubscribers(this.world, random.fork());
  }

  storm(): void {
    const { world } = this;
    this.#clients.begin();
    this.#faults.begin();
    this.#operator.begin();
    this.#subscribers.begin();
    const endUs = world.profile.stormSeconds * 1_000_000;
    while (world.nowUs < endUs) world.step();
    this.#faults.end();
  }

  /**
   * The other nodes keep their faults and are cut off. If members change, the majority is unknown, so all nodes are
   * healed.
   */
  mendMajority(): void {
    const { nodes, network, profile } = this.world;
    const majority = profile.operatorPauseMs > 0 ? nodes.length : Math.floor(nodes.length / 2) + 1;
    const mended = this.#random.shuffled(nodes).slice(0, majority);
    this.world.isCalm = true;
    network.isCalm = true;
    network.joinAll();
    const rest = nodes.filter((node) => !mended.includes(node));
    for (const node of rest) node.isHeldDown = true;
    network.partition(
      rest.map(({ id }) => id),
      mended.map(({ id }) => id),
    );
    for (const node of mended) this.#mend(node);
    this.world.moods.clear();
    this.#untilServed(`${mended.map(({ id }) => id).join(' ')} serve again`);
  }

  mendAll(): void {
    const { world } = this;
    world.network.joinAll();
    for (const node of world.nodes) this.#mend(node);
    this.#operator.end();
    this.#until('all are members again', () => this.#operator.isQuiet);
    this.#untilServed('everybody serves');
    this.#clients.end();
    // Without clients, an unfinished deletion may be the only work left. If it never ends, a checker reports it.
    this.#within(() => this.#clients.isQuiet && !world.isDeleting);
    this.#until('everybody agrees', () => {
      const end = world.graph.index;
      const leader = world.leader();
      return (
        leader !== undefined &&
        leader.driver.status().lastIndex === end &&
        world.database.mark?.index === end &&
        this.#clients.isQuiet &&
        world.endpoints.every((endpoint) => endpoint.view?.appliedIndex === end)
      );
    });
    this.#subscribers.end();
    this.#until('subscribers have heard of everything', () => this.#subscribers.isUpToDate);
    world.checkEnd();
    this.#clients.checkHistory();
    this.#until('everybody is ready', () => world.nodes.every(({ service }) => service.health().ready));
  }

  result(seed: number): ClusterSeedResult {
    const { events, checks, digest, seen, nowUs, profile } = this.world;
    const { mutations } = this.#clients;
    const { faults } = this.#faults;
    const counts = { ...seen, 'locks broken': this.world.database.locksBroken };
    const values = this.world.graph.compared;
    return {
      seed,
      events,
      checks: checks,
      values,
      simulatedMs: nowUs / 1000,
      mutations,
      faults,
      seen: counts,
      profile,
      digest,
    };
  }

  #mend(node: ClusterNode): void {
    node.isHeldDown = false;
    node.disk.failNothing();
    this.world.resume(node);
    if (node.isUp) node.links.setPlugged(true);
    else if (!node.isUp) node.start();
  }

  /** Whether a mutation that began after this call is acknowledged. The commit proves it. */
  #untilServed(what: string): void {
    const { world } = this;
    const before = world.graph.index;
    this.#until(what, () => world.acknowledgedIndex > before);
  }

  #until(what: string, isDone: () => boolean): void {
    if (!this.#within(isDone)) throw new Violation('liveness', `not within ${livenessMs} ms: ${what}`);
  }

  /** Whether it is done in time. */
  #within(isDone: () => boolean): boolean {
    const { world } = this;
    const deadlineUs = world.nowUs + livenessMs * 1000;
    while (!isDone()) {
      if (world.nowUs > deadlineUs) return false;
      world.step();
    }
    return true;
  }
}
