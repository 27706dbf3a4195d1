import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionResult, GraphQLError, GraphQLSchema } from 'graphql';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { DocumentCache } from '../documents/document-cache.ts';
import { ResponseCache } from '../execution/response-cache.ts';
import { BotControl } from '#server/modules/bot/bot-control.ts';
import { CompiledDocument } from '../documents/compiled-document.ts';
import { answerInParts, type IncrementalResult } from '../execution/deferral.ts';
import { executableSchema } from '../execution/executable-schema.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { OperationExecutor } from '../execution/operation-executor.ts';
import type { OperationRequest } from '../execution/operation-plan.ts';
import type { ResultStream } from '../result-stream.ts';
import type { GatewayCounters } from '../gateway-options.ts';
import { Actors } from '../rules/actors.ts';
import { MemoryNode } from './memory-node.ts';
import { MemoryBudget } from '../memory/memory-budget.ts';

const builtIn = readNodeSchema();
export const { declarations } = builtIn;
/** High enough for a test to exceed the limit on look-ups. */
const costMax = 1e12;
export const schema = executableSchema(builtIn);

/** The built-in schema, with the types in a text added. */
export function schemaWith(types: string): ServedSchema {
  const folder = testFolder();
  writeFileSync(join(folder, 'types.graphql'), types);
  const read = readNodeSchema({ path: folder, workingFolder: folder });
  return { schema: executableSchema(read), declarations: read.declarations };
}

export interface ServedSchema {
  readonly schema: GraphQLSchema;
  readonly declarations: Declarations;
}

/** Counts nothing. */
export const noCounters: GatewayCounters = {
  operation: () => {},
  error: () => {},
  runs: () => {},
  subscriptionOpened: () => {},
  subscriptionClosed: () => {},
  liveQueryPolled: () => {},
  exposeResponseCache: () => {},
  exposeMemoryBudget: () => {},
  exposeDocuments: () => {},
};

