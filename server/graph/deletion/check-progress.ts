/**
 * A large deletion cannot be undone, so the leader checks all of it before its first commit. That may take seconds, and
 * the leader must not block. So a check pauses, and goes on when its command is evaluated again.
 */
import type { CachedEnds, ListPrefix, StoreQuery, StoreResult } from '../cache-key.ts';
import type { Command } from '../evaluation/command.ts';
import { KeysMissing, type GraphView } from '../evaluation/graph-view.ts';
import type { LogIndex } from '../identifiers.ts';
import type { EffectHead } from '../payload/log-payload.ts';
import type { IndexedCountQuery, IndexedQuery } from '../query/indexed-query.ts';
import type { StoredSchema } from '../stored-schema.ts';

/** What the leader knows at one evaluation. */
export interface LeaderState {
  readonly appliedIndex: LogIndex;
  /** The graph at that index, and its indexes in memory. Absent: functions scan their lists. */
  readonly applied?: GraphView & CachedEnds;
  readonly indexes?: AppliedIndexes | undefined;
  /** Whether the large deletion of an earlier command may be under way. */
  readonly isDeleting: boolean;
  /** How many commands have begun a large deletion at this leader. */
  readonly deletionsBegun: number;
  /** Whether the record of the schema allows these operations now. Those of a trigger are not known before. */
  readonly isReadyFor?: (command: Command, view: GraphView) => boolean;
  /** The effects after an index, up to the end of the log. Undefined: they are not known. */
  readonly changesAfter: (index: LogIndex) => readonly EffectHead[] | undefined;
  /** Whether the checks have used the time of this evaluation, which counts from the first call. */
  readonly isTimeUp: () => boolean;
}

/** The indexes in the leader's memory. */
export interface AppliedIndexes {
  storedSchema(): StoredSchema | null;
  /**
   * The result from an index, or null if none answers now. Throws KeysMissing. `rows` is the length of the list. `isNeeded` is set if the
   * list is too long for a scan, so that the command pauses while a missing index is built.
   */
  answer(
    query: IndexedQuery | IndexedCountQuery,
    asking: { readonly progress: CheckProgress; readonly rows: number; readonly isNeeded: boolean },
  ): StoreResult | null;
}

type WantedPage = Pick<Extract<StoreQuery, { kind: 'page' }>, 'from' | 'type' | 'after' | 'length'>;

/** What a paused check waits for: its next turn; the progress of other deletions, commits or a change of the schema; indexes in memory; or a page of a long list. */
type Awaited =
  | { readonly kind: 'turn' | 'deletions' | 'commits' | 'schema' }
  /** The end of the rest with which a sender pays for functions that ran out of time. */
  | { readonly kind: 'rest'; readonly ms: number }
  | { readonly kind: 'indexes'; readonly built: Promise<unknown> }
  | { readonly kind: 'page'; readonly query: StoreQuery; readonly onLoaded: (page: ListPrefix) => void };

/** The state of one command's checks. It outlives the evaluations of that command. */
export class CheckProgress {
  /** Replaced before each evaluation. Null: there is no leader, so the checks never pause. */
  leader: LeaderState | null = null;
  /** What the check waits for. Null if the last evaluation has not paused. */
  awaited: Awaited | null = null;
  /** How many lists and entities the checks have dealt with. */
  done = 0;
  /** Whether triggers have run for a command that deletes something. */
  hasDeletionTriggers = false;
  /** All deletions of the command are large, and their triggers write in later commits (`deferred-triggers.ts`). */
  defersTriggers = false;
  /** The triggers that have failed for an entity that the command deletes, by their names. They get that entity as it was. */
  tolerantTriggers: readonly string[] = [];
  /** The client that is charged for the command's functions. */
  readonly sender: string;

  constructor(sender = '') {
    this.sender = sender;
  }

  /** Call it if the command is too large or too slow for one commit. Returns whether another evaluation may succeed. */
  deferTriggers(): boolean {
    if (this.defersTriggers || !this.hasDeletionTriggers) return false;
    this.defersTriggers = true;
    return true;
  }

  /** Call it if a trigger has failed for a missing entity. Returns whether another evaluation may succeed. */
  tolerateDeleted(trigger: string): boolean {
    const deletes = this.hasDeletionTriggers || this.defersTriggers;
    if (!deletes || this.leader === null || this.tolerantTriggers.includes(trigger)) return false;
    this.tolerantTriggers = [...this.tolerantTriggers, trigger];
    return true;
  }

  pause(awaited: Awaited): never {
    this.awaited = awaited;
    throw KeysMissing.pause();
  }

  awaitPage({ from, type, after, length }: WantedPage, onLoaded: (page: ListPrefix) => void): never {
    const query = { kind: 'page', from, type, after, since: null, until: null, length } as const;
    return this.pause({ kind: 'page', query, onLoaded });
  }

  pauseIfTimeIsUp(): void {
    if (this.leader?.isTimeUp()) this.pause({ kind: 'turn' });
  }
}
