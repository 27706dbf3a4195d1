import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { loadDevelopmentSecrets } from './development-secrets.ts';

function load(files: Readonly<Record<string, string | Buffer>>, env: NodeJS.ProcessEnv = {}) {
  const folder = testFolder();
  mkdirSync(join(folder, 'secrets'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, 'secrets', name), content);
  return { lines: loadDevelopmentSecrets(folder, env), env };
}

test.each(['utf8', 'utf16le'] as const)('a file in %s sets what the environment lacks', (encoding) => {
  const text = "\uFEFFKEY='a$b#c'\r\n# a comment\r\nOTHER=file\r\n";
  expect(load({ 'development.env': Buffer.from(text, encoding) }, { OTHER: 'shell' })).toEqual({
    env: { KEY: 'a$b#c', OTHER: 'shell' },
    lines: ['secrets/development.env sets KEY.'],
  });
});

test('nothing of production is used, and the terminal names the secrets that are missing', () => {
  expect(load({})).toEqual({ env: {}, lines: [] });
  expect(load({ 'app.env': 'KEY=live\nINSTAFACE_PICTURE_STORE=s3://live' })).toEqual({
    env: {},
    lines: ['Only containers read secrets/app.env. To set KEY here, use secrets/development.env.'],
  });
});

test('a file that cannot be read stops the start', () => {
  const folder = testFolder();
  mkdirSync(join(folder, 'secrets/development.env'), { recursive: true });
  expect(() => loadDevelopmentSecrets(folder, {})).toThrow('development.env: it cannot be read');
});
