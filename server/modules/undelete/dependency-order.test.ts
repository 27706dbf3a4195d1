import { array, assert, nat, property } from 'fast-check';
import { expect, test } from 'vitest';
import { inDependencyOrder } from './dependency-order.ts';

test('each item comes once, after what it needs, and with exactly those that need it too', async () => {
  const graphs = array(array(nat(7), { maxLength: 3 }), { minLength: 8, maxLength: 8 });
  await assert(
    property(graphs, (needs) => {
      const reaches = (from: number, to: number): boolean => {
        const seen = new Set([from]);
        for (const item of seen) for (const next of needs[item] ?? []) seen.add(next);
        return seen.has(to);
      };
      const groups = [...inDependencyOrder(needs.keys(), (item) => (needs[item] ?? []).values())];
      expect(groups.flat().toSorted((a, b) => a - b)).toEqual([...needs.keys()]);
      for (const [nth, group] of groups.entries())
        for (const item of group)
          expect(
            groups
              .slice(nth)
              .flat()
              .filter((other) => reaches(item, other)),
          ).toEqual(group);
    }),
  );
});

test('a chain may be longer than the call stack', () => {
  expect([...inDependencyOrder([50_000], (item) => (item > 1 ? [item - 1] : []).values())]).toHaveLength(50_000);
});
