import { expect, test } from 'vitest';
import { changedAccount, noPassword, renewalSeconds } from './account.ts';

test('an account keeps 100 sign-outs while their tokens last, and beyond that ends the oldest sessions', () => {
  let account = changedAccount(null, { password: noPassword }, 0);
  for (let device = 110; device >= 10; device--) account = changedAccount(account, { signedOutDevice: device }, 0);
  expect([account.signOuts?.length, account.signOuts?.[0]?.device, account.signedOutUpTo]).toEqual([100, 11, 10]);
  const later = changedAccount(account, { signedOutDevice: 200 }, renewalSeconds * 1_000);
  expect([later.signOuts?.map(({ device }) => device), later.signedOutUpTo]).toEqual([[200], 10]);
});
