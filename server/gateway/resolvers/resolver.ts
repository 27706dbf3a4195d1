import type { GraphQLResolveInfo } from 'graphql';
import type { ClientRole } from '#server/config/config.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Command, Operation } from '#server/graph/evaluation/command.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { OperationResult } from '#server/graph/payload/log-payload.ts';
import type { OperationContext } from '../operation/operation-context.ts';

/** What a resolver learns of its field. Compiled operations (`operation-program.ts`) give no more, a whole path only to root fields, and the variables
 * only to fields whose arguments have some. */
export type FieldInfo = Pick<GraphQLResolveInfo, 'schema' | 'path' | 'fieldNodes' | 'variableValues'> & {
  /** Counts memory that the resolver keeps for the field's node. False: it must not be kept. */
  readonly keep?: (bytes: number) => boolean;
};

/**
 * The resolver of one field. The type is declared as a method, so that TypeScript lets each resolver declare narrower types for its parent
 * and arguments. The schema determines which parent a field gets, and the generated types of the arguments come from the same schema.
 *
 * A field of Subscription returns its events, as an AsyncIterable of `StreamEvent`.
 */
export type Resolver = {
  resolve(parent: unknown, args: unknown, context: OperationContext, info: FieldInfo): unknown;
}['resolve'] &
  FieldTraits;

/** What the gateway must know of a field before it runs. */
export interface FieldTraits {
  /** The role that a root field needs. Default: `write` for a mutation, otherwise `read`. */
  readonly role?: ClientRole;
  /** Whether the root field needs a read session. One that does not is answered whatever has failed. */
  readonly readsGraph?: boolean;
  /** For a mutation of the graph: turns its input into operations. The functions of an app call it too. */
  readonly readInput?: ReadInput;
  /** A function of the app answers the field. */
  readonly callsFunction?: true;
  /** The resolver itself finds out whom `id: { isMe }` stands for. */
  readonly bindsCaller?: true;
  /** The root field waits for work outside the graph (`context.once`). That is done before the first run of a query. */
  readonly isAsync?: true;
  /** Whether a live query can follow the root field. Default: if it reads the graph and is not async. */
  readonly canBeLive?: boolean;
}

/** The traits of an operator's field that is about the cluster or the schema, and not the graph. */
export const forOperators: FieldTraits = { role: 'operate', readsGraph: false };

export function withTraits(traits: FieldTraits, resolver: Resolver): Resolver {
  return Object.assign(resolver, traits);
}

/** The content of a mutation: the operations of its command, and the fields of its payload except `commit`. */
export interface GraphMutation extends Pick<Command, 'skipsFunctions'> {
  /** The client asks to mark the operations as copies (`asCopy`). Functions cannot. */
  readonly asStored?: boolean;
  /** Likewise for `withSharedEmail`. */
  readonly allowSharedEmails?: boolean;
  /** For a client that has sent the operations as a list: the position in it of each of the `operations`. Errors refer to them by it. */
  readonly clientPosition?: (operation: number) => number;
  readonly operations: readonly Operation[];
  readonly payload: (results: readonly OperationResult[]) => object;
}

type Input = { readonly idempotencyKey?: string | null };

/** Declared as a method, like `Resolver`, so that TypeScript lets each mutation declare a narrower input type. */
export type ReadInput = { read(input: Input, declarations: Declarations): GraphMutation }['read'];

export type FieldResolvers = Readonly<Record<string, Resolver>>;
/** By the types of the schema. A field without a resolver is the member of its parent with the same name. */
export type ResolverMap = Readonly<Record<string, FieldResolvers>>;

/** One event of a subscription. Its result includes the commit `atLeast`; 0: the event is not about a commit. */
export interface StreamEvent<Value> {
  readonly value: Value;
  readonly atLeast: LogIndex;
  /** It replaces the event before it, so it is sent only if its result differs. */
  readonly isState?: true;
}

/** Thrown by the source of a subscription to end the stream. The client receives this error. */
export class StreamEnd extends GraphError {}

/** The resolvers of all these maps. */
export function joined(...maps: readonly ResolverMap[]): ResolverMap {
  const types = new Set(maps.flatMap((map) => Object.keys(map)));
  return Object.fromEntries([...types].map((type) => [type, Object.assign({}, ...maps.map((map) => map[type]))]));
}
