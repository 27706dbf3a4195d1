import { hash } from 'node:crypto';
import { GraphQLError, Kind, OperationTypeNode, print, type DocumentNode, type ExecutionResult } from 'graphql';
import { type StartedNode } from '#server/node/start-node.ts';
import { type Log } from '#server/observability/logger.ts';
import { endable } from '#server/client/endable.ts';
import { checkOptionNames, lostCondition } from '#server/client/mistakes.ts';
import { dataOf, type Answer, type Follow, type Operations } from '#server/client/operations.ts';
import { labelOfUpload, uploadOf, type FileUpload } from '#server/client/uploads.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { impossible } from '#consensus/core/assert.ts';
import type { OperationEngine } from '#server/gateway/execution/operation-engine.ts';
import type { RequestErrorResult } from '#server/gateway/execution/operation-executor.ts';
import type { OperationRequest } from '#server/gateway/execution/operation-plan.ts';
import { ResultStream, type Results } from '#server/gateway/result-stream.ts';
import { RequestIds } from '#server/gateway/http/request-ids.ts';
import { labelOf } from '#server/modules/files/file-limits.ts';
import type { FileLabel } from '#server/modules/files/stored-files.ts';
import type { FileUploads } from '#server/modules/files/file-uploads.ts';
import { askWhy } from './ask-why.ts';
import type {
  ChangeQuestion,
  Explanation,
  Graph,
  GraphResult,
  OperationOptions,
  FileOptions,
  PictureOptions,
  RightQuestion,
} from './start.ts';

interface EmbeddedGraphOptions {
  readonly node: StartedNode;
  readonly log: Log;
  readonly uploads: FileUploads;
  /** Aborted when the node cannot continue, with the error as its reason. */
  readonly failure: AbortSignal;
  /** Called once, when everything is closed. */
  readonly onStopped: () => void;
}

/**
 * Implements the functions that `start.ts` documents, without HTTP. Variables and results are copied as JSON, so a program sees what it would
 * see over HTTP, and cannot change what the caches of the node hold.
 */
export class EmbeddedGraph implements Graph {
  readonly closed: Promise<void>;
  readonly query: Answer;
  readonly mutate: Answer;
  readonly live: Follow;
  readonly #options: EmbeddedGraphOptions;
  readonly #engine: OperationEngine;
  readonly #requestIds: RequestIds;
  /** Operations that `stop` waits for. Each has its deadline. */
  readonly #running = new Set<Promise<unknown>>();
  #stopping: Promise<void> | null = null;

  constructor(options: EmbeddedGraphOptions) {
    this.#options = options;
    const { node, failure } = options;
    this.#engine = node.engine ?? impossible('a graph within another program has no threads');
    this.#requestIds = new RequestIds(node.service.nodeId);
    ({ query: this.query, mutate: this.mutate, live: this.live } = this.#operationsOf({}));
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.closed = promise;
    // Prevents an unhandled rejection in programs that do not use `closed`. Their next call reports the failure.
    promise.catch(() => undefined);
    this.#onClosed = () => (failure.aborted ? reject(failure.reason) : resolve());
    failure.addEventListener('abort', () => void this.stop(), { once: true });
  }

  readonly #onClosed: () => void;

  get url(): string {
    const { url } = this.#options.node;
    if (url !== null) return url;
    throw coded(
      'NO_PORT',
      'this graph has no URL, since start() opened no port for it: pass the option port (0: any free one)',
    );
  }

  as(subject: string | null): ReturnType<Graph['as']> {
    checkSubject({ subject });
    return {
      ...this.#operationsOf({ subject }),
      sendPicture: (file, options) => this.sendPicture(file, { ...options, subject }),
      sendFile: (file, options) => this.sendFile(file, { ...options, subject }),
    };
  }

  async why(question: RightQuestion | ChangeQuestion): Promise<Explanation> {
    checkOptionNames('why()', question, [
      'subject',
      'right',
      'id',
      'property',
      'type',
      'input',
      'association',
      'target',
    ]);
    const { subject } = await this.#engine.actingAs(checkSubject(question));
    return askWhy(this.query, { ...question, subject });
  }

  #operationsOf(who: Pick<OperationOptions, 'subject'>): Operations {
    const run = async (document: unknown, variables?: unknown, signal?: AbortSignal): Promise<never> =>
      dataOf(await this.execute(document, variables, { ...who, signal }));
    const follow = this.#follow.bind(this);
    return {
      query: run,
      mutate: run,
      live: (document: unknown, variables?: unknown, signal?: AbortSignal) =>
        endable((returned) => follow({ document, variables, isLive: true, options: { ...who, signal } }, returned)),
    };
  }

  sendPicture(file: Blob | ArrayBuffer | ArrayBufferView, options: PictureOptions = {}): Promise<string> {
    return this.#upload(file, options, () => null);
  }

