import type { Message, MessageKind, NodeId, Configuration } from '#consensus/core/types.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import type { Links } from '#consensus/transport/links.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Clock } from '../clock.ts';
import type { CommitDetails, EventDetails, MessageDetails, DatabaseReport } from '../node-service.ts';
import { nodeRoleOf, type Leadership, type RaftStatusWatch } from '../raft-status.ts';
import type { EventFeed } from './event-feed.ts';

interface OwnEventsOptions {
  readonly self: NodeId;
  /** Identifies this process among all processes that this node has had. */
  readonly incarnation: string;
  readonly feed: EventFeed;
  readonly clock: Clock;
  readonly raft: Pick<RaftNode, 'status'>;
  readonly links: Pick<Links, 'states' | 'isPlugged'>;
  readonly cache: Pick<GraphCache, 'stats'>;
  readonly database: () => DatabaseReport;
  readonly log: Pick<Log, 'info'>;
  /** Called when something happened that all nodes should learn of at once. */
  readonly onNews: () => void;
}

/** Frequent events are summarized once per interval. Parts without a hook, such as the cache, are checked at the same interval. */
const intervalMs = 1_000;

/**
 * Records what happens at this node as numbered events. Each change of a role, vote or link makes one event. Messages, commits, look-ups
 * and changes of the database are summarized, so that the remembered events reach back for minutes under any load.
 */
export class OwnEvents {
  readonly #options: OwnEventsOptions;
  readonly #messages: EventPace<MessageDetails>;
  readonly #commits: EventPace<CommitDetails>;
  readonly #connected = new Map<NodeId, boolean>();
  #sequence = 0;
  #status: Leadership;
  #isPlugged = true;
  #hits = 0;
  #misses = 0;
  #database: Pick<DatabaseReport, 'available' | 'materializedIndex'> | null = null;
  #cancel: () => void = () => undefined;

  constructor(options: OwnEventsOptions) {
    this.#options = options;
    this.#status = options.raft.status();
    const emit = (details: EventDetails): void => this.#emit(details);
    this.#messages = new EventPace(emit, joinMessages);
    this.#commits = new EventPace(emit, joinCommits);
    this.#emitRole('the node was started');
  }

  /** The number of the last event; there is always one. */
  get sequence(): number {
    return this.#sequence;
  }

