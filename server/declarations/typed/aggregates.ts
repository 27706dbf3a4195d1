/** The query for numbers about the entities of a type, such as `toolsAggregate`: how many there are, sums and bounds, also in groups. */
import { print, type FieldDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, itemOf, namedType, directiveFlag, associationTypeOf } from '../type-nodes.ts';
import { plainListTypes, type ListTypes } from './association-properties.ts';
import { fieldNameOf, isAbsentOr, nameFor, operationsOf, type EntityOperations } from './entity-operations.ts';
import { indexedFields, inputsOf, isThroughList, listFilters } from './filters.ts';
import type { KnownDefinitions } from './known-definitions.ts';
import { fieldsFrom } from './generated-nodes.ts';

export type Aggregate = ReturnType<typeof aggregateOf>;

/** The times of every entity, which also have an index. */
const times = ['createdAt', 'updatedAt'];

/** The same before and after it is added to the schema. */
export function aggregateOf(
  entity: ObjectTypeDefinitionNode,
  { type, all }: EntityOperations,
  known: KnownDefinitions,
) {
  const isSame = (name: string): boolean => {
    const greatest = known.field(name, 'max');
    return greatest !== undefined && namedType(greatest.type).name.value === `${name}Bounds`;
  };
  const isFree = (name: string): boolean =>
    ['', 'Key', 'Keys', 'Group', 'Numbers', 'Bounds'].every((end) => !known.has(name + end));
  const result = nameFor(type, 'Aggregate', (name) => isSame(name) || isFree(name));
  const nameOf = (stem: string): string => `${stem === type ? all : fieldNameOf(stem)}Aggregate`;
  const indexed = indexedFields(entity, known);
  const ofKind = (...kinds: readonly string[]) =>
    indexed.filter((field) => kinds.includes(namedType(field.type).name.value));
  return {
    type,
    field: nameFor(type, nameOf, (name) => {
      const field = known.field('Query', name);
      return field === undefined || namedType(field.type).name.value === result;
    }),
    /** The types of the result and of its parts. */
    result,
    group: `${result}Group`,
    keys: `${result}Keys`,
    key: `${result}Key`,
    numbers: `${result}Numbers`,
    bounds: `${result}Bounds`,
    /** The properties of each part, by their names in the schema. */
    grouped: indexed.map(nameIn),
    /** The single associations by which entities are grouped too. */
    associated: singleAssociations(entity).map(nameIn),
    summed: ofKind('Int', 'Float').map(nameIn),
    bounded: [...ofKind('Int', 'Float', 'DateTime').map(nameIn), ...times],
  };
}

/** The field with the numbers about a list, such as `reviewsAggregate` beside `reviews`. Empty if nothing groups its entities. */
export function aggregateOfList(
  { fields = [] }: ObjectTypeDefinitionNode,
  field: FieldDefinitionNode,
  { list, known }: { readonly list: ListTypes | null; readonly known: KnownDefinitions },
): readonly FieldDefinitionNode[] {
  const counted = isThroughList(field) ? countedAlongPaths(field, known) : countedAssociations(field, list);
  const target = counted === null ? undefined : known.object(counted.list.target);
  if (counted === null || target === undefined || directiveOf(target, 'entity') === undefined) return [];
  const { result, grouped, associated } = aggregateOf(target, operationsOf(target, known), known);
  if (grouped.length + associated.length === 0) return [];
  const where = listFilters(counted.list, known).arguments.filter(({ name }) => name.value === 'where');
  if (!known.has(result) || where.length === 0) return [];
  let name = `${field.name.value}Aggregate`;
  while (fields.some((other) => other.name.value === name)) name += '_';
  return fieldsFrom(`
    "Numbers about \`${field.name.value}\`. They are exact. Read from the database."
    ${name}(${where.map((each) => print(each)).join(' ')}): ${result} @aggregateOf(${counted.mark})`);
}

/** A list that can have an aggregate. */
interface Counted {
  readonly list: ListTypes;
  /** The argument of `@aggregateOf`. */
  readonly mark: string;
}

function countedAssociations(field: FieldDefinitionNode, list: ListTypes | null): Counted | null {
  const association = associationTypeOf(field);
  return list === null || association === null ? null : { list, mark: `association: ${JSON.stringify(association)}` };
}

/** An aggregate counts each entity once, so it would contradict a list with `repeats`. */
function countedAlongPaths(field: FieldDefinitionNode, known: KnownDefinitions): Counted | null {
  if (directiveFlag(directiveOf(field, 'through'), 'repeats')) return null;
  return { list: plainListTypes(namedType(field.type).name.value, known), mark: `through: "${field.name.value}"` };
}

