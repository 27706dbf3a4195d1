import type { ObjectTypeDefinitionNode } from 'graphql';
import { inverseName, isDerivedName, isInverseName } from '#server/graph/derived-names.ts';
import { directiveOf, directiveText, associationTypeOf } from './type-nodes.ts';

/** The lists that a client must query to see all entities of a type, and their associations. Each association is listed at one of its ends. */
export interface EntityOutline {
  readonly type: string;
  readonly associations: readonly AssociationOutline[];
}

export interface AssociationOutline {
  readonly type: string;
  /** True if the association is its own inverse, so that both of its ends list it. */
  readonly isSymmetric: boolean;
}

/** An association type as it leaves from entities of one type. */
export interface Claim {
  readonly type: string;
  readonly inverse: string | null;
  readonly from: string;
  readonly isList: boolean;
  /** Its name in the schema, which may differ from the stored `type`. */
  readonly name?: string;
  /** Whether a field declares it. Otherwise it is only known as the inverse of another one. */
  readonly hasField?: boolean;
}

/** For each entity type, the associations that are to be read from its entities. */
export function outlineOf(types: readonly string[], claims: readonly Claim[]): readonly EntityOutline[] {
  const byType = new Map(claims.map((claim) => [claim.type, claim]));
  return types.map((type) => ({
    type,
    associations: claims
      .filter((claim) => claim.from === type && isChosen(claim, byType.get(claim.inverse ?? '')))
      .map((claim) => ({ type: claim.type, isSymmetric: claim.inverse === claim.type })),
  }));
}

export interface AssociationField {
  readonly field: string;
  readonly type: string;
  readonly inverse: string | null;
  readonly isList: boolean;
}

/** The fields of an entity type, in its expanded form, that are associations. */
export function associationFields(entity: ObjectTypeDefinitionNode): readonly AssociationField[] {
  return (entity.fields ?? []).flatMap((field) => {
    const directive = directiveOf(field, 'association');
    const type = associationTypeOf(field);
    if (type === null) return [];
    const isList = (field.arguments ?? []).some((argument) => argument.name.value === 'first');
    return [{ field: field.name.value, type, inverse: directiveText(directive, 'inverse'), isList }];
  });
}

/**
 * Whether the association is read from this end. An end that lacks some associations is not. Otherwise one that a field declares is preferred, then
 * a list, since there are fewer such ends, then the name that comes first. Programs read exports by this rule, so it must not change.
 * Of derived names, that of the field without `of` is chosen. The other field can be renamed without `@was`, and a file would then not fit.
 */
function isChosen(claim: Claim, other: Claim | undefined): boolean {
  if (other === undefined || other.type === claim.type) return true;
  if (other.inverse !== claim.type) return false;
  if (isDerivedName(claim.type) && other.type === inverseName(claim.type)) return isInverseName(other.type);
  const [hasField, hasOtherField] = [claim.hasField === true, other.hasField === true];
  if (hasField !== hasOtherField) return hasField;
  return claim.isList === other.isList ? (claim.name ?? claim.type) < (other.name ?? other.type) : claim.isList;
}
