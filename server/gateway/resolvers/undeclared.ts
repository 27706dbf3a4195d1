/** The stored data of undeclared types, for exports and checks. It is not cached, so web pages should not read it. */
import { idsIn } from '#server/graph/cache-key.ts';
import type {
  QueryUndeclaredArgs,
  UndeclaredAssociationsArgs,
  UndeclaredEntitiesArgs,
} from '#schema/generated/server.ts';
import type { StoredTypes } from '#server/cluster/node-service.ts';
import { encodeCursor, encodeGlobalId } from '#server/graph/opaque-text.ts';
import { typesIn, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import { entityTypeName, withoutHidden } from '#server/graph/schema-names.ts';
import { andThen } from '../context/maybe-promise.ts';
import { idOfType } from './arguments.ts';
import { idAtEnd } from './changes.ts';
import { allOfType, associationConnection, readableOfEdge } from '../lists/connections.ts';
import { readTexts } from './entity-fields.ts';
import type { ResolverMap } from './resolver.ts';
import { storedValueResolvers } from './stored-values.ts';

export const undeclaredResolvers: ResolverMap = {
  Query: {
    undeclared: (_, { all = false }: QueryUndeclaredArgs, { declarations, service }): WantedTypes => {
      const types = service.storedTypes();
      if (all) return { ...types, all };
      return {
        entities: types.entities.filter((type) => !declarations.entities.has(type)),
        associations: types.associations.filter((association) => nameIn(declarations, association) === null),
        all,
      };
    },
  },
  Undeclared: {
    ...storedValueResolvers,
    guards: (_, _args, { service }) => service.storedSchema()?.guards ?? [],
    ruleInputs(_, _args, { isOperator, service }) {
      const recorded = service.storedSchema()?.ruleInputs ?? null;
      if (recorded === null || isOperator) return recorded;
      // The conditions of rules may hold values that are not for everybody.
      const { running, subject, inputs } = recorded;
      return { running, subject, inputs };
    },
    formerLists: (_, _args, { declarations, service }) =>
      [...declarations.associations.keys()].filter((type) => service.wasList(type)),
    entityTypes: ({ entities }: WantedTypes) => entities,
    associationTypes: (wanted: WantedTypes, _args, { declarations }) => associationTypesOf(wanted, declarations),
    entities: ({ entities }: WantedTypes, args: UndeclaredEntitiesArgs, context) => {
      if (!entities.includes(args.type)) throw unknown(args.type, 'entity', entities);
      return allOfType(context, args.type, args);
    },
    associations: ({ associations }: WantedTypes, args: UndeclaredAssociationsArgs, context) => {
      const found = associations.find(({ type }) => type === args.type);
      const names = associations.map(({ type }) => type);
      if (found === undefined) throw unknown(args.type, 'association', names);
      const from = idOfType(args.from, found.fromType, 'from', context.declarations);
      return associationConnection(context, { from, type: found.type }, args);
    },
  },
  UndeclaredAssociationType: {
    isUsed: ({ type }: { readonly type: string }, _args, { reader }) =>
      andThen(reader.query({ kind: 'most-connected', type, length: 1 }), (result) => idsIn(result).length > 0),
  },
  UndeclaredEntity: {
    id: ({ type, id }: Entity) => encodeGlobalId(type, id),
    properties: ({ type, properties }: Entity, _args, context) => {
      const declared = context.declarations.entities.get(type)?.properties;
      return readTexts(withoutHidden(context.readable(properties, declared), declared), context);
    },
  },
  UndeclaredAssociationEdge: {
    cursor: (edge: Association) => encodeCursor(edge),
    properties: (edge: Association, _args, context) => readableOfEdge(edge, context),
    to: ({ type, to }: Association, _args, context) => {
      const stored = context.service.storedTypes().associations.find((association) => association.type === type);
      assert(stored !== undefined, `there are associations of type ${type}, so the type is stored`);
      return idAtEnd(context, { id: to, types: stored.toType });
    },
  },
};

/** The types whose data a query asks for. */
interface WantedTypes extends StoredTypes {
  /** Also those that the schema declares. All names are then the stored ones. */
  readonly all: boolean;
}

/**
 * The name of the association type in the schema. Null if the schema lacks it, or the type of an entity that it may have at an end: fields of
 * the schema then do not show all of these associations.
 */
function nameIn({ entities, associations }: Declarations, stored: AssociationDeclaration): string | null {
  const { type, fromType, toType } = stored;
  const isWhole = [fromType, toType].flatMap(typesIn).every((end) => entities.has(end));
  const declared = isWhole ? associations.get(type) : undefined;
  return declared === undefined ? null : (declared.renamed ?? type);
}

function associationTypesOf({ associations, all }: WantedTypes, declarations: Declarations): readonly object[] {
  return associations.flatMap((association) => {
    const { type, fromType: types, inverse, single } = association;
    // Declared entities have a field for a declared association. So only the others are without one.
    const isShown = (fromType: string): boolean =>
      !all && declarations.associations.has(type) && declarations.entities.has(fromType);
    return typesIn(types)
      .filter((fromType) => !isShown(fromType))
      .map((fromType) => ({
        type,
        fromType: all ? fromType : entityTypeName(declarations, fromType),
        inverse,
        isList: !single,
        declaredAs: nameIn(declarations, association),
      }));
  });
}

function unknown(type: string, what: string, known: readonly string[]): GraphError {
  const there = known.length === 0 ? 'there are none' : `there are ${known.join(', ')}`;
  return new GraphError(
    'BAD_INPUT',
    `${JSON.stringify(type.slice(0, 100))} is not the stored name of such an ${what} type; ${there}`,
  );
}
