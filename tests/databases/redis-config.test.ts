import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { shareSettings } from '#server/command-line/config-command.ts';
import { ConfigError } from '#server/config/config.ts';
import { type MemberAddress } from '#server/config/member-directory.ts';
import { openConfig, type OpenConfigOptions, type OpenedConfig } from '#server/config/open-config.ts';
import { sharedKeys } from '#server/config/shared-config.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { describeWithService, isMissing, privateRedis } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';

const service = await privateRedis();
const redisUrl = isMissing(service) ? '' : service.url;
// A Redis given by its URL may have other users, so the tests neither kill it nor change its settings.
const mayBreak = !isMissing(service) && service.kill !== null;
/** A container has one. Without it, Redis would refuse clients from outside. */
const usualPassword = decodeURIComponent(URL.parse(redisUrl)?.password ?? '');

interface Opened extends OpenedConfig {
  readonly received: MemberAddress[];
  readonly logged: string[];
}

/** Opens the configuration of one node, in a cluster that only this test uses. */
async function open(
  cluster: string,
  flags: Readonly<Record<string, string>>,
  options: Partial<OpenConfigOptions> = {},
): Promise<Opened> {
  const logged: string[] = [];
  const log = {
    info: (_fields: object, message: string): void => void logged.push(message),
    warn: (_fields: object, message: string): void => void logged.push(message),
  };
  const all = { redis: redisUrl, cluster, data: testFolder(), ...flags };
  const opened = await openConfig({ flags: all, env: {}, log, deadlineMs: 15_000, renewMs, ...options });
  onTestFinished(() => opened.directory?.close());
  return { ...opened, received: [], logged };
}

/** Registers the node. `cluster`: the identity of the cluster to which its data belongs. */
async function start(node: Opened, cluster: string | null = null): Promise<void> {
  await node.directory?.start(
    () => cluster,
    (address) => node.received.push(address),
  );
}

function client(): Redis {
  const redis = new Redis(redisUrl);
  onTestFinished(() => redis.disconnect());
  return redis;
}

async function codeOf(promise: Promise<unknown>): Promise<string> {
  const error = await promise.then(
    () => null,
    (reason: unknown) => reason,
  );
  if (error instanceof ConfigError) return error.code;
  throw new Error('expected a ConfigError', { cause: error });
}

// A registration expires after three times this interval, since a busy machine may delay its renewal.
const renewMs = 1_000;
const members = 'n1,n2,n3';
/** On a machine that is busy with other tests. */
const processMsMax = 60_000;
const node = (id: string, port: number): Record<string, string> => ({
  id,
  port: String(port),
  peerPort: String(port + 100),
});

