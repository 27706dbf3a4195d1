import type { ExecutionResult, GraphQLSchema } from 'graphql';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import { DocumentCache } from '#server/gateway/documents/document-cache.ts';
import { ResponseCache } from '#server/gateway/execution/response-cache.ts';
import { BotControl } from '#server/modules/bot/bot-control.ts';
import { CompiledDocument } from '#server/gateway/documents/compiled-document.ts';
import { OperationExecutor } from '#server/gateway/execution/operation-executor.ts';
import { Actors } from '#server/gateway/rules/actors.ts';
import { noCounters, recordingLog } from '#server/gateway/testing/test-gateway.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { MemoryBudget } from '#server/gateway/memory/memory-budget.ts';

/** Subject undefined: an operator asks. Null: a client whose token names no subject. */
export type Execute = (subject: string | null | undefined, text: string) => Promise<ExecutionResult>;

/** Executes operations on a node of this process, without HTTP. */
export function gatewayOf(
  service: InstafaceNode,
  served: { readonly schema: GraphQLSchema; readonly declarations: Declarations },
): Execute {
  const documents = new DocumentCache({ schema: served.schema, depthMax: 16 });
  const actors = new Actors(served.declarations);
  const executor = new OperationExecutor({
    budget: new MemoryBudget(Infinity),
    ...served,
    service,
    moduleServices: [new BotControl()],
    costMax: 1e12,
    log: recordingLog(),
    counters: noCounters,
    responseCache: new ResponseCache(2 ** 20),
  });
  return async (subject, text) => {
    const role = subject === undefined ? 'operate' : 'write';
    const document = documents.compile(text);
    if (!(document instanceof CompiledDocument)) return { errors: document };
    return executor.execute({
      operation: document.operation(null),
      atLeast: 0 as LogIndex,
      client: 'tester',
      role,
      actor: actors.of({ role, subject: subject ?? null }),
      requestId: 'r1',
      signal: new AbortController().signal,
    });
  };
}
