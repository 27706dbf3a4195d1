import { totalmem } from 'node:os';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ConfigError } from './config.ts';
import { textSettings, unknownVariables, type ConfigInput } from './config-source.ts';
import { numberSettings, variableOf } from './number-settings.ts';
import { describeConfig, readConfig } from './read-config.ts';
import { withoutPassword } from './service-url.ts';

const secret = 'a secret of many characters';

function read(flags: ConfigInput['flags'] = {}, env: ConfigInput['env'] = {}): ReturnType<typeof readConfig> {
  return readConfig({ flags: { id: 'n1', ...flags }, env });
}

function problemsOf(flags: ConfigInput['flags'], env: ConfigInput['env'] = {}): readonly string[] {
  try {
    read(flags, env);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

describe('a configuration', () => {
  it('needs nothing but the name of the node', () => {
    const config = read();
    expect(config).toMatchObject({
      nodeId: 'n1',
      listen: { host: '127.0.0.1', port: 4_000 },
      peerListen: { host: '127.0.0.1', port: 4_100 },
      publicUrl: 'http://127.0.0.1:4000',
      members: ['n1'],
      redisUrl: null,
      clusterSecret: '',
      peerTls: null,
      logLevel: 'info',
    });
    expect(config.dataFolder.endsWith('/.instaface/n1')).toBe(true);
    expect(config.databaseUrl).toMatch(/^sqlite:\/.*\/\.instaface\/graph\.db$/);
    expect(config.timings.tickMs).toBe(25);
    expect(problemsOf({ id: '' })).toEqual([expect.stringContaining('INSTAFACE_NODE_ID')]);
  });

  it('takes flags before the environment, and the environment before what the cluster shares', () => {
    const shared = {
      members: null,
      addresses: new Map(),
      settings: new Map([
        ['tickMs', '30'],
        ['readDeadlineMs', '700'],
      ]),
    };
    const env = { INSTAFACE_PORT: '5000', INSTAFACE_PEER_PORT: '5100', INSTAFACE_TICK_MS: '40' };
    const config = readConfig({ flags: { id: 'n1', port: '6000' }, env, shared });
    expect(config.listen.port).toBe(6_000);
    expect(config.peerListen.port).toBe(5_100);
    expect(config.timings).toMatchObject({ tickMs: 40, readDeadlineMs: 700, heartbeatTicks: 4 });
  });

  it('takes proxies by address and network', () => {
    const proxies = '10.0.0.0/8, 192.168.1.1,fd00::/8';
    expect(read({ trustedProxies: proxies }).trustedProxies).toEqual(['10.0.0.0/8', '192.168.1.1', 'fd00::/8']);
    for (const wrong of ['proxy.example', '10.0.0.0/33', '10.0.0.0/8/8', '10.0.0/8', 'fd00::/129', '10.0.0.1/'])
      expect([wrong, problemsOf({ trustedProxies: wrong }).length]).toEqual([wrong, 1]);
  });

  it('takes origins as they are, and no pattern', () => {
    expect(read().allowedOrigins).toEqual([]);
    const origins = 'https://shop.example, http://127.0.0.1:5173/';
    expect(read({ allowedOrigins: origins }).allowedOrigins).toEqual(['https://shop.example', 'http://127.0.0.1:5173']);
    const apps = 'capacitor://localhost, tauri://localhost';
    expect(read({ allowedOrigins: apps }).allowedOrigins).toEqual(['capacitor://localhost', 'tauri://localhost']);
    for (const wrong of ['*', 'https://*.example', 'https://shop.example/path', 'shop.example', 'null', 'file://a'])
      expect([wrong, problemsOf({ allowedOrigins: wrong }).length]).toEqual([wrong, 1]);
  });

  it('delivers traces where the environment says so, and as many as it says', () => {
    const endpoint = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://user:pass@127.0.0.1:4318' };
    expect(read().traces).toBe(null);
    expect(read({}, { OTEL_TRACES_SAMPLER_ARG: '0.5' }).traces).toBe(null);
    expect(read({}, endpoint).traces).toEqual({ ratio: 1, variables: endpoint });
    expect(read({}, { ...endpoint, OTEL_TRACES_SAMPLER_ARG: '0.25' }).traces).toEqual({
      ratio: 0.25,
      variables: { ...endpoint, OTEL_TRACES_SAMPLER_ARG: '0.25' },
    });
    expect(read({}, { ...endpoint, OTEL_SDK_DISABLED: 'true' }).traces).toBe(null);
    expect(JSON.stringify(describeConfig(read({}, endpoint)))).not.toContain('pass');
    expect(read({}, { ...endpoint, OTEL_TRACES_SAMPLER_ARG: '2' }).ignored).toEqual([
      'OTEL_TRACES_SAMPLER_ARG is "2", which is ignored; allowed: the share of traces to keep, 0 to 1',
    ]);
    const [problem] = problemsOf({}, { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'grpc://user:pass@127.0.0.1' });
    expect(problem).toMatch(/^OTEL_EXPORTER_OTLP_TRACES_ENDPOINT cannot be used/);
    expect(problem).not.toContain('pass');
  });

  it('treats empty variables as not given, as containers pass them', () => {
    expect(read({}, { INSTAFACE_PORT: '', REDIS_URL: '', INSTAFACE_TICK_MS: '' })).toEqual(read());
  });

  it('cannot be changed', () => {
    const config = read();
    expect(() => Object.assign(config.timings, { tickMs: 1 })).toThrow(TypeError);
    expect(() => Object.assign(config, { nodeId: 'n2' })).toThrow(TypeError);
  });

  it('knows the members and where they are', () => {
    const config = read({
      id: 'n2',
      peers: 'n1=127.0.0.1:4100, n2=127.0.0.1:4101,n3=[::1]:4102',
      publicUrls: 'n1=http://127.0.0.1:4000,n2=http://127.0.0.1:4001/',
      peerPort: '4101',
    });
    expect(config.members).toEqual(['n1', 'n2', 'n3']);
    expect(config.peers.get('n3')).toEqual({ host: '::1', port: 4_102 });
    expect(config.peerAddress).toEqual({ host: '127.0.0.1', port: 4_101 });
    expect(config.publicUrl).toBe('http://127.0.0.1:4001');
  });

  it('takes members and addresses from what the cluster shares, except its own', () => {
    const addresses = new Map([
      ['n1', { peer: 'old:1', publicUrl: 'http://old:1' }],
      ['n2', { peer: 'b:4100', publicUrl: 'http://b:4000' }],
    ]);
    const config = readConfig({
      flags: { id: 'n1', peers: 'n1=a:4100,n2=gone:4100', publicUrl: 'http://a:4000' },
      env: { INSTAFACE_CLUSTER_SECRET: secret, INSTAFACE_PEER_TLS: 'off' },
      shared: { members: ['n3', 'n1', 'n2'], addresses, settings: new Map() },
    });
    expect(config.members).toEqual(['n1', 'n2', 'n3']);
    expect([...config.peers]).toEqual([
      ['n1', { host: 'a', port: 4_100 }],
      ['n2', { host: 'b', port: 4_100 }],
    ]);
    expect(config.publicUrls.get('n2')).toBe('http://b:4000');
    expect(config.publicUrl).toBe('http://a:4000');
  });

  it('reads the secret from a file, and is without it when it is shown', () => {
    const folder = testFolder();
    writeFileSync(join(folder, 'secret'), `${secret}\n`);
    const config = read(
      { database: 'mysql://root:hush@db:3306/graph?tls=on', redis: 'rediss://:hush@redis:6379' },
      { INSTAFACE_CLUSTER_SECRET_FILE: join(folder, 'secret') },
    );
    expect(config.clusterSecret).toBe(secret);
    const shown = JSON.stringify(describeConfig(config));
    expect(shown).not.toContain(secret);
    expect(shown).not.toContain('hush');
    expect(describeConfig(config)).toMatchObject({ databaseUrl: 'mysql://db:3306/graph', clusterSecret: 'given' });
  });

  it('shows nothing of a setting that nobody has listed as harmless', () => {
    const config = read();
    const { timings, limits } = config;
    const added = {
      ...config,
      newKey: 'hush',
      timings: { ...timings, newKey: 'hush' },
      limits: { ...limits, newKey: 'hush' },
    };
    expect(describeConfig(added)).toEqual(describeConfig(config));
    expect(describeConfig(config)).toMatchObject({ nodeId: 'n1', timings, limits });
  });

  it('takes several servers of a database, and checks each', () => {
    const { databaseUrl } = read({ database: 'mysql://me:a,b@db1:3307,db2,[::1]:3308/graph?ssl-mode=REQUIRED' }, {});
    expect(databaseUrl).toBe('mysql://me:a,b@db1:3307,db2,[::1]:3308/graph?tls=unverified');
    expect(withoutPassword(databaseUrl)).toBe('mysql://db1:3307,db2,[::1]:3308/graph');
    for (const hosts of ['db1,', 'db1, db2', 'db1,db2:port'])
      expect(() => read({ database: `mysql://me@${hosts}/graph?tls=on` }, {})).toThrow('not a valid URL');
    expect(() => read({ database: 'mysql://me@db1,10.0.0.2/graph?tls=on' }, {})).toThrow('no address');
  });

  it('puts the passwords that files hold into the URLs, whatever characters they have', () => {
    const folder = testFolder();
    const password = 'p@ss/w:rd %41?#';
    writeFileSync(join(folder, 'password'), `${password}\n`);
    const file = join(folder, 'password');
    const { databaseUrl, redisUrl } = read(
      { database: 'mysql://graph@db:3306/graph?tls=on', redis: 'rediss://redis:6379' },
      { DATABASE_PASSWORD_FILE: file, REDIS_PASSWORD_FILE: file },
    );
    expect(decodeURIComponent(new URL(databaseUrl).password)).toBe(password);
    expect(decodeURIComponent(new URL(redisUrl ?? '').password)).toBe(password);
    expect(new URL(databaseUrl).host).toBe('db:3306');
    const several = read(
      { database: 'mysql://graph@db1:3306,db2:3306/graph?tls=on' },
      { DATABASE_PASSWORD_FILE: file },
    );
    expect(several.databaseUrl).toBe(`mysql://graph:${encodeURIComponent(password)}@db1:3306,db2:3306/graph?tls=on`);
    const { databaseUrl: local } = read({ database: 'sqlite:/graph.db' }, { DATABASE_PASSWORD_FILE: file });
    expect(local).toBe('sqlite:/graph.db');
  });

  it('divides the machine between its nodes, unless their memory is set', () => {
    const env = { INSTAFACE_NODES_PER_MACHINE: '64' };
    expect(64 * read({}, env).limits.memoryBytes).toBeLessThanOrEqual(totalmem());
    expect(read({}, { ...env, INSTAFACE_MEMORY_BYTES: '4 GiB' }).limits.cacheBytesMax).toBe(2 ** 31);
  });

  it('plans threads for the cores that are set', () => {
    const env = { INSTAFACE_NODES_PER_MACHINE: '3', INSTAFACE_MEMORY_BYTES: '64 GiB' };
    expect(read({}, { ...env, INSTAFACE_CORES: '4' }).limits.gatewayThreads).toBeGreaterThan(0);
    expect(read({}, { ...env, INSTAFACE_CORES: '3' }).limits.gatewayThreads).toBe(0);
  });

  it('reads sizes with their units', () => {
    const { limits } = read({}, { INSTAFACE_CACHE_BYTES_MAX: '256 MiB', INSTAFACE_RETAINED_BYTES: '1048576' });
    expect(limits.cacheBytesMax).toBe(268_435_456);
    expect(limits.retainedBytes).toBe(1_048_576);
  });
});

describe('a configuration that cannot be used', () => {
  it.each<[ConfigInput['flags'], ConfigInput['env'], string[]]>([
    [{ id: 'a/b' }, {}, ['--id', 'a/b', 'letters']],
    [{ port: '70000' }, {}, ['--port', '70000', '0 to 65535']],
    [{}, { INSTAFACE_PORT: 'http' }, ['INSTAFACE_PORT', 'http', '0 to 65535']],
    [{ peers: 'n2' }, {}, ['--peers', '"n2"', 'host:port']],
    [{ peers: 'n2=a:1,n2=b:1' }, {}, ['--peers', 'each id once']],
    [{ peers: 'n2=127.0.0.1' }, {}, ['--peers', '127.0.0.1', 'not host:port']],
    [{ publicUrls: 'n2=ftp://a' }, {}, ['--public-urls', 'ftp://a']],
    [{ publicUrl: 'http://a/path' }, {}, ['--public-url', 'without a path']],
    [{ peerAddress: 'a' }, {}, ['--peer-address', 'host:port']],
    [{ members: 'n1,n1' }, {}, ['--members', 'each once']],
    [{ database: 'postgres://a/b' }, {}, ['--database', 'postgres:', 'mysql://']],
    [{}, { DATABASE_URL: 'mysql://a' }, ['DATABASE_URL', 'no user', 'no schema']],
    [{}, { DATABASE_URL: 'mysql://a@b/c?tls=maybe' }, ['DATABASE_URL', 'tls=maybe']],
    [{}, { DATABASE_URL: 'mysql://a:50%@b/c' }, ['DATABASE_URL', 'write % as %25']],
    [{ database: 'sqlite:/50%/graph.db' }, {}, ['--database', 'write % as %25']],
    [{}, { DATABASE_URL: 'mysql://a@10.0.0.2/b?tls=on' }, ['DATABASE_URL', 'the name in its certificate']],
    [{}, { DATABASE_URL: 'mysql://a@[::1]/b?tls=on' }, ['DATABASE_URL', 'the name in its certificate']],
    [{}, { DATABASE_URL: 'mysql://a@b/c?sslaccept=strict' }, ['DATABASE_URL', 'unknown parameter sslaccept', 'tls=']],
    [{}, { DATABASE_URL: 'mysql://a@b/c?ssl-mode=PREFERRED' }, ['ssl-mode=PREFERRED', 'REQUIRED']],
    [{}, { DATABASE_URL: 'mysql://a@b/c?tls=off&tls=on' }, ['tls twice']],
    [{}, { DATABASE_URL: 'mysql://a@b/c?tls=off&ssl-mode=REQUIRED' }, ['both tls and ssl-mode']],
    [{}, { DATABASE_URL: 'mysql://a@10.0.0.2/b?ssl-mode=VERIFY_IDENTITY' }, ['the name in its certificate']],
    [{}, { REDIS_URL: 'redis://a?ssl=true' }, ['REDIS_URL', 'unknown parameter ssl', 'rediss://']],
    [{}, { REDIS_URL: 'rediss://:50%off@a' }, ['REDIS_URL', 'write % as %25']],
    [{}, { REDIS_URL: 'redis://a/graph' }, ['REDIS_URL', 'number of a database']],
    [{}, { REDIS_URL: 'redis://a/1?db=2' }, ['REDIS_URL', 'db has no effect']],
    [{ jobs: 'no' }, {}, ['--jobs', '1 or 0']],
    [{}, { REDIS_URL: 'http://a' }, ['REDIS_URL', 'http:', 'redis://']],
    [{ port: '4100' }, {}, ['--port', '--peer-port', 'both 4100']],
    [{ peers: 'n1=127.0.0.1:1,n2=127.0.0.1:1' }, {}, ['--peers', 'n1 and n2', '127.0.0.1:1']],
    [{ cluster: 'a:b' }, {}, ['--cluster', 'a:b']],
    [{ logLevel: 'loud' }, {}, ['--log-level', 'loud', 'debug, info, warn, error, silent']],
    [{}, { INSTAFACE_TICK_MS: '4' }, ['INSTAFACE_TICK_MS', '"4"', '5 to 1000']],
    [{}, { INSTAFACE_TICK_MS: '2e1' }, ['INSTAFACE_TICK_MS', 'whole number']],
    [{}, { INSTAFACE_TICK_MS: '1 KiB' }, ['INSTAFACE_TICK_MS', 'whole number']],
    [{}, { INSTAFACE_CACHE_BYTES_MAX: '1 KiB' }, ['INSTAFACE_CACHE_BYTES_MAX', '1 KiB', '1048576']],
    [
      {},
      { INSTAFACE_ELECTION_TIMEOUT_TICKS: '5' },
      ['INSTAFACE_ELECTION_TIMEOUT_TICKS', '5', 'INSTAFACE_HEARTBEAT_TICKS'],
    ],
    [{}, { INSTAFACE_CLUSTER_SECRET_FILE: '/nowhere' }, ['INSTAFACE_CLUSTER_SECRET_FILE', '/nowhere', 'ENOENT']],
    [{}, { INSTAFACE_TLS_CERT_FILE: '/a' }, ['INSTAFACE_TLS_KEY_FILE', 'all three']],
    [{ peerHost: '0.0.0.0' }, {}, ['INSTAFACE_CLUSTER_SECRET', 'missing']],
    [{ peers: 'n2=10.0.0.2:4100' }, {}, ['INSTAFACE_CLUSTER_SECRET', '10.0.0.2:4100']],
  ])('%j %j is refused with its name, its value and what is allowed', (flags, env, words) => {
    const problems = problemsOf(flags, env).join('\n');
    for (const word of words) expect(problems).toContain(word);
  });

  it.each([
    ['DISABLED', 'off'],
    ['required', 'unverified'],
    ['VERIFY_CA', 'authority'],
    ['VERIFY_IDENTITY', 'on'],
  ])('reads ssl-mode=%s as tls=%s', (mode, tls) => {
    expect(read({ database: `mysql://a:p%40@b/c?ssl-mode=${mode}` }).databaseUrl).toBe(`mysql://a:p%40@b/c?tls=${tls}`);
  });

  it('keeps the parameters that Redis clients take', () => {
    const redis = 'rediss://a/2?family=6&password=p@ss';
    expect(read({ redis }).redisUrl).toBe(redis);
  });

  it('names all problems at once', () => {
    expect(
      problemsOf({ port: 'x', logLevel: 'x' }, { INSTAFACE_TICK_MS: 'x', INSTAFACE_QUERY_DEPTH_MAX: '0' }),
    ).toHaveLength(4);
  });

  it.each([
    ['mysql://root:hu#sh@db:3306/graph', '# as %23'],
    ['mysql://root:12#hush@db:3306/graph', '# as %23'],
    ['mysql://root:12/hush@db/graph', '/ as %2F'],
    ['mysql://root:12?hush@db/0', '? as %3F'],
    ['mysql://root:hu?s#h@db/graph', '# as %23, ? as %3F'],
  ])('says which character of the password has to be encoded: %s', (url, advice) => {
    for (const [name, text] of [
      ['database', url],
      ['redis', url.replace('mysql:', 'redis:')],
    ]) {
      const [problem, ...more] = problemsOf({ [String(name)]: text });
      expect(problem).toContain(`--${name} cannot be used`);
      expect(problem).toContain(advice);
      expect(problem).not.toMatch(/hu|12/);
      expect(more).toEqual([]);
    }
  });

  it('takes a weak secret for accounts only on loopback', () => {
    const example = readFileSync(join(import.meta.dirname, '..', 'operations', 'secrets', 'cluster-secret'), 'utf8');
    const problems = (given: string, flags: ConfigInput['flags'], accounts = '1'): readonly string[] =>
      problemsOf({ ...flags, accounts, trustedNetwork: '1' }, { INSTAFACE_CLUSTER_SECRET: given });
    const beyond = [{ host: '0.0.0.0' }, { publicUrl: 'https://graph.example' }, { trustedProxies: '127.0.0.1' }];
    for (const weak of [example, '3f9a1c7e5b2d8046', 'a'.repeat(40), 'change-me-please'.repeat(2)]) {
      for (const flags of beyond) expect(problems(weak, flags)).toEqual([expect.stringMatching(/too weak/)]);
      expect(problems(weak, { host: '0.0.0.0' }).join()).not.toContain(weak.trim());
      expect([
        ...problems(weak, {}),
        ...problems(weak, { host: '::1' }),
        ...problems(weak, { host: '0.0.0.0' }, '0'),
      ]).toEqual([]);
    }
    for (const flags of beyond) expect(problems('3f9a1c7e5b2d8046c1e7a3905d6b48f2', flags)).toEqual([]);
  });

  it('has no second problem that only follows from the first', () => {
    expect(problemsOf({ host: '0.0.0.0', tokenFile: '/nowhere' })).toHaveLength(1);
    expect(
      problemsOf({ peerHost: '0.0.0.0', peerTls: 'off' }, { INSTAFACE_CLUSTER_SECRET_FILE: '/nowhere' }),
    ).toHaveLength(1);
  });

  it('finds out at the start that certificate and key cannot be used', () => {
    const folder = testFolder();
    const file = join(folder, 'tls.pem');
    writeFileSync(file, 'no certificate');
    const env = { INSTAFACE_TLS_CERT_FILE: file, INSTAFACE_TLS_KEY_FILE: file, INSTAFACE_TLS_CA_FILE: file };
    expect(problemsOf({}, env)).toEqual([expect.stringMatching(/^INSTAFACE_TLS_CERT_FILE cannot be used: .*PEM/)]);
  });

  it('never repeats a secret or a password', () => {
    const env = {
      INSTAFACE_CLUSTER_SECRET: 'short-hush',
      DATABASE_URL: 'mysql://root:hush@',
      REDIS_URL: 'x://:hush@h',
    };
    const flags = { publicUrl: 'http://root:hush@a/path', publicUrls: 'n2=ftp://root:hush@a' };
    const problems = problemsOf(flags, env);
    expect(problems).toHaveLength(5);
    expect(problems.join()).not.toContain('hush');
  });

  it('wants a password in one place, and in a file that holds one', () => {
    const folder = testFolder();
    writeFileSync(join(folder, 'empty'), '\n');
    const file = { DATABASE_PASSWORD_FILE: join(folder, 'empty') };
    const twice = problemsOf({ database: 'mysql://graph:hush@db/graph?tls=on' }, file);
    expect(twice.join()).toContain('DATABASE_PASSWORD_FILE is given too');
    expect(twice.join()).not.toContain('hush');
    expect(problemsOf({ database: 'mysql://graph@db/graph?tls=on' }, file).join()).toContain('holds the password');
    const gone = { DATABASE_PASSWORD_FILE: join(folder, 'gone') };
    expect(problemsOf({ database: 'mysql://graph@db/graph?tls=on' }, gone).join()).toContain('ENOENT');
  });

  it('names a value of the cluster by where it is', () => {
    const shared = { members: null, addresses: new Map(), settings: new Map([['tickMs', 'soon']]) };
    expect(() => readConfig({ flags: { id: 'n1' }, env: {}, shared })).toThrow('tickMs in Redis is "soon"');
  });
});

describe('docs/reference/configuration.md', () => {
  const page = readFileSync(join(import.meta.dirname, '../../docs/reference/configuration.md'), 'utf8');
  const rows = page
    .split('\n')
    .filter((line) => line.startsWith('| `INSTAFACE_'))
    .map((line) =>
      line
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim()),
    );

  it('lists every timing and limit with its default and range', () => {
    const expected = Object.entries(numberSettings).map(([name, { fallback, min, max, about }]) => [
      `\`${variableOf(name)}\``,
      String(fallback),
      `${min} to ${max}`,
      about,
    ]);
    expect(rows.filter((row) => row.length === 4)).toEqual(expected);
  });

  it('lists every other variable', () => {
    for (const variable of Object.values(textSettings)) expect(page).toContain(`\`${variable}\``);
  });
});

describe('variables that mean nothing', () => {
  it('are found, since they are typing errors most likely', () => {
    const env = { INSTAFACE_TICKMS: '1', INSTAFACE_TICK_MS: '20', PATH: '/bin', INSTAFACE_NODE_ID: 'n1' };
    expect(unknownVariables(env)).toEqual(['INSTAFACE_TICKMS']);
  });
});
