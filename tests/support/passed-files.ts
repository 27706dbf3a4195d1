/**
 * Lets several runs share one set of suites, as in CI. Test files that passed completely are added to the file named by
 * TEST_PASSED_FILE, and later runs skip them. Without the variable nothing is recorded or skipped.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { TestModule } from 'vitest/node';

declare module 'vitest' {
  interface TaskMeta {
    /** In `npm run test:all` the suite has a long form, or may find another server. */
    differsInFullRun?: boolean;
  }
}

/** Whether this is `npm run test:all`. */
export const isFullRun = process.env['REQUIRE_SERVICES'] === '1';

const listFile = process.env['TEST_PASSED_FILE'];
/** Marks a file that the full run must still run. */
const quickOnly = '\tquick';

/** Paths relative to the project's root. */
export function passedFiles(): readonly string[] {
  if (!listFile || !existsSync(listFile)) return [];
  const lines = readFileSync(listFile, 'utf8').split('\n').filter(Boolean);
  return lines.filter((line) => !(isFullRun && line.endsWith(quickOnly))).map((line) => line.replace(quickOnly, ''));
}

export function addPassedFiles(modules: readonly TestModule[]): void {
  if (!listFile) return;
  const lines = modules
    .filter(hasPassed)
    .map((module) => `${module.relativeModuleId}${!isFullRun && differsInFullRun(module) ? quickOnly : ''}\n`);
  appendFileSync(listFile, lines.join(''));
}

/** A file with skipped tests has not passed. */
function hasPassed(module: TestModule): boolean {
  const tests = [...module.children.allTests()];
  return tests.length > 0 && tests.every((test) => test.result().state === 'passed');
}

function differsInFullRun(module: TestModule): boolean {
  return [module, ...module.children.allSuites()].some((suite) => suite.meta().differsInFullRun);
}
