import type { EntityOperations } from '#server/declarations/typed/entity-operations.ts';
import type { Properties } from '#server/graph/entity.ts';
import { errorCodes, GraphError, type ErrorCode } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { ExecuteOperation } from './function-operations.ts';
import type { Job } from './job-attempts.ts';

interface DuePage {
  readonly due: {
    readonly nodes: readonly Pick<Job, 'id' | 'function'>[];
    readonly pageInfo: { readonly endCursor: string | null; readonly hasNextPage: boolean };
  };
  /** The first job that is not due yet, if there is one. */
  readonly next: { readonly nodes: readonly Pick<Job, 'at'>[] };
}

/** Reads and writes the entities of jobs, as an operator. A refusal is a GraphError. */
export class JobStore {
  readonly #operations: EntityOperations;
  readonly #execute: ExecuteOperation;

  constructor(operations: EntityOperations, execute: ExecuteOperation) {
    this.#operations = operations;
    this.#execute = execute;
  }

  /** The query must select a connection under the name `jobs`. */
  async list<Item>(query: string, variables: Properties = {}): Promise<readonly Item[]> {
    return (await this.execute<{ readonly jobs: { readonly nodes: readonly Item[] } }>(query, variables)).jobs.nodes;
  }

  /** Lists the jobs that are due, the oldest first. */
  duePage({
    nowMs,
    ...page
  }: {
    readonly nowMs: number;
    readonly first: number;
    readonly after: string | null;
    readonly atLeast: LogIndex;
  }): Promise<DuePage> {
    const { all } = this.#operations;
    const query = `query ($first: Int!, $after: String, $now: DateTime!, $atLeast: LogIndex!) @read(atLeast: $atLeast) {
      due: ${all}(first: $first, after: $after, where: { at: { lte: $now } }, orderBy: { at: ASC }) {
        nodes { id function } pageInfo { endCursor hasNextPage }
      }
      next: ${all}(first: 1, where: { at: { gt: $now } }, orderBy: { at: ASC }) { nodes { at } }
    }`;
    return this.execute(query, { ...page, now: new Date(nowMs).toISOString() });
  }

  /** Reads a job. Resolves to null if it is gone or no longer due. */
  async ifDue(id: string, atLeast: LogIndex): Promise<Job | null> {
    const query = `query ($id: ID!, $atLeast: LogIndex!) @read(atLeast: $atLeast) {
      job: ${this.#operations.one}(id: $id) { id function input at schedule firstAt failures error receipts updatedAt }
    }`;
    const { job } = await this.execute<{ readonly job: Job | null }>(query, { id, atLeast });
    return job !== null && Date.parse(job.at) <= Date.now() ? job : null;
  }

  async change(act: 'create' | 'update' | 'delete', input: object): Promise<void> {
    const operations = this.#operations;
    const type = { create: operations.createInput, update: operations.updateInput, delete: 'DeleteInput' }[act];
    const query = `mutation ($input: ${type}!) { ${operations[act]}(input: $input) { __typename } }`;
    await this.execute(query, JSON.parse(JSON.stringify({ input })) as Properties);
  }

  /** The document says which type its data has. */
  async execute<Data>(query: string, variables: Properties = {}): Promise<Data> {
    const { data, error } = await this.#execute({ query, variables, idempotencyKey: null }, {});
    if (error === null) return data as Data;
    throw new GraphError(errorCodes.find((code) => code === error.code) ?? 'INTERNAL_SERVER_ERROR', error.message);
  }
}

export function hasCode(error: unknown, code: ErrorCode): boolean {
  return error instanceof GraphError && error.code === code;
}
