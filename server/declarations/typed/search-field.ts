/** The query that finds entities by words, such as `searchPhotos`. An entity type has one if it has a property with `@search`. */
import { Kind, type FieldDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import { listText } from '#server/graph/combinations.ts';
import { stringCharactersMax } from '#server/graph/limits.ts';
import { directiveOf, directiveValue, namedType } from '../type-nodes.ts';
import { capitalized, nameFor, type EntityOperations } from './entity-operations.ts';
import { inputsOf } from './filters.ts';
import type { KnownDefinitions } from './known-definitions.ts';

/** The field of Query; null if no property is searched. The same before and after it is added to the schema. */
export function searchFieldOf(
  entity: ObjectTypeDefinitionNode,
  { type, all, connection }: EntityOperations,
  known: KnownDefinitions,
): string | null {
  if (!(entity.fields ?? []).some(isSearchable)) return null;
  const nameOf = (stem: string): string => `search${capitalized(stem === type ? all : stem)}`;
  return nameFor(type, nameOf, (name) => {
    const field = known.field('Query', name);
    return field === undefined || namedType(field.type).name.value === connection;
  });
}

/** Its definition; empty if there is none. */
export function searchFieldText(
  entity: ObjectTypeDefinitionNode,
  operations: EntityOperations,
  known: KnownDefinitions,
): string {
  const name = searchFieldOf(entity, operations, known);
  if (name === null) return '';
  const searched = (entity.fields ?? []).filter(isSearchable).map((field) => `\`${field.name.value}\``);
  const order = searchOrderOf(entity, known);
  const inputs = inputsOf(entity, known);
  return `
    """
    Entities of the type ${operations.type} that have all words of a text in ${listText(searched)}, each at least by its beginning or as a part of a longer word.
    Accents, case and other ways to type a letter do not matter. Those with the very words come first, those with a typing error in one of
    them last.
    \`totalCount\` is null if there are more than 10,000. Read from the database.
    """
    ${name}(
      "One or more words, or the beginnings of words."
      text: String!
      "The size of the page: 20 by default, at most 1,000."
      first: Int
      "The cursor after which the page starts."
      after: String
      "Only entities that meet all of these conditions."
      where: ${inputs.filter}
      ${order === null ? '' : `"Another order of the results." orderBy: ${order}`}
      "Sorts the results by a property. A sorted search does not forgive typing errors, and its \`totalCount\` has no limit."
      sortBy: ${inputs.order}
      "How entities are sorted that have the same value by \`sortBy\`: by the first of these properties, then by the next one. At most 3."
      thenBy: [${inputs.order}!]
      "With \`sortBy\`: the size of a page that is counted back from \`before\`, or from the end of the results. At most 1,000."
      last: Int
      "With \`sortBy\`: the cursor before which the page ends."
      before: String
    ): ${operations.connection}`;
}

/** The definition of the type of its `orderBy`; empty if there is none. */
export function searchOrderText(entity: ObjectTypeDefinitionNode, known: KnownDefinitions): string {
  const name = searchOrderOf(entity, known);
  if (name === null) return '';
  return `
    "The order of the results of a search."
    enum ${name} {
      "The best matches first, by BM25. Those that have a word only within a longer one, or with a typing error, follow."
      RELEVANCE
    }`;
}

function searchOrderOf(entity: ObjectTypeDefinitionNode, known: KnownDefinitions): string | null {
  if (!(entity.fields ?? []).filter(isSearchable).some(isRanked)) return null;
  return nameFor(entity.name.value, 'SearchOrder', (name) => !known.has(name));
}

/** As `SearchedType.isRanked`. */
function isRanked(field: FieldDefinitionNode): boolean {
  const maxLength = directiveValue(directiveOf(field, 'constraint'), 'maxLength');
  const isLong = maxLength?.kind === Kind.INT && Number(maxLength.value) > stringCharactersMax;
  return isLong || directiveValue(directiveOf(field, 'search'), 'weight')?.kind === Kind.INT;
}

/** Other uses of the directive are schema errors, which the server reports. */
function isSearchable(field: FieldDefinitionNode): boolean {
  return directiveOf(field, 'search') !== undefined && namedType(field.type).name.value === 'String';
}
