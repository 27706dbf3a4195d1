import { CombinedError } from 'urql';
import { describe, expect, it } from 'vitest';
import { failureOf, keepsKey, willPass } from './failure.ts';

const refused = (code: string, message = 'as the server says') =>
  new CombinedError({ graphQLErrors: [{ message, extensions: { code, requestId: 'r1' } }] });

describe('a failure', () => {
  it('without any answer is the network and may have happened', () => {
    const failure = failureOf(new CombinedError({ networkError: new TypeError('fetch failed') }));
    expect(failure).toMatchObject({ code: 'NO_ANSWER', mayHaveHappened: true });
  });

  it('of the graph is said in the words of the server', () => {
    expect(failureOf(refused('CONFLICT'))).toMatchObject({
      text: 'as the server says',
      code: 'CONFLICT',
      mayHaveHappened: false,
    });
  });

  it('of the cluster is said in words for a reader', () => {
    expect(failureOf(refused('NO_QUORUM')).text).toContain('Too few nodes');
    expect(failureOf(refused('OUTCOME_UNKNOWN')).mayHaveHappened).toBe(true);
  });

  it('that was not expected carries the id to look up', () => {
    expect(
      failureOf(new CombinedError({ graphQLErrors: [{ message: 'x', extensions: { requestId: 'r9' } }] })),
    ).toMatchObject({
      code: 'INTERNAL_SERVER_ERROR',
      requestId: 'r9',
    });
  });

  it('is repeated with its key until the cluster has said what became of it', () => {
    const unsure = failureOf(refused('OUTCOME_UNKNOWN'));
    const later = failureOf(refused('NO_QUORUM'));
    expect([keepsKey(unsure, false), keepsKey(later, false), keepsKey(later, true)]).toEqual([true, false, true]);
    const recorded = { message: 'no such person', extensions: { code: 'NOT_FOUND', commit: { index: '7' } } };
    for (const last of [refused('KEY_EXPIRED'), new CombinedError({ graphQLErrors: [recorded] })])
      expect(keepsKey(failureOf(last), true)).toBe(false);
  });

  it('of the cluster passes, of what was asked it does not', () => {
    expect(willPass(new CombinedError({ networkError: new TypeError('fetch failed') }))).toBe(true);
    for (const code of ['NO_LEADER', 'DEADLINE_EXCEEDED', 'DATABASE_UNAVAILABLE'])
      expect(willPass(refused(code))).toBe(true);
    for (const code of ['CONFLICT', 'NOT_FOUND', 'UNAUTHENTICATED', 'INTERNAL_SERVER_ERROR'])
      expect(willPass(refused(code))).toBe(false);
  });
});