describeWithService('configuration in Redis', service, () => {
  it('keeps the first list of initial members for ever', async () => {
    const cluster = randomUUID();
    const first = await open(cluster, { ...node('n1', 4_000), members });
    expect(first.config.members).toEqual(['n1', 'n2', 'n3']);
    const withList = await open(cluster, { ...node('n4', 4_003), members: 'n4,n5' });
    expect(withList.config.members).toEqual(['n1', 'n2', 'n3']);
    expect(withList.logged.join()).toContain('Redis has another list of initial members');
    const withoutList = await open(cluster, node('n2', 4_001));
    expect(withoutList.config.members).toEqual(['n1', 'n2', 'n3']);
  });

  it('lets a node without a list of members wait until another node has stored one, up to a limit', async () => {
    const cluster = randomUUID();
    const waiting = open(cluster, node('n2', 4_001));
    await open(cluster, { ...node('n1', 4_000), members });
    expect((await waiting).config.members).toEqual(['n1', 'n2', 'n3']);
    expect(await codeOf(open(randomUUID(), node('n2', 4_001), { deadlineMs: 50 }))).toBe('NO_FOUNDING_LIST');
  });

  it.runIf(mayBreak)(
    'registers a node as soon as Redis accepts writes again, and logs the refusal until then',
    async () => {
      const cluster = randomUUID();
      const n1 = await open(cluster, { ...node('n1', 4_000), members });
      const redis = client();
      // Makes this Redis a replica, like a primary that a failover has demoted. Its own primary is unreachable.
      await redis.replicaof('127.0.0.1', 1);
      try {
        await start(n1);
        await waitFor('the refusal to be logged', () => n1.logged.join().includes('refused to register'));
      } finally {
        await redis.replicaof('NO', 'ONE');
      }
      const address = sharedKeys(cluster).address('n1');
      await waitFor('the registration', async () => (await redis.get(address)) !== null);
    },
  );

  it('gives each node the addresses of the others, even if they start later or move', async () => {
    const cluster = randomUUID();
    const n1 = await open(cluster, { ...node('n1', 4_000), members });
    await start(n1);
    const n2 = await open(cluster, node('n2', 4_001));
    expect(n2.config.peers.get('n1')).toEqual({ host: '127.0.0.1', port: 4_100 });
    expect(n2.config.publicUrls.get('n1')).toBe('http://127.0.0.1:4000');
    await start(n2);
    await waitFor('n1 to hear of n2', () => n1.received.length === 1);
    expect(n1.received).toEqual([
      { id: 'n2', peer: { host: '127.0.0.1', port: 4_101 }, publicUrl: 'http://127.0.0.1:4001' },
    ]);
    n2.directory?.close();
    await start(await open(cluster, node('n2', 5_001)));
    await waitFor('n1 to hear that n2 moved', () => n1.received.length === 2);
    expect(n1.received[1]).toMatchObject({ id: 'n2', peer: { port: 5_101 } });
    expect(n2.received).toEqual([]);
  });

  it('refuses a node with the id or address of a running node, but not of a stopped one', async () => {
    const cluster = randomUUID();
    const n1 = await open(cluster, { ...node('n1', 4_000), members });
    await start(n1);
    expect(await codeOf(open(cluster, node('n1', 5_000)))).toBe('ID_TAKEN');
    expect(await codeOf(open(cluster, { ...node('n2', 5_001), peerPort: '4100' }))).toBe('ADDRESS_TAKEN');
    await expect(open(cluster, node('n1', 5_000))).rejects.toThrow('lives at 127.0.0.1:4100');
    // The same node may start again before its registration has expired.
    await start(await open(cluster, node('n1', 4_000)));
    const other = randomUUID();
    const gone = await open(other, { ...node('n1', 4_000), members });
    await start(gone);
    gone.directory?.close();
    const moved = await open(other, node('n1', 5_000));
    expect(moved.config.peerAddress.port).toBe(5_100);
  });

  it('refuses a node if most running initial members have the data of another cluster', async () => {
    const cluster = randomUUID();
    const open3 = (id: string, port: number): Promise<Opened> => open(cluster, { ...node(id, port), members });
    await start(await open3('n1', 4_000), 'astray');
    const n2 = await open3('n2', 4_001);
    await start(n2, 'right');
    const n3 = await open3('n3', 4_002);
    await start(n3, 'right');
    const again = await open3('n1', 4_000);
    expect(await codeOf(start(again, 'astray'))).toBe('OTHER_CLUSTER');
    await expect(start(again, 'astray')).rejects.toThrow(/n2, n3, which live .* are of cluster right/);
    for (const gone of [n2, n3]) gone.directory?.close();
    await start(again, 'astray');
  });

  it('accepts a node once the other initial members have registered with the same new cluster', async () => {
    const cluster = randomUUID();
    const open3 = (id: string, port: number): Promise<Opened> => open(cluster, { ...node(id, port), members });
    const others = [await open3('n2', 4_001), await open3('n3', 4_002)];
    for (const other of others) await start(other, 'before');
    const n1 = await open3('n1', 4_000);
    for (const other of others) other.directory?.close();
    const starting = start(n1, 'recovered');
    await waitFor('n1 to look at them', () => n1.logged.some((line) => line.includes('is renewed')));
    const redis = client();
    const keys = sharedKeys(cluster);
    for (const id of ['n2', 'n3']) {
      const registration = JSON.parse((await redis.get(keys.address(id))) ?? '') as object;
      await redis.set(keys.address(id), JSON.stringify({ ...registration, cluster: 'recovered' }), 'PX', 10_000);
    }
    await starting;
  });

  it('does not keep a process running after its start has failed', async () => {
    const dataFolder = testFolder();
    const taken = createServer().listen(0, '127.0.0.1');
    await once(taken, 'listening');
    const { port: peerPort } = taken.address() as AddressInfo;
    const [port = 0] = await freePorts(1);
    const peers = `n1=127.0.0.1:${peerPort}`;
    const publicUrls = `n1=http://127.0.0.1:${port}`;
    const databaseUrl = `sqlite:${join(dataFolder, 'graph.db')}`;
    const env = { INSTAFACE_CLUSTER: randomUUID() };
    const settings = { id: 'n1', port, peerPort, peers, publicUrls, dataFolder };
    const process = new NodeProcess({ ...settings, databaseUrl, redisUrl, secret: 'a secret of this test alone', env });
    onTestFinished(async () => {
      taken.close();
      await process.stop(10_000);
    });
    process.start();
    await waitFor('its end', () => !process.running, processMsMax);
    expect(process.lastLines(1)).toContain(String(peerPort));
  });

  it('keeps clusters with different names apart', async () => {
    const n1 = await open(randomUUID(), { ...node('n1', 4_000), members });
    const other = await open(randomUUID(), { ...node('n2', 4_001), members: 'n2' });
    await start(other);
    await start(n1);
    expect([...n1.config.peers.keys()]).toEqual(['n1']);
    expect(n1.received).toEqual([]);
  });

  it('gives all nodes the same settings, names an invalid one, and reports a change while they run', async () => {
    const cluster = randomUUID();
    const redis = client();
    await redis.hset(`instaface:${cluster}:settings`, { tickMs: '25', queryDepthMax: '9' });
    const n1 = await open(cluster, { ...node('n1', 4_000), members });
    expect(n1.config.timings.tickMs).toBe(25);
    expect(n1.config.limits.queryDepthMax).toBe(9);
    const changes = (): number => n1.logged.filter((line) => line.includes('have changed')).length;
    // Between reading its configuration and its registration, a node starts. It reports changes of that time too.
    await redis.hset(`instaface:${cluster}:settings`, { queryDepthMax: '8' });
    await start(n1);
    await waitFor('the first change to be reported', () => changes() === 1);
    await redis.hset(`instaface:${cluster}:settings`, { tickMs: 'soon' });
    await waitFor('the second change to be reported', () => changes() === 2);
    expect(n1.config.timings.tickMs).toBe(25);
    await expect(open(cluster, node('n2', 4_001))).rejects.toThrow('tickMs in Redis is "soon"');
  });

  it('lets the registration of a stopped node expire, but running nodes still know its address', async () => {
    const cluster = randomUUID();
    const n1 = await open(cluster, { ...node('n1', 4_000), members });
    await start(n1);
    const n2 = await open(cluster, node('n2', 4_001));
    await start(n2);
    await waitFor('n1 to hear of n2', () => n1.received.length === 1);
    n2.directory?.close();
    const redis = client();
    await waitFor(
      'the registration to expire',
      async () => (await redis.exists(`instaface:${cluster}:address:n2`)) === 0,
    );
    // n1 is running; its renewal may only be late.
    await waitFor('n1 to stay', async () => (await redis.exists(`instaface:${cluster}:address:n1`)) === 1);
    expect(n1.received).toHaveLength(1);
  });

  it('ignores invalid addresses', async () => {
    const cluster = randomUUID();
    const redis = client();
    const n1 = await open(cluster, { ...node('n1', 4_000), members });
    await start(n1);
    await redis.sadd(`instaface:${cluster}:nodes`, 'n2', 'n3', '../n4');
    await redis.set(`instaface:${cluster}:address:n2`, 'not even JSON');
    await redis.set(`instaface:${cluster}:address:n3`, '{"peer":"nowhere","publicUrl":"x"}');
    await waitFor('the bad address to be reported', () =>
      n1.logged.some((line) => line.includes('is not a valid address')),
    );
    expect(n1.received).toEqual([]);
  });
});

