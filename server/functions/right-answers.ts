/** Answers `graph.may`, in the thread of the leader. */
import { storedCommand } from '#server/gateway/operation/operation-context.ts';
import { idOfType } from '#server/gateway/resolvers/arguments.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import {
  hasNamedRight,
  hasRight,
  mayCarryOut,
  senderFor,
  type RightToEntity,
  type Sender,
} from '#server/graph/evaluation/person-rights.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { checkEntityProperties } from '#server/graph/evaluation/validate-properties.ts';
import { validateCommand } from '#server/graph/evaluation/validate.ts';
import { operationsMax } from '#server/graph/limits.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { namedRule } from '#server/graph/rules/named-rules.ts';
import type { Asked } from './messages.ts';
import type { Access } from './request-access.ts';

/** `right`: `read`, `update`, `delete`, or the name of a `@right`. */
export function rightToEntity({ right, id: text, person }: Asked<'right'>, access: Access): boolean {
  const { draft, now } = access.context;
  const { id, type } = decodeGlobalId(text);
  const asked = isRightToEntity(right) ? right : namedRule(draft.declarations, type, right);
  const sender = senderOf(person, access);
  const entity = now.entity(id);
  // A client can make up an id with this type and the number of another entity.
  if (sender === null || entity?.type !== type) return false;
  if (typeof asked === 'string') return hasRight(now, sender, asked, entity);
  // With the rights of the caller, a hidden entity does not exist.
  return (access.caller === null || hasRight(now, sender, 'read', entity)) && hasNamedRight(now, sender, asked, entity);
}

function isRightToEntity(right: string): right is RightToEntity {
  return right === 'read' || right === 'update' || right === 'delete';
}

export function rightToChange({ name, input, person }: Asked<'trial'>, access: Access): boolean {
  const { draft, now } = access.context;
  const { declarations } = draft;
  const { inputs, readers } = access.schema;
  const read = readers.get(name);
  if (read === undefined) throw new Refusal('BAD_INPUT', `there is no mutation ${name}`);
  const { operations } = storedCommand(read(inputs.read(name, input), declarations), declarations);
  validateTrial(operations, declarations);
  const sender = senderOf(person, access);
  return sender !== null && mayCarryOut(now, sender, operations);
}

/** A new entity may lack required fields, since most of them do not matter to a rule. */
function validateTrial(operations: readonly Operation[], declarations: Declarations): void {
  const [first] = operations;
  const declaration = first?.kind === 'create-entity' ? declarations.entities.get(first.type) : undefined;
  if (first?.kind !== 'create-entity' || declaration === undefined)
    return validateCommand({ operations }, declarations);
  if (operations.length > operationsMax)
    throw new Refusal('TOO_LARGE', `may: the input can have at most ${operationsMax - 1} associations`);
  checkEntityProperties({ properties: first.properties, declaration, create: false, path: 'input' });
}

/** The person whose right is asked for, as the sender of a command. Null if there is no such person. */
function senderOf(person: Asked<'right'>['person'], { caller, context }: Access): Sender | null {
  if (person === undefined) return context.sender();
  // The answer would tell of what the caller cannot see, such as who is banned.
  if (caller !== null) throw new Refusal('FORBIDDEN', 'may: you may not ask about the rights of others');
  if (person === null) return { actor: null };
  const { declarations } = context.draft;
  const subject = declarations.rules?.subject;
  if (!subject) throw new Refusal('BAD_INPUT', 'may: the schema has no people, since no type has @subject');
  return senderFor(context.now, idOfType(person, subject.type, 'person', declarations));
}