  sendFile(file: Blob | ArrayBuffer | ArrayBufferView, options: FileOptions = {}): Promise<string> {
    return this.#upload(file, options, (upload) => {
      const { name, type } = labelOfUpload(upload, options);
      return labelOf(name, type);
    });
  }

  #upload(
    content: Blob | ArrayBuffer | ArrayBufferView,
    options: PictureOptions,
    label: (upload: FileUpload) => FileLabel | null,
  ): Promise<string> {
    return this.#run(async () => {
      checkOptionNames('an upload', options, ['subject', 'private', 'name', 'type', 'signal', 'onProgress']);
      const sent = uploadOf(content);
      const blob = 'size' in sent.content ? sent.content : new Blob([sent.content]);
      try {
        const { client, actor, role } = await this.#clientOf(options);
        if (role === 'read') throw new GraphError('FORBIDDEN', 'a visitor cannot upload');
        const sender = { client, payer: actor ? client : null, actor, isPrivate: options.private ?? false };
        const upload = { ...sender, requestId: this.#requestIds.next(), traceparent: null };
        return await this.#options.uploads.add(blob.stream().values(), {
          ...upload,
          bytes: sent.size,
          file: label(sent),
        });
      } catch (error) {
        if (!(error instanceof GraphError)) throw error;
        const { code, details, message } = error;
        return dataOf({ errors: [{ message, extensions: { ...details, code } }] });
      }
    });
  }

  async *#follow(operation: LocalOperation, returned: AbortSignal): AsyncGenerator<never, void, void> {
    const given = operation.options?.signal;
    const options = { ...operation.options, signal: given ? AbortSignal.any([given, returned]) : returned };
    const results: AsyncIterable<GraphResult> = await this.#run(() => this.#subscribe({ ...operation, options }));
    for await (const result of results) yield dataOf(result);
    given?.throwIfAborted();
  }

  execute(document: unknown, variables?: unknown, options?: OperationOptions): Promise<never> {
    return this.#run(() => this.#execute({ document, variables, options }));
  }

  subscribe(document: unknown, variables?: unknown, options?: OperationOptions): Promise<never> {
    return this.#run(() => this.#subscribe({ document, variables, options }));
  }

  /** Rejects only for a wrong option. */
  async #execute(operation: LocalOperation): Promise<AnyResult> {
    const request = await this.#prepare(operation);
    if ('errors' in request) return copyOf(request);
    if (request.operation.type === OperationTypeNode.SUBSCRIPTION)
      return copyOf({ errors: [badInput('this is a subscription: call subscribe() for it')] });
    return copyOf(await this.#engine.answer(request, 'one'));
  }

  /** Rejects only for a wrong option. If the subscription or the live query cannot start, its only result has the errors. */
  async #subscribe(operation: LocalOperation): Promise<AsyncIterableIterator<AnyResult>> {
    const request = await this.#prepare(operation);
    const result = 'errors' in request ? request : await this.#start(request);
    return copiesOf(Symbol.asyncIterator in result ? result : [result][Symbol.iterator]());
  }

  #start(request: OperationRequest): ReturnType<OperationEngine['answer']> {
    const { type, definition } = request.operation;
    const hasSeveralAnswers =
      type === OperationTypeNode.SUBSCRIPTION ||
      (type === OperationTypeNode.QUERY && request.isLive === true) ||
      (definition.directives?.some(({ name }) => name.value === 'live') ?? false);
    if (hasSeveralAnswers) return this.#engine.answer(request, 'stream');
    return { errors: [badInput(`this is a ${type}: call execute() for it`)] };
  }

  async #prepare({
    document,
    variables,
    options = {},
    isLive = false,
  }: LocalOperation): Promise<OperationRequest | RequestErrorResult> {
    checkOptionNames('an operation', options, ['subject', 'operationName', 'signal']);
    // Options in its place would be ignored, such as a subject.
    if (options.signal && !('aborted' in options.signal)) throw new TypeError('the signal must be an AbortSignal');
    try {
      const sent = {
        query: documentText(document),
        operationName: options.operationName,
        variables: asJson(variables ?? {}),
      };
      const lost = lostCondition(sent.query, variables ?? {});
      if (lost !== null) throw badInput(lost);
      return this.#engine.prepare(sent, {
        // Not needed here: the node's answers always include the mutations that it has acknowledged.
        atLeast: 0 as LogIndex,
        isLive,
        ownsData: true,
        ...(await this.#clientOf(options)),
        requestId: this.#requestIds.next(),
        signal: options.signal ?? new AbortController().signal,
      });
    } catch (error) {
      if (error instanceof GraphQLError) return { errors: [error] };
      if (error instanceof GraphError)
        return { errors: [new GraphQLError(error.message, { extensions: { code: error.code } })] };
      throw error;
    }
  }

  async #clientOf(options: OperationOptions): Promise<Pick<OperationRequest, 'client' | 'owner' | 'role' | 'actor'>> {
    const client = 'this program';
    if (!('subject' in options)) return { client, owner: client, role: 'operate' };
    const { actor, role, subject } = await this.#engine.actingAs(checkSubject(options));
    if (actor !== undefined) return { client: ownerOf(subject) ?? 'visitors', owner: ownerOf(subject), role, actor };
    throw badInput('the option subject needs a schema with rules: mark a property with @subject');
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** The caller's document says which type the answer has; nothing here can know it. */
  async #run(act: () => Promise<unknown>): Promise<never> {
    if (this.#stopping !== null) throw this.#stopped();
    const running = act();
    this.#running.add(running);
    try {
      return (await running) as never;
    } finally {
      this.#running.delete(running);
    }
  }

  #stopped(): Error {
    const { aborted, reason } = this.#options.failure;
    if (!aborted) return coded('STOPPED', 'this graph was stopped');
    const why = reason instanceof Error ? reason.message : String(reason);
    return coded('STOPPED', `this graph has stopped, since it could not go on: ${why}`, { cause: reason });
  }

  async #stop(): Promise<void> {
    const { log, node, onStopped } = this.#options;
    await Promise.allSettled(this.#running);
    try {
      await node.stop();
      log.info({}, 'stopped');
    } catch (error) {
      log.error({ err: error }, 'not everything could be closed in order');
    }
    onStopped();
    this.#onClosed();
  }
}

