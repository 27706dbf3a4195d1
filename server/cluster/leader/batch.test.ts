import { describe, expect, test } from 'vitest';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import { allChanges } from '#server/graph/evaluation/wanted-changes.ts';
import { idsPerEntryMax, type EntityId, type LogIndex, type NodeId } from '#server/graph/identifiers.ts';
import { decodePayload } from '#server/graph/payload/decode-payload.ts';
import { ReplayedGraph } from '#server/graph/testing/replayed-graph.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { change, SocialGraph } from '#server/graph/testing/social-graph.ts';
import { Batch, type BatchOptions } from './batch.ts';
import { LogEnd } from './entries-in-flight.ts';

const index = 900 as LogIndex;

function newBatch(
  options: Partial<Pick<BatchOptions, 'commandsMax' | 'bytesMax' | 'end' | 'changesAfter' | 'functions'>> = {},
): Batch {
  const { commandsMax = 10_000, bytesMax = 10_000_000, end = new LogEnd() } = options;
  return new Batch({
    index,
    time: 5_000_000,
    date: 5_000_000,
    keyTimes: { forgottenUntil: 0, futureUntil: 0, unseen: { since: 0, ms: 0, msBefore: 0 } },
    leader: 'n1' as NodeId,
    declarations: socialDeclarations,
    commandsMax,
    bytesMax,
    end,
    functions: options.functions ?? null,
    changesAfter: options.changesAfter ?? (() => []),
  });
}

let keys = 0;
const request = (...operations: Operation[]) => ({
  idempotencyKey: `key-${(keys += 1)}`,
  hash: 'hash',
  command: { operations },
});
const create = (handle: string): Operation => ({
  kind: 'create-entity',
  type: 'User',
  properties: { handle, name: handle },
});
const rename = (id: EntityId, name: string): Operation => ({
  kind: 'update-entity',
  id,
  expectedType: null,
  properties: { name },
  ifVersion: null,
});

function someone(): { readonly graph: SocialGraph; readonly id: EntityId } {
  const graph = new SocialGraph();
  const { outcome } = graph.run(create('ada'));
  const id = outcome.kind === 'done' ? outcome.results[0]?.id : null;
  if (id === null || id === undefined) throw new Error('nobody was created');
  return { graph, id };
}

describe('a batch', () => {
  test('lets each command see those before it', () => {
    const batch = newBatch();
    const view = new ReplayedGraph();
    expect(batch.add(request(create('ada')), view)).toEqual({ kind: 'added' });
    expect(batch.add(request(create('ada')), view)).toEqual({ kind: 'added' });
    expect(batch.records.map(({ outcome }) => outcome.kind)).toEqual(['done', 'refused']);
    expect(batch.records[1]?.effects).toEqual([]);
  });

  test('ends before a second command that changes the same entity', () => {
    const { graph, id } = someone();
    const batch = newBatch();
    expect(batch.add(request(rename(id, 'Ada')), graph.replayed)).toEqual({ kind: 'added' });
    expect(batch.add(request(rename(id, 'Countess')), graph.replayed)).toEqual({ kind: 'full' });
    expect(batch.size).toBe(1);
  });

  test('ends before it would make a 4,097th id', () => {
    const batch = newBatch();
    const view = new ReplayedGraph();
    for (let command = 0; command < 4; command++) {
      const operations = Array.from({ length: 1_000 }, (_, i) => create(`u${command}-${i}`));
      expect(batch.add(request(...operations), view)).toEqual({ kind: 'added' });
    }
    expect(batch.add(request(...Array.from({ length: 97 }, (_, i) => create(`v${i}`))), view)).toEqual({
      kind: 'full',
    });
    expect(batch.add(request(...Array.from({ length: 96 }, (_, i) => create(`w${i}`))), view)).toEqual({
      kind: 'added',
    });
    const last = batch.records.at(-1)?.outcome;
    const ids = last?.kind === 'done' ? last.results.map(({ id }) => id) : [];
    expect(ids.at(-1)).toBe(index * idsPerEntryMax + idsPerEntryMax - 1);
  });

  test('ends at its count and its bytes, but takes one command of any size', () => {
    const view = new ReplayedGraph();
    const small = newBatch({ commandsMax: 1 });
    expect(small.add(request(create('a')), view).kind).toBe('added');
    expect(small.add(request(create('b')), view).kind).toBe('full');
    const narrow = newBatch({ bytesMax: 10 });
    expect(narrow.add(request(create('a')), view).kind).toBe('added');
    expect(narrow.add(request(create('b')), view).kind).toBe('full');
  });

  test('says what is missing in the view, and gives out no id for it', () => {
    const batch = newBatch();
    const knowing = new ReplayedGraph();
    const ignorant = { ...emptyView, unique: () => undefined };
    expect(batch.add(request(create('ada')), ignorant)).toMatchObject({ kind: 'missing' });
    batch.add(request(create('ada')), knowing);
    expect(batch.records[0]?.outcome).toMatchObject({ results: [{ id: index * idsPerEntryMax }] });
  });

  test('refuses, in the log, a command that would make the entry too large for a frame', () => {
    const graph = new SocialGraph();
    const text = 'x'.repeat(8_000);
    const ids: EntityId[] = [];
    for (let i = 0; i < 600; i++) {
      const { outcome } = graph.run({
        kind: 'create-entity',
        type: 'Status',
        properties: { text: 'long', extra: [text] },
      });
      if (outcome.kind === 'done' && outcome.results[0]?.id) ids.push(outcome.results[0].id);
    }
    const batch = newBatch();
    const edits = ids.map((id): Operation => ({
      kind: 'update-entity',
      id,
      expectedType: null,
      properties: { text: 'short' },
      ifVersion: null,
    }));
    expect(batch.add(request(...edits), graph.replayed)).toEqual({ kind: 'added' });
    expect(batch.records[0]).toMatchObject({ outcome: { kind: 'refused', code: 'TOO_LARGE' }, effects: [] });
  });

  test('is read from its bytes as it was made', () => {
    const batch = newBatch();
    batch.add(request(create('ada')), new ReplayedGraph());
    expect(decodePayload(batch.encode(), index)).toMatchObject({ kind: 'mutations', records: batch.records });
  });
});

