/** Finds stored associations that lead to a type which their field no longer allows. It reads them from that end. */
import { allAssociations, allEntities } from '#server/import-export/transfer/graph-pages.ts';
import { isOneOf, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { placeOf } from './association-edits.ts';
import type { SchemaFinding } from './schema-finding.ts';
import type { StoredGraph } from './stored-graph.ts';

export async function formerTargets(declarations: Declarations, graph: StoredGraph): Promise<readonly SchemaFinding[]> {
  const findings: SchemaFinding[] = [];
  for (const declared of declarations.associations.values()) {
    const back = graph.recordedAssociations.find(({ type }) => type === declared.inverse);
    if (declared.field === undefined || back?.inverse !== declared.type) continue;
    // A type that is no longer declared has a finding of its own.
    const former = back.fromTypes.filter((type) => declarations.entities.has(type) && !isOneOf(declared.toType, type));
    for (const target of former.filter((each) => graph.types.some(({ type }) => type === each))) {
      const count = await countFrom(graph, { type: target, association: back.type });
      if (count > 0) findings.push(findingOf(declarations, declared, { target, count }));
    }
  }
  return findings;
}

async function countFrom(graph: StoredGraph, lists: Readonly<Record<'type' | 'association', string>>): Promise<number> {
  let count = 0;
  for await (const page of allEntities(graph, lists.type)) {
    const positions = page.map(({ id }) => ({ type: lists.association, isSymmetric: false, from: id, after: null }));
    for await (const { associations } of allAssociations(graph, positions)) count += associations.length;
  }
  return count;
}

function findingOf(
  declarations: Declarations,
  declared: AssociationDeclaration,
  { target, count }: { readonly target: string; readonly count: number },
): SchemaFinding {
  const [former, present] = [target, declared.toType].map((type) => entityTypeName(declarations, type));
  return {
    code: 'VALUES_REFUSED',
    subject: placeOf(declared, declarations),
    message: `${count} stored lead to a ${former}, and not to a ${present}: reading them fails (SCHEMA_DIFFERS)`,
    advice: 'let the field lead to a union of both types, or remove or replace these associations',
  };
}
