import type { TimeMs, NodeId } from '#server/graph/identifiers.ts';
import { encodePayload } from '#server/graph/payload/encode-payload.ts';
import type { KeyedEntry } from '#server/graph/payload/log-payload.ts';
import type { KeyMemory } from './key-memory.ts';
import type { EntryHead } from './log-clock.ts';

/** Each expiry entry forgets the idempotency keys of at least this much log time. */
const strideMs = 3_600_000;

/**
 * Proposes the entries that forget old idempotency keys. While nothing new is written it proposes none: log time then stands still, and the
 * remembered keys cost nothing.
 */
export class Expiry {
  /** Time passes with every mutation. */
  readonly isPolled = true;
  readonly #self: NodeId;
  readonly #keys: KeyMemory;
  readonly #idempotencyKeyMs: number;
  /** Log time of the first mutation seen since the start. */
  #firstTime: TimeMs | null = null;
  #lastTime: TimeMs = 0;

  constructor(options: { readonly self: NodeId; readonly keys: KeyMemory; readonly idempotencyKeyMs: number }) {
    this.#self = options.self;
    this.#keys = options.keys;
    this.#idempotencyKeyMs = options.idempotencyKeyMs;
  }

  onApplied({ payload }: Pick<KeyedEntry, 'payload'>): void {
    if (payload?.kind !== 'mutations') return;
    this.#firstTime ??= payload.time;
    this.#lastTime = payload.time;
  }

  next(entry: EntryHead): Uint8Array | null {
    const before = this.#keys.forgettableBefore(this.#lastTime);
    // The table may hold keys from before the start. So a node that does not know the last expiry proposes one after a stride.
    const since = Math.max(this.#keys.expiredBefore, (this.#firstTime ?? 0) - this.#idempotencyKeyMs);
    if (this.#firstTime === null || before < since + strideMs) return null;
    const keyTimes = this.#keys.keyTimesWithout(before, entry);
    return encodePayload({ kind: 'expiry', time: entry.time, leader: this.#self, before, keyTimes }, entry.index);
  }
}
