/** Tells an operator why a client may or may not read, update and delete an entity. The verdicts are those of `ReadAuthorizer`. */
import type { DeclaredWhyArgs } from '#schema/generated/server.ts';
import { waitFor, type Waiting } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/context/operation-context.ts';
import type { Actor } from '#server/gateway/rules/actors.ts';
import { ReadAuthorizer } from '#server/gateway/rules/read-authorizer.ts';
import type { Declarations, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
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
import { ClauseExplainer, indented, linesOf, type ExplainedClause } from './explain-clause.ts';

interface Verdict {
  readonly isAllowed: boolean;
  readonly reason: string;
  readonly rules: readonly ExplainedClause[];
}

interface ExplainedRight extends Verdict {
  readonly right: 'read' | 'update' | 'delete';
  /** Absent: the right is to the entity. */
  readonly property?: string;
}

interface Question {
  readonly entity: Entity;
  /** With the rules that are in force. */
  readonly declarations: Declarations;
  /** As the schema states them. */
  readonly stated: AccessRules | undefined;
  readonly authorizer: ReadAuthorizer;
  readonly clauses: ClauseExplainer;
}

export function* explainRights(context: OperationContext, args: DeclaredWhyArgs) {
  // Reading the request also keeps the answer out of all caches.
  if (context.request.role !== 'operate' || context.isRestricted)
    throw new GraphError('FORBIDDEN', 'only operators may ask why somebody has a right');
  const { unfiltered: reader, inForce: declarations } = context;
  const [entity, actor] = [yield* entityOf(context, args.id, 'id'), yield* actorOf(context, args)];
  const authorizer = new ReadAuthorizer({ reader, declarations, actor, history: context });
  const clauses = new ClauseExplainer(reader, declarations, yield* waitFor(authorizer.conditions()));
  const person = yield* clauses.person();
  const who = person ? clauses.nameOf(person) : actor.subject === null ? 'A visitor' : JSON.stringify(actor.subject);
  const rights = yield* rightsTo({ entity, declarations, stated: context.declarations.rules, authorizer, clauses });
  return rights.map((each) => {
    const { isAllowed, right, property, reason, rules } = each;
    const what = `${property === undefined ? '' : `the ${property} of `}${clauses.nameOf(entity)}`;
    const heading = `${who} may ${isAllowed ? '' : 'not '}${right} ${what}. ${reason}`;
    return { ...each, text: [heading, ...indented(rules.flatMap(linesOf))].join('\n') };
  });
}

function* entityOf({ unfiltered, declarations }: OperationContext, text: string, argument: string): Waiting<Entity> {
  const { id, type } = decodeGlobalId(text, argument);
  const entity = yield* waitFor(unfiltered.entity(id));
  if (entity?.type === type && declarations.entities.has(type)) return entity;
  throw new GraphError('NOT_FOUND', `${argument} names no entity`);
}

function* actorOf(context: OperationContext, { person = null, subject = null }: DeclaredWhyArgs): Waiting<Actor> {
  if (person === null) return { subject, cacheScope: '' };
  if (subject !== null) throw new GraphError('BAD_INPUT', 'give either person or subject');
  const { id, type } = yield* entityOf(context, person, 'person');
  if (type === context.declarations.rules?.subject?.type) return { subject, person: id, cacheScope: '' };
  throw new GraphError('BAD_INPUT', 'person must be the id of an entity of the type with @subject');
}

function* rightsTo(question: Question): Waiting<ExplainedRight[]> {
  const { entity, declarations } = question;
  const read = yield* judge(question, (rules) => rules.types.get(entity.type)?.read);
  const update = yield* judgeChange(question, 'update', read);
  const rights: ExplainedRight[] = [
    { right: 'read', ...read },
    { right: 'update', ...update },
    { right: 'delete', ...(yield* judgeChange(question, 'delete', read)) },
  ];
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
  return [
    { right: 'read', property, ...read },
    { right: 'update', property, ...update },
  ];
}

const needsReading = 'This needs the right to read the entity.';

/** Adds what `CommandAuthorization` asks of every change. */
function* judgeChange(question: Question, right: 'update' | 'delete', read: Verdict): Waiting<Verdict> {
  const { entity, declarations, authorizer } = question;
  const ruleOf = (rules: AccessRules): Rule => rules.types.get(entity.type)?.[right] ?? noRule;
  const verdict = yield* judge(question, ruleOf);
  if (entity.deletingKey !== null) return { ...verdict, isAllowed: false, reason: 'The entity is being deleted.' };
  if (declarations.rules === undefined) return verdict;
  if (declarations.rules.subject !== null && (yield* waitFor(authorizer.subject())) === null)
    return { ...verdict, isAllowed: false, reason: 'A client without an entity may change nothing.' };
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
