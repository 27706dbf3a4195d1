import { expect, test } from 'vitest';
import { BackgroundWork, type LeaderTools } from '#server/cluster/leader/background-work.ts';
import { keyedUpTo } from './name-keys.ts';
import { foldedNames, keysOfName } from '#server/graph/person-names.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import { evaluate } from '#server/graph/evaluation/evaluate.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { ReplayedGraph } from '#server/graph/testing/replayed-graph.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { RaftStatusWatch } from '#server/cluster/raft-status.ts';
import { ManualClock } from '#server/cluster/testing/manual-clock.ts';
import { RaftDouble } from '#server/cluster/testing/raft-double.ts';
import { FoldNamesTask } from './fold-names-task.ts';
import { storedAccounts } from './module.ts';

const subject = { type: 'User', property: 'handle', space: 'User' };
const declarations = {
  ...socialDeclarations,
  modules: [storedAccounts],
  rules: { subject, types: new Map(), properties: new Map(), associations: new Map(), lists: new Map() },
};

/** A graph of people without accounts, and its leaders. */
function bench() {
  const [graph, clock, raft] = [new ReplayedGraph(), new ManualClock(), new RaftDouble()];
  const people: EntityId[] = [];
  const state = { isUnavailable: false, loaded: 0, commits: 0 };
  const commit = (operations: readonly Operation[]): void => {
    const nextId = (): EntityId => people[people.push((people.length + 1) as EntityId) - 1] as EntityId;
    const place = { key: '', now: 0, index: 1 as LogIndex, nextId };
    graph.apply(evaluate({ ...place, view: graph, command: { operations }, declarations }).effects);
  };
  const valueOf = (key: CacheKey): CacheValue => {
    if (key.kind === 'unique') return { kind: 'unique', id: graph.unique(key.type, key.key) };
    state.loaded += 1;
    return { kind: 'entity', entity: key.kind === 'entity' ? graph.entity(key.id) : null };
  };
  const lead = (): BackgroundWork => {
    const raftStatus = new RaftStatusWatch(clock, { ...raft.status(), role: 'follower' });
    const leader: LeaderTools = {
      clock,
      declarations,
      read: async (keys) => keys.map(valueOf),
      query: async (query) => {
        if (state.isUnavailable || query.kind !== 'entities-of-type') throw new Error('away');
        const ids = people.toReversed().filter((id) => id < (query.before ?? Infinity));
        return { kind: 'ids', ids: ids.slice(0, query.length) };
      },
      commit: async (name, input) => {
        state.commits += 1;
        commit([{ kind: 'module', name, input }]);
      },
    };
    const names = new BackgroundWork({ clock, raftStatus, log: { debug: () => undefined, error: () => undefined } });
    names.repeat(new FoldNamesTask(leader, subject));
    raftStatus.update({ ...raft.status(), role: 'leader' });
    return names;
  };
  const create = (handle: string): void =>
    commit([{ kind: 'create-entity', type: 'User', properties: { handle, name: 'x' } }]);
  const holderOf = (name: string) =>
    graph.unique(foldedNames, keysOfName(name, subject).find(({ type }) => type === foldedNames)?.key ?? '');
  return { clock, create, lead, state, holderOf, graph };
}

test('the leader finds the names with capitals on all pages, and no leader looks at them again', async () => {
  const { clock, create, graph, holderOf, lead, state } = bench();
  for (let person = 1; person <= 250; person++) create(person % 100 === 1 ? `Person${person}` : `person${person}`);
  state.isUnavailable = true;
  const first = lead();
  await clock.advance(500);
  state.isUnavailable = false;
  await clock.advance(1_000);
  expect(['PERSON1', 'person101', 'person201', 'person2'].map(holderOf)).toEqual([1, 101, 201, null]);
  expect(graph.unique(foldedNames, keyedUpTo(subject).key)).toBe(250);
  first.stop();

  Object.assign(state, { loaded: 0, commits: 0 });
  lead();
  await clock.advance(60_000);
  create('Imported');
  await clock.advance(60_000);
  expect([holderOf('imported'), state.loaded, state.commits]).toEqual([251, 1, 1]);
});
