// Goal: what the triggers of a large deletion write is committed once, however often its check pauses.
// Method: a command is evaluated as by a leader whose time is up at every chance, and others are committed in between.
import { expect, test } from 'vitest';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import { CheckProgress, type LeaderState } from '../deletion/check-progress.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '../identifiers.ts';
import { deletionWritersMax } from '../limits.ts';
import type { Effect } from '../payload/log-payload.ts';
import { socialDeclarations } from '../testing/social-declarations.ts';
import { change, join, remove, SocialGraph } from '../testing/social-graph.ts';
import type { AppFunctions, FunctionContext } from './app-functions.ts';
import type { Operation } from './command.ts';
import { evaluate, type Evaluation } from './evaluate.ts';
import { KeysMissing } from './graph-view.ts';
import { allChanges } from './wanted-changes.ts';

const associations: readonly AssociationDeclaration[] = [
  { type: 'posted', inverse: 'postedby', fromType: 'User', toType: 'Status', single: false },
  { type: 'postedby', inverse: 'posted', fromType: 'Status', toType: 'User', single: true, onDelete: 'CASCADE' },
];
const declarations: Declarations = {
  ...socialDeclarations,
  associations: new Map(associations.map((each) => [each.type, each])),
};

/** Ann has posted so many statuses. The trigger of each deleted one gives Bob the value that `next` makes of his present one. */
function annAndBob(count: number, next: (lost: number) => number) {
  const graph = new SocialGraph(declarations);
  const [ann, bob] = [graph.user('ann'), graph.user('bob', { lost: 0 })];
  const statuses = Array.from({ length: count }, () => graph.status('hi'));
  for (const status of statuses) graph.run(join(ann, 'posted', status));
  const write = ({ execute, draft }: FunctionContext) =>
    execute([change(bob, { lost: next(Number(draft.entity(bob)?.properties['lost'])) })]);
  const functions: AppFunctions = {
    loading: null,
    has: () => false,
    call: () => [],
    triggerOf: (type) => (type === 'Status' ? allChanges : undefined),
    runTriggers: ([first], context) => {
      write(context);
      return first;
    },
  };
  const progress = new CheckProgress();
  const committed = new Map<LogIndex, readonly Effect[]>();
  const commit = (operation: Operation) => committed.set(graph.index, graph.run(operation).effects);
  /** Evaluates the operation once. Null if it has paused. */
  const attempt = (operation: Operation, leader: Partial<LeaderState> = {}): Evaluation | null => {
    const index = (graph.index + 1) as LogIndex;
    let [checks, ids] = [0, 0];
    progress.leader = {
      appliedIndex: graph.index,
      isDeleting: false,
      deletionsBegun: 0,
      changesAfter: (after) => [...committed].flatMap(([at, effects]) => (at >= after ? effects : [])),
      isTimeUp: () => ++checks > 60,
      ...leader,
    };
    const nextId = () => (index * idsPerEntryMax + ids++) as EntityId;
    const entry = { view: graph.replayed, declarations, index, now: 0, key: 'key', nextId };
    try {
      return evaluate({ ...entry, command: { operations: [operation] }, functions, progress });
    } catch (error) {
      if (error instanceof KeysMissing) return null;
      throw error;
    }
  };
  /** The outcome of Ann's deletion, and Bob's value after its first commit. */
  const deleteAnn = (leader?: Partial<LeaderState>) => {
    let evaluation = null;
    for (let left = 100; evaluation === null; left--) {
      expect(left).toBeGreaterThan(0);
      evaluation = attempt(remove(ann), leader);
    }
    const { effects, outcome } = evaluation;
    graph.replayed.apply(effects);
    return [outcome.kind === 'refused' ? outcome.code : outcome.kind, graph.entity(bob).properties['lost']];
  };
  return { ann, bob, statuses, functions, progress, attempt, commit, deleteAnn };
}

test('each trigger writes once, on top of what was committed during the pauses', () => {
  const { ann, bob, statuses, attempt, commit, deleteAnn } = annAndBob(250, (lost) => lost + 1);
  expect(attempt(remove(ann))).toBeNull();
  commit(change(bob, { lost: 1_000 }));
  for (const status of statuses.slice(-10)) commit(remove(status));
  expect(deleteAnn()).toEqual(['pending', 1_240]);
});

test('a write that was a no-op is tried again if the trigger that made it first is gone', () => {
  const { ann, statuses, attempt, commit, deleteAnn } = annAndBob(250, () => 1);
  // This evaluation is dropped, as when the entry is full.
  expect(attempt(remove(ann), { isTimeUp: () => false })?.outcome.kind).toBe('pending');
  for (const status of statuses.slice(-1)) commit(remove(status));
  expect(deleteAnn()).toEqual(['pending', 1]);
});

test('if the functions are replaced during a pause, the new triggers see all entities', () => {
  let step = 0;
  const { ann, functions, attempt, deleteAnn } = annAndBob(250, (lost) => lost + step);
  expect(attempt(remove(ann))).toBeNull();
  step = 1;
  Object.assign(functions, { version: {} });
  expect(deleteAnn()).toEqual(['pending', 250]);
});

test('only triggers that change something count towards the bound', () => {
  const unhurried = { isTimeUp: () => false };
  expect(annAndBob(deletionWritersMax + 1, (lost) => lost + 1).deleteAnn(unhurried)).toEqual(['TOO_LARGE', 0]);
  expect(annAndBob(deletionWritersMax + 1, () => 1).deleteAnn(unhurried)).toEqual(['pending', 1]);
});

test('beyond the bound, triggers are deferred', () => {
  const { deleteAnn, progress } = annAndBob(deletionWritersMax + 1, (lost) => lost + 1);
  expect([deleteAnn(), progress.deferTriggers()]).toEqual([['TOO_LARGE', 0], true]);
  expect([deleteAnn(), progress.deferTriggers()]).toEqual([['pending', 0], false]);
});

test('the write of a trigger waits while the keys that it is about are replaced', () => {
  const { statuses, attempt, progress } = annAndBob(1, () => 1);
  const edits = statuses.map((status) => change(status, { text: 'edited' }));
  expect(edits.map((edit) => attempt(edit, { isReadyFor: () => false }))).toEqual([null]);
  expect(progress.awaited).toEqual({ kind: 'schema' });
  expect(edits.map((edit) => attempt(edit, { isReadyFor: () => true })?.outcome.kind)).toEqual(['done']);
});
