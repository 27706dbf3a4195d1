// Goal: each checker detects the violation that it is made for. Method: a correct observation must pass, and the same observation
// with one mistake must not.
import { describe, expect, test } from 'vitest';
import type { CacheValue } from '#server/graph/cache-key.ts';
import type { EntityId, Term } from '#server/graph/identifiers.ts';
import type { AppliedEntry, Outcome } from '#server/graph/payload/log-payload.ts';
import { entityTimes } from '#server/graph/query/property-indexes.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { AcknowledgedIsKept } from './acknowledged-is-kept.ts';
import { allClusterCheckers } from './all-cluster-checkers.ts';
import { AppliedOnlyForward } from './applied-only-forward.ts';
import { CachesAreTrue } from './caches-are-true.ts';
import { ChangesAreWhole } from './changes-are-whole.ts';
import type {
  ObservedChange,
  ClusterChecker,
  DatabaseWrite,
  ObservedMutation,
  ObservedRead,
  ObservedStatus,
} from './cluster-observation.ts';
import { CopiesGetOneAnswer } from './copies-get-one-answer.ts';
import { DatabaseIsTheReplay } from './database-is-the-replay.ts';
import { DeletionsEnd } from './deletions-end.ts';
import { ExactlyOnce } from './exactly-once.ts';
import {
  at,
  databaseAt,
  done,
  edge,
  entityKey,
  entry,
  friends,
  graphOf,
  observation,
  idOf,
  listKey,
  n1,
  n2,
  node,
  record,
  smallLog,
  user,
} from './fabricated-observation.ts';
import { FillsAreTrueAtTheirIndex } from './fills-are-true-at-their-index.ts';
import { IdsAreUnique } from './ids-are-unique.ts';
import { ListsCountsAndInversesAgree } from './lists-counts-and-inverses-agree.ts';
import { LogTimeOnlyForward } from './log-time-only-forward.ts';
import { OneWriterAnEpoch } from './one-writer-an-epoch.ts';
import { OwnerLeads } from './owner-leads.ts';
import { ReadsAreOfOneMoment } from './reads-are-of-one-moment.ts';
import { RejectedIsNotDone } from './rejected-is-not-done.ts';
import { StatusMatchesTheLog } from './status-matches-the-log.ts';

type Observations = readonly ReturnType<typeof observation>[];

function passes(checker: ClusterChecker, ...observations: Observations): void {
  for (const each of observations) checker.check(each);
}

function catches(checker: ClusterChecker, ...observations: Observations): void {
  expect(() => passes(checker, ...observations)).toThrow(checker.property);
}

const committed = (...entries: readonly AppliedEntry[]): Observations =>
  entries.map((each, place) => observation({ committed: [each], graph: graphOf(entries.slice(0, place + 1)) }));
const named = (name: string, version: number): CacheValue => ({
  kind: 'entity',
  entity: user(1, name, version).entity,
});
const prefix = (complete: boolean, ...edges: readonly ReturnType<typeof edge>[]): CacheValue => ({
  kind: 'list',
  prefix: { edges, complete },
});

test('every checker accepts a correct log', () => {
  const graph = graphOf(smallLog());
  const cached = [
    { key: entityKey, value: named('Ann', 1), asOfIndex: 3 },
    { key: listKey, value: prefix(true, edge(1, 2, 3)), asOfIndex: 3 },
  ];
  for (const checker of allClusterCheckers()) {
    passes(
      checker,
      observation({ mutationsAsked: ['a', 'b', 'c', 'd'].map((key) => ({ key, hash: `hash of ${key}` })) }),
    );
    passes(checker, ...committed(...smallLog()));
    passes(
      checker,
      observation({ graph, touched: [node({ applied: 3, cached })], isSweep: true, database: databaseAt(graph, 2) }),
    );
    checker.atEnd?.(observation({ graph, touched: [node({ applied: 3, cached })], database: databaseAt(graph, 4) }));
  }
});

