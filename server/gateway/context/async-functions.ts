/** The async functions of an app, as a gateway calls them. `server/functions` runs them. All arguments and results can pass between threads. */
import { hash, randomUUID } from 'node:crypto';
import type { Properties } from '#server/graph/entity.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Caller } from './caller.ts';

/** A request or a response, with its whole body. */
interface HttpMessage {
  readonly headers: [name: string, value: string][];
  readonly body: Uint8Array<ArrayBuffer>;
}
export type SentRequest = HttpMessage & { readonly method: string; readonly url: string };
export type SentResponse = HttpMessage & { readonly status: number };

export interface FunctionRoute {
  readonly function: string;
  readonly method: string;
  /** With `*` at its end, it stands for all paths that begin like it. */
  readonly path: string;
  readonly visitors: boolean;
  /** Who may call it, as in `@access`. Null: the route does not say. */
  readonly call: readonly ('everybody' | 'signedIn')[] | null;
}

export interface AsyncCall {
  readonly function: string;
  /** The same in a retry. */
  readonly key: string;
  readonly caller: Caller;
}
export type FieldCall = AsyncCall & { readonly type: 'Query' | 'Mutation'; readonly input: Properties };
export type RouteCall = AsyncCall & { readonly request: SentRequest };

export interface MigrationStart {
  readonly name: string;
  /** Without it, a migration that is under way keeps its length. */
  readonly pageLength?: number | null;
  readonly again: boolean;
  /** The same in a retry. */
  readonly key: string;
}

/** As `schema/functions/migrations.graphql` declares it. */
export interface MigrationProgress {
  readonly done: number;
  readonly total: number;
  readonly isComplete: boolean;
  readonly failures: number;
  readonly error: string | null;
}

/** All reject with GraphError. */
export interface AsyncFunctions {
  /** `index`: the latest commit that the function has made or seen. */
  readonly callField: (call: FieldCall) => Promise<{ readonly json: string; readonly index: LogIndex }>;
  readonly callRoute: (call: RouteCall) => Promise<SentResponse>;
  readonly startMigration: (start: MigrationStart) => Promise<MigrationProgress | null>;
  readonly migrationProgress: (name: string) => Promise<MigrationProgress | null>;
}

/** The key of a call. Only a retry has the same one: it has the same idempotency key, and all of `identity` is the same. */
export function callKey(idempotencyKey: string | null, identity: readonly unknown[]): string {
  return hash('sha256', JSON.stringify([idempotencyKey || randomUUID(), identity]), 'base64url').slice(0, 32);
}