  start(): void {
    this.#cancel = this.#options.clock.after(intervalMs, () => {
      this.#tick();
      this.start();
    });
  }

  stop(): void {
    this.#cancel();
  }

  onStatus(status: Leadership): void {
    const before = this.#status;
    this.#status = status;
    const reason = roleReason(status, before);
    const { self } = this.#options;
    const { role, term, leader, votedFor } = status;
    if (reason !== null) {
      this.#emitRole(reason);
      // Events are forgotten after minutes. The log keeps this change for longer.
      this.#options.log.info({ role, term, leader }, reason);
    }
    const isOwnVote = votedFor === self && (before.votedFor !== self || before.term !== term);
    if (isOwnVote) this.#emit({ kind: 'VOTE', candidate: self, granted: true, preVote: false });
    if (reason !== null || isOwnVote) this.#options.onNews();
    if (role !== 'leader') this.#database = null;
  }

  /** `isSent`: the message was handed to a connection. */
  onMessage(message: Message, isSent: boolean): void {
    // The consensus reports its status only after it has sent its messages. It is read here already, so that the event of becoming a
    // candidate comes before the requests for votes.
    if (!isRoutine(message, this.#status)) this.onStatus(this.#options.raft.status());
    const { kind, to } = message;
    if (kind === 'vote-response' || kind === 'pre-vote-response') {
      const preVote = kind === 'pre-vote-response';
      this.#emit({ kind: 'VOTE', candidate: to, granted: message.granted, preVote });
      this.#options.onNews();
    }
    const entries = kind === 'append-request' ? message.entries.length : 0;
    const details = { kind: 'MESSAGE', message: kind, to, messages: 1, entries, dropped: !isSent } as const;
    this.#messages.add(`${kind} ${to} ${isSent}`, { ...details, sentAtMicros: this.nowMicros() });
  }

  onApplied({ index, payload }: AppliedEntry<unknown>): void {
    const mutations = payload?.kind === 'mutations' ? payload.records.length : 0;
    this.#commits.add('', { kind: 'COMMIT', index, mutations });
  }

  onRestart(mark: LogIndex): void {
    this.#emitRole(`the log was too old: starts again after ${mark}`);
    this.#options.onNews();
  }

  /** Records what has changed about the links. Call it when something may have. */
  lookAtLinks(): void {
    const { links, onNews, self } = this.#options;
    const before = this.#sequence;
    if (links.isPlugged() !== this.#isPlugged) {
      this.#isPlugged = links.isPlugged();
      this.#emit({ kind: 'LINK', to: self, connected: this.#isPlugged });
    }
    const states = links.states();
    for (const { to, open, cut } of states) {
      const connected = open && !cut;
      if ((this.#connected.get(to) ?? false) === connected) continue;
      this.#connected.set(to, connected);
      this.#emit({ kind: 'LINK', to, connected });
    }
    for (const peer of this.#connected.keys()) if (!states.some(({ to }) => to === peer)) this.#connected.delete(peer);
    if (this.#sequence > before) onNews();
  }

  /** The time by this node's monotonic clock. */
  nowMicros(): number {
    return Math.round(this.#options.clock.monotonicMs() * 1_000);
  }

  #tick(): void {
    this.lookAtLinks();
    this.#messages.tick();
    this.#commits.tick();
    this.#lookAtCache();
    if (this.#status.role === 'leader') this.#lookAtDatabase();
  }

  #lookAtCache(): void {
    const { hits, misses } = this.#options.cache.stats();
    if (hits === this.#hits && misses === this.#misses) return;
    this.#emit({ kind: 'CACHE', hits: hits - this.#hits, misses: misses - this.#misses });
    this.#hits = hits;
    this.#misses = misses;
  }

  #lookAtDatabase(): void {
    const { available, materializedIndex } = this.#options.database();
    const before = this.#database;
    if (before?.available === available && before.materializedIndex === materializedIndex) return;
    this.#database = { available, materializedIndex };
    this.#emit({ kind: 'DATABASE', available, materializedIndex });
  }

  #emitRole(reason: string): void {
    const { role, leader } = this.#status;
    this.#emit({ kind: 'ROLE', role: nodeRoleOf[role], leader, reason });
  }

  #emit(details: EventDetails): void {
    const { feed, incarnation, self } = this.#options;
    this.#sequence += 1;
    const atMicros = this.nowMicros();
    feed.append({ source: self, incarnation, sequence: this.#sequence, atMicros, term: this.#status.term, details });
  }
}

const answers: ReadonlySet<MessageKind> = new Set([
  'append-response',
  'heartbeat-response',
  'read-index-request',
  'read-index-response',
]);

/** Messages that a node sends all the time while its role and term stay the same. */
function isRoutine({ kind, term }: Message, status: Leadership): boolean {
  if (term !== status.term) return false;
  const isOfLeader = kind === 'append-request' || kind === 'heartbeat-request';
  return isOfLeader ? status.role === 'leader' : answers.has(kind);
}

function joinMessages(before: MessageDetails, now: MessageDetails): MessageDetails {
  return { ...now, messages: before.messages + now.messages, entries: before.entries + now.entries };
}

function joinCommits(before: CommitDetails, now: CommitDetails): CommitDetails {
  return { ...now, mutations: before.mutations + now.mutations };
}

/**
 * Limits the number of frequent events, so that they do not fill the memory of events. The first value of a key after a quiet interval is
 * passed on at once. Later values are joined and passed on at the end of the interval. So each key makes at most two events in its first
 * interval, and one in each later one.
 */
class EventPace<Gathered> {
  readonly #emit: (gathered: Gathered) => void;
  readonly #join: (before: Gathered, now: Gathered) => Gathered;
  /** Keys that made an event in this interval, or at the end of the last one. Bounded by the number of message kinds and peers. */
  #recent = new Set<string>();
  #gathered = new Map<string, Gathered>();

  constructor(emit: (gathered: Gathered) => void, join: (before: Gathered, now: Gathered) => Gathered) {
    this.#emit = emit;
    this.#join = join;
  }

  add(key: string, value: Gathered): void {
    if (!this.#recent.has(key)) {
      this.#recent.add(key);
      return this.#emit(value);
    }
    const before = this.#gathered.get(key);
    this.#gathered.set(key, before === undefined ? value : this.#join(before, value));
  }

  /** An interval has passed. */
  tick(): void {
    const gathered = this.#gathered;
    this.#recent = new Set(gathered.keys());
    this.#gathered = new Map();
    for (const value of gathered.values()) this.#emit(value);
  }
}

type RoleFacts = Pick<Leadership, 'role' | 'term' | 'leader' | 'transferringTo' | 'configuration' | 'lost'>;

/** Longer reasons are cut: each is shown as one line of a list. */
const reasonCharactersMax = 200;

/** Says in a few words what has changed about a node's role, leader, log or members; null if nothing has. */
export function roleReason(now: RoleFacts, before: RoleFacts): string | null {
  const reason =
    leadershipReason(now, before) ??
    transferReason(now, before) ??
    repairReason(now, before) ??
    membersReason(now, before);
  return reason?.slice(0, reasonCharactersMax) ?? null;
}

function leadershipReason(now: RoleFacts, before: RoleFacts): string | null {
  if (now.role !== before.role) return newRoleReason(now, before);
  if (now.leader !== before.leader && now.leader !== null) return `${now.leader} leads`;
  if (now.term !== before.term) return `term ${now.term} began`;
  return now.leader === before.leader ? null : `${before.leader ?? 'nobody'} is no longer leader`;
}

function newRoleReason(now: RoleFacts, before: RoleFacts): string {
  switch (now.role) {
    case 'pre-candidate':
      return 'no messages from a leader; checks whether it could win an election';
    case 'candidate':
      return `asks for the votes of term ${now.term}`;
    case 'leader':
      return `won the election of term ${now.term}`;
    case 'learner':
      return 'is no longer a voter';
    case 'follower':
      if (before.role === 'learner') return 'is now a voter';
      if (now.leader !== null) return `${now.leader} leads`;
      if (now.term !== before.term) return `term ${now.term} began`;
      return before.role === 'leader' ? 'lost contact with the majority' : 'lost the election';
  }
}

function transferReason(now: RoleFacts, before: RoleFacts): string | null {
  if (now.transferringTo === before.transferringTo) return null;
  return now.transferringTo === null
    ? 'the leadership transfer has ended'
    : `transfers leadership to ${now.transferringTo}`;
}

function repairReason({ lost: now }: RoleFacts, { lost: before }: RoleFacts): string | null {
  if ((now === undefined) === (before === undefined)) return null;
  return now === undefined ? 'its log is complete again' : `its log lost entries up to ${now.index} and is repaired`;
}

function membersReason({ configuration: now }: RoleFacts, { configuration: before }: RoleFacts): string | null {
  return now === before || membersText(now) === membersText(before) ? null : membersText(now);
}

function membersText({ voters, learners }: Configuration): string {
  const votes = `${voters.join(', ')} vote`;
  return learners.length === 0 ? votes : `${votes}, ${learners.join(', ')} learn`;
}

/**
 * Writes to the log output when this node's Raft log turns out to lack entries that it acknowledged, and when it has them again. A loss
 * that is found at the start is reported by the start itself.
 */
export function logRepairs(raftStatus: RaftStatusWatch, log: Log): void {
  raftStatus.onChange(({ lost }, before) => {
    if (lost === undefined && before.lost !== undefined)
      return log.info({ lostUpTo: before.lost.index }, 'the log is complete again: this node votes');
    if (lost === undefined || (before.lost !== undefined && before.lost.index >= lost.index)) return;
    const fields = { code: 'LOG_REPAIR', lostUpTo: lost.index, lostTerm: lost.term };
    log.error(
      fields,
      'the log lacks entries that this node acknowledged, as after a restored copy of its folder: it does not vote',
    );
  });
}
