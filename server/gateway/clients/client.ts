import type { ClientRole } from '#server/config/config.ts';
import type { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { TokenProblem } from '../http/reply.ts';

/** The client that sends a request. If its token is missing or rejected, `role` is null and `problem` is the reason. An error: the token could not be checked. */
export type Client = KnownClient | (Identity & { readonly role: null; readonly problem: TokenProblem | GraphError });
export type KnownClient = Identity & { readonly role: ClientRole; readonly problem: null };

export interface Identity {
  /** Under this key its operations are counted: the digest, the subject or the person of its token, or its IP address if it has no valid one. */
  readonly name: string;
  /** The owner of its idempotency keys, who stays the same when a token is renewed. Null: unknown; all such clients share their keys. */
  readonly owner: string | null;
  /** Its identity in the rules of the schema: the subject of its JSON Web Token, the name of its fixed token, or the present name of the person who has signed in. Null: it has none, or must first confirm that name. */
  readonly subject: string | null;
  /** Only for people who have signed in. */
  readonly session?: Session;
  /** An operator acts as this person. */
  readonly isOfOperator?: true;
  /** The session of the operator who acts as this person. The token ends with it. */
  readonly operatorSession?: Session;
  /** When its token expires, in milliseconds of the wall clock; null: never. */
  readonly expiresAtMs: number | null;
}
