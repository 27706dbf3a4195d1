import { expect, test } from 'vitest';
import { newClientCounts } from '#server/gateway/clients/client-counts.ts';
import { rateLimitsOfModules } from '#server/gateway/clients/rate-limit.ts';
import { AccountLimits } from './account-limits.ts';

const email = 'ada@example.org';

test.each<readonly [string, (limits: AccountLimits, address: string) => void, number, number]>([
  ['links to an address', (limits, address) => limits.countRecipient({ address, email }), 5, 10],
  ['attempts with an account', (limits, address) => limits.countAttempt({ address, name: email }), 10, 100],
])('one client cannot use up the %s', (_, count, ofOne, ofAll) => {
  const rateLimit = rateLimitsOfModules({ ...newClientCounts(), seed: 1 });
  const limits = new AccountLimits({ rateLimit, limits: { signUpsPerHourMax: 0 } });
  for (let nth = 0; nth < ofOne; nth++) count(limits, 'greedy');
  for (let nth = 0; nth < ofAll; nth++) expect(() => count(limits, 'greedy')).toThrow('too many');
  for (let nth = ofOne; nth < ofAll; nth++) count(limits, `other ${nth}`);
  expect(() => count(limits, 'last')).toThrow('too many');
});
