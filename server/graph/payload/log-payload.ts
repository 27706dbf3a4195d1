import type { ErrorCode, RecordedDetails } from '../errors.ts';
import type { EntityId, EntityType, LogIndex, NodeId, Term, TimeMs, AssociationType } from '../identifiers.ts';
import type { CacheKey } from '../cache-key.ts';
import type { Association, Entity } from '../entity.ts';

/** The result of one operation. `id`: the entity that it created, else null. `changed`: false if nothing had to change. */
export interface OperationResult {
  readonly id: EntityId | null;
  /** The type of that entity, which may have been deleted since. */
  readonly type?: EntityType | null;
  readonly changed: boolean;
  /** As JSON: what the function of a mutation has returned, unless that is just entities. It is then the only result. */
  readonly value?: string;
}

/** The outcome of a command. A refusal that depends on the graph is logged like a result, without effects. */
export type Outcome = (
  | { readonly kind: 'done'; readonly results: readonly OperationResult[] }
  | ({ readonly kind: 'refused'; readonly code: ErrorCode; readonly message: string } & RecordedDetails)
  /** The first commit of a large deletion. Its last commit has the same key, and the outcome `done`. */
  | { readonly kind: 'pending' }
) & {
  /** As in its CommandRequest. */
  readonly client?: string;
};

export interface CommandRecord {
  readonly key: string;
  readonly hash: string;
  readonly outcome: Outcome;
  readonly effects: readonly Effect[];
}

/** Log time that no node has seen pass, because all nodes were stopped or a clock was wrong. See `server/cluster/leader/key-memory.ts`. */
export interface UnseenTime {
  /** Log time at which the count began; 0: nothing was counted. */
  readonly since: TimeMs;
  /** Unseen time counted after `since`. */
  readonly ms: number;
  /** Unseen time in the period before `since`, about one lifetime of a key. */
  readonly msBefore: number;
}

/**
 * Facts about the idempotency keys in the log that every leader needs, even if its node no longer holds the entries. See
 * `server/cluster/leader/key-memory.ts`.
 */
export interface KeyTimes {
  /** Upper bound of the timestamps (of UUIDv7 keys) that were forgotten: no key with a later timestamp ever was. */
  readonly forgottenUntil: TimeMs;
  /**
   * Upper bound of the timestamps from fast clocks: no entry holds a key with a later timestamp that is ahead of the entry by more than clocks may
   * differ.
   */
  readonly futureUntil: TimeMs;
  readonly unseen: UnseenTime;
}

interface Dated {
  /** Log time. Never earlier than that of the previous entry. */
  readonly time: TimeMs;
  readonly leader: NodeId;
  /** For this entry and all before it. For stored data of 0.1.0: it may be missing. */
  readonly keyTimes?: KeyTimes;
}

/** The data of one `command` entry of the log, with its records as the reader needs them. */
export type PayloadOf<Record> =
  | (Dated & { readonly kind: 'mutations'; readonly records: readonly Record[] })
  /** From this entry on, idempotency keys recorded before `before` (log time) are forgotten. */
  | (Dated & { readonly kind: 'expiry'; readonly before: TimeMs });

export type LogPayload = PayloadOf<CommandRecord>;

/** What a scan finds in an entry, without decoding it. */
export type ScannedPayload = PayloadOf<ScannedRecord>;

export interface ScannedRecord {
  readonly key: string;
  /** Offset of the record in the bytes of the entry. */
  readonly offset: number;
  readonly effects: readonly ScannedEffect[];
  /** Other parts than the cache need the record: it removes an entity, marks one for a large deletion, or changes the schema. */
  readonly reachesBeyondCache: boolean;
}

export interface ScannedEffect {
  readonly head: EffectHead;
  /** Offset of the effect in the bytes of the entry. A record may hold thousands of them. */
  readonly offset: number;
}

/** An entry of the log as the graph sees it. `payload` null: a configuration or the start of a leader, which change no graph. */
export interface AppliedEntry<Record = CommandRecord> {
  readonly index: LogIndex;
  readonly term: Term;
  readonly payload: PayloadOf<Record> | null;
}

/** The same entry as a scan finds it. */
export type ScannedEntry = AppliedEntry<ScannedRecord>;

