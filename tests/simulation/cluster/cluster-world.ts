import type { Entry, NodeId } from '#consensus/core/types.ts';
import { SimulatedDisk } from '#consensus/storage/testing/simulated-disk.ts';
import { readFillAnswer, readFillRequest } from '#server/cluster/protocol/fill-protocol.ts';
import { isRowsRequest } from '#server/cluster/protocol/index-protocol.ts';
import { isTransferRequest } from '#server/cluster/protocol/transfer-protocol.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Random } from '../random.ts';
import { Violation } from '../consensus/evidence.ts';
import { Timeline } from '../timeline.ts';
import { ClusterNetwork } from './cluster-network.ts';
import { ClusterNode } from './cluster-node.ts';
import { ClusterThread, sharedBy } from './cluster-thread.ts';
import type { ClusterProfile } from './cluster-profile.ts';
import { drainMicrotasks } from './drain-microtasks.ts';
import type {
  ObservedChange,
  ClusterObservation,
  ClusterChecker,
  Fill,
  ObservedMutation,
  ObservedRead,
  ObservedStatus,
} from './checkers/cluster-observation.ts';
import { CommittedGraph } from './checkers/committed-graph.ts';
import { simulatedClock } from './simulated-clock.ts';
import { SimulatedDatabase } from './simulated-database.ts';
import { SimulatedLinks, type LinksWorld } from './simulated-links.ts';
import { SimulatedStore, type DatabaseMood } from './simulated-store.ts';

const sweepEveryUnsaid = 400;

export interface ClusterWorldOptions {
  readonly profile: ClusterProfile;
  readonly random: Random;
  readonly checkers: readonly ClusterChecker[];
  readonly declarations: Declarations;
  readonly trace?: ((line: string) => void) | undefined;
  /** One in this many checks is a sweep, which checks everything. */
  readonly sweepEvery?: number | undefined;
}

/** Everything that clients sent and received in one event. */
interface Observed {
  mutationsAsked: { readonly key: string; readonly hash: string }[];
  mutationsObserved: ObservedMutation[];
  readsObserved: ObservedRead[];
  statusesObserved: ObservedStatus[];
  changesObserved: ObservedChange[];
}

/** What clients can ask: a node, or one of its threads. */
export type ClientEndpoint = ClusterNode | ClusterThread;

/** Clock, network, disks, database and nodes of one run. After each event promises settle and checkers run. */
export class ClusterWorld {
  readonly profile: ClusterProfile;
  readonly declarations: Declarations;
  readonly nodes: readonly ClusterNode[];
  /** Those of the first node, then those of the next one. */
  readonly threads: readonly ClusterThread[];
  readonly network: ClusterNetwork;
  readonly database: SimulatedDatabase;
  /** The state of the database connection, for all nodes or for one. */
  readonly moods = new Map<'all' | NodeId, DatabaseMood>();
  readonly graph = new CommittedGraph();
  observed = nothingObserved();
  /** The highest commit index that was acknowledged to any client. */
  acknowledgedIndex = 0 as LogIndex;
  /** The highest commit index that each node has acknowledged, and the threads of each node together. */
  readonly answeredIndexes = new Map<string, LogIndex>();
  /** The idempotency keys of all acknowledged commits. */
  readonly settledKeys = new Set<string>();
  checks = 0;
  isCalm = false;
  #ended: Violation | null = null;
  readonly seen: Record<string, number> = {};
  readonly #random: Random;
  readonly #checkers: readonly ClusterChecker[];
  readonly #timeline = new Timeline();
  readonly #trace: ((line: string) => void) | undefined;
  readonly #sweepEvery: number;
  #committed: AppliedEntry[] = [];
  #fills: Fill[] = [];
  readonly #applied = new Map<NodeId, string>();
  #allEndpoints: readonly ClientEndpoint[] | null = null;
  /** For each node that runs: the latest commits that its threads have answered with. */
  readonly #answered = new Map<ClusterNode, Float64Array>();

