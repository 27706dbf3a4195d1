import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { nodeUrlOf, operatorTokenOf, readReleaseSettings, withoutSecrets } from './settings.ts';

function settingsIn(files: Readonly<Record<string, string>>) {
  const folder = testFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return readReleaseSettings(folder, ['first.env', 'missing.env', 'last.env']);
}

test('a later file wins, also for the address of the node', () => {
  expect(nodeUrlOf(settingsIn({}))).toBe('http://127.0.0.1:4000');
  const first = 'INSTAFACE_HOST=127.0.0.1\nINSTAFACE_PORT=5000';
  expect(nodeUrlOf(settingsIn({ 'first.env': first, 'last.env': 'INSTAFACE_HOST="::"\r\n' }))).toBe(
    'http://[::1]:5000',
  );
});

test.each([
  [`KEY=${'private'.repeat(20_000)}`, 'KEY is longer than 128 KiB'],
  ["INSTAFACE_LOG_LEVEL='info\nKEY=private'", 'INSTAFACE_LOG_LEVEL spans several lines'],
])('a value that cannot be passed on is a fault (%#)', (text, fault) => {
  const { faults } = settingsIn({ 'last.env': text });
  expect(faults).toEqual([expect.stringContaining(`last.env: ${fault}`)]);
  expect(faults.join()).not.toContain('private');
});

test('a file with a null character is refused without its values', () => {
  expect(() => settingsIn({ 'last.env': 'KEY=private\0' })).toThrow(
    /last\.env, line 1, column 12: a NUL byte(?!.*private)/,
  );
});

test('messages keep the settings of the node, and lose the secrets', () => {
  const token = 'token-of-the-operator-0123';
  const settings = settingsIn({
    'first.env': 'KEY=replaced-key\nINSTAFACE_TOKEN_FILE=tokens\nINSTAFACE_LOG_LEVEL=loudest\nON=1',
    'last.env': `KEY='with "quotes"'\nPEM="line one\nline two"\nDATABASE_URL=mysql://me:password@db/app`,
    tokens: `operate ${token}\r\n`,
  });
  const text = `replaced-key ${JSON.stringify('with "quotes"')} line two me:password@db operate ${token} loudest 1`;
  expect(withoutSecrets(text, settings.secrets)).toBe(
    '[secret] "[secret]" [secret] me:[secret]@db operate [secret] loudest 1',
  );
  expect(operatorTokenOf(settings)).toBe(token);
});
