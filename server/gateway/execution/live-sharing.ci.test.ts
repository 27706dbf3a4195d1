// Goal: people who hold the same live query share its runs, and each still gets exactly their own answer. Method: while rights change at random, a
// holder asks again only if one of its dependencies was touched. Its last answer is compared with a fresh one that shares nothing.
import { assert, expect, test } from 'vitest';
import { isTouchedIn } from '../testing/memory-read-session.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { CompiledDocument } from '../documents/compiled-document.ts';
import { DocumentCache } from '../documents/document-cache.ts';
import { Actors } from '../rules/actors.ts';
import { ask, forum, logins, queries, randomHistory, served } from '../testing/changing-rights.ts';
import type { MemoryNode } from '../testing/memory-node.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { noCounters, recordingLog } from '../testing/test-gateway.ts';
import { LiveSharing, type Holders } from './live-sharing.ts';
import { OperationExecutor } from './operation-executor.ts';
import type { OperationRequest, WhatWasRead } from './operation-plan.ts';
import { ResponseCache } from './response-cache.ts';
import { MemoryBudget } from '../memory/memory-budget.ts';

const documents = new DocumentCache({ schema: served.schema, depthMax: 16 });
const actors = new Actors(served.declarations);

function requestOf(subject: string | null, query: string): OperationRequest {
  const document = documents.compile(query);
  assert(document instanceof CompiledDocument);
  const client = { client: 'tester', role: 'write', actor: actors.of({ role: 'write', subject }) } as const;
  const { signal } = new AbortController();
  return {
    ...client,
    operation: document.operation(null),
    atLeast: 0 as LogIndex,
    asText: true,
    requestId: 'r1',
    signal,
  };
}

function liveGateway(node: MemoryNode) {
  const responseCache = new ResponseCache(2 ** 22);
  const options = { moduleServices: [], costMax: 1e12, counters: noCounters };
  const executor = new OperationExecutor({
    budget: new MemoryBudget(Infinity),
    ...served,
    ...options,
    service: node,
    log: recordingLog(),
    responseCache,
  });
  const holders: Holders = new Map();
  const isTouched = ({ dependencies, trueSince }: WhatWasRead): boolean =>
    !dependencies || isTouchedIn(node.state, dependencies, trueSince);
  const hold = (subject: string | null, query: string) => {
    const sharing = new LiveSharing(requestOf(subject, query), holders);
    let read: WhatWasRead | null = null;
    let [text, record] = ['', node.storedSchema()];
    let sent: unknown;
    const answer = async (): Promise<string> => {
      if (read !== null && !isTouched(read) && record === node.storedSchema()) return text;
      record = node.storedSchema();
      const { data } = await executor.execute(sharing.nextRequest((now) => void (read = now)));
      sent = data;
      return (text = JSON.stringify(data));
    };
    return { subject, query, sharing, answer, sent: () => sent };
  };
  return { hold, holders, hits: () => responseCache.stats().hits };
}

/** Few decisions make these, so that people often agree. They also show a value that changes in each step. */
function narrowQueries({ notes, clubs, people }: Awaited<ReturnType<typeof forum>>, clock: string): readonly string[] {
  return [
    ...notes.map((id) => `note(id: "${id}") { stars }`),
    ...clubs.map((id) => `club(id: "${id}") { properties notes { nodes { stars } } }`),
    ...people.map((id) => `person(id: "${id}") { blocked { totalCount } }`),
    `person(id: "${people[0]}") { phone }`,
    ...people.map((id) => `person(id: "${id}") { notes { totalCount } }`),
    'notes { totalCount }',
  ].map((field) => `{ ${field} clock: club(id: "${clock}") { isOpen } }`);
}

stopClock();

test.each([
  { seed: 1, stepMs: 0, steps: scaled(36) },
  { seed: 2, stepMs: 0.4, steps: scaled(15) },
])('everybody has their own answer, if a step of work takes $stepMs ms', { timeout: 180_000 }, async (options) => {
  let nowMs = performance.now();
  performance.now = () => (nowMs += options.stepMs);
  const graph = await forum();
  const [clock = ''] = await graph.create([{ createClub: { isOpen: true } }]);
  const { any, changeAt } = randomHistory(graph, options.seed);
  const { hold, holders, hits } = liveGateway(graph.alone.node);
  const wide = queries.filter((_, position) => position % 2 === options.seed % 2);
  const all = [...wide, ...narrowQueries(graph, clock)].flatMap((query) =>
    [...logins, null].map((subject) => hold(subject, query)),
  );
  for (let step = 0; step < options.steps; step++) {
    await changeAt(step);
    if (any([true, true, false]) === true) await graph.change({ updateClub: { id: clock, isOpen: step % 2 === 0 } });
    for (const { subject, query, answer } of any([all, all.toReversed()]) ?? [])
      expect(await answer(), `${step} ${subject} ${query}`).toBe(
        JSON.stringify(await ask(graph.alone, subject, query)),
      );
  }
  if (isFullLength) expect(hits()).toBeGreaterThan(options.steps);
  for (const { sharing } of all) sharing.leave();
  expect(holders.size).toBe(0);
});

