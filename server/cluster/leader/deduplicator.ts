import type { GraphCache } from '#server/cache/graph-cache.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { NodeCore } from '../node-core.ts';
import { behind } from '../read-view/fills.ts';
import { withDeadline } from '../clock.ts';
import type { StatusAnswer } from '../protocol/forward-protocol.ts';
import type { MutationStatusAnswer } from '../node-service.ts';
import type { StoreReads } from './store-reads.ts';
import type { KeyMemory } from './key-memory.ts';

const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;

/** Whether the key is unique only together with its client. Two clients may both choose `order-1`, but not the same UUID. */
export function needsClient(key: string): boolean {
  return !uuid.test(key);
}

/** An idempotency key as a client sent it, and what is known of it so far. */
export class SentKey {
  readonly sent: string;
  readonly client: string | undefined;
  /** The key with its client. It differs from those of all other clients. */
  readonly own: string;
  /** The key under which its mutation is recorded, if it is new. */
  name: string;
  /** No entry in memory up to this one has the key. */
  newTo = 0 as LogIndex;
  /** The table's records, and the index at which the table was read; null if not asked. */
  table: { readonly asOfIndex: LogIndex; readonly records: ReadonlyMap<string, RecordedMutation | null> } | null = null;

  constructor(sent: string, client?: string) {
    this.sent = sent;
    this.client = client;
    this.own = client === undefined ? sent : `${sent} (${client})`;
    this.name = sent;
  }
}

/**
 * Checks the idempotency keys of all commands, and of all requests for their status. A key belongs to the client that sent it. The mutation of the first
 * client that uses a key is recorded under the key as it is, and that of any other client under a key that also names the client.
 */
export class Deduplicator {
  readonly #cache: GraphCache;
  readonly #keys: KeyMemory;
  readonly #storeReads: Pick<StoreReads, 'read'>;

  constructor(options: {
    readonly cache: GraphCache;
    readonly keys: KeyMemory;
    readonly storeReads: Pick<StoreReads, 'read'>;
  }) {
    this.#cache = options.cache;
    this.#keys = options.keys;
    this.#storeReads = options.storeReads;
  }

  /**
   * What is recorded under the key, checked without waiting by memory and the table's answer. `ask-table`: call `askTable`, and check again.
   * `expired`: it may have been recorded and forgotten.
   */
  check(key: SentKey): RecordedMutation | 'new' | 'ask-table' | 'too-far-ahead' | 'expired' {
    const keys = this.#keys;
    const { horizon } = this.#cache.tail;
    const recorded = recordOf(key, (name) => keys.recorded(name, key.newTo));
    if (recorded !== null) return recorded;
    key.newTo = this.#cache.appliedIndex;
    // The table's answer covers everything up to its `asOfIndex`; memory covers what comes after, as long as it reaches back to there.
    const answer = key.table !== null && key.table.asOfIndex >= horizon ? key.table.records : null;
    const inTable = answer === null ? null : recordOf(key, (name) => answer.get(name) ?? null);
    if (inTable !== null) return inTable;
    const decision = answer === null ? keys.check(key.name) : 'new';
    return decision === 'new' && keys.mayBeForgotten(key.name) ? 'expired' : decision;
  }

  /** Rejects with DATABASE… errors. */
  async askTable(key: SentKey): Promise<void> {
    const names = key.own === key.sent ? [key.sent] : [key.own, key.sent];
    const { asOfIndex, mutations } = await this.#storeReads.read({ keys: [], queries: [], mutations: names });
    if (asOfIndex < this.#cache.tail.horizon) throw behind();
    const known = mutations.map((recorded) =>
      recorded === null || this.#keys.isForgotten(recorded) ? null : recorded,
    );
    key.table = { asOfIndex, records: new Map(names.map((name, position) => [name, known[position] ?? null])) };
  }
}

/** The client's own record. If there is only that of another client, a new mutation gets the key that names the client. */
function recordOf(key: SentKey, find: (name: string) => RecordedMutation | null): RecordedMutation | null {
  const { client, own, sent } = key;
  const ofOwn = own === sent ? null : find(own);
  if (ofOwn !== null) return ofOwn;
  const first = find(sent);
  // A record without a client, as of a mutation that came without a token, may answer every client.
  if (first === null || client === undefined || (first.outcome.client ?? client) === client) return first;
  key.name = own;
  return null;
}

interface MutationStatusOptions extends Pick<NodeCore, 'clock' | 'raftStatus' | 'progress'> {
  readonly deduplicator: Deduplicator;
  readonly readIndex: () => Promise<LogIndex>;
}

/** The leader's answer to what became of a mutation. It is linearizable, and `UNKNOWN` for every mutation that may still take effect. */
export class MutationStatus {
  readonly #options: MutationStatusOptions;

  constructor(options: MutationStatusOptions) {
    this.#options = options;
  }

  async answer(key: string, client: string | null, waitMs: number): Promise<StatusAnswer> {
    const { clock, progress, readIndex, raftStatus } = this.#options;
    if (raftStatus.now.role !== 'leader') return { kind: 'moved', appended: false };
    const deadline = clock.monotonicMs() + waitMs;
    const error = (): Error => new GraphError('NO_LEADER', 'the leader could not confirm its leadership');
    const index = await withDeadline(readIndex(), { clock, deadline, error }).catch(() => null);
    if (index === null) throw error();
    await progress.whenApplied(index, deadline);
    return {
      kind: 'status',
      answer: await withDeadline(this.#lookUp(new SentKey(key, client ?? undefined)), { clock, deadline, error }),
    };
  }

  async #lookUp(key: SentKey): Promise<MutationStatusAnswer> {
    const { deduplicator } = this.#options;
    let decision = deduplicator.check(key);
    for (; decision === 'ask-table'; decision = deduplicator.check(key)) await deduplicator.askTable(key);
    if (typeof decision === 'object') return answerOf(decision);
    return decision === 'expired' ? { status: 'EXPIRED', recorded: null } : unknown;
  }
}

const unknown: MutationStatusAnswer = { status: 'UNKNOWN', recorded: null };

function answerOf(recorded: RecordedMutation): MutationStatusAnswer {
  switch (recorded.outcome.kind) {
    case 'done':
      return { status: 'COMMITTED', recorded };
    case 'refused':
      return { status: 'REFUSED', recorded };
    case 'pending':
      return unknown;
  }
}
