/**
 * What the leader and the thread of the functions (`function-thread.ts`) send each other. Each waits for the other one. The thread bounds
 * the size of all that it sends, because the leader answers nobody while it reads a message.
 */
import type { FunctionRoute } from '#server/gateway/context/async-functions.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { ErrorCode, RefusalDetails } from '#server/graph/errors.ts';
import type { TextReference } from '#server/graph/long-texts.ts';

/** An entity with the names of the schema. */
export interface SentEntity {
  readonly id: string;
  readonly type: string;
  readonly properties: Properties;
  readonly createdAt: number;
  readonly updatedAt: number;
  /** It is as it was before the command, or at the last run of its trigger, and so are its associations. */
  readonly isBefore?: boolean;
  /** With `isBefore`: it stands in for a deleted entity. The ends of its associations that remain are as they are now. */
  readonly isDeleted?: true;
  /** The properties that the caller may not read; `all`: it may not read the entity. Absent: no rules apply. */
  readonly hidden?: readonly string[] | 'all';
}

export interface SentChange {
  readonly type: string;
  readonly now: SentEntity | null;
  readonly before: SentEntity | null;
  readonly isIncomplete: boolean;
  readonly repeats: number;
  /** The trigger has failed for an entity that the commit deletes, and runs again (`deleted-entities.ts`). */
  readonly toleratesDeleted: boolean;
}

/** What each function gets. */
export interface Moment {
  readonly nowMs: number;
  /** The entity of the client. */
  readonly me: SentEntity | null;
  /** The same under the rules. Absent: the function has all rights. */
  readonly visibleMe?: SentEntity | null;
}

export type FunctionCall = Moment &
  (
    | { readonly kind: 'call'; readonly name: string; readonly input: Properties }
    | { readonly kind: 'trigger'; readonly changes: readonly SentChange[] }
  );

export type Answer =
  | { readonly kind: 'answer'; readonly value: AnswerValue }
  /** The run does not count, usually because a value must be loaded first. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'refused'; readonly code: ErrorCode; readonly message: string; readonly details: RefusalDetails };

/** The answer to a read that the function is likely to make (`read-ahead.ts`). As JSON, so that two answers share no object. */
export type EarlyAnswer = readonly [requestText: string, json: string];

/** `to`: the number of the request. `early`: for the next reads, in their order. `stop`: the run is out of time. */
export type ToFunction =
  | { readonly call: FunctionCall; readonly early: readonly EarlyAnswer[] }
  | { readonly answer: Answer; readonly to: number; readonly early: readonly EarlyAnswer[] }
  | { readonly stop: true };

export interface ListName extends Pick<SentEntity, 'isDeleted'> {
  readonly id: string;
  readonly association: string;
  readonly isBefore: boolean;
  /** Its conditions and orders, if it has any. */
  readonly given?: GivenSelection;
}

/** What a function has given to `where`, and to `orderBy` and `thenBy`, each as JSON. The field of the list has the types of these inputs. */
export interface GivenSelection {
  readonly type: string;
  readonly field: string;
  readonly where: readonly string[];
  readonly orders: readonly string[];
}

/** Whose right is asked for. Absent: the caller's. Null: a visitor's. */
export interface OfPerson {
  readonly person?: string | null;
}

type Tolerance = Partial<Pick<SentChange, 'toleratesDeleted'>>;

/** What a function asks for, until it ends. */
export type GraphRequest =
  | (Tolerance & { readonly kind: 'entity'; readonly type: string; readonly id: string })
  | { readonly kind: 'unique'; readonly type: string; readonly property: string; readonly value: string }
  /** `values`: the parts of a unique combination, as JSON. */
  | { readonly kind: 'combination'; readonly type: string; readonly values: string }
  | (OfPerson & { readonly kind: 'right'; readonly right: string; readonly id: string })
  /** Whether the rules would allow a `mutate`. */
  | (OfPerson & { readonly kind: 'trial'; readonly name: string; readonly input: string })
  /** One page of the next `length` ends, after `offset` entries of the list. */
  | (ListName & { readonly kind: 'ends'; readonly length: number; readonly offset: number })
  | (ListName & { readonly kind: 'count' })
  | (ListName & { readonly kind: 'edge'; readonly to: string })
  | { readonly kind: 'computed'; readonly id: string; readonly name: string; readonly isBefore: boolean }
  | { readonly kind: 'text'; readonly reference: TextReference }
  | (JobChange & { readonly kind: 'job' })
  /** `input`: as JSON. */
  | (Tolerance & { readonly kind: 'mutate'; readonly name: string; readonly input: string });

