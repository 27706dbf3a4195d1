/** Reads the argument `caller` of `@access`, `@deny` and `@right`, and the rules of actions, which ask only about the caller. */
import { anyPerson } from '#server/graph/rules/client-conditions.ts';
import { Kind } from 'graphql';
import type { ConstDirectiveNode, ConstValueNode } from 'graphql';
import { GraphError } from '#server/graph/errors.ts';
import { isForAll, mapValues, noRule } from '#server/graph/rules/access-rules.ts';
import type { Clause, Rule } from '#server/graph/rules/access-rules.ts';
import type { CallerCondition } from '#server/graph/rules/client-conditions.ts';
import { anyChange, sendingPictures } from '#server/graph/rules/actions.ts';
import { namesIds } from '#server/graph/rules/logic.ts';
import { builtInName } from './later-files.ts';
import { needsSubject, readWhere } from './rule-where.ts';
import { directiveValue, locationOf, accessOf, itemsOf } from './type-nodes.ts';
import { asFormerCondition } from '#server/graph/query/former-texts.ts';
import { valueText } from './input-values.ts';
import { fieldAt, type SchemaContext } from './schema-context.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

/** It asks about the account, unless the type of people has a field of this name. */
const ofAccount = 'hasConfirmedEmail';

export const typesOfActions: ReadonlySet<string> = new Set(['Query', 'Mutation']);

interface ActionStatement {
  readonly directive: ConstDirectiveNode;
  readonly action: string;
}

export function statementsOfActions(known: KnownDefinitions): readonly ActionStatement[] {
  const at = (node: Parameters<typeof accessOf>[0], action: string) =>
    accessOf(node).map((directive) => ({ directive, action }));
  return known.all.flatMap((definition) => {
    if (definition.kind === Kind.SCALAR_TYPE_DEFINITION) return at(definition, builtInName(definition.name.value));
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION || !typesOfActions.has(definition.name.value)) return [];
    const { name, fields = [] } = definition;
    return [
      ...at(definition, name.value),
      ...fields.flatMap((field) => at(field, `${name.value}.${field.name.value}`)),
    ];
  });
}

/** What a directive asks of the caller, and the words for it. */
export function callerOf(context: SchemaContext, directive: ConstDirectiveNode): Pick<Clause, 'text' | 'caller'> {
  const value = directiveValue(directive, 'caller');
  if (value === undefined) return { text: '' };
  const text = ` if the caller has ${valueText(value)}`;
  try {
    const stated = { ...conditionsIn(context, value), isOfDenial: directive.name.value === 'deny' };
    if (stated.where.some(namesIds))
      throw new GraphError('BAD_INPUT', 'it is about the client already, so it takes no isMe: use where for that');
    return { text, caller: withKey(stated) };
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    context.errors.add(value, `caller of @${directive.name.value} is invalid: ${error.message}`);
    return { text };
  }
}

function conditionsIn(
  context: SchemaContext,
  value: ConstValueNode,
): Pick<CallerCondition, 'where' | 'hasConfirmedEmail'> {
  const { subject } = context;
  if (subject === null) throw new GraphError('BAD_INPUT', 'mark the property that a token stands for with @subject');
  const fields = value.kind === Kind.OBJECT ? value.fields : [];
  const email = fields.find(({ name }) => name.value === ofAccount);
  if (email === undefined || fieldAt(context, subject.type, ofAccount))
    return { where: readWhere(context, value, subject.type), hasConfirmedEmail: null };
  if (email.value.kind !== Kind.BOOLEAN) throw new GraphError('BAD_INPUT', `${ofAccount} must be true or false`);
  const others = fields.filter((field) => field !== email);
  return {
    where: others.length === 0 ? [] : readWhere(context, { kind: Kind.OBJECT, fields: others }, subject.type),
    hasConfirmedEmail: email.value.value,
  };
}

export function rulesOfActions(
  context: SchemaContext,
  statements: readonly ActionStatement[],
): ReadonlyMap<string, Rule> {
  const rules = new Map<string, Rule>();
  for (const { directive, action } of statements) {
    const problem = problemOf({ directive, action });
    if (problem !== null) context.errors.add(directive, `@${directive.name.value} of ${action} ${problem}`);
    const clauses = clausesOfAction(context, directive);
    const { grants, denials } = rules.get(action) ?? noRule;
    if (directive.name.value === 'deny') rules.set(action, { grants, denials: [...denials, ...clauses] });
    else rules.set(action, { grants: [...(grants ?? []), ...clauses], denials });
  }
  return mapValues(rules, (rule) => {
    const openedBy = rule.grants?.filter(isForAll) ?? [];
    return openedBy.length > 0 ? { ...rule, grants: null, openedBy } : rule;
  });
}

/** Without `call`, the directive is about everybody who meets its `caller`. */
function clausesOfAction(context: SchemaContext, directive: ConstDirectiveNode): readonly Clause[] {
  const { errors, subject } = context;
  const { text, ...caller } = callerOf(context, directive);
  const everybody = { ...caller, text: `everybody${text}`, location: locationOf(directive), where: [] };
  const value = directiveValue(directive, 'call');
  if (value === undefined) return [everybody];
  return itemsOf(value).flatMap((node): Clause | [] => {
    const who = node.kind === Kind.STRING ? node.value : null;
    if (who === 'everybody') return everybody;
    if (who === 'signedIn' && subject !== null)
      return { caller: anyPerson({ isOfDenial: directive.name.value === 'deny' }), ...everybody, text: who + text };
    const problem =
      who === 'signedIn' ? needsSubject : 'is not "everybody" or "signedIn": for only operators, state call: []';
    errors.add(node, `call: ${valueText(node)} ${problem}`);
    return [];
  });
}

export function withKey({ where, hasConfirmedEmail, isOfDenial }: Omit<CallerCondition, 'key'>): CallerCondition {
  const stated = { where, hasConfirmedEmail, isOfDenial };
  return { ...stated, key: JSON.stringify(stated, asFormerCondition) };
}

function problemOf({ directive, action }: ActionStatement): string | null {
  if (!action.includes('.') && action !== anyChange && action !== sendingPictures)
    return 'has no meaning: state it at an @entity type, at the field of a function, at Mutation or at Picture';
  if (action === anyChange && directive.name.value === 'access')
    return 'would let nobody sign up: state who is refused, with @deny';
  const names = directive.arguments?.map(({ name }) => name.value) ?? [];
  const areValid = names.length > 0 && names.every((name) => name === 'call' || name === 'caller');
  return areValid ? null : 'is about no entity, so it takes call or caller and nothing else';
}
