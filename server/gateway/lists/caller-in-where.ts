/**
 * Lets `where` name the caller with `isMe`. At `id`, lists keep it as a parameter, so that all clients share their plan. At a
 * property, the caller's id is put in before a resolver reads the conditions, since their entity may have to be loaded.
 */
import { isOneOf, type Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { withClient } from '#server/graph/query/id-parameters.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { dependsOnClient, namesClient } from '#server/graph/rules/client-conditions.ts';
import { exclusionIn } from '#server/graph/rules/exclusions.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { IsCaller, type Where } from '#server/graph/query/where.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { oncePerRun } from '../operation/once-per-run.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { idOfCaller, personOfCaller } from '../rules/id-of-caller.ts';
import { withTraits, type Resolver } from '../resolvers/resolver.ts';

interface Arguments {
  readonly where?: Where | null;
}

/** For the resolver of a field with the argument `where`. */
export function knowingCaller(resolver: Resolver): Resolver {
  const needsCaller = oncePer((where: Where) => namesCaller(where, resolver.bindsCaller && 'id'));
  const personal: Resolver = (parent, args: Arguments, context, info) =>
    andThen(forClient(args, context, context.client), (own) => resolver(parent, own, context, info));
  return withTraits(resolver, (parent, args: Arguments, context, info) =>
    (args.where && needsCaller(args.where) ? personal : resolver)(parent, args, context, info),
  );
}

/** All rows get the same object, so that they share its plan. Each must still read `context.client`, which marks it as personal. */
const forClient = oncePerRun((args: Arguments, { unfiltered, declarations }, client: OperationContext['client']) =>
  andThen(idOfCaller(client, unfiltered, declarations), (id) => ({ ...args, where: replaced(args.where ?? {}, id) })),
);

export function withCaller(where: Where, context: OperationContext): MaybePromise<Where> {
  return namesCaller(where)
    ? andThen(idOfCaller(context.client, context.unfiltered, context.declarations), (id) => replaced(where, id))
    : where;
}

/**
 * The conditions as `context.reader` takes them. Under rules it decides an exclusion itself, so that people share the list.
 * Otherwise they get the id of the client, and the answer is personal.
 */
export function conditionsForReader(context: OperationContext, where: Conditions): MaybePromise<Conditions> {
  if (!where.some(dependsOnClient) || (!context.seesAll && exclusionIn(where) !== null)) return where;
  return andThen(personOfClient(context), (person) => withClient(where, person));
}

/** The entity of the client, or null if it has none. Asking marks the answer, and the part that is being read, as personal. */
export function personOfClient(context: OperationContext): MaybePromise<EntityId | null> {
  return personInRun(null, context, context.client).person;
}

const personInRun = oncePerRun((_: null, { unfiltered, declarations }, client: OperationContext['client']) => {
  const known = { person: personOfCaller(client, unfiltered, declarations) };
  // The result replaces its promise, so that later rows need not wait.
  known.person = andThen(known.person, (person) => (known.person = person));
  return known;
});

/** Throws if `isMe` is at the id of entities that cannot be the client. `type`: that of the listed ones. */
export function checkIsMe(declarations: Declarations, type: string, where: Conditions): void {
  const person = declarations.rules?.subject?.type;
  for (const condition of leafConditions(where)) {
    if (condition.kind === 'associated') checkIsMe(declarations, condition.type, condition.where);
    if (person === undefined || !namesClient(condition) || isOneOf(type, person)) continue;
    const [found, wanted] = [type, person].map((name) => entityTypeName(declarations, name));
    throw new GraphError('BAD_INPUT', `isMe is at the id of a ${found}, and tokens stand for a ${wanted}`);
  }
}

/** Whether `isMe` occurs outside of the skipped member. The filter of a property with the name `isMe` is an object. */
function namesCaller(value: unknown, skipped?: string): boolean {
  if (!isObject(value)) return false;
  // With `for…in`, V8 discards the optimised code again and again.
  for (const name of Object.keys(value)) if (name !== skipped && namesCaller(value[name], skipped)) return true;
  return typeof value['isMe'] === 'boolean';
}

function replaced(where: Where, id: string | null): Where {
  const copy: Record<string, unknown> = {};
  for (const name of Object.keys(where)) {
    const value = where[name];
    copy[name] = name === 'isMe' && typeof value === 'boolean' ? new IsCaller(id, value) : replacedIn(value, id);
  }
  return copy;
}

function replacedIn(value: unknown, id: string | null): unknown {
  if (Array.isArray(value)) return value.map((each) => replacedIn(each, id));
  return isObject(value) ? replaced(value, id) : value;
}

function isObject(value: unknown): value is Where {
  return typeof value === 'object' && value !== null;
}
