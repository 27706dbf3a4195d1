/** Finds `onDelete: CASCADE` at the wrong end, by which people delete what stands above their own data. */
import { pathOf } from '#server/graph/rules/access-rules.ts';
import { associationsFrom } from '#server/graph/declarations.ts';
import { cascadesUpwards } from '#server/graph/rules/upward-cascades.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { nameOfEdge } from './changes.ts';
import type { Finding } from './finding.ts';
import type { Search } from './search.ts';
import { typesAt } from './symbolic-graph.ts';

export function* upwardCascades({ empty }: Search): Generator<Finding> {
  const { declarations } = empty;
  for (const type of declarations.entities.keys())
    for (const association of associationsFrom(declarations, type))
      for (const end of cascadesUpwards(declarations, association) ? typesAt(declarations, association.toType) : []) {
        const [whole, part] = [type, end].map((each) => entityTypeName(declarations, each));
        const place = nameOfEdge(empty, { from: { type }, association });
        const paths = declarations.rules?.types.get(end)?.delete.grants?.map(pathOf) ?? ['everybody'];
        for (const who of paths.length > 0 ? paths : ['operators'])
          yield {
            place,
            who,
            privilege: `delete ${whole}`,
            action: `"${who}" may delete the ${part} of ${place}`,
            hint:
              part === whole
                ? `to keep the ${whole} when the other one is deleted, leave CASCADE out`
                : `to delete the ${part} with its ${whole} instead, CASCADE belongs at a field of ${part} that leads to ${whole}`,
            recipe: 'cascades',
            edits: () => [],
            location: undefined,
          };
      }
}
