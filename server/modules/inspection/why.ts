/** Answers `declared.why`: it checks the question, and finds the client and the entities that it names. */
import type { GraphQLSchema } from 'graphql';
import type { DeclaredWhyArgs } from '#schema/generated/server.ts';
import { waitFor, type Waiting } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import type { Actor } from '#server/gateway/rules/actors.ts';
import { ReadAuthorizer } from '#server/gateway/rules/read-authorizer.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { typesByRight } from '#server/graph/rules/named-rules.ts';
import { changeOfAssociation, creationOf } from './described-change.ts';
import { explainChange } from './explain-change.ts';
import { ClauseExplainer } from './explain-clause.ts';
import { rightsTo } from './explain-rights.ts';
import { withText, type ExplainedRight } from './explained-right.ts';

export function* why(context: OperationContext, args: DeclaredWhyArgs, schema: GraphQLSchema) {
  // Reading the request also keeps the answer out of all caches.
  if (context.request.role !== 'operate' || context.isRestricted)
    throw new GraphError('FORBIDDEN', 'only operators may ask why somebody has a right');
  checkArguments(args, [...typesByRight(context.declarations).keys()]);
  const { unfiltered: reader, inForce: declarations } = context;
  const actor = yield* actorOf(context, args);
  const authorizer = new ReadAuthorizer({ reader, declarations, actor, history: context });
  const clauses = new ClauseExplainer(reader, declarations, yield* waitFor(authorizer.conditions()), actor);
  const person = yield* clauses.person();
  const who = person ? clauses.nameOf(person) : actor.subject === null ? 'A visitor' : JSON.stringify(actor.subject);
  const { right } = args;
  if (right === 'create' || right === 'add' || right === 'remove') {
    const { what, operations } = yield* changeOf(context, args, { schema, clauses });
    const verdict = yield* explainChange(context, { operations, actor: actor.subject }, clauses);
    return [withText({ right, what, ...verdict }, who)];
  }
  const entity = yield* entityOf(context, args.id ?? '', 'id');
  const rights = yield* rightsTo({ entity, declarations, stated: context.declarations.rules, authorizer, clauses });
  return askedOf(rights, args).map((each) => withText(each, who));
}

const argumentNames = ['id', 'property', 'type', 'input', 'association', 'target'] as const;
type Arguments = Partial<Record<(typeof argumentNames)[number], 'required' | 'optional'>>;

const ofAssociation: Arguments = { id: 'required', association: 'required', target: 'required' };
const argumentsByRight = new Map<string, Arguments>([
  ['read', { id: 'required', property: 'optional' }],
  ['create', { type: 'required', input: 'optional' }],
  ['update', { id: 'required', property: 'optional' }],
  ['delete', { id: 'required', property: 'optional' }],
  ['add', ofAssociation],
  ['remove', ofAssociation],
]);

/** `named`: the names of the schema's own rights. */
function checkArguments({ right = null, ...args }: DeclaredWhyArgs, named: readonly string[]): void {
  const taken: Arguments | undefined =
    right === null || named.includes(right) ? { id: 'required' } : argumentsByRight.get(right);
  if (taken === undefined)
    throw new GraphError('BAD_INPUT', `right must be one of: ${[...argumentsByRight.keys(), ...named].join(', ')}`);
  const question = right === null ? 'a question without a right' : `a question about ${right}`;
  for (const name of argumentNames) {
    const isGiven = (args[name] ?? null) !== null;
    if (isGiven ? taken[name] === undefined : taken[name] === 'required')
      throw new GraphError('BAD_INPUT', `${question} ${isGiven ? 'does not take' : 'needs'} the argument ${name}`);
  }
}

function* changeOf(
  context: OperationContext,
  args: DeclaredWhyArgs,
  { schema, clauses }: { readonly schema: GraphQLSchema; readonly clauses: ClauseExplainer },
) {
  const served = { schema, declarations: context.declarations };
  if (args.right === 'create') return { what: `create this ${args.type}`, operations: creationOf(args, served) };
  const from = yield* entityOf(context, args.id ?? '', 'id');
  const to = yield* entityOf(context, args.target ?? '', 'target');
  const what = `${args.right} the ${args.association} from ${clauses.nameOf(from)} to ${clauses.nameOf(to)}`;
  return { what, operations: [changeOfAssociation(args, from, served)] };
}

function askedOf(rights: readonly ExplainedRight[], { right = null, property = null }: DeclaredWhyArgs) {
  if (right === null) return rights;
  const asked = rights.filter((each) => each.right === right && (each.property ?? null) === property);
  if (asked.length > 0) return asked;
  const known = rights.map((each) => `${each.right} ${each.property ?? ''}`.trim());
  throw new GraphError('BAD_INPUT', `this entity has rules only for these rights: ${known.join(', ')}`);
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
  const { id, type, properties } = yield* entityOf(context, person, 'person');
  const declared = context.declarations.rules?.subject;
  if (type !== declared?.type)
    throw new GraphError('BAD_INPUT', 'person must be the id of an entity of the type with @subject');
  const name = properties[declared.property];
  return { subject: typeof name === 'string' ? name : null, person: id, cacheScope: '' };
}
