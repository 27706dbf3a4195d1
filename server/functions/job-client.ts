/** The `client` of an async function, in the process that runs it. */
import { hash } from 'node:crypto';
import { print } from '@0no-co/graphql.web';
import type { Properties } from '#server/graph/entity.ts';
import { refusalDetails, type RefusalDetails } from '#server/graph/errors.ts';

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
}

export type SendOperation = (
  operation: SentByJob,
) => Promise<{ readonly data: unknown; readonly error: JobError | null }>;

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

/** Makes `client.execute`. `key`: the same in each attempt. So is the idempotency key of each mutation. */
export function executeWith(key: string, send: SendOperation) {
  const counts = new Map<string, number>();
  return async (document: unknown, variables: object = {}): Promise<unknown> => {
    const query = isSyntaxTree(document) ? print(document) : String(document);
    // Another attempt may do other things, or in another order. The same mutation gets the same key. Stored jobs depend on this form.
    const digest = hash('sha256', JSON.stringify([query, variables]), 'base64url').slice(0, 22);
    const count = (counts.get(digest) ?? 0) + 1;
    counts.set(digest, count);
    const json = JSON.parse(JSON.stringify(variables)) as Properties;
    const { data, error } = await send({ query, variables: json, idempotencyKey: `${key}-${digest}-${count}` });
    if (error === null) return data;
    throw new OperationFailed(error, data);
  };
}

function isSyntaxTree(document: unknown): document is Parameters<typeof print>[0] {
  return typeof document === 'object' && document !== null && 'kind' in document && document.kind === 'Document';
}

/** What the caller learns of a thrown error. Authors refuse with a plain Error. Those of Node, such as ECONNREFUSED, are plain too, but have a code. */
export function refusalIn(error: Error & RefusalDetails): Pick<JobError, 'code' | 'details'> {
  const isPlain = Object.getPrototypeOf(error) === Error.prototype && !('code' in error);
  const code = error instanceof OperationFailed ? !error.isBug && error.code : isPlain && 'REFUSED';
  return typeof code === 'string' ? { code, details: refusalDetails(error) } : {};
}
