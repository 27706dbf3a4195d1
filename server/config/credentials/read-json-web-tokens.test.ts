import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { describeConfig, readConfig } from '../read-config.ts';

const secret = 'a secret of some length, '.repeat(3);
const publicKey = { kty: 'OKP', crv: 'Ed25519', x: '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo' };
const from = { INSTAFACE_JWT_ISSUER: 'https://issuer.example', INSTAFACE_JWT_AUDIENCE: 'instaface' };

function read(text: string | Buffer, variable: string, env: Readonly<Record<string, string>> = from) {
  const folder = testFolder();
  const file = join(folder, 'file');
  writeFileSync(file, text);
  return readConfig({ flags: { id: 'n1', host: '0.0.0.0' }, env: { ...env, [variable]: file } });
}

test('a secret, or public keys, let a node listen beyond loopback and are never shown', () => {
  const bySecret = read(secret, 'INSTAFACE_JWT_SECRET_FILE');
  expect(bySecret.jsonWebTokens).toMatchObject({ key: { kind: 'secret' }, roleClaim: 'role', audience: 'instaface' });
  expect(JSON.stringify(describeConfig(bySecret))).not.toContain('a secret');
  const byKeys = read(JSON.stringify({ keys: [publicKey] }), 'INSTAFACE_JWT_JWKS_FILE');
  expect(byKeys.jsonWebTokens?.key).toEqual({ kind: 'keys', keys: [publicKey] });
});

test('a secret of random bytes counts as it is, and a text without the spaces around it', () => {
  const bytes = randomBytes(64).fill(0x0a, 63).fill(0xff, 0, 1);
  const secretOf = (content: string | Buffer): unknown => read(content, 'INSTAFACE_JWT_SECRET_FILE').jsonWebTokens?.key;
  expect(secretOf(bytes)).toEqual({ kind: 'secret', secret: bytes });
  const text = { kind: 'secret', secret: Buffer.from(secret.trim()) };
  for (const saved of [`${secret}\n`, `\uFEFF${secret}\r\n`, Buffer.from(`\uFEFF${secret}\r\n`, 'utf16le')])
    expect(secretOf(saved)).toEqual(text);
});

test('a key set may begin with a byte order mark, and its errors are named without the keys', () => {
  const keysOf = (text: string) => read(text, 'INSTAFACE_JWT_JWKS_FILE').jsonWebTokens?.key;
  expect(keysOf(`\uFEFF${JSON.stringify({ keys: [publicKey] })}`)).toEqual({ kind: 'keys', keys: [publicKey] });
  expect(() => keysOf(JSON.stringify({ keys: [publicKey, { ...publicKey, d: 'hush' }] }))).toThrow(
    /file: key 2 is a private key; allowed/,
  );
  expect(() => keysOf('{"keys": [{"d": "hush",}]}')).toThrow(
    /file, line 1, column 24: no JSON: a comma stands before "}"; allowed/,
  );
});

test('keys of unknown types are left out', () => {
  const keys = [{ kty: 'AKP', alg: 'ML-DSA-44', pub: 'x' }, publicKey, null];
  const { jsonWebTokens } = read(JSON.stringify({ keys }), 'INSTAFACE_JWT_JWKS_FILE');
  expect(jsonWebTokens?.key).toEqual({ kind: 'keys', keys: [publicKey] });
});

test.each([
  ['only keys of unknown types', 'INSTAFACE_JWT_JWKS_FILE', '{"keys":[{"kty":"AKP"}]}'],
  ['a secret that is too short', 'INSTAFACE_JWT_SECRET_FILE', 'short'],
  ['what is no key set', 'INSTAFACE_JWT_JWKS_FILE', 'keys'],
  ['a key set without a key', 'INSTAFACE_JWT_JWKS_FILE', '{"keys":[]}'],
  ['a shared secret among the keys', 'INSTAFACE_JWT_JWKS_FILE', '{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}'],
  ['a private key', 'INSTAFACE_JWT_JWKS_FILE', JSON.stringify({ keys: [{ ...publicKey, d: 'c2VjcmV0' }] })],
])('%s is refused', (_what, variable, text) => {
  expect(() => read(text, variable)).toThrow(new RegExp(`${variable}.*allowed`));
});

test.each([
  ['without an issuer', { INSTAFACE_JWT_AUDIENCE: 'instaface' }],
  ['without an audience', { INSTAFACE_JWT_ISSUER: 'https://issuer.example' }],
  ['with both kinds of keys', { ...from, INSTAFACE_JWT_JWKS_FILE: '/nowhere' }],
])('%s nothing is accepted', (_what, env) => {
  expect(() => read(secret, 'INSTAFACE_JWT_SECRET_FILE', env)).toThrow(/go together; allowed/);
});
