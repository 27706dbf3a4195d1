// Goal: a backup and the archive give exactly the graph of a later commit. Method: compare exports. The log is short, so only the archive has most commits.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { archiveSite, commitOf } from '#tests/support/archive-site.ts';
import { describeEveryPrivateStore } from '#tests/support/services/test-databases.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { waitFor } from '#tests/support/wait.ts';

await describeEveryPrivateStore('restore --until', (databases) => {
  test(
    'after 10,000 commits, a deletion and 1,000 more, it gives the graph before the deletion',
    { timeout: 600_000 },
    async () => {
      const site = archiveSite();
      const [original, restored] = [databases.freshUrl(), databases.freshUrl()];
      const limits = {
        INSTAFACE_BATCH_COMMANDS_MAX: '1',
        INSTAFACE_RETAINED_ENTRIES: '100',
        INSTAFACE_MUTATION_DEADLINE_MS: '30000',
      };
      await using graph = await startPatiently({
        data: join(site.folder, 'data'),
        port: 0,
        env: { ...site.env, ...limits, DATABASE_URL: original },
      });
      const creations = Array.from({ length: 21 }, (_, nth) => `{ createUser: { handle: "p${nth}", name: "Early" } }`);
      const { batch } = await graph.mutate<{ batch: { ids: string[] } }>(
        `mutation { batch(input: { operations: [${creations.join()}] }) { ids } }`,
      );
      const backup = await site.backUp(graph.url, original);
      const post =
        'mutation ($id: ID!, $text: String!) { postStatus(input: { author: $id, text: $text }) { status { id } } }';
      const rename =
        'mutation ($id: ID!, $text: String!) { updateUser(input: { id: $id, name: $text }) { user { id } } }';
      const write = (ids: readonly string[], times: number) =>
        Promise.all(
          ids.map(async (id) => {
            for (let nth = 0; nth < times; nth++)
              await graph.mutate(nth % 2 === 0 ? post : rename, { id, text: `Late ${nth}` });
          }),
        );
      await write(batch.ids.slice(0, 20), 500);
      const before = await site.exported(graph.url);
      const deleted = await commitOf(graph, `deleteUser(input: { id: "${batch.ids[0]}" })`);
      await write(batch.ids.slice(1), 50);
      await site.untilArchived(deleted + 1_000);

      const [, first] = /^(\d+) .* began to delete User \(1\)/.exec(await site.run('commits', '--deletions')) ?? [];
      expect(Number(first)).toBeGreaterThan(backup.index + 10_000);
      const data = join(site.folder, 'copy');
      await site.run(
        'restore',
        site.file,
        `--until=${Number(first) - 1}`,
        `--data=${data}`,
        `--database=${restored}`,
        '--members=n1',
        `--url=${graph.url}`,
      );
      await using copy = await startPatiently({ data, port: 0, env: { ...sqlOnly, DATABASE_URL: restored } });
      expect(before.length).toBeGreaterThan(10_000);
      expect(await site.exported(copy.url)).toEqual(before);
      const found = await waitFor(
        'the index',
        () => copy.query('{ searchUsers(text: "early") { nodes { handle } } }'),
        120_000,
      );
      expect(found).toEqual({ searchUsers: { nodes: [{ handle: 'p20' }] } });
    },
  );
});
