import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Effect, AppliedEntry, Outcome } from '#server/graph/payload/log-payload.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { touchOfKey, touchOfMutation } from '#server/graph/dependencies.ts';
import { commandSketch } from '#server/graph/testing/arbitrary-command.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { Tail } from './tail.ts';
import { DecodedTail } from './testing/decoded-tail.ts';
import { historyOf, type History } from './testing/random-history.ts';

const at = (index: number): LogIndex => index as LogIndex;
const id = (number: number): EntityId => number as EntityId;
const done: Outcome = { kind: 'done', results: [] };
const leader = 'n1' as NodeId;

function entry(index: number, effects: Effect[] = [], more: { key?: string; outcome?: Outcome } = {}): AppliedEntry {
  const record = { key: more.key ?? `key-${index}`, hash: `hash-${index}`, outcome: more.outcome ?? done, effects };
  return {
    index: at(index),
    term: 1 as Term,
    payload: { kind: 'mutations', time: index * 10, leader, records: [record] },
  };
}

function count(from: number, type: string, value: number): Effect {
  return { kind: 'count-put', from: id(from), type, count: value };
}

function put(from: number, type: string, to: number): Effect {
  const association = { from: id(from), type, to: id(to), time: 1, properties: {}, version: at(1) };
  return { kind: 'association-put', association };
}

function append(tail: Tail, entry: AppliedEntry): void {
  tail.append(logged(entry));
}

const nothingBefore = { bytesMax: Infinity, entriesMax: Infinity, keepAfter: at(1_000_000) };

test('it tells what touched a key after an index, in order, and nothing of other keys', () => {
  const tail = new Tail(at(0));
  const gone: Effect = { kind: 'association-removed', from: id(1), type: 'friend', to: id(2) };
  append(tail, entry(1, [put(1, 'friend', 2), count(1, 'friend', 1)]));
  append(tail, entry(2, [put(1, 'friend', 3), put(1, 'likes', 2), put(4, 'friend', 2)]));
  append(tail, entry(3, [gone, count(1, 'friend', 1)]));
  append(tail, entry(4, [{ kind: 'key-put', type: 'User', key: 'ann', id: id(1) }]));
  const list = { kind: 'list', from: id(1), type: 'friend', length: 9 } as const;
  expect(tail.touched(list, at(0))).toEqual([put(1, 'friend', 2), put(1, 'friend', 3), gone]);
  expect(tail.touched(list, at(1))).toEqual([put(1, 'friend', 3), gone]);
  expect(tail.touched(list, at(3))).toEqual([]);
  expect(tail.touched({ kind: 'association', from: id(1), type: 'friend', to: id(2) }, at(0))).toEqual([
    put(1, 'friend', 2),
    gone,
  ]);
  expect(tail.touched({ kind: 'count', from: id(1), type: 'friend' }, at(1))).toEqual([count(1, 'friend', 1)]);
  expect(tail.touched({ kind: 'count', from: id(1), type: 'likes' }, at(0))).toEqual([]);
  expect(tail.touched({ kind: 'unique', type: 'User', key: 'ann' }, at(3))).toHaveLength(1);
  expect(tail.touched({ kind: 'unique', type: 'Photo', key: 'ann' }, at(0))).toEqual([]);
});

test('a mutation and an entity whose numbers are the same are told apart', () => {
  const identityOf = (number: number): number => touchOfKey({ kind: 'entity', id: id(number) }).identity;
  const entities = new Map(Array.from({ length: 500_000 }, (_, number) => [identityOf(number), number]));
  let nth = 0;
  while (!entities.has(touchOfMutation(`key-${nth}`).identity)) nth += 1;
  const key = `key-${nth}`;
  const twin = id(entities.get(touchOfMutation(key).identity) ?? 0);
  const removed: Effect = { kind: 'entity-removed', id: twin, type: 'User' };

  const tail = new Tail(at(0));
  append(tail, entry(1, [removed], { key: 'another' }));
  expect(tail.outcome(key)).toBeUndefined();
  append(tail, entry(2, [count(1, 'friend', 1)], { key }));
  expect(tail.outcome(key)).toMatchObject({ key, index: 2 });
  expect(tail.touched({ kind: 'entity', id: twin }, at(0))).toEqual([removed]);
  expect(tail.lastEffect({ kind: 'entity', id: twin })).toEqual(removed);
});

