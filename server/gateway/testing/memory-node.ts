/**
 * A single node in memory, for the tests of this folder. It implements NodeService with the real graph and its real commands over a map.
 */
import { emptyStoredSchema, type StoredSchema } from '#server/graph/stored-schema.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Effect, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { announcedEffects } from '#server/graph/payload/announced-effects.ts';
import { GraphError, recordedDetails } from '#server/graph/errors.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { evaluate } from '#server/graph/evaluation/evaluate.ts';
import { hashCommand } from '#server/graph/evaluation/command.ts';
import { idsPerEntryMax, type EntityId, type LogIndex, type NodeId, type Term } from '#server/graph/identifiers.ts';
import { touchDependencies } from '#server/graph/dependencies.ts';
import { ReplayedGraph } from '#server/graph/testing/replayed-graph.ts';
import { validateCommand } from '#server/graph/evaluation/validate.ts';
import { systemClock } from '#server/cluster/clock.ts';
import type {
  ClusterEventsOptions,
  FeedEvent,
  MembershipChange,
  ChangeEvent,
  ChangesOptions,
  ClusterState,
  Commit,
  MutationAnswer,
  MutationRequest,
  MutationStatusAnswer,
  NodeHealth,
  NodeService,
  ReadOptions,
  ReadSession,
  StoredTypes,
  TouchOptions,
} from '#server/cluster/node-service.ts';
import { EventFeed } from '#server/cluster/telemetry/event-feed.ts';
import { clusterOfOne } from './cluster-of-one.ts';
import { isTouchedIn, MemoryReadSession, type MemoryState } from './memory-read-session.ts';

export const startMs = Date.parse('2026-11-22T09:00:00.000Z');

export class MemoryNode implements NodeService {
  /** Those that the leader calls. */
  functions: AppFunctions | null = null;
  readonly nodeId = 'n1' as NodeId;
  readonly state: MemoryState;
  readonly sessions: MemoryReadSession[] = [];
  readonly opened: ReadOptions[] = [];
  readonly mutations: MutationRequest[] = [];
  readonly memberChanges: MembershipChange[] = [];
  /** Errors that these calls throw while they are set. */
  readonly failing: { openRead?: Error; mutate?: Error; advance?: GraphError; ready?: string } = {};
  readonly events = new EventFeed({
    bounds: { eventsMax: 8, bytesMax: 1_000_000 },
    nowMicros: () => 0,
    clock: systemClock,
  });
  cluster: ClusterState;
  readonly #declarations: Declarations;
  readonly #recorded = new Map<string, RecordedMutation>();
  readonly #log: { readonly commit: Commit; readonly effects: readonly Effect[] }[] = [];
  readonly #followers = new Set<() => void>();
  readonly #watchers = new Set<(state: ClusterState) => void>();
  /** Subscriptions can no longer begin before this commit. */
  horizon = 0;

  constructor(declarations: Declarations) {
    this.#declarations = declarations;
    this.state = {
      graph: new ReplayedGraph(),
      declarations,
      appliedIndex: 0 as LogIndex,
      log: this.#log,
      touched: new Map(),
      known: null,
      hasIndexes: true,
      fills: [],
      beforeFill: () => {},
    };
    this.cluster = clusterOfOne(this.nodeId);
  }

  /** Empties the cache, as a restart does. */
  forget(): void {
    this.state.known = new Map();
    this.state.fills.length = 0;
  }

  get watchers(): number {
    return this.#watchers.size;
  }

  get followers(): number {
    return this.#followers.size;
  }

  openRead(options: ReadOptions): ReadSession {
    this.opened.push(options);
    if (this.failing.openRead !== undefined) throw this.failing.openRead;
    const session = new MemoryReadSession(this.state);
    session.advanceError = this.failing.advance ?? null;
    this.sessions.push(session);
    return session;
  }

