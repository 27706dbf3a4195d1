/** The `client` of an async function, in the process that runs it. */
import { hash } from 'node:crypto';
import { print } from '@0no-co/graphql.web';
import { lostCondition } from '#server/client/mistakes.ts';
import type { Properties } from '#server/graph/entity.ts';
import { refusalDetails, type RefusalDetails } from '#server/graph/errors.ts';
import { keyBytesMax } from '#server/graph/limits.ts';
import { askedCancel, askedLater, type LaterArguments } from './asked-jobs.ts';
import type { Exports } from './import-code.ts';
import type { FunctionsCode, JobChange } from './messages.ts';
import { isOwnRefusal } from './own-errors.ts';

/** Longer than the URL of any file. */
const urlCharactersMax = 1_000;

export interface JobError {
  readonly message: string;
  readonly stack?: string;
  /** The code for the client. Absent if the error is a bug, and only for the log. */
  readonly code?: string;
  readonly details?: RefusalDetails;
  /** The operation does not fit the schema. The function gets the code, but its caller is not to blame. */
  readonly isBug?: boolean;
}

export interface SentByJob {
  readonly query: string;
  readonly variables: Properties;
  /** The key by which a retry takes effect once. If it is null, the node makes one. */
  readonly idempotencyKey: string | null;
  /** Default: it has the rights of an operator. */
  readonly isOfCaller?: boolean;
  /** It has the rights of a client whose token has this subject. Null: those of a visitor. */
  readonly subject?: string | null;
}

export type SendOperation = (
  operation: SentByJob,
) => Promise<{ readonly data: unknown; readonly error: JobError | null }>;

interface WantedPart {
  readonly url: string;
  /** The position of its first byte. */
  readonly start: number;
}

/** `type` and `size` are those of the whole file. `bytes` is empty only at its end. */
interface FilePart {
  readonly type: string;
  readonly size: number;
  readonly bytes: Uint8Array;
}

/** Rejects with GraphError. `client`: the one that has asked for the job. */
export type ReadFilePart = (part: WantedPart, client: string) => Promise<FilePart>;

export type Answered<Value> = { readonly value: Value } | { readonly error: JobError };

/** What only a job may call at its leader. `key`: that of its run. */
export interface JobCalls {
  changeJob(
    key: string,
    sent: { readonly change: JobChange; readonly idempotencyKey: string },
  ): Promise<Answered<null>>;
  readFile(key: string, part: WantedPart): Promise<Answered<FilePart>>;
}

/** The first error of an operation. If the function lets it pass, its caller gets it, unless it is a bug. */
class OperationFailed extends Error {
  readonly code: string | undefined;
  readonly isBug: boolean;
  readonly #data: unknown;

  constructor({ code, details, isBug = false, message }: JobError, data: unknown) {
    super(message);
    this.code = code;
    this.isBug = isBug;
    this.#data = data;
    Object.assign(this, details);
  }

  /** The rest of the answer. It is a getter, so that logging the error does not log the data. */
  get data(): unknown {
    return this.#data;
  }
}

/**
 * Makes idempotency keys that are the same in each attempt, as `key` is. Another attempt may do other things, or in
 * another order. The nth call with the same identity gets the same key. Stored jobs depend on this form.
 */
function keysWith(key: string): (identity: readonly unknown[]) => string {
  const counts = new Map<string, number>();
  return (identity) => {
    const digest = hash('sha256', JSON.stringify(identity), 'base64url').slice(0, 22);
    const count = (counts.get(digest) ?? 0) + 1;
    counts.set(digest, count);
    return `${key}-${digest}-${count}`;
  };
}

/** Makes a client with the rights of an operator. `key`: the same in each attempt. So is the idempotency key of each mutation. */
export function operatorClient(key: string, send: SendOperation) {
  // All people share the counts, so that a second call of `as` for one of them does not repeat a key.
  const keyOf = keysWith(key);
  const as = (subject: unknown) => {
    // Without this check, an undefined name would leave the rights of an operator.
    if (subject !== null && (typeof subject !== 'string' || subject === '' || Buffer.byteLength(subject) > keyBytesMax))
      throw new TypeError('as() takes the name with which a person signs in, or null for a visitor');
    return operationsWith(
      (identity) => keyOf([...identity, subject]),
      (operation) => send({ ...operation, subject }),
    );
  };
  return { key, ...operationsWith(keyOf, send), as };
}

