/**
 * The suites that take long and guard few files. `npm run test:all` always runs them, and CI only if these files have changed. A clean clone has no base
 * to compare with. So a run that passes records a digest of the files in `.ci/passed`, which is committed with them.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

interface Suite {
  readonly name: string;
  readonly tests: readonly string[];
  /** Pathspecs of git. Its tests count too. */
  readonly guards: readonly string[];
}

export const secondTier: readonly Suite[] = [
  {
    // Without containers, the suites of the databases run on the installed MariaDB and Redis instead of MySQL.
    name: 'containers',
    tests: ['tests/e2e/compose.test.ts', 'tests/e2e/operating.test.ts', 'tests/e2e/deploying.test.ts'],
    guards: [
      '*Dockerfile',
      '*dockerignore',
      '*compose.yml',
      'package-lock.json',
      'docs/backups.md',
      'docs/deploying.md',
      'docs/operating.md',
      'server/build',
      'server/command-line/init-command.ts',
      'server/operations',
      'server/store',
      'tests/support/services',
    ],
  },
  {
    name: 'galera',
    tests: ['tests/faults/database/galera.test.ts'],
    guards: [
      'server/store/mysql',
      'server/store/sql-graph-store.ts',
      'server/cluster/leader/materializer.ts',
      'tests/faults/database',
    ],
  },
  {
    name: 'git-install',
    tests: ['tests/manual/git-install.test.ts'],
    guards: ['package.json', 'package-lock.json', '.gitignore', 'server/*.mjs', 'server/build'],
  },
];

const project = resolve(import.meta.dirname, '../..');
const recordFile = '.ci/passed';
const recordHead = '# Written by `npm run test:all` (tests/support/second-tier.ts). Do not edit.';

/** The suites that TEST_LEFT_OUT names. */
export const leftOutSuites = secondTier.filter(({ name }) => process.env['TEST_LEFT_OUT']?.split(' ').includes(name));

/** The suites whose files are as they were when the suite last passed. */
export function unchangedSuites(root = project): readonly Suite[] {
  const path = join(root, recordFile);
  const recorded = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return secondTier.filter((suite) => recorded.includes(lineOf(suite, root)));
}

/** Call it before the suites run, since files may change meanwhile. Returns the function that records that all have passed. */
export function prepareRecord(root = project): () => void {
  const lines = [recordHead, ...secondTier.map((suite) => lineOf(suite, root))];
  return () => writeFileSync(join(root, recordFile), `${lines.join('\n')}\n`);
}

function lineOf({ name, tests, guards }: Suite, root: string): string {
  const digest = createHash('sha256');
  for (const file of filesAt([...tests, ...guards], root))
    digest.update(`${file}\0`).update(readFileSync(join(root, file)));
  return `${name} ${digest.digest('hex')}`;
}

export function filesAt(pathspecs: readonly string[], root = project): readonly string[] {
  const options = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...pathspecs];
  const files = execFileSync('git', options, { cwd: root, encoding: 'utf8' }).split('\0');
  return files.filter((file) => file !== '' && existsSync(join(root, file))).toSorted();
}