/** Without this check, a missing name would give the rights of an operator, or those of nobody. */
function checkSubject({ subject }: Pick<OperationOptions, 'subject'>): string | null {
  if (subject === null || (typeof subject === 'string' && subject !== '')) return subject;
  throw new TypeError('a subject is the name of a person, or null for a visitor');
}

function coded(code: string, message: string, options?: ErrorOptions): Error {
  return Object.assign(new Error(message, options), { code });
}

/** An operation as the program passes it, not checked yet. */
interface LocalOperation {
  readonly document: unknown;
  readonly variables: unknown;
  readonly options: OperationOptions | undefined;
  /** A query without `@live` is answered like one with it. */
  readonly isLive?: boolean;
}

type AnyResult = GraphResult<Readonly<Record<string, unknown>>>;

/** The results as copies. The first one is requested at once: a source starts at the first request, and would miss earlier commits. */
function copiesOf(source: Results | Iterator<ExecutionResult, unknown>): AsyncIterableIterator<AnyResult> {
  // A stream never rejects.
  let first: ReturnType<typeof source.next> | null = source.next();
  const next = async (): Promise<AnyResult | null> => {
    const asked = first ?? source.next();
    first = null;
    const { done, value } = await asked;
    return done === true ? null : copyOf(value);
  };
  return new ResultStream(new AbortController(), next, () => source.return?.());
}

const printed = oncePer((document: DocumentNode) => print(document));

/** Code generators write documents as syntax trees or as objects that hold a text. Throws GraphQLError. */
function documentText(document: unknown): string {
  if (isText(document)) return String(document);
  if (!isDocument(document)) throw badInput('the document must be a string or a parsed document');
  return printed(document);
}

/** A string, or an object of a class that extends String. */
function isText(value: unknown): boolean {
  return Object.prototype.toString.call(value) === '[object String]';
}

function isDocument(value: unknown): value is DocumentNode {
  return typeof value === 'object' && value !== null && 'kind' in value && value.kind === Kind.DOCUMENT;
}

/** Throws GraphQLError. */
function asJson(variables: unknown): Readonly<Record<string, unknown>> {
  try {
    const copy: unknown = JSON.parse(JSON.stringify(variables));
    if (typeof copy === 'object' && copy !== null && !Array.isArray(copy)) return copy as Record<string, unknown>;
  } catch (error) {
    throw badInput(
      `the variables cannot be written as JSON: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
  throw badInput('the variables must be an object');
}

/** The result as plain JSON. Its data needs no copy, since the request `ownsData`. */
function copyOf({ data, ...rest }: ExecutionResult): AnyResult {
  const copy = { ...(data !== undefined && { data }), ...JSON.parse(JSON.stringify(rest)) } as AnyResult;
  // This extension is only for the HTTP server, which takes its status code from it.
  for (const { extensions } of copy.errors ?? []) Reflect.deleteProperty(extensions, 'http');
  return copy;
}

/** Idempotency keys of different people must not be the same. */
function ownerOf(subject: string | null): string | null {
  return subject === null ? null : `subject ${hash('sha256', subject, 'base64url').slice(0, 32)}`;
}

function badInput(message: string): GraphQLError {
  return new GraphQLError(message, { extensions: { code: 'BAD_INPUT' } });
}
