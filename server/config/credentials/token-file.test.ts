import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { describeConfig, readConfig } from '../read-config.ts';

function read(
  text: string | Buffer,
  flags: Readonly<Record<string, string>> = {},
  env: Readonly<Record<string, string>> = {},
): ReturnType<typeof readConfig> {
  const folder = testFolder();
  writeFileSync(join(folder, 'tokens'), text);
  return readConfig({ flags: { id: 'n1', tokenFile: join(folder, 'tokens'), ...flags }, env });
}

const secret = 'a-token-of-some-length';
const digestOf = (token: string): string => createHash('sha256').update(token).digest('hex');

test('a file of tokens says who may do what, and lets a node listen beyond loopback', () => {
  const text = `# people\nread ${secret}1\n\n  write   ${secret}2 # a service\r\noperate ${secret}3`;
  const config = read(text, { host: '0.0.0.0' });
  expect([...(config.tokenRoles?.values() ?? [])]).toEqual(['read', 'write', 'operate']);
  expect(JSON.stringify(describeConfig(config))).not.toContain(secret);
  expect([...(config.tokenRoles?.keys() ?? [])].join()).not.toContain(secret);
});

test.each([
  ['an unknown role', `admin ${secret}`],
  ['a token that could be guessed', 'read short'],
  ['a line of four words', `read ${secret} shop more`],
  ['a name that could not stand in the log', `read ${secret} shop/2`],
  ['a token without a role', secret],
  ['no token at all', '# nothing yet\n'],
])('%s is refused without showing it', (_what, text) => {
  const message = (): string => {
    try {
      read(text);
      return 'accepted';
    } catch (error) {
      return String(error);
    }
  };
  expect(message()).toMatch(/token-file.*allowed/);
  expect(message()).not.toContain(secret);
});

test('a token may have a name, which its successor gets', () => {
  const { tokenRoles, tokenNames } = read(`write ${secret}1 shop\nwrite ${secret}2 shop\nread ${secret}3`);
  expect(tokenRoles?.size).toBe(3);
  expect([...(tokenNames?.values() ?? [])]).toEqual(['shop', 'shop']);
});

test.each([
  ['in UTF-16, as PowerShell writes it', Buffer.from(`\uFEFFread ${secret}\r\n`, 'utf16le')],
  ['with a byte order mark', `\uFEFFread ${secret}\n`],
  ['with a comment in Latin-1', Buffer.from(`# für Zoë\nread ${secret} # Zoë\n`, 'latin1')],
  ['with the line ends of an old Mac', `# people\rread ${secret}\r`],
])('a file %s holds the same token', (_how, content) => {
  expect([...(read(content).tokenRoles?.keys() ?? [])]).toEqual([digestOf(secret)]);
});

test('a # within a token belongs to it, and the part before it is no token', () => {
  const whole = 'Kd8fjw93kfLq02mZx81pQwTTv5#9sJ2';
  const rolesOf = (text: string): readonly (readonly [string, string])[] => [...(read(text).tokenRoles ?? [])];
  expect(rolesOf(`write ${whole}`)).toEqual([[digestOf(whole), 'write']]);
  expect(rolesOf(`read short#${secret}`)).toEqual([[digestOf(`short#${secret}`), 'read']]);
  expect(() => read(`\nread ${secret}#for the shop`)).toThrow(/tokens\D+2\D.*more than three words/);
  expect(() => read(`read ${secret} app#1`)).toThrow(/tokens\D+1\D.*not the name of a client/);
});

test.each(['"', "'"])('quotation marks %s around a token are not a part of it', (mark) => {
  expect([...(read(`read ${mark}${secret}${mark}`).tokenRoles?.keys() ?? [])]).toEqual([digestOf(secret)]);
});

test('a token with two roles is refused; the same line twice is not', () => {
  expect(() => read(`operate ${secret}\nread ${secret}`)).toThrow(
    /line 2: an earlier line gives this token another role/,
  );
  expect(read(`read ${secret}\nread ${secret}`).tokenRoles?.size).toBe(1);
});

test('the line of an error is named, with the reason', () => {
  expect(() => read(`read ${secret}\r\n\r\nread tiny\r\n`)).toThrow(
    /^--token-file cannot be used: .*tokens, line 3: the token is too short; allowed: /,
  );
});

test('a token in another encoding is refused, and does not become another one', () => {
  expect(() => read(Buffer.from(`read ${secret}é`, 'latin1'))).toThrow('line 1: the token is not in UTF-8');
});

test('a file that is not there is named', () => {
  expect(() => readConfig({ flags: { id: 'n1', tokenFile: '/nowhere' }, env: {} })).toThrow(/token-file.*ENOENT/);
});

test('strangers are held to a rate, others where an operator says so', () => {
  const rateOf = (flags: Readonly<Record<string, string>>, env: Readonly<Record<string, string>> = {}): number =>
    read(`read ${secret}`, flags, env).limits.operationsPerSecondMax;
  const listeners = [{}, { host: '0.0.0.0', trustedNetwork: '1' }, { host: '0.0.0.0' }];
  expect(listeners.map((flags) => rateOf(flags))).toEqual([0, 0, 1_000]);
  expect(listeners.map((flags) => rateOf(flags, { INSTAFACE_OPERATIONS_PER_SECOND_MAX: '7' }))).toEqual([7, 7, 7]);
  expect(rateOf({ host: '0.0.0.0' }, { INSTAFACE_OPERATIONS_PER_SECOND_MAX: '0' })).toBe(0);
});

test('a node of `up` accepts the token of its `up` besides those of the file', () => {
  const INSTAFACE_UP_TOKEN_SHA256 = 'a'.repeat(64);
  expect([...(read(`read ${secret}`, {}, { INSTAFACE_UP_TOKEN_SHA256 }).tokenRoles?.values() ?? [])]).toEqual([
    'read',
    'operate',
  ]);
  expect(() => read(`read ${secret}`, {}, { INSTAFACE_UP_TOKEN_SHA256: secret })).toThrow(/64 hexadecimal digits/);
});
