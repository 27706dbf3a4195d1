// Goal: a function gets no more rights than its caller, whatever the role or the deletions under way. Method: evaluate single commands.
import { expect, test } from 'vitest';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import { CheckProgress } from '../deletion/check-progress.ts';
import type { EntityId, LogIndex } from '../identifiers.ts';
import { nobody, noRule } from '../rules/access-rules.ts';
import { socialDeclarations } from '../testing/social-declarations.ts';
import { change, join, remove, SocialGraph } from '../testing/social-graph.ts';
import type { AppFunctions } from './app-functions.ts';
import type { Command, Operation } from './command.ts';
import { evaluate } from './evaluate.ts';

const associations: readonly AssociationDeclaration[] = [
  { type: 'posted', inverse: 'postedby', fromType: 'User', toType: 'Status', single: false },
  { type: 'postedby', inverse: 'posted', fromType: 'Status', toType: 'User', single: true, onDelete: 'CASCADE' },
];
/** Everybody may change users, and nobody may change statuses. */
const declarations: Declarations = {
  ...socialDeclarations,
  associations: new Map(associations.map((each) => [each.type, each])),
  rules: {
    isStrict: true,
    subject: null,
    types: new Map([['Status', { read: noRule, create: nobody, update: nobody, delete: nobody }]]),
    properties: new Map(),
    associations: new Map(),
    lists: new Map(),
  },
};

/** The outcome of a function that makes these changes as its caller, one after the other. */
function outcomeOf(graph: SocialGraph, changes: readonly Operation[], sender: Partial<Command> = {}): string {
  const call: AppFunctions['call'] = (_, { caller }) => {
    for (const operation of changes) caller?.execute([operation]);
    return [];
  };
  const progress = new CheckProgress();
  progress.leader = {
    appliedIndex: graph.index,
    isDeleting: true,
    deletionsBegun: 1,
    changesAfter: () => [],
    isTimeUp: () => false,
  };
  const { outcome } = evaluate({
    command: { operations: [{ kind: 'call', name: 'act', input: {} }], actor: null, ...sender },
    functions: { loading: null, has: () => true, triggerOf: () => undefined, runTriggers: () => undefined, call },
    view: graph.replayed,
    declarations,
    progress,
    index: (graph.index + 1) as LogIndex,
    now: 0,
    key: 'key',
    nextId: () => 1 as EntityId,
  });
  return outcome.kind === 'refused' ? outcome.code : outcome.kind;
}

test('a caller with the role read changes nothing, whatever the rules grant', () => {
  const graph = new SocialGraph(declarations);
  const rename = change(graph.user('ann'), { name: 'Anne' });
  expect([outcomeOf(graph, [rename]), outcomeOf(graph, [rename], { isOfReader: true })]).toEqual(['done', 'FORBIDDEN']);
});

test('a large deletion gives a function no right to what an earlier one has not removed yet', () => {
  const graph = new SocialGraph(declarations);
  const [ann, bob, status] = [graph.user('ann'), graph.user('bob'), graph.status('hi')];
  graph.run(join(ann, 'posted', status));
  for (const user of [ann, bob])
    for (let left = 300; left > 0; left--) graph.run(join(user, 'posted', graph.status('hi')));
  expect(graph.run(remove(ann)).outcome.kind).toBe('pending');
  const edit = change(status, { text: 'edited' });
  expect([[edit], [remove(bob)], [remove(bob), edit]].map((changes) => outcomeOf(graph, changes))).toEqual([
    'NOT_FOUND',
    'done',
    'NOT_FOUND',
  ]);
});
