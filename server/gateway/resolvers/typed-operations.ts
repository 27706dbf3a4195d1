/**
 * The queries and mutations of each entity type, such as `photo`, `photos`, `createPhoto`, `updatePhoto` and `deletePhoto`. They are
 * derived from the schema. All changes of one mutation form one command, and so one commit.
 */
import type { DeleteInput, AssociationListChanges } from '#schema/generated/server.ts';
import { aggregateOf } from '#server/declarations/typed/aggregates.ts';
import { allOperations, type EntityOperations } from '#server/declarations/typed/entity-operations.ts';
import { inputFields, type InputField } from '#server/declarations/typed/input-fields.ts';
import { matchingOf, type Matching } from '#server/declarations/typed/matching.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { searchFieldOf } from '#server/declarations/typed/search-field.ts';
import { combinedValues } from '#server/graph/combinations.ts';
import { keySpaces } from '#server/graph/declarations.ts';
import type {
  AssociationDeclaration,
  Declarations,
  EntityDeclaration,
  PropertyDeclaration,
} from '#server/graph/declarations.ts';
import type { EntityReference, Operation, OperationOf, PropertyChanges } from '#server/graph/evaluation/command.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { shownProperties, toStoredNames } from '#server/graph/schema-names.ts';
import { declaredAssociation, declaredEntity, idOfType } from './arguments.ts';
import { searchQuery } from '../lists/search.ts';
import { matchingMutation } from './matching.ts';
import { batchMutation } from './batch-mutation.ts';
import { graphMutation, payloadEntity } from './graph-mutation.ts';
import { deleteEntity, presentEnd, propertiesOf, versionOf } from './input-operations.ts';
import type { InputIds, TypedInput, TypedOperations } from './input-operations.ts';
import { lookUp, waysText } from './look-up.ts';
import { withTraits, type FieldResolvers, type Resolver, type ResolverMap } from './resolver.ts';
import { aggregateResolvers } from './aggregates.ts';
import { listOfType } from '../lists/filtered-list.ts';
import type { ListArguments } from '../lists/list-plan.ts';

export function typedResolvers(known: KnownDefinitions): ResolverMap {
  const merged = new Map<string, FieldResolvers>();
  const add = (type: string, fields: FieldResolvers): void => void merged.set(type, { ...fields, ...merged.get(type) });
  const typed = new Map<string, TypedOperations>();
  for (const operations of allOperations(known)) {
    const entity = known.object(operations.type);
    if (entity === undefined) continue;
    const fields = inputFields(entity, known);
    for (const [name, read] of Object.entries(typedOperations(operations, fields))) typed.set(name, read);
    add('Mutation', matchingMutations(matchingOf(entity, operations, known), fields));
    add('Query', queriesOf(operations, fields));
    add('Query', searchQuery(operations.type, searchFieldOf(entity, operations, known)));
    add('Mutation', mutationsOf(operations, typed));
    for (const [type, fields] of Object.entries(aggregateResolvers(aggregateOf(entity, operations, known))))
      add(type, fields);
    add(operations.payload, { [operations.payloadField]: payloadEntity(operations.payloadField) });
  }
  merged.set('Mutation', { ...merged.get('Mutation'), batch: batchMutation(typed) });
  return Object.fromEntries(merged);
}

function queriesOf({ type, one, all }: EntityOperations, fields: readonly InputField[]): FieldResolvers {
  return {
    [one]: lookUp(type, fields),
    [all]: withTraits({ bindsCaller: true }, (_, args: ListArguments, context, info) =>
      listOfType(context, type, args, info),
    ),
  };
}

type Target = { readonly id?: string; readonly ifVersion?: number | null };

/** By what an input names entities. */
interface References {
  readonly declarations: Declarations;
  readonly ids: InputIds;
}

