/** The query for numbers about the entities of a type, such as `toolsAggregate`: how many there are, sums and bounds, also in groups. */
import { Kind, parse, print, type FieldDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText, namedType } from '../type-nodes.ts';
import type { ListTypes } from './association-properties.ts';
import { fieldNameOf, nameFor, operationsOf, type EntityOperations } from './entity-operations.ts';
import { indexedFields, inputsOf, listFilters } from './filters.ts';
import type { KnownDefinitions } from './known-definitions.ts';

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
    summed: ofKind('Int', 'Float').map(nameIn),
    bounded: [...ofKind('Int', 'Float', 'DateTime').map(nameIn), ...times],
  };
}

/** The field with the numbers about a list of associations, such as `reviewsAggregate` beside `reviews`. Empty if its entities have no index. */
export function aggregateOfList(
  { fields = [] }: ObjectTypeDefinitionNode,
  field: FieldDefinitionNode,
  { list, known }: { readonly list: ListTypes | null; readonly known: KnownDefinitions },
): readonly FieldDefinitionNode[] {
  const target = list === null ? undefined : known.object(list.target);
  const association = directiveText(directiveOf(field, 'association'), 'type');
  if (list === null || target === undefined || association === null) return [];
  if (directiveOf(target, 'entity') === undefined || indexedFields(target, known).length === 0) return [];
  const { result } = aggregateOf(target, operationsOf(target, known), known);
  const where = listFilters(list, known).arguments.filter(({ name }) => name.value === 'where');
  if (!known.has(result) || where.length === 0) return [];
  let name = `${field.name.value}Aggregate`;
  while (fields.some((other) => other.name.value === name)) name += '_';
  const text = `type Entity {
    "Numbers about \`${field.name.value}\`. They are exact. Read from the database."
    ${name}(${where.map((each) => print(each)).join(' ')}): ${result} @aggregateOf(association: ${JSON.stringify(association)})
  }`;
  const [definition] = parse(text, { noLocation: true }).definitions;
  return definition?.kind === Kind.OBJECT_TYPE_DEFINITION ? (definition.fields ?? []) : [];
}

function nameIn({ name }: FieldDefinitionNode): string {
  return name.value;
}

/** The definitions of the query and its types. */
export function aggregateText(
  entity: ObjectTypeDefinitionNode,
  { type, field, result, group, keys, key, numbers, bounds, grouped, summed, bounded }: Aggregate,
  known: KnownDefinitions,
): string {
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
      ${
        isGrouped
          ? `"The same for the groups of entities that have the same values. The largest groups come first."
             groups(
               "One or two properties."
               by: [${key}!]!
               "The most groups: 20 by default, at most 1,000. If the default leaves some out, \`extensions.instaface.partial\` contains \`groups\`."
               first: Int
               "How many groups to skip. With \`first\`, it can reach the 10,000th."
               skip: Int
             ): [${group}!]
             "How many groups there are. Null if there are more than 10,000."
             groupCount("One or two properties." by: [${key}!]!): Int`
          : ''
      }
    }
    ${
      isGrouped
        ? `"The properties by which entities of the type ${type} are grouped."
           enum ${key} { ${fieldsTextOfEnum(grouped)} }
           "The values that the entities of a group have in common."
           type ${keys} { ${fieldsText(grouped, typeOf)} }
           "Numbers about the entities of the type ${type} that have the same values."
           type ${group} {
             "Their values. Properties by which they are not grouped are null."
             keys: ${keys}
             ${all}
           }`
        : ''
    }
    ${summed.length === 0 ? '' : `"A number for each property." type ${numbers} { ${fieldsText(summed, () => 'Float')} }`}
    "A value for each property."
    type ${bounds} { ${fieldsText(bounded, typeOf)} }`;
}

function fieldsTextOfEnum(names: readonly string[]): string {
  return names.map((name) => `"By \`${name}\`." ${name}`).join('\n');
}
