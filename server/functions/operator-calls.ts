import type { MutationAnswer } from '#server/cluster/node-service.ts';
import type { OperationEngine } from '#server/gateway/execution/operation-engine.ts';
import { RequestIds } from '#server/gateway/http/request-ids.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { JobError, SentByJob } from './job-process.ts';
import { mutateOnce, type Receipts } from './job-receipts.ts';

/** How long an operation of a job may take, since nobody can cancel it. */
const deadlineMs = 60_000;

export interface OperatorAnswer {
  readonly data: unknown;
  /** The first one. */
  readonly error: JobError | null;
  /** For the mutations that this operation has carried out, also if others have failed. */
  readonly receipts: Receipts;
}

/** `known`: the receipts that the job has so far. */
export type ExecuteAsOperator = (operation: SentByJob, known: Receipts) => Promise<OperatorAnswer>;

/** Executes the operations of an app's jobs, with the rights of an operator. */
export function operatorAt(engine: OperationEngine, node: string): ExecuteAsOperator {
  const requestIds = new RequestIds(node);
  return async ({ query, variables, idempotencyKey }, known) => {
    const added = new Map<string, MutationAnswer>();
    const request = engine.prepare(
      { query, variables },
      {
        atLeast: 0 as LogIndex,
        client: 'the jobs of the app',
        owner: null,
        role: 'operate',
        idempotencyKey,
        requestId: requestIds.next(),
        signal: AbortSignal.timeout(deadlineMs),
        aroundMutation: (mutation, mutate) => mutateOnce(mutation, mutate, { known, added }),
      },
    );
    const result = 'errors' in request ? { ...request, data: null } : await engine.answer(request, 'one');
    const [error] = result.errors ?? [];
    const receipts = Object.fromEntries(added);
    if (error === undefined) return { data: JSON.parse(JSON.stringify(result.data)) as unknown, error: null, receipts };
    return { data: null, error: { message: error.message, code: String(error.extensions['code']) }, receipts };
  };
}
