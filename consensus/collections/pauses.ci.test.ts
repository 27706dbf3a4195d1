import { expect, test } from 'vitest';
import { afterRunning } from './pauses.ts';

/** As if the process was stopped: the clock goes on, and nothing runs. */
function pause(ms: number): void {
  const endMs = performance.now() + ms;
  while (performance.now() < endMs);
}

test('a pause of the process does not count', async () => {
  let isExpired = false;
  const expired = new Promise<void>((resolve) => {
    afterRunning(200, () => {
      isExpired = true;
      resolve();
    });
  });
  pause(600);
  // Everything that arrived during the pause is read before this.
  await new Promise((resolve) => {
    setTimeout(() => setImmediate(resolve), 0);
  });
  expect(isExpired).toBe(false);
  await expired;
});

test('it ends although the process is paused again and again', async () => {
  const expired = new Promise<string>((resolve) => {
    afterRunning(50, () => resolve('expired'));
  });
  const pauses = setInterval(() => pause(20), 1);
  expect(await expired).toBe('expired');
  clearInterval(pauses);
});

test('a stopped timer does not expire', async () => {
  let isExpired = false;
  const stop = afterRunning(10, () => {
    isExpired = true;
  });
  stop();
  await new Promise<void>((resolve) => {
    afterRunning(50, resolve);
  });
  expect(isExpired).toBe(false);
});
