import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTcpServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { openLinks } from '#consensus/transport/tcp-links.ts';
import type { NodeId } from '#consensus/core/types.ts';
import { readConfig } from '#server/config/read-config.ts';
import { examine, checkDatabase, checkDatabaseHolder, checkDisk, type Finding } from '#server/command-line/doctor.ts';
import { MysqlSession } from '#server/store/mysql/mysql-session.ts';
import { parseMysqlUrl } from '#server/store/mysql/mysql-address.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { describeWithService, sharedDatabase } from '#tests/support/services/services.ts';

const secret = 'a secret of some length';
const gibibyte = 1024 ** 3;

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function examineWith(flags: Readonly<Record<string, string>>, env = {}): Promise<readonly Finding[]> {
  const [port, peerPort] = await freePorts(2);
  const own = { id: 'n1', port: String(port), peerPort: String(peerPort), data: join(testFolder(), 'n1') };
  return examine({ flags: { ...own, ...flags }, env });
}

const troubles = (findings: readonly Finding[]) =>
  findings.filter(({ level }) => level !== 'ok').map(({ level, code }) => `${level} ${code}`);

test('a single node with free ports has no problems', async () => {
  expect(troubles(await examineWith({})).filter((one) => one !== 'warning DISK_SPEED')).toEqual([]);
});

test('an invalid setting and a misspelt variable are reported with advice', async () => {
  const findings = await examineWith({ port: 'http' }, { INSTAFACE_TYPO: '1' });
  expect(troubles(findings)).toEqual(['problem CONFIG', 'warning CONFIG']);
  expect(findings.every(({ advice }) => advice !== null)).toBe(true);
});

/** The levels of the findings about the pictures of an app with this property. */
async function pictureLevels(property: string, env: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const schema = join(testFolder(), 'instaface.graphql');
  writeFileSync(schema, `type Note @entity { ${property} }`);
  const findings = await examineWith({ schema }, { INSTAFACE_SOCIAL: '0', ...env });
  return findings.flatMap(({ code, subject, level }) =>
    code === 'PICTURES' || subject === 'schema' ? `${subject} ${level}` : [],
  );
}

test('a store that cannot be written is a problem only for an app with pictures', async () => {
  const env = { INSTAFACE_PICTURE_STORE: join(testFolder(), 'file') };
  writeFileSync(env.INSTAFACE_PICTURE_STORE, '');
  expect(await pictureLevels('photo: Picture', env)).toEqual(['decoder ok', 'store problem', 'disk ok']);
  expect(await pictureLevels('text: String', env)).toEqual([]);
  expect(await pictureLevels('text: Unknown', env)).toEqual(['schema problem']);
});

test('a port that another process uses is a problem', async () => {
  const taken = await portOf(createTcpServer((socket) => socket.destroy()));
  const found = (await examineWith({ port: String(taken) })).filter(({ code }) => code === 'PORT');
  expect(found.map(({ level }) => level)).toEqual(['problem', 'ok']);
  expect(found[0]?.advice).toContain(`:${taken}`);
});

test('a port that the node itself already uses is not a problem', async () => {
  const node = createServer((_request, response) => response.end('{"live":true,"node":"n1"}'));
  const port = await portOf(node);
  expect(troubles((await examineWith({ port: String(port) })).filter(({ code }) => code === 'PORT'))).toEqual([]);
});

test.each([
  [secret, []],
  ['another secret, just as long', ['problem PEER']],
])('a peer is a problem only if its secret differs: «%s»', async (theirs, expected) => {
  const links = await openLinks({
    self: 'n2' as NodeId,
    clusterId: () => 'cluster-a',
    secret: theirs,
    listen: { host: '127.0.0.1', port: 0 },
    peers: new Map(),
    log: { info: () => {}, warn: () => {} },
  });
  onTestFinished(() => links.close());
  const peers = `n2=127.0.0.1:${links.address().port}`;
  const findings = await examineWith({ peers }, { INSTAFACE_CLUSTER_SECRET: secret });
  expect(troubles(findings.filter(({ code }) => code === 'PEER'))).toEqual(expected);
});

