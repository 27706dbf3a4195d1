/** The options that a request has beside its document: a header over HTTP, `extensions.instaface` over WebSocket. */
import type { GraphQLError } from 'graphql';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { badRequest } from '../client-errors.ts';
import type { OperationRequest } from '../execution/operation-plan.ts';
import { parseLogIndex, shown } from '../resolvers/scalars.ts';

const none = 0 as LogIndex;

/** Reads the header `instaface-at-least`; 0 without one. Throws GraphQLError. */
export function atLeastOf(header: string | readonly string[] | undefined): LogIndex {
  return indexOf('instaface-at-least', header) ?? none;
}

/** Reads the options of an operation over WebSocket. Members that are null or unknown are ignored. Throws GraphQLError. */
export function optionsIn(extensions: unknown): Pick<OperationRequest, 'isLive' | 'atLeast' | 'fromCommit'> {
  const options = (extensions as { readonly instaface?: unknown } | null | undefined)?.instaface ?? {};
  if (typeof options !== 'object' || Array.isArray(options))
    throw badOption('extensions.instaface', 'an object', options);
  const { live, atLeast, fromCommit } = options as Readonly<Record<string, unknown>>;
  if (typeof (live ?? false) !== 'boolean') throw badOption('extensions.instaface.live', 'true or false', live);
  return {
    isLive: live === true,
    atLeast: indexOf('extensions.instaface.atLeast', atLeast) ?? none,
    fromCommit: indexOf('extensions.instaface.fromCommit', fromCommit),
  };
}

/** Reads `extensions.instaface.plans`, which every route takes. Throws GraphQLError. */
export function asksForPlans(extensions: unknown): boolean {
  if (extensions === undefined) return false;
  const plans = memberOf(memberOf(extensions, 'instaface'), 'plans') ?? false;
  if (typeof plans === 'boolean') return plans;
  throw badOption('extensions.instaface.plans', 'true or false', plans);
}

function memberOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}

function indexOf(name: string, value: unknown): LogIndex | null {
  if (value === null || value === undefined) return null;
  try {
    return parseLogIndex(value) as LogIndex;
  } catch {
    throw badOption(name, 'a log index, a whole number', value);
  }
}

function badOption(name: string, allowed: string, value: unknown): GraphQLError {
  return badRequest(`${name} must be ${allowed}, not ${shown(value)}`);
}
