import { appendFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';

const messageLengthMax = 400;

/**
 * The last lines of a run: the names of skipped tests, and `N passed, N failed` on a separate line. A suite that is skipped because of a
 * missing service has the reason in its name. TEST_FAILED_FILE names a file that collects the failures of several runs, a line each.
 * TEST_TIMES_FILE collects the seconds that each file took. Both grow as files end, so a run that is stopped leaves them too.
 */
export default class SummaryReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    appendTo('TEST_FAILED_FILE', failuresOf(module));
    appendTo('TEST_TIMES_FILE', [timeLine(module)]);
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const tests = modules.flatMap((module) => [...module.children.allTests()]);
    const passed = tests.filter((test) => test.result().state === 'passed').length;
    const leftOut = tests.filter((test) => !['passed', 'failed'].includes(test.result().state));
    const outside = unhandledErrors.map((error) => `outside of a test: ${inOneLine(error)}`);
    const failed = outside.length + modules.flatMap(failuresOf).length;
    const lines = [...leftOut.map(({ fullName }) => `left out: ${fullName}`), `${passed} passed, ${failed} failed`];
    process.stdout.write(`${lines.join('\n')}\n`);
    appendTo('TEST_SUMMARY_FILE', [JSON.stringify({ passed, failed, leftOut: leftOut.length })]);
    appendTo('TEST_FAILED_FILE', outside);
  }
}

/** `variable` names the file, if it is set. */
function appendTo(variable: string, lines: readonly string[]): void {
  const file = process.env[variable];
  if (file) appendFileSync(file, lines.map((line) => `${line}\n`).join(''));
}

/** A file that could not be loaded, or whose hook has failed, counts as a failure too. */
function failuresOf(module: TestModule): readonly string[] {
  const file = module.relativeModuleId;
  const ofSuites = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  return [
    ...ofSuites.map((error) => `${file}: ${inOneLine(error)}`),
    ...[...module.children.allTests('failed')].map(
      (test) => `${file} > ${test.fullName}: ${inOneLine(test.result().errors?.[0])}`,
    ),
  ];
}

/** Includes the time to load the file, in which many suites start their servers. */
function timeLine(module: TestModule): string {
  const { collectDuration, duration } = module.diagnostic();
  return `${((collectDuration + duration) / 1000).toFixed(1).padStart(7)} s  ${module.relativeModuleId}`;
}

/** The beginning of the message, which for a random test has its seed, and the same of its cause. */
function inOneLine(error: unknown): string {
  if (typeof error !== 'object' || error === null || !('message' in error)) return String(error);
  const line = String(error.message).replaceAll(/\s+/g, ' ').slice(0, messageLengthMax);
  return 'cause' in error && error.cause ? `${line} Cause: ${inOneLine(error.cause)}` : line;
}