describe('caches are true', () => {
  const look = (value: CacheValue, asOfIndex: number, applied = 3): Observations => [
    observation({ touched: [node({ applied, cached: [{ key: entityKey, value, asOfIndex }] })] }),
  ];
  test('a value from before the applied index is caught', () =>
    catches(new CachesAreTrue(), ...look(named('Ann', 1), 3, 4)));
  test('a value from after its `asOfIndex` is caught', () =>
    catches(new CachesAreTrue(), ...look(named('Anna', 4), 3)));
  test('a newer value passes with its own `asOfIndex`', () =>
    passes(new CachesAreTrue(), ...look(named('Anna', 4), 4)));
  test('keys changed by an entry are checked without a sweep', () => {
    const cached = [{ key: entityKey, value: named('Ann', 1), asOfIndex: 0 }];
    catches(
      new CachesAreTrue(),
      observation({ touched: [node({ applied: 3, cached })] }),
      observation({ touched: [node({ applied: 4, cached })] }),
    );
  });
  test('a partial list that is marked as complete is caught', () => {
    const cached = [{ key: listKey, value: prefix(true), asOfIndex: 3 }];
    catches(new CachesAreTrue(), observation({ touched: [node({ applied: 3, cached })] }));
  });
  test('a cache kept over a restart is caught', () => {
    const right = [{ key: entityKey, value: named('Ann', 1), asOfIndex: 3 }];
    const jumped = node({ applied: 4, life: 2, cached: right });
    catches(
      new CachesAreTrue(),
      observation({ touched: [node({ applied: 3, cached: right })] }),
      observation({ touched: [jumped] }),
    );
  });
});

describe('fills are true at their index', () => {
  const fill = (value: CacheValue, asOfIndex: number, key = entityKey): Observations => [
    observation({ fills: [{ from: 'database', asOfIndex: at(asOfIndex), keys: [key], values: [value] }] }),
  ];
  test('the correct value passes', () => passes(new FillsAreTrueAtTheirIndex(), ...fill(named('Ann', 1), 3)));
  test('a later `asOfIndex` is caught', () => catches(new FillsAreTrueAtTheirIndex(), ...fill(named('Ann', 1), 4)));
  test('an earlier `asOfIndex` is caught', () => catches(new FillsAreTrueAtTheirIndex(), ...fill(named('Anna', 4), 3)));
  test('an `asOfIndex` that is not committed is caught', () =>
    catches(new FillsAreTrueAtTheirIndex(), ...fill(named('Anna', 4), 5)));
  test('an incomplete list with fewer edges than requested is caught', () =>
    catches(new FillsAreTrueAtTheirIndex(), ...fill(prefix(false, edge(1, 2, 3)), 3, listKey)));
});

describe('exactly once', () => {
  const pending: Outcome = { kind: 'pending' };
  test('a key that takes effect twice is caught', () =>
    catches(new ExactlyOnce(), ...committed(entry(1, [record('a')]), entry(2, [record('a')]))));
  test('twice in one entry is caught', () =>
    catches(new ExactlyOnce(), ...committed(entry(1, [record('a'), record('a')]))));
  test('a large deletion may come again until it is done', () => {
    const steps = [entry(1, [record('a', [], pending)]), entry(2, [record('a', [], pending)]), entry(3, [record('a')])];
    passes(new ExactlyOnce(), ...committed(...steps));
    catches(new ExactlyOnce(), ...committed(...steps, entry(4, [record('a')])));
  });
  test('a forgotten key may be used again, a remembered one may not', () => {
    const expiry = (before: number): AppliedEntry => ({
      index: at(2),
      term: 1 as Term,
      payload: { kind: 'expiry', time: 20, leader: n1, before },
    });
    passes(new ExactlyOnce(), ...committed(entry(1, [record('a')]), expiry(11), entry(3, [record('a')])));
    catches(new ExactlyOnce(), ...committed(entry(1, [record('a')]), expiry(10), entry(3, [record('a')])));
  });
});

const observed = (key: string, answer: ObservedMutation['answer']): ObservedMutation => ({
  key,
  hash: `hash of ${key}`,
  node: n2,
  answer,
});
const doneAt = (index: number, changed = true): ObservedMutation['answer'] => ({
  kind: 'done',
  index: at(index),
  results: [{ id: null, changed }],
});

describe('acknowledged is kept', () => {
  const say = (key: string, answer: ObservedMutation['answer']): Observations => [
    observation({ mutationsObserved: [observed(key, answer)] }),
  ];
  test('an answer that matches the log passes', () => passes(new AcknowledgedIsKept(), ...say('c', doneAt(3))));
  test('a commit that the log does not have is caught', () =>
    catches(new AcknowledgedIsKept(), ...say('c', doneAt(9))));
  test('a commit elsewhere is caught', () => catches(new AcknowledgedIsKept(), ...say('c', doneAt(2))));
  test('another result is caught', () => catches(new AcknowledgedIsKept(), ...say('c', doneAt(3, false))));
  test('a refusal of a committed mutation is caught', () =>
    catches(new AcknowledgedIsKept(), ...say('c', { kind: 'refused', code: 'CONFLICT', index: at(3) })));
});

