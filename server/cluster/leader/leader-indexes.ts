import { answerInMemory } from '#server/cache/indexes/memory-answer.ts';
import type { AppliedIndexes, CheckProgress } from '#server/graph/deletion/check-progress.ts';
import { assert } from '#server/graph/errors.ts';
import { KeysMissing } from '#server/graph/evaluation/graph-view.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { CurrentIndexes } from '../read-view/memory-queries.ts';

/** How often one command waits for indexes. A build may fail, or its index may be evicted at once. */
const waitsMax = 8;

const waitsOf = oncePer<CheckProgress, { count: number }>(() => ({ count: 0 }));

/** The indexes of a node, as the functions in its commits use them. */
export function leaderIndexes({ builds, isOff, storedSchema, ...graph }: CurrentIndexes): AppliedIndexes {
  return {
    storedSchema,
    answer: (query, { progress, rows, isNeeded }) => {
      if (isOff === true) return null;
      const view = progress.leader?.applied;
      assert(view !== undefined, 'a leader with indexes names the applied graph');
      const { result, read } = answerInMemory({ ...graph, view }, query);
      if (result !== undefined || read.reason !== null) return result ?? null;
      if (read.missingIndexes.length === 0) throw new KeysMissing(read.missingKeys);
      if (isNeeded && waitsOf(progress).count++ < waitsMax)
        progress.pause({ kind: 'indexes', built: builds.build(read.missingIndexes) });
      for (const definition of read.missingIndexes) void builds.request(definition, rows);
      return null;
    },
  };
}
