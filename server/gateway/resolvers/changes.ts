/** Subscriptions to changes of the graph, from the applied log of this node. */
import type {
  SubscriptionAssociationsChangedArgs,
  SubscriptionEntitiesChangedArgs,
  SubscriptionEntityChangedArgs,
} from '#schema/generated/server.ts';
import type { ChangeEvent, Commit } from '#server/cluster/node-service.ts';
import { typesIn } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { associationTypeName } from '#server/graph/schema-names.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { estimatedBytes } from '../memory/estimates.ts';
import { boundedList, declaredAssociation, declaredEntity } from './arguments.ts';
import { StreamEnd, type ResolverMap, type StreamEvent } from './resolver.ts';

const none: ReadonlyMap<EntityId, EntityType> = new Map();

interface Change {
  readonly kind: 'ADDED' | 'CHANGED' | 'REMOVED';
  readonly commit: Commit;
}

interface EntityChange extends Change {
  readonly id: EntityId;
  readonly type: EntityType;
}

interface AssociationChange extends Change {
  /** Entities that the same commit removed. */
  readonly removed: ReadonlyMap<EntityId, EntityType>;
  readonly from: EntityId;
  readonly type: string;
  readonly to: EntityId;
}

export const changeResolvers: ResolverMap = {
  Subscription: {
    entityChanged: (_, args: SubscriptionEntityChangedArgs, context) => {
      const ids = new Set(boundedList(args.ids, 'ids').map((id) => decodeGlobalId(id, 'ids').id));
      return follow(context, args, { topics: ids, read: entityChange, isWanted: ({ id }) => ids.has(id) });
    },
    entitiesChanged: (_, args: SubscriptionEntitiesChangedArgs, context) => {
      const names = boundedList(args.types, 'types');
      const types = new Set(names.map((type) => declaredEntity(context.declarations, type).type));
      return followEntities(context, args, ({ type }) => types.has(type));
    },
    associationsChanged: (_, args: SubscriptionAssociationsChangedArgs, context) => {
      const ids = new Set(boundedList(args.from, 'from').map((id) => decodeGlobalId(id, 'from').id));
      const types = args.types?.map((type) => declaredAssociation(context.declarations, type).type);
      const chosen = types === undefined ? null : new Set(boundedList(types, 'types'));
      const known = chosen ?? context.declarations.associations;
      const isWanted = ({ from, type }: AssociationChange): boolean => ids.has(from) && known.has(type);
      return follow(context, args, { topics: ids, read: associationChange, isWanted });
    },
  },
  EntityChange: {
    entityId: ({ type, id }: EntityChange) => encodeGlobalId(type, id),
    entity: ({ id }: EntityChange, _args, { reader }) => reader.entity(id),
  },
  AssociationChange: {
    type: ({ type }: AssociationChange, _args, { declarations }) => associationTypeName(declarations, type),
    from: (change: AssociationChange, _args, context) => {
      const { fromType: types } = declaredAssociation(context.declarations, change.type);
      return idAtEnd(context, { ...change, id: change.from, types });
    },
    to: (change: AssociationChange, _args, context) => {
      const { toType: types } = declaredAssociation(context.declarations, change.type);
      return idAtEnd(context, { ...change, id: change.to, types });
    },
    association: ({ from, type, to }: AssociationChange, _args, { reader }) => reader.association(from, type, to),
    totalCount: ({ from, type }: AssociationChange, _args, { reader }) => reader.count(from, type),
  },
};

/**
 * The global id of the entity at one end of an association. The association only states that the entity has one of `types`. `removed`: the
 * types of the entities that the same commit removed.
 */
export function idAtEnd(
  context: OperationContext,
  end: { readonly id: EntityId; readonly types: string } & Partial<Pick<AssociationChange, 'removed' | 'commit'>>,
): MaybePromise<string> {
  const { id, types, removed, commit } = end;
  const [first = types, ...others] = typesIn(types);
  const known = others.length === 0 ? first : removed?.get(id);
  if (known !== undefined) return encodeGlobalId(known, id);
  // The entity may have been hidden or removed since. Subscribers who get the change still need the id by which they know it.
  const reader = commit === undefined ? context.reader : context.unfiltered;
  return andThen(reader.entity(id), (entity) =>
    encodeGlobalId(entity?.type ?? (commit && context.typeOfRemoved(id, commit.index)) ?? first, id),
  );
}

/** The changes of all entities for which `isWanted` holds. */
export function followEntities(
  context: OperationContext,
  args: { readonly fromCommit?: number | null },
  isWanted: (change: EntityChange) => boolean,
): AsyncIterable<StreamEvent<EntityChange>> {
  return follow(context, args, { topics: null, read: entityChange, isWanted });
}

/** The changes to follow. */
interface Wanted<Followed> {
  /** Only commits that are about one of these entities; null: all. */
  readonly topics: ReadonlySet<EntityId> | null;
  /** `effects`: all effects of the commit. Null: the effect is not such a change. */
  readonly read: (effect: Effect, commit: Commit, effects: readonly Effect[]) => Followed | null;
  readonly isWanted: (change: Followed) => boolean;
}