function singleAssociations({ fields = [] }: ObjectTypeDefinitionNode): readonly FieldDefinitionNode[] {
  // A list that has become a connection has arguments.
  const isList = (field: FieldDefinitionNode): boolean =>
    itemOf(field.type) !== null || (field.arguments ?? []).length > 0;
  const single = fields.filter((field) => directiveOf(field, 'association') !== undefined && !isList(field));
  // GraphQL forbids these names for the values of an enum.
  return single.filter((field) => !['true', 'false', 'null'].includes(nameIn(field)));
}

function nameIn({ name }: FieldDefinitionNode): string {
  return name.value;
}

/** The definitions of the query and its types. */
export function aggregateText(
  entity: ObjectTypeDefinitionNode,
  { type, field, result, group, keys, key, numbers, bounds, summed, bounded, ...others }: Aggregate,
  known: KnownDefinitions,
): string {
  const grouped = [...others.grouped, ...others.associated];
  const ranking = rankingOf(result, summed, known);
  const typeOf = (name: string): string => {
    const own = entity.fields?.find((each) => nameIn(each) === name);
    return own === undefined ? 'DateTime' : namedType(own.type).name.value;
  };
  const fieldsText = (names: readonly string[], of: (name: string) => string): string =>
    names.map((name) => `"That of \`${name}\`." ${name}: ${of(name)}`).join('\n');
  const sums =
    summed.length === 0
      ? ''
      : `"The sums of the values. Null if no entity has one."
         sum: ${numbers}
         "The averages of the values. Entities without a value do not count."
         avg: ${numbers}`;
  const all = `
    "How many entities there are."
    count: Int
    ${sums}
    "The smallest values, or the earliest times."
    min: ${bounds}
    "The greatest values, or the latest times."
    max: ${bounds}`;
  const isGrouped = grouped.length > 0;
  return `
    type Query {
      "Numbers about the entities of the type ${type}. They are exact. Read from the database."
      ${field}("Only entities that meet all of these conditions." where: ${inputsOf(entity, known).filter}): ${result}
    }
    "Numbers about entities of the type ${type}."
    type ${result} {
      ${all}
      ${isGrouped ? groupFieldsText({ key, group, ranking: ranking.name }) : ''}
    }
    ${
      isGrouped
        ? `"The properties and single associations by which entities of the type ${type} are grouped."
           enum ${key} { ${fieldsTextOfEnum(grouped)} }
           "The values that the entities of a group have in common."
           type ${keys} { ${fieldsText(grouped, typeOf)} }
           "Numbers about the entities of the type ${type} that have the same values."
           type ${group} {
             "Their values. Those by which they are not grouped are null."
             keys: ${keys}
             ${all}
           }
           ${ranking.definitions}`
        : ''
    }
    ${summed.length === 0 ? '' : `"A number for each property." type ${numbers} { ${fieldsText(summed, () => 'Float')} }`}
    "A value for each property."
    type ${bounds} { ${fieldsText(bounded, typeOf)} }`;
}

function groupFieldsText({ key, group, ranking }: Readonly<Record<'key' | 'group' | 'ranking', string>>): string {
  return `
    "The same for the groups of entities that have the same values. The largest groups come first, unless \`orderBy\` is given."
    groups(
      "One or two properties or single associations."
      by: [${key}!]!
      "The most groups: 20 by default, at most 1,000. If the default leaves some out, \`extensions.instaface.partial\` contains \`groups\`."
      first: Int
      "How many groups to skip. With \`first\`, it can reach the 10,000th."
      skip: Int
      "The order of the groups. Ties are sorted by their values."
      orderBy: ${ranking}
    ): [${group}!]
    "How many groups there are. Null if there are more than 10,000."
    groupCount("One or two properties or single associations." by: [${key}!]!): Int`;
}

/** The input of `orderBy`. Its name is chosen last, and no other generated name has its ending, so it takes none away. */
function rankingOf(result: string, summed: readonly string[], known: KnownDefinitions) {
  const [name, ofSums] = [
    nameFor(result, 'Ranking', isAbsentOr(known)),
    nameFor(result, 'SumRanking', isAbsentOr(known)),
  ];
  const sums = `
    "The property by whose sum groups are sorted. Exactly one."
    input ${ofSums} { ${summed.map((each) => `"By the sum of \`${each}\`." ${each}: SortDirection`).join('\n')} }`;
  const definitions = `
    "The number by which groups are sorted. Exactly one."
    input ${name} {
      "By the number of their entities."
      count: SortDirection
      ${summed.length === 0 ? '' : `"By a sum. A group in which no entity has a value has no sum." sum: ${ofSums}`}
    }
    ${summed.length === 0 ? '' : sums}`;
  return { name, definitions };
}

function fieldsTextOfEnum(names: readonly string[]): string {
  return names.map((name) => `"By \`${name}\`." ${name}`).join('\n');
}
