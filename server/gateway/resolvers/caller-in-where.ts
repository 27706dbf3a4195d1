/** Lets `where` name the caller with `isMe`. Their entity may have to be loaded, so it is put into the conditions before a resolver reads them. */
import type { Entity } from '#server/graph/entity.ts';
import { declaredAssociation, type AssociationDeclaration } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { isClient } from '#server/graph/rules/client-conditions.ts';
import { associated, IsCaller, type Where } from '#server/graph/query/where.ts';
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
  const { listsPeople } = resolver;
  const personal: Resolver = (parent, args: Arguments, context, info) =>
    andThen(forClient(args, context, context.client), (own) => resolver(parent, own, context, info));
  return withTraits(resolver, (parent: Entity, args: Arguments, context, info) => {
    if (!args.where || !isAboutCaller(args.where)) return resolver(parent, args, context, info);
    const ofOthers = listsPeople !== undefined && context.isRecording && forUnlisted(args, context);
    if (!ofOthers) return personal(parent, args, context, info);
    // "Liked by me" is the same for all who are not in the list. Asked as a rule, that becomes a decision which others can repeat.
    const isListed = leadingToCaller(declaredAssociation(context.declarations, listsPeople));
    return andThen(context.allows(isListed, parent.id), (yes) =>
      yes ? personal(parent, args, context, info) : resolver(parent, ofOthers, context, info),
    );
  });
}

const leadingToCaller = oncePer((list: AssociationDeclaration): Rule => {
  const grant = { text: list.type, where: [associated(list, list.inverse, [isClient])] };
  return { grants: [grant], denials: [] };
});

/** The arguments for a caller who is not in the list. False: they say more about the caller than `id: { isMe }`. */
const forUnlisted = oncePerRun(
  (args: Arguments): Arguments | false =>
    !namesCaller({ ...args.where, id: null }) && { ...args, where: replaced(args.where ?? {}, null) },
);

const isAboutCaller = oncePer<Where, boolean>(namesCaller);

/** All rows get the same object, so that they share its plan. Each must still read `context.client`, which marks it as personal. */
const forClient = oncePerRun((args: Arguments, { unfiltered, declarations }, client: OperationContext['client']) =>
  andThen(idOfCaller(client, unfiltered, declarations), (id) => ({ ...args, where: replaced(args.where ?? {}, id) })),
);

export function withCaller(where: Where, context: OperationContext): MaybePromise<Where> {
  return namesCaller(where)
    ? andThen(idOfCaller(context.client, context.unfiltered, context.declarations), (id) => replaced(where, id))
    : where;
}

/** The filter of a property with the name `isMe` is an object. */
function namesCaller(value: unknown): boolean {
  if (!isObject(value)) return false;
  for (const name in value) if (namesCaller(value[name])) return true;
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