test('trimming takes the oldest beyond the bounds, and never what must be kept', () => {
  const tail = new Tail(at(107));
  for (let index = 108; index <= 120; index++) append(tail, entry(index, [count(1, 'friend', 5)]));
  const each = tail.bytes / 13;
  tail.trim({ keepAfter: at(120), bytesMax: 10 * each, entriesMax: 100 });
  expect([tail.horizon, tail.size, tail.bytes, tail.oldestTime]).toEqual([110, 10, 10 * each, 1110]);
  tail.trim({ keepAfter: at(120), bytesMax: Infinity, entriesMax: 8 });
  expect([tail.horizon, tail.lastIndex]).toEqual([112, 120]);
  tail.trim({ keepAfter: at(114), bytesMax: 0, entriesMax: 0 });
  expect([tail.horizon, tail.size, tail.bytes]).toEqual([114, 6, 6 * each]);
  const friends = { kind: 'count', from: id(1), type: 'friend' } as const;
  expect(tail.touched(friends, at(114))).toHaveLength(6);
  expect(() => tail.touched(friends, at(113))).toThrow('the tail starts after 114');
  tail.trim({ keepAfter: at(120), bytesMax: 0, entriesMax: 0 });
  expect([tail.horizon, tail.size, tail.bytes, tail.oldestTime]).toEqual([120, 0, 0, null]);
});

test('entries after an index are all there, or it says that they are not', () => {
  const tail = new Tail(at(2));
  for (let index = 3; index <= 3_000; index++) append(tail, entry(index));
  expect(tail.since(at(2_998))?.map(({ index }) => index)).toEqual([2_999, 3_000]);
  expect(tail.since(at(3_000))).toEqual([]);
  expect(tail.since(at(1))).toBeUndefined();
  tail.trim({ ...nothingBefore, entriesMax: 10 });
  expect(tail.since(at(2_989))).toBeUndefined();
  expect(tail.since(at(2_990))?.[0]?.index).toBe(2_991);
  expect([tail.at(at(2_990)), tail.at(at(2_991))?.index, tail.at(at(3_001))]).toEqual([undefined, 2_991, undefined]);
});

test('a gap in the log is refused', () => {
  const tail = new Tail(at(2));
  expect(() => append(tail, entry(4))).toThrow('entry 4 after 2');
});

test('what became of a mutation is known as long as its entry is held; a deletion that ended later is known by its end', () => {
  const tail = new Tail(at(0));
  append(tail, entry(1, [], { key: 'big', outcome: { kind: 'pending' } }));
  append(tail, entry(2, [], { key: 'small' }));
  append(tail, { index: at(3), term: 1 as Term, payload: null });
  append(tail, entry(4, [], { key: 'big' }));
  const common = { term: 1, leader: 'n1' };
  expect(tail.outcome('big')).toEqual({ key: 'big', hash: 'hash-4', index: 4, time: 40, outcome: done, ...common });
  tail.trim({ ...nothingBefore, entriesMax: 2 });
  expect([tail.outcome('small'), tail.outcome('big')?.index]).toEqual([undefined, 4]);
});

test('keys recorded before an expiry are forgotten from that entry on', () => {
  const tail = new Tail(at(0));
  append(tail, entry(1));
  append(tail, entry(2));
  append(tail, { index: at(3), term: 1 as Term, payload: { kind: 'expiry', time: 30, leader, before: 20 } });
  expect([tail.outcome('key-1'), tail.outcome('key-2')?.index]).toEqual([undefined, 2]);
});

test('an emptied tail goes on after its new horizon', () => {
  const tail = new Tail(at(0));
  append(tail, entry(1, [count(1, 'friend', 1)]));
  tail.clear(at(9));
  expect([tail.horizon, tail.lastIndex, tail.bytes, tail.outcome('key-1')]).toEqual([9, 9, 0, undefined]);
  expect(tail.touched({ kind: 'count', from: id(1), type: 'friend' }, at(9))).toEqual([]);
  append(tail, entry(10));
});

// Goal: packing and indexes change no answer. Method: logs of random real commands, trimmed at random. Every question goes to the tail and
// to a plain list of decoded entries.
test('it answers as a plain list of decoded entries does', async () => {
  const sketches = fc.array(commandSketch, { minLength: 10, maxLength: 80, size: 'max' });
  const horizons = fc.array(fc.nat(90), { maxLength: 4 });
  let compared = 0;
  const property = fc.property(sketches, horizons, fc.nat(60), (commands, trims, expiryAt) => {
    const history = historyOf(commands);
    const tail = new Tail(at(0));
    const plain = new DecodedTail(at(0));
    for (const known of history.entries) {
      const { index, term } = known;
      const time = index;
      const expiry: AppliedEntry = { index, term, payload: { kind: 'expiry', time, leader, before: index / 2 } };
      const next = index === expiryAt ? expiry : logged(known);
      append(tail, next);
      plain.append(next);
      if (trims.includes(index)) {
        const keepAfter = at(Math.max(plain.horizon, index - 20));
        tail.trim({ keepAfter, bytesMax: 0, entriesMax: 0 });
        plain.trimTo(keepAfter);
      }
      if (index % 13 === 0) compared += compare({ tail, plain, history });
    }
    compared += compare({ tail, plain, history });
  });
  await fc.assert(property, { numRuns: scaled(60) });
  if (isFullLength) expect(compared).toBeGreaterThan(1_000);
});

