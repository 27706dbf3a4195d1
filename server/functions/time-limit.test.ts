import { expect, onTestFinished, test, vi } from 'vitest';
import { timingSettings } from '#server/config/number-settings.ts';
import { functionMsMax, TimeLimit } from './time-limit.ts';

/** How long the leader waits for a function that never gets a processor. */
function starvedMs(seemsEndless: boolean): number {
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  onTestFinished(() => void vi.restoreAllMocks());
  const limit = new TimeLimit('loop', { seemsEndless });
  for (let untilMs = limit.untilMs(); untilMs !== null; untilMs = limit.untilMs()) nowMs = untilMs;
  return nowMs;
}

test('on a busy machine a function gets more time, but not enough to cause an election', () => {
  const { electionTimeoutTicks, heartbeatTicks, tickMs } = timingSettings;
  expect(starvedMs(false)).toBeGreaterThan(functionMsMax);
  expect(starvedMs(false)).toBeLessThan((electionTimeoutTicks.fallback - heartbeatTicks.fallback) * tickMs.fallback);
  expect(starvedMs(true)).toBe(functionMsMax);
});
