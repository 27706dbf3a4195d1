import { OperationTypeNode, type ExecutionResult } from 'graphql';
import type { FairPool } from '#server/scheduling/fair-pool.ts';
import { cacheBaseOf, cacheParts, documentCacheBytesFor, inFlightBytesOfThread } from '#server/config/memory.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import type { Tracing } from '#server/observability/tracing.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { readPeopleNamed } from '../context/people-named.ts';
import { readAtOneIndex } from '../context/read-at-one-index.ts';
import { DocumentCache } from '../documents/document-cache.ts';
import { TrustedDocuments, type AskedDocument } from '../documents/trusted-documents.ts';
import type { GatewayOptions } from '../gateway-options.ts';
import type { KnownClient } from '../clients/client.ts';
import { asksForPlans } from '../http/request-options.ts';
import { openModules } from '../open-modules.ts';
import { Actors, isSameActor, type Actor } from '../rules/actors.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { newClientCounts } from '../clients/client-counts.ts';
import { OpenLimit } from '../clients/open-limit.ts';
import { CompiledDocument } from '../documents/compiled-document.ts';
import { ResponseCache, type ResponseCacheKey } from './response-cache.ts';
import { ResultStream, takenWith, type Results } from '../result-stream.ts';
import { callTurnsOf, liveOptionsOf, liveStream } from './live-queries.ts';
import { badRequest, requestError } from '../client-errors.ts';
import { answerInParts } from './deferral.ts';
import { executableSchema } from './executable-schema.ts';
import { OperationExecutor, type RequestErrorResult, type ResponseText } from './operation-executor.ts';
import { planOperation, type OperationRequest } from './operation-plan.ts';
import type { ResponseReport } from '#schema/response-report.ts';
import { estimatedBytes } from '../memory/estimates.ts';
import { MemoryBudget } from '../memory/memory-budget.ts';
import { evicted } from '../memory/memory-errors.ts';
import { reportShortages } from '../memory/shortages.ts';

/** An operation as a client has sent it, with the members of GraphQL over HTTP. None of this has been checked. */
export interface SentOperation extends AskedDocument {
  readonly operationName?: unknown;
  readonly variables?: unknown;
}

/** Who has sent an operation, and what else came with it. */
export type RequestOrigin = Omit<OperationRequest, 'operation' | 'variableValues' | 'wantsPlans'>;

type Takes = 'one' | 'parts' | 'stream';

type EngineOptions = Pick<
  GatewayOptions,
  | 'service'
  | 'typeDefs'
  | 'declarations'
  | 'modules'
  | 'config'
  | 'log'
  | 'counters'
  | 'tracing'
  | 'thread'
  | 'asyncFunctions'
  | 'onFull'
>;

/** How often the response cache adapts to the memory that the graph leaves. */
const resizeEveryMs = 1_000;

/** Executes the operations of all protocols. */
export class OperationEngine {
  readonly budget: MemoryBudget;
  readonly #options: EngineOptions;
  readonly #documents: DocumentCache;
  readonly #trusted: TrustedDocuments;
  readonly #executor: OperationExecutor;
  readonly #responseCache: ResponseCache;
  readonly #resizing: NodeJS.Timeout;
  readonly #actors: Actors;
  readonly #streams = new Set<ResultStream<ExecutionResult>>();
  readonly #liveHolders = new Map<ResponseCacheKey, number>();
  readonly #liveWithCalls = new Set<{ runAgain(): void }>();
  readonly #callTurns: FairPool;
  readonly #subscribed: OpenLimit;
  /** How many gateways share the limits of the node. */
  #threads: number;
  #clusterId: string | null = null;

