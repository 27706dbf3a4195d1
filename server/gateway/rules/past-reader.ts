import { withChanges, type CacheKey, type ListPrefix } from '#server/graph/cache-key.ts';
import { isCombinationSpace } from '#server/graph/combinations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { createdIn } from '#server/graph/identifiers.ts';
import type { AssociationType, EntityId, LogIndex, TimeMs } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { lostProperties } from '#server/graph/query/scan.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import { excludingTypes } from '#server/graph/rules/excluding-types.ts';
import type { ReadSession } from '#server/cluster/node-service.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { Reader } from '../context/reader.ts';

/** What a rule asks about the past cannot be found out. */
class PastUnknown extends Error {}

export function falseIfUnknown(error: unknown): false {
  if (error instanceof PastUnknown) return false;
  throw error;
}

/** Stands for the entity that had a key before it changed. The log does not name it. */
export const unknownHolder = 0 as EntityId;

const longAgo = 0 as TimeMs;
const lost = { properties: lostProperties, version: 0 as LogIndex };

/**
 * The graph at an earlier index, as far as rules read it. It undoes the effects of all later entries. The log shows which entities and associations
 * there were. Their former properties are only known while the node keeps them, and are `lostProperties` otherwise.
 */
export class PastReader extends Reader {
  readonly #session: ReadSession;
  readonly #index: LogIndex;
  /** Whether a rule has failed because it needed something that is no longer known. */
  hasGap = false;

  constructor(session: ReadSession, index: LogIndex) {
    super(session);
    this.#session = session;
    this.#index = index;
  }

  /** The past of doomed entities is often lost. So they are left out only if a half-finished deletion could give somebody a right. */
  override isDeleting(): MaybePromise<boolean> {
    const { rules } = this.#session.declarations;
    if (rules === undefined || excludingTypes(rules).size === 0) return false;
    const past = this.#session.pastValue(deletionUnderWay, this.#index);
    const id = past?.kind === 'unique' ? past.id : this.storedUnique(deletionUnderWay.type, deletionUnderWay.key);
    return andThen(id, (found) => found !== null);
  }

  override cachedCount(): undefined {
    return undefined;
  }

  protected override storedEntity(id: EntityId): MaybePromise<Entity | null> {
    if (createdIn(id) > this.#index) return null;
    const key = { kind: 'entity', id } as const;
    return andThen(super.storedEntity(id), (entity) => {
      const [next] = this.#effectsOn(key);
      if (next?.kind !== 'entity-put' && next?.kind !== 'entity-removed') return entity;
      const past = this.#session.pastValue(key, this.#index);
      if (past?.kind === 'entity') return past.entity;
      // A computed value or the mark of a deletion leaves the version and the other properties as they were.
      if (next.kind === 'entity-put' && next.entity.version <= this.#index) return next.entity;
      const { type } = next.kind === 'entity-put' ? next.entity : next;
      // An entity that was changed later had no mark. One that was removed may have had one.
      return {
        id,
        type,
        ...lost,
        createdAt: longAgo,
        updatedAt: longAgo,
        deletingKey: next.kind === 'entity-put' ? null : '',
      };
    });
  }

  /** Only shows whether the key was there. */
  protected override storedUnique(type: string, key: string): MaybePromise<EntityId | null> {
    return andThen(super.storedUnique(type, key), (id) => {
      const [next] = this.#effectsOn({ kind: 'unique', type, key });
      if (next === undefined) return id;
      // The key of a combination may pass from one entity to another in one effect.
      return next.kind === 'key-put' && !isCombinationSpace(type) ? null : unknownHolder;
    });
  }

  protected override storedAssociation(
    from: EntityId,
    type: AssociationType,
    to: EntityId,
  ): MaybePromise<Association | null> {
    return andThen(super.storedAssociation(from, type, to), (edge) => {
      const before = this.#edgesBefore({ kind: 'association', from, type, to }).get(to);
      return before === undefined ? edge : before;
    });
  }

  /** Associations whose time is lost come last. */
  protected override storedList(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    const key = { kind: 'list', from, type, length } as const;
    const now = super.storedList(from, type, length + Math.min(this.#effectsOn(key).length + 1, listLengthMax));
    return andThen(now, (prefix) => {
      const before = this.#edgesBefore(key);
      const past = withChanges(prefix, before);
      const needsOrder = length === 1 && (past.edges.length > 1 || !past.complete);
      if (needsOrder && before.values().some((edge) => edge?.properties === lostProperties)) this.#failAtGap();
      return past;
    });
  }

  protected override storedEnds(): null {
    return null;
  }

  /** The database has only the present. */
  protected override storedQuery(): never {
    this.#failAtGap();
  }

  #failAtGap(): never {
    this.hasGap = true;
    throw new PastUnknown();
  }

  /** The edges that later entries have changed, as they were before, by the entities to which they lead. Null: it was not there yet. */
  #edgesBefore(key: CacheKey): ReadonlyMap<EntityId, Association | null> {
    const edges = new Map<EntityId, Association | null>();
    for (const effect of this.#effectsOn(key)) {
      if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') continue;
      const { from, type, to } = effect.kind === 'association-put' ? effect.association : effect;
      if (edges.has(to)) continue;
      const isNew = effect.kind === 'association-put' && effect.created === true;
      edges.set(to, isNew ? null : this.#formerEdge({ from, type, to }));
    }
    return edges;
  }

  #formerEdge(name: Pick<Association, 'from' | 'type' | 'to'>): Association | null {
    const past = this.#session.pastValue({ kind: 'association', ...name }, this.#index);
    return past?.kind === 'association' ? past.association : { ...name, ...lost, time: longAgo };
  }

  #effectsOn(key: CacheKey): readonly Effect[] {
    const effects = this.#session.effectsAfter(key, this.#index);
    if (effects !== undefined) return effects;
    throw this.historyGone();
  }

  historyGone(): GraphError {
    return new GraphError(
      'HISTORY_GONE',
      `changes from commit ${this.#index + 1} on are no longer available: read the data again and subscribe from there`,
    );
  }
}
