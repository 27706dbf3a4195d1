/** Finds the entities that still have several entries for a single association, which was a list. */
import { isOneOf, type Declarations } from '#server/graph/declarations.ts';
import { placeOf } from './association-edits.ts';
import { listedEntitiesMax, type SchemaFinding } from './schema-finding.ts';
import { ownersOfLists, type StoredGraph } from './stored-graph.ts';

export async function formerLists(declarations: Declarations, graph: StoredGraph): Promise<readonly SchemaFinding[]> {
  const findings: SchemaFinding[] = [];
  for (const [association, { single }] of graph.record.associations) {
    const declared = declarations.associations.get(association);
    if (single || declared?.single !== true) continue;
    const entities: string[] = [];
    let count = 0;
    for (const { type } of graph.types.filter((each) => isOneOf(declared.fromType, each.type)))
      for await (const id of ownersOfLists(graph, { type, association }, 2))
        if (++count <= listedEntitiesMax) entities.push(id);
    if (count === 0) continue;
    const deletion = declared.onDelete === undefined ? '' : `, but ${declared.onDelete} applies to all`;
    findings.push({
      code: 'ENTRIES_HIDDEN',
      subject: placeOf(declared, declarations),
      message: `it was a list, and ${count} stored have several entries: only the newest is shown${deletion}`,
      advice: 'leave each of them one entry (--json lists the entities)',
      entities,
    });
  }
  return findings;
}
