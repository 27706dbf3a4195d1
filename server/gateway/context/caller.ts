import type { ClientRole } from '#server/config/config.ts';
import type { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Actor } from '../rules/actors.ts';
import type { LiveRun } from './call-reads.ts';

/** The client for whom an async function runs. The operations of the function are executed as if this client had sent them. */
export interface Caller {
  /** Under this key its calls are counted. */
  readonly client: string;
  /** The caller's role. Null if it has no valid token, and may execute nothing. */
  readonly role: ClientRole | null;
  readonly owner: string | null;
  readonly subject: string | null;
  readonly session: Session | undefined;
  readonly actor: Actor | undefined;
  /** Its token is checked again after each wait. Null: it is the program that embeds the graph. */
  readonly sent: SentToken | null;
  /** The id of its entity. */
  readonly me: string | null;
  /** The commit that its reads must include. */
  readonly atLeast: LogIndex;
  readonly address: string;
  readonly requestId: string;
  /** The run of a live query that has made the call. */
  readonly liveRun?: LiveRun | undefined;
}

export interface SentToken {
  /** The token of the request. Undefined if the request had none. */
  readonly token: string | undefined;
}

export interface CallerCheck {
  /** Why a caller no longer has the rights with which its call began. Null: it still has them. Never rejects. */
  refusalOf(caller: Caller): Promise<GraphError | null>;
}