/** A log that records its messages. */
export function recordingLog(): Log & {
  readonly lines: { readonly level: string; readonly details: object; readonly message: string }[];
} {
  const lines: { readonly level: string; readonly details: object; readonly message: string }[] = [];
  const at = (level: string) => (details: object, message: string) => void lines.push({ level, details, message });
  return { lines, debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}

/** Tests make thousands of gateways, which would validate the same documents again. */
const documentCaches = new WeakMap<GraphQLSchema, DocumentCache>();

/** Executes operations without HTTP, over a node in memory. */
export class TestGateway {
  readonly node: MemoryNode;
  readonly log = recordingLog();
  readonly botControl = new BotControl();
  readonly responseCache = new ResponseCache(2 ** 20);
  /** The signal of the one connection that all subscriptions share. */
  readonly connection = new AbortController().signal;
  /** The subject of the token with which operations are sent; null: it has none. Undefined: that of an operator. */
  subject: string | null | undefined;
  /** Whether answers are made as for HTTP, from cached parts. */
  asText = false;
  readonly #actors: Actors;
  readonly #documents: DocumentCache;
  readonly #executor: OperationExecutor;

  /** `node`: one that already has a graph, perhaps with another schema. */
  constructor(served: ServedSchema = { schema, declarations }, node = new MemoryNode(served.declarations)) {
    this.#actors = new Actors(served.declarations);
    this.node = node;
    this.#documents = documentCaches.get(served.schema) ?? new DocumentCache({ schema: served.schema, depthMax: 16 });
    documentCaches.set(served.schema, this.#documents);
    this.#executor = new OperationExecutor({
      budget: new MemoryBudget(Infinity),
      ...served,
      service: this.node,
      moduleServices: [this.botControl],
      costMax,
      log: this.log,
      counters: noCounters,
      responseCache: this.responseCache,
    });
  }

  /** The result as the executor returns it: without a promise if nothing is missing. */
  execute(
    query: string,
    variableValues: Readonly<Record<string, unknown>> = {},
    atLeast = 0,
  ): MaybePromise<ExecutionResult> {
    const request = this.#request(query, variableValues, atLeast);
    return 'errors' in request ? request : this.#executor.execute(request);
  }

  /** The answer for a client that accepts parts; null if there is only one part. */
  inParts(
    query: string,
    variableValues: Readonly<Record<string, unknown>> = {},
  ): AsyncGenerator<IncrementalResult, void, void> | null {
    const request = this.#request(query, variableValues, 0);
    if ('errors' in request) throw new AggregateError(request.errors, request.errors.map(String).join('\n'));
    return answerInParts(request, (part) => this.#executor.execute(part));
  }

  #request(
    query: string,
    variableValues: Readonly<Record<string, unknown>>,
    atLeast: number,
  ): OperationRequest | { readonly errors: readonly GraphQLError[] } {
    const document = this.#documents.compile(query);
    if (!(document instanceof CompiledDocument)) return { errors: document };
    return {
      operation: document.operation(null),
      variableValues,
      atLeast: atLeast as LogIndex,
      asText: this.asText,
      client: 'tester',
      ...this.#client(),
      requestId: 'r1',
      signal: new AbortController().signal,
    };
  }

  #client(): Pick<OperationRequest, 'role' | 'actor'> {
    const { subject } = this;
    if (subject === undefined) return { role: 'operate' };
    return { role: 'write', actor: this.#actors.of({ role: 'write', subject }) };
  }

  /** The data of an operation that must not fail. */
  async data(
    query: string,
    variableValues: Readonly<Record<string, unknown>> = {},
  ): Promise<Readonly<Record<string, Data>>> {
    const result = await this.execute(query, variableValues);
    if (result.errors !== undefined) throw new AggregateError(result.errors, result.errors.map(String).join('\n'));
    return JSON.parse(JSON.stringify(result.data)) as Readonly<Record<string, Data>>;
  }

  /** The codes and paths of its errors. */
  async errors(query: string, variableValues: Readonly<Record<string, unknown>> = {}): Promise<readonly string[]> {
    const result = await this.execute(query, variableValues);
    return (result.errors ?? []).map((error) =>
      `${String(error.extensions['code'])} ${error.path?.join('.') ?? ''}`.trim(),
    );
  }

  async subscribe(
    query: string,
    variableValues: Readonly<Record<string, unknown>> = {},
  ): Promise<ResultStream<ExecutionResult>> {
    const { connection: signal } = this;
    const request = this.#request(query, variableValues, 0);
    if ('errors' in request) throw new AggregateError(request.errors, String(request.errors));
    const stream = await this.#executor.subscribe({ ...request, signal });
    if ('errors' in stream) throw new AggregateError(stream.errors, String(stream.errors));
    return stream;
  }

  async user(handle: string, more: Readonly<Record<string, unknown>> = {}): Promise<string> {
    const query = 'mutation($input: CreateUserInput!) { createUser(input: $input) { user { id } } }';
    return textAt(await this.data(query, { input: { handle, name: handle, ...more } }), 'createUser', 'user', 'id');
  }

  async status(author: string, text: string): Promise<string> {
    const query = 'mutation($input: PostStatusInput!) { postStatus(input: $input) { status { id } } }';
    return textAt(await this.data(query, { input: { author, text } }), 'postStatus', 'status', 'id');
  }

  async befriend(user: string, friend: string): Promise<void> {
    await this.data('mutation($input: FriendshipInput!) { befriend(input: $input) { changed } }', {
      input: { user, friend },
    });
  }

  async like(user: string, status: string): Promise<void> {
    await this.data('mutation($input: LikeInput!) { likeStatus(input: $input) { changed } }', {
      input: { user, status },
    });
  }
}

/** A value in a response. */
export type Data = string | number | boolean | null | readonly Data[] | { readonly [name: string]: Data };

/** The value at a path of a response. If there is none, the error names the path. */
export function at(data: Data | undefined, ...path: readonly (string | number)[]): Data {
  let value: Data | undefined = data;
  for (const step of path) {
    value =
      typeof value === 'object' && value !== null
        ? (value as { readonly [name: string | number]: Data })[step]
        : undefined;
  }
  if (value === undefined) throw new Error(`there is nothing at ${path.join('.')} of ${JSON.stringify(data)}`);
  return value;
}

export function textAt(data: Data | undefined, ...path: readonly (string | number)[]): string {
  const found = at(data, ...path);
  if (typeof found !== 'string') throw new Error(`there is no text at ${path.join('.')}`);
  return found;
}
