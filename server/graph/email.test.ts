import { expect, test } from 'vitest';
import { isSameEmail, normalizedEmail } from './email.ts';

test.each([
  [' Ada@Example.org\u00a0', 'Ada@Example.org'],
  ['\u202aada@example.org. ', 'ada@example.org'],
  ['o’brien@example.org', "o'brien@example.org"],
  ['ada＠ｅｘａｍｐｌｅ。org', 'ada@example.org'],
  ['jo@bu\u0308cher.example', 'jo@bücher.example'],
  ['jo@xn--bcher-kva.example', 'jo@xn--bcher-kva.example'],
  ['root@localhost', 'root@localhost'],
])('%j is stored as %j', (typed, stored) => {
  expect([normalizedEmail(typed), isSameEmail(stored, typed)]).toEqual([stored, true]);
});

test.each(['', 'bo', 'bo@example,org', 'bo@example..org', 'bo@.org', 'b o@example.org', 'bo@ü.org/x', 'bo@a.org\n'])(
  '%j is no address',
  (text) => expect(normalizedEmail(text)).toBeNull(),
);

test.each([
  ['JO@BÜCHER.example', 'jo@XN--bcher-kva.example', true],
  ['jo@straße.de', 'jo@strasse.de', false],
  ['jo@maıl.example', 'jo@mail.example', false],
  ['jo+a@example.org', 'jo@example.org', false],
])('%s and %s are one mailbox: %s', (one, other, isSame) => {
  expect(isSameEmail(one, other)).toBe(isSame);
});
