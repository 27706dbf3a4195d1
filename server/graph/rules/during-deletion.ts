/**
 * Keeps a deletion of several commits from granting rights. It removes associations before the entities that they hide: for a while, the post of a
 * deleted group has no group, and a deleted person blocks nobody. So rules that depend on the absence of an association treat everything that such a
 * deletion will remove as gone from its first commit. Other rules can only lose by it. They do the same if the deletion can make
 * something visible, since a right that is about to be lost must not apply to that.
 *
 * That takes more look-ups, so it is only done while a deletion is under way. The graph then has a key, which is cached and tracked like any other value.
 */
import { associationsFrom, declaredAssociation, typesIn, type Declarations } from '../declarations.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Condition, Conditions } from '../query/indexed-query.ts';
import { associated } from '../query/where.ts';
import {
  allRules,
  clausesOf,
  conditionsIn,
  mapConditions,
  noRule,
  readRulesOf,
  type Clause,
  type Rule,
} from './access-rules.ts';
import { leadsToClient } from './client-conditions.ts';
import { dependsOnAbsence, excludingPaths, withCallers } from './excluding-types.ts';
import { anyOf, followsAssociation, leafConditions, not, rewritten } from './logic.ts';

/** The first commit of a large deletion puts this key. The leader removes it when no deletion is left. */
export const deletionUnderWay = { kind: 'unique', type: '__Deletion', key: 'under way' } as const;

/** How many associations with `CASCADE` are followed in search of a marked entity. */
const cascadesMax = 4;

/** The members of a clause that are about the two ends of an association. */
const ends = ['where', 'ofTarget'] as const;
type End = (typeof ends)[number];

/** Whether the rules of a schema need the key `deletionUnderWay`. */
export const watchesDeletions = oncePer(
  ({ rules }: Declarations): boolean => rules !== undefined && allRules(rules).some(dependsOnAbsence),
);

/** The rule as it holds while a deletion is under way. */
export function duringDeletion(declarations: Declarations, rule: Rule): Rule {
  return changesDuringDeletion(declarations, rule) ? adaptedRules(declarations)(rule) : rule;
}

export function changesDuringDeletion(declarations: Declarations, rule: Rule): boolean {
  return rule.isAdapted !== true && (dependsOnAbsence(rule) || (opensAny(declarations) && followsAssociations(rule)));
}

const opensAny = oncePer((declarations: Declarations): boolean => {
  const { entities, rules } = declarations;
  const ofEntities = [...entities.keys()].flatMap((type) => readRulesOf(rules, type));
  const ofAssociations = [...(rules?.associations.values() ?? [])].map(({ read }) => read);
  return [...ofEntities, ...ofAssociations].some((rule) => opensByDeletion(declarations, rule));
});

const followsAssociations = oncePer((rule: Rule): boolean => followsAssociation(clausesOf(rule).flatMap(conditionsIn)));

/** The same for reading the association that states the rule. It goes with either end, also with one that the rule does not ask about. */
export function edgesDuringDeletion(declarations: Declarations, type: AssociationType, rule: Rule): Rule {
  const { fromType, toType } = declaredAssociation(declarations, type);
  // An end that becomes visible by the deletion would show its associations to what is deleted.
  if (![rule, ...rulesOfEnds(declarations, type)].some(dependsOnAbsence)) return duringDeletion(declarations, rule);
  const { denials, ...rest } = duringDeletion(declarations, rule);
  const atEnds = ends.map((end) => denialOfDeleted(declarations, typesIn(end === 'where' ? fromType : toType), end));
  return { ...rest, denials: [...denials.filter(({ isOfDeletion }) => isOfDeletion !== true), ...atEnds] };
}

/** Whether a deletion can make one end of an association visible without hiding the other. It then needs `edgesDuringDeletion` even if it has no rule. */
export function isExposedByDeletion(declarations: Declarations, type: AssociationType): boolean {
  const rules = rulesOfEnds(declarations, type);
  return rules.some((rule) => opensByDeletion(declarations, rule)) && !rules.every(dependsOnAbsence);
}

