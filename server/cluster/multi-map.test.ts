import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MultiMap } from './multi-map.ts';

test('it holds what a map of sets holds, in the same order', async () => {
  const values = Array.from({ length: 14 }, (_, nth) => ({ nth }));
  const action = fc.oneof(
    { arbitrary: fc.constant('add'), weight: 30 },
    { arbitrary: fc.constant('delete'), weight: 15 },
    fc.constant('take'),
  );
  const step = fc.tuple(action, fc.nat(1), fc.constantFrom(...values));
  await fc.assert(
    fc.property(fc.array(step, { size: 'large' }), (steps) => {
      const map = new MultiMap<number, object>();
      const sets = [new Set<object>(), new Set<object>()];
      for (const [kind, key, value] of steps) {
        const set = sets[key] ?? expect.unreachable();
        if (kind === 'take') {
          expect([...(map.take(key) ?? [])]).toEqual([...set]);
          set.clear();
        } else {
          map[kind](key, value);
          set[kind](value);
        }
        expect(sets.map((_, each) => [...map.get(each)])).toEqual(sets.map((each) => [...each]));
        expect(map.keys().toSorted((a, b) => a - b)).toEqual([0, 1].filter((each) => sets[each]?.size));
      }
    }),
  );
});
