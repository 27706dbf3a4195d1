/**
 * Keeps a deletion of several commits from granting rights. It removes associations before the entities that they hide: for a while, the post of a
 * deleted group has no group, and a deleted person blocks nobody. So rules that depend on the absence of an association treat everything that such a
 * deletion will remove as gone from its first commit. Other rules can only lose by it. They do the same if the deletion can make
 * something visible, since a right that is about to be lost must not apply to that.
 *
 * That takes more look-ups, so it is only done while a deletion is under way. The graph then has a key, which is cached and tracked like any other value.
 */
import {
  associationsFrom,
  declaredAssociation,
  typesIn,
  type AssociationDeclaration,
  type Declarations,
} from '../declarations.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Condition, Conditions } from '../query/indexed-query.ts';
import { associated } from '../query/where.ts';
import {
  allRules,
  clausesOf,
  followedMax,
  noRule,
  provisosOf,
  readRulesOf,
  type AccessRules,
  type Clause,
  type Rule,
} from './access-rules.ts';
import { dependsOnAbsence, excludingPaths } from './excluding-types.ts';
import { anyOf, mapAssociated, not, leafConditions } from './logic.ts';

/** The first commit of a large deletion puts this key. The leader removes it when no deletion is left. */
export const deletionUnderWay = { kind: 'unique', type: '__Deletion', key: 'under way' } as const;

/** How many associations with `CASCADE` are followed in search of a marked entity. The path of a rule goes no further before its last step. */
const cascadesMax = 4;

/** Whether the rules of a schema need the key `deletionUnderWay`. */
export const watchesDeletions = oncePer(
  ({ rules }: Declarations): boolean => rules !== undefined && allRules(rules).some(dependsOnAbsence),
);

/** How many of the newest entries of a list count for rules, while older ones do not. 0: all entries count alike. */
export function newestFollowed({ rules }: Declarations, { type, single }: AssociationDeclaration): number {
  if (single) return 1;
  return rules !== undefined && innerSteps(rules).has(type) ? followedMax : 0;
}

/** The association types after which a path goes on. */
const innerSteps = oncePer((rules: AccessRules): ReadonlySet<AssociationType> => {
  const inner = allRules(rules)
    .flatMap(clausesOf)
    .flatMap(({ steps }) => steps?.slice(0, -1) ?? []);
  return new Set(inner.map(({ type }) => type));
});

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

const followsAssociations = oncePer((rule: Rule): boolean =>
  clausesOf(rule).some(
    ({ steps, where }) => Boolean(steps?.length) || leafConditions(where).some(({ kind }) => kind === 'associated'),
  ),
);

/** The same for reading the association that states the rule. It goes with either end, also with one that the rule does not ask about. */
export function edgesDuringDeletion(declarations: Declarations, type: AssociationType, rule: Rule): Rule {
  const { fromType, toType } = declaredAssociation(declarations, type);
  // An end that becomes visible by the deletion would show its associations to what is deleted.
  if (![rule, ...rulesOfEnds(declarations, type)].some(dependsOnAbsence)) return duringDeletion(declarations, rule);
  const { denials, ...rest } = duringDeletion(declarations, rule);
  const atEnds = [fromType, toType].map((types, end) => denialOfDeleted(declarations, typesIn(types), end === 1));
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
  if (provisosOf({ grants, denials }).some((proviso) => opensByDeletion(declarations, proviso))) return true;
  const pathsOf = ({ where, caller }: Clause, excludes: boolean) =>
    excludingPaths([...where, ...(caller?.where ?? [])], { excludes });
  const types = [
    ...(grants ?? []).flatMap((grant) => pathsOf(grant, false).flat()),
    ...denials.flatMap((denial) => pathsOf(denial, true).flat()),
    // The last step leads to the client itself. Built-in blocks are not worth slower lists: they hide what visitors can read by default.
    ...denials.flatMap(({ steps, isBuiltIn }) =>
      steps === null || isBuiltIn ? [] : steps.slice(0, -1).map(({ type }) => type),
    ),
  ];
  return types.some((type) => declaredAssociation(declarations, type).onDelete === undefined);
}

const adaptedRules = oncePer((declarations: Declarations) => oncePer((rule: Rule) => adapted(declarations, rule)));

/** Provisos are rules too, and are adapted when they are evaluated. */
function adapted(declarations: Declarations, rule: Rule): Rule {
  const grants = rule.grants?.map((grant) => ({
    ...grant,
    steps:
      grant.steps?.map((step) => ({
        ...step,
        where: staying(declarations, declaredAssociation(declarations, step.type).toType),
      })) ?? null,
    where: amongStaying(declarations, grant.where),
  }));
  // The path of a denial may hold for as long as its associations are there.
  const denials = rule.denials.map((denial) => ({ ...denial, where: amongStaying(declarations, denial.where) }));
  const added = [false, true].flatMap((isFromTarget) => denialAtEnd(declarations, rule, { isFromTarget }));
  return { grants: grants ?? null, denials: [...denials, ...added], isAdapted: true };
}

/** Met by the entities of these types that no deletion under way will remove. */
export function staying(declarations: Declarations, types: string): Conditions {
  return not(willBeDeleted(declarations, typesIn(types)));
}

/** The conditions, as if associations led only to such entities. */
export function amongStaying(declarations: Declarations, where: Conditions): Conditions {
  return mapAssociated(where, (each) => [{ ...each, where: [...each.where, ...staying(declarations, each.type)] }]);
}

/** Denies the right if the entity from which the rule follows associations will be deleted. The rule of an association has two such ends. */
function denialAtEnd(declarations: Declarations, rule: Rule, end: Pick<Clause, 'isFromTarget'>): readonly Clause[] {
  const followed = [...(rule.grants ?? []), ...rule.denials].flatMap(({ isFromTarget, steps, where }) => [
    ...(isFromTarget === end.isFromTarget ? (steps ?? []).slice(0, 1).map(({ type }) => type) : []),
    ...(end.isFromTarget
      ? []
      : leafConditions(where).flatMap((each) => (each.kind === 'associated' ? each.association : []))),
  ]);
  const types = followed.flatMap((type) => typesIn(declaredAssociation(declarations, type).fromType));
  if (types.length === 0 && !end.isFromTarget) types.push(...typesReadBy(declarations, rule));
  return types.length === 0 ? [] : [denialOfDeleted(declarations, types, end.isFromTarget)];
}

/** The types whose entities, properties or lists have this rule for reading. A rule about the caller names no association that would tell. */
function typesReadBy({ entities, rules }: Declarations, rule: Rule): readonly EntityType[] {
  return [...entities.keys()].filter((type) => readRulesOf(rules, type).includes(rule));
}

function denialOfDeleted(declarations: Declarations, types: readonly string[], isFromTarget: boolean): Clause {
  return {
    isFromTarget,
    text: 'everybody',
    steps: null,
    where: willBeDeleted(declarations, types),
    isOfDeletion: true,
  };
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