const emptyView = {
  entity: () => null,
  unique: () => null,
  association: () => null,
  count: () => 0,
  list: () => ({ edges: [], complete: true }),
};

test('a batch is evaluated on top of the entries in flight', () => {
  const graph = new SocialGraph();
  const [ada, bob, cem] = ['ada', 'bob', 'cem'].map((handle) => {
    const { outcome } = graph.run(create(handle));
    return outcome.kind === 'done' ? outcome.results[0]?.id : null;
  }) as [EntityId, EntityId, EntityId];
  const befriend = (from: EntityId, to: EntityId): Operation => ({
    kind: 'add-association',
    from,
    type: 'friend',
    to,
    time: null,
    properties: {},
    ifPresent: 'keep',
  });
  const first = newBatch();
  first.add(request(befriend(ada, bob)), graph.replayed);
  const end = new LogEnd();
  for (const { effects } of first.records) end.add(effects);
  const second = newBatch({ end });
  second.add(request(befriend(ada, cem)), graph.replayed);
  const counts = second.records[0]?.effects.filter((effect) => effect.kind === 'count-put' && effect.from === ada);
  expect(counts).toMatchObject([{ count: 2 }]);
  // The same entity may be changed in each of them, but only once in one.
  for (const { effects } of second.records) end.add(effects);
  const third = newBatch({ end });
  expect(third.add(request(befriend(ada, cem)), graph.replayed).kind).toBe('added');
});

describe('a bulk mutation', () => {
  const { graph, id: ada } = someone();
  const renameAll = () => {
    const { command, ...rest } = request(rename(ada, 'Somebody'));
    return {
      ...rest,
      command: { ...command, matches: { type: 'User', where: [], asOfIndex: 1 as LogIndex, ids: [ada] } },
    };
  };

  test('is outdated by an earlier command of its own batch', () => {
    expect(newBatch().add(renameAll(), graph.replayed)).toEqual({ kind: 'added' });
    const batch = newBatch();
    batch.add(request(create('bob')), graph.replayed);
    expect(() => batch.add(renameAll(), graph.replayed)).toThrow('keep changing');
    expect(batch.size).toBe(1);
  });

  test('is outdated if the changes since its search are not known', () => {
    expect(() => newBatch({ changesAfter: () => undefined }).add(renameAll(), graph.replayed)).toThrow('keep changing');
  });
});

describe('a trigger that counts at one person for each new status', () => {
  const post: Operation = { kind: 'create-entity', type: 'Status', properties: { text: 'hi' } };

  function counting(countOf: (id: EntityId, count: number) => Operation = (id, count) => change(id, { count })) {
    const { graph, id } = someone();
    const functions: AppFunctions = {
      loading: null,
      has: () => true,
      call: (_, { execute }) => (execute([post]), [id]),
      triggerOf: (type) => (type === 'Status' ? allChanges : undefined),
      runTriggers: ([first], { draft, execute }) => {
        execute([countOf(id, Number(draft.entity(id)?.properties['count'] ?? 0) + 1)]);
        return first;
      },
    };
    const kindsOf = (...commands: (readonly Operation[])[]) => {
      const batch = newBatch({ functions });
      const kinds = commands.map((operations) => batch.add(request(...operations), graph.replayed).kind);
      const after = graph.replayed.copy();
      for (const { effects } of batch.records) after.apply(effects);
      return { kinds, person: after.entity(id) };
    };
    return { id, kindsOf };
  }

  test('does not end the batch, and loses no update', () => {
    expect(counting().kindsOf([post], [post], [post])).toMatchObject({
      kinds: ['added', 'added', 'added'],
      person: { version: index, properties: { count: 3 } },
    });
  });

  test('shares no entry with a command that changes, names or returns the person', () => {
    const { id, kindsOf } = counting();
    const naming: readonly Operation[] = [change(id, {}), post];
    const call: Operation = { kind: 'call', name: 'post', input: {} };
    for (const other of [[rename(id, 'Ada')], [rename(id, 'Ada'), post], naming, [call]]) {
      expect(kindsOf([post], other).kinds).toEqual(['added', 'full']);
      expect(kindsOf(other, [post]).kinds).toEqual(['added', 'full']);
    }
  });

  test('ends the batch if it changes a key again', () => {
    const { kindsOf } = counting((id, count) => change(id, { count, handle: `ada${count}` }));
    expect(kindsOf([post], [post]).kinds).toEqual(['added', 'full']);
  });
});
