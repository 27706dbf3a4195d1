// Suites that need something which a machine may lack.
import { describe, it } from 'vitest';

/** Stands for a suite that cannot run here. It is skipped with the reason in its name, or fails with REQUIRE_SERVICES=1. */
export function leaveOut(name: string, reason: string): void {
  if (process.env['REQUIRE_SERVICES'] !== '1') return it.skip(`${name}: ${reason}`);
  it(`${name}: cannot run here`, () => {
    throw new Error(reason);
  });
}

const isSystem = { Linux: process.platform === 'linux', Unix: process.platform !== 'win32' };

/** A suite that runs only on this system. Its name says what it uses there, such as `with /dev/full`. */
export function describeOn(system: keyof typeof isSystem, name: string, suite: () => void): void {
  if (isSystem[system]) describe(name, suite);
  else leaveOut(name, `needs ${system}`);
}
