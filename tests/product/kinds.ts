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
    'an interface',
    'a property that repeats that of its interface',
    'a union',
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
  bound: ['a deletion of several commits'],
  takingBack: ['a hidden entity is taken back', 'an association is taken back'],
  outsider: ['an outsider hears of an entity', 'an outsider hears of an association'],
  olderData: ['a removed property that stays hidden', 'a single association with older entries'],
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
    'a lost answer about an account',
    'an account that is deleted along a list',
  ],
  undelete: ['an entity that comes back', 'an entity that is left out', 'an account that comes back'],
  way: ['POST', 'GET', 'WebSocket', 'the client', 'start()', 'a retry', 'a lost answer'],
  paths: ['a span of time', 'paths to several types', 'an order by the paths', 'a page backwards'],
  query: ['by id', 'by key', 'list', 'search', 'aggregate', 'feed', 'a filter', 'an order', 'an order by relevance'],
  result: ['callForNothing', 'callForOne', 'callForRequired', 'callForList'],
  outcome: ['done', 'BAD_INPUT', 'NOT_FOUND', 'CONFLICT', 'FORBIDDEN', 'UNAUTHENTICATED', 'REFUSED', 'FUNCTION_FAILED'],
  field: ['BAD_INPUT with a field', 'CONFLICT with a field', 'REFUSED with a field'],
  event: ['ADDED', 'CHANGED', 'REMOVED', 'an association that is reported', 'an association that is not reported'],
  schema: ['@was', 'a new default', 'a new rule', 'a new list along paths', 'a new computed property'],
} as const;

/** These count only where they decide an answer. */
export const features = Object.keys({ ...withoutForReads, ...withoutForChanges });

export type Kind = (typeof kinds)[keyof typeof kinds][number];