describe('copies get one answer', () => {
  const say = (...answers: readonly ObservedMutation['answer'][]): Observations => [
    observation({ mutationsObserved: answers.map((answer) => observed('c', answer)) }),
  ];
  test('equal answers pass', () => passes(new CopiesGetOneAnswer(), ...say(doneAt(3), { kind: 'unknown' }, doneAt(3))));
  test('two commits are caught', () => catches(new CopiesGetOneAnswer(), ...say(doneAt(3), doneAt(4))));
  test('two results are caught', () => catches(new CopiesGetOneAnswer(), ...say(doneAt(3), doneAt(3, false))));
  test('a refusal without a commit is caught', () =>
    catches(new CopiesGetOneAnswer(), ...say({ kind: 'refused', code: 'CONFLICT', index: null })));
  test('a rejection without a commit that depends on the graph is caught', () =>
    catches(new CopiesGetOneAnswer(), ...say({ kind: 'rejected', code: 'CONFLICT' })));
});

describe('rejected is not done', () => {
  const ask = observation({ mutationsAsked: [{ key: 'a', hash: 'hash of a' }] });
  const reject = observation({ mutationsObserved: [observed('a', { kind: 'rejected', code: 'NO_LEADER' })] });
  const unknown = observation({ mutationsObserved: [observed('a', { kind: 'unknown' })] });
  const commit = observation({ committed: [entry(1, [record('a')])] });
  test('a commit after the only copy was rejected is caught', () =>
    catches(new RejectedIsNotDone(), ask, reject, commit));
  test('a commit while a copy is under way passes', () => passes(new RejectedIsNotDone(), ask, ask, reject, commit));
  test('a commit after an unknown outcome passes', () => passes(new RejectedIsNotDone(), ask, unknown, commit));
});

describe('lists, counts and inverses agree', () => {
  const checker = (): ClusterChecker => new ListsCountsAndInversesAgree();
  const two = smallLog().slice(0, 2);
  const third = (effects: ReturnType<typeof friends>): Observations =>
    committed(...two, entry(3, [record('c', effects)]));
  test('an edge without its inverse is caught', () =>
    catches(checker(), ...third(friends(1, 2, 3).filter((_, place) => place !== 1 && place !== 3))));
  test('a count that is one too many is caught', () =>
    catches(
      checker(),
      ...third([...friends(1, 2, 3), { kind: 'count-put', from: idOf(1), type: 'friend', count: 2 }]),
    ));
  test('an edge that is not counted is caught', () => catches(checker(), ...third(friends(1, 2, 3).slice(0, 2))));
  test('an edge removed on one side is caught', () => {
    const gone = { kind: 'association-removed', from: idOf(1), type: 'friend', to: idOf(2) } as const;
    const count = { kind: 'count-put', from: idOf(1), type: 'friend', count: 0 } as const;
    catches(checker(), ...committed(...smallLog(), entry(5, [record('e', [gone, count])])));
  });
});

describe('the database is the replay', () => {
  const graph = graphOf(smallLog());
  const write: DatabaseWrite = { by: n1, epoch: 1 as Term, after: at(2), entries: smallLog().slice(2, 3) };
  const look = (contents: number, mark: number): Observations => [
    observation({
      graph,
      databaseWrites: [write],
      database: { ...databaseAt(graph, contents), mark: databaseAt(graph, mark).mark },
    }),
  ];
  test('a correct database passes', () => passes(new DatabaseIsTheReplay(), ...look(3, 3)));
  test('rows behind the mark are caught', () => catches(new DatabaseIsTheReplay(), ...look(2, 3)));
  test('rows ahead of the mark are caught in a sweep', () =>
    catches(new DatabaseIsTheReplay(), ...look(4, 3).map((each) => ({ ...each, isSweep: true }))));
  test('a mark ahead of what is committed is caught', () => catches(new DatabaseIsTheReplay(), ...look(4, 5)));
  test('a missing idempotency key is caught', () => {
    const database = { ...databaseAt(graph, 3), mutation: () => null };
    catches(new DatabaseIsTheReplay(), observation({ graph, databaseWrites: [write], database }));
  });
});