test('a peer that closes the connection like one with TLS is not reported as unreachable', async () => {
  const port = await portOf(createTcpServer((socket) => socket.once('data', () => socket.end())));
  const findings = await examineWith({ peers: `n2=127.0.0.1:${port}` });
  const found = findings.find(({ code }) => code === 'PEER');
  expect(found).toMatchObject({ level: 'problem', advice: expect.stringContaining('INSTAFACE_TLS_') });
});

test.each([
  [0, []],
  [-3_600_000, ['problem CLOCK']],
  [3_600_000, ['problem CLOCK']],
])('a node whose clock is %i ms off', async (offMs, expected) => {
  const node = createServer((_request, response) => {
    response.setHeader('date', new Date(Date.now() + offMs).toUTCString()).end('{}');
  });
  const port = await portOf(node);
  const findings = await examineWith({ publicUrls: `n2=http://127.0.0.1:${port}` });
  expect(troubles(findings.filter(({ code }) => code === 'CLOCK'))).toEqual(expected);
});

test.each([
  ['that nobody chose is a problem', {}, ['problem DATABASE']],
  ['that was chosen is a warning', { database: 'sqlite:/shared/graph.db' }, ['warning DATABASE']],
  ['of a server is neither', { database: 'mysql://a:b@db/graph?tls=on' }, []],
])('a database %s if nodes are on several machines', async (_what, flags, expected) => {
  const env = { INSTAFACE_CLUSTER_SECRET: secret };
  const input = { flags: { id: 'n1', peers: 'n2=192.0.2.7:4100', peerTls: 'off', ...flags }, env };
  expect(troubles(await checkDatabaseHolder(input, readConfig(input)))).toEqual(expected);
});

test.each([
  ['space and speed', {}, []],
  ['too little space', { freeBytes: gibibyte / 2 }, ['problem DISK_SPACE']],
  ['hardly any space', { freeBytes: 1.5 * gibibyte }, ['warning DISK_SPACE']],
  ['a slow disk', { syncMsP50: 30 }, ['warning DISK_SPEED']],
  ['a disk that stalls', { syncMsMax: 900 }, ['warning DISK_SPEED']],
])('a disk with %s', async (_what, changes, expected) => {
  const facts = { freeBytes: 90 * gibibyte, totalBytes: 100 * gibibyte, syncMsP50: 0.2, syncMsMax: 3 };
  expect(troubles(await checkDisk(testFolder(), gibibyte, async () => ({ ...facts, ...changes })))).toEqual(expected);
});

describeOn('Linux', 'a data folder in /proc', () => {
  test('a folder that cannot be created is a problem', async () => {
    expect(troubles(await checkDisk('/proc/instaface', 1))).toEqual(['problem DISK_ACCESS']);
  });
});

const service = await sharedDatabase();

describeWithService('a database', service, (database) => {
  test('is checked for its availability, schema, tables and rights', async () => {
    const [nobody = 0] = await freePorts(1);
    expect(await checkDatabase(`mysql://a:hush@127.0.0.1:${nobody}/graph`, 2_000)).toMatchObject({ level: 'problem' });
    const fresh = database.freshUrl();
    expect(await checkDatabase(fresh, 5_000)).toMatchObject({ level: 'warning' });
    const { schema } = parseMysqlUrl(fresh);
    const root = await MysqlSession.connect(parseMysqlUrl(database.url), null, 5_000);
    onTestFinished(() => root.destroy());
    await root.query(`create database \`${schema}\``);
    expect(await checkDatabase(fresh, 5_000)).toMatchObject({ level: 'ok' });
    expect((await root.query(`show tables from \`${schema}\``)).rows).toEqual([]);
    await root.query(`create user 'reader'@'%' identified by 'hush'`);
    onTestFinished(async () => {
      await root.query(`drop user 'reader'@'%'`);
    });
    await root.query(`grant select on \`${schema}\`.* to 'reader'@'%'`);
    const reader = new URL(fresh);
    reader.username = 'reader';
    reader.password = 'hush';
    const found = await checkDatabase(reader.href, 5_000);
    expect(found).toMatchObject({ level: 'problem', message: expect.stringContaining('grant') });
    expect(JSON.stringify(found)).not.toContain('hush');
  });
});
