import { expect, test } from 'vitest';
import { LateRuns } from './late-runs.ts';

const usual = { name: 'Advert', sender: 'ada', key: 'new', wasStarved: false, isPart: false };
type Options = Partial<typeof usual & { runs: LateRuns; fromMs: number; stepMs: number }>;

/** Each letter is a late run of 100 ms, of the command with that key. In the result, those that fail are capitals. */
function outcomes(keys: string, { runs = new LateRuns(), fromMs = 0, stepMs = 200, ...run }: Options = {}): string {
  return keys.replaceAll(/./g, (key, nth: number) => {
    const beganMs = fromMs + nth * stepMs;
    return runs.add({ ...usual, ...run, key, beganMs, endMs: beganMs + 100 }) === 'failed' ? key.toUpperCase() : key;
  });
}

test('a command fails at its third late run, or at its sixth on a busy machine', () => {
  expect(outcomes('ababa')).toBe('ababA');
  expect(outcomes('aaaaaa', { wasStarved: true, stepMs: 4_000 })).toBe('aaaaaA');
});

test('commands that are late now and then never fail, but a flood of them does', () => {
  expect(outcomes('abcdefghijklmn', { stepMs: 1_000 })).toBe('abcdefghijklmn');
  expect(outcomes('abcdefghijklm')).toBe('abcdefghijkLM');
});

test('after a failure, only its sender has a single run, and not for the parts of a deletion', () => {
  const runs = new LateRuns();
  expect(outcomes('aaab', { runs })).toBe('aaAB');
  expect(outcomes('a', { runs, fromMs: 1_000, sender: 'bob' })).toBe('a');
  expect(outcomes('ccc', { runs, fromMs: 2_000, isPart: true })).toBe('ccC');
  expect(outcomes('d', { runs, fromMs: 30_000 })).toBe('d');
});

test('a sender rests alone, twice as long as its run and the restart have taken', () => {
  const runs = new LateRuns();
  outcomes('a', { runs });
  runs.noteReady(300);
  const rests = [{}, { key: 'a' }, { sender: 'bob' }].map((run) => runs.restMs({ ...usual, ...run }, 300));
  expect([...rests, runs.restMs(usual, 900)]).toEqual([600, 0, 0, 0]);
});

test.each([1, 3, 50, Infinity])('%d senders of an endless function leave half of the time to the others', (count) => {
  const runs = new LateRuns();
  let late = 0;
  for (let nth = 0; nth < 1_000; nth++) {
    const run = { ...usual, sender: String(nth % count), key: String(nth), beganMs: 100 * nth, endMs: 100 * nth + 100 };
    expect(runs.restMs({ ...usual, name: 'Other' }, run.beganMs)).toBe(0);
    if (runs.restMs(run, run.beganMs) > 0) continue;
    runs.add(run);
    late += 1;
  }
  expect(late).toBeLessThan(503);
});

test('a function seems endless for a sender whose runs had to be killed twice', () => {
  const runs = new LateRuns();
  const after = [true, false, true].map((wasKilled) => {
    outcomes('a', { runs });
    runs.noteReady(300, { wasKilled });
    return runs.seemsEndless(usual, 300);
  });
  expect(after).toEqual([false, false, true]);
  expect([runs.seemsEndless({ ...usual, sender: 'bob' }, 300), runs.seemsEndless(usual, 11_000)]).toEqual([
    false,
    false,
  ]);
});
