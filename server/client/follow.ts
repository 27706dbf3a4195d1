import type { Sink } from './connection.ts';
import { iterate, type IterateOptions } from './iterate.ts';
import { dataOf, GraphError, type GraphResult } from './operations.ts';

/** Yields the data of each result. `watch` starts the operation, and returns a function that ends it. */
export async function* follow(
  watch: (sink: Sink<GraphResult>) => () => void,
  options: IterateOptions,
): AsyncGenerator<never, void, void> {
  try {
    for await (const result of iterate(watch, options)) yield dataOf(result);
  } catch (error) {
    throw Array.isArray(error) ? new GraphError(error) : error;
  }
}
