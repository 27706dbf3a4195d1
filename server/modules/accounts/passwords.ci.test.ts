import { expect, test } from 'vitest';
import { checkNewPassword, hashPassword, verifyPassword } from './passwords.ts';

const client = { address: 'one' };
const long = `${'tree '.repeat(50)}🌳🌲🌴🌵`;

test.each([
  ['correct horse', 'tT6f0drFqfnQPJVG++3Q7Q$UMUO7IYIHm5l5ME5EFQu/iIpuVpz8XKq+nfoE/pzo3c'],
  [long, 'tWWDagvb4Gi/cQL7FW7aeA$TX/37xqYwEpw2tOKlj4Zoz9ZPCxzfXSaNQc/KPJ2+hI'],
  ['Crème brûlée', '5nuCvSaZ58zo93wEfznEQw$gwJAs4dBKwoikH43/5bJwYQJT6dUONb/EhLPO0y/raY'],
])('a hash that 0.2.1 has stored is that of its whole password (%#)', async (password, end) => {
  const stored = `$argon2id$v=19$m=19456,t=2,p=1$${end}`;
  expect(await verifyPassword(client, password, stored)).toBe(true);
  expect(await verifyPassword(client, password.normalize('NFD'), stored)).toBe(true);
  for (const other of [`${password}x`, password.slice(0, -2), ''])
    expect(await verifyPassword(client, other, stored)).toBe(false);
});

test('the longest password is checked to its end, in each spelling', async () => {
  const password = `${long}ệệ`;
  await checkNewPassword(password, 'kim');
  const stored = await hashPassword(client, password);
  expect(await verifyPassword(client, password.normalize('NFD'), stored)).toBe(true);
  expect(await verifyPassword(client, `${long}ệe`, stored)).toBe(false);
});

test.each<readonly [string, RegExp]>([
  ['shorter', /8 to 256/],
  [`${long}abc`, /8 to 256/],
  ['Ada.Lovelace', /name of the account/],
  ...[
    'password',
    'PassWord',
    ' iloveyou ',
    'ｐａｓｓｗｏｒｄ',
    '12345678',
    'aaaaaaaa',
    'xyxyxyxyxy',
    'ponmlkji',
    ' '.repeat(8),
  ].map((common) => [common, /others would try/] as const),
])('%j is refused as a new password', async (password, reason) => {
  const error = { code: 'BAD_INPUT', message: expect.stringMatching(reason) };
  await expect(checkNewPassword(password, 'ada.lovelace')).rejects.toMatchObject(error);
});

test('a client that asks for too many hashes is refused alone, and another does not wait for them', async () => {
  const done: string[] = [];
  const hash = (address: string) => hashPassword({ address }, 'correct horse').then(() => done.push(address));
  const flood = Promise.allSettled(Array.from({ length: 200 }, () => hash('greedy')));
  expect(await hash('other')).toBeLessThan(20);
  expect((await flood).filter(({ status }) => status === 'fulfilled')).toHaveLength(2 + 64);
});
