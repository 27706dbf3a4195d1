import { appendFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';
import { addPassedFiles } from './passed-files.ts';

/** A test that failed. */
export interface TestFailure {
  /** Its file, relative to the project's root. Null if the error was caught outside of a test, so that its file is unknown. */
  readonly file: string | null;
  readonly test: string;
  readonly error: string;
}

/**
 * The last lines of a run: the names of skipped tests, and `N passed, N failed` on a separate line. A suite that is skipped because of a
 * missing service has the reason in its name. TEST_FAILED_FILE names a file that collects the failures of several runs, a line of JSON each,
 * so that `tests/run-failed-again.ts` can tell those that happen only now and then. TEST_TIMES_FILE collects the seconds that each file
 * took.
 */
export default class SummaryReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    let passed = 0;
    let failed = unhandledErrors.length;
    const leftOut: string[] = [];
    const failures: TestFailure[] = unhandledErrors.map((error) => ({
      file: null,
      test: 'outside of a test',
      error: firstLine(error),
    }));
    for (const module of modules) {
      const file = module.relativeModuleId;
      let counted = 0;
      for (const test of module.children.allTests()) {
        counted += 1;
        const { state } = test.result();
        if (state === 'passed') passed += 1;
        else if (state === 'failed') {
          failed += 1;
          failures.push({ file, test: test.fullName, error: firstLine(test.result().errors?.[0]) });
        } else leftOut.push(test.fullName);
      }
      // A file that could not be loaded has no tests, but counts as a failure.
      if (counted === 0 && module.state() === 'failed') {
        failed += 1;
        failures.push({ file, test: 'the file could not be loaded', error: firstLine(module.errors()[0]) });
      }
    }
    const lines = [...leftOut.map((name) => `left out: ${name}`), `${passed} passed, ${failed} failed`];
    process.stdout.write(`${lines.join('\n')}\n`);
    const summaryFile = process.env['TEST_SUMMARY_FILE'];
    if (summaryFile) appendFileSync(summaryFile, `${JSON.stringify({ passed, failed, leftOut: leftOut.length })}\n`);
    const failedFile = process.env['TEST_FAILED_FILE'];
    if (failedFile) appendFileSync(failedFile, failures.map((failure) => `${JSON.stringify(failure)}\n`).join(''));
    const timesFile = process.env['TEST_TIMES_FILE'];
    if (timesFile) appendFileSync(timesFile, modules.map(timeLine).join(''));
    addPassedFiles(modules);
  }
}

/** Includes the time to load the file, in which many suites start their servers. */
function timeLine(module: TestModule): string {
  const { collectDuration, duration } = module.diagnostic();
  return `${((collectDuration + duration) / 1000).toFixed(0).padStart(5)} s  ${module.relativeModuleId}\n`;
}

function firstLine(error: unknown): string {
  const message = typeof error === 'object' && error !== null && 'message' in error ? error.message : error;
  return String(message).split('\n', 1)[0] ?? '';
}
