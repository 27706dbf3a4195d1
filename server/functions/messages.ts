/** What the leader and the thread of the functions (`function-thread.ts`) send each other. Each waits for the other one. */
import type { Properties } from '#server/graph/entity.ts';

/** An entity with the names of the schema. */
export interface SentEntity {
  readonly id: string;
  readonly type: string;
  readonly properties: Properties;
  readonly createdAt: number;
  readonly updatedAt: number;
  /** It is as it was before the command, and so are its associations. */
  readonly isBefore?: boolean;
}

export interface SentChange {
  readonly type: string;
  readonly now: SentEntity | null;
  readonly before: SentEntity | null;
  readonly isIncomplete: boolean;
}

/** What each function gets. */
interface Moment {
  readonly nowMs: number;
  /** The entity of the client. */
  readonly me: SentEntity | null;
}

export type FunctionCall = Moment &
  (
    | { readonly kind: 'call'; readonly name: string; readonly input: Properties }
    | { readonly kind: 'judge'; readonly changes: readonly SentChange[] }
  );

/** To the thread: a call, or the answer to what the function has asked for. */
export type ToFunction =
  | FunctionCall
  | { readonly kind: 'answer'; readonly value: unknown }
  /** The value must be loaded first. The function is called again. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'refused'; readonly code: string; readonly message: string };

interface Ends {
  readonly id: string;
  readonly association: string;
  readonly isBefore: boolean;
}

/** What a function asks for, until it ends. */
export type Question =
  | { readonly kind: 'entity'; readonly type: string; readonly id: string }
  | { readonly kind: 'unique'; readonly type: string; readonly property: string; readonly value: string }
  | (Ends & { readonly kind: 'ends'; readonly length: number })
  | (Ends & { readonly kind: 'count' })
  | (Ends & { readonly kind: 'edge'; readonly to: string })
  | { readonly kind: 'computed'; readonly id: string; readonly name: string; readonly isBefore: boolean }
  | { readonly kind: 'mutate'; readonly name: string; readonly input: Properties };

export interface Job {
  readonly function: string;
  readonly input: Properties[string];
  readonly atMs: number;
}

export type FromFunction =
  | Question
  | { readonly kind: 'log'; readonly text: string }
  | { readonly kind: 'done'; readonly ids: readonly string[]; readonly jobs: readonly Job[] }
  /** `code`: the function has refused. Null: it has a bug. */
  | { readonly kind: 'thrown'; readonly message: string; readonly stack: string; readonly code: string | null };

/** What the thread has found in the file of the functions. */
export interface LoadedFile {
  /** The functions that do not wait, and those that do. */
  readonly functions: readonly string[];
  readonly jobs: readonly string[];
  /** When jobs are due, as in a crontab, by their names. */
  readonly schedule: Readonly<Record<string, string>>;
  /** Why it cannot be loaded. `place`: file and line, as far as known. */
  readonly error: { readonly place: string | null; readonly message: string } | null;
}
