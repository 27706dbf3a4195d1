/**
 * An _exclusion_ is the part of a client's `where` that names the client and only leaves entries out, as "its author is not
 * muted by me" does. It is decided as a rule is: compiled once, shortened from the client's end, and recorded for each
 * entry. The rest of the list is then the same for everybody.
 */
import type { Declarations } from '../declarations.ts';
import { oncePer } from '../once-per.ts';
import { clientParameter } from '../query/id-parameters.ts';
import { isAboutEdge, type Condition, type Conditions } from '../query/indexed-query.ts';
import type { Rule } from './access-rules.ts';
import type { MetCallers } from './callers.ts';
import { dependsOnClient, leadsToClient } from './client-conditions.ts';
import { RuleConditions } from './rule-conditions.ts';

/** Conditions whose JSON is longer are not compiled as a rule. */
const keyLengthMax = 2_000;
/** The most exclusions that stay compiled for a schema. */
const compiledMax = 64;

/** A client's conditions, divided by whether they name the client. */
export interface Exclusion {
  /** The conditions that are the same for everybody. */
  readonly shared: Conditions;
  /** The others. */
  readonly where: Conditions;
  /** Holds at the entities that meet `where` in the graph that the client sees. */
  readonly rule: Rule;
}

/**
 * Null if the conditions have no exclusion. That includes those that must lead to the client, as "liked by me" does: few
 * entries meet them, and these are found from the client's end.
 */
export const exclusionIn = oncePer((stated: Conditions): Exclusion | null => {
  const where = stated.filter(dependsOnClient);
  if (where.length === 0 || !where.every(canExclude)) return null;
  const exclusionKey = JSON.stringify(where);
  if (exclusionKey.length > keyLengthMax) return null;
  const shared = stated.filter((each) => !where.includes(each));
  return { shared, where, rule: { grants: [{ text: 'where', where }], denials: [], exclusionKey } };
});

/** A rule is decided at an entity, so it knows nothing of the edge by which that is listed. */
function canExclude(condition: Condition): boolean {
  return !leadsToClient(condition) && !isAboutEdge(condition);
}

const seenRulesOf = oncePer((_declarations: Declarations) => new Map<string, Rule>());

/**
 * The rule as it is decided on the whole graph. That of an exclusion gains the rules of the entities and associations that
 * it asks about, since hidden ones do not exist for the client. Equal exclusions get the same object.
 */
export function onWholeGraph(declarations: Declarations, rule: Rule, callers: MetCallers): Rule {
  const { exclusionKey, grants } = rule;
  if (exclusionKey === undefined) return rule;
  const rules = seenRulesOf(declarations);
  const key = callers.size === 0 ? exclusionKey : exclusionKey + JSON.stringify([...callers]);
  let seen = rules.get(key);
  if (seen !== undefined) return seen;
  // Each variant of the rule states again whether the client has an entity, and which associations are paired.
  const conditions = new RuleConditions(declarations, { subject: clientParameter, callers, isPaired: () => true });
  seen = { grants: (grants ?? []).map((each) => ({ ...each, where: conditions.asSeen(each.where) })), denials: [] };
  if (rules.size === compiledMax) rules.clear();
  rules.set(key, seen);
  return seen;
}