/** What parts need that only look at the times and the idempotency keys of an entry. */
export type KeyedEntry = AppliedEntry<Pick<CommandRecord, 'key'>>;

/** The commit that was recorded for an idempotency key. */
export interface RecordedMutation {
  readonly key: string;
  readonly hash: string;
  readonly index: LogIndex;
  readonly term: Term;
  readonly leader: NodeId;
  readonly time: TimeMs;
  readonly outcome: Outcome;
}

/** How many mutations and effects a payload holds. */
export function sizeOfPayload(payload: LogPayload | null): number {
  if (payload?.kind !== 'mutations') return 0;
  return payload.records.reduce((sum, { effects }) => sum + effects.length, payload.records.length);
}

/**
 * A change that a log entry makes. It holds the new value, never a difference, so applying it needs no reads and can be repeated. The count
 * of a list is a separate effect, in the same entry as the edge that changed it.
 */
export type Effect =
  | {
      readonly kind: 'entity-put';
      readonly entity: Entity;
      /** This entry creates the entity, so it had no edges before. */ readonly created: boolean;
    }
  | { readonly kind: 'entity-removed'; readonly id: EntityId; readonly type: EntityType }
  | { readonly kind: 'key-put'; readonly type: EntityType; readonly key: string; readonly id: EntityId }
  | { readonly kind: 'key-removed'; readonly type: EntityType; readonly key: string }
  | {
      readonly kind: 'association-put';
      readonly association: Association;
      /** The list did not hold this edge before. Subscriptions report ADDED if so, else CHANGED. */
      readonly created?: boolean;
    }
  | {
      readonly kind: 'association-removed';
      readonly from: EntityId;
      readonly type: AssociationType;
      readonly to: EntityId;
    }
  | { readonly kind: 'count-put'; readonly from: EntityId; readonly type: AssociationType; readonly count: number };

/** What an effect changes, without the new value. Encoded, this head comes first, so it can be read alone. Every effect is one, too. */
export type EffectHead =
  | { readonly kind: 'entity-put'; readonly entity: Pick<Entity, 'id' | 'type'>; readonly created: boolean }
  | Extract<Effect, { kind: 'entity-removed' | 'key-removed' | 'association-removed' }>
  | { readonly kind: 'key-put'; readonly type: EntityType; readonly key: string }
  | { readonly kind: 'association-put'; readonly association: Pick<Association, 'from' | 'type' | 'to'> }
  | { readonly kind: 'count-put'; readonly from: EntityId; readonly type: AssociationType };

/** The key of the value that an effect replaces. An edge also belongs to its list. */
export function changedKey(effect: EffectHead): Exclude<CacheKey, { kind: 'list' }> {
  switch (effect.kind) {
    case 'entity-put':
      return { kind: 'entity', id: effect.entity.id };
    case 'entity-removed':
      return { kind: 'entity', id: effect.id };
    case 'key-put':
    case 'key-removed':
      return { kind: 'unique', type: effect.type, key: effect.key };
    case 'association-put':
    case 'association-removed': {
      const { from, type, to } = effect.kind === 'association-put' ? effect.association : effect;
      return { kind: 'association', from, type, to };
    }
    case 'count-put':
      return { kind: 'count', from: effect.from, type: effect.type };
  }
}

export function changesValueOf(effect: EffectHead, key: CacheKey): boolean {
  const changed = changedKey(effect);
  switch (changed.kind) {
    case 'entity':
      return key.kind === 'entity' && key.id === changed.id;
    case 'unique':
      return key.kind === 'unique' && key.type === changed.type && key.key === changed.key;
    case 'association':
      if (key.kind !== 'list' && key.kind !== 'association') return false;
      return key.from === changed.from && key.type === changed.type && (key.kind === 'list' || key.to === changed.to);
    case 'count':
      return key.kind === 'count' && key.from === changed.from && key.type === changed.type;
  }
}

/** Whether an effect creates or removes an entity of the type. */
export function changesCountOfType(effect: EffectHead, type: EntityType): boolean {
  if (effect.kind === 'entity-put') return effect.created && effect.entity.type === type;
  return effect.kind === 'entity-removed' && effect.type === type;
}
