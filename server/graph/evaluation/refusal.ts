import type { EntityId } from '../identifiers.ts';
import { typesIn, type Declarations } from '../declarations.ts';
import type { ErrorCode, RefusalDetails } from '../errors.ts';
import { encodeGlobalId } from '../opaque-text.ts';
import { entityTypeName } from '../schema-names.ts';

/** Thrown inside `evaluate` by an operation that the graph does not allow; it becomes the outcome of the whole command. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly code: ErrorCode;
  /** For clients that are bound by rules: it tells nothing of what they may not read. */
  readonly messageForSubjects: string;
  details: RefusalDetails = {};
  /** Set by a check at the end of a command: the entity at fault, by which the operation is found. */
  entity: EntityId | null = null;

  constructor(code: ErrorCode, message: string, messageForSubjects = message) {
    super(message);
    this.code = code;
    this.messageForSubjects = messageForSubjects;
  }

  about(details: RefusalDetails): this {
    this.details = details;
    return this;
  }

  of(entity: EntityId): this {
    this.entity = entity;
    return this;
  }
}

const namedTypesMax = 3;

/** The name of an entity as clients know it, for the messages of refusals. `type`: one of several if it is not known. */
export function nameOf(
  declarations: Declarations,
  { type, id }: { readonly type: string; readonly id: EntityId },
): string {
  const [first = type, ...others] = typesIn(type);
  if (others.length >= namedTypesMax) return 'entity with this id';
  return others.length === 0
    ? `${entityTypeName(declarations, type)} ${encodeGlobalId(first, id)}`
    : `${entityTypeName(declarations, type)} with this id`;
}
