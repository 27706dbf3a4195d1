/** Tells a function what the rules let somebody do, on the graph with the changes so far. It changes nothing. */
import type { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import type { Rule } from '../rules/access-rules.ts';
import { subjectEntity } from '../rules/subject-entity.ts';
import { CommandAuthorization } from './authorization.ts';
import { CallerGraph } from './caller-graph.ts';
import type { Command, Operation } from './command.ts';
import { dryRunOn, refusalOf } from './dry-run.ts';

/** Whom the rules are asked about. Without an actor, it is an operator. */
export type Sender = Pick<Command, 'actor' | 'isOfReader'>;

export type RightToEntity = 'read' | 'update' | 'delete';

/** A person as the sender of a command. Null: the entity is gone, or no token can stand for it. Throws KeysMissing. */
export function senderFor(graph: RemainingGraph, person: EntityId): Sender | null {
  const subject = graph.draft.declarations.rules?.subject;
  const actor = subject && graph.entity(person)?.properties[subject.property];
  if (!subject || typeof actor !== 'string') return null;
  return subjectEntity(graph, subject, actor) === person ? { actor } : null;
}

/** Throws KeysMissing, and Refusal if the check is too long. */
export function hasRight(graph: RemainingGraph, sender: Sender, right: RightToEntity, entity: Entity): boolean {
  const { actor, isOfReader = false } = sender;
  const { rules } = graph.draft.declarations;
  if (isOfReader && right !== 'read') return false;
  if (rules === undefined || actor === undefined) return true;
  if (right !== 'delete') {
    const visible = new CallerGraph(graph, actor);
    return visible.sees(entity) && (right === 'read' || visible.mayUpdate(entity));
  }
  // People may delete some entities that they cannot read.
  const operation: Operation = { kind: 'delete-entity', id: entity.id, expectedType: entity.type, ifVersion: null };
  const authorization = new CommandAuthorization(graph, rules, { operations: [operation], actor });
  const refusal = refusalOf(() => authorization.authorizeBefore());
  if (refusal !== null && refusal.code !== 'FORBIDDEN') throw refusal;
  return refusal === null && !authorization.hiddenFrom(operation).has(entity.id);
}

/** Whether the sender has a named right. It needs no right to read: a person who is `banned` often has none. Throws as `hasRight`. */
export function hasNamedRight(graph: RemainingGraph, { actor }: Sender, rule: Rule, { id }: Entity): boolean {
  return actor === undefined || new CallerGraph(graph, actor).meets(rule, id);
}

/** Whether the rules allow a creation or an update. Throws KeysMissing, and Refusal if it cannot be tried, as when its key is taken. */
export function mayCarryOut(graph: RemainingGraph, sender: Sender, operations: readonly Operation[]): boolean {
  const { draft, progress } = graph;
  if (sender.isOfReader === true) return false;
  const { refusal } = draft.tentatively((step) => dryRunOn({ draft: step, progress }, { ...sender, operations }));
  if (refusal === null) return true;
  if (refusal.code === 'FORBIDDEN' || refusal.code === 'NOT_FOUND') return false;
  throw refusal;
}
