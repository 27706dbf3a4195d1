import { expect, test } from 'vitest';
import { conditionFields, nextSort, orderOf, whereOf, type Condition } from './list-conditions.ts';
import { tool } from './testing/types.ts';

test.each<[Condition, object | undefined]>([
  [['stars', 'gte', '4'], { stars: { gte: 4 } }],
  [['stars', 'in', '4\n9'], { stars: { in: [4, 9] } }],
  [['code', 'startsWith', 'dr'], { code: { startsWith: 'dr' } }],
  // `not` is a property of this type, so the operator has another name.
  [['code', 'not', 'drill'], { not_: { code: { eq: 'drill' } } }],
  [['stars', 'empty', ''], { stars: { eq: null } }],
  [['stars', 'set', ''], { not_: { stars: { eq: null } } }],
  [['owner', 'eq', 'u1'], { owner: { id: { eq: 'u1' } } }],
  [['owner', 'empty', ''], { owner: null }],
  [['fans', 'some', 'u1'], { fans: { some: { id: { eq: 'u1' } } } }],
  [['fans', 'empty', ''], { fans: { none: {} } }],
  [['fans', 'set', ''], { fans: { some: {} } }],
  // What an address may have that does not fit.
  [['stars', 'gte', 'many'], undefined],
  [['stars', 'contains', '4'], undefined],
  [['not', 'eq', 'true'], undefined],
  [['about', 'eq', 'u1'], undefined],
  [['__proto__', 'eq', 'x'], undefined],
])('the condition %j is %j', (condition, where) => {
  expect(whereOf(tool, [condition])).toEqual(where);
});

test('all conditions hold, also several about one property', () => {
  const between: readonly Condition[] = [
    ['stars', 'gte', '2'],
    ['stars', 'lte', '4'],
  ];
  expect(whereOf(tool, between)).toEqual({ and: [{ stars: { gte: 2 } }, { stars: { lte: 4 } }] });
});

test('what has an index can be filtered and sorted by, and so can the times', () => {
  const names = conditionFields(tool).map(({ name }) => name);
  expect(names).toEqual(['code', 'stars', 'createdAt', 'updatedAt', 'owner', 'fans']);
  expect(orderOf(tool, '-updatedAt')).toEqual({ updatedAt: 'DESC' });
  expect(orderOf(tool, 'not')).toBeUndefined();
});

test('entities without a value come last in both directions', () => {
  expect(orderOf(tool, 'stars')).toEqual({ stars: 'ASC_NULLS_LAST' });
  expect(orderOf(tool, '-stars')).toEqual({ stars: 'DESC' });
  expect(orderOf(tool, 'code')).toEqual({ code: 'ASC' });
});

test('a column is sorted in both directions, and then no more', () => {
  expect(nextSort('code', undefined)).toBe('code');
  expect(nextSort('code', 'code')).toBe('-code');
  expect(nextSort('code', '-code')).toBeUndefined();
  expect(nextSort('stars', 'code')).toBe('stars');
});