/** What the mutations of an entity type do, by their names. */
function typedOperations(
  { type: name, create, upsert, update, delete: remove }: EntityOperations,
  fields: readonly InputField[],
): Readonly<Record<string, TypedOperations>> {
  const put: TypedOperations = (input: TypedInput, declarations, ids) => {
    const declaration = declaredEntity(declarations, name);
    const properties = givenProperties(declaration, fields, input);
    const associations = fields.flatMap((field) => {
      const isList = field.kind === 'association' && field.isList;
      return (isList ? additions : changes)(ids.created, field, givenFor(field, input), { declarations, ids });
    });
    const by = foundBy(declaration, toStoredNames(properties, declaration.properties), associations);
    return [{ kind: 'put-entity', type: declaration.type, properties, ...by }, ...associations];
  };
  return {
    ...(upsert === null ? {} : { [upsert]: put }),
    [create]: (input: TypedInput, declarations, ids) => {
      const declaration = declaredEntity(declarations, name);
      const properties = givenProperties(declaration, fields, input);
      return [
        { kind: 'create-entity', type: declaration.type, properties },
        ...fields.flatMap((field) => additions(ids.created, field, givenFor(field, input), { declarations, ids })),
      ];
    },
    [update]: (input: TypedInput & Target, declarations, ids) => {
      const { type } = declaredEntity(declarations, name);
      const id = ids.read(input.id ?? '', type, 'id', declarations);
      return changesOf({ id, type, ifVersion: versionOf(input) }, fields, input, { declarations, ids });
    },
    [remove]: (input: DeleteInput, declarations, ids) => {
      ids.read(input.id, declaredEntity(declarations, name).type, 'id', declarations);
      return [deleteEntity(input)];
    },
  };
}

/** An upsert finds its entity by a unique property, or else by the first combination that is given as a whole. */
function foundBy(
  declaration: EntityDeclaration,
  stored: PropertyChanges,
  associations: readonly Operation[],
): Pick<OperationOf<'put-entity'>, 'combination'> {
  if (keySpaces(declaration).some(({ property }) => typeof stored[property] === 'string')) return {};
  const { type, renamed = type, combinations = [] } = declaration;
  const isSet = (part: string): boolean =>
    associations.some((each) => each.kind === 'set-association' && each.type === part && each.to !== null);
  const given = combinations.find(
    (each) => !combinedValues(each, declaration, stored).includes(null) && each.associations.every(isSet),
  );
  if (given !== undefined) return { combination: given.space };
  const ways =
    combinations.length === 0 ? 'property: give one' : `property or combination: give ${waysText(declaration)}`;
  throw new GraphError('BAD_INPUT', `a ${renamed} is only found by a unique ${ways}`);
}

/** Outside of a batch, an input names entities by their ids, and the operation is the first one. */
const plainIds: InputIds = { created: { created: 0 }, read: idOfType };

function mutationsOf(
  { create, upsert, update, delete: remove, payloadField }: EntityOperations,
  typed: ReadonlyMap<string, TypedOperations>,
): FieldResolvers {
  const operationsOf = (mutation: string, input: object, declarations: Declarations): readonly Operation[] =>
    // GraphQL has checked that the input is the one of this mutation.
    typed.get(mutation)?.(input as never, declarations, plainIds) ?? [];
  const creation = (mutation: string): Resolver =>
    graphMutation((input, declarations) => ({
      operations: operationsOf(mutation, input, declarations),
      payload: ([created]) => ({ [payloadField]: created?.id ?? null }),
    }));
  return {
    [create]: creation(create),
    ...(upsert === null ? {} : { [upsert]: creation(upsert) }),
    [update]: graphMutation((input: Target & TypedInput, declarations) => ({
      operations: operationsOf(update, input, declarations),
      payload: () => ({ [payloadField]: decodeGlobalId(input.id ?? '').id }),
    })),
    [remove]: graphMutation((input: DeleteInput, declarations) => ({
      operations: operationsOf(remove, input, declarations),
      payload: () => ({ deletedId: input.id }),
    })),
  };
}

/** The change of an entity and of its associations. */
function changesOf(
  { id, type, ifVersion }: { readonly id: EntityReference; readonly type: string; readonly ifVersion: LogIndex | null },
  fields: readonly InputField[],
  input: TypedInput,
  reading: References,
): readonly Operation[] {
  const properties = givenProperties(declaredEntity(reading.declarations, type), fields, input);
  return [
    { kind: 'update-entity', id, expectedType: type, properties, ifVersion },
    ...fields.flatMap((field) => changes(id, field, givenFor(field, input), reading)),
  ];
}

