// Goal: no link leaves the machine unencrypted, unless the operator has said so.
import { expect, test } from 'vitest';
import { readConfig } from './read-config.ts';

const read = (env: Readonly<Record<string, string>>) => () =>
  readConfig({ flags: { id: 'n1' }, env: { INSTAFACE_CLUSTER_SECRET: 'a secret of this test', ...env } });

test.each([
  [{ DATABASE_URL: 'mysql://app@db/graph' }, '?tls=off', { DATABASE_URL: 'mysql://app@db/graph?tls=off' }],
  [
    { DATABASE_URL: 'mysql://app@localhost,db/graph' },
    '?tls=on',
    { DATABASE_URL: 'mysql://app@localhost,db/graph?tls=on' },
  ],
  [{ DATABASE_URL: 'mysql://app@10.0.0.9/graph' }, '?tls=', { DATABASE_URL: 'mysql://app@[::1]/graph' }],
  [{ REDIS_URL: 'redis://redis' }, 'REDIS_TLS=off', { REDIS_TLS: 'off' }],
  [{ REDIS_URL: 'redis://redis', REDIS_TLS: 'on' }, 'rediss://', { REDIS_URL: 'rediss://redis' }],
  [{ INSTAFACE_PEER_HOST: '0.0.0.0' }, 'INSTAFACE_PEER_TLS=off', { INSTAFACE_PEER_TLS: 'off' }],
  [{ INSTAFACE_PEERS: 'n2=10.0.0.2:4100' }, 'INSTAFACE_TLS_CERT_FILE', { INSTAFACE_PEERS: 'n2=127.0.0.2:4100' }],
])('%j is refused with the advice %s', (env, advice, mended) => {
  expect(read(env)).toThrow(advice);
  expect(read({ ...env, ...mended })).not.toThrow();
});