describe('one writer an epoch', () => {
  const graph = graphOf(smallLog());
  const write = (by: typeof n1, epoch: number, after = 0): DatabaseWrite => ({
    by,
    epoch: epoch as Term,
    after: at(after),
    entries: smallLog().slice(0, 1),
  });
  const look = (...databaseWrites: readonly DatabaseWrite[]): Observations => [observation({ graph, databaseWrites })];
  test('two writers in an epoch are caught', () =>
    catches(new OneWriterAnEpoch(), ...look(write(n1, 2), write(n2, 2))));
  const claimedIn = (epoch: number): Observations => {
    const { mark } = databaseAt(graph, 1);
    const database = { ...databaseAt(graph, 1), mark: mark && { ...mark, epoch: epoch as Term } };
    return [observation({ graph, database })];
  };
  test('an older epoch after a newer claim is caught', () =>
    catches(new OneWriterAnEpoch(), ...claimedIn(3), ...look(write(n1, 2))));
  test('an older epoch passes in a database that went back to before the claim', () =>
    passes(new OneWriterAnEpoch(), ...claimedIn(3), ...claimedIn(2), ...look(write(n1, 2))));
  test('a gap is caught', () => catches(new OneWriterAnEpoch(), ...look(write(n1, 2, 3))));
});

describe('the owner of the database leads', () => {
  const graph = graphOf(smallLog());
  const ownedBy = (owner: typeof n1, epoch: number): Observations => {
    const { mark } = databaseAt(graph, 1);
    return [
      observation({
        graph,
        database: { ...databaseAt(graph, 1), mark: mark && { ...mark, owner, epoch: epoch as Term } },
      }),
    ];
  };
  test('a claim in a term that another node led is caught, in either order', () => {
    catches(new OwnerLeads(), ...committed(...smallLog()), ...ownedBy(n2, 1));
    catches(new OwnerLeads(), ...ownedBy(n2, 1), ...committed(...smallLog()), ...ownedBy(n2, 1));
  });
  test('a claim by the leader passes, and so does one in a term without a committed entry', () =>
    passes(new OwnerLeads(), ...committed(...smallLog()), ...ownedBy(n1, 1), ...ownedBy(n2, 2)));
});

describe('the applied index only goes forward', () => {
  const steps = (...nodes: readonly ReturnType<typeof node>[]): Observations =>
    nodes.map((each) => observation({ touched: [each] }));
  test('a step back is caught', () =>
    catches(new AppliedOnlyForward(), ...steps(node({ applied: 3 }), node({ applied: 2 }))));
  test('a restart begins again', () =>
    passes(new AppliedOnlyForward(), ...steps(node({ applied: 3 }), node({ applied: 1, life: 2 }))));
  test('more than is committed is caught', () => catches(new AppliedOnlyForward(), ...steps(node({ applied: 5 }))));
});

describe('reads are of one moment', () => {
  const read = (over: Partial<ObservedRead>): Observations => [
    observation({
      declarations: socialDeclarations,
      readsObserved: [
        {
          node: n1,
          consistency: 'SESSION',
          atLeast: at(0),
          acknowledgedBefore: at(0),
          answeredBefore: at(0),
          index: at(3),
          values: [
            { key: entityKey, value: named('Ann', 1) },
            { key: listKey, value: prefix(true, edge(1, 2, 3)) },
          ],
          found: null,
          ...over,
        },
      ],
    }),
  ];
  test('values at the index of the session pass', () => passes(new ReadsAreOfOneMoment(), ...read({})));
  test('values of two different indexes are caught', () => {
    const values = [
      { key: entityKey, value: named('Anna', 4) },
      { key: listKey, value: prefix(true) },
    ];
    for (const index of [1, 2, 3, 4]) catches(new ReadsAreOfOneMoment(), ...read({ index: at(index), values }));
  });
  test('a sorted list of another index is caught', () => {
    const order = { property: entityTimes.createdAt.name, isDescending: false };
    const query = { kind: 'indexed', type: 'User', within: null, where: [], order, after: null, length: 1 } as const;
    const found = { query, result: { kind: 'ids', ids: [idOf(1)] } } as const;
    passes(new ReadsAreOfOneMoment(), ...read({ found }));
    catches(new ReadsAreOfOneMoment(), ...read({ found: { query, result: { kind: 'ids', ids: [idOf(2)] } } }));
  });
  test('a session behind its own commit is caught', () =>
    catches(new ReadsAreOfOneMoment(), ...read({ atLeast: at(4) })));
  test('a session behind a commit that its node has acknowledged is caught', () =>
    catches(new ReadsAreOfOneMoment(), ...read({ answeredBefore: at(4) })));
  test('a linearizable read behind an acknowledged commit is caught', () =>
    catches(new ReadsAreOfOneMoment(), ...read({ consistency: 'LINEARIZABLE', acknowledgedBefore: at(4) })));
  test('a local read may be outdated', () =>
    passes(new ReadsAreOfOneMoment(), ...read({ consistency: 'LOCAL', acknowledgedBefore: at(4) })));
});

