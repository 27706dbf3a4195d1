import { createHmac } from 'node:crypto';
import { expect, test } from 'vitest';
import { Hmac } from './hmac.ts';

test.each([0, 43, 64, 65, 200])('a secret of %i bytes signs as createHmac does', (length) => {
  const secret = 'secret'.repeat(40).slice(0, length);
  const hmac = new Hmac(secret);
  for (const text of ['one', 'two', 'long'.repeat(100), '', 'größer 🙂', 'one'])
    expect(hmac.of(text)).toBe(createHmac('sha256', secret).update(text).digest('base64url'));
});
