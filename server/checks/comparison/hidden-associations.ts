/** Finds the stored associations that a schema does not declare, and the fields that may be meant to show them. */
import { typesIn, type Declarations } from '#server/graph/declarations.ts';
import { isDerivedName, isInverseName } from '#server/graph/derived-names.ts';
import { isOwnAssociationName } from '#server/graph/schema-names.ts';
import { associationEdits, type Proposal } from './association-edits.ts';
import type { SchemaCopy } from './schema-copy.ts';
import { proposalsMax, type SchemaFinding } from './schema-finding.ts';
import type { StoredAssociationType, StoredGraph } from './stored-graph.ts';

export function hiddenAssociations(
  declarations: Declarations,
  graph: StoredGraph,
  copy: SchemaCopy,
): readonly SchemaFinding[] {
  const lost = new Set(graph.associationTypes.filter((type) => !isOwnAssociationName(declarations, type)));
  const findings: SchemaFinding[] = [];
  // The order of the record may differ from one source to the next.
  for (const stored of graph.recordedAssociations.toSorted((one, other) => (one.type < other.type ? -1 : 1))) {
    if (!lost.has(stored.type)) continue;
    const back = graph.recordedAssociations.find(({ type }) => type === stored.inverse);
    const names = [...new Set([stored.type, back?.type ?? stored.type])].filter((type) => lost.has(type)).toSorted();
    const proposals = proposalsFor({ stored, back }, declarations, graph);
    const ways = proposals.slice(0, proposalsMax).flatMap((each) => verifiedAdvice(each, declarations, graph, copy));
    // The last finding lists the stated names for which there is no edit.
    if (ways.length === 0 && !names.some(isDerivedName)) continue;
    for (const name of names) lost.delete(name);
    const more = ways.length > 0 && proposals.length > proposalsMax ? ['likewise for another field'] : [];
    const purged = names.find((name) => !declarations.associations.has(name) && !isInverseName(name)) ?? stored.type;
    const otherwise =
      ways.length === 0
        ? `declare the field again, or add @was to what was renamed; to delete them, run \`instaface purge ${purged}\` after the restart`
        : 'otherwise they stay hidden until you declare or purge them';
    findings.push({
      code: 'TYPES_HIDDEN',
      subject: names.join(', '),
      message: 'associations are stored under this name, which no field has: they are hidden and not deleted',
      advice: [...ways, ...more, otherwise].join('; '),
    });
  }
  return lost.size === 0 ? findings : [...findings, statedFinding([...lost])];
}

/** The fields without stored associations that join the same types, the most alike ones only. */
function proposalsFor(
  { stored, back }: { readonly stored: StoredAssociationType; readonly back: StoredAssociationType | undefined },
  { associations }: Declarations,
  graph: StoredGraph,
): readonly Proposal[] {
  // If one direction is still declared, it has got another inverse.
  const kept = back && associations.get(back.type);
  if (back !== undefined && kept?.field !== undefined) return [{ declared: kept, stored: back }];
  // The names of a short form come from the field without `of`, so that field is proposed.
  const fields = [...associations.values()].filter(
    ({ type, field }) => field !== undefined && !isInverseName(type) && !graph.associationTypes.includes(type),
  );
  const directions =
    back === undefined || back === stored
      ? [[stored, back]]
      : [
          [stored, back],
          [back, stored],
        ];
  const rated = directions.flatMap(([one, other]) =>
    fields.flatMap((declared) => {
      if (one === undefined || !overlap(declared.fromType, one.fromTypes)) return [];
      if (other !== undefined && !overlap(declared.toType, other.fromTypes)) return [];
      const inverse = associations.get(declared.inverse ?? '');
      const keepsField = declared.renamed === one.type || (other !== undefined && inverse?.renamed === other.type);
      const likeness =
        (keepsField ? 4 : 0) +
        // Between entities of one type, both directions may fit. A renamed field is more likely than a reversed one.
        (isInverseName(one.type) ? 0 : 0.5) +
        Number(declared.single !== one.isList) +
        Number((declared.inverse === declared.type) === (one.inverse === one.type)) +
        Number(other === undefined || inverse?.single !== other.isList);
      return { declared, stored: one, likeness };
    }),
  );
  const best = Math.max(...rated.map(({ likeness }) => likeness));
  const alike = rated.filter(({ likeness }) => likeness === best);
  // Both ends of a long form say the same.
  const isMirror = (one: Proposal, other: Proposal): boolean =>
    one.declared.inverse === other.declared.type && one.stored !== other.stored;
  return alike.filter((each, nth) => !alike.slice(0, nth).some((earlier) => isMirror(each, earlier)));
}

function overlap(types: string, others: readonly string[]): boolean {
  return typesIn(types).some((type) => others.includes(type));
}

/** An edit must show both directions of the associations, and hide no others. */
function verifiedAdvice(
  proposal: Proposal,
  declarations: Declarations,
  graph: StoredGraph,
  copy: SchemaCopy,
): string | [] {
  const { type, inverse } = proposal.stored;
  const shown = graph.associationTypes.filter((each) => each === inverse || declarations.associations.has(each));
  const showsAll = ({ associations }: Declarations): boolean =>
    associations.get(type)?.field === proposal.declared.field && shown.every((each) => associations.has(each));
  const edits = associationEdits(proposal, declarations, graph.record).find((each) => copy.passes(each, showsAll));
  const [first] = edits ?? [];
  if (edits === undefined || first === undefined) return [];
  const what = first.directive === 'was' || first.place === type ? 'them' : type;
  return `if ${first.place} should show ${what}, ${copy.describe(edits)}`;
}

function statedFinding(lost: readonly string[]): SchemaFinding {
  return {
    code: 'TYPES_HIDDEN',
    subject: lost.join(', '),
    message: 'association types that the schema does not declare: what is stored of them is hidden and not deleted',
    advice: 'declare their fields again, or add @was to what was renamed',
  };
}
