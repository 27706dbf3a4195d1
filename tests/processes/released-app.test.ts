// Goal: the accounts, pictures, computed values and jobs that version 0.2.1 stored go on working, from its data folder and from its backup file.
// Method: both are kept in `tests/fixtures/accounts`.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recoverCommand, restoreCommand } from '#server/command-line/database-commands.ts';
import { ask, askForData, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { albumQuery, bearing, coverBytes, signIn, type AlbumAnswer } from '#tests/support/stored-data/fixture-app.ts';

const fixture = readFixture('accounts');
const env = { ...fixture.env, INSTAFACE_ACCOUNTS: '1' };

async function fromBackup(): Promise<TestCluster> {
  const data = mkdtempSync(join(tmpdir(), 'instaface-restored-'));
  try {
    const command = { data, urls: [], yes: true };
    await restoreCommand({ ...command, file: fixture.backup });
    await recoverCommand({ ...command, members: ['n1'], json: true });
    return await startCluster({ nodes: 1, data, env });
  } finally {
    rmSync(data, { recursive: true, force: true });
  }
}

describe.each([
  ['data folder', () => startCluster({ data: fixture.data, env })],
  ['backup file', fromBackup],
])('the %s of 0.2.1', (_, start) => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await start();
  });
  afterAll(() => cluster?.stop());

  const url = (): string => cluster.urls.at(-1) ?? '';
  const album = async (token: string) => (await askForData<AlbumAnswer>(url(), albumQuery, {}, bearing(token))).album;

  test('everybody signs in as themselves, and only the operator is one', async () => {
    const codes = [];
    for (const name of ['mira', 'Mira', 'noor'] as const) {
      const { token, person } = await signIn(url(), name);
      expect(person.handle).toBe(name);
      const { errors } = await ask(url(), 'mutation { setAccount(name: "noor", operates: false) }', {}, bearing(token));
      codes.push(errors?.[0]?.extensions?.['code']);
    }
    expect(codes).toEqual([undefined, 'FORBIDDEN', 'FORBIDDEN']);
  });

  test('a request for a friendship is still open', async () => {
    const { token } = await signIn(url(), 'mira');
    const query = '{ user(handle: "mira") { friendRequests { nodes { handle } } } }';
    expect(await askForData(url(), query, {}, bearing(token))).toEqual({
      user: { friendRequests: { nodes: [{ handle: 'noor' }] } },
    });
  });

  test('a picture has the same bytes', async () => {
    const { cover } = await album((await signIn(url(), 'noor')).token);
    const sent = await fetch(`${url()}/${cover}`);
    expect(Buffer.from(await sent.arrayBuffer())).toEqual(coverBytes);
  });

  test('a stored job runs once it is due, and computed values go on from the stored ones', async () => {
    const { token } = await signIn(url(), 'mira');
    expect(await album(token)).toMatchObject({ rating: 3.5, reviewCount: 2 });
    const due = `mutation ($at: DateTime) { updateJobs(input: { where: { function: { eq: "review" } }, set: { at: $at } }) { count } }`;
    expect(await askForData(url(), due, { at: new Date().toISOString() }, bearing(token))).toEqual({
      updateJobs: { count: 1 },
    });
    await expect.poll(() => album(token), { timeout: 30_000 }).toMatchObject({ rating: 3, reviewCount: 3 });
  });
});
