/**
 * Goal: values stay as they were put while others are replaced, evicted and moved, and so do those that were handed out. A freed block is never read.
 * Method: random values of all kinds and many sizes, beside a Map. There are more entities than are kept as objects, so their texts are read.
 * The same check must then notice deliberate faults of the allocator.
 */
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';
import { RecordTable } from './record-table.ts';
import { Handles, noAddress, Slabs } from './slabs.ts';
import { plainRecords } from './testing/plain-records.ts';

const steps = 12_000;

function drawValue(pick: (below: number) => number): readonly [CacheKey, CacheValue] {
  const from = (1 + pick(3_000)) as EntityId;
  const version = pick(1_000) as LogIndex;
  const text = (): string =>
    `${pick(1_000)}${'aé\ud83d'.charAt(pick(3))}`.repeat(pick(50) > 0 ? pick(20) : pick(5_000));
  const edge = (to: number, time: number): Association => {
    const properties = pick(8) > 0 ? {} : { text: text() };
    return { from, type: 'likes', to: to as EntityId, time, properties, version };
  };
  switch (pick(6)) {
    case 0:
      return [
        { kind: 'unique', type: 'User', key: `${from}${'ő'.repeat(from % 9)}` },
        { kind: 'unique', id: (1 + version) as EntityId },
      ];
    case 1:
      return [
        { kind: 'association', from, type: 'likes', to: (from + 1) as EntityId },
        { kind: 'association', association: pick(3) === 0 ? null : edge(from + 1, pick(100) - 10) },
      ];
    case 2: {
      const edges = Array.from({ length: pick(40) > 0 ? pick(5) : pick(200) }, (_, nth) => edge(1 + nth, 150 - nth));
      return [
        { kind: 'list', from, type: 'likes', length: 1 },
        { kind: 'list', prefix: { edges, complete: true } },
      ];
    }
    default: {
      const rest = { createdAt: 1, updatedAt: 2, version, deletingKey: null };
      return [
        { kind: 'entity', id: from },
        { kind: 'entity', entity: { id: from, type: 'User', properties: { text: text() }, ...rest } },
      ];
    }
  }
}

function run(seed: number, bytesMax: number): void {
  let state = seed;
  const pick = (below: number): number => (mix((state += 0x9e37_79b1)) >>> 0) % below;
  const records = plainRecords(bytesMax);
  const model = new Map<string, readonly [CacheKey, CacheValue]>();
  const handedOut: (readonly [CacheValue, CacheValue])[] = [];
  const read = (key: CacheKey, expected: CacheValue): void => {
    const record = records.recordOf(key);
    assert(record >= 0 || records.eviction.hasBeenFull, 'a value is lost');
    if (record >= 0) handedOut.push([records.valueAt(record), expected]);
  };
  for (let step = 0; step < steps; step++) {
    const [key, value] = drawValue(pick);
    const name = JSON.stringify(key);
    const before = model.get(name);
    if (before !== undefined) read(...before);
    const record = records.put(key, value);
    model.set(name, [key, value]);
    if (pick(10) === 0 && model.delete(name)) records.drop(record);
    records.eviction.makeSpace();
  }
  for (const each of model.values()) read(...each);
  records.eviction.assertInvariants();
  assert(handedOut.length > 0, 'nothing was read');
  for (const [found, expected] of handedOut) assert(isDeepStrictEqual(found, expected), 'a value has changed');
}

test.each([50_000, 400_000, 100_000_000])('a cache of %i bytes returns each value as it was put', async (bytesMax) => {
  const property = fc.property(fc.integer(), (seed) => run(seed, bytesMax));
  await fc.assert(property, { numRuns: scaled(4), endOnFailure: true });
});

const noticed = /freed|a value (has changed|is lost)|not in the index/;

test.each([
  ['a list', RecordTable.prototype],
  ['a text', Handles.prototype],
])('it is noticed if %s keeps its old address when it moves', (_, addresses) => {
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its object.
  const { setAddress } = addresses;
  using spy = vi.spyOn(addresses, 'setAddress');
  spy.mockImplementation(function (this: typeof addresses, owner: number, address: number) {
    if (address <= noAddress || this.addressOf(owner) <= noAddress) setAddress.call(this, owner, address);
  });
  expect(() => run(1, 100_000_000)).toThrow(noticed);
});

test('it is noticed if a block is read after it was freed', () => {
  const records = plainRecords(1_000);
  const from = 1 as EntityId;
  const edges = [{ from, type: 'likes', to: from, time: 1, properties: {}, version: 1 as LogIndex }];
  const put = (type: string) =>
    records.put({ kind: 'list', from, type, length: 1 }, { kind: 'list', prefix: { edges, complete: true } });
  const [kept, freed] = [put('likes'), put('knows')];
  const address = records.table.addressOf(freed);
  using free = vi.spyOn(Slabs.prototype, 'free');
  records.drop(freed);
  records.table.setAddress(kept, address);
  expect(free).toHaveBeenCalledWith(freed);
  expect(() => records.valueAt(kept)).toThrow('a freed list is read');
});
