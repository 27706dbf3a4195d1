import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../testing/network.ts';
import { majorityOf, quorumReached, voteResult } from './quorum.ts';

/** Method: each function is compared with a naive version. */
const voters = fc
  .uniqueArray(fc.integer({ min: 1, max: 40 }), { maxLength: 9 })
  .map((ids) => ids.map((id) => nodeId(`n${id}`)));

function naiveQuorum(values: readonly number[]): number {
  let best = 0;
  for (const candidate of values) {
    const reachedBy = values.filter((value) => value >= candidate).length;
    if (reachedBy * 2 > values.length && candidate > best) best = candidate;
  }
  return best;
}

describe('quorum arithmetic', () => {
  test('two majorities of the same voters always share a member', () => {
    for (let count = 1; count < 100; count++) expect(majorityOf(count) * 2).toBeGreaterThan(count);
  });

  test('the value reached by a majority equals the naive count', async () => {
    const cases = voters.chain((ids) =>
      fc.tuple(fc.constant(ids), fc.array(fc.nat(20), { minLength: ids.length, maxLength: ids.length })),
    );
    await fc.assert(
      fc.property(cases, ([ids, values]) => {
        const reached = new Map(ids.map((id, position) => [id, values[position] ?? 0]));
        expect(quorumReached(ids, (id) => reached.get(id) ?? 0)).toBe(naiveQuorum(values));
      }),
    );
  });

  test('an election is won, lost or open exactly like the naive count, and ignores nodes that are not voters', async () => {
    const answers = fc.dictionary(fc.integer({ min: 1, max: 45 }).map(String), fc.boolean());
    await fc.assert(
      fc.property(voters, answers, (ids, drawn) => {
        const votes = new Map(Object.entries(drawn).map(([id, vote]) => [nodeId(`n${id}`), vote]));
        const granted = ids.filter((id) => votes.get(id) === true).length;
        const missing = ids.filter((id) => !votes.has(id)).length;
        const expected = granted * 2 > ids.length ? 'won' : (granted + missing) * 2 > ids.length ? 'open' : 'lost';
        expect(voteResult(ids, votes)).toBe(expected);
      }),
    );
  });

  test('without voters the result is 0', () => {
    expect(quorumReached([], () => 7)).toBe(0);
    expect(voteResult([], new Map())).toBe('lost');
  });
});
