import type { CacheKey, CacheValue, StoreQuery, StoreResult } from './cache-key.ts';
import type { Entity } from './entity.ts';
import type { AppliedEntry, RecordedMutation } from './payload/log-payload.ts';
import type { EntityId, LogIndex, NodeId, Term } from './identifiers.ts';

/** The last entry that the database contains: it holds all entries up to `index`, and none after it. */
export interface MaterializedMark {
  readonly cluster: string;
  readonly epoch: Term;
  readonly index: LogIndex;
  readonly term: Term;
  readonly owner: NodeId | null;
}

/** The cluster whose graph a database or a backup holds, and the last entry in it. */
export type GraphMark = Pick<MaterializedMark, 'cluster' | 'index'>;

export interface StoreRead {
  readonly keys: readonly CacheKey[];
  readonly queries: readonly StoreQuery[];
  /** Idempotency keys to look up. */
  readonly mutations: readonly string[];
  /**
   * Others wait for this read. So a query that would look at many entities is answered with `too-many`, and must be asked again without this. Such a
   * long read has a connection of its own.
   */
  readonly isShort?: boolean;
}

/** Values in the order of the request, true together at `asOfIndex`. */
export interface StoreAnswer {
  readonly asOfIndex: LogIndex;
  readonly values: readonly CacheValue[];
  readonly results: readonly StoreResult[];
  readonly mutations: readonly (RecordedMutation | null)[];
}

/**
 * The graph in a database. Only the leader uses it. Every call is bounded in time by the store itself, and rejects with a StoreError; after
 * `unavailable` it can be tried again later.
 */
export interface GraphStore {
  /** `sqlite`, `mysql` or `mariadb`, once opened. */
  readonly kind: string;
  /** Starts what takes long, without connecting: this node may have to lead soon. Absent if there is nothing of this kind. */
  prepare?(): void;
  /** Connects, and creates the database and its tables if they are missing; only that needs the right to. Can be called again. */
  open(): Promise<void>;
  /**
   * Makes this node the only writer: raises the epoch to `epoch`, ends older sessions of this user and schema, and then reads the mark. The
   * first claim also writes `cluster` into the row.
   */
  claim(claim: { readonly cluster: string; readonly epoch: Term; readonly owner: NodeId }): Promise<MaterializedMark>;
  /**
   * Writes the entries from `after` + 1 on, without a gap, in one transaction whose first statement is the compare-and-set.
   * If the database refuses its size, it takes several. So after a failure, the first entries may be written.
   */
  materialize(write: {
    readonly cluster: string;
    readonly epoch: Term;
    readonly after: LogIndex;
    readonly entries: readonly AppliedEntry[];
    /** An entity as it was at a log index, if that is known. Of such an entity, only the rows that differ are written. */
    readonly entityAt?: (id: EntityId, index: LogIndex) => Entity | undefined;
  }): Promise<void>;
  /** One statement, which also reads the `asOfIndex`. If it cannot take all keys, several statements read one snapshot, the `asOfIndex` first. */
  read(request: StoreRead): Promise<StoreAnswer>;
  /** Why tables or columns of this version could not be added. Null: nothing is missing. Each claim tries again. */
  readonly refusal?: string | null;
  /** Whether an index that the last claim has found incomplete still is. */
  readonly isBuildingIndexes?: boolean;
  /** How many read statements have been sent, for `extensions.instaface` and tests. */
  readonly statements: number;
  close(): Promise<void>;
}

export const storeErrorKinds = ['unavailable', 'fenced', 'foreign-cluster', 'refused', 'corrupt'] as const;
/**
 * `unavailable`: away or too slow. `fenced`: another epoch owns it. `foreign-cluster`: it belongs to another cluster. `refused`: it
 * answers, but rejects the request (password, rights, version); the message explains what to do. `corrupt`: it holds impossible data.
 */
export type StoreErrorKind = (typeof storeErrorKinds)[number];

export class StoreError extends Error {
  override readonly name = 'StoreError';
  readonly kind: StoreErrorKind;

  constructor(kind: StoreErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** The disk of a database file has no space for a write. Nothing of it was written, and reads still work. */
export class DatabaseFull extends StoreError {
  constructor(message: string, options?: ErrorOptions) {
    super('unavailable', message, options);
  }
}

/** The database works, but a statement exceeds one of its limits. Sending it again does not help. */
export class StatementTooLarge extends StoreError {
  constructor(message: string, options?: ErrorOptions) {
    super('refused', message, options);
  }
}