/** Makes the operations that have the rights of the caller. */
export function callerOperations(key: string, send: SendOperation) {
  return operationsWith(keysWith(`${key}-caller`), (operation) => send({ ...operation, isOfCaller: true }));
}

/** The three members differ only in their types. */
function operationsWith(keyOf: ReturnType<typeof keysWith>, send: SendOperation) {
  const execute = async (document: unknown, variables: object = {}, more?: unknown): Promise<unknown> => {
    // Options such as a subject would be ignored, and leave the rights of an operator.
    if (more !== undefined && !(more instanceof AbortSignal))
      throw new TypeError('an operation takes no options: act as a person with as(name)');
    const query = isSyntaxTree(document) ? print(document) : String(document);
    const idempotencyKey = keyOf([query, variables]);
    const json = JSON.parse(JSON.stringify(variables)) as Properties;
    const message = lostCondition(query, variables);
    if (message !== null) throw new OperationFailed({ code: 'BAD_INPUT', message, isBug: true }, null);
    const { data, error } = await send({ query, variables: json, idempotencyKey });
    if (error === null) return data;
    throw new OperationFailed(error, data);
  };
  return { query: execute, mutate: execute, execute };
}

/** Makes the members of `client` that only jobs have. `app`: the exports of the file. */
export function jobMembers(key: string, app: Exports, leader: JobCalls) {
  const keyOf = keysWith(key);
  const send = async (change: JobChange): Promise<void> => {
    const { job, name } = change;
    const idempotencyKey = keyOf([name, job?.function, job?.input]);
    valueOf(await leader.changeJob(key, { change, idempotencyKey }));
  };
  // A job reads one part at a time, however many files it opens. That bounds the memory of the leader.
  let last: Promise<unknown> = Promise.resolve();
  const read = async (part: WantedPart): Promise<FilePart> => {
    const answer = last.then(() => leader.readFile(key, part));
    last = Promise.allSettled([answer]).then(() => undefined);
    return valueOf(await answer);
  };
  return {
    later: async (...given: LaterArguments) => send(askedLater(app, given, Date.now())),
    cancel: async (job: unknown, jobKey: unknown) => send(askedCancel(app, job, jobKey)),
    readFile: (url: unknown) => responseOf(typeof url === 'string' ? url.slice(0, urlCharactersMax) : '', read),
  };
}

/** Its body asks for the next part when the job has taken the one before. */
async function responseOf(url: string, read: (part: WantedPart) => Promise<FilePart>): Promise<Response> {
  const { bytes: first, size, type } = await read({ url, start: 0 });
  let start = first.length;
  const source: UnderlyingDefaultSource<Uint8Array> = {
    start: (body) => body.enqueue(first),
    pull: async (body) => {
      if (start >= size) return body.close();
      const part = await read({ url, start });
      // The copy of a picture may have been made again.
      if (part.size !== size)
        throw new OperationFailed({ code: 'PICTURES_UNAVAILABLE', message: 'the file has changed: try again' }, null);
      start += part.bytes.length;
      body.enqueue(part.bytes);
    },
  };
  const headers = { 'content-type': type, 'content-length': String(size) };
  return new Response(new ReadableStream(source, { highWaterMark: 0 }), { headers });
}

function valueOf<Value>(answer: Answered<Value>): Value {
  if ('error' in answer) throw new OperationFailed(answer.error, null);
  return answer.value;
}

function isSyntaxTree(document: unknown): document is Parameters<typeof print>[0] {
  return typeof document === 'object' && document !== null && 'kind' in document && document.kind === 'Document';
}

/** What the caller learns of a thrown error. Authors refuse with a plain Error. One with a `code` is meant for a program, and is none. */
export function refusalIn(error: Error & RefusalDetails, app: FunctionsCode): Pick<JobError, 'code' | 'details'> {
  const isPlain = isOwnRefusal(error, app) && !('code' in error);
  const code = error instanceof OperationFailed ? !error.isBug && error.code : isPlain && 'REFUSED';
  return typeof code === 'string' ? { code, details: refusalDetails(error) } : {};
}
