import type { ReadInput } from '#server/gateway/resolvers/resolver.ts';
import type { CallerRights, FunctionContext } from '#server/graph/evaluation/app-functions.ts';
import type { EntityType } from '#server/graph/identifiers.ts';
import type { FunctionInputs } from './function-inputs.ts';

/** How the calls of `graph` that change something become operations. */
export interface Writes {
  readonly inputs: FunctionInputs;
  /** By the names of the mutations. */
  readonly readers: ReadonlyMap<string, ReadInput>;
}

/** What a request may see and do. */
export interface Access {
  readonly context: FunctionContext;
  readonly jobType: EntityType;
  /** Reads its inputs, also if it may change nothing. */
  readonly schema: Writes;
  /** Takes the function's changes. Null if it may only read. */
  readonly writes: Writes | null;
  /** The rights of the caller. Null if no rules apply. */
  readonly caller: CallerRights | null;
}