  constructor(options: ClusterWorldOptions) {
    const { profile, random } = options;
    this.profile = profile;
    this.declarations = options.declarations;
    this.database = new SimulatedDatabase(options.declarations);
    this.#random = random.fork();
    this.#checkers = options.checkers;
    this.#trace = options.trace;
    this.#sweepEvery = options.sweepEvery ?? sweepEveryUnsaid;
    this.network = new ClusterNetwork({ profile, random: random.fork(), nowUs: () => this.nowUs });
    const ids = Array.from({ length: profile.nodes }, (_, at) => `n${at + 1}` as NodeId);
    this.nodes = ids.map((id, at) => this.#makeNode(id, at, ids, random));
    this.threads = this.nodes.flatMap((node) =>
      Array.from({ length: profile.threads }, (_, slot) => this.#makeThread(node, slot)),
    );
    this.nodes.forEach((node, at) => {
      node.start();
      this.#tickFrom(at, node, Math.round(profile.tickMs * 1000 * 1.02 ** (2 * this.#random.next() - 1)));
    });
    drainMicrotasks();
  }

  count(what: string): void {
    this.seen[what] = (this.seen[what] ?? 0) + 1;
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

  /** Runs in the node's current process. Never runs if that process has ended. */
  planAt(endpoint: ClientEndpoint, delayUs: number, label: string, run: () => void): void {
    this.#planIn(endpoint, endpoint.life, { delayUs, label, run });
  }

  threadsOf(node: ClusterNode): readonly ClusterThread[] {
    return this.threads.filter((thread) => thread.node === node);
  }

  /** Runs only in that process of the node: an ended process must not act through its successor. */
  #planIn(
    endpoint: ClientEndpoint,
    life: number,
    what: { readonly delayUs: number; readonly label: string; readonly run: () => void },
  ): void {
    const { delayUs, label, run } = what;
    this.plan(delayUs, { node: this.endpoints.indexOf(endpoint), label }, () => {
      if (endpoint.isUp && endpoint.life === life) run();
    });
  }

  /** Runs the next event with all its promises, then the checkers. */
  step(): void {
    const event = this.#timeline.next();
    if (event === null) return;
    event.run();
    drainMicrotasks();
    if (this.#ended !== null) throw this.#ended;
    const endpoint = event.node === null ? null : (this.endpoints[event.node] ?? null);
    this.#trace?.(
      `${(this.nowUs / 1000).toFixed(3)} ms: ${event.label}${endpoint === null ? '' : ` at ${endpoint.id}`}`,
    );
    this.#check(endpoint);
  }

  leader(): ClusterNode | undefined {
    return this.nodes
      .filter((node) => node.isUp && node.driver.status().role === 'leader')
      .toSorted((a, b) => b.driver.status().term - a.driver.status().term)[0];
  }

  crash(node: ClusterNode, how: 'process' | 'power'): void {
    if (!node.isUp) return;
    this.resume(node);
    this.count('crashes');
    const wasLeader = node.driver.status().role === 'leader';
    if (wasLeader) this.count('leader crashes');
    const sessions = this.database.sessionsOf(node.id);
    for (const thread of this.threadsOf(node)) thread.end();
    node.end(how);
    // The database server notices when a process ends, but not when a machine loses power. Then the locks remain.
    if (how === 'process' && this.#random.chance(0.7))
      this.plan(this.#random.between(50, 5_000), { node: null, label: 'database' }, () =>
        this.database.hangUp(sessions),
      );
    this.plan(this.#random.between(1, 1_500_000), { node: null, label: `${node.id} starts again` }, () => {
      if (!node.isUp && !node.isHeldDown) node.start();
    });
    // Most nodes with a connection to it notice that it ended.
    for (const other of this.nodes) {
      if (other === node || !other.isUp || this.#random.chance(0.3)) continue;
      this.planAt(other, this.#random.between(50, 5_000), `hears that ${node.id} is gone`, () => {
        if (node.isUp || this.network.isCut(node.id, other.id)) return;
        other.links.closed(node.id);
      });
    }
  }

  /** Stops the node properly, after a leadership transfer. */
  stop(node: ClusterNode): void {
    if (!node.isUp || node.isPaused) return;
    const { life } = node;
    void node.service.stop().then(() => {
      if (node.isUp && node.life === life) this.crash(node, 'process');
    });
  }

  /** With all its threads, if it is a node. */
  pause(endpoint: ClientEndpoint): void {
    if (!endpoint.isUp || endpoint.isPaused) return;
    if (endpoint instanceof ClusterNode) {
      this.count('pauses');
      for (const thread of this.threadsOf(endpoint)) this.pause(thread);
    }
    endpoint.isPaused = true;
    this.#timeline.pause(this.endpoints.indexOf(endpoint));
  }

  resume(endpoint: ClientEndpoint): void {
    if (endpoint instanceof ClusterNode) for (const thread of this.threadsOf(endpoint)) this.resume(thread);
    if (!endpoint.isPaused) return;
    endpoint.isPaused = false;
    this.#timeline.resume(this.endpoints.indexOf(endpoint), (waited) => waited);
  }

  /** The node starts it again. */
  endThread(thread: ClusterThread): void {
    if (!thread.isUp) return;
    this.resume(thread);
    thread.end();
    this.#startThread(thread);
  }

  /** Whether an entity is marked for deletion and not deleted yet. */
  get isDeleting(): boolean {
    const { graph } = this;
    return graph.keys().some((key) => key.kind === 'entity' && isMarked(graph.entityAt(key.id, graph.index)));
  }

  /** Checks all properties that must hold at the end. */
  checkEnd(): void {
    const observation = this.#observation(this.#running(), true);
    for (const checker of this.#checkers) checker.check(observation);
    for (const checker of this.#checkers) checker.atEnd?.(observation);
  }

  /** Everything that serves clients. */
  get endpoints(): readonly ClientEndpoint[] {
    return this.threads.length === 0 ? this.nodes : (this.#allEndpoints ??= [...this.nodes, ...this.threads]);
  }

  #running(): readonly ClientEndpoint[] {
    return this.endpoints.filter((endpoint) => endpoint.isUp);
  }

  #check(node: ClientEndpoint | null): void {
    if (!this.#hasNews(node)) return;
    this.checks += 1;
    const isSweep = this.checks % this.#sweepEvery === 0;
    const touched = isSweep ? this.#running() : node?.isUp === true ? [node] : [];
    const observation = this.#observation(touched, isSweep);
    for (const checker of this.#checkers) checker.check(observation);
    this.#acknowledge();
    this.#committed = [];
    this.#fills = [];
    this.observed = nothingObserved();
    this.database.onChecked();
    this.#timeline.digest = (Math.imul(this.#timeline.digest, 33) + this.graph.index) | 0;
  }

  /** Whether anything changed that a checker reads. */
  #hasNews(node: ClientEndpoint | null): boolean {
    const observed = Object.values(this.observed).reduce((sum, facts) => sum + facts.length, 0);
    const facts = observed + this.#committed.length + this.#fills.length;
    const moved = node !== null && this.#hasApplied(node);
    return moved || facts > 0 || this.database.hasNews;
  }

  #hasApplied(node: ClientEndpoint): boolean {
    const { view } = node;
    if (view === null) return false;
    const raftStatus = `${view.life} ${view.appliedIndex}`;
    if (this.#applied.get(node.id) === raftStatus) return false;
    this.#applied.set(node.id, raftStatus);
    return true;
  }

  #observation(touched: readonly ClientEndpoint[], isSweep: boolean): ClusterObservation {
    return {
      declarations: this.declarations,
      graph: this.graph,
      committed: this.#committed,
      touched: touched.flatMap(({ view }) => view ?? []),
      fills: [...this.#fills, ...this.database.reads],
      database: this.database,
      databaseWrites: this.database.writes,
      ...this.observed,
      isSweep,
    };
  }

  #acknowledge(): void {
    for (const { answer, key, node } of this.observed.mutationsObserved) {
      const index = answer.kind === 'done' || answer.kind === 'refused' ? answer.index : null;
      if (index === null) continue;
      this.settledKeys.add(key);
      const by = sharedBy(node);
      this.answeredIndexes.set(by, Math.max(index, this.answeredIndexes.get(by) ?? 0) as LogIndex);
      if (index > this.acknowledgedIndex) this.acknowledgedIndex = index;
    }
  }

  /** State machine safety, which the other checkers rely on: two nodes commit the same entry at each index. */
  #onCommitted(id: NodeId, entries: readonly Entry[]): void {
    for (const { index, term, kind, data } of entries) {
      this.#trace?.(`    ${id} commits ${index} of term ${term}: ${kind}`);
      const known = this.graph.entryAt(index);
      if (known === undefined) {
        const entry = new LoggedEntry({ index, term, data: kind === 'command' ? data : null });
        this.graph.append(entry);
        this.#committed.push(entry);
      } else if (known.term !== term)
        throw new Violation('state machine safety', `${id} commits ${index} of term ${term}, others of ${known.term}`);
    }
  }

  #makeNode(id: NodeId, at: number, ids: readonly NodeId[], random: Random): ClusterNode {
    const storeRandom = random.fork();
    const node: ClusterNode = new ClusterNode({
      id,
      founders: ids,
      profile: this.profile,
      declarations: this.declarations,
      disk: this.#makeDisk(at, random.fork()),
      random: random.fork().next,
      parts: () => {
        const { life } = node;
        const plan = (delayUs: number, label: string, run: () => void): void =>
          this.#planIn(node, life, { delayUs, label, run });
        return {
          clock: simulatedClock({
            nowUs: () => this.nowUs,
            plan,
            calendarOffsetMs: () => node.calendarOffsetMs,
            lookUs: () => (this.isCalm ? 0 : this.profile.lookUs),
            macrotaskUs: () => this.#random.between(1, this.isCalm ? 1 : this.profile.macrotaskUsMax),
          }),
          links: new SimulatedLinks(id, this.#linksWorldOf(node, ids)),
          store: new SimulatedStore({
            node: id,
            database: this.database,
            random: storeRandom,
            profile: this.profile,
            mood: () => this.moods.get('all') ?? this.moods.get(id) ?? 'well',
            planAtDatabase: (delayUs, run) => this.plan(delayUs, { node: null, label: 'database' }, run),
            plan: (delayUs, run) => plan(delayUs, 'answer of the database', run),
          }),
        };
      },
      onCommitted: (entries) => this.#onCommitted(id, entries),
      onRestart: () => this.count('snapshots'),
      onEnd: (reason, why) => {
        // Thrown at the end of the event. If it were thrown here, a promise of the node could swallow it.
        if (why === 'assertion') this.#ended ??= new Violation('assertion', `${id} ended: ${reason.message}`);
        else this.plan(1, { node: null, label: `${id}: disk failed` }, () => this.crash(node, 'process'));
      },
      onStarted: () => {
        this.#answered.set(node, new Float64Array(this.profile.threads));
        for (const thread of this.threadsOf(node)) this.#startThread(thread);
      },
      log: this.#logOf(id),
    });
    return node;
  }

  #makeThread(node: ClusterNode, slot: number): ClusterThread {
    const thread: ClusterThread = new ClusterThread({
      node,
      slot,
      profile: this.profile,
      declarations: this.declarations,
      log: this.#logOf(`${node.id}/${slot + 1}` as NodeId),
      onAnswer: (answer) => this.#onAnswer(answer),
      onHung: () => {
        this.count('hung threads');
        this.endThread(thread);
      },
      onRestart: () => this.count('threads left behind'),
      onAssertion: (reason) => {
        this.#ended ??= new Violation('assertion', `${thread.id} ended: ${reason.message}`);
      },
    });
    return thread;
  }

  /** After a while, in which the log may have got shorter. */
  #startThread(thread: ClusterThread): void {
    const { node } = thread;
    const delayUs = this.#random.between(1_000, this.isCalm ? 50_000 : 2_000_000);
    this.planAt(node, delayUs, `${thread.id} starts`, () => {
      if (thread.isUp) return;
      this.count('threads');
      const arrivals = { thread: 0, member: 0 };
      const life = thread.life + 1;
      const plan = (delay: number, label: string, run: () => void): void =>
        this.#planIn(thread, life, { delayUs: delay, label, run });
      thread.start({
        answered: this.#answered.get(node) ?? new Float64Array(this.profile.threads),
        carry: (to, deliver) => {
          const longest = this.isCalm ? 50 : this.#random.chance(0.003) ? 300_000 : 500;
          const arrival = Math.max(this.nowUs + this.#random.between(5, longest), arrivals[to] + 1);
          arrivals[to] = arrival;
          if (to === 'thread') return plan(arrival - this.nowUs, 'message of the member', deliver);
          this.planAt(node, arrival - this.nowUs, `message of ${thread.id}`, () => {
            if (thread.life === life && thread.isUp) deliver();
          });
        },
        clock: simulatedClock({
          nowUs: () => this.nowUs,
          plan,
          calendarOffsetMs: () => node.calendarOffsetMs,
          lookUs: () => (this.isCalm ? 0 : this.profile.lookUs),
          macrotaskUs: () => this.#random.between(1, this.isCalm ? 1 : this.profile.macrotaskUsMax),
        }),
      });
    });
  }

  #linksWorldOf(node: ClusterNode, ids: readonly NodeId[]): LinksWorld {
    const of = (id: NodeId): ClusterNode | undefined => this.nodes.find((each) => each.id === id);
    return {
      peers: ids,
      of: (id) => {
        const other = of(id);
        return other?.isUp === true ? other.links : null;
      },
      after: (delayMs, run) => this.planAt(node, Math.round(delayMs * 1000), 'timer of a link', run),
      carry: (frame, deliver) => {
        const other = of(frame.to);
        const delayUs = this.network.delayUs(frame);
        if (other === undefined || !other.isUp || delayUs === null) return;
        this.planAt(other, delayUs, `${frame.channel} from ${frame.from}`, () => {
          if (!this.network.isCut(frame.from, frame.to)) deliver();
        });
      },
      onAnswer: (answer) => this.#onAnswer(answer),
    };
  }

