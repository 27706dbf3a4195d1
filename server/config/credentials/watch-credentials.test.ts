import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readConfig } from '../read-config.ts';
import { watchCredentials } from './watch-credentials.ts';

const token = 'a-token-of-some-length';
const keys = (x: string): string => JSON.stringify({ keys: [{ kty: 'OKP', crv: 'Ed25519', x }] });

/** Watches two files, with fake timers. */
function watched() {
  const folder = testFolder();
  const files = { tokens: join(folder, 'tokens'), keys: join(folder, 'keys') };
  writeFileSync(files.tokens, `read ${token}`);
  writeFileSync(files.keys, keys('one'));
  const env = {
    INSTAFACE_TOKEN_FILE: files.tokens,
    INSTAFACE_JWT_JWKS_FILE: files.keys,
    INSTAFACE_JWT_ISSUER: 'https://issuer.example',
    INSTAFACE_JWT_AUDIENCE: 'instaface',
  };
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const input = { flags: { id: 'n1' }, env };
  const log = { info: vi.fn(), warn: vi.fn() };
  const onChange = vi.fn<Parameters<typeof watchCredentials>[0]['onChange']>();
  onTestFinished(watchCredentials({ input, config: readConfig(input), log, onChange }));
  const look = (): unknown => {
    onChange.mockClear();
    vi.advanceTimersByTime(5_000);
    const [credentials] = onChange.mock.calls[0] ?? [];
    return credentials && [[...(credentials.tokenRoles?.values() ?? [])], credentials.jsonWebTokens?.key];
  };
  return { files, log, look };
}

test('tokens and keys count as their files say now, told once', () => {
  const { files, look } = watched();
  const key = (x: string) => ({ kind: 'keys', keys: [{ kty: 'OKP', crv: 'Ed25519', x }] });
  expect(look()).toBe(undefined);
  writeFileSync(files.tokens, `read ${token}\nwrite ${token}2`);
  expect([look(), look()]).toEqual([[['read', 'write'], key('one')], undefined]);
  // Container platforms replace secrets like this: another file takes over the name.
  writeFileSync(`${files.keys}.new`, keys('other'));
  renameSync(`${files.keys}.new`, files.keys);
  expect([look(), look()]).toEqual([[['read', 'write'], key('other')], undefined]);
});

test('a file that cannot be used changes nothing, and is told once', () => {
  const { files, log, look } = watched();
  writeFileSync(files.tokens, 'read');
  expect([look(), look(), log.warn.mock.calls.length]).toEqual([undefined, undefined, 1]);
  rmSync(files.keys);
  expect([look(), log.warn.mock.calls.length]).toEqual([undefined, 2]);
  writeFileSync(files.tokens, `read ${token}`);
  writeFileSync(files.keys, keys('one'));
  expect([look(), log.warn.mock.calls.length]).toEqual([undefined, 2]);
});

test('where nobody needs a token nothing is watched', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const input = { flags: { id: 'n1' }, env: {} };
  watchCredentials({ input, config: readConfig(input), log: { info: vi.fn(), warn: vi.fn() }, onChange: vi.fn() });
  expect(vi.getTimerCount()).toBe(0);
});
