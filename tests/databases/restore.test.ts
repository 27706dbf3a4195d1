// Goal: restoring an incomplete backup does not destroy the graph. Method: the operators' script with a private server. Only the address,
// the password and the name of the database are replaced by those of this test.
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { findProgram } from '#tests/support/services/service-process.ts';
import { describeWithService, sharedDatabase } from '#tests/support/services/services.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

const script = join(import.meta.dirname, '..', '..', 'server', 'operations', 'databases');

/** Runs a command of the script; returns what it printed. */
function operatorOf(url: string): (command: string, input: string) => string {
  const { hostname, port, username, password, pathname } = new URL(url);
  const folder = testFolder();
  writeFileSync(join(folder, 'mysql-root-password'), password);
  const text = readFileSync(script, 'utf8').replaceAll('/run/secrets', folder);
  writeFileSync(join(folder, 'databases'), text.replace('database=instaface', `database=${pathname.slice(1)}`));
  for (const name of ['mysql', 'mysqldump']) {
    const here = `args=("\${@/#--host=*/--host=${hostname}}"); args=("\${args[@]/#--user=*/--user=${username}}")`;
    const call = `exec ${findProgram([name])} --no-defaults --protocol=tcp --port=${port} "\${args[@]}"`;
    writeFileSync(join(folder, name), `#!/usr/bin/env bash\n${here}\n${call}\n`);
    chmodSync(join(folder, name), 0o755);
  }
  const env = { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}` };
  return (command, input) =>
    execFileSync('bash', [join(folder, 'databases'), command], { env, input, encoding: 'utf8', stdio: 'pipe' });
}

const client = findProgram(['mysqldump']);
const service =
  client === null ? ({ kind: 'none', reason: 'mysqldump is not there' } as const) : await sharedDatabase();

describeWithService('a restored database', service, (database) => {
  test('equals the backup, or stays unchanged if the backup is incomplete', async () => {
    const url = database.freshUrl();
    const graph = new URL(url).pathname.slice(1);
    const connection = await connectToMysql(url.replace(/\/\w+$/, ''));
    onTestFinished(() => connection.end());
    const marks = async (): Promise<unknown> => (await connection.query(`select * from ${graph}.materialized`))[0];
    await connection.query(`create database ${graph}`);
    await connection.query(`create table ${graph}.materialized (log_index int)`);
    await connection.query(`insert into ${graph}.materialized values (7)`);
    const operate = operatorOf(url);
    const backup = operate('backup', '');
    await connection.query(`update ${graph}.materialized set log_index = 8`);
    for (const part of ['', backup.slice(0, backup.lastIndexOf('-- Dump completed'))])
      expect(() => operate('restore', part)).toThrow('the backup is incomplete');
    expect(await marks()).toEqual([{ log_index: 8 }]);
    operate('restore', backup);
    expect(await marks()).toEqual([{ log_index: 7 }]);
  });
});