/** Wanted changes in commit order. Ends when the client disconnects, or with HISTORY_GONE if the log no longer reaches back far enough. */
function follow<Followed extends EntityChange | AssociationChange>(
  context: OperationContext,
  args: { readonly fromCommit?: number | null },
  wanted: Wanted<Followed>,
): AsyncIterable<StreamEvent<Followed>> {
  const { memory } = context.request;
  // The ids are in a set, and the node notes the subscription under each.
  const bytes = estimatedBytes.changes + 2 * estimatedBytes.watched * (wanted.topics?.size ?? 0);
  if (memory?.tryKeep('kept', memory.bytesOf('kept') + bytes) === false) throw memory.refusal();
  // Commits are counted from 1, and a client that has received none may count from 0.
  const first = args.fromCommit ?? context.fromCommit;
  const fromCommit = first === null ? null : (Math.max(1, first) as LogIndex);
  const { service, signal } = context;
  return chosen(
    (from) => service.changes({ fromCommit: from ?? fromCommit, topics: wanted.topics, signal }),
    wanted,
    context,
  );
}

/** A subscription takes this many changes of a commit at once. It reads the commit again for more. */
export const changesAtOnceMax = 1_000;

/**
 * It keeps only the changes that are still to be sent, and not their commit. Slow clients would otherwise keep commits
 * in memory that the node has dropped. `open`: follows the log from a commit, or without one from the client's.
 */
async function* chosen<Followed extends EntityChange | AssociationChange>(
  open: (from?: LogIndex) => AsyncIterable<ChangeEvent>,
  wanted: Wanted<Followed>,
  context: Pick<OperationContext, 'request' | 'visibleChanges'>,
): AsyncGenerator<StreamEvent<Followed>> {
  const { memory } = context.request;
  let rest: Position | null = null;
  do {
    const from: Position | null = rest;
    rest = null;
    for await (const event of open(from?.commit)) {
      const taken: Taken<Followed> = take(event, wanted, from);
      const keptBytes = memory?.bytesOf('kept') ?? 0;
      memory?.resize('kept', keptBytes + taken.changes.length * estimatedBytes.change);
      for (const value of await visibleAmong(taken.changes, context)) yield { value, atLeast: value.commit.index };
      memory?.resize('kept', keptBytes);
      if ((rest = taken.rest) !== null) break;
    }
  } while (rest !== null);
}

/** Apart from the generator, which would keep all that the rules have read for as long as it waits. */
async function visibleAmong<Followed extends EntityChange | AssociationChange>(
  changes: readonly Followed[],
  context: Pick<OperationContext, 'visibleChanges'>,
): Promise<readonly Followed[]> {
  const visible = changes.length === 0 ? null : context.visibleChanges();
  if (visible === null) return changes;
  const found: Followed[] = [];
  for (const about of changes)
    if (await visible.isVisible({ about, isRemoval: about.kind === 'REMOVED' }, about.commit.index)) found.push(about);
  return found;
}

/** An effect in the log. */
interface Position {
  readonly commit: LogIndex;
  readonly effect: number;
}

interface Taken<Followed> {
  readonly changes: readonly Followed[];
  /** Where the commit goes on. Null: it has no more wanted changes. */
  readonly rest: Position | null;
}

function take<Followed>(
  event: ChangeEvent,
  { read, isWanted }: Wanted<Followed>,
  from: Position | null,
): Taken<Followed> {
  if (event.kind === 'gone')
    throw new StreamEnd(
      'HISTORY_GONE',
      `changes from commit ${event.index} on are no longer available: read the data again and subscribe from there`,
    );
  const { commit, effects } = event;
  // The generators keep the event until the next one.
  event.effects = [];
  const first = from?.commit === commit.index ? from.effect : 0;
  const changes: Followed[] = [];
  for (const [position, effect] of effects.entries()) {
    const value = position < first ? null : read(effect, commit, effects);
    if (value === null || !isWanted(value)) continue;
    if (changes.length === changesAtOnceMax) return { changes, rest: { commit: commit.index, effect: position } };
    changes.push(value);
  }
  return { changes, rest: null };
}

function entityChange(effect: Effect, commit: Commit): EntityChange | null {
  if (effect.kind === 'entity-put') {
    const { id, type, deletingKey } = effect.entity;
    // The mark of a large deletion is no change. Its removal follows.
    if (deletingKey !== null) return null;
    return { id, type, kind: effect.created ? 'ADDED' : 'CHANGED', commit };
  }
  return effect.kind === 'entity-removed' ? { id: effect.id, type: effect.type, kind: 'REMOVED', commit } : null;
}

function associationChange(effect: Effect, commit: Commit, effects: readonly Effect[]): AssociationChange | null {
  if (effect.kind === 'association-put') {
    const { from, type, to } = effect.association;
    return { from, type, to, kind: effect.created === true ? 'ADDED' : 'CHANGED', commit, removed: none };
  }
  if (effect.kind !== 'association-removed') return null;
  const { from, type, to } = effect;
  return { from, type, to, kind: 'REMOVED', commit, removed: removedBy(effects) };
}

const removedBy = oncePer(
  (effects: readonly Effect[]): ReadonlyMap<EntityId, EntityType> =>
    new Map(effects.flatMap((each) => (each.kind === 'entity-removed' ? [[each.id, each.type] as const] : []))),
);
