/** Turns lists with `@through` into connections. `../read-through.ts` reads their paths. */
import { Kind, print } from 'graphql';
import type { DefinitionNode, FieldDefinitionNode, InputValueDefinitionNode } from 'graphql';
import { operatorName } from '#schema/logical-operators.ts';
import { edgeOrders } from '#server/graph/through-fields.ts';
import { directiveOf, isEntityType, itemOf, locatedAt, namedType } from '../type-nodes.ts';
import { isAbsentOr, nameFor } from './entity-operations.ts';
import { argumentsText, inputsOf } from './filters.ts';
import { KnownDefinitions } from './known-definitions.ts';
import { countBeforeField } from './paging-texts.ts';
import { definitionsFrom } from './generated-nodes.ts';

/** `definitions`: all others, so that the types which are added can give way to their names. `paging`: the arguments of every list. */
export function expandThroughLists(
  definitions: readonly DefinitionNode[],
  paging: readonly InputValueDefinitionNode[],
): readonly DefinitionNode[] {
  const known = new KnownDefinitions(definitions);
  const byItemType = new Map<string, readonly DefinitionNode[]>();
  const expand = (field: FieldDefinitionNode): FieldDefinitionNode => {
    if (directiveOf(field, 'through') === undefined) return field;
    // A file may define the connection itself. It then stays, and the field only gets its arguments.
    const isPlain = itemOf(field.type) === null && (field.arguments ?? []).length === 0;
    const nodes = isPlain ? known.field(namedType(field.type).name.value, 'nodes') : undefined;
    const item = itemOf((nodes ?? field).type);
    const named = item?.kind === Kind.NON_NULL_TYPE ? item.type : item;
    if (named?.kind !== Kind.NAMED_TYPE) return field;
    const type = named.name.value;
    const definitionsOfList = () => definitionsFrom(listText(type, known)).map((each) => locatedAt(named.loc, each));
    const [holder] = byItemType.getOrInsertComputed(type, definitionsOfList);
    const list = holder?.kind === Kind.OBJECT_TYPE_DEFINITION ? holder.fields?.[0] : undefined;
    return list === undefined
      ? field
      : { ...field, type: nodes ? field.type : list.type, arguments: [...paging, ...(list.arguments ?? [])] };
  };
  const expanded = definitions.map((each) =>
    isEntityType(each) ? { ...each, fields: (each.fields ?? []).map(expand) } : each,
  );
  return [...expanded, ...[...byItemType.values()].flatMap((generated) => generated.slice(1))];
}

/** The first definition only holds the field. The others are the types that it needs. */
function listText(type: string, known: KnownDefinitions): string {
  const named = (ending: string): string => nameFor(type, `Through${ending}`, isAbsentOr(known));
  const [connection, edge, order] = [named('Connection'), named('Edge'), named('Order')];
  const entity = known.object(type);
  const inputs = entity && inputsOf(entity, known);
  const properties = known.input(inputs?.order ?? '')?.fields ?? [];
  const isTaken = (name: string): boolean => properties.some((each) => each.name.value === name);
  const filter = inputs && known.input(inputs.filter) ? inputs.filter : null;
  return `
    type Holder { list(${argumentsText({ filter, order })}): ${connection} }
    "A page of the ${type} entities at the ends of some paths."
    type ${connection} {
      "The number of entries that meet \`where\`, \`since\` and \`until\`. Null if too many would have to be counted one by one."
      totalCount: Int
      ${countBeforeField}
      "Whether entries may be missing, because a list on the way is longer than the \`width\` of the field."
      isCut: Boolean!
      "The edges of this page."
      edges: [${edge}!]!
      "The nodes of the edges, in the same order."
      nodes: [${type}]!
      "The position of this page in the list."
      pageInfo: PageInfo!
    }
    "A ${type} at the end of a path."
    type ${edge} {
      "The cursor of this position, for \`after\`."
      cursor: String!
      "The ${type}. Null if it cannot be loaded."
      node: ${type}
      "The time of the association in the last step. For the path \`self\`, when the entity was created."
      time: DateTime!
      "The properties of that association. Empty for the path \`self\`."
      properties: JSONObject!
      "The entity before the last step. Null for the path \`self\`."
      from: Entity
      "The path, as the schema states it."
      path: String!
      "In how many ways the paths lead here."
      pathCount: Int!
      "The number of associations on the shortest of these ways."
      distance: Int!
    }
    "The value by which the ${type} entities at the ends of paths are sorted. Exactly one."
    input ${order} {
      ${properties.map((each) => print(each)).join('\n')}
      ${edgeOrders.map((name) => `"The \`${name}\` of the edge." ${operatorName(name, isTaken)}: SortDirection`).join('\n')}
    }`;
}
