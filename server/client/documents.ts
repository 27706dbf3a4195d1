/** The forms in which programs and GraphQL libraries give an operation. */
import { print } from '@0no-co/graphql.web';
import type { StreamRequest } from './connection.ts';
import type { TypedDocument } from './operations.ts';

/** The text of a document, or a document of one of these tools, also as a syntax tree. */
export type AnyDocument = string | TypedDocument<unknown, never>;

export interface Operation {
  readonly query?: AnyDocument | undefined;
  readonly variables?: object | null | undefined;
  readonly operationName?: string | null | undefined;
  readonly extensions?: Readonly<Record<string, unknown>> | undefined;
  /**
   * How long a query or a mutation is tried while no node answers at all. This time does not count for the client's `patienceMs`, which
   * still limits all other failures. Default: `patienceMs`.
   */
  readonly unansweredMs?: number | undefined;
  /** How long one node may take to answer it. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** Whether a browser sends it also while the page is closed. Such operations must be small: browsers allow 64 kB at a time. */
  readonly keepalive?: boolean | undefined;
}

/** Libraries pass objects with further members. */
export function requestOf({ query = '', variables, operationName, extensions }: Operation): StreamRequest {
  return { query: textOf(query), variables, operationName, extensions };
}

const texts = new WeakMap<object, string>();

/**
 * The GraphQL source of a document in any form.
 *
 * @example
 * const bodyOf = (document: AnyDocument) => JSON.stringify({ query: textOf(document) });
 */
export function textOf(document: AnyDocument): string {
  // Code generators also write documents as objects of a class that extends String.
  const tree: object | string = document.valueOf();
  if (typeof tree === 'string') return tree;
  const text = texts.get(tree) ?? print(tree as Parameters<typeof print>[0]);
  texts.set(tree, text);
  return text;
}
