import { expect, test } from 'vitest';
import { readSettings } from './config-source.ts';
import { readLinkSettings } from './link-settings.ts';

const read = (flags: Record<string, string>) => readSettings({ flags, env: {} }, readLinkSettings);

test.each(['/', '/welcome?from=mail', 'http://localhost:5173/', 'shop://welcome'])(
  'links can lead to %s',
  (linkPage) => {
    expect(read({ linkPage })).toEqual({ linkPage, signInByLink: 'off' });
  },
);

test('a wrong value names its flag', () => {
  for (const linkPage of ['welcome', 'localhost:5173', '/#/welcome', '/a b', 'https://'])
    expect(() => read({ linkPage })).toThrow('--link-page');
  expect(() => read({ signInByLink: '1' })).toThrow('allowed: all, existing');
});
