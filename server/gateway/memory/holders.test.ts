// Goal: a full node takes from the largest holder and serves the newcomer, but ends nothing of modest clients.
import { expect, test } from 'vitest';
import { modestBytesMax } from './holders.ts';
import { MemoryBudget } from './memory-budget.ts';
import { nodeIsFull, noMemory } from './memory-errors.ts';

const [kb, mb] = [2 ** 10, 2 ** 20];

/** A node with 48 MiB for streams. */
function node() {
  const reported: string[] = [];
  const budget = new MemoryBudget(64 * mb, {
    onFull: () => reported.push('full'),
    onEvicted: ({ address }) => reported.push(address),
  });
  /** The clients that have lost a stream. */
  const losers = new Set<string>();
  /** Null if the stream is opened, or else the error. */
  const open = (client: string, address: string, bytes = 10 * kb) => {
    const reservation = budget.open(client, address);
    reservation.evictBy(() => losers.add(client));
    if (reservation.tryKeep('kept', bytes)) return null;
    const error = reservation.refusal();
    reservation.release();
    return error;
  };
  /** Whether ten small streams are all opened. */
  const visit = (client: string, address = client) =>
    Array.from({ length: 10 }, () => open(client, address)).every((error) => error === null);
  /** Each account takes all that it can get. */
  const flood = (accounts: number, addressOf: (account: number) => string) => {
    for (let account = 0; account < accounts; account++)
      for (let bytes = 256 * kb; bytes >= kb;) if (open(`greedy ${account}`, addressOf(account), bytes)) bytes /= 4;
  };
  const honestLosers = () => [...losers].filter((client) => !client.startsWith('greedy'));
  return { budget, reported, open, visit, flood, honestLosers };
}

const all = (count: number, isServed: (nth: number) => boolean): boolean =>
  Array.from({ length: count }, (_, nth) => isServed(nth)).every(Boolean);

test.each([
  ['at their address', () => 'home'],
  ['at one other address', () => 'attic'],
  ['at an address each', (account: number) => `attic ${account}`],
])('newcomers are served beside 30 greedy accounts %s, and keep what they have', (_, addressOf) => {
  const { flood, honestLosers, visit } = node();
  flood(30, addressOf);
  expect(all(100, (nth) => visit(`person ${nth}`, 'home'))).toBe(true);
  flood(30, addressOf);
  expect(honestLosers()).toEqual([]);
  expect(visit('last', 'home')).toBe(true);
});

test('a school behind one address may fill the node', () => {
  const { visit } = node();
  expect(all(480, (nth) => visit(`pupil ${nth}`, 'school'))).toBe(true);
});

test('a school takes from greedy accounts elsewhere, also when it holds more than they do', () => {
  const { flood, honestLosers, visit } = node();
  flood(16, () => 'attic');
  expect(all(300, (nth) => visit(`pupil ${nth}`, 'school'))).toBe(true);
  flood(16, () => 'attic');
  expect(honestLosers()).toEqual([]);
});

test('many modest accounts of one address give way to others', () => {
  const { open, visit } = node();
  for (let account = 0; account < 400; account++) open(`greedy ${account}`, 'attic', modestBytesMax / 2);
  expect(all(200, (nth) => visit(`person ${nth}`))).toBe(true);
});

test.each([
  ['an address each', (nth: number) => `home ${nth}`],
  ['one address', () => 'proxy'],
])('a node that is full of modest clients at %s ends nothing, and says that it is full', (_, addressOf) => {
  const { honestLosers, open, reported, visit } = node();
  expect(all(600, (nth) => visit(`person ${nth}`, addressOf(nth)))).toBe(false);
  expect(open('newcomer', addressOf(600))).toBe(nodeIsFull);
  expect([honestLosers(), [...new Set(reported)]]).toEqual([[], ['full']]);
});

test('a client at the end of its own share is told so, and the operator is not', () => {
  const { open, reported } = node();
  expect([open('ada', 'home', 24 * mb), open('ada', 'home', mb)]).toEqual([null, noMemory]);
  expect(reported).toEqual([]);
});

test('the largest stream of the largest holder goes first, but none that is being executed', () => {
  const budget = new MemoryBudget(16 * mb);
  const ended: number[] = [];
  const streams = [1, 3, 2, 4].map((megabytes) => {
    const reservation = budget.open('ada');
    reservation.resize('kept', megabytes * mb);
    reservation.evictBy(() => ended.push(megabytes));
    return reservation;
  });
  streams[3]?.retain();
  expect([budget.open('bob').tryKeep('kept', 1.5 * mb), ended]).toEqual([true, [3]]);
  expect(budget.stats()).toMatchObject({ bytes: 8.5 * mb, evictions: 1 });
});
