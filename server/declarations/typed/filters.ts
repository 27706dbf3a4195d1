/**
 * The arguments `where`, `orderBy` and `thenBy` of lists. Entities are found and sorted by their properties with an index and by their times,
 * and found by their associations. `../filterable.ts` reads what clients send.
 */
import type { FieldDefinitionNode, InputObjectTypeDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { isBuiltIn } from '../later-files.ts';
import { directiveOf, namedType, itemOf } from '../type-nodes.ts';
import { inputText, listTypesOf, type ListTypes } from './association-properties.ts';
import { inputFor, isAbsentOr, nameFor } from './entity-operations.ts';
import { operatorName, operators } from '#schema/logical-operators.ts';
import type { KnownDefinitions } from './known-definitions.ts';
import { definitionsFrom, argumentsFrom } from './generated-nodes.ts';

/** The list of all entities of a type: its arguments, and the inputs that they need. */
export function filterTexts(entity: ObjectTypeDefinitionNode, known: KnownDefinitions) {
  return textsOf({ type: entity.name.value, entity, ofAssociations: [], inputs: inputsOf(entity, known) }, known);
}

interface Inputs {
  readonly filter: string;
  readonly order: string;
}

/** The same before and after they are added to the schema. */
export function inputsOf(entity: ObjectTypeDefinitionNode, known: KnownDefinitions): Inputs {
  const type = entity.name.value;
  const [first] = indexedFields(entity, known);
  // An input of the app may happen to begin like that of a built-in type. All parts of a generated one have one location.
  const isSame = (input: InputObjectTypeDefinitionNode | undefined, start: string): boolean =>
    input?.fields?.[0]?.name.value === start && (!isBuiltIn(entity) || input.loc === input.name.loc);
  const named = (ending: string, otherwise: string): string =>
    nameFor(type, ending, (name) => !known.has(name) || isSame(known.input(name), first?.name.value ?? otherwise));
  return { filter: named('Filter', 'id'), order: named('Order', 'createdAt') };
}

/**
 * The same for a list of associations. If the associations have indexed properties, the list accepts these in addition to those of its
 * entities, and needs separate input types.
 */
export function listFilters(types: ListTypes, known: KnownDefinitions) {
  const entity = known.object(types.target);
  const ofAssociations = indexedProperties(types, known);
  if (ofAssociations.length === 0) {
    const inputs = entity && inputsOf(entity, known);
    // Without the built-in queries, there are no inputs for them.
    return {
      arguments: inputs && known.input(inputs.filter) ? argumentsFrom(argumentsText(inputs)) : [],
      definitions: [],
    };
  }
  const texts = textsOf({ type: types.target, entity, ofAssociations, inputs: inputsOfList(types, known) }, known);
  return { arguments: argumentsFrom(texts.arguments), definitions: definitionsFrom(texts.definitions) };
}

function inputsOfList({ connection }: ListTypes, known: KnownDefinitions): Inputs {
  const list = connection.replace(/Connection$/, '');
  return { filter: nameFor(list, 'Filter', isAbsentOr(known)), order: nameFor(list, 'Order', isAbsentOr(known)) };
}

/** Those of the associations of a list. */
function indexedProperties({ properties }: ListTypes, known: KnownDefinitions): readonly FieldDefinitionNode[] {
  const declared = properties === null ? undefined : known.object(properties);
  return declared === undefined ? [] : indexedFields(declared, known);
}

/** `filter`: null if the list takes no conditions. */
export function argumentsText({ filter, order }: { readonly filter: string | null; readonly order: string }): string {
  return `
    ${filter === null ? '' : `"Only entities that meet all of these conditions." where: ${filter}`}
    "The order. Default: newest first."
    orderBy: ${order}
    "How entities are sorted that have the same value by \`orderBy\`: by the first of these properties, then by the next one. At most 3."
    thenBy: [${order}!]`;
}

interface Filtered {
  /** The type of the entities, for descriptions. */
  readonly type: string;
  /** The type of the entries. Undefined if the list has entities of several types. */
  readonly entity: ObjectTypeDefinitionNode | undefined;
  readonly ofAssociations: readonly FieldDefinitionNode[];
  readonly inputs: Inputs;
}

function textsOf({ type, entity, ofAssociations, inputs }: Filtered, known: KnownDefinitions) {
  const own = entity === undefined ? [] : indexedFields(entity, known);
  // Of two indexed properties with one name, that of the association counts (`refuseSameIndexes`).
  const indexed = [...own.filter(({ name }) => !isIn(ofAssociations, name.value)), ...ofAssociations];
  const isTaken = (name: string): boolean => isIn([...(entity?.fields ?? []), ...ofAssociations], name);
  const times = ['createdAt', 'updatedAt'].filter((name) => entity !== undefined && !isIn(indexed, name));
  const enums = new Set(indexed.map(({ type: of }) => namedType(of).name.value).filter((name) => known.isEnum(name)));
  const fields = (typeOf: (field: FieldDefinitionNode) => string): string =>
    indexed.map((node) => inputText({ node, name: node.name.value }, typeOf(node))).join('\n');
  const associations =
    entity === undefined ? [] : associationsOf(entity, known).filter(({ name }) => !isIn(indexed, name));
  return {
    arguments: argumentsText(inputs),
    definitions: `
      "Conditions on entities of the type ${type}. All of them must hold."
      input ${inputs.filter} {
        ${fields(({ type: of }) => valueFilterOf(namedType(of).name.value, known))}
        ${entity === undefined ? '' : '"The id." id: IDFilter'}
        ${times.map((name) => `${timeTexts[name] ?? ''} ${name}: DateTimeFilter`).join('\n')}
        ${associations.map(({ text }) => text).join('\n')}
        ${operators.map((each) => `${operatorTexts[each]} ${operatorName(each, isTaken)}: ${each === 'not' ? inputs.filter : `[${inputs.filter}!]`}`).join('\n')}
      }
      "The property by which entities of the type ${type} are sorted. Exactly one."
      input ${inputs.order} {
        ${fields(() => 'SortDirection')}
        ${times.map((name) => `${timeTexts[name] ?? ''} ${name}: SortDirection`).join('\n')}
      }
      ${[...enums].map((name) => enumFilterText(name, known)).join('\n')}
      ${associations.map(({ definition }) => definition).join('\n')}`,
  };
}

const timeTexts: Readonly<Record<string, string>> = {
  createdAt: '"When the entity was created."',
  updatedAt: '"When the entity was last changed."',
};
const operatorTexts = {
  and: '"All of these hold."',
  or: '"At least one of these holds."',
  not: '"This does not hold."',
} as const satisfies Readonly<Record<(typeof operators)[number], string>>;

function isIn(fields: readonly FieldDefinitionNode[], name: string): boolean {
  return fields.some((field) => field.name.value === name);
}

/** The fields for conditions on associated entities, and on those at the ends of paths. Those of several types have none. */
function associationsOf(entity: ObjectTypeDefinitionNode, known: KnownDefinitions) {
  return (entity.fields ?? []).flatMap((node) => {
    const name = node.name.value;
    const target = known.object(namedType(node.type).name.value);
    const isThrough = isThroughList(node);
    if ((!isThrough && directiveOf(node, 'association') === undefined) || target === undefined) return [];
    if (directiveOf(target, 'entity') === undefined) return [];
    const { filter } = inputsOf(target, known);
    if (isThrough) return [listCondition(node, { stem: target.name.value, target, listed: filter }, known)];
    const list = listTypesOf(entity, node, known);
    if (list === null) return [{ name, text: inputText({ node, name }, filter), definition: '' }];
    const hasOwn = indexedProperties(list, known).length > 0;
    const listed = hasOwn ? inputsOfList(list, known).filter : filter;
    const stem = hasOwn ? list.connection.replace(/Connection$/, '') : target.name.value;
    return [listCondition(node, { stem, target, listed }, known)];
  });
}

/** Whether the field has `@through`, and is not a connection yet. */
export function isThroughList(field: FieldDefinitionNode): boolean {
  return directiveOf(field, 'through') !== undefined && itemOf(field.type) !== null;
}

/** `stem`: how the name of the input begins. `listed`: the input with the conditions on an entry. */
function listCondition(
  node: FieldDefinitionNode,
  {
    stem,
    target,
    listed,
  }: { readonly stem: string; readonly target: ObjectTypeDefinitionNode; readonly listed: string },
  known: KnownDefinitions,
) {
  const name = node.name.value;
  const listFilter = listFilterOf(stem, known);
  const definition = `
      "Conditions on a list of ${target.name.value}. All of them must hold."
      input ${listFilter} {
        "At least one entity of the list meets these conditions."
        some: ${listed}
        "No entity of the list meets all of these conditions."
        none: ${listed}
        "All entities of the list meet these conditions. This holds for an empty list, too."
        every: ${listed}
      }`;
  return { name, text: inputText({ node, name }, listFilter), definition };
}

/** A type with the name of the list, such as \`LoanList\`, has a filter of its own. */
function listFilterOf(stem: string, known: KnownDefinitions): string {
  const isSame = (name: string): boolean => known.input(name)?.fields?.[0]?.name.value === 'some';
  const isFree = isAbsentOr(known, isSame);
  return nameFor(stem, 'ListFilter', (name) => isFree(name) && !known.has(name.replace(/Filter$/, '')));
}

export function indexedFields({ fields = [] }: ObjectTypeDefinitionNode, known: KnownDefinitions) {
  return fields.filter((field) => isFilterable(field, known));
}

/** Other uses of the directive are errors, which the server reports. */
function isFilterable(field: FieldDefinitionNode, known: KnownDefinitions): boolean {
  const name = namedType(field.type).name.value;
  const hasFilter = known.isEnum(name) || known.input(`${name}Filter`) !== undefined;
  return directiveOf(field, 'index') !== undefined && itemOf(field.type) === null && hasFilter;
}

/** The input with the conditions on a value of a scalar or an enum. */
function valueFilterOf(name: string, known: KnownDefinitions): string {
  return known.isEnum(name) ? inputFor(name, 'Filter', { first: 'eq', known }) : `${name}Filter`;
}

function enumFilterText(name: string, known: KnownDefinitions): string {
  return `
    "Conditions on a value of ${name}."
    input ${valueFilterOf(name, known)} {
      "It is this value. \`null\`: there is none."
      eq: ${name}
      "It is one of these values."
      in: [${name}!]
    }`;
}
