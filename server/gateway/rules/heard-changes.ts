/** Decides which changes of the graph a subscriber receives, if rules hide some entities from it. */
import { withChanges, type ListStretch } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, LogIndex, TimeMs } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { NodeService, ReadSession } from '#server/cluster/node-service.ts';
import { Reader, type GraphReader } from '../context/reader.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { Actor } from './actors.ts';
import type { JudgedReader } from './verdicts.ts';
import { visibleGraph } from './visible-graph.ts';

/** The limits that queries have by default. */
const runsMax = 8;
const deadlineMs = 5_000;

export interface HeardChange {
  /** The entities that it is about. */
  readonly about: readonly EntityId[];
  readonly isRemoval: boolean;
}

/** The commit that a change belongs to. */
interface ChangedBy {
  readonly index: LogIndex;
  readonly effects: readonly Effect[];
}

export class HeardChanges {
  readonly #service: Pick<NodeService, 'openRead'>;
  readonly #declarations: Declarations;
  readonly #actor: Actor;

  constructor(service: Pick<NodeService, 'openRead'>, declarations: Declarations, actor: Actor) {
    this.#service = service;
    this.#declarations = declarations;
    this.#actor = actor;
  }

  /**
   * Whether the subscriber can see the changed entities; for a removal, whether it could see them before the commit. Rejects with a
   * GraphError if this cannot be decided now. The subscriber can then continue from this commit later.
   */
  async isHeard(change: HeardChange, by: ChangedBy): Promise<boolean> {
    const session = await this.#service.openRead({ consistency: 'LOCAL', atLeast: 0 as LogIndex, deadlineMs });
    try {
      await session.advance(by.index);
      const reader = new Reader(session);
      reader.noteSubjects();
      for (let run = 0; run < runsMax; run++) {
        reader.beginRun({ memoryOnly: false });
        const verdict = await this.#verdictIn(reader, change, by);
        if ((await session.endRun()) && verdict !== null)
          return verdict && (!change.isRemoval || isSince(session, reader, by.index));
      }
      throw new GraphError('BUSY', 'the graph changed each time when it was read whether you may see a change');
    } finally {
      session.close();
    }
  }

  /** Null: the graph changed during the run. */
  async #verdictIn(reader: Reader, { about, isRemoval }: HeardChange, { effects }: ChangedBy): Promise<boolean | null> {
    const visible = visibleGraph<JudgedReader>({
      reader: isRemoval ? new ReaderBefore(reader, effects) : reader,
      declarations: this.#declarations,
      actor: this.#actor,
      isPaired: () => false,
    });
    try {
      const entities = await allOf(about.map((id) => visible.entity(id)));
      return !entities.includes(null);
    } catch (error) {
      if (error instanceof GraphError && error.code === 'BUSY') return null;
      throw error;
    }
  }
}

/**
 * Whether everything that was read is unchanged since the commit. Otherwise the graph no longer shows what the subscriber could see before
 * the commit, and the subscriber does not receive the removal.
 */
function isSince(session: ReadSession, { subjects }: Reader, index: LogIndex): boolean {
  return subjects !== null && !session.isTouched([...subjects], index);
}

/** The graph as it was before a commit, reconstructed from the effects of the commit. */
class ReaderBefore implements JudgedReader {
  readonly #now: Reader;
  readonly #removed = new Map<EntityId, Entity>();
  /** The edges that the commit added or removed, as they were before, by start and type. Null: the commit created the edge. */
  readonly #edges = new Map<string, Map<EntityId, Association | null>>();

  constructor(now: Reader, effects: readonly Effect[]) {
    this.#now = now;
    for (const effect of effects) {
      if (effect.kind === 'entity-removed') this.#removed.set(effect.id, bareEntity(effect));
      else if (effect.kind === 'association-removed') this.#noteEdge(effect, bareAssociation(effect));
      else if (effect.kind === 'association-put' && effect.created === true) this.#noteEdge(effect.association, null);
    }
  }

  get run(): number {
    return this.#now.run;
  }

  entity(id: EntityId): MaybePromise<Entity | null> {
    return this.#removed.get(id) ?? this.#now.entity(id);
  }

  association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    const changed = this.#edges.get(`${from} ${type}`)?.get(to);
    return changed === undefined ? this.#now.association(from, type, to) : changed;
  }

  /** The times of removed associations are not known, so these come last. */
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListStretch> {
    const changed = this.#edges.get(`${from} ${type}`);
    const now = this.#now.list(from, type, length);
    return changed === undefined ? now : andThen(now, (stretch) => withChanges(stretch, changed));
  }

  unique(...key: Parameters<GraphReader['unique']>): ReturnType<GraphReader['unique']> {
    return this.#now.unique(...key);
  }

  count(...key: Parameters<GraphReader['count']>): ReturnType<GraphReader['count']> {
    return this.#now.count(...key);
  }

  query(...query: Parameters<GraphReader['query']>): ReturnType<GraphReader['query']> {
    return this.#now.query(...query);
  }

  #noteEdge(
    { from, type, to }: { readonly from: EntityId; readonly type: AssociationType; readonly to: EntityId },
    before: Association | null,
  ): void {
    const place = `${from} ${type}`;
    const edges = this.#edges.get(place) ?? new Map<EntityId, Association | null>();
    this.#edges.set(place, edges.set(to, before));
  }
}

const longAgo = 0 as TimeMs;
const noVersion = 0 as LogIndex;

/** Rules read only the type of a removed entity. */
function bareEntity({ id, type }: Pick<Entity, 'id' | 'type'>): Entity {
  return { id, type, properties: {}, createdAt: longAgo, updatedAt: longAgo, version: noVersion, deletingKey: null };
}

function bareAssociation({ from, type, to }: Pick<Association, 'from' | 'type' | 'to'>): Association {
  return { from, type, to, time: longAgo, properties: {}, version: noVersion };
}
