import { expect, it } from 'vitest';
import { logRowsOf } from './node-logs.tsx';

/** A node whose log has entries of these terms, from index 1 on. */
function nodeOf(id: string, terms: readonly number[], commitIndex: number) {
  const log = terms.map((term, nth) => ({ index: `${nth + 1}`, term, committed: nth < commitIndex, summary: '' }));
  const indexes = { lastIndex: `${terms.length}`, commitIndex: `${commitIndex}`, appliedIndex: `${commitIndex}` };
  return { id, term: terms.at(-1) ?? 0, reachable: true, ...indexes, log, usage: null };
}

it('puts equal indexes above each other, keeps the end of a log that is far behind, and marks what a former leader wrote alone', () => {
  const leader = { id: 'n2', term: 2, takeover: { from: 'n1', pauseMs: 1, firstIndex: '3' } };
  const nodes = [
    nodeOf('n2', [1, 1, 2, 2, 2, 2, 2], 6),
    nodeOf('n3', [1, 1, 2, 2, 2, 2], 5),
    nodeOf('n1', [1, 1, 1], 1),
  ];
  const rows = logRowsOf({ nodes, leader, commitIndex: '6', links: [] }, 4).map(({ id, entries, behind, gap }) => [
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

it('shows the same log for followers whose reports are newer or older than that of the leader', () => {
  const nodes = [nodeOf('n1', [1, 1, 1], 3), nodeOf('n2', [1, 1, 1, 1, 1], 5), nodeOf('n3', [1], 0)];
  const links = ['n2', 'n3'].map((to) => ({ from: 'n1', to, matchIndex: '3' }));
  const rows = logRowsOf({ nodes, links, commitIndex: '5', leader: { id: 'n1', term: 1, takeover: null } }, 4);
  const row = { behind: 0, entries: ['1', '2', '3'].map((index) => ({ index, state: 'committed' })) };
  expect(rows).toMatchObject([row, row, row]);
});

it('shows the reported entries of a node that is catching up from far behind', () => {
  const leading = nodeOf('n1', [1, 1, 1, 1, 1, 1, 1, 1], 8);
  const nodes = [{ ...leading, log: leading.log.slice(-4) }, nodeOf('n2', [1, 1], 2)];
  const links = [{ from: 'n1', to: 'n2', matchIndex: '3' }];
  const [, row] = logRowsOf({ nodes, links, commitIndex: '8', leader: { id: 'n1', term: 1, takeover: null } }, 4);
  expect(row).toMatchObject({ behind: 5, entries: [{ index: '1' }, { index: '2' }] });
});
