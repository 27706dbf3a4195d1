import { hash } from 'node:crypto';
import type { AssociationType, EntityId, EntityType, LogIndex, TimeMs } from '../identifiers.ts';
import type { JsonValue } from '../entity.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { canonicalJson } from '../json.ts';

/** In a batch: the entity created by the operation at this position in the list. Clients write `#0`, `#1` … */
interface CreatedReference {
  readonly created: number;
}
export type EntityReference = EntityId | CreatedReference;
/** Null removes a property where properties are merged. */
export type PropertyChanges = { readonly [name: string]: JsonValue };

/** `expectedType`: the type in the client's opaque id. If the entity has another type, the result is NOT_FOUND. Null: not checked. */
interface Target {
  readonly id: EntityReference;
  readonly expectedType: EntityType | null;
}

interface Creation {
  readonly type: EntityType;
  readonly properties: PropertyChanges;
}

/** What only imports give. A property that has left the schema may still have a long text, which an export contains. */
interface Imported {
  /** When the entity was created elsewhere. A command with an actor must not have it. */
  readonly createdAt?: TimeMs;
  /** The undeclared properties that are stored as long texts. */
  readonly longTexts?: readonly string[];
}

interface Copied {
  /** An operator copies it from a cluster with the same schema. Its values may be from before that schema refused them. */
  readonly isCopy?: true;
}

export type Operation =
  | (Creation &
      Imported &
      Copied & {
        readonly kind: 'create-entity';
        /** For imports: later commands add the associations that the type requires. */
        readonly isIncomplete?: boolean;
        /** An operator imports it from an export, whose people may have one email address in several spellings. */
        readonly mayShareEmail?: true;
      })
  /** If an entity has the unique value already, it is changed instead. */
  | (Creation & {
      readonly kind: 'put-entity';
      /** The space of the unique combination that finds the entity instead. Its associations are among `associationsOf`. */
      readonly combination?: string;
    })
  | (Target &
      Imported & {
        readonly kind: 'update-entity';
        readonly properties: PropertyChanges;
        readonly ifVersion: LogIndex | null;
      })
  | (Target & { readonly kind: 'delete-entity'; readonly ifVersion: LogIndex | null })
  | (Copied & {
      readonly kind: 'add-association';
      readonly from: EntityReference;
      readonly type: AssociationType;
      readonly to: EntityReference;
      /** The time of the association, or null for the time of the commit. */
      readonly time: TimeMs | null;
      readonly properties: PropertyChanges;
      /** The client gave no properties, so an existing association keeps its own. It is not a part of the command's hash. */
      readonly keepsProperties?: boolean;
      /**
       * If the association exists already: replace its time and properties, leave it as it is (as a second like does), or give it the new time, if
       * there is one, and add the given properties to its own.
       */
      readonly ifPresent: 'replace' | 'keep' | 'merge';
    })
  | {
      /** For a single association: afterwards it leads to `to`, whatever it led to before. */
      readonly kind: 'set-association';
      readonly from: EntityReference;
      readonly type: AssociationType;
      /** The new end, or null to remove the association. */
      readonly to: EntityReference | null;
      /** Added to its own if it leads there already. */
      readonly properties: PropertyChanges;
    }
  | {
      readonly kind: 'remove-association';
      readonly from: EntityReference;
      readonly type: AssociationType;
      readonly to: EntityReference;
    }
  | {
      readonly kind: 'change-association-type';
      readonly from: EntityReference;
      readonly type: AssociationType;
      readonly to: EntityReference;
      readonly newType: AssociationType;
    }
  | {
      /** For operators: removes the value of an undeclared property, if its entity or association is still there. */
      readonly kind: 'purge-property';
      /** The entity type, or the association type. */
      readonly type: string;
      readonly name: string;
      /** The entity, or the start of the association. */
      readonly id: EntityId;
      /** The other end of the association. Null for an entity. */
      readonly to: EntityId | null;
    }
  | {
      /** Calls a function of the app, as the only operation of its command. */
      readonly kind: 'call';
      readonly name: string;
      /** The arguments of the mutation. */
      readonly input: PropertyChanges;
    }
  /** An operation of a module (`GraphModule.operations`), as the only one of its command. */
  | { readonly kind: 'module'; readonly name: string; readonly input: PropertyChanges };

