/** Tells an operator why a client may or may not read, update and delete an entity, and has or lacks its named rights. The verdicts are those of `ReadAuthorizer`. */
import { waitFor, type Waiting } from '#server/gateway/context/maybe-promise.ts';
import type { ReadAuthorizer } from '#server/gateway/rules/read-authorizer.ts';
import type { Declarations, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import {
  clausesOf,
  explained,
  noRule,
  ruleOfTakingBack,
  type AccessRules,
  type Rule,
} from '#server/graph/rules/access-rules.ts';
import { anyChange, ruleOfAction } from '#server/graph/rules/actions.ts';
import { propertyName } from '#server/graph/schema-names.ts';
import type { ClauseExplainer } from './explain-clause.ts';
import type { ExplainedRight, Verdict } from './explained-right.ts';

interface Question {
  readonly entity: Entity;
  /** With the rules that are in force. */
  readonly declarations: Declarations;
  /** As the schema states them. */
  readonly stated: AccessRules | undefined;
  readonly authorizer: ReadAuthorizer;
  readonly clauses: ClauseExplainer;
}

export function* rightsTo(question: Question): Waiting<ExplainedRight[]> {
  const { entity, declarations } = question;
  const read = yield* judge(question, (rules) => rules.types.get(entity.type)?.read);
  const update = yield* judgeChange(question, 'update', read);
  const name = question.clauses.nameOf(entity);
  const rights: ExplainedRight[] = [
    { right: 'read', what: `read ${name}`, ...read },
    { right: 'update', what: `update ${name}`, ...update },
    { right: 'delete', what: `delete ${name}`, ...(yield* judgeChange(question, 'delete', read)) },
  ];
  for (const right of declarations.rules?.named?.get(entity.type)?.keys() ?? []) {
    const verdict = yield* judge(question, (rules) => rules.named?.get(entity.type)?.get(right));
    rights.push({ right, isNamed: true, what: `the right ${right} at ${name}`, ...verdict });
  }
  for (const property of declarations.entities.get(entity.type)?.properties.values() ?? [])
    if (declarations.rules?.properties.get(entity.type)?.has(property.name))
      rights.push(...(yield* rightsToProperty(question, property, { read, update })));
  return rights;
}

function* rightsToProperty(
  question: Question,
  declaration: PropertyDeclaration,
  ofEntity: Record<'read' | 'update', Verdict>,
): Waiting<ExplainedRight[]> {
  const { type } = question.entity;
  const { subject } = question.declarations.rules ?? {};
  const rulesOf = (rules: AccessRules) => rules.properties.get(type)?.get(declaration.name);
  let read = yield* judge(question, (rules) => rulesOf(rules)?.read);
  let update = yield* judge(question, (rules) => rulesOf(rules)?.write);
  if (!ofEntity.read.isAllowed) read = refused(read, needsReading);
  if (!ofEntity.update.isAllowed) update = refused(update, 'This needs the right to update the entity.');
  if (!read.isAllowed) update = refused(update, 'This needs the right to read the property.');
  if (subject?.type === type && subject.property === declaration.name)
    update = refused(update, 'Only operators change the property with @subject.');
  const property = propertyName(declaration);
  const name = `the ${property} of ${question.clauses.nameOf(question.entity)}`;
  return [
    { right: 'read', property, what: `read ${name}`, ...read },
    { right: 'update', property, what: `update ${name}`, ...update },
  ];
}

const needsReading = 'This needs the right to read the entity.';

/** Adds what `CommandAuthorization` asks of every change. */
function* judgeChange(question: Question, right: 'update' | 'delete', read: Verdict): Waiting<Verdict> {
  const { entity, declarations, authorizer } = question;
  const ruleOf = (rules: AccessRules): Rule => rules.types.get(entity.type)?.[right] ?? noRule;
  const verdict = yield* judge(question, ruleOf);
  if (declarations.rules === undefined) return verdict;
  if (declarations.rules.subject !== null && (yield* waitFor(authorizer.subject())) === null)
    return { ...verdict, isAllowed: false, reason: question.clauses.changesNothing };
  const ofAll = yield* judge(question, (rules) => ruleOfAction(rules, anyChange));
  if (!ofAll.isAllowed)
    return {
      ...ofAll,
      reason: 'A denial at Mutation refuses every change.',
      rules: [...verdict.rules, ...ofAll.rules],
    };
  if (read.isAllowed) return verdict;
  if (
    right === 'delete' &&
    (yield* waitFor(authorizer.allows(ruleOfTakingBack(ruleOf(declarations.rules)), entity.id)))
  )
    return { ...verdict, reason: 'The entity is hidden, but people may take back what is their own.' };
  return refused(verdict, needsReading);
}

function* judge(question: Question, pick: (rules: AccessRules) => Rule | undefined): Waiting<Verdict> {
  const { entity, declarations, stated, authorizer, clauses } = question;
  const [rule = noRule, statedRule = noRule] = [declarations.rules, stated].map((rules) => rules && pick(rules));
  const isAllowed = yield* waitFor(authorizer.allows(rule, entity.id));
  const rules = yield* clauses.ofRule(rule, entity);
  const because = (reason: string): Verdict => ({ isAllowed, reason, rules });
  if (isAllowed) return because(rules.some(({ holds }) => holds) ? 'A grant holds.' : 'It needs no grant of its own.');
  if (rules.some(({ isDenial, holds }) => isDenial && holds)) return because('A denial holds.');
  if (clausesOf(rule).length < clausesOf(statedRule).length)
    return because('A part of the rule allows nobody until the leader has added an inverse to older associations.');
  if (rule.grants?.length !== 0) return because('No grant holds.');
  return because(
    `No rule grants it, so only operators may${statedRule.missing === undefined ? '' : explained(statedRule)}.`,
  );
}

/** A verdict that is a refusal already keeps its reason. */
function refused(verdict: Verdict, reason: string): Verdict {
  return verdict.isAllowed ? { ...verdict, isAllowed: false, reason } : verdict;
}
