// Goal: a program that calls `start()` on released data can search and sort at once. Method: the cache is too small for
// the indexes, so the database must have rebuilt its own.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { recoverCommand } from '#server/command-line/database-commands.ts';
import { start } from '#server/embedded/start.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { readFixture } from '#tests/support/stored-data/data-fixture.ts';

const query = `{
  searchUsers(text: "writen") { nodes { handle } }
  searchPhotos(text: "strand") { nodes { title } }
  photos(orderBy: { title: ASC }) { nodes { title } }
}`;

test.each([
  ['log-2-search', { INSTAFACE_CACHE_BYTES_MAX: '2 MiB' }],
  ['log-2-search', sqlOnly],
  ['pictures', sqlOnly],
] as const)('the first query on the data of %s is answered, with %j', async (name, env) => {
  const [fixture, data] = [readFixture(name), testFolder()];
  // The fixture is of three nodes, and `start()` runs one.
  cpSync(join(fixture.data, 'graph.db'), join(data, 'graph.db'));
  await recoverCommand({ data, urls: [], yes: true, members: ['n1'], json: true });
  const schema = fixture.env['INSTAFACE_SCHEMA'] ?? Object.values(fixture.schemaFiles).join('\n');
  const graph = await start({ data, schema, env });
  onTestFinished(() => graph.stop());
  expect(await graph.query(query)).toEqual({
    searchUsers: { nodes: [{ handle: 'written' }] },
    searchPhotos: { nodes: [{ title: 'Zange am Strand' }] },
    photos: { nodes: ['angle grinder', 'Ärmelkanal', 'Zange am Strand'].map((title) => ({ title })) },
  });
});