/** Mutations of all entities that meet conditions, in one commit. */
function matchingMutations(matching: Matching, fields: readonly InputField[]): FieldResolvers {
  const { type: name, update, delete: remove } = matching;
  const updates = {
    [update]: matchingMutation(
      { name, mutation: update },
      ({ id, version: ifVersion }, set: TypedInput, declarations) => {
        const { type } = declaredEntity(declarations, name);
        return changesOf({ id, type, ifVersion }, fields, set, { declarations, ids: plainIds });
      },
    ),
  };
  return {
    ...(fields.length === 0 ? {} : updates),
    [remove]: matchingMutation({ name, mutation: remove }, ({ id, type, version: ifVersion }) => [
      { kind: 'delete-entity', id, expectedType: type, ifVersion },
    ]),
  };
}

/** All properties of an input: those given as fields, converted to their stored form, and those given as JSON in `properties`. */
function givenProperties(
  { properties }: EntityDeclaration,
  fields: readonly InputField[],
  input: TypedInput,
): PropertyChanges {
  const given: Record<string, unknown> = {};
  for (const field of fields)
    if (field.kind === 'property' && Object.hasOwn(input, field.name)) given[field.property] = input[field.name];
  return propertiesOf(storedValues(given, properties), input.properties);
}

type Values = Readonly<Record<string, unknown>>;

export function storedValues(values: Values, declared: ReadonlyMap<string, PropertyDeclaration>): Values {
  const byName = shownProperties(declared);
  const isTime = (name: string): boolean => byName.get(name)?.kind === 'DateTime';
  if (!Object.keys(values).some(isTime)) return values;
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, isTime(name) ? storedTime(value) : value]),
  );
}

/** The scalar DateTime gives milliseconds; properties hold the text. */
function storedTime(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(storedTime);
  return typeof value === 'number' ? new Date(value).toISOString() : value;
}

/** The operations that add associations to a new or updated entity. `value`: the other end, or a list of ends. */
function additions(
  from: EntityReference,
  field: InputField,
  value: unknown,
  references: References,
): readonly Operation[] {
  if (field.kind !== 'association') return [];
  const declaration = declaredAssociation(references.declarations, field.association);
  return endsOf(value, field, declaration, references).map(({ to, properties }) => ({
    kind: 'add-association',
    from,
    type: declaration.type,
    to,
    properties,
    time: null,
    ifPresent: declaration.properties === undefined ? 'keep' : 'merge',
  }));
}

/** The operations with which an update changes associations. `value`: `{ connect, disconnect }` for a list, else the new end or null. */
function changes(
  from: EntityReference,
  field: InputField,
  value: unknown,
  references: References,
): readonly Operation[] {
  if (field.kind !== 'association' || value === undefined) return [];
  const declaration = declaredAssociation(references.declarations, field.association);
  const { type } = declaration;
  if (!field.isList) {
    const [end = { to: null, properties: {} }] = endsOf(value, field, declaration, references);
    return [{ kind: 'set-association', from, type, ...end }];
  }
  const { connect, disconnect } = (value ?? {}) as Readonly<Record<keyof AssociationListChanges, unknown>>;
  const removed = [disconnect].flat().filter((id) => typeof id === 'string');
  return [
    ...removed.map((id): Operation => ({ kind: 'remove-association', from, type, to: presentEnd(id, field.name) })),
    ...additions(from, field, connect, references),
  ];
}

interface End {
  readonly to: EntityReference;
  readonly properties: PropertyChanges;
}

/** The other ends of associations. Each is given as an id or, if the association has declared properties, as an object with both. */
function endsOf(
  value: unknown,
  { name }: InputField,
  declaration: AssociationDeclaration,
  { declarations, ids }: References,
): readonly End[] {
  const { toType, properties } = declaration;
  const given: readonly unknown[] = Array.isArray(value) ? value : [value];
  const ends = given.filter((end) => end !== null && end !== undefined);
  return ends.map((end) => {
    const { id, ...values } = (typeof end === 'string' ? { id: end } : end) as Values;
    const stored = properties === undefined ? {} : storedValues(values, properties.properties);
    return { to: ids.read(String(id), toType, name, declarations), properties: propertiesOf(stored, null) };
  });
}

/** A field may have the name of a member of every object, such as `constructor`. */
function givenFor({ name }: InputField, input: TypedInput): TypedInput[string] {
  return Object.hasOwn(input, name) ? input[name] : undefined;
}
