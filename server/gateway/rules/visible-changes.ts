/** Decides which changes of the graph a subscriber receives, if rules hide some entities from it. */
import { withChanges, type CacheKey, type ListPrefix } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import {
  createdIn,
  type AssociationType,
  type EntityId,
  type LogIndex,
  type TimeMs,
} from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { lostProperties } from '#server/graph/query/scan.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { NodeService, ReadSession } from '#server/cluster/node-service.ts';
import { readAtOneIndex } from '../context/read-at-one-index.ts';
import { Reader } from '../context/reader.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { inSlice } from '../context/time-slices.ts';
import type { Actor } from './actors.ts';
import { VisibleGraph } from './visible-graph.ts';

/** As queries have by default. */
const deadlineMs = 5_000;

export interface ChangeToCheck {
  /** An entity or an association. */
  readonly about: Pick<Entity, 'id' | 'type'> | Pick<Association, 'from' | 'type' | 'to'>;
  readonly isRemoval: boolean;
}

export class VisibleChanges {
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
   * GraphError if this cannot be decided: HISTORY_GONE, or a passing one, after which the subscriber can continue from this commit.
   */
  async isVisible(change: ChangeToCheck, commit: LogIndex): Promise<boolean> {
    if (this.#isOpen(change)) return true;
    const session = await this.#service.openRead({ consistency: 'LOCAL', atLeast: 0 as LogIndex, deadlineMs });
    try {
      await session.advance(commit);
    } catch (error) {
      session.close();
      throw error;
    }
    return readAtOneIndex(session, (reader) => inSlice(() => this.#isVisibleIn(reader, session, change, commit)));
  }

  /** Whether everybody may read it, so that nothing needs to be looked up. */
  #isOpen({ about }: ChangeToCheck): boolean {
    const rights = rightsOf(this.#declarations);
    if ('id' in about) return rights.isOpen(about.type);
    const { isFromOpen, isToOpen, ofEdges } = rights.listOf(about.type);
    return isFromOpen && isToOpen && ofEdges === null;
  }

  async #isVisibleIn(
    reader: Reader,
    session: ReadSession,
    { about, isRemoval }: ChangeToCheck,
    commit: LogIndex,
  ): Promise<boolean> {
    const visible = new VisibleGraph({
      reader: isRemoval ? new PastReader(session, (commit - 1) as LogIndex) : reader,
      declarations: this.#declarations,
      actor: this.#actor,
      isPaired: () => false,
    });
    if ('id' in about) return (await visible.entity(about.id)) !== null;
    const ends = await allOf([visible.entity(about.from), visible.entity(about.to)]);
    return !ends.includes(null) && visible.allowsEdge(about);
  }
}

/**
 * The graph at an earlier index, as far as rules read it: which entities and associations there were. It undoes the effects of all later
 * entries. Properties and keys are those of the present, so the subscriber is the entity that its token stands for now.
 */
class PastReader extends Reader {
  readonly #session: ReadSession;
  readonly #index: LogIndex;

  constructor(session: ReadSession, index: LogIndex) {
    super(session);
    this.#session = session;
    this.#index = index;
  }

  override entity(id: EntityId): MaybePromise<Entity | null> {
    if (createdIn(id) > this.#index) return null;
    return andThen(super.entity(id), (entity) => {
      if (entity !== null) return entity;
      const last = this.#effectsOn({ kind: 'entity', id }).at(-1);
      return last?.kind === 'entity-removed' ? bareEntity(last) : null;
    });
  }

  override association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    const before = edgesBefore(this.#effectsOn({ kind: 'association', from, type, to })).get(to);
    return before === undefined ? super.association(from, type, to) : before;
  }

  /** The times of removed associations are not known, so these come last. */
  override list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    const before = edgesBefore(this.#effectsOn({ kind: 'list', from, type, length }));
    const now = super.list(from, type, length + Math.min(before.size + 1, listLengthMax));
    return andThen(now, (prefix) => withChanges(prefix, before));
  }

  #effectsOn(key: CacheKey): readonly Effect[] {
    // A large deletion removes the associations that gave the right to read in earlier commits, so these count as they were before it began.
    const marked = 'from' in key ? this.#session.markedAt(key.from) : null;
    const effects = this.#session.effectsAfter(
      key,
      marked !== null && marked <= this.#index ? ((marked - 1) as LogIndex) : this.#index,
    );
    if (effects !== undefined) return effects;
    throw new GraphError(
      'HISTORY_GONE',
      `changes from commit ${this.#index + 1} on are no longer available: read the data again and subscribe from there`,
    );
  }
}

/** The edges of one list as they were before these effects, by the entities to which they lead. Null: an effect has created it. */
function edgesBefore(effects: readonly Effect[]): ReadonlyMap<EntityId, Association | null> {
  const edges = new Map<EntityId, Association | null>();
  for (const effect of effects.toReversed()) {
    if (effect.kind === 'association-removed') edges.set(effect.to, bareAssociation(effect));
    else if (effect.kind === 'association-put')
      edges.set(effect.association.to, effect.created === true ? null : effect.association);
  }
  return edges;
}

const longAgo = 0 as TimeMs;
const noVersion = 0 as LogIndex;

/** The log has only the type of a removed entity. */
function bareEntity({ id, type }: Pick<Entity, 'id' | 'type'>): Entity {
  return {
    id,
    type,
    properties: lostProperties,
    createdAt: longAgo,
    updatedAt: longAgo,
    version: noVersion,
    deletingKey: null,
  };
}

function bareAssociation({ from, type, to }: Pick<Association, 'from' | 'type' | 'to'>): Association {
  return { from, type, to, time: longAgo, properties: lostProperties, version: noVersion };
}
