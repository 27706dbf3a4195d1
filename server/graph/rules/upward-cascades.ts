/**
 * Finds `onDelete: CASCADE` at the wrong end. At `Comment.post`, a part goes with its whole. At `Club.logo`, the whole goes with a part, so whoever
 * may delete a photo deletes a club. Only the structure of the schema decides which is which, and never the words in its names.
 */
import { isOneOf, typesIn, type AssociationDeclaration, type Declarations } from '../declarations.ts';
import type { EntityType } from '../identifiers.ts';
import { allRules, conditionsIn, type Rule } from './access-rules.ts';
import { leadsToClient } from './client-conditions.ts';
import { nestedConditions } from './logic.ts';

type Declared = Pick<Declarations, 'entities' | 'associations' | 'rules'>;

/** Whether somebody can delete by this association what stands above their own data, such as another person or a club. */
export function cascadesUpwards(declarations: Declared, association: AssociationDeclaration): boolean {
  const { onDelete, fromType, boundTypes = fromType, toType } = association;
  if (onDelete !== 'CASCADE') return false;
  return typesIn(boundTypes).some((from) =>
    typesIn(toType).some((to) => isAbove(declarations, association, { from, to })),
  );
}

/** Whether `from` stands above `to`, although it is deleted with it. */
function isAbove(
  declarations: Declared,
  association: AssociationDeclaration,
  { from, to }: { readonly from: EntityType; readonly to: EntityType },
): boolean {
  const { rules } = declarations;
  const person = rules?.subject?.type;
  // People may go with a tenant that only operators delete.
  if (from === person) return !leadsToWhole(declarations, association) || mayBeDeleted(declarations, to);
  if (to === person || to === from || association.required === true) return false;
  const isOther = ({ type }: AssociationDeclaration): boolean =>
    type !== association.type && type !== association.inverse;
  // What a person belongs to says nothing about their data.
  const leadsUp = (each: AssociationDeclaration): boolean =>
    isOther(each) && each.fromType !== person && leadsToWhole(declarations, each);
  if (!isListed(declarations, association) && reached(declarations, to, leadsUp).has(from)) return true;
  const ofFrom = Object.values(rules?.types.get(from) ?? {});
  if (stepsToClient(ofFrom).has(association.type) || isGroup(declarations, to)) return false;
  if (isGroup(declarations, from)) return true;
  const holdsMore = startingAt(declarations, from).some((each) => isOther(each) && holds(declarations, each));
  return holdsMore && !isListed(declarations, association);
}

function startingAt({ associations }: Declared, type: EntityType): readonly AssociationDeclaration[] {
  return [...associations.values()].filter(({ fromType }) => isOneOf(fromType, type));
}

/** Whether the other end has a field that lists these entities, as `Post.comments` does. */
function isListed({ associations }: Declared, { inverse }: AssociationDeclaration): boolean {
  const back = associations.get(inverse ?? '');
  return back?.field !== undefined && !back.single;
}

function leadsToWhole(declarations: Declared, association: AssociationDeclaration): boolean {
  return association.single && (association.required === true || isListed(declarations, association));
}

/** Whether the association is a list in the schema, or leads to entities that depend on its start. */
function holds({ associations }: Declared, { field, single, inverse }: AssociationDeclaration): boolean {
  const back = associations.get(inverse ?? '');
  return (field !== undefined && !single) || back?.required === true || back?.onDelete !== undefined;
}

/** Whether a list of this type gives people rights, as the members of a club have them. */
function isGroup(declarations: Declared, type: EntityType): boolean {
  const steps = stepsToClient(declarations.rules ? allRules(declarations.rules) : []);
  return startingAt(declarations, type).some((each) => !each.single && steps.has(each.type));
}

/** The associations by which the grants of these rules lead to the client. */
function stepsToClient(rules: readonly Rule[]): ReadonlySet<string> {
  const conditions = nestedConditions(rules.flatMap(({ grants }) => grants ?? []).flatMap(conditionsIn));
  return new Set(
    conditions.flatMap((each) => (each.kind === 'associated' && leadsToClient(each) ? each.association : [])),
  );
}

/** Whether a client may delete an entity of this type, or one with which it goes. */
function mayBeDeleted(declarations: Declared, type: EntityType): boolean {
  const { types, subject } = declarations.rules ?? {};
  const causes = reached(declarations, type, ({ onDelete }) => onDelete === 'CASCADE');
  return [...causes].some((each) => each === subject?.type || types?.get(each)?.delete.grants?.length !== 0);
}

/** The type, and all to which a chain of such associations leads from it. */
function reached(
  declarations: Declared,
  start: EntityType,
  isFollowed: (association: AssociationDeclaration) => boolean,
): ReadonlySet<EntityType> {
  const types = new Set([start]);
  for (const type of types)
    for (const { toType } of startingAt(declarations, type).filter(isFollowed))
      for (const end of typesIn(toType)) types.add(end);
  return types;
}
