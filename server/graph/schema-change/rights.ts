/** The rights that a schema gives people, in the form in which two schemas are compared. */
import { declaredInverse, owningEnds, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import { isInverseName } from '../derived-names.ts';
import { oncePer } from '../once-per.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { nobody, noRule, ruleOfTakingBack } from '../rules/access-rules.ts';
import type { Clause, EntityRight, Rule } from '../rules/access-rules.ts';
import { anyPerson, ifCaller } from '../rules/client-conditions.ts';
import { anyOf, not } from '../rules/logic.ts';
import { placedRules, type PlacedRule } from '../rules/placed-rules.ts';
import { rightsOf, type EdgeClause } from '../rules/read-rights.ts';
import { conditionsAtStart } from '../rules/within.ts';

/** The rule of an association is seen from this end, whichever end states it. */
export interface Right extends PlacedRule {
  /** The other rights that a person needs to use this one, such as reading the entity of a property. */
  readonly needs: Conditions;
  /** To add or remove without grants: the ends that a person must be allowed to update instead, and the conditions for it. */
  readonly owners?: { readonly ends: string; readonly where: Conditions };
  /** The other direction of the association stands for this one. */
  readonly isRepeated?: boolean;
}

export function rightId({ kind, key }: Pick<PlacedRule, 'kind' | 'key'>): string {
  return `${kind} ${key}`;
}

/** By `rightId`. */
export const rightsIn = oncePer((own: Declarations): ReadonlyMap<string, Right> => {
  const rights = placedRules(own).flatMap((placed): Right | Right[] => {
    return placed.kind === 'association' ? rightOfAssociation(own, placed) : { ...placed, needs: needsOf(own, placed) };
  });
  return new Map(rights.map((right) => [rightId(right), right]));
});

/** Met where the rule gives its right. */
export function conditionsOf({ grants, denials }: Rule): Conditions {
  return [...(grants === null ? [] : anyClause(grants)), ...not(anyClause(denials))];
}

export function anyClause(clauses: readonly Clause[]): Conditions {
  return anyOf(clauses.map(conditionsAtStart));
}

/** The conditions, about the other end of an association. */
export function atTarget(ofTarget: Conditions): Conditions {
  return conditionsAtStart({ text: '', where: [], ofTarget });
}

/** Met by the entities of these types that a person may delete. */
export function mayDelete(own: Declarations, types: string): Conditions {
  return byType(types, (type) => {
    const right = rightsIn(own).get(`entity delete ${type}`);
    return right === undefined ? conditionsOf(nobody) : [...conditionsOf(right.rule), ...right.needs];
  });
}

function may(own: Declarations, right: EntityRight, types: string): Conditions {
  return byType(types, (type) => conditionsOf(own.rules?.types.get(type)?.[right] ?? noRule));
}

function byType(types: string, conditionsFor: (type: string) => Conditions): Conditions {
  const all = typesIn(types);
  return all.length === 1
    ? conditionsFor(types)
    : anyOf(all.map((type) => [{ kind: 'type', type }, ...conditionsFor(type)]));
}

/** Only a person with an entity changes anything, if the schema has a subject. */
function mayChange({ rules }: Declarations): Conditions {
  return rules?.subject ? ifCaller(anyPerson({ isOfDenial: false })) : [];
}

function needsOf(own: Declarations, { from, kind, member, right, rule }: PlacedRule): Conditions {
  if (kind === 'named') return [];
  if (kind === 'action') return own.visitorCalls?.includes(member) === true ? [] : mayChange(own);
  const [sees, changes] = [may(own, 'read', from), mayChange(own)];
  if (right === 'read') return kind === 'entity' ? [] : sees;
  if (right === 'create') return changes;
  if (right === 'update') return [...changes, ...sees];
  if (right === 'delete') return [...changes, ...anyOf([sees, conditionsOf(ruleOfTakingBack(rule))])];
  const seesValue = conditionsOf(own.rules?.properties.get(from)?.get(member)?.read ?? noRule);
  // A property is written by an update, or by the creation of its entity.
  return [...changes, ...anyOf([[...sees, ...seesValue, ...may(own, 'update', from)], may(own, 'create', from)])];
}

function rightOfAssociation(own: Declarations, placed: PlacedRule): Right | [] {
  const { from, member, right, to = '' } = placed;
  const declared = own.associations.get(member);
  if (declared === undefined) return [];
  const inverse = declaredInverse(own, declared);
  const isRepeated = inverse !== null && rank(own, inverse) > rank(own, declared);
  const sees = [...may(own, 'read', from), ...atTarget(may(own, 'read', to))];
  const back = inverse === declared ? undefined : own.rules?.associations.get(inverse?.type ?? '');
  if (right === 'read') {
    const { grants = null, denials = [] } = rightsOf(own).listOf(member).ofEdges ?? {};
    const rule = { ...(back?.read ?? placed.rule), grants: grants && grants.map(joined), denials: denials.map(joined) };
    return { ...placed, rule, needs: sees, isRepeated };
  }
  const rule = back === undefined ? placed.rule : reversed(right === 'add' ? back.add : back.remove);
  const ends = owningEnds(declared, inverse);
  const where = ends.flatMap((end) => (end === 'from' ? may(own, 'update', from) : atTarget(may(own, 'update', to))));
  const owners = rule.grants === null && { owners: { ends: ends.join(), where } };
  return { ...placed, rule, needs: [...mayChange(own), ...sees], isRepeated, ...owners };
}

/** Orders the two directions of an association. Messages name the one with the rule, or else the one that was written first. */
function rank({ rules }: Declarations, { field, single, type }: AssociationDeclaration): string {
  const merits = [rules?.associations.has(type) === true, field !== undefined, !isInverseName(type), single];
  return merits.map(Number).join('') + type;
}

function joined({ from, to }: EdgeClause): Clause {
  const ofCaller = to.caller === from.caller ? [] : ifCaller(to.caller);
  return { ...from, where: [...from.where, ...ofCaller], ofTarget: to.where };
}

function reversed(rule: Rule): Rule {
  const turn = ({ where, ofTarget = [], ...clause }: Clause): Clause => ({
    ...clause,
    where: ofTarget,
    ofTarget: where,
  });
  return { ...rule, grants: rule.grants && rule.grants.map(turn), denials: rule.denials.map(turn) };
}