test('a page is shared by all who see it alike, and no longer by somebody who has lost a right', async () => {
  const { alone, create, change, clubs, notes } = await forum();
  const members = ['dan', 'eve', 'fay', 'gus', 'hal'];
  const ids = await create(members.map((login) => ({ createPerson: { login, clubs } })));
  const { hold, hits } = liveGateway(alone.node);
  const all = members.map((login) => hold(login, '{ notes(orderBy: { stars: DESC }) { nodes { stars } } }'));
  const whoSees = async (stars: number): Promise<readonly unknown[]> => {
    const seeing = [];
    for (const { subject, answer } of all) if ((await answer()).includes(`${stars}`)) seeing.push(subject);
    return seeing;
  };
  let before = 0;
  for (const stars of [7, 8, 9]) {
    before = hits();
    await change({ updateNote: { id: notes[1], stars } });
    expect(await whoSees(stars)).toEqual(members);
  }
  // The first run waits for the changed order, so only the second is cached.
  expect(hits() - before).toBe(members.length - 2);
  await change({ removeAssociation: { from: clubs[1], type: 'has', to: ids[2] } });
  expect(await whoSees(9)).toEqual(['dan', 'eve', 'gus', 'hal']);
});

test('a page runs once when a public entity enters it, which stays hidden from somebody who has blocked its author', async () => {
  const { alone, create, change, clubs, people } = await forum();
  const readers = ['dan', 'eve', 'fay', 'gus'];
  const ids = await create(readers.map((login) => ({ createPerson: { login } })));
  await change({ addAssociation: { from: ids[3], type: 'bars', to: people[1] } });
  const { hold, hits } = liveGateway(alone.node);
  const all = readers.map((login) => hold(login, '{ notes(orderBy: { stars: DESC }) { nodes { stars } } }'));
  let before = 0;
  for (const stars of [7, 8, 9]) {
    before = hits();
    await create([{ createNote: { stars, club: clubs[0], author: people[1] } }]);
    for (const { subject, answer } of all) expect((await answer()).includes(`${stars}`)).toBe(subject !== 'gus');
  }
  expect(hits() - before).toBe(2);
});

test('a page is made once when a private entity enters it, although the rules must decide it for each holder', async () => {
  const { alone, create, clubs, people } = await forum();
  const members = ['dan', 'eve', 'fay'];
  await create([...members.map((login) => ({ createPerson: { login, clubs } })), { createPerson: { login: 'gus' } }]);
  const { hold } = liveGateway(alone.node);
  const query = '{ notes(orderBy: { stars: DESC }) { nodes { stars } } }';
  const all = [...members, 'gus'].map((login) => hold(login, query));
  for (const stars of [7, 8, 9]) {
    await create([{ createNote: { stars, club: clubs[1], author: people[1] } }]);
    for (const { subject, answer } of all) expect((await answer()).includes(`${stars}`)).toBe(subject !== 'gus');
  }
  expect(all[2]?.sent()).toBe(all[1]?.sent());
});

test('the first vote on a shared page is shown only to its voter', async () => {
  const { alone, create, change, notes } = await forum();
  const readers = ['dan', 'eve', 'fay', 'gus'];
  const ids = await create(readers.map((login) => ({ createPerson: { login } })));
  const { hold, hits } = liveGateway(alone.node);
  const all = readers.map((login) => hold(login, '{ notes { nodes { voters { nodes { login } } } } }'));
  // Changing a hidden note makes the page run again, while its parts stay cached.
  for (const stars of [7, 8, 9]) {
    await change({ updateNote: { id: notes[1], stars } });
    for (const { answer } of all) await answer();
  }
  expect(hits()).toBeGreaterThan(0);
  await change({ addAssociation: { from: notes[0], type: 'votedby', to: ids[1], properties: { value: 1 } } });
  for (const { subject, answer } of all) expect((await answer()).includes('eve')).toBe(subject === 'eve');
});
