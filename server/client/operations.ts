/** What `connect` and `start` have in common, so that the same code runs against a cluster and in tests. */
export interface Operations {
  /** Answers a query. Rejects with `GraphError`. */
  readonly query: Answer;
  /** Executes a mutation, once, however often it has to be sent. Rejects with `GraphError`. */
  readonly mutate: Answer;
  /** The answers to a query, now and after each change, or the events of a subscription. Throws `GraphError`. */
  readonly live: Follow;
}

export interface Answer {
  <Data, Variables>(
    document: TypedDocument<Data, Variables>,
    ...rest: VariablesAnd<Variables, AbortSignal>
  ): Promise<Data>;
  <Data = AnyVariables>(document: UntypedDocument, variables?: AnyVariables, signal?: AbortSignal): Promise<Data>;
}

export interface Follow {
  <Data, Variables>(
    document: TypedDocument<Data, Variables>,
    ...rest: VariablesAnd<Variables, AbortSignal>
  ): AsyncGenerator<Data, void, void>;
  <Data = AnyVariables>(
    document: UntypedDocument,
    variables?: AnyVariables,
    signal?: AbortSignal,
  ): AsyncGenerator<Data, void, void>;
}

/** A document with the types of its result and its variables, as GraphQL Code Generator and gql.tada write it. A plain `DocumentNode` fits too. */
export interface TypedDocument<Data, Variables> {
  readonly kind?: string | undefined;
  readonly __apiType?: ((variables: Variables) => Data) | undefined;
  /** `TypedQueryDocumentNode` of the package `graphql` has its types here. */
  readonly __ensureTypesOfVariablesAndResultMatching?: ((variables: Variables) => Data) | undefined;
}

/** A text, or a syntax tree without types. */
export type UntypedDocument =
  | string
  | { readonly kind: string; readonly __apiType?: never; readonly __ensureTypesOfVariablesAndResultMatching?: never };

export type AnyVariables = Readonly<Record<string, unknown>>;

/** The variables may be left out if all of them may. */
export type VariablesAnd<Variables, More> =
  // oxlint-disable-next-line typescript/no-empty-object-type, typescript/ban-types -- an object without any variable
  {} extends Variables ? [variables?: Variables, more?: More] : [variables: Variables, more?: More];

/** The answer to an operation: times, 64-bit numbers and ids are strings. */
export interface GraphResult<Data = unknown> {
  /** Null or absent if the operation failed as a whole. */
  readonly data?: Data | null;
  /** Absent if there are none. */
  readonly errors?: readonly GraphResultError[];
  readonly extensions?: Readonly<Record<string, unknown>>;
}

export interface GraphResultError {
  readonly message: string;
  readonly locations?: readonly { readonly line: number; readonly column: number }[];
  readonly path?: readonly (string | number)[];
  /** `code` classifies the error, such as `NOT_FOUND` or `CONFLICT`. `docs/reference/errors.md` says how to handle each. */
  readonly extensions: { readonly code: string; readonly [name: string]: unknown };
}

/**
 * The cluster has refused the operation, or no node has given a final answer in time.
 *
 * @example
 * const isTaken = (error: unknown) => error instanceof GraphError && error.code === 'CONFLICT';
 */
export class GraphError extends Error {
  override readonly name = 'GraphError';
  /** One of `docs/reference/errors.md`; `NO_ANSWER` if no node has answered. */
  readonly code: string;
  /** The property or argument that is wrong, if the error names one. */
  readonly field: string | undefined;
  /** A code for the cause, such as the one with which a function of the app has refused. */
  readonly reason: string | undefined;
  /** The position of the operation of a `batch` that has failed, if the error names one. */
  readonly operation: number | undefined;
  /** Whether a node has decided the outcome. False if no node has given a final answer in time. A mutation may still take effect, once at most. */
  readonly isFinal: boolean;
  readonly errors: readonly GraphResultError[];
  /** The rest of the answer, with null in place of what has failed. Null if the operation has failed as a whole. */
  readonly data: unknown;

  constructor(errors: readonly GraphResultError[], data: unknown = null) {
    const [first = failure('the answer is empty')] = errors;
    super(first.message);
    this.code = first.extensions.code;
    const { field, reason, operation } = first.extensions;
    this.operation = typeof operation === 'number' ? operation : undefined;
    this.field = typeof field === 'string' ? field : undefined;
    this.reason = typeof reason === 'string' ? reason : undefined;
    this.isFinal = !isTransient(first);
    this.errors = errors;
    this.data = data;
  }
}

/**
 * The client's own error for a request that got no answer.
 *
 * @example
 * throw new GraphError([failure('the device is offline')]);
 */
export function failure(message: string): GraphResultError {
  return { message, extensions: { code: 'NO_ANSWER' } };
}

/**
 * Errors that the same request may no longer meet a little later, or at another node.
 *
 * @example
 * const { errors = [] } = await graph.ask({ query: '{ users { totalCount } }' });
 * if (errors.some(isTransient)) console.log('Try again in a moment.');
 */
export function isTransient({ extensions }: GraphResultError): boolean {
  return /^(NO_|OUTCOME_UNKNOWN|BUSY|OVERLOADED|RATE_LIMITED|DEADLINE_|DATABASE_|PICTURES_)/.test(extensions.code);
}

/**
 * The data of a result, with the type that the caller gives it. Throws GraphError if the result has errors.
 *
 * @example
 * const data: { users: { totalCount: number } } = dataOf(await graph.ask({ query: '{ users { totalCount } }' }));
 */
export function dataOf({ data, errors }: GraphResult): never {
  if (errors) throw new GraphError(errors, data);
  return data as never;
}
