// Goal: a node shows what a bot has reported to it, and passes a change by operators on to the bot once. Method: a clock that the test
// controls.
import { BroadcastChannel } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import type { BotReport } from '#schema/generated/server.ts';
import { BotControl, SharedBotControl } from './bot-control.ts';

function reportOf(settings: Partial<BotReport['settings']> = {}): BotReport {
  const counters = { sent: 9, committed: 7, refused: 1, unanswered: 0, retried: 2, replayed: 1 };
  const own = { rate: 5, seed: 1, mix: [{ action: 'POST', weight: 3 } as const], version: 0, ...settings };
  return { id: 'b', settings: own, ...counters, latencies: [{ upToMs: null, count: 8 }], deeds: [] };
}

function control(): { readonly control: BotControl; readonly at: (ms: number) => void } {
  let nowMs = 1_000;
  return {
    control: new BotControl(() => nowMs),
    at: (ms) => {
      nowMs = ms;
    },
  };
}

test('answers what was told, until the bot is silent for too long', () => {
  const { control: one, at } = control();
  expect(one.bot()).toBeNull();
  expect(one.report(reportOf())).toBeNull();
  expect(one.bot()).toMatchObject({ id: 'b', committed: 7, receivedAtMs: 1_000 });
  at(6_000);
  expect(one.bot()).not.toBeNull();
  at(6_001);
  expect(one.bot()).toBeNull();
  expect(one.change({ rate: 1 })).toBeNull();
});

test('tells a bot what was asked for until it has it, and keeps what was not named', () => {
  const { control: one, at } = control();
  one.report(reportOf());
  at(2_000);
  expect(one.change({ rate: 0 })?.settings).toEqual({
    rate: 0,
    seed: 1,
    mix: [{ action: 'POST', weight: 3 }],
    version: 2_000,
  });
  expect(one.change({ seed: 7 })?.settings).toMatchObject({ rate: 0, seed: 7, version: 2_001 });
  const wanted = one.report(reportOf());
  expect(wanted).toMatchObject({ rate: 0, seed: 7, version: 2_001 });
  expect(one.bot()?.settings).toEqual(wanted);
  expect(one.report(reportOf({ rate: 0, seed: 7, version: 2_001 }))).toBeNull();
});

test('what was asked for at another node later counts', () => {
  const { control: one } = control();
  one.report(reportOf());
  one.change({ rate: 2 });
  expect(one.report(reportOf({ rate: 9, version: 5_000 }))).toBeNull();
  expect(one.bot()?.settings.rate).toBe(9);
});

test.each([
  [{ rate: -1 }, 'rate must be from 0 to 500'],
  [{ rate: Number.NaN }, 'rate must be'],
  [{ rate: 501 }, 'rate must be from 0 to 500'],
  [{ seed: 2 ** 31 }, 'seed must be from 0 to 2147483647'],
  [{ mix: [{ action: 'POST', weight: 101 } as const] }, 'weight must be from 0 to 100'],
  [{ mix: [{ action: 'POST', weight: 0 } as const] }, 'a mix needs a weight above 0'],
  [
    {
      mix: [
        { action: 'POST', weight: 5 },
        { action: 'POST', weight: 0 },
      ] as const,
    },
    'a mix must name each action at most once',
  ],
])('refuses %j', (input, message) => {
  const { control: one } = control();
  one.report(reportOf());
  expect(() => one.change(input)).toThrow(message);
});

test('of two bots shows and changes the first, until it falls silent', () => {
  const { control: one, at } = control();
  one.report(reportOf());
  one.change({ rate: 1 });
  expect(one.report({ ...reportOf(), id: 'other' })).toBeNull();
  expect(one.bot()?.id).toBe('b');
  expect(one.report(reportOf())).toMatchObject({ rate: 1 });
  at(7_000);
  expect(one.report({ ...reportOf(), id: 'other' })).toBeNull();
  expect(one.bot()?.id).toBe('other');
});

test('refuses a report that is too long', () => {
  const { control: one } = control();
  const latencies = Array.from({ length: 33 }, () => ({ upToMs: 1, count: 1 }));
  expect(() => one.report({ ...reportOf(), latencies })).toThrow('a report holds at most');
});

function threadControl(): SharedBotControl {
  const channel = new BroadcastChannel(import.meta.url);
  onTestFinished(() => channel.close());
  return new SharedBotControl(channel);
}

test('threads agree on the settings and their version, also if both are asked for a change at once', async () => {
  const [one, other] = [threadControl(), threadControl()];
  one.report(reportOf());
  await expect.poll(() => other.bot()?.id).toBe('b');
  one.change({ rate: 1 });
  other.change({ rate: 2 });
  other.change({ rate: 3 });
  const newest = other.bot()?.settings;
  // A report follows the changes of its thread through the channel.
  one.report({ ...reportOf(), sent: 10 });
  await expect.poll(() => other.bot()?.sent).toBe(10);
  other.report({ ...reportOf(), sent: 11 });
  await expect.poll(() => one.bot()?.sent).toBe(11);
  expect([one.bot()?.settings, other.bot()?.settings]).toEqual([newest, newest]);
});
