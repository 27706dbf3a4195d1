import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { Mutant } from './mutant.ts';

const root = path.resolve(import.meta.dirname, '../..');
const config = path.join(import.meta.dirname, 'mutant-vitest.config.ts');
/** Time limit for one run of the tests. Those of one part take some seconds. */
const secondsMax = 120;
const outputCharactersMax = 2000;

/**
 * `untested`: no unit test loads the file with the bug, so that no failure proves nothing. `timed-out`: the tests did
 * not end, because of the bug or a busy machine.
 */
export type UnitResult = (
  | { readonly kind: 'killed'; /** The first test that failed. */ readonly by: string }
  | { readonly kind: 'lives' | 'untested' | 'timed-out' }
) & { readonly seconds: number };

/**
 * Runs the unit tests that load the files of the bug, with the bug planted. A time-out counts only if it happens twice,
 * because a busy machine can cause one too.
 */
export function unitResult(mutant: Mutant): UnitResult {
  return resultOf(mutant, [...new Set(mutant.edits.map(({ file }) => file))]);
}

/** Runs the same tests without a bug. */
export function resultWithoutBug(mutants: readonly Mutant[]): UnitResult {
  return resultOf(null, [...new Set(mutants.flatMap(({ edits }) => edits.map(({ file }) => file)))]);
}

function resultOf(mutant: Mutant | null, files: readonly string[]): UnitResult {
  const startedMs = performance.now();
  const first = runTests(mutant, ['related', ...files, '--run']);
  const last = first.kind === 'killed' && first.isOfTime ? runTests(mutant, ['run', first.file]) : first;
  return { ...last, seconds: (performance.now() - startedMs) / 1000 };
}

type Run =
  | { readonly kind: 'killed'; readonly by: string; readonly file: string; readonly isOfTime: boolean }
  | { readonly kind: 'lives' | 'untested' | 'timed-out' };

function runTests(mutant: Mutant | null, command: readonly string[]): Run {
  const folder = testFolder();
  const report = path.join(folder, 'report.json');
  const options = ['--config', config, '--bail', '1', '--reporter', 'json', '--outputFile', report];
  const startedMs = performance.now();
  const { stdout, stderr, signal } = spawnSync('vitest', [...command, ...options], {
    cwd: root,
    encoding: 'utf8',
    timeout: secondsMax * 1000,
    env: { ...process.env, NO_COLOR: '1', INSTAFACE_MUTANT: mutant?.name ?? '' },
  });
  if (signal !== null && performance.now() - startedMs >= secondsMax * 1000) return { kind: 'timed-out' };
  if (signal !== null) throw new Error(`somebody ended vitest with ${signal}`);
  if (!existsSync(report))
    throw new Error(`vitest reported nothing:\n${(stderr + stdout).slice(-outputCharactersMax)}`);
  return readReport(JSON.parse(readFileSync(report, 'utf8')) as Report);
}

/** The fields of vitest's JSON report that are used. */
interface Report {
  readonly success: boolean;
  readonly testResults: readonly {
    readonly name: string;
    readonly message: string;
    readonly assertionResults: readonly {
      readonly fullName: string;
      readonly status: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

function readReport({ success, testResults }: Report): Run {
  if (testResults.length === 0) return { kind: 'untested' };
  // Tests that were stopped after the first failure are reported as failed too, but without a message.
  const failed = testResults.find((file) => file.message !== '' || file.assertionResults.some(isFailed));
  if (failed === undefined && !success) throw new Error('vitest failed, and no test of it');
  if (failed === undefined) return { kind: 'lives' };
  const file = path.relative(root, failed.name);
  const test = failed.assertionResults.find(isFailed);
  const isOfTime = test?.failureMessages.some((message) => message.includes('timed out in')) === true;
  return { kind: 'killed', by: `${file}: ${test?.fullName ?? failed.message}`, file, isOfTime };
}

function isFailed({ status }: { readonly status: string }): boolean {
  return status === 'failed';
}
