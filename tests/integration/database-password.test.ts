// Goal: MySQL and the nodes read the same password from a file, whatever editor saved it. Method: compare the two programs that read this
// secret of the compose file.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readConfig } from '#server/config/read-config.ts';

const password = 'a pass wörd';
const script = join(import.meta.dirname, '..', '..', 'server', 'operations', 'databases');

describeOn('Linux', 'the database password, read with bash and GNU programs', () => {
  test.each([
    ['a shell', `${password}\n`],
    ['Notepad', `\uFEFF${password}\r\n`],
    ['PowerShell', Buffer.from('\uFEFF3f9a0b1c\r\n', 'utf16le')],
    ['hand, with spaces', `  ${password} \n`],
  ])('MySQL and the nodes read the same password from a file written by %s', (_editor, content) => {
    const folder = testFolder();
    const file = join(folder, 'database-password');
    writeFileSync(file, content);
    const env = { DATABASE_URL: 'mysql://instaface@mysql1/instaface?tls=off', DATABASE_PASSWORD_FILE: file };
    const sent = decodeURIComponent(new URL(readConfig({ flags: { id: 'n1' }, env }).databaseUrl).password);
    const words = ['-c', 'source "$1"; secrets=$2; trimmed database-password', 'bash', script, folder];
    expect(execFileSync('bash', words, { encoding: 'utf8' })).toBe(sent);
    expect(sent).toBe(Buffer.isBuffer(content) ? '3f9a0b1c' : password);
  });
});
