/** The types that this node's schema declares, and the rights of the client: for checks, pages and other clients that work with any type. */
import { Kind, type FieldDefinitionNode, type GraphQLSchema, type ObjectTypeDefinitionNode } from 'graphql';
import type { DeclaredRightsArgs, EntityRightsMayArgs } from '#schema/generated/server.ts';
import { associationFields } from '#server/declarations/graph-outline.ts';
import { directiveOf, directiveText, namedType } from '#server/declarations/type-nodes.ts';
import { aggregateOf } from '#server/declarations/typed/aggregates.ts';
import { operationsOf } from '#server/declarations/typed/entity-operations.ts';
import { inputsOf } from '#server/declarations/typed/filters.ts';
import { inputFields } from '#server/declarations/typed/input-fields.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { searchFieldOf } from '#server/declarations/typed/search-field.ts';
import { keySpaces, typesIn } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Declarations, EntityDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import { assert } from '#server/graph/errors.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import {
  entityTypeName,
  propertyName,
  renamedParts,
  shownProperties,
  shownValue,
  typeNamed,
} from '#server/graph/schema-names.ts';
import { allOf, andThen } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { VisibleEntity } from '../rules/read-authorizer.ts';
import type { ResolverMap } from './resolver.ts';

export const declaredResolvers: ResolverMap = {
  Query: {
    declared: (_, _args, { declarations }, { schema }) => ({
      entityTypes: describedTypes(schema)(declarations),
    }),
  },
  Declared: {
    maySetCreatedAt: (_, _args, { isRestricted }) => !isRestricted,
    digest: (_, _args, { declarations, isOperator }) => (isOperator ? declarations.digest : null),
    abandoned: (_, _args, { declarations, isOperator }) => (isOperator ? [...(declarations.abandoned ?? [])] : []),
    hidesUndeclared: (_, _args, { declarations }) => declarations.rules?.isStrict === true,
    rights: (_, { id: text }: DeclaredRightsArgs, context, { schema }) => {
      const { id, type } = decodeGlobalId(text, 'id');
      return andThen(context.reader.entity(id), (entity) =>
        entity?.type === type ? rightsTo(entity, context, schema) : null,
      );
    },
  },
  EntityRights: {
    may: ({ entity }: { readonly entity: VisibleEntity }, { right }: EntityRightsMayArgs, { rights }) =>
      rights.has(right, entity),
  },
  DeclaredEntityType: {
    mayCreate: ({ type }: Described, _args, { declarations, rights }) =>
      rights.mayCreate(typeNamed(declarations.entities, type)?.type ?? type),
    mayReadAll: ({ type }: Described, _args, { declarations, rights }) =>
      rights.mayReadAll(typeNamed(declarations.entities, type)?.type ?? type),
  },
};

type Described = ReturnType<typeof describe>;

/** Computed once for each schema: it reads all definitions. */
export const describedTypes = oncePer((schema: GraphQLSchema) => {
  const known = new KnownDefinitions(Object.values(schema.getTypeMap()).flatMap(({ astNode }) => astNode ?? []));
  return oncePer((declarations: Declarations) =>
    [...declarations.entities.values()].map((declaration) => describe(declaration, declarations, known)),
  );
});

function describe(declaration: EntityDeclaration, declarations: Declarations, known: KnownDefinitions) {
  const { renamed: type = declaration.type, key, properties } = declaration;
  const node = known.object(type);
  assert(node !== undefined, `the entity type ${type} is in the schema`);
  const operations = operationsOf(node, known);
  const { filter, order } = inputsOf(node, known);
  return {
    type,
    key: key && (properties.get(key)?.renamed ?? key),
    singular: operations.one,
    plural: operations.all,
    description: node.description?.value ?? null,
    search: searchFieldOf(node, operations, known),
    aggregate: aggregateOf(node, operations, known).field,
    filter,
    order,
    create: operations.create,
    update: operations.update,
    delete: operations.delete,
    properties: describeProperties(node, properties, {
      known,
      unique: new Set(keySpaces(declaration).map(({ property }) => property)),
      guarded: new Set(
        rightsOf(declarations)
          .guardedOf(declaration.type)
          ?.map(({ property }) => property.name),
      ),
    }),
    associations: describeAssociations(node, declarations, known),
    combinations: (declaration.combinations ?? []).map(({ fields }) => fields),
    renamed: renamedParts(declaration),
  };
}