describeWithService('a Redis that goes away', service, ({ kill, restart }) => {
  it.runIf(mayBreak)(
    'does not affect running nodes, which register again if it comes back without its data',
    async () => {
      const cluster = randomUUID();
      const n1 = await open(cluster, { ...node('n1', 4_000), members });
      const n2 = await open(cluster, node('n2', 4_001));
      await start(n1);
      await start(n2);
      await waitFor('n1 to hear of n2', () => n1.received.length === 1);
      await kill?.();
      await waitFor('the loss to be reported', () => n1.logged.some((line) => line.includes('Redis is unavailable')));
      await restart?.();
      await waitFor('both to be back', () => [n1, n2].every(({ logged }) => logged.includes('Redis is back')), 20_000);
      const redis = client();
      for (const id of ['n1', 'n2']) {
        await waitFor(
          `${id} to register again`,
          async () => (await redis.exists(`instaface:${cluster}:address:${id}`)) === 1,
        );
      }
      expect(n1.received).toHaveLength(1);
      expect(n1.logged.filter((line) => line.includes('Redis is unavailable'))).toHaveLength(1);
    },
  );

  it('delays the start of a node up to a limit, and the error contains the address and the reason', async () => {
    const [port = 0] = await freePorts(1);
    const away = { redis: `redis://:hush@127.0.0.1:${port}`, id: 'n1', members: 'n1' };
    const opening = open('any', away, { deadlineMs: 300 });
    await expect(opening).rejects.toMatchObject({ code: 'REDIS_UNREACHABLE' });
    await expect(opening).rejects.toThrow(new RegExp(`127\\.0\\.0\\.1:${port}.*ECONNREFUSED`));
    await expect(opening).rejects.not.toThrow('hush');
  });

  it.runIf(mayBreak)('does not delay a start if the password is wrong', async () => {
    const redis = client();
    await redis.config('SET', 'requirepass', 'the password');
    onTestFinished(() => void redis.config('SET', 'requirepass', usualPassword).catch(() => {}));
    const startMs = performance.now();
    expect(await codeOf(open('any', { id: 'n1', members: 'n1' }, { deadlineMs: 60_000 }))).toBe('REDIS_REFUSED');
    expect(performance.now() - startMs).toBeLessThan(5_000);
    await redis.config('SET', 'requirepass', usualPassword);
  });
});

