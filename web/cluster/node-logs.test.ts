import { expect, it } from 'vitest';
import { logRowsOf } from './node-logs.tsx';

/** A node whose log has entries of these terms, from index 1 on. */
function nodeOf(id: string, terms: readonly number[], commitIndex: number) {
  const log = terms.map((term, nth) => ({ index: `${nth + 1}`, term, committed: nth < commitIndex, summary: '' }));
  return { id, lastIndex: `${terms.length}`, log, usage: null };
}

it('puts equal indexes above each other, keeps the end of a log that is far behind, and marks what a former leader wrote alone', () => {
  const leader = { id: 'n2', term: 2, takeover: { from: 'n1', pauseMs: 1, firstIndex: '3' } };
  const nodes = [
    nodeOf('n2', [1, 1, 2, 2, 2, 2, 2], 6),
    nodeOf('n3', [1, 1, 2, 2, 2, 2], 5),
    nodeOf('n1', [1, 1, 1], 1),
  ];
  const rows = logRowsOf({ nodes, leader }, 4).map(({ id, entries, behind, gap }) => [
    id,
    entries.map(({ index, state }) => `${index} ${state}`).join(', '),
    behind,
    gap,
  ]);
  expect(rows).toEqual([
    ['n1', '2 waiting, 3 stale', 4, 2],
    ['n2', '4 committed, 5 committed, 6 committed, 7 waiting', 0, 0],
    ['n3', '4 committed, 5 committed, 6 waiting', 1, 1],
  ]);
});
