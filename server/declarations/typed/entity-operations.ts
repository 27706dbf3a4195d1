/** The queries and mutations that belong to an entity type: how they are called, and which types they use. */
import type { FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import {
  directiveOf,
  directiveText,
  directiveValue,
  namedType,
  isEntityType,
  directivesOf,
  textsIn,
} from '../type-nodes.ts';
import type { KnownDefinitions } from './known-definitions.ts';

export type EntityOperations = ReturnType<typeof operationsOf>;

/** The operations of all entity types. Empty if the schema lacks the built-in queries and mutations, which they extend. */
export function allOperations(known: KnownDefinitions): readonly EntityOperations[] {
  return entityTypes(known).map((entity) => operationsOf(entity, known));
}

export function entityTypes(known: KnownDefinitions): readonly ObjectTypeDefinitionNode[] {
  if (known.object('Query') === undefined || known.object('Mutation') === undefined) return [];
  return known.all.filter(isEntityType);
}

/** The same before and after the operations are added to the schema, because `nameFor` recognises them. */
export function operationsOf(entity: ObjectTypeDefinitionNode, known: KnownDefinitions) {
  const type = entity.name.value;
  const directive = directiveOf(entity, 'entity');
  const singular = directiveText(directive, 'singular');
  const plural = directiveText(directive, 'plural');
  const one = (stem: string): string => (stem === type ? singular : null) ?? fieldNameOf(stem);
  const all = (stem: string): string => (stem === type ? plural : null) ?? pluralOf(one(stem));
  const isOwnPayload = (name: string): boolean => isPayload(known, name, type);
  const payload = nameFor(type, 'Payload', isAbsentOr(known, isOwnPayload));
  const mutation = (act: string, isSame = isOwnPayload): string =>
    nameFor(
      type,
      (stem) => `${act}${capitalized(stem)}`,
      (name) => isFieldOr(known.field('Mutation', name), isSame),
    );
  const inputOfAct = (field: string, act: string): string =>
    inputOf(known, field) ?? nameFor(type, (stem) => `${act}${capitalized(stem)}Input`, isAbsentOr(known));
  const create = mutation('create');
  const update = mutation('update');
  return {
    /** The entity type. */
    type,
    /** The field of Query that reads one entity, and the one that lists all. */
    one: nameFor(type, one, (name) => {
      const field = known.field('Query', name);
      return isFieldOr(field, (result) => result === type && field?.arguments?.[0]?.name.value === 'id');
    }),
    all: nameFor(type, all, (name) =>
      isFieldOr(known.field('Query', name), (result) => isConnection(known, result, type)),
    ),
    /** The fields of Mutation. */
    create,
    /** Creates an entity, or changes the one that has its key. Null: the type has no unique property or combination. */
    upsert: uniqueProperties(entity).length > 0 ? mutation('upsert') : upsertByCombination(entity, known, isOwnPayload),
    update,
    delete: mutation('delete', (result) => result === 'DeletePayload'),
    /** The types that these fields use. */
    connection: connectionNameOf(known, type),
    createInput: inputOfAct(create, 'Create'),
    updateInput: inputOfAct(update, 'Update'),
    payload,
    /** The field of the payload that holds the entity. */
    payloadField: payloadFieldOf(known, payload, type) ?? one(type),
  };
}

/** The properties by which an entity is found, its key first. */
export function uniqueProperties(entity: ObjectTypeDefinitionNode): readonly string[] {
  const key = directiveText(directiveOf(entity, 'entity'), 'key');
  const marked = (entity.fields ?? []).filter((field) => directiveOf(field, 'unique') !== undefined);
  return [...new Set([...(key === null ? [] : [key]), ...marked.map(({ name }) => name.value)])];
}

/** The names of the fields of each `@unique(fields:)`. `read-combinations.ts` reports those that are invalid. */
export function uniqueCombinations(entity: ObjectTypeDefinitionNode): readonly (readonly string[])[] {
  return directivesOf(entity, 'unique')
    .flatMap((each) => directiveValue(each, 'fields') ?? [])
    .map(textsIn);
}

/** For apps of 0.5.0: it had no such upsert, so a function may have the name. Only ours is an operation of a batch, too. */
function upsertByCombination(
  entity: ObjectTypeDefinitionNode,
  known: KnownDefinitions,
  isOwnPayload: (name: string) => boolean,
): string | null {
  if (uniqueCombinations(entity).length === 0) return null;
  const isInBatch = (name: string): boolean =>
    known.input('BatchOperation')?.fields?.some((field) => field.name.value === name) === true;
  return nameFor(
    entity.name.value,
    (stem) => `upsert${capitalized(stem)}`,
    (name) => isFieldOr(known.field('Mutation', name), (result) => isOwnPayload(result) && isInBatch(name)),
  );
}

/** The connection type of lists of an entity type. */
export function connectionNameOf(known: KnownDefinitions, type: string): string {
  const isSame = (name: string): boolean => isConnection(known, name, type);
  return nameFor(type, 'Connection', isAbsentOr(known, isSame));
}

/** The edge type of such lists. */
export function edgeNameOf(known: KnownDefinitions, type: string): string {
  const isEdge = (name: string): boolean => namedTypeOf(known.field(name, 'node')) === type;
  return nameFor(type, 'Edge', isAbsentOr(known, isEdge));
}

/**
 * The first name that fits: it is free, or belongs to an operation that does the same, such as `createUser`. If the name is taken, `Entity`
 * is added to that of the type. For example, there is a query `search`, so the type Search is read by `searchEntity`. `nameOf`: the name for
 * a type, or what it adds to that of the type.
 */
export function nameFor(
  type: string,
  nameOf: string | ((stem: string) => string),
  fits: (name: string) => boolean,
): string {
  for (let stem = type; ; stem += 'Entity') {
    const name = typeof nameOf === 'string' ? `${stem}${nameOf}` : nameOf(stem);
    if (fits(name)) return name;
  }
}

export function isAbsentOr(known: KnownDefinitions, isSame: (name: string) => boolean = () => false) {
  return (name: string): boolean => !known.has(name) || isSame(name);
}

/** The name of an input whose first field is `first`. It is the same before and after the input is added to the schema. */
export function inputFor(
  type: string,
  ending: string,
  { first, known }: { readonly first: string | undefined; readonly known: KnownDefinitions },
): string {
  const isSame = (name: string): boolean => known.input(name)?.fields?.[0]?.name.value === first;
  return nameFor(type, ending, isAbsentOr(known, isSame));
}

function isFieldOr(field: FieldDefinitionNode | undefined, isSame: (result: string) => boolean): boolean {
  return field === undefined || isSame(namedType(field.type).name.value);
}

/** A connection that no file defines is generated, under its usual name. */
function isConnection(known: KnownDefinitions, name: string, type: string): boolean {
  return known.has(name) ? namedTypeOf(known.field(name, 'nodes')) === type : name === `${type}Connection`;
}

/** Payloads hold the entity and the commit. */
function isPayload(known: KnownDefinitions, name: string, type: string): boolean {
  return known.field(name, 'commit') !== undefined && payloadFieldOf(known, name, type) !== undefined;
}

function payloadFieldOf(known: KnownDefinitions, payload: string, type: string): string | undefined {
  return known.object(payload)?.fields?.find((field) => namedTypeOf(field) === type)?.name.value;
}

function inputOf(known: KnownDefinitions, mutation: string): string | undefined {
  const argument = known.field('Mutation', mutation)?.arguments?.find(({ name }) => name.value === 'input');
  return argument && namedType(argument.type).name.value;
}

function namedTypeOf(field: FieldDefinitionNode | undefined): string | undefined {
  return field && namedType(field.type).name.value;
}

/** `Photo` becomes `photo`, `URL` becomes `url`, and `HTTPRoute` becomes `httpRoute`. */
export function fieldNameOf(type: string): string {
  return type.replace(/^[A-Z]+(?=[A-Z][a-z]|[^A-Za-z]|$)|^[A-Z]/, (capitals) => capitals.toLowerCase());
}

/** `photo` becomes `Photo`, as in `createPhoto`. */
export function capitalized(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** The regular English plural. Irregular ones, such as `people`, are stated in the SDL. */
function pluralOf(word: string): string {
  if (/[^aeiou]y$/i.test(word)) return `${word.slice(0, -1)}ies`;
  return /(?:[sxz]|ch|sh)$/i.test(word) ? `${word}es` : `${word}s`;
}

/** The entity type of people: one of its properties is the subject of tokens. Undefined: there is none. */
export function personOperations(known: KnownDefinitions) {
  return allOperations(known).find(({ type }) => {
    const entity = known.object(type);
    return [entity, ...(entity?.fields ?? [])].some(
      (node) => node !== undefined && directiveOf(node, 'subject') !== undefined,
    );
  });
}
