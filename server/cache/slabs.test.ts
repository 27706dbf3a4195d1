// Goal: each block keeps its words while others come, go and move, and little memory is left unused. Method: random changes, beside plain arrays.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { freedWord, Handles, noAddress, offsetOf, Slabs, wordBytes } from './slabs.ts';

function slabsWith(count: number) {
  const handles = new Handles();
  const slabs = new Slabs(handles);
  const blockOf = (owner: number, length: number): Int32Array => {
    const address = handles.addressOf(owner);
    return slabs.wordsAt(address).subarray(offsetOf(address), offsetOf(address) + length);
  };
  return { handles, slabs, blockOf, owners: Array.from({ length: count }, () => handles.add()) };
}

test('each block keeps its words through every resize and free of any block', async () => {
  const words = fc.oneof(
    { weight: 20, arbitrary: fc.constantFrom(0, 1, 5, 70, 300) },
    { weight: 5, arbitrary: fc.nat(2_000) },
    { weight: 1, arbitrary: fc.constantFrom(80_000, 2 ** 18 - 1, 2 ** 18, 300_000) },
  );
  const step = fc.record({ owner: fc.nat(29), length: fc.option(words, { freq: 4 }) });
  const property = fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
    const { handles, slabs, blockOf, owners } = slabsWith(30);
    const model = new Map<number, Int32Array>();
    for (const [nth, { owner, length }] of steps.entries()) {
      if (length === null) {
        slabs.free(owner);
        model.delete(owner);
        continue;
      }
      expect(slabs.capacityAt(slabs.resize(owner, length))).toBeGreaterThanOrEqual(length);
      const kept = model.get(owner)?.subarray(0, length) ?? new Int32Array(0);
      const expected = new Int32Array(length).fill(nth).fill(-nth, length - 1);
      expected.set(kept);
      blockOf(owner, length).set(expected.subarray(kept.length), kept.length);
      model.set(owner, expected);
    }
    const bytesIn = (block: Int32Array) => Buffer.from(block.slice().buffer);
    for (const [owner, expected] of model)
      expect(bytesIn(blockOf(owner, expected.length)).equals(bytesIn(expected))).toBe(true);
    expect(owners.filter((owner) => handles.addressOf(owner) !== noAddress)).toHaveLength(model.size);
    for (const owner of owners) slabs.free(owner);
    expect(slabs.reservedBytes).toBe(0);
  });
  await fc.assert(property, { numRuns: scaled(100) });
});

test('the pages take little more than the blocks, also when sizes shift and most blocks are freed', () => {
  const { slabs, owners } = slabsWith(40_000);
  const counted = (): number => owners.reduce((sum, owner) => sum + slabs.bytesOf(owner), 0);
  for (const least of [10, 200, 50]) {
    for (const owner of owners) slabs.resize(owner, least + (owner % least));
    expect(counted()).toBeLessThan(1.07 * owners.length * 1.5 * least * wordBytes);
    expect(slabs.reservedBytes).toBeLessThan(1.25 * counted());
  }
  for (const owner of owners) if (owner % 7 > 0) slabs.free(owner);
  expect(slabs.reservedBytes).toBeLessThan(1.25 * counted());
});

test('blocks on full pages, which share a region, stay apart as words and as bytes', () => {
  const { handles, slabs, owners } = slabsWith(600);
  for (const owner of owners) {
    const address = slabs.resize(owner, 10_000);
    slabs.wordsAt(address).fill(owner, offsetOf(address), offsetOf(address) + 10_000);
  }
  for (const owner of owners) if (owner % 3 === 0) slabs.free(owner);
  const kept = owners.filter((owner) => owner % 3 > 0);
  const lastWords = kept
    .map((owner) => handles.addressOf(owner))
    .map((address) => slabs.bytesAt(address).readInt32LE((offsetOf(address) + 9_999) * wordBytes));
  expect(lastWords).toEqual(kept);
  expect(slabs.wordsAt(handles.addressOf(350)).buffer).toBeInstanceOf(SharedArrayBuffer);
});

test('the place that a block has left is overwritten', () => {
  const { slabs, blockOf, owners } = slabsWith(3);
  for (const owner of owners) slabs.resize(owner, 2);
  const left = blockOf(2, 2).fill(7);
  slabs.free(0);
  expect([...left, ...blockOf(2, 2)]).toEqual([freedWord, freedWord, 7, 7]);
});

test('a page that one class has left serves another one', () => {
  const { slabs } = slabsWith(2);
  const page = slabs.wordsAt(slabs.resize(0, 127));
  slabs.free(0);
  expect(slabs.wordsAt(slabs.resize(1, 63))).toBe(page);
});

test('a removed handle is used again, without an address', () => {
  const { handles } = slabsWith(3_000);
  for (const handle of [5, 2_500]) handles.remove(handle);
  const added = [handles.add(), handles.add(), handles.add()];
  expect(added).toEqual([2_500, 5, 3_000]);
  expect(added.map((handle) => handles.addressOf(handle))).toEqual([noAddress, noAddress, noAddress]);
});
