import type { ExecutionResult } from 'graphql';
import { createYoga, type GraphQLParams, type Plugin, type YogaInitialContext } from 'graphql-yoga';
import { roundedNumber } from '#schema/exact-numbers.ts';
import { assert } from '#server/graph/errors.ts';
import { inSlice } from '../context/time-slices.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { dataJson } from '../execution/answer-parts.ts';
import { badRequest, isForClients } from '../client-errors.ts';
import type { OperationEngine, SentOperation } from '../execution/operation-engine.ts';
import type { RequestErrorResult } from '../execution/operation-executor.ts';
import type { OperationRequest } from '../execution/operation-plan.ts';
import { ResultStream, takenWith, type Results } from '../result-stream.ts';
import { eventStream, wholeAnswerType } from './accepted-types.ts';
import { tagAnswer } from './entity-tags.ts';
import type { Exchange } from './reply.ts';
import { operationInBody } from './request-body.ts';
import { resultPieces } from './result-text.ts';
import { untilSent } from './request-memory.ts';

/** What the gateway adds to a request that Yoga serves. */
interface YogaContext {
  readonly exchange: Exchange;
  readonly client: string;
  /** The whole body of a POST request; null: the operation is in the URL. */
  readonly body: Buffer | null;
  readonly prepare: (sent: SentOperation) => OperationRequest | RequestErrorResult;
  readonly execute: (prepared: OperationRequest) => MaybePromise<ExecutionResult | Results>;
  /** Set when the parameters have been read. */
  prepared?: OperationRequest;
}

type YogaPlugin = Plugin<YogaContext, YogaContext>;

/**
 * Serves GraphQL over HTTP. Yoga reads the URL, refuses mutations by GET, chooses the content type and the status, and writes results,
 * server-sent events and `multipart/mixed`. The engine supplies the documents and executes them.
 */
export function yogaServer(engine: OperationEngine) {
  return createYoga<YogaContext>({
    plugins: [useInputLimits(engine), useEngine(engine), useEntityTags, useStreamHeaders],
    // The engine masks errors and caches documents. The gateway limits bodies, checks origins, and serves the playground.
    maskedErrors: false,
    logging: false,
    parserAndValidationCache: false,
    maxRequestBodySize: false,
    cors: false,
    graphiql: false,
    // Yoga's health check answers every URL that ends with this text, and cannot be turned off. No URL ends with a space.
    healthCheckEndpoint: ' ',
  });
}

/** Yoga's parsers would accept text that is not UTF-8, round long numbers, and ignore `documentId` in the URL. */
function useInputLimits(engine: OperationEngine): YogaPlugin {
  return {
    onRequestParse({ request, requestParser, setRequestParser, serverContext: { exchange, client, body }, url }) {
      const inUrl = (): object | undefined => {
        const rounded = roundedNumber(url.searchParams.get('variables') ?? '');
        if (rounded !== null) throw badRequest(`variables: ${rounded}`);
        try {
          return requestParser?.(request);
        } catch {
          throw badRequest('variables and extensions must be JSON');
        }
      };
      setRequestParser(async () => {
        const sent = await orRefusal(engine, client, () =>
          body === null ? inUrl() : operationInBody(exchange.request, body),
        );
        return { documentId: url.searchParams.get('documentId') || null, ...sent } as GraphQLParams;
      });
    },
  };
}

/** The engine finds, parses and validates a document in one step, which is cached. It also stands in for `execute` and `subscribe`. */
function useEngine(engine: OperationEngine): YogaPlugin {
  const executeIn =
    ({ exchange, execute, prepared, request }: YogaContext & YogaInitialContext) =>
    async () => {
      assert(prepared !== undefined, 'Yoga executes an operation only after `onParams`');
      const result = await execute(prepared);
      if (!(Symbol.asyncIterator in result)) return withText(result);
      // Yoga would write a live query in parts if the client takes that, too.
      if (result instanceof ResultStream) request.headers.set('accept', eventStream);
      return takenWith(result, (take) =>
        untilSent(exchange)
          .then(take)
          .then((made) => made && withText(made)),
      );
    };
  return {
    async onParams({ params, setParams, context }) {
      const prepared = await orRefusal(engine, context.client, () => context.prepare(params));
      if ('errors' in prepared) throw new AggregateError(prepared.errors);
      context.prepared = prepared;
      const { document, definition } = prepared.operation;
      setParams({ query: document.text, ...(definition.name && { operationName: definition.name.value }) });
    },
    onParse: ({ context: { prepared }, setParsedDocument }) =>
      prepared && setParsedDocument(prepared.operation.document.node),
    onValidate: ({ setResult }) => setResult([]),
    onExecute: ({ args, setExecuteFn }) => setExecuteFn(executeIn(args.contextValue)),
    onSubscribe: ({ args, setSubscribeFn }) => setSubscribeFn(executeIn(args.contextValue)),
    onResultProcess(hook) {
      const { errors = [] } = 'errors' in hook.result ? hook.result : {};
      // Yoga's own errors get our codes, and unexpected ones are masked.
      if (!errors.every(isForClients)) hook.setResult(engine.refused(errors));
    },
  };
}

/** Yoga writes a result with its `stringify`, if it has one. */
function withText(result: ExecutionResult): ExecutionResult & { readonly stringify?: () => string } {
  const pieces = resultPieces(result);
  return pieces === null ? result : { ...result, stringify: () => pieces[0] + pieces[1] + pieces[2] };
}

/** Runs a step in a time slice. If it throws, Yoga answers with the error in the form that clients see. */
async function orRefusal<Value>(engine: OperationEngine, client: string, step: () => Value): Promise<Value> {
  try {
    return await inSlice(client, step);
  } catch (error) {
    throw new AggregateError(engine.refused(error).errors, 'refused', { cause: error });
  }
}

/** The answer to a query by GET has an `ETag`. */
const useEntityTags: YogaPlugin = {
  onResultProcess(hook) {
    const { result } = hook;
    const { exchange, body } = hook.serverContext;
    const type = wholeAnswerType(exchange.request.headers.accept);
    if (body !== null || type === null || !('data' in result) || result.errors !== undefined) return;
    const data = dataJson(result.data);
    hook.setResult({ stringify: () => `{"data":${data},"extensions":${JSON.stringify(result.extensions)}}` });
    if (tagAnswer(exchange, type, data) === 'known')
      hook.setResultProcessor(
        (_, { Response }) => new Response(null, { status: 304, headers: { 'content-type': type } }),
        type,
      );
  },
};

/** Completes the headers of an answer that is sent in parts. */
const useStreamHeaders: YogaPlugin = {
  // The engine has one format of parts, and `accepted-types.ts` has checked for it. Yoga would confirm the first that the client names.
  onRequestParse({ request: { headers } }) {
    const accept = headers.get('accept');
    if (accept?.includes('multipart/'))
      headers.set('accept', accept.replaceAll(/;\s*(?:defer|incremental)Spec=[^;,]*/gi, ''));
  },
  onResponse({ response: { headers } }) {
    const type = headers.get('content-type') ?? '';
    const isInParts = type.startsWith('multipart/mixed');
    // Apollo's clients for iOS read the parts only if the type names the draft of `@defer` that they follow.
    if (isInParts) headers.set('content-type', `${type}; deferSpec=20220824`);
    // nginx would otherwise collect the parts before it passes them on.
    if (isInParts || type.startsWith(eventStream)) headers.set('x-accel-buffering', 'no');
    // Yoga's `keep-alive` would replace the `close` of a gateway that leaves or stops.
    headers.delete('connection');
  },
};
