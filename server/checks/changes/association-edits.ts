/** The edits by which a field may come to show the associations of a stored type. */
import { isOneOf, typesIn, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import { inverseName, isDerivedName, isInverseName } from '#server/graph/derived-names.ts';
import type { SchemaRecord } from '#server/graph/stored-schema.ts';
import { associationTypeName, entityTypeName } from '#server/graph/schema-names.ts';
import { wasEdit, type NameEdit } from '../advice/edits.ts';

interface Proposal {
  readonly declared: AssociationDeclaration;
  readonly stored: { readonly type: string; readonly fromTypes: readonly string[]; readonly inverse: string | null };
}

/** Alternatives, the shortest first. None of them is verified yet. */
export function associationEdits(
  proposal: Proposal,
  declarations: Declarations,
  record: SchemaRecord,
): readonly (readonly NameEdit[])[] {
  const { declared, stored } = proposal;
  const { type, inverse } = stored;
  const place = placeOf(declared, declarations);
  const other = declarations.associations.get(declared.inverse ?? '');
  const otherPlace = other?.field !== undefined && other !== declared ? placeOf(other, declarations) : null;
  // The field at the other end needs an inverse, even if the stored associations have none.
  const back = inverse ?? (otherPlace === null ? null : inverseName(type));
  const stated = { directive: 'association', names: { type, ...(back !== null && { inverse: back }) } } as const;
  if (joinsSeveral(proposal, declarations, record))
    return [
      stored.fromTypes.map((each) => ({ ...stated, place: `${entityTypeName(declarations, each)}.${declared.field}` })),
    ];
  const join = (at: string, of = ''): NameEdit => ({ place: at, directive: 'association', names: { of } });
  const owner = declared.type.slice(0, declared.type.indexOf('.') + 1);
  const was = type.startsWith(owner) && !isInverseName(type) ? type.slice(owner.length) : type;
  const formerEnd = declarations.associations.get(inverse ?? '')?.field;
  return [
    ...(formerEnd === undefined ? [] : [[join(place, formerEnd)]]),
    ...(isDerivedName(declared.type) === isDerivedName(type) ? [[wasEdit(place, was)]] : []),
    [{ ...stated, place }, ...(otherPlace === null ? [] : [join(otherPlace, declared.field)])],
  ];
}

/** Whether the field of an interface replaces those of several types. It could take the former name of only one. */
function joinsSeveral({ declared, stored }: Proposal, { associations }: Declarations, record: SchemaRecord): boolean {
  const others = typesIn(declared.fromType).filter((type) => !stored.fromTypes.includes(type));
  return record.associations
    .entries()
    .filter(([name, { toType }]) => !associations.has(name) && toType === declared.toType)
    .some(([, { fromType }]) => others.some((type) => isOneOf(fromType, type)));
}

/** Such as `Note.author`. */
function placeOf({ type, fromType, field }: AssociationDeclaration, declarations: Declarations): string {
  const name = associationTypeName(declarations, type);
  return name.endsWith(`.${field}`) ? name : `${entityTypeName(declarations, fromType)}.${field}`;
}