describeWithService('a node that has its data', service, ({ kill, restart }) => {
  const ownMembers = ['n1', 'n2', 'n3'];
  const quiet = { info: () => {}, warn: () => {} };
  const share = (cluster: string, changes: readonly string[], url = redisUrl) =>
    shareSettings({ redisUrl: url, clusterName: cluster, log: quiet, changes });

  /** n1 has run beside n2, and a limit was set meanwhile. `again` starts it once more. */
  async function afterFirstRun() {
    const cluster = randomUUID();
    const own = { ...node('n1', 4_000), data: testFolder() };
    const [n1, n2] = [await open(cluster, { ...own, members }), await open(cluster, node('n2', 4_001))];
    for (const each of [n2, n1]) await start(each, 'founded');
    await share(cluster, ['operationsPerSecondMax=7']);
    await waitFor('n1 to see the limit', () => n1.logged.join().includes('have changed'));
    for (const each of [n1, n2]) each.directory?.close();
    const again = (flags = {}) => open(cluster, { ...own, ...flags }, { ownMembers, deadlineMs: 300 });
    return { cluster, keys: sharedKeys(cluster), again };
  }

  const empty = async (redis: Redis, cluster: string): Promise<unknown> =>
    redis.del(await redis.keys(`instaface:${cluster}:*`));

  it('restores the members and the settings of an emptied Redis, but not a setting that was removed', async () => {
    const { again, cluster, keys } = await afterFirstRun();
    const redis = client();
    await empty(redis, cluster);
    // A node without data comes first.
    await open(cluster, { ...node('n4', 4_003), members: 'n4' });
    const n1 = await again();
    expect(n1.config).toMatchObject({ members: ownMembers, limits: { operationsPerSecondMax: 7 } });
    await start(n1, 'founded');
    await empty(redis, cluster);
    const restored = { members: ownMembers, settings: { operationsPerSecondMax: '7' } };
    await expect.poll(() => share(cluster, []), { timeout: 20_000 }).toMatchObject(restored);
    n1.directory?.close();
    await redis.hdel(keys.settings, 'operationsPerSecondMax');
    expect((await again()).config.limits.operationsPerSecondMax).toBe(0);
  });

  type Harm = (redis: Redis, keys: ReturnType<typeof sharedKeys>) => Promise<() => Promise<unknown>>;
  const setting =
    (name: string, value: string, usual: string): Harm =>
    async (redis) => {
      await redis.config('SET', name, value);
      return () => redis.config('SET', name, usual);
    };
  const harms: Readonly<Record<string, Harm>> = {
    'is down': async () => {
      await kill?.();
      return async () => restart?.();
    },
    hangs: async (redis) => {
      await redis.client('PAUSE', 6_000);
      return async () => {};
    },
    'wants a password': setting('requirepass', 'the password', usualPassword),
    'is out of memory': setting('maxmemory', '1', '0'),
    'is read-only': async (redis) => {
      await redis.replicaof('127.0.0.1', 1);
      return () => redis.replicaof('NO', 'ONE');
    },
    'has keys of other types': async (redis, { members: list, nodes, settings }) => {
      for (const key of [list, nodes, settings]) await redis.rpush(key, 'something');
      return () => redis.del(list, nodes, settings);
    },
  };

  it.runIf(mayBreak).each(Object.entries(harms))(
    'starts with its limits and addresses while an emptied Redis %s, and registers afterwards',
    async (_, harm) => {
      const { again, cluster, keys } = await afterFirstRun();
      const redis = client().on('error', () => {});
      await empty(redis, cluster);
      const heal = await harm(redis, keys);
      try {
        const n1 = await again();
        await start(n1, 'founded');
        expect(n1.config).toMatchObject({ members: ownMembers, limits: { operationsPerSecondMax: 7 } });
        expect(n1.config.peers.get('n2')).toEqual({ host: '127.0.0.1', port: 4_101 });
        expect(n1.logged.join()).toContain('Redis cannot be used');
      } finally {
        await heal();
      }
      const restored = { members: ownMembers, addresses: { n1: {} }, settings: { operationsPerSecondMax: '7' } };
      await expect.poll(() => share(cluster, []), { timeout: 30_000 }).toMatchObject(restored);
    },
    60_000,
  );

  it('starts with the last valid settings if somebody has written an invalid one', async () => {
    const { again, keys } = await afterFirstRun();
    await client().hset(keys.settings, { operationsPerSecondMax: 'few' });
    expect((await again()).config.limits.operationsPerSecondMax).toBe(7);
  });

  it('never takes database 0 for one that Redis lacks, and neither does `config`', async () => {
    const { again, cluster } = await afterFirstRun();
    const redis = client();
    await empty(redis, cluster);
    const missing = new URL('/99', redisUrl).href;
    await expect(share(cluster, ['tickMs=30'], missing)).rejects.toThrow('database 99 cannot be used');
    expect(await codeOf(open(cluster, { ...node('n1', 4_000), members, redis: missing }))).toBe('REDIS_REFUSED');
    expect(await codeOf(open(cluster, { id: 'n1', redis: new URL('/?db=one', redisUrl).href }))).toBe('BAD_CONFIG');
    const connections = async () => Number(/total_connections_received:(\d+)/.exec(await redis.info('stats'))?.[1]);
    await start(await again({ redis: missing }), 'founded');
    const before = await connections();
    await waitFor('further attempts', async () => (await connections()) >= before + 3, 30_000);
    expect(await redis.keys(`instaface:${cluster}:*`)).toEqual([]);
  }, 60_000);

  it('is ready after Redis was emptied, without being told its members', async () => {
    const cluster = await startSteadyCluster({ nodes: 1, redisUrl, env: { INSTAFACE_CLUSTER: randomUUID() } });
    onTestFinished(() => cluster.stop());
    const first = await cluster.leader();
    await first.stop(10_000);
    await empty(client(), first.options.env?.['INSTAFACE_CLUSTER'] ?? '');
    const second = new NodeProcess({ ...first.options, peers: '' });
    onTestFinished(() => second.stop(10_000));
    second.start();
    await waitFor('n1 to be ready', async () => (await second.health(1_000))?.ready === true, processMsMax);
  }, 120_000);
});
