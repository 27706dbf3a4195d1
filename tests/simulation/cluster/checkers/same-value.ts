import { isDeepStrictEqual } from 'node:util';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { CommittedGraph } from './committed-graph.ts';
import { isSamePlainData } from './same-data.ts';

/**
 * Null if the value equals the one in the log at that index. Otherwise the actual and the expected value. For a list,
 * any correct part of it is accepted.
 */
export function contradiction(
  graph: CommittedGraph,
  { key, value, index }: { readonly key: CacheKey; readonly value: CacheValue; readonly index: LogIndex },
): string | null {
  graph.compared += 1;
  if (value.kind !== key.kind) return `${JSON.stringify(key)} is said to be a ${value.kind}`;
  if (index > graph.index)
    return `${JSON.stringify(key)} is said to be known at ${index}, and ${graph.index} is committed`;
  const is = graph.valueAt(asLong(key, value), index);
  // A node with all edges of a list need not know that the list is complete.
  const known = is.kind === 'list' && value.kind === 'list' && !value.prefix.complete ? incomplete(is) : is;
  if (isSamePlainData(value, known) || isDeepStrictEqual(value, known)) return null;
  return `${JSON.stringify(key)} is said to be ${JSON.stringify(value)} at ${index}, and is ${JSON.stringify(known)}`;
}

/** A list with fewer edges than requested must be complete. */
export function isShort(key: CacheKey, value: CacheValue): boolean {
  return (
    key.kind === 'list' && value.kind === 'list' && !value.prefix.complete && value.prefix.edges.length < key.length
  );
}

function asLong(key: CacheKey, value: CacheValue): CacheKey {
  return key.kind === 'list' && value.kind === 'list' ? { ...key, length: value.prefix.edges.length } : key;
}

function incomplete({ kind, prefix }: Extract<CacheValue, { kind: 'list' }>): CacheValue {
  return { kind, prefix: { ...prefix, complete: false } };
}
