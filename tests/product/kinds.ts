import { withoutForChanges, withoutForReads } from './model/features.ts';

/** What the runs of a test must have exercised together, beside every step. */
export const kinds = {
  app: [
    'the social graph',
    'no social graph',
    'accounts',
    'no accounts',
    'no rules',
    'a key',
    'a unique property',
    'a default',
    'a constraint',
    'a required association',
    'a cascade',
    'a private property',
    'a computed property',
    'a picture',
    'a property of an association',
    'an association without an inverse',
    'a function of a type',
  ],
  cluster: [
    'one node',
    'three nodes',
    'gateway threads',
    'a lagging database',
    'a tiny cache',
    'a preloaded cache',
    'a cache that begins empty',
  ],
  value: ['a long text', 'a key with a space'],
  memory: ['a graph that outgrows a preloaded cache'],
  actor: [
    'an operator',
    'a person',
    'a visitor',
    'an ended session',
    'a handle that is taken over',
    'a blocked person',
    'a change by a visitor',
  ],
  account: [
    'an identity with an account',
    'an identity without an account',
    'an account without a password',
    'a session that the client renews',
    'a session that the client drops',
  ],
  undelete: ['an entity that comes back', 'an entity that is left out', 'an account that comes back'],
  way: ['POST', 'GET', 'WebSocket', 'the client', 'start()', 'a retry'],
  query: ['by id', 'by key', 'list', 'search', 'aggregate', 'feed', 'a filter', 'an order'],
  paths: ['a span of time', 'paths to several types', 'an order by the paths'],
  result: ['callForNothing', 'callForOne', 'callForRequired', 'callForList'],
  outcome: ['done', 'BAD_INPUT', 'NOT_FOUND', 'CONFLICT', 'FORBIDDEN', 'UNAUTHENTICATED', 'REFUSED', 'FUNCTION_FAILED'],
  field: ['BAD_INPUT with a field', 'CONFLICT with a field', 'REFUSED with a field'],
  event: ['ADDED', 'CHANGED', 'REMOVED', 'an association that is reported', 'an association that is not reported'],
  schema: ['@was', 'a new default', 'a new rule', 'a new list along paths', 'a new computed property'],
} as const;

/** These count only where they decide an answer. */
export const features = Object.keys({ ...withoutForReads, ...withoutForChanges });

export type Kind = (typeof kinds)[keyof typeof kinds][number];
