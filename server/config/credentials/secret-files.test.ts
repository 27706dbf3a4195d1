// Goal: a secret has the same value in every encoding.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readConfig } from '../read-config.ts';

const secret = '3f9a0b1c2d4e5f60718293a4';

function read(content: string | Buffer): string {
  const file = join(testFolder(), 'secret');
  writeFileSync(file, content);
  return readConfig({ flags: { id: 'n1' }, env: { INSTAFACE_CLUSTER_SECRET_FILE: file } }).clusterSecret;
}

test.each([secret, `${secret}\n`, ` ${secret} \r\n`, `\uFEFF${secret}\n`])(
  '%j is the secret, as it always was',
  (text) => {
    expect(read(text)).toBe(secret);
  },
);

test('a secret that PowerShell wrote in UTF-16 is the same', () => {
  expect(read(Buffer.from(`\uFEFF${secret}\r\n`, 'utf16le'))).toBe(secret);
});

test('a secret in UTF-16 without a byte order mark is refused, and does not become another one', () => {
  const bytes = Buffer.from(`${secret}\r\n`, 'utf16le');
  for (const content of [bytes, Buffer.from(bytes).swap16()]) expect(() => read(content)).toThrow('save it as UTF-8');
});

test.each(['fffe', 'feff', 'efbbbf', '00', '1f8b'])('random bytes that begin with %s stay as they are', (head) => {
  const random = Buffer.from(`${head}${'c3a1f061'.repeat(8)}`, 'hex');
  expect(Buffer.from(read(random), 'latin1')).toEqual(random);
});

test('secrets that are no text are told from each other', () => {
  const random = Buffer.from(
    'c3a1f0'.repeat(8) +
      'abcdefghijkl'
        .split('')
        .map((letter) => letter.charCodeAt(0).toString(16))
        .join(''),
    'hex',
  );
  expect(Buffer.from(read(random), 'latin1')).toEqual(random);
  // In Windows-1251. Read as UTF-8, both would be the same text, which anybody could guess.
  const [one, other] = ['cf e0 f0 ee eb fc', 'ca eb fe f7 e8 ea'].map((hex) =>
    Buffer.from(hex.repeat(4).replaceAll(' ', ''), 'hex'),
  );
  expect(one?.toString()).toBe(other?.toString());
  expect(read(one ?? '')).not.toBe(read(other ?? ''));
});

test('settings of a file that was saved on Windows count without the carriage return', () => {
  const data = join(testFolder(), 'n1');
  const env = { INSTAFACE_CLUSTER_SECRET: `${secret}\r`, INSTAFACE_DATA: `${data}\r`, INSTAFACE_TICK_MS: '30\r' };
  const settings = (): unknown => readConfig({ flags: { id: 'n1' }, env });
  expect(settings()).toMatchObject({
    clusterSecret: secret,
    dataFolder: data,
    timings: { tickMs: 30 },
  });
  // Data of the first release is found where that put it.
  mkdirSync(`${data}\r`);
  expect(settings()).toMatchObject({ dataFolder: `${data}\r` });
});
