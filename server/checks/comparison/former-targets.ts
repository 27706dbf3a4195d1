/** Finds stored associations that lead to a type which their field no longer allows. It reads them from that end. */
import { isOneOf, typesIn, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { placeOf } from './association-edits.ts';
import type { SchemaFinding } from './schema-finding.ts';
import { listsOf, type StoredGraph } from './stored-graph.ts';

/** `refused`: the fields that have a finding already. */
export async function formerTargets(
  declarations: Declarations,
  graph: StoredGraph,
  refused: ReadonlySet<string>,
): Promise<readonly SchemaFinding[]> {
  const findings: SchemaFinding[] = [];
  for (const declared of declarations.associations.values()) {
    const back = graph.recordedAssociations.find(({ type }) => type === declared.inverse);
    if (declared.field === undefined || back?.inverse !== declared.type || isAmong(refused, declared, declarations))
      continue;
    // A type that is no longer declared has a finding of its own.
    const former = back.fromTypes.filter((type) => declarations.entities.has(type) && !isOneOf(declared.toType, type));
    for (const target of former.filter((each) => graph.types.some(({ type }) => type === each))) {
      let count = 0;
      for await (const page of listsOf(graph, { type: target, association: back.type }))
        count += page.associations.length;
      if (count > 0) findings.push(findingOf(declarations, declared, { target, count }));
    }
  }
  return findings;
}

/** Whether one of these fields, such as `Note.author`, shows the association. */
export function isAmong(
  fields: ReadonlySet<string>,
  { fromType, field }: AssociationDeclaration,
  declarations: Declarations,
): boolean {
  return typesIn(fromType).some((type) => fields.has(`${entityTypeName(declarations, type)}.${field}`));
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