function describeAssociations(node: ObjectTypeDefinitionNode, declarations: Declarations, known: KnownDefinitions) {
  const inputs = new Map(inputFields(node, known).map((field) => [field.node.name.value, field.name]));
  return associationFields(node).map((association) => {
    const declaration = typeNamed(declarations.associations, association.type);
    const field = known.field(node.name.value, association.field);
    const ofSingle = (node.fields ?? []).find(
      (each) => directiveText(directiveOf(each, 'propertiesOf'), 'association') === association.type,
    );
    const { type = '', properties } = declaration?.properties ?? {};
    const holder = known.object(type);
    return {
      ...association,
      description: field?.description?.value ?? null,
      input: inputs.get(association.field) ?? association.field,
      to: typesIn(declaration?.toType ?? '').map((each) => entityTypeName(declarations, each)),
      propertiesField: ofSingle?.name.value ?? null,
      isRequired: declaration?.required === true,
      properties:
        properties && holder
          ? describeProperties(holder, properties, { known, unique: new Set(), guarded: new Set() })
          : [],
    };
  });
}

interface PropertyContext {
  readonly known: KnownDefinitions;
  /** The stored names of the unique properties. */
  readonly unique: ReadonlySet<string>;
  /** Those of the properties that not everybody may read. */
  readonly guarded: ReadonlySet<string>;
}

/** `node`: the type whose fields the properties are. */
function describeProperties(
  node: ObjectTypeDefinitionNode,
  properties: ReadonlyMap<string, PropertyDeclaration>,
  { known, unique, guarded }: PropertyContext,
) {
  const inputs = new Map(inputFields(node, known).map((field) => [field.node.name.value, field.name]));
  const declared = shownProperties(properties);
  return (node.fields ?? []).flatMap((field) => {
    const property = declared.get(field.name.value);
    if (property === undefined) return [];
    const { defaultValue, constraint, list, required, isIndexed = false } = property;
    return {
      name: field.name.value,
      input: inputs.get(field.name.value) ?? field.name.value,
      description: field.description?.value ?? null,
      ...valuesOf(field, known),
      isList: list,
      isRequired: required,
      isUnique: unique.has(property.name),
      isIndexed,
      isGuarded: guarded.has(property.name),
      isComputed: property.computed !== undefined,
      defaultValue: defaultValue === undefined ? null : shownValue(property, defaultValue),
      ...constraint,
    };
  });
}

/** The scalar or enum of a property, with the values of the enum. */
function valuesOf({ type }: FieldDefinitionNode, known: KnownDefinitions) {
  const name = namedType(type).name.value;
  const definition = known.all.find((each) => each.kind === Kind.ENUM_TYPE_DEFINITION && each.name.value === name);
  const values = definition?.kind === Kind.ENUM_TYPE_DEFINITION ? (definition.values ?? []) : null;
  return { type: name, values: values && values.map((value) => value.name.value) };
}

function rightsTo(entity: VisibleEntity, { declarations, rights }: OperationContext, schema: GraphQLSchema) {
  const declaration = declarations.entities.get(entity.type);
  const type = entityTypeName(declarations, entity.type);
  const { associations = [] } = describedTypes(schema)(declarations).find((each) => each.type === type) ?? {};
  const changed = (act: 'add' | 'remove') => {
    const may = associations.map((each) =>
      rights.mayChange(act, typeNamed(declarations.associations, each.type)?.type ?? each.type, entity),
    );
    return andThen(allOf(may), (each) =>
      associations.filter((_, position) => each[position]).map(({ field }) => field),
    );
  };
  const hidden = [...(declaration?.properties.values() ?? [])].filter(({ name }) => entity.unreadable?.has(name));
  return andThen(allOf([rights.may('update', entity), rights.may('delete', entity)]), ([update, remove]) =>
    andThen(allOf([changed('add'), changed('remove')]), ([add, removed]) => {
      return { entity, update, delete: remove, unreadable: hidden.map(propertyName), add, remove: removed };
    }),
  );
}
