/** Finds the stored associations that a schema does not declare, and the fields that may be meant to show them. */
import { typesIn, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import { inverseName, isDerivedName, isInverseName } from '#server/graph/derived-names.ts';
import { associationTypeName, entityTypeName, isOwnAssociationName } from '#server/graph/schema-names.ts';
import { among, type SchemaFinding } from './schema-finding.ts';
import type { StoredAssociationType, StoredGraph } from './stored-graph.ts';

/** How many fields a finding proposes. */
const proposalsMax = 4;

/** A field that would show the associations of a stored type, if it had that name. */
interface Proposal {
  readonly declared: AssociationDeclaration;
  readonly stored: StoredAssociationType;
}

export function hiddenAssociations(declarations: Declarations, graph: StoredGraph): readonly SchemaFinding[] {
  const lost = new Set(graph.associationTypes.filter((type) => !isOwnAssociationName(declarations, type)));
  const findings: SchemaFinding[] = [];
  // The order of the record may differ from one source to the next.
  for (const stored of graph.recordedAssociations.toSorted((one, other) => (one.type < other.type ? -1 : 1))) {
    if (!lost.has(stored.type)) continue;
    const back = graph.recordedAssociations.find(({ type }) => type === stored.inverse);
    const names = [...new Set([stored.type, back?.type ?? stored.type])].filter((type) => lost.has(type)).toSorted();
    const proposals = proposalsFor({ stored, back }, declarations, graph);
    // A stated name that has become another stated name needs only `@was`, as the last finding says.
    if (![...names, ...proposals.map(({ declared }) => declared.type)].some(isDerivedName)) continue;
    for (const name of names) lost.delete(name);
    const ways = proposals.slice(0, proposalsMax).map((each) => adviceOn(each, declarations));
    const more = proposals.length > proposalsMax ? ['likewise for another field'] : [];
    const purged = names.find((name) => !declarations.associations.has(name) && !isInverseName(name)) ?? stored.type;
    const otherwise =
      proposals.length === 0
        ? `declare the field again, or add @was to what was renamed; to delete them, run \`instaface purge ${purged}\` after the restart`
        : 'otherwise they stay hidden until you declare or purge them';
    findings.push({
      code: 'TYPES_HIDDEN',
      subject: names.join(', '),
      message: 'associations are stored under this name, which no field has: they are hidden and not deleted',
      advice: [...ways, ...more, otherwise].join('; '),
    });
  }
  return lost.size === 0 ? findings : [...findings, statedFinding([...lost], declarations, graph)];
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

function adviceOn({ declared, stored }: Proposal, declarations: Declarations): string {
  const { type, inverse } = stored;
  const place = placeOf(declared, declarations);
  const isShort = isDerivedName(declared.type) && declared.type !== type;
  const derivedInverse = declared.inverse === declared.type ? type : inverseName(type);
  if (isShort && isDerivedName(type) && inverse === derivedInverse) {
    const owner = declared.type.slice(0, declared.type.indexOf('.') + 1);
    const was = type.startsWith(owner) && !isInverseName(type) ? type.slice(owner.length) : type;
    return `if ${place} should show them, give it @was(name: "${was}")`;
  }
  const other = declarations.associations.get(declared.inverse ?? '');
  const hasOtherEnd = other?.field !== undefined && other !== declared;
  // The field at the other end needs an inverse, even if the stored associations have none.
  const back = inverse ?? (hasOtherEnd ? inverseName(type) : null);
  const names = `type: "${type}"${back === null ? '' : `, inverse: "${back}"`}`;
  const otherEnd = hasOtherEnd ? `, and ${placeOf(other, declarations)} @association(of: "${declared.field}")` : '';
  return `if ${place} should show ${type === place ? 'them' : type}, give it @association(${names})${otherEnd}`;
}

/** Such as `Note.author`. */
export function placeOf({ type, fromType, field }: AssociationDeclaration, declarations: Declarations): string {
  const name = associationTypeName(declarations, type);
  return name.endsWith(`.${field}`) ? name : `${entityTypeName(declarations, fromType)}.${field}`;
}

function statedFinding(lost: readonly string[], { associations }: Declarations, graph: StoredGraph): SchemaFinding {
  const newFields = [...associations.values()]
    .filter(({ type, renamed }) => renamed === undefined && !graph.associationTypes.includes(type))
    .flatMap(({ type, field }) => (isDerivedName(type) ? [] : (field ?? [])));
  return {
    code: 'TYPES_HIDDEN',
    subject: lost.join(', '),
    message: 'association types that the schema does not declare: what is stored of them is hidden and not deleted',
    advice: `if one was renamed, add @was(name: "${lost[0]}") to its field${among(newFields)}; otherwise declare it again with @association(type: "${lost[0]}")`,
  };
}
