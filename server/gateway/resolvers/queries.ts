import type {
  QueryAssociationArgs,
  QueryAssociationsArgs,
  QueryEntitiesArgs,
  QueryEntityArgs,
  QueryMutationStatusArgs,
  QueryNodeArgs,
  QueryNodesArgs,
} from '#schema/generated/server.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { emailSubjectIn, nameOfPerson } from '#server/graph/person-names.ts';
import { readPeopleNamed } from '../context/people-named.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { comparePositions, decodeCursor, decodeGlobalId } from '#server/graph/opaque-text.ts';
import { orderOfPage } from '#server/graph/query/page-of-list.ts';
import { associationTypeName, toSchemaNames, typeNamed } from '#server/graph/schema-names.ts';
import { andThen, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { mapKeepingErrors } from '../context/reader.ts';
import { boundedList, declaredAssociation, declaredEntity, idOfType } from './arguments.ts';
import { allOfType, readableOfEdge, twoWayConnection, type Connection, type Edge } from '../lists/connections.ts';
import { associationList } from '../lists/filtered-list.ts';
import { mutationOutcome } from './mutations.ts';
import { withTraits, type FieldResolvers, type ResolverMap } from './resolver.ts';

/** For the edges of `associations`. Other lists know the type of their associations, whose fields have the resolvers of that type. */
const associationEdgeResolvers: FieldResolvers = {
  properties: (edge: Association, _args, context) =>
    toSchemaNames(
      readableOfEdge(edge, context),
      context.declarations.associations.get(edge.type)?.properties?.properties,
    ),
};

export const queryResolvers: ResolverMap = {
  Query: {
    node: (_, { id }: QueryNodeArgs, context) => entityById(context, id, 'id'),
    nodes: (_, { ids }: QueryNodesArgs, context) =>
      mapKeepingErrors(boundedList(ids, 'ids'), (id) => entityById(context, id, 'ids')),
    entity: (_, { type, key }: QueryEntityArgs, context) => {
      const declaration = typeNamed(context.declarations.entities, type);
      if (declaration === undefined || declaration.key === null)
        throw new GraphError('BAD_INPUT', `${JSON.stringify(type.slice(0, 100))} is not an entity type with a key`);
      return entityByValue(context, declaration.type, key);
    },
    entities: (_, args: QueryEntitiesArgs, context) =>
      allOfType(context, declaredEntity(context.declarations, args.type).type, args),
    association: (_, args: QueryAssociationArgs, { declarations, reader }) => {
      const { type, fromType, toType } = declaredAssociation(declarations, args.type);
      const from = idOfType(args.from, fromType, 'from', declarations);
      return reader.association(from, type, idOfType(args.to, toType, 'to', declarations));
    },
    associations: (_, args: QueryAssociationsArgs, context, info) => {
      const { declarations } = context;
      const { type, fromType, toType } = declaredAssociation(declarations, args.type);
      const from = idOfType(args.from, fromType, 'from', declarations);
      if (!args.to) return associationList(type)({ id: from }, args, context, info);
      const ids = new Set(boundedList(args.to, 'to').map((id) => idOfType(id, toType, 'to', declarations)));
      return chosenAssociations(context, { from, type, ids: [...ids] }, args);
    },
    mutationStatus: withTraits({ readsGraph: false }, (_, { idempotencyKey }: QueryMutationStatusArgs, context, info) =>
      context.once(info, async () =>
        mutationOutcome(await context.service.mutationStatus(idempotencyKey, context.owner)),
      ),
    ),
  },
  AssociationEdge: associationEdgeResolvers,
  Association: {
    ...associationEdgeResolvers,
    type: ({ type }: Association, _args, { declarations }) => associationTypeName(declarations, type),
    from: ({ from }: Association, _args, { reader }) => reader.entity(from),
    to: ({ to }: Association, _args, { reader }) => reader.entity(to),
  },
};

/** The entity with this global id. If the entity has another type than the id says, the id was never issued, and the result is null. */
function entityById({ reader }: OperationContext, text: string, name: string): MaybePromise<Entity | null> {
  const { id, type } = decodeGlobalId(text, name);
  return andThen(reader.entity(id), (entity) => (entity?.type === type ? entity : null));
}

/** The entity that a client means by a unique value. An email address that is a name finds its person in any spelling. */
export function entityByValue(context: OperationContext, space: string, value: string): MaybePromise<Entity | null> {
  const exact = entityByKey(context, space, value);
  const subject = emailSubjectIn(space, context.declarations);
  if (subject === null) return exact;
  // The stored spelling is looked up like any other, so the rules apply.
  const byName = (person: Entity) => entityByKey(context, space, nameOfPerson(person, subject) ?? value);
  const others = () =>
    andThen(readPeopleNamed(context.unfiltered, value, subject), (people) => allOf(people.map(byName)));
  return andThen(exact, (found) => found ?? andThen(others(), (all) => all.find((each) => each !== null) ?? null));
}

export function entityByKey({ reader }: OperationContext, type: string, key: string): MaybePromise<Entity | null> {
  const ids = allOf(spellingsOf(key).map((spelling) => reader.unique(type, spelling)));
  return andThen(ids, (found) => {
    const id = found.find((each) => each !== null) ?? null;
    return id === null ? null : reader.entity(id);
  });
}

/** The associations of a list that lead to the given entities. Each is looked up on its own; then they are sorted like the list. */
function chosenAssociations(
  { reader }: OperationContext,
  chosen: { readonly from: EntityId; readonly type: string; readonly ids: readonly EntityId[] },
  args: QueryAssociationsArgs,
): Connection {
  const { from, type, ids } = chosen;
  const { since = null, until = null } = args;
  const inOrder = (compare: typeof comparePositions) => (length: number, after: ListPosition | null) =>
    andThen(allOf(ids.map((to) => reader.association(from, type, to))), (found) => {
      const all = found
        .filter((edge) => edge !== null)
        .filter(({ time }) => (since === null || time >= since) && (until === null || time < until))
        .sort(compare);
      const rest = all.filter((edge) => after === null || compare(edge, after) > 0);
      return {
        edges: rest.slice(0, length),
        hasNextPage: rest.length > length,
        hasPreviousPage: rest.length < all.length,
      };
    });
  return twoWayConnection<Edge, ListPosition>(
    {
      positionOf: decodeCursor,
      compare: comparePositions,
      forwards: inOrder(comparePositions),
      backwards: inOrder(orderOfPage({ isOldestFirst: true })),
      count: () => andThen(inOrder(comparePositions)(ids.length, null), ({ edges }) => edges.length),
    },
    args,
  );
}
