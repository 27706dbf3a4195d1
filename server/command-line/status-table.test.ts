import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { statusTable, type ClusterStatus } from './status-table.ts';

const now = new Date('2027-01-01T12:00:00Z');
const node = {
  id: 'n1',
  publicUrl: 'http://127.0.0.1:4000',
  role: 'FOLLOWER',
  voter: true,
  term: 7,
  commitIndex: '120000',
  lastIndex: '120000',
  appliedIndex: '120000',
  plugged: true,
  repairing: false,
  reachable: true,
  problems: [],
  lastHeardAt: now.toISOString(),
  uptimeSeconds: 90,
  version: '0.2.0',
  cache: { hitRate: 0.987, entries: 51_200 },
};
const cluster: ClusterStatus = {
  id: '3f2a',
  term: 7,
  leader: { id: 'n2' },
  hasQuorum: true,
  commitIndex: '120000',
  nodes: [
    node,
    { ...node, id: 'n2', role: 'LEADER', uptimeSeconds: 200_000 },
    { ...node, id: 'n3', reachable: false, lastHeardAt: '2027-01-01T11:50:00Z', appliedIndex: '100000' },
    { ...node, id: 'n4', role: 'LEARNER', voter: false },
    { ...node, id: 'n5', plugged: false },
  ],
  links: [],
  database: { kind: 'mysql', available: true, materializedIndex: '119990', behind: 10 },
  commits: { mutationsPerSecond: 12.34, p50Ms: 4.12, p99Ms: 10.5 },
};

function shown(changes: Partial<ClusterStatus> = {}): string {
  return stripVTControlCharacters(statusTable({ ...cluster, ...changes }, now));
}

test('the status of a cluster is a table, in which trouble says what it is', () => {
  expect(shown()).toMatchInlineSnapshot(`
    "cluster 3f2a: 4 voters, 1 learner
    n2 leads in term 7; 120,000 entries, 12.3 mutations/s, half of them within 4.1 ms, 99 % within 10.5 ms

    node  does           applied  cached    hits    up  version  address
    n1    follows        120,000  51,200  98.7 %  90 s  0.2.0    http://127.0.0.1:4000
    n2    leads          120,000  51,200  98.7 %   2 d  0.2.0    http://127.0.0.1:4000
    n3    follows  20,000 behind  51,200  98.7 %  90 s  0.2.0    http://127.0.0.1:4000  AWAY, last message 10 min ago
    n4    learns         120,000  51,200  98.7 %  90 s  0.2.0    http://127.0.0.1:4000
    n5    follows        120,000  51,200  98.7 %  90 s  0.2.0    http://127.0.0.1:4000  UNPLUGGED

    mysql: written up to entry 119,990, 10 to come"
  `);
});

test('problems that nodes report stand below, each once', () => {
  const [first = node, second = node, ...others] = cluster.nodes;
  const problem = 'the database cannot be used: run `instaface recover`';
  const nodes = [{ ...first, problems: [problem] }, { ...second, problems: ['expired', problem] }, ...others];
  expect(shown({ nodes }).split('\n').slice(-2)).toEqual([`n1, n2: ${problem}`, 'n2: expired']);
});

test('a cluster that cannot be written to, and a database that is away, say so', () => {
  const database = { ...cluster.database, available: false };
  expect(shown({ database })).toContain('mysql: UNAVAILABLE; written up to entry 119,990, 10 to come');
  const leaderless = shown({ leader: null, hasQuorum: false, database });
  expect(leaderless).toContain('no leader in term 7, NO QUORUM: mutations are refused; ');
  // Without a leader no node checks the database.
  expect(leaderless).toContain('mysql: written up to entry 119,990, 10 to come');
});

test('a node is behind by what it has not acknowledged or applied, and not by the age of a report', () => {
  const at = (id: string, index: string) => ({
    ...node,
    id,
    lastIndex: index,
    commitIndex: index,
    appliedIndex: index,
  });
  const nodes = [
    at('n1', '9000'),
    at('n2', '8000'),
    at('n3', '7000'),
    at('n4', '2000'),
    { ...at('n5', '7000'), appliedIndex: '6500' },
  ];
  const links = ['n1', 'n3', 'n4', 'n5'].map((to) => ({ from: 'n2', to, matchIndex: to === 'n4' ? '3000' : '8000' }));
  const applied = shown({ nodes, links, commitIndex: '9000' }).match(/(?<=follows +)[\d,]+( behind)?/g);
  expect(applied).toEqual(['8,000', '8,000', '8,000', '5,000 behind', '500 behind']);
});

test('a backup of more than 26 hours comes with advice', () => {
  const backup = { index: 7, ageSeconds: 26 * 3_600, logs: ['n1'], archives: [] };
  expect(shown({ backup })).toMatch(/^last backup: 26 h old, up to commit 7; only the log of n1 reaches back to it$/m);
  expect(shown({ backup: { ...backup, ageSeconds: 27 * 3_600 } })).toContain('make a backup every day');
});
