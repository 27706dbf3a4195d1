/** The query that finds one entity by its id, a unique property or a unique combination, such as `issue(project:, number:)`. */
import type { ObjectTypeDefinitionNode } from 'graphql';
import { listText } from '#server/graph/combinations.ts';
import { namedType } from '../type-nodes.ts';
import { uniqueCombinations, uniqueProperties, type EntityOperations } from './entity-operations.ts';
import { inputFields } from './input-fields.ts';
import type { KnownDefinitions } from './known-definitions.ts';

/** The field of Query. */
export function lookUpText(
  entity: ObjectTypeDefinitionNode,
  { type, one }: EntityOperations,
  known: KnownDefinitions,
): string {
  const keys = uniqueProperties(entity);
  const combinations = uniqueCombinations(entity);
  const parts = inputFields(entity, known).flatMap(({ kind, node }) => {
    const name = node.name.value;
    if (keys.includes(name) || !combinations.some((fields) => fields.includes(name))) return [];
    return kind === 'association'
      ? `"The id of its \`${name}\`." ${name}: ID`
      : `"The value of \`${name}\`." ${name}: ${namedType(node.type).name.value}`;
  });
  const ways = ['id', ...keys, ...combinations.map(listText)];
  const isByIdAlone = ways.length === 1;
  const description = `The ${type} with this ${ways.join(' or this ')}.${isByIdAlone ? '' : ' Give exactly one of them.'} Null if there is none.`;
  const values = [...keys.map((key) => `"The value of \`${key}\`." ${key}: String`), ...parts];
  return `${JSON.stringify(description)} ${one}("An id." id: ID${isByIdAlone ? '!' : ''} ${values.join(' ')}): ${type}`;
}

/** As it stands between the quotes of a description. */
export function upsertDescription(entity: ObjectTypeDefinitionNode): string {
  const by = uniqueProperties(entity)[0] ?? listText(uniqueCombinations(entity)[0] ?? []);
  return JSON.stringify(`Creates a ${entity.name.value}, or changes the one that has its ${by}.`).slice(1, -1);
}
