import type { ClientRole } from '#server/config/config.ts';
import type { AccessRules } from '#server/graph/rules/access-rules.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { EntityId } from '#server/graph/identifiers.ts';

/** A client that is bound by rules. */
export interface Actor {
  /** The subject of its token; null: the token names none. */
  readonly subject: string | null;
  /** For a person who has signed in: their entity. It counts instead of the subject, which can pass to somebody else. */
  readonly person?: EntityId;
  /** In place of `person`, while their name is an unconfirmed email address. Rules treat the client as a visitor. */
  readonly unconfirmed?: EntityId;
  /** Clients with the same text and role get the same answers. Empty: everybody may read everything. */
  readonly cacheScope: string;
}

/** Decides which clients are bound by rules: all except operators, if the schema has rules. */
export class Actors {
  readonly #rules: AccessRules | undefined;
  readonly #hidesAny: boolean;

  constructor(declarations: Declarations) {
    this.#rules = declarations.rules;
    this.#hidesAny = rightsOf(declarations).hidesAny;
  }

  /** The actor by which rules judge a client. Undefined if no rules bind it, so that it may do everything that its role allows. */
  of(client: {
    readonly role: ClientRole;
    readonly subject: string | null;
    readonly session?: Session;
  }): Actor | undefined {
    const { role, session, subject: named } = client;
    if (this.#rules === undefined || role === 'operate') return undefined;
    if (session !== undefined && named === null)
      return { subject: null, unconfirmed: session.person, cacheScope: this.#hidesAny ? `?${session.person}` : '' };
    if (session !== undefined)
      return { subject: named, person: session.person, cacheScope: this.#hidesAny ? `#${session.person}` : '' };
    const subject = this.#rules.subject === null ? null : named;
    // In quotes, no subject equals the scope of a person or of a visitor.
    return { subject, cacheScope: this.#hidesAny ? JSON.stringify(subject) : '' };
  }
}

/** Whether the rules treat both alike. Undefined: no rules bind the client. */
export function isSameActor(one: Actor | undefined, other: Actor | undefined): boolean {
  return one?.person === other?.person && (one?.person !== undefined || one?.subject === other?.subject);
}
