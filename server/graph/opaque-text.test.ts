import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeText, encodeText, decodeCursor, encodeCursor, decodeGlobalId, encodeGlobalId } from './opaque-text.ts';
import type { EntityId } from './identifiers.ts';
import { timeMsMax, timeMsMin } from './limits.ts';

const anyId = fc.maxSafeInteger().map((id) => Math.max(1, Math.abs(id)) as EntityId);

test('an id comes back as it went out', async () => {
  const property = fc.property(fc.stringMatching(/^[A-Za-z_]\w{0,30}$/), anyId, (type, id) => {
    expect(encodeGlobalId(type, id)).toBe(encodeText(`${type}:${id}`));
    expect(decodeGlobalId(encodeGlobalId(type, id))).toEqual({ type, id });
  });
  await fc.assert(property);
  expect(encodeGlobalId('User', 4096 as EntityId)).toBe('VXNlcjo0MDk2');
});

test('a cursor comes back as it went out', async () => {
  const property = fc.property(fc.integer({ min: timeMsMin, max: timeMsMax }), anyId, (time, to) => {
    expect(decodeCursor(encodeCursor({ time, to }))).toEqual({ time, to });
  });
  await fc.assert(property);
});

const encoded = (text: string): string => Buffer.from(text).toString('base64url');

test.each([
  '',
  'x',
  '#0',
  'VXNlcjo0MDk2=',
  'VXNlcjo0MDk2\n',
  ...[
    'User',
    'User:',
    'User:0',
    'User:01',
    'User:1.5',
    'User:-1',
    'User:9007199254740992',
    ':1',
    'U ser:1',
    'User:1:2',
    'Üser:1',
  ].map(encoded),
  'A'.repeat(300),
])('refuses %j as an id', (text) => {
  expect(() => decodeGlobalId(text)).toThrow(expect.objectContaining({ code: 'BAD_INPUT' }));
});

test.each(['', ...['1', '1:', ':1', '1:0', '-0:1', '01:1', '1.5:1', '999999999999999:1', 'x:1', '1:1:1'].map(encoded)])(
  'refuses %j as a cursor',
  (text) => {
    expect(() => decodeCursor(text)).toThrow(expect.objectContaining({ code: 'BAD_INPUT' }));
  },
);

test('a text is decoded only from the characters that encode it', async () => {
  const characters = fc.string({
    unit: fc.constantFrom('A', 'Q', 'g', 'w', 'z', '0', '9', '-', '_', '+', '/', '=', ' ', 'é'),
    maxLength: 9,
  });
  const encodedText = fc.string({ unit: fc.nat(255).map((code) => String.fromCharCode(code)) }).map(encodeText);
  await fc.assert(
    fc.property(fc.oneof(characters, encodedText), (text) => {
      const plain = Buffer.from(text, 'base64url').toString('latin1');
      if (encodeText(plain) === text) expect(decodeText(text, 'text')).toBe(plain);
      else expect(() => decodeText(text, 'text')).toThrow('is not a valid text');
    }),
  );
});
