import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';

/** An app with one function, which changes the name of a user as `update-entity` does. It runs in the tick of the leader, without a thread. */
export const simulatedFunctions: AppFunctions = {
  loading: null,
  has: (name) => name === 'rename',
  triggerOf: () => undefined,
  runTriggers: () => undefined,
  call: ({ input }, { execute, draft }) => {
    const id = Number(input['user']) as EntityId;
    const { name = '', version } = input;
    // A value that is not in memory ends the call, which is then repeated.
    if (draft.entity(id) === null) return [];
    const ifVersion = typeof version === 'number' ? (version as LogIndex) : null;
    execute([{ kind: 'update-entity', id, expectedType: null, properties: { name }, ifVersion }]);
    return [];
  },
};