function rulesOfEnds(declarations: Declarations, type: AssociationType): readonly Rule[] {
  const { fromType, toType } = declaredAssociation(declarations, type);
  return [fromType, toType].flatMap(typesIn).map((each) => declarations.rules?.types.get(each)?.read ?? noRule);
}

/** Whether an entity can outlive what hides it. It cannot if it depends on all of that, as a post may on its group. */
function opensByDeletion(declarations: Declarations, { grants, denials }: Rule): boolean {
  const typesOf = (clause: Clause, excludes: boolean) =>
    excludingPaths(withCallers(clause), { excludes }).flatMap(({ types, isToClient }) => {
      if (!isToClient) return types;
      // Built-in blocks are not worth slower lists: they hide what visitors can read by default.
      return clause.isBuiltIn ? [] : types.slice(0, -1);
    });
  const types = [
    ...(grants ?? []).flatMap((grant) => typesOf(grant, false)),
    ...denials.flatMap((denial) => typesOf(denial, true)),
  ];
  return types.some((type) => declaredAssociation(declarations, type).onDelete === undefined);
}

const adaptedRules = oncePer((declarations: Declarations) => oncePer((rule: Rule) => adapted(declarations, rule)));

function adapted(declarations: Declarations, rule: Rule): Rule {
  const grants = rule.grants?.map((grant) => mapConditions(grant, (where) => amongStaying(declarations, where)));
  const denials = rule.denials.map((denial) =>
    mapConditions(denial, (where) => amongStaying(declarations, where, true)),
  );
  const added = ends.flatMap((end) => denialAtEnd(declarations, rule, end));
  return { grants: grants ?? null, denials: [...denials, ...added], isAdapted: true };
}

/** Met by the entities of these types that no deletion under way will remove. */
export function staying(declarations: Declarations, types: string): Conditions {
  return not(willBeDeleted(declarations, typesIn(types)));
}

/** The conditions, as if associations led only to such entities. But a path that excludes the client holds for as long as its associations are there. */
export function amongStaying(declarations: Declarations, where: Conditions, isDenial = false): Conditions {
  const narrowed = (each: Condition, excludes: boolean): Conditions =>
    each.kind !== 'associated' || (excludes && leadsToClient(each))
      ? [each]
      : [{ ...each, where: [...each.where, ...staying(declarations, each.type)] }];
  return rewritten(where, narrowed, isDenial);
}

/** Denies the right if the entity from which the rule follows associations will be deleted. The rule of an association has two such ends. */
function denialAtEnd(declarations: Declarations, rule: Rule, end: End): readonly Clause[] {
  const types = leafConditions(clausesOf(rule).flatMap((clause) => clause[end] ?? [])).flatMap((each) =>
    each.kind === 'associated' ? typesIn(declaredAssociation(declarations, each.association).fromType) : [],
  );
  if (types.length === 0 && end === 'where') types.push(...typesReadBy(declarations, rule));
  return types.length === 0 ? [] : [denialOfDeleted(declarations, types, end)];
}

/** The types whose entities, properties or lists have this rule for reading. A rule about the caller names no association that would tell. */
function typesReadBy({ entities, rules }: Declarations, rule: Rule): readonly EntityType[] {
  return [...entities.keys()].filter((type) => readRulesOf(rules, type).includes(rule));
}

function denialOfDeleted(declarations: Declarations, types: readonly string[], end: End): Clause {
  return { text: 'everybody', where: [], [end]: willBeDeleted(declarations, types), isOfDeletion: true };
}

/** Met by the entities that are marked, and by those that depend on one. */
function willBeDeleted(declarations: Declarations, types: readonly string[], cascades = cascadesMax): Conditions {
  const associations = new Set(cascades === 0 ? [] : types.flatMap((type) => associationsFrom(declarations, type)));
  const dependsOnDeleted = [...associations]
    .filter(({ onDelete }) => onDelete === 'CASCADE')
    .map((each) => [associated(each, each.inverse, willBeDeleted(declarations, typesIn(each.toType), cascades - 1))]);
  const isMarked: Condition = { kind: 'deleting' };
  return anyOf([[isMarked], ...dependsOnDeleted]);
}
