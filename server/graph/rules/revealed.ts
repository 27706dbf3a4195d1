/** Finds what a computed property tells of hidden things. It compares conditions, so it may name too much, but never too little. */
import { declaredAssociation, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations, PropertyDeclaration, Summation } from '../declarations.ts';
import type { EntityType } from '../identifiers.ts';
import { isAboutEdge, type Condition, type Conditions } from '../query/indexed-query.ts';
import { formsOf } from '../query/property-indexes.ts';
import { associationName, entityTypeName, propertyName } from '../schema-names.ts';
import { mapConditions, noRule, type Clause, type Rule } from './access-rules.ts';
import { ifCaller, isAboutCaller } from './client-conditions.ts';
import { anyOf, leafConditions, never, not } from './logic.ts';
import { edgeRuleOf, type EdgeClause } from './read-rights.ts';
import { conditionsAtStart, follows, isWithin } from './within.ts';

type Declared = Pick<Declarations, 'entities' | 'associations' | 'rules'>;

/** An entity type, an association or a property. */
interface Revealed {
  /** By the stored names. */
  readonly key: string;
  /** By the names in the schema. */
  readonly name: string;
}

/** Something that a computation reads. Who has the right of `rule` at the owner of the list may read it too. */
interface Input extends Revealed {
  readonly rule: Rule;
}

/** Says a condition on some entity as conditions on the owner of the list. They are enough for it, or with `isNegated`, needed for it. Null: there are none. */
type AtOwner = (condition: Condition, isNegated: boolean) => Conditions | null;

/** What a computed property reads, and what somebody who may read its value might not be allowed to read. Empty for other properties. */
export function revealedBy(
  declarations: Declared,
  type: EntityType,
  property: PropertyDeclaration,
): readonly Revealed[] {
  const { rules } = declarations;
  if (rules === undefined) return [];
  const ofProperty = rules.properties.get(type)?.get(property.name)?.read ?? noRule;
  const readers = both(rules.types.get(type)?.read ?? noRule, ofProperty);
  const hidden = inputsOf(declarations, type, property).filter(({ rule }) => !isWithin(readers, statedByApp(rule)));
  return [...new Map(hidden.map(({ key, name }) => [key, { key, name }])).values()];
}

function inputsOf(declarations: Declared, owner: EntityType, { computed }: PropertyDeclaration): readonly Input[] {
  if (computed === undefined) return [];
  const list = declaredAssociation(declarations, computed.association);
  const summation = computed.kind === 'count' ? undefined : computed;
  const atEntry = fromEntry(declarations.associations.get(list.inverse ?? ''), owner);
  // An entry that does not meet the conditions adds nothing to the value, so it may be hidden.
  const atCounted: AtOwner = (condition, isNegated) =>
    decidedBy(summation?.where ?? [], condition) ?? atEntry(condition, isNegated);
  const properties = (summation ? propertiesOf(declarations, list, summation) : []).map((property) => ({
    key: `${list.toType}.${property.name}`,
    name: `${entityTypeName(declarations, list.toType)}.${propertyName(property)}`,
    rule: ruleAtOwner(declarations.rules?.properties.get(list.toType)?.get(property.name)?.read, atEntry),
  }));
  const followed = (summation?.followed ?? []).flatMap((type) =>
    withEnds(declarations, declaredAssociation(declarations, type), { from: atEntry, to: () => null }),
  );
  return [...withEnds(declarations, list, { from: fromOwner(owner), to: atCounted }), ...properties, ...followed];
}

/** An association, and the types to which it leads. */
function withEnds(
  declarations: Declared,
  association: AssociationDeclaration,
  ends: { readonly from: AtOwner; readonly to: AtOwner },
): readonly Input[] {
  const { grants = null, denials = [] } = edgeRuleOf(association, declarations) ?? {};
  const joined = ({ from, to }: EdgeClause, isNegated: boolean): Clause => ({
    ...from,
    where: [
      ...atOwner(from.where, ends.from, isNegated),
      ...atOwner(to.where, ends.to, isNegated),
      ...ifCaller(to.caller),
    ],
  });
  const rule = {
    grants: grants?.map((each) => joined(each, false)) ?? null,
    denials: denials.map((each) => joined(each, true)),
  };
  const types = typesIn(association.toType).map((type) => ({
    key: type,
    name: entityTypeName(declarations, type),
    rule: ruleAtOwner(declarations.rules?.types.get(type)?.read, ends.to),
  }));
  return [...types, { key: association.type, name: associationName(association), rule }];
}

/** The properties of the entries that are taken or compared. Those of an association have no rules of their own. */
function propertiesOf({ entities }: Declared, list: AssociationDeclaration, summation: Summation) {
  const compared = new Set(
    leafConditions(summation.where).flatMap((each) =>
      each.kind === 'value' && each.isOfAssociation !== true ? each.property : [],
    ),
  );
  const taken = summation.isOfAssociation ? undefined : summation.property?.name;
  return [...(entities.get(list.toType)?.properties.values() ?? [])].filter(
    (property) => property.name === taken || formsOf(property).some(({ key }) => compared.has(key)),
  );
}

function fromOwner(owner: EntityType): AtOwner {
  return (condition) => (condition.kind === 'type' ? (condition.type === owner ? [] : never) : [condition]);
}

/** `back`: leads from each entry to the owner. */
function fromEntry(back: AssociationDeclaration | undefined, owner: EntityType): AtOwner {
  return (condition, isNegated) => {
    if (condition.kind !== 'associated' || condition.association !== back?.type) return null;
    // If an entry has several owners, another one may meet what this one does not.
    if (condition.where.some(isAboutEdge) || (isNegated && !back.single)) return null;
    return atOwner(condition.where, fromOwner(owner), isNegated);
  };
}

/** Null: the known conditions do not tell whether this one holds. */
function decidedBy(known: Conditions, condition: Condition): Conditions | null {
  if (follows(known, [condition])) return [];
  return follows(known, not([condition])) ? never : null;
}

function ruleAtOwner({ grants, denials }: Rule = noRule, say: AtOwner): Rule {
  return {
    grants: grants?.map((grant) => mapConditions(grant, (where) => atOwner(where, say, false))) ?? null,
    denials: denials.map((denial) => mapConditions(denial, (where) => atOwner(where, say, true))),
  };
}

/** What cannot be said at the owner counts against the client. */
function atOwner(where: Conditions, say: AtOwner, isNegated: boolean): Conditions {
  return where.flatMap((condition) => {
    if (condition.kind === 'any') return anyOf(condition.of.map((each) => atOwner(each, say, isNegated)));
    if (condition.kind === 'not') return not(atOwner(condition.where, say, !isNegated));
    return isAboutCaller(condition) ? [condition] : (say(condition, isNegated) ?? (isNegated ? [] : never));
  });
}

/** Who has both rights. */
function both(one: Rule, other: Rule): Rule {
  const withOthers = (grant: Clause): readonly Clause[] =>
    other.grants?.map((each) => ({ ...grant, where: [...grant.where, ...conditionsAtStart(each)] })) ?? [grant];
  return { grants: one.grants?.flatMap(withOthers) ?? other.grants, denials: [...one.denials, ...other.denials] };
}

/** The rules of modules do not count: they may be newer than the schema of the app. */
function statedByApp({ grants, denials }: Rule): Rule {
  const areBuiltIn = grants !== null && grants.length > 0 && grants.every(({ isBuiltIn }) => isBuiltIn);
  return { grants: areBuiltIn ? null : grants, denials: denials.filter(({ isBuiltIn }) => !isBuiltIn) };
}