function compare(options: { readonly tail: Tail; readonly plain: DecodedTail; readonly history: History }): number {
  const { tail, plain, history } = options;
  const { horizon } = plain;
  expect([tail.horizon, tail.oldestTime, tail.size]).toEqual([horizon, plain.oldestTime, plain.entries.length]);
  const decoded = ({ index, term, payload }: AppliedEntry): AppliedEntry => ({ index, term, payload });
  expect(tail.since(horizon)?.map(decoded)).toEqual(plain.entries.map(decoded));
  let effects = 0;
  for (const after of [horizon, at(Math.floor((horizon + tail.lastIndex) / 2))]) {
    for (const key of keysOf(history)) {
      const touched = plain.touched(key, after);
      expect(tail.touched(key, after), JSON.stringify(key)).toEqual(touched);
      effects += touched.length;
    }
    for (const type of socialDeclarations.entities.keys())
      expect(tail.madeOrRemoved(type, after)).toEqual(plain.madeOrRemoved(type, after));
    for (const dependency of history.ids) {
      const dependencies = new Set([dependency, id(1)]);
      expect(tail.about(dependencies, after, 7)).toEqual(plain.about(dependencies, after).slice(0, 7));
    }
  }
  for (const key of keysOf(history)) {
    const touched = plain.touched(key, horizon);
    expect(tail.lastEffect(key), JSON.stringify(key)).toEqual(touched.at(-1) ?? null);
    expect(tail.allTouched(key), JSON.stringify(key)).toEqual(touched);
  }
  for (const { index } of history.entries)
    expect(tail.outcome(`key-${index}`), `key-${index}`).toEqual(plain.outcome(`key-${index}`));
  return effects;
}

function keysOf({ ids }: History): readonly CacheKey[] {
  const unique = ['a', 'b', 'c', 'd', 'é'].map((key): CacheKey => ({ kind: 'unique', type: 'User', key }));
  const types = [...socialDeclarations.associations.keys()];
  return ids.flatMap((from, position): readonly CacheKey[] => {
    const type = types[position % types.length] ?? '';
    const to = ids[(position * 7) % ids.length] ?? from;
    return [
      { kind: 'entity', id: from },
      { kind: 'count', from, type },
      { kind: 'list', from, type, length: 9 },
      { kind: 'association', from, type, to },
      ...unique,
    ];
  });
}

test('each effect of a record that changes two lists by turns is read once', () => {
  const tail = new Tail(at(0));
  const effects = [put(1, 'friend', 2), put(1, 'likes', 3), put(1, 'friend', 4), put(1, 'likes', 5)];
  append(tail, entry(1, effects));
  for (const type of ['friend', 'likes']) {
    const key = { kind: 'list', from: id(1), type, length: 9 } as const;
    expect(tail.touched(key, at(0))).toHaveLength(2);
    expect(tail.allTouched(key)).toHaveLength(2);
  }
});

test('an effect of a record with thousands of them is found without reading the others', () => {
  const tail = new Tail(at(0));
  const people = Array.from({ length: 20_000 }, (_, position) => position + 1);
  append(
    tail,
    entry(1, [...people.map((from) => put(from, 'friend', 1)), ...people.map((from) => count(from, 'friend', from))]),
  );
  for (const from of [1, 7_777, 20_000]) {
    expect(tail.lastEffect({ kind: 'count', from: id(from), type: 'friend' })).toEqual(count(from, 'friend', from));
    expect(tail.allTouched({ kind: 'list', from: id(from), type: 'friend', length: 9 })).toHaveLength(1);
  }
});

test('touches of one entry and of many go on over any number of segments', () => {
  const tail = new Tail(at(0));
  const edges = Array.from({ length: 30_000 }, (_, position) => count(position + 1, 'friend', position));
  for (let index = 1; index <= 9; index++) {
    const records = edges.map((effect, position) => ({
      key: `${index} ${position}`,
      hash: 'h',
      outcome: done,
      effects: [effect],
    }));
    append(tail, { index: at(index), term: 1 as Term, payload: { kind: 'mutations', time: index, leader, records } });
  }
  const last = { kind: 'count', from: id(30_000), type: 'friend' } as const;
  expect(tail.touched(last, at(0))).toHaveLength(9);
  expect(tail.outcome('5 29999')?.index).toBe(5);
  tail.trim({ ...nothingBefore, entriesMax: 3 });
  expect([tail.touched(last, at(6)).length, tail.outcome('6 29999'), tail.outcome('7 0')?.index]).toEqual([
    3,
    undefined,
    7,
  ]);
  tail.trim({ ...nothingBefore, entriesMax: 0 });
  expect(tail.bytes).toBe(0);
});
