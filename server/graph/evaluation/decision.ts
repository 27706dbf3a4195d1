import type { Rule } from '../rules/access-rules.ts';
import type { EntityReference } from './command.ts';

/** A right that a command needs. */
export interface NeededRight {
  readonly right: 'read' | 'create' | 'update' | 'delete' | 'write' | 'add' | 'remove';
  readonly rule: Rule;
  readonly from: EntityReference;
  /** The other end of an association. */
  readonly to?: EntityReference;
  /** The name of the property or association. Absent: the right is to the entity. */
  readonly field?: string;
  /** The part of the rule that is decided after the command. */
  readonly later?: Rule;
}

/** `unfounded`: the rule holds only because of the change that needs it. */
export type Decision = 'allowed' | 'refused' | 'unfounded';

/** What an authorization has decided, in its order. Only explanations ask for it. */
export type Decisions = Map<NeededRight, Decision>;