export type OperationOf<Kind extends Operation['kind']> = Extract<Operation, { readonly kind: Kind }>;

export function isCreation(
  operation: Operation | undefined,
): operation is Extract<Operation, { kind: 'create-entity' | 'put-entity' }> {
  return operation?.kind === 'create-entity' || operation?.kind === 'put-entity';
}

/** The operations that directly follow a creation or an upsert, and give its entity associations. */
export function associationsOf(
  operations: readonly Operation[],
  position: number,
): readonly OperationOf<'add-association' | 'set-association'>[] {
  const own = [];
  for (let next = position + 1; ; next++) {
    const operation = operations[next];
    if (operation?.kind !== 'add-association' && operation?.kind !== 'set-association') return own;
    if (!isSameReference(operation.from, { created: position })) return own;
    own.push(operation);
  }
}

export function isSameReference(left: EntityReference | null, right: EntityReference | null): boolean {
  if (typeof left === 'number' || typeof right === 'number') return left === right;
  return left?.created === right?.created;
}

export function isCall({ operations }: Command): boolean {
  return operations[0]?.kind === 'call';
}

/**
 * The operations that a client asks for. All of them take effect in one commit, or none does; there are at most `operationsMax`. A single
 * mutation has one operation. Creating an entity with its owner has two: create it, and associate it.
 */
export interface Command {
  readonly operations: readonly Operation[];
  /**
   * What the client asked for, if the operations depend on when it did: the conditions of a change, and not the entities that met them. It identifies the
   * command in their place, so that a retry is recognised. It is not sent to the leader.
   */
  readonly intent?: JsonValue;
  /** For a bulk mutation: how its entities were found. */
  readonly matches?: Matches;
  /** The subject of the client's token, by which the command is authorized; null: it has none. Absent: no rules bind the client. */
  readonly actor?: string | null;
  /** That of a person who has signed in. The leader refuses the command if it has ended, and finds the actor by it. */
  readonly session?: Session;
  /** The caller of a function has only the role `read`. */
  readonly isOfReader?: boolean;
  /** A type that the schema no longer declares. The operations delete its entities or associations, and nothing else. */
  readonly purges?: string;
  /** For the import of an export: triggers do not run, unless it has an actor. */
  readonly skipsFunctions?: boolean;
}

/** What the token of a person who has signed in says of them. */
export interface Session {
  readonly person: EntityId;
  /** The session is valid while the person's credentials have this number. */
  readonly number: number;
  /** The name of the person when the token was issued. It may be that of another person by now. */
  readonly name: string;
  /**
   * The sign-in from which its token stems, as a time in microseconds. Renewals keep it, and `signOut` ends it. It is absent
   * if a node has made the session for one command, after it has checked a password, a code or another proof.
   */
  readonly device?: number | undefined;
  /** Set if a mailed link has begun the session: when it was used, and the key of its email address. */
  readonly link?: { readonly usedAtMs: number; readonly emailKey: string } | undefined;
}

/** The entities of a type that met conditions at a log index. */
export interface Matches {
  readonly type: EntityType;
  readonly where: Conditions;
  readonly asOfIndex: LogIndex;
  readonly ids: readonly EntityId[];
}

/** A command with its identity, as it is sent to the leader. */
export interface CommandRequest {
  /** Chosen by the client, or a UUIDv7 made by the node that received the mutation. */
  readonly idempotencyKey: string;
  /** SHA-256 of the command's canonical form, base64url: the same key with another hash is IDEMPOTENCY_MISMATCH. */
  readonly hash: string;
  readonly command: Command;
  /** The client that chose the key, if different clients may choose the same one. Left out: all clients share one set of keys. */
  readonly client?: string;
  /** As in `MutationRequest`. Read it with `senderOf`. */
  readonly sender?: string;
}