describe('the log', () => {
  test('an entry dated before an earlier one is caught', () =>
    catches(new LogTimeOnlyForward(), ...committed(entry(1, [], 10), entry(2, [], 9))));
  test('an id of another entry is caught', () =>
    catches(new IdsAreUnique(), ...committed(entry(1, [record('a', [{ ...user(2, 'Ben'), created: true }])]))));
  test('an id that is given twice is caught', () =>
    catches(new IdsAreUnique(), ...committed(entry(1, [record('a', [user(1, 'Ann'), user(1, 'Ann')])]))));
  test('a unique key of two entities is caught', () => {
    const keyOf = (id: EntityId) => ({ kind: 'key-put', type: 'User', key: 'ann', id }) as const;
    catches(new IdsAreUnique(), ...committed(entry(1, [record('a', [keyOf(idOf(1)), keyOf(idOf(2))])])));
  });
  test('a deletion that never ends is caught at the end', () => {
    const { entity } = user(1, 'Ann', 2);
    const marked = { kind: 'entity-put', created: false, entity: { ...entity, deletingKey: 'k' } } as const;
    const graph = graphOf([entry(1, [record('a', [user(1, 'Ann')])]), entry(2, [record('k', [marked])])]);
    expect(() => new DeletionsEnd().atEnd(observation({ graph }))).toThrow('deletions end');
    const ended = entry(3, [record('k2', [{ kind: 'entity-removed', id: entity.id, type: 'User' }], done)]);
    graph.append(ended);
    new DeletionsEnd().atEnd(observation({ graph }));
  });
});

describe('changes are whole', () => {
  /** The third entry makes friends of the two people, the fourth renames the first one. */
  const observed = (index: number, over: Partial<ObservedChange> = {}): Observations => {
    const payload = graphOf(smallLog()).entryAt(at(index))?.payload;
    const effects = payload?.kind === 'mutations' ? payload.records.flatMap((each) => each.effects) : [];
    return [
      observation({ changesObserved: [{ node: n1, topics: null, after: at(2), index: at(index), effects, ...over }] }),
    ];
  };
  test('the next commit passes', () => passes(new ChangesAreWhole(), ...observed(3)));
  test('a commit that is left out is caught', () => catches(new ChangesAreWhole(), ...observed(4)));
  test('a commit about others may be left out', () =>
    passes(new ChangesAreWhole(), ...observed(4, { after: at(1), topics: new Set([idOf(9)]) })));
  test('a commit that is sent twice is caught', () => catches(new ChangesAreWhole(), ...observed(2)));
  test('a commit with other effects is caught', () => catches(new ChangesAreWhole(), ...observed(3, { effects: [] })));
});

describe('status matches what is in the log', () => {
  const observed = (
    status: ObservedStatus['answer']['status'],
    over: Partial<ObservedStatus> = {},
    index = 1,
  ): Observations => {
    const recorded = { ...record('a'), index: at(index), term: 1 as Term, leader: n1, time: 10 };
    const isRecorded = status === 'COMMITTED' || status === 'REFUSED';
    const answer = { status, recorded: isRecorded ? recorded : null };
    return [observation({ statusesObserved: [{ key: 'a', node: n1, wasSettled: true, answer, ...over }] })];
  };
  test('a commit in the log passes', () => passes(new StatusMatchesTheLog(), ...observed('COMMITTED')));
  test('a commit that is not in the log is caught', () =>
    catches(new StatusMatchesTheLog(), ...observed('COMMITTED', {}, 2)));
  test('a refusal of a committed mutation is caught', () => catches(new StatusMatchesTheLog(), ...observed('REFUSED')));
  test('a commit that no client received may be unknown', () =>
    passes(new StatusMatchesTheLog(), ...observed('UNKNOWN', { wasSettled: false })));
  test('a commit that a client received may not be unknown', () =>
    catches(new StatusMatchesTheLog(), ...observed('UNKNOWN')));
  test('an expired key is caught, since no key expires in a run', () =>
    catches(new StatusMatchesTheLog(), ...observed('EXPIRED')));
});