  #onAnswer({ from, channel, request, payload }: Parameters<LinksWorld['onAnswer']>[0]): void {
    if (channel !== 'fill' || isTransferRequest(request) || isRowsRequest(request)) return;
    const asked = readFillRequest(request);
    const { values, asOfIndex } = readFillAnswer(payload, asked);
    this.#fills.push({ from, asOfIndex, keys: asked.keys, values });
  }

  #makeDisk(at: number, random: Random): SimulatedDisk {
    const [least, most] = this.profile.diskUs;
    return new SimulatedDisk({
      random: random.next,
      schedule: (step) => {
        const slow = !this.isCalm && random.chance(0.02) ? this.profile.slowDiskFactor : 1;
        this.plan(
          random.between(least, this.isCalm ? Math.min(most, 500) : most) * slow,
          { node: at, label: 'disk' },
          step,
        );
      },
    });
  }

  #tickFrom(at: number, node: ClusterNode, everyUs: number): void {
    const tick = (): void => {
      if (node.isUp) node.driver.tick();
      this.plan(everyUs, { node: at, label: 'tick' }, tick);
    };
    this.plan(this.#random.between(1, everyUs), { node: at, label: 'tick' }, tick);
  }

  #logOf(id: NodeId): Log {
    const say = (fields: object, message: string): void =>
      this.#trace?.(`    ${id} says ${message} ${JSON.stringify(fields)}`);
    const error = (fields: object, message: string): void => {
      say(fields, message);
      // The node goes on after a bug that has changed nothing, but the run has found it.
      if ('errorId' in fields && 'err' in fields)
        this.#ended ??= new Violation('assertion', `${id} says ${message}: ${String(fields.err)}`);
    };
    const info = (fields: object, message: string): void => {
      say(fields, message);
      if ('isWhole' in fields)
        this.count(fields.isWhole === true ? 'graphs preloaded' : 'graphs larger than the cache');
      if ('isWhole' in fields && 'from' in fields && fields.from !== 'the database') this.count('caches copied');
    };
    return { debug: () => undefined, info, warn: say, error };
  }
}

function nothingObserved(): Observed {
  return { mutationsAsked: [], mutationsObserved: [], readsObserved: [], statusesObserved: [], changesObserved: [] };
}

function isMarked(entity: Entity | null): boolean {
  return entity !== null && entity.deletingKey !== null;
}