/**
 * The client that is charged for what a command takes of the leader: a person, a token, or a visitor's IP address. The
 * cluster's own commands have an empty name. Some modules name no sender, so the command tells it.
 */
export function senderOf({ client, command: { actor, session }, sender }: CommandRequest): string {
  if (sender !== undefined) return sender;
  if (session !== undefined) return `person ${session.person}`;
  return typeof actor === 'string' ? `subject ${actor}` : (client ?? '');
}

/** SHA-256 of the canonical form, base64url. The order of property names and the sign of 0 do not matter; the order of operations does. */
export function hashCommand({ operations, actor, intent, session }: Command): string {
  const list = intent === undefined ? `[${operations.map(identityOf).join(',')}]` : canonicalJson({ intent });
  // The same operations of another subject are another command: what is allowed to one may be forbidden to the other.
  // The name in the token stays the same for a retry, also if the command has changed the name of the person.
  const canonical =
    actor === undefined ? list : `{"actor":${canonicalJson(session?.name ?? actor)},"operations":${list}}`;
  return hash('sha256', canonical, 'base64url');
}

type FieldOf<Kind> = Kind extends unknown ? keyof Kind : never;
type Field = FieldOf<Operation>;

/**
 * All fields of operations, and whether they are a part of the hash. For stored data of 0.1.0: fields that were added later are not. The log
 * and the database hold hashes, and a retry must count as the same command in every release.
 */
const identifies: Readonly<Record<Field, boolean>> = {
  kind: true,
  type: true,
  properties: true,
  isIncomplete: false,
  longTexts: false,
  isCopy: false,
  mayShareEmail: false,
  // It follows from the other fields.
  combination: false,
  // Only operations that state it have this field, so the hashes of others stay the same.
  createdAt: true,
  id: true,
  expectedType: true,
  ifVersion: true,
  from: true,
  to: true,
  time: true,
  keepsProperties: false,
  ifPresent: true,
  newType: true,
  name: true,
  input: true,
};
/** In the order of the canonical form. They are known in advance, so the names of an operation need not be sorted. */
const fields = (Object.keys(identifies) as Field[])
  .filter((name) => identifies[name])
  .sort()
  .map((name) => ({ name, start: `${JSON.stringify(name)}:` }));

function identityOf(operation: Operation): string {
  const values: Readonly<Partial<Record<Field, unknown>>> = operation;
  let text = '';
  for (const { name, start } of fields) {
    const value = values[name];
    // A validated command holds only JSON values.
    if (value !== undefined) text += (text === '' ? start : `,${start}`) + canonicalJson(value as JsonValue);
  }
  return `{${text}}`;
}

export function asCopy(operation: Operation): Operation {
  return operation.kind === 'create-entity' || operation.kind === 'add-association'
    ? { ...operation, isCopy: true }
    : operation;
}

export function isCopy(operation: Operation): boolean {
  return 'isCopy' in operation && operation.isCopy;
}

export function withSharedEmail(operation: Operation): Operation {
  return operation.kind === 'create-entity' ? { ...operation, mayShareEmail: true } : operation;
}

export function mayShareEmail(operation: Operation): boolean {
  return operation.kind === 'create-entity' && operation.mayShareEmail === true;
}

/** The command of a person, who cannot claim to import: each new entity needs its required associations, and passes all checks. */
export function withoutImports<Asked extends Command>(command: Asked): Asked {
  const isImport = (operation: Operation): boolean =>
    'longTexts' in operation || (operation.kind === 'create-entity' && operation.isIncomplete === true);
  if (!command.operations.some(isImport)) return command;
  const operations = command.operations.map((each) =>
    isImport(each) ? { ...each, isIncomplete: false, longTexts: [] } : each,
  );
  return { ...command, operations };
}