  async mutate(request: MutationRequest): Promise<MutationAnswer> {
    this.mutations.push(request);
    await new Promise((resolve) => setImmediate(resolve));
    if (this.failing.mutate !== undefined) throw this.failing.mutate;
    validateCommand(request.command, this.#declarations);
    const hash = hashCommand(request.command);
    const key = request.idempotencyKey ?? `own-${crypto.randomUUID()}`;
    const before = this.#recorded.get(key);
    if (before !== undefined && before.hash !== hash)
      throw new GraphError('IDEMPOTENCY_MISMATCH', 'the key was used for another mutation');
    return answerOf(before ?? this.#commit(request, key, hash), before !== undefined);
  }

  async mutationStatus(key: string): Promise<MutationStatusAnswer> {
    const recorded = this.#recorded.get(key) ?? null;
    if (recorded === null) return { status: 'UNKNOWN', recorded };
    return { status: recorded.outcome.kind === 'refused' ? 'REFUSED' : 'COMMITTED', recorded };
  }

  /** Yields all commits and ignores `topics`, because callers filter the effects anyway. */
  async *changes(options: ChangesOptions): AsyncGenerator<ChangeEvent> {
    const { signal } = options;
    let next = options.fromCommit === null ? this.#log.length : options.fromCommit - 1;
    let wake: () => void = () => {};
    const onChange = (): void => wake();
    this.#followers.add(onChange);
    signal.addEventListener('abort', onChange);
    try {
      while (!signal.aborted) {
        if (next < this.horizon) return yield { kind: 'gone', index: this.horizon as LogIndex };
        const entry = this.#log[next];
        if (entry === undefined) {
          await new Promise<void>((resolve) => (wake = resolve));
          continue;
        }
        next++;
        yield { kind: 'commit', ...entry, effects: announcedEffects(entry.effects, entry.commit.index) };
      }
    } finally {
      this.#followers.delete(onChange);
    }
  }

  async untilTouched({ dependencies, after, signal, onTouched }: TouchOptions): Promise<boolean> {
    const { touched } = this.state;
    const isTouched = (): boolean =>
      dependencies === null ? this.state.appliedIndex > after : isTouchedIn({ touched }, dependencies, after);
    let wake: () => void = () => {};
    const onChange = (): void => wake();
    this.#followers.add(onChange);
    signal.addEventListener('abort', onChange);
    while (!signal.aborted && !isTouched()) await new Promise<void>((resolve) => (wake = resolve));
    this.#followers.delete(onChange);
    signal.removeEventListener('abort', onChange);
    onTouched?.();
    return dependencies !== null;
  }

  clusterState(): ClusterState {
    return this.cluster;
  }

  watchCluster(listener: (state: ClusterState) => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  clusterEvents(options: ClusterEventsOptions): AsyncIterable<FeedEvent> {
    return this.events.events(options);
  }

  showCluster(state: ClusterState): void {
    this.cluster = state;
    for (const listener of this.#watchers) listener(state);
  }

  async setPlugged(node: NodeId, plugged: boolean): Promise<void> {
    const members = this.cluster.members.map((member) =>
      member.report.id === node ? { ...member, report: { ...member.report, plugged } } : member,
    );
    if (!members.some((member) => member.report.id === node))
      throw new GraphError('NOT_FOUND', `there is no node ${node}`);
    this.showCluster({ ...this.cluster, members });
  }

  async setLink(from: NodeId, to: NodeId): Promise<void> {
    throw new GraphError('NOT_FOUND', `there is no link from ${from} to ${to}`);
  }

  readonly noteBackup: NodeService['noteBackup'] = async () => undefined;
  readonly functionLog: NodeService['functionLog'] = async () => [];

  async transferLeadership(to: NodeId): Promise<void> {
    if (to !== this.nodeId) throw new GraphError('NOT_FOUND', `there is no node ${to}`);
  }

  async changeMembers(change: MembershipChange): Promise<void> {
    this.memberChanges.push(change);
    if (change.kind !== 'add') throw new GraphError('NOT_FOUND', `there is no node ${change.id}`);
  }

  freeCacheBytes(): number {
    return Infinity;
  }

  wasList(): boolean {
    return false;
  }

  isPaired(): boolean {
    return true;
  }

  isComputed(): boolean {
    return true;
  }

  storedSchema(): StoredSchema | null {
    return emptyStoredSchema;
  }

  askForStoredSchema(): Promise<void> {
    return Promise.resolve();
  }

  storedTypes(): StoredTypes {
    const { entities, associations } = this.#declarations;
    return { entities: [...entities.keys()], associations: [...associations.values()] };
  }

  health(): NodeHealth {
    const { appliedIndex } = this.state;
    const reasons = this.failing.ready === undefined ? [] : [this.failing.ready];
    return {
      ready: reasons.length === 0,
      node: this.nodeId,
      cluster: this.cluster.id,
      role: 'LEADER',
      term: 1 as Term,
      leader: this.nodeId,
      members: [this.nodeId],
      commitIndex: appliedIndex,
      appliedIndex,
      materializedIndex: appliedIndex,
      reasons,
      degraded: [],
    };
  }

  raftStatus(): ReturnType<NodeService['raftStatus']> {
    return { role: 'LEADER', term: 1 as Term, appliedIndex: this.state.appliedIndex, leaderHeardMs: 0 };
  }

  #commit(request: MutationRequest, key: string, hash: string): RecordedMutation {
    const index = (this.state.appliedIndex + 1) as LogIndex;
    const time = startMs + index * 1000;
    let position = 0;
    const { outcome, effects } = evaluate({
      view: this.state.graph,
      command: request.command,
      key,
      now: time,
      index,
      nextId: () => (index * idsPerEntryMax + position++) as EntityId,
      declarations: this.#declarations,
      functions: this.functions,
    });
    this.state.graph.apply(effects);
    for (const effect of effects) touchDependencies(effect, (dependency) => this.state.touched.set(dependency, index));
    this.state.appliedIndex = index;
    const recorded: RecordedMutation = { key, hash, index, term: 1 as Term, leader: this.nodeId, time, outcome };
    this.#recorded.set(key, recorded);
    this.#log.push({ commit: { index, term: recorded.term, leader: this.nodeId, replayed: false, time }, effects });
    for (const wake of this.#followers) wake();
    return recorded;
  }
}

function answerOf({ index, term, leader, time, outcome }: RecordedMutation, replayed: boolean): MutationAnswer {
  if (outcome.kind === 'refused') throw new GraphError(outcome.code, outcome.message, recordedDetails(outcome));
  if (outcome.kind === 'pending') throw new Error('the node in memory does no large deletions');
  return { commit: { index, term, leader, time, replayed }, results: outcome.results };
}
