import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { describeConfig, readConfig } from './read-config.ts';

function read(text: string, flags: Readonly<Record<string, string>> = {}): ReturnType<typeof readConfig> {
  const folder = testFolder();
  writeFileSync(join(folder, 'documents.json'), text);
  writeFileSync(join(folder, 'tokens'), 'read a-token-of-some-length');
  const named = Object.fromEntries(Object.entries(flags).map(([flag, value]) => [flag, value.replace('~', folder)]));
  return readConfig({ flags: { id: 'n1', trustedDocuments: join(folder, 'documents.json'), ...named }, env: {} });
}

test('documents are known by their ids, without the name of the algorithm', () => {
  const config = read('{ "sha256:ab12": "{ a }", "Timeline": "{ b }" }');
  expect([...(config.trustedDocuments?.texts ?? [])]).toEqual([
    ['ab12', '{ a }'],
    ['Timeline', '{ b }'],
  ]);
  expect(config.trustedDocuments?.only).toBe(false);
  expect(describeConfig(config)).toMatchObject({ trustedDocuments: 2, documents: 'any' });
});

test.each([
  ['with a byte order mark, as Relay and graphql-codegen write it', '\uFEFF{ "ab12": "{ a }" }'],
  [
    'the manifest of Apollo',
    '{ "format": "apollo-persisted-query-manifest", "version": 1, "operations": [{ "id": "ab12", "name": "A", "type": "query", "body": "{ a }" }] }',
  ],
])('a file %s is read', (_form, text) => {
  expect([...(read(text).trustedDocuments?.texts ?? [])]).toEqual([['ab12', '{ a }']]);
});

test('an error in the JSON is named with its location', () => {
  expect(() => read('{\n "a": "{ a }",\n}\n')).toThrow(
    /^--trusted-documents cannot be used: .*documents\.json, line 3, column 1: no JSON: a comma stands before "}"; allowed: /,
  );
});

test('others are refused where operators are told from the rest', () => {
  expect(read('{ "a": "{ a }" }', { documents: 'trusted', tokenFile: '~/tokens' }).trustedDocuments?.only).toBe(true);
  expect(() => read('{ "a": "{ a }" }', { documents: 'trusted' })).toThrow('everybody is an operator without tokens');
  expect(() => read('{}', { documents: 'trusted', trustedDocuments: '', tokenFile: '~/tokens' })).toThrow(
    'needed with it: --trusted-documents',
  );
});

test.each([
  ['no JSON', '{ a }'],
  ['a list', '["{ a }"]'],
  ['nothing', '{}'],
  ['an id that no address can hold', '{ "a b": "{ a }" }'],
  ['a document that is no text', '{ "a": 1 }'],
])('%s is refused', (_what, text) => {
  expect(() => read(text)).toThrow(/trusted-documents.*allowed: a JSON object/);
});
