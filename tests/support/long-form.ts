import { TestRunner } from 'vitest';
import { isFullRun } from './passed-files.ts';

/**
 * The length of a random test: `long` in `npm run test:all`, otherwise `short`. Call it while the test file loads, outside of a test. It
 * marks the file, so that CI runs the long form although the short one has passed.
 */
export function shortOrLong<Length>(short: Length, long: Length): Length {
  TestRunner.getCurrentSuite().file.meta.differsInFullRun = true;
  return isFullRun ? long : short;
}
