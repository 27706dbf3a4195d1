/** Lets `where` name the caller with `isMe`. Their entity may have to be loaded, so it is put into the conditions before a resolver reads them. */
import { oncePer } from '#server/graph/once-per.ts';
import { IsCaller, type Where } from '#server/graph/query/where.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { oncePerRun } from '../context/once-per-run.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { idOfCaller } from '../rules/id-of-caller.ts';
import { withTraits, type Resolver } from './resolver.ts';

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

/** Whether `isMe` occurs outside of the skipped member. The filter of a property with the name `isMe` is an object. */
function namesCaller(value: unknown, skipped?: string): boolean {
  if (!isObject(value)) return false;
  for (const name in value) if (name !== skipped && namesCaller(value[name], skipped)) return true;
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
