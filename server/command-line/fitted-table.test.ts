import { expect, test } from 'vitest';
import { fittedTable } from './fitted-table.ts';

const head = ['type', 'read', 'update'];
const row = [['Post'], ['group.members', 'but not group.banned'], ['author and group.members']];

test('cells stand side by side if they fit, and otherwise below each other', () => {
  expect(fittedTable(head, [row], 80)).toEqual([
    'type  read                  update',
    'Post  group.members         author and group.members',
    '      but not group.banned',
  ]);
  expect(fittedTable(head, [row], 40)).toEqual([
    'type Post',
    '  read    group.members',
    '          but not group.banned',
    '  update  author and group.members',
  ]);
});

test.each([40, 80, 120, 200])('long rules fit into %i columns, and lose nothing', (columns) => {
  const lines = fittedTable(head, [row, [['X'.repeat(50)], ['XX '.repeat(50)], ['X.'.repeat(50)]]], columns);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(columns);
  expect(lines.join('').match(/X/g)).toHaveLength(200);
});
