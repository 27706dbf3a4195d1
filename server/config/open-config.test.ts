import { networkInterfaces } from 'node:os';
import { expect, test, vi } from 'vitest';
import { openConfig } from './open-config.ts';

const hosts: Readonly<Record<string, readonly string[]>> = { here: ['::1'], there: ['192.0.2.7', '2001:db8::7'] };
const lookUp = async (host: string) =>
  hosts[host] ?? (/^[\d.:]+$/.test(host) ? [host] : Promise.reject(new Error('?')));

function open(flags: Readonly<Record<string, string>>) {
  const env = { INSTAFACE_CLUSTER_SECRET: 'a secret of many characters', INSTAFACE_PEER_TLS: 'off' };
  const log = { info: vi.fn(), warn: vi.fn() };
  const opened = openConfig({ flags: { id: 'n1', data: '/data/n1', ...flags }, env, log, lookUp });
  return { opened, log };
}

test.each(['192.0.2.7', '[2001:db8::7]', 'there', 'nobody-knows'])(
  'a node of several machines without a database of all is refused: %s',
  async (host) => {
    const { opened } = open({ peers: `n1=127.0.0.1:4100,n2=127.0.0.1:4101,n3=${host}:4100` });
    await expect(opened).rejects.toMatchObject({
      code: 'BAD_CONFIG',
      message: expect.stringMatching(
        /^--database \(DATABASE_URL\) is missing, and n3 .* or sqlite:\/data\/graph\.db where/,
      ),
    });
  },
);

test('one that names the file may share it, and is warned that it has to', async () => {
  const { opened, log } = open({ peers: 'n2=there:4100', database: 'sqlite:/data/graph.db' });
  await expect(opened).resolves.toMatchObject({ config: { databaseUrl: 'sqlite:/data/graph.db' } });
  expect(log.warn).toHaveBeenCalledExactlyOnceWith(expect.anything(), expect.stringContaining('reach this same file'));
});

const ownAddress = Object.values(networkInterfaces()).flat()[0]?.address ?? '127.0.0.1';

test.each([
  ['alone', {}],
  ['whose nodes are on this machine', { peers: `n2=127.0.0.1:4101,n3=here:4102,n4=${ownAddress}:4103` }],
  ['with a server for its database', { peers: 'n2=there:4100', database: 'mysql://a:b@db/graph?tls=on' }],
])('a node %s starts as before', async (_what, flags) => {
  const { opened, log } = open(flags);
  await expect(opened).resolves.toMatchObject({ directory: null });
  expect(log.warn).not.toHaveBeenCalled();
});
