import type { ReadSession } from '#server/cluster/node-service.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { CallReads } from './call-reads.ts';
import { andThen, orElse, withEnd, type MaybePromise } from './maybe-promise.ts';
import { Reader } from './reader.ts';
import { runsMax } from './run-policy.ts';

/**
 * Reads outside of a query: calls `read` until one call has read everything at a single log index, which is then `session.index()`. Closes
 * the session. If everything is in memory, it creates no promise. `reads` gets the dependencies of the value.
 */
export function readAtOneIndex<Value>(
  session: ReadSession,
  read: (reader: Reader) => MaybePromise<Value>,
  reads?: CallReads,
): MaybePromise<Value> {
  const reader = new Reader(session);
  if (reads !== undefined) reader.noteDependencies();
  const noted = (value: Value): Value => {
    reads?.note({ dependencies: reader.dependencies && [...reader.dependencies], trueSince: session.index() });
    return value;
  };
  const run = (runs: number): MaybePromise<Value> => {
    if (runs === runsMax)
      throw new GraphError('BUSY', `the graph changed each of the ${runsMax} times that it was read: try again`);
    reader.beginRun();
    const outcome = orElse(() => andThen(read(reader), (value): { value: Value } | null => ({ value })), nullIfBusy);
    return andThen(outcome, (made) =>
      andThen(session.endRun(), (isWhole) => (isWhole && made !== null ? noted(made.value) : runAgain(runs + 1))),
    );
  };
  // A run may end without waiting for a value that it has missed, as when another part of a condition decides it.
  const runAgain = (runs: number): Promise<Value> => reader.untilFilled().then(() => run(runs));
  return withEnd(
    () => run(0),
    () => session.close(),
  );
}

/** A value that was loaded may only be readable in the next run. */
function nullIfBusy(error: unknown): null {
  if (error instanceof GraphError && error.code === 'BUSY') return null;
  throw error;
}
