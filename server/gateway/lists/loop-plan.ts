/** What the loop of `list-field.ts` needs to know about the conditions of a list. It is the same for all rows and all clients. */
import { LRUCache } from 'lru-cache';
import { typesIn, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { AnyIndexedQuery, AssociatedCondition, Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { operators } from '#server/graph/query/operators.ts';
import { withCombination } from '#server/graph/query/named-keys.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { hasReverseLookup } from '#server/graph/query/reverse-lookup.ts';
import { associated } from '#server/graph/query/where.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { isClient, leadsToClient, namesClient } from '#server/graph/rules/client-conditions.ts';
import { exclusionIn, type Exclusion } from '#server/graph/rules/exclusions.ts';
import { followsAssociation, leafConditions, nestedConditions, rewritten } from '#server/graph/rules/logic.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { hasSightMarks } from '#server/graph/rules/sight-marks.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';

export interface LoopPlan {
  /** The conditions, with the unique combinations by which lists within them are searched. */
  readonly where: Conditions;
  /** Those about an entry's own values. */
  readonly own: Conditions;
  /** The others, which follow associations that may be hidden. */
  readonly associated: Conditions;
  /** The list and its conditions as one condition at its owner. It has a combination if one key finds the only match. */
  readonly search: AssociatedCondition;
  /** A condition from which a long list starts: it names the entries, or leads to the client through another list. */
  readonly start: Conditions | null;
  /**
   * The conditions that end with a list that has the client, after single associations at most, as "its person is my friend"
   * does. A set of the client decides them (`ClientSets`). A stored entry that fails them is no match under any rules.
   */
  readonly inSets: Conditions;
  /**
   * Each condition about associations asks whether a list of the entry meets a set of the client, as "a friend of it is my
   * friend" does. Many entries of a network do, so the head of a long list is tried.
   */
  readonly meetsSets: boolean;
  /** What the loop reads of each entry, if that is the same for all clients. */
  readonly shared: SharedRead | null;
  /** A condition is about the time or the properties of the entry's edge, so its id is not enough. */
  readonly needsEdges: boolean;
  /** The conditions only leave entries out, as `parent: null` does. So the head of a long list probably fills a page. */
  readonly isDense: boolean;
  /**
   * A condition names where the entries lead, such as their project. The planner decides the rules once at that entity.
   * A loop would decide them for each entry, and fewer clients could share the row.
   */
  readonly namesEnds: boolean;
  /** How the conditions depend on the client. Null if they do not. */
  readonly ofClient: ClientInList | null;
  /** It is checked last. If there is one, all other members are about the conditions without it. */
  readonly exclusion: Exclusion | null;
}

/** The entries that meet `own`, with the ends of a single association if these are then looked for in a set of the client. */
interface SharedRead {
  /** Equal for equal reads. */
  readonly question: string;
  readonly step: AssociatedCondition | null;
}

interface ClientInList {
  /** No entry matches for a visitor. */
  readonly isRequired: boolean;
  /** Holds at the owner if some entry leads to the client. All others get the list of a visitor. Null if deciding that takes long. */
  readonly concerns: Rule | null;
  /** One look-up decides `concerns`, however long the list is. */
  readonly isKeyed: boolean;
}

export function planLoop(declarations: Declarations, list: AssociationDeclaration, stated: Conditions): LoopPlan {
  const whole = planConditions(declarations, list, stated);
  // One look-up for the list costs less than a decision for each entry.
  const exclusion = whole.ofClient?.isKeyed === false ? exclusionIn(stated) : null;
  if (exclusion === null) return { ...whole, exclusion };
  const shared = planConditions(declarations, list, exclusion.shared);
  return {
    ...shared,
    isDense: shared.meetsSets || !shared.where.some(hasReverseLookup),
    exclusion: { ...exclusion, where: withCombinations(declarations, exclusion.where) },
  };
}

function planConditions(
  declarations: Declarations,
  list: AssociationDeclaration,
  stated: Conditions,
): Omit<LoopPlan, 'exclusion'> {
  const where = withCombinations(declarations, stated);
  const search = (each: Conditions) => withCombination(declarations, associated(list, list.inverse, each));
  const isThroughList = (each: Condition): boolean =>
    leadsToClient(each) && hasReverseLookup(each) && followsList(each);
  const start = where.find(({ kind }) => kind === 'ids') ?? where.find(isThroughList);
  const paths = pathsToClient(stated);
  const ofClient = paths.length > 0 && {
    isRequired: stated.some(leadsToClient),
    concerns: paths.some(followsList) ? null : ruleOfPaths(list, paths),
    isKeyed: paths.every((path) => namesClient(path) || search([path]).combination !== undefined),
  };
  const [own, inSets] = [where.filter((each) => !followsAssociation([each])), where.filter(endsInSet)];
  const followed = where.filter((each) => followsAssociation([each]));
  const meetsSets = followed.length > 0 && followed.every(meetsSet);
  return {
    where,
    own,
    associated: followed,
    search: search(where),
    start: start ? [start] : null,
    inSets,
    meetsSets,
    shared: sharedRead(own, inSets),
    needsEdges: where.some(isAboutEdge),
    isDense: meetsSets || (where.some(({ kind }) => kind === 'not') && !where.some(hasReverseLookup)),
    namesEnds: !ofClient && where.some((each) => each.kind === 'associated' && hasReverseLookup(each)),
    ofClient: ofClient || null,
  };
}

function withCombinations(declarations: Declarations, where: Conditions): Conditions {
  return rewritten(where, (each) => [each.kind === 'associated' ? withCombination(declarations, each) : each]);
}

/** Whether a loop may answer the query. It knows no rules of properties or of `@through`, and cannot pause in a long text. */
export function isForLoop(declarations: Declarations, query: AnyIndexedQuery): boolean {
  if (hasSightMarks(query.where)) return false;
  const rights = rightsOf(declarations);
  return touchedBy(query).every((each) => {
    if (each.kind !== 'property') return each.kind === 'association';
    if (each.operator !== undefined && operators[each.operator].needsWholeText) return false;
    return typesIn(each.type).every((type) => rights.guardOf(type, each.property) === undefined);
  });
}

function sharedRead(own: Conditions, [first, second]: Conditions): SharedRead | null {
  const step = first?.kind === 'associated' && first.newest === 1 && second === undefined ? first : null;
  // Any other set is tested first, and leaves few entries to read.
  const isWorthIt = step !== null || (first === undefined && own.length > 0);
  if (!isWorthIt || leafConditions(own).some(namesClient)) return null;
  return { question: JSON.stringify([step?.association, own]), step };
}

function endsInSet(condition: Condition): boolean {
  if (condition.kind !== 'associated' || condition.where.some(isAboutEdge)) return false;
  return condition.where.length === 1 && condition.where.every(condition.newest === 1 ? endsInSet : namesClient);
}

function meetsSet(condition: Condition): boolean {
  if (condition.kind !== 'associated' || condition.newest !== undefined || !hasReverseLookup(condition)) return false;
  const [only, other] = condition.where;
  return (
    only?.kind === 'associated' && other === undefined && followsList(only) && endsInSet(only) && leadsToClient(only)
  );
}

function followsList(condition: Condition): boolean {
  return nestedConditions([condition]).some((each) => each.kind === 'associated' && each.newest !== 1);
}

/** The associations that lead to each `isMe`, without the other conditions. */
function pathsToClient(where: Conditions): Conditions {
  return leafConditions(where).flatMap((each): Conditions => {
    if (each.kind === 'associated') return pathsToClient(each.where).map((path) => ({ ...each, where: [path] }));
    return namesClient(each) ? [isClient] : [];
  });
}

/** A rule is compiled once for each object, so equal ones are kept. */
const rulesOf = oncePer((_list: AssociationDeclaration) => new LRUCache<string, Rule>({ max: 16 }));

function ruleOfPaths(list: AssociationDeclaration, paths: Conditions): Rule {
  const [rules, key] = [rulesOf(list), JSON.stringify(paths)];
  const grantOf = (path: Condition) => ({ text: list.type, where: [associated(list, list.inverse, [path])] });
  const rule = rules.get(key) ?? { grants: paths.map(grantOf), denials: [] };
  rules.set(key, rule);
  return rule;
}
