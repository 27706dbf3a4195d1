import { hash } from 'node:crypto';
import type { AccessRules } from '#server/graph/declarations.ts';
import { keyCharactersMax } from '#server/graph/limits.ts';
import type { Role } from '../documents/document-checks.ts';

/** A client that is bound by rules. */
export interface Actor {
  /** The subject of its token; null: the token names none. */
  readonly subject: string | null;
  /** A short ASCII text. Clients with the same text and role get the same answers. Empty: everybody may read everything. */
  readonly audience: string;
}

const knownMax = 10_000;
const audienceCharacters = 22;

/** Decides which clients are bound by rules: all except operators, if the schema has rules. */
export class Actors {
  readonly #rules: AccessRules | undefined;
  readonly #hidesAny: boolean;
  readonly #known = new Map<string | null, Actor>();

  constructor(rules: AccessRules | undefined) {
    this.#rules = rules;
    this.#hidesAny = hidesAny(rules);
  }

  /** Undefined: no rules bind the client, and it may do everything that its role allows. */
  of({ role, subject: named }: { readonly role: Role; readonly subject: string | null }): Actor | undefined {
    if (this.#rules === undefined || role === 'operate') return undefined;
    const subject = this.#rules.subject === null ? null : named;
    const known = this.#known.get(subject);
    if (known !== undefined) return known;
    const digest = subject === null ? 'nobody' : hash('sha256', subject, 'base64url').slice(0, audienceCharacters);
    const actor = { subject, audience: this.#hidesAny ? digest : '' };
    if (this.#known.size >= knownMax) this.#known.clear();
    // Longer subjects are not cached. They cannot be keys, so no entity has them.
    if (subject === null || subject.length <= keyCharactersMax) this.#known.set(subject, actor);
    return actor;
  }
}

/** Whether some entities or properties can be read by some clients only. */
export function hidesAny(rules: AccessRules | undefined): rules is AccessRules {
  return (
    rules !== undefined && (rules.properties.size > 0 || [...rules.types.values()].some(({ read }) => read !== null))
  );
}
