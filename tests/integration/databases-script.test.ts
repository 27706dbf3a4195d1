// Goal: the operators' script for the databases reports errors, and only errors. Method: the script, with a program in place of `mysql` that
// answers as the real one does.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';

const script = join(import.meta.dirname, '..', '..', 'server', 'operations', 'databases');
const refusal = "ERROR 1045 (28000): Access denied for user 'root'@'172.18.0.9' (using password: YES)";
const refusing = `echo "${refusal}" >&2\nexit 1`;

/** What the script prints for a command. `client` is the shell code that runs instead of `mysql`. */
function outputOf(command: string, client: string): string {
  const folder = testFolder();
  for (const name of ['mysql-root-password', 'replication-password'])
    writeFileSync(join(folder, name), 'long'.repeat(12));
  writeFileSync(join(folder, 'mysql'), `#!/bin/sh\n${client}\n`, { mode: 0o755 });
  const env = { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}` };
  const words = ['-c', 'source "$1"; secrets=$2; wait_seconds_max=1; main "$3"', 'bash', script, folder, command];
  const { stdout, stderr } = spawnSync('bash', words, { encoding: 'utf8', env });
  return stdout + stderr;
}

describeOn('Linux', 'the script for the databases, with bash and GNU programs', () => {
  test('prepare names the secret that MySQL refuses', () => {
    expect(outputOf('prepare', refusing)).toContain('mysql1 refuses the secret mysql-root-password');
  });

  test('status tells why a server accepts no commands', () => {
    expect(outputOf('status', refusing)).toContain(`mysql2: does not accept commands: ${refusal}`);
  });

  test.each([
    ['', 'seconds behind: 0\n'],
    ['disk full', 'seconds behind: 0, error: disk full'],
  ])('status shows the last error of a replica, if there is one: «%s»', (error, end) => {
    const lines = `Source_Host: mysql1\\nReplica_IO_Running: Yes\\nSeconds_Behind_Source: 0\\nLast_IO_Error: \\nLast_SQL_Error: ${error}\\n`;
    const client = `case "$*" in *'show replica status'*) printf '${lines}';; *) echo 1;; esac`;
    expect(outputOf('status', client)).toContain(`mysql2: 1, read-only, follows mysql1, ${end}`);
  });

  test.each([
    ['8.4.0', true],
    ['10.11.6-MariaDB', false],
  ])('prepare refuses a replication password of 48 characters only where the server does: %s', (version, isRefused) => {
    const client = `case "$*" in *'version()'*) echo ${version};; *read_only*) echo 0;; *) exit 1;; esac`;
    const answering = `case "$*" in *"execute=select 1") echo 1; exit;; esac\n${client}`;
    expect(outputOf('prepare', answering).includes('MySQL allows 32')).toBe(isRefused);
  });
});