  /** Throws SchemaError if a field of the schema has no resolver, or if a trusted document does not fit the schema. */
  constructor(options: EngineOptions, moduleServices = openModules(options)) {
    const { service, typeDefs, declarations, modules, config, log, counters, thread } = options;
    const { limits, timings, trustedDocuments } = config;
    this.#options = options;
    this.#actors = new Actors(declarations);
    const schema = executableSchema({
      typeDefs,
      declarations,
      modules,
      functions: config.schema.functions !== undefined,
    });
    this.#threads = thread?.count ?? 1;
    const inFlightBytes = inFlightBytesOfThread(limits.inFlightBytesMax, this.#threads);
    const bytesMax = documentCacheBytesFor(inFlightBytes);
    this.#documents = new DocumentCache({ schema, depthMax: limits.queryDepthMax, bytesMax });
    this.#checkDocuments(trustedDocuments?.texts ?? new Map());
    this.#trusted = new TrustedDocuments(trustedDocuments);
    this.#subscribed = new OpenLimit({
      max: limits.subscriptionsPerClientMax,
      counts: thread?.clients ?? newClientCounts(),
      kind: 'subscriptions',
      row: thread?.position ?? 0,
    });
    this.#callTurns = callTurnsOf(() => this.#threads);
    this.budget = new MemoryBudget(inFlightBytes, reportShortages(log, options.onFull));
    counters.exposeMemoryBudget(() => this.budget.stats());
    counters.exposeDocuments(() => ({ bytes: this.#documents.bytes + this.#trusted.bytes }));
    const { answers } = cacheParts(cacheBaseOf(limits));
    this.#responseCache = new ResponseCache(limits.responseCache === 0 ? 0 : answers.max);
    const resize = (): void => this.#responseCache.resize(answers.min + service.freeCacheBytes());
    this.#resizing = setInterval(resize, resizeEveryMs).unref();
    counters.exposeResponseCache(() => this.#responseCache.stats());
    this.#executor = new OperationExecutor({
      service,
      declarations,
      moduleServices,
      asyncFunctions: options.asyncFunctions,
      slowOperationMs: timings.slowOperationMs,
      costMax: limits.operationCostMax,
      log,
      counters,
      responseCache: this.#responseCache,
      budget: this.budget,
    });
  }

  /** The node has only so many gateways left, so each gets a larger share of its limits. */
  shareWith(threads: number): void {
    this.#threads = threads;
    this.budget.raise(inFlightBytesOfThread(this.#options.config.limits.inFlightBytesMax, threads));
  }

  /** The client, as the rules of the schema see it. Undefined: no rules bind the client. */
  actorOf(client: Pick<KnownClient, 'role' | 'subject' | 'session'>): Actor | undefined {
    return this.#actors.of(client);
  }

  /**
   * The client as whom an operator acts. `name`: as the person would sign in, so in any case where accounts ignore that. Null: a
   * visitor. Rejects with GraphError.
   */
  async actingAs(name: string | null, atLeast = 0 as LogIndex) {
    const { config, declarations, service } = this.#options;
    const property = declarations.rules?.subject;
    let subject = name;
    if (name !== null && property && (property.isEmail || config.schema.accounts)) {
      const read = await service.openRead({ consistency: 'SESSION', atLeast });
      const [person = null] = await readAtOneIndex(read, (reader) => readPeopleNamed(reader, name, property));
      subject = nameOfPerson(person, property) ?? name;
    }
    const role = name === null && property ? 'read' : 'write';
    return { role, subject, actor: this.actorOf({ role, subject }) } as const;
  }

  /**
   * Whether a client may keep its subscriptions after its role has changed. Every role may subscribe, but not with every document, and
   * rules bind all clients except operators. Only these get plans. A function is called with the role of its request.
   */
  mayKeep(
    subscriptions: ReadonlySet<OperationRequest>,
    client: Pick<KnownClient, 'role' | 'subject' | 'session' | 'isOfOperator'>,
  ): boolean {
    const actor = this.actorOf(client);
    return [...subscriptions].every(
      (request) =>
        isSameActor(request.actor, actor) &&
        (request.operation.asyncFields.size === 0 || request.role === client.role) &&
        (request.wantsPlans !== true || maySeePlans(client)) &&
        this.#trusted.mayRun(request.operation.document.text, client.role),
    );
  }

  /** Finds and checks the document that a client has sent, and selects the operation. Every route of every protocol begins here. */
  prepare(sent: SentOperation, from: RequestOrigin): OperationRequest | RequestErrorResult {
    try {
      const { operationName, variables } = checkedMembers(sent);
      const text = this.#trusted.textOf(sent, from.isOfFunction ? 'operate' : from.role);
      if (text === undefined) throw badRequest('the request has no document: send `query` or `documentId`');
      const document = this.#documents.compile(text);
      if (!(document instanceof CompiledDocument)) return this.refused(document);
      if (from.memory?.tryShare(document.memory) === false) throw from.memory.refusal();
      const request = { ...from, operation: document.operation(operationName), variableValues: variables };
      if (!asksForPlans(sent.extensions)) return request;
      // Nothing may be cached under the bytes of this request. An operator who views as the same person would get it, without plans.
      return maySeePlans(from) ? { ...request, wantsPlans: true } : { ...request, cacheKey: undefined };
    } catch (error) {
      return this.refused(error);
    }
  }

  /** The result of an operation that is not executed, with the errors as clients see them. `reason`: one or several errors. */
  refused(reason: unknown): RequestErrorResult {
    return this.#executor.refused(reason);
  }

  /** Answers a repeated request without parsing it. Null: it must be parsed and executed. `atLeast`: the header `instaface-at-least`. */
  cachedResponse(cacheKey: ResponseCacheKey, atLeast: LogIndex): ResponseText | null {
    // A trace contains the name of the operation, so the request must be parsed.
    return this.#options.tracing === null ? this.#executor.cachedResponse(cacheKey, atLeast) : null;
  }

  /**
   * Answers a prepared operation. Never rejects. `takes`: what the client can receive: one result, the parts of one (`@defer`), or also
   * results that come later (subscriptions and `@live`).
   */
  answer(request: OperationRequest, takes: 'one'): MaybePromise<ExecutionResult>;
  answer(request: OperationRequest, takes: Takes): MaybePromise<ExecutionResult | Results>;
  answer(request: OperationRequest, takes: Takes): MaybePromise<ExecutionResult | Results> {
    if (request.operation.type === OperationTypeNode.SUBSCRIPTION) {
      if (takes === 'stream') return this.#subscribe(request);
      const message = 'a subscription is answered over WebSocket, or over HTTP as text/event-stream';
      return this.refused(requestError('BAD_INPUT', message, { status: 406 }));
    }
    const live = takes === 'stream' ? this.#live(request) : null;
    if (live !== null) return live;
    const parts = takes === 'one' ? null : answerInParts(request, (part) => this.#execute({ ...part, asText: false }));
    return parts ?? this.#execute(request);
  }

  #execute(request: OperationRequest): MaybePromise<ExecutionResult> {
    const { tracing } = this.#options;
    const result =
      tracing === null
        ? this.#executor.execute(request)
        : tracedOperation(tracing, request, (traced) => this.#executor.execute(traced));
    const { beforeResult, operation } = request;
    if (beforeResult === undefined || operation.type === OperationTypeNode.MUTATION) return result;
    return andThen(result, (made) => andThen(beforeResult(), () => made));
  }

  async #subscribe(request: OperationRequest): Promise<Results | RequestErrorResult> {
    const { client, subscriptions } = request;
    const refusal = this.#admitStream(request);
    if (refusal !== null) return refusal;
    const stream = await this.#executor.subscribe(request);
    if (stream instanceof ResultStream) return heldBack(this.#opened(stream, request), request);
    subscriptions?.delete(request);
    this.#subscribed.giveBack(client);
    return stream;
  }

  /** The stream of a live query. Null if the query is answered once. */
  #live(request: OperationRequest): ResultStream<ExecutionResult> | RequestErrorResult | null {
    const { service, config, counters } = this.#options;
    try {
      const live = liveOptionsOf(request);
      if (live === null) return null;
      planOperation(request, config.limits.operationCostMax);
      const refusal = this.#admitStream(request);
      if (refusal !== null) return refusal;
      const stream = liveStream({
        ...live,
        service,
        counters,
        holders: this.#liveHolders,
        callTurns: this.#callTurns,
        withCalls: this.#liveWithCalls,
        execute: (again) => this.#execute(again),
        request,
      });
      return this.#opened(stream, request);
    } catch (error) {
      return this.refused(error);
    }
  }

  #opened(stream: ResultStream<ExecutionResult>, request: OperationRequest): ResultStream<ExecutionResult> {
    const { client, subscriptions } = request;
    this.#streams.add(stream);
    request.memory?.belongsTo({ evict: () => stream.fail(this.refused(evicted)) });
    this.#options.counters.subscriptionOpened();
    stream.onEnd(() => {
      this.#options.counters.subscriptionClosed();
      this.#streams.delete(stream);
      subscriptions?.delete(request);
      this.#subscribed.giveBack(client);
    });
    return stream;
  }

  #checkDocuments(texts: ReadonlyMap<string, string>): void {
    for (const [id, text] of texts) {
      const compiled = this.#documents.compile(text);
      if (compiled instanceof CompiledDocument) continue;
      const [error] = compiled;
      throw new SchemaError(`trusted document ${id}:${error?.locations?.[0]?.line ?? 1}`, error?.message ?? '');
    }
  }

  /** Counts a subscription or a live query. Returns its errors if the client may not have another one. */
  #admitStream(request: OperationRequest): RequestErrorResult | null {
    if (request.memory?.tryKeep('kept', estimatedBytes.stream) === false) return this.refused(request.memory.refusal());
    if (this.#subscribed.take(request.client)) {
      request.subscriptions?.add(request);
      return null;
    }
    const { subscriptionsPerClientMax } = this.#options.config.limits;
    const message = `a client may have at most ${subscriptionsPerClientMax} subscriptions at once`;
    return this.refused(new GraphError('LIMIT_EXCEEDED', message));
  }

