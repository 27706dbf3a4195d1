import type { EntityOperations } from '#server/declarations/typed/entity-operations.ts';
import type { Properties } from '#server/graph/entity.ts';
import { errorCodes, GraphError, type ErrorCode } from '#server/graph/errors.ts';
import type { ExecuteOperation } from './function-operations.ts';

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