export type Asked<Kind extends GraphRequest['kind']> = Extract<GraphRequest, { readonly kind: Kind }>;

export interface RequestWithRights {
  readonly request: GraphRequest;
  /** It comes from `graph.operator`, or from an object that this has returned. */
  readonly isOperator: boolean;
}

/** Requests with the same text have the same answer, until the graph changes. */
export function requestText({ request, isOperator }: RequestWithRights): string {
  return JSON.stringify([isOperator, ...Object.values(request)]);
}

export type AnswerValue = Answers[GraphRequest['kind']];

/** The answer to each kind of request. */
export interface Answers {
  readonly entity: SentEntity;
  readonly unique: SentEntity | null;
  readonly combination: SentEntity | null;
  readonly right: boolean;
  readonly trial: boolean;
  /** `next`: the offset of the next page; null: this is the last one. */
  readonly ends: { readonly entities: readonly SentEntity[]; readonly next: number | null };
  readonly count: number;
  readonly edge: Properties | null;
  readonly computed: Properties[string];
  readonly text: string;
  readonly job: null;
  readonly mutate: SentEntity | null;
}

export interface AskedJob {
  readonly function: string;
  /** As JSON. */
  readonly input: string;
  readonly at: string;
}

/** Deletes the job with this `name`, if there is one, and creates `job` under that name. Null: the job has no key, or is only cancelled. */
export interface JobChange {
  readonly name: string | null;
  readonly job: AskedJob | null;
}

/** A function has read a property that holds files. The leader does not answer this. */
export interface FileNote {
  readonly kind: 'file';
  readonly id: string;
  readonly name: string;
  readonly address: Properties[string];
}

export type FromFunction =
  | FileNote
  /** `used`: how many of the last early answers the function has used. */
  | (RequestWithRights & { readonly kind: 'request'; readonly number: number; readonly used: number })
  | { readonly kind: 'log'; readonly text: string }
  /** `result`: the ids of entities, or any other value as JSON. `writer`: the position of the change whose trigger has written. Later ones have not run. */
  | {
      readonly kind: 'done';
      readonly result: readonly string[] | string;
      readonly jobs: readonly AskedJob[];
      readonly writer?: number;
    }
  /** `code`: the function has refused. Null: it has a bug. */
  | {
      readonly kind: 'thrown';
      readonly message: string;
      readonly stack: string;
      readonly code: ErrorCode | null;
      readonly details?: RefusalDetails;
      /** The type whose trigger has thrown it. Null: the function of a mutation has. */
      readonly trigger: string | null;
    };

export interface NamedChanges {
  readonly create: boolean;
  /** A list has the names of fields. */
  readonly update: boolean | readonly string[];
  readonly delete: boolean;
}

/** One version of the functions. */
export interface FunctionsCode {
  readonly file: string;
  /** The nearest folder with a `package.json`, or else that of the file. */
  readonly packageFolder: string;
  /** The texts of that file and of those that it imports by relative paths, by their absolute paths. */
  readonly texts: Readonly<Record<string, string>>;
}

/** What the thread has found in the file of the functions. */
export interface LoadedFile {
  /** The functions that do not wait, and those that do. */
  readonly functions: readonly string[];
  readonly jobs: readonly string[];
  /** The functions that are only members of the default export. Nothing calls them. */
  readonly unexported: readonly string[];
  /** When jobs are due, as in a crontab, by their names. */
  readonly schedule: Readonly<Record<string, string>>;
  readonly routes: readonly FunctionRoute[];
  /** The entity type of each data migration. */
  readonly migrations: ReadonlyMap<string, string>;
  /** The changes that triggers have named, by the names of their types. */
  readonly triggers: ReadonlyMap<string, NamedChanges>;
  /** Why it cannot be loaded. `location`: file and line, as far as known. */
  readonly error: { readonly location: string | null; readonly message: string } | null;
}