  /** Which node this is, and how well it follows the cluster. */
  standing(): Pick<ResponseReport, 'node' | 'index' | 'leaderHeardMs' | 'warming'> & { readonly cluster: string } {
    const { service } = this.#options;
    // The id never changes, and building the whole state takes long.
    const cluster = (this.#clusterId ??= service.clusterState().id);
    const { appliedIndex, leaderHeardMs, isWarming } = service.raftStatus();
    return {
      cluster,
      node: service.nodeId,
      index: String(appliedIndex),
      leaderHeardMs,
      ...(isWarming && { warming: true }),
    };
  }

  /** Runs the live queries with async fields again. Call it when the functions of the app have been replaced. */
  renewFunctions(): void {
    for (const query of this.#liveWithCalls) query.runAgain();
  }

  get streams(): number {
    return this.#streams.size;
  }

  /** Ends every subscription, so that connections can close. */
  async close(): Promise<void> {
    clearInterval(this.#resizing);
    await Promise.all([...this.#streams].map((stream) => stream.return()));
  }
}

/** A plan reveals hidden data, so it is only for the operator who has really sent the request. */
function maySeePlans({ role, isOfOperator }: Pick<RequestOrigin, 'role' | 'isOfOperator'>): boolean {
  return role === 'operate' || isOfOperator === true;
}

/** The same events, each of which waits for `beforeResult`. */
function heldBack(events: Results, { beforeResult }: OperationRequest): Results {
  if (beforeResult === undefined) return events;
  return takenWith(events, (take) => take().then((event) => andThen(beforeResult(), () => event)));
}

/** Throws GraphQLError if a member has the wrong type. Clients whose texts are never null send an empty name. */
function checkedMembers({ query, operationName, variables, extensions }: SentOperation) {
  if (typeof (query ?? '') !== 'string') throw badRequest('`query` must be a string');
  if (typeof (operationName ?? '') !== 'string') throw badRequest('`operationName` must be a string');
  if (!isObjectOrNull(variables)) throw badRequest('`variables` must be an object');
  if (!isObjectOrNull(extensions)) throw badRequest('`extensions` must be an object');
  return {
    operationName: (operationName as string | null | undefined) || null,
    variables: (variables ?? null) as Readonly<Record<string, unknown>> | null,
  };
}

function isObjectOrNull(value: unknown): boolean {
  return typeof (value ?? {}) === 'object' && !Array.isArray(value);
}

/** Executes an operation as a span of the client's trace, or of a new trace if the client sent none. `execute` never rejects. */
function tracedOperation(
  tracing: Tracing,
  request: OperationRequest,
  execute: (request: OperationRequest) => MaybePromise<ExecutionResult>,
): MaybePromise<ExecutionResult> {
  const { type, definition } = request.operation;
  const name = definition.name?.value;
  const step = tracing.begin({
    // Clients name operations as they like, but there should be few different span names. So the name of the operation is an attribute.
    name: type,
    kind: 'server',
    parent: request.traceparent ?? null,
    attributes: {
      'graphql.operation.type': type,
      ...(name === undefined ? {} : { 'graphql.operation.name': name.slice(0, nameCharactersMax) }),
      'instaface.request_id': request.requestId,
    },
  });
  return andThen(execute({ ...request, traceparent: step.traceparent }), (result) => {
    const [error] = result.errors ?? [];
    const code = error?.extensions['code'];
    const unexpected = error === undefined ? null : 'INTERNAL_SERVER_ERROR';
    step.end({ code: typeof code === 'string' ? code : unexpected });
    return result;
  });
}

const nameCharactersMax = 200;
