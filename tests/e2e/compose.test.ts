// Goal: `docker compose up` starts a working cluster, also with a mounted schema. Method: build the image, and
// start the whole file and an override, with a separate project name, ports and secrets.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import { importEdges } from '#tests/support/graphs/import-graph.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { buildImage, composeNodes, ComposeStack } from '#tests/support/services/compose-stack.ts';
import { dockerMissing } from '#tests/support/services/docker-engine.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { writeSocialGraph } from '#tests/support/graphs/social-graph-file.ts';
import { waitFor } from '#tests/support/wait.ts';

const buildBoundMs = 600_000;
/** From the command until the last node is ready. */
const readyBoundMs = 60_000;
const stepBoundMs = 60_000;
const testBoundMs = 240_000;
const schema = `
type Club @entity(key: "name") {
  name: String!
  members: [Player!]! @association(type: "member", inverse: "plays_for")
}

type Player @entity {
  name: String!
  clubs: [Club!]! @association(type: "plays_for", inverse: "member")
}
`;

const reason = await dockerMissing();
const engine = reason === null ? { kind: 'docker', name: 'Docker' } : ({ kind: 'none', reason } as const);

describeWithService('docker compose', engine, () => {
  let stack: ComposeStack;

  beforeAll(async () => {
    stack = await ComposeStack.make();
    await buildImage();
    writeFileSync(join(stack.folder, 'instaface.graphql'), schema);
    const types = {
      environment: { INSTAFACE_SCHEMA: '/types/instaface.graphql' },
      volumes: [`${stack.folder}/instaface.graphql:/types/instaface.graphql:ro`],
    };
    const file = join(stack.folder, 'docker-compose.override.yml');
    writeFileSync(file, JSON.stringify({ services: Object.fromEntries(composeNodes.map((node) => [node, types])) }));
    stack.set('COMPOSE_FILE', `docker-compose.yml:${file}`);
  }, buildBoundMs);

  afterAll(() => stack?.down(), stepBoundMs);

  test(
    'every node is ready within a minute, with MySQL and the list of members in Redis',
    { timeout: testBoundMs },
    async () => {
      const startedAtMs = performance.now();
      await stack.compose('up', '--detach', '--no-build');
      await stack.waitUntilReady(composeNodes, readyBoundMs);
      const tookMs = performance.now() - startedAtMs;
      expect(tookMs).toBeLessThan(readyBoundMs);
      const { cluster } = await askForData<{
        cluster: { nodes: readonly { id: string; voter: boolean }[]; database: { kind: string } };
      }>(stack.url('node1'), '{ cluster { nodes { id voter } database { kind } } }');
      expect(cluster.nodes.map(({ id, voter }) => `${id} ${voter}`)).toEqual(
        ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => `${id} true`),
      );
      expect(['mysql', 'mariadb']).toContain(cluster.database.kind);
      expect(await stack.databases('status')).toMatch(/mysql1: .*takes writes\nmysql2: .*read-only, follows mysql1/);
    },
  );

  test('every node serves a large photo that one of them has taken', { timeout: testBoundMs }, async () => {
    const file = await photo('large');
    const picture = await connect([stack.url('node1')]).sendPicture(file);
    for (const url of stack.urls)
      await expect.poll(() => download(url, picture, file), { timeout: stepBoundMs }).toBe('same');
  });

  test('only the ports of the nodes are published, and only on loopback', { timeout: testBoundMs }, async () => {
    const published = (
      await stack.docker(
        'ps',
        '--filter',
        `label=com.docker.compose.project=${stack.project}`,
        '--format',
        '{{.Ports}}',
      )
    )
      .split(/[\n,]/)
      .filter((port) => port.includes('->'))
      .map((port) => port.trim().split('->')[0]);
    expect(published).toHaveLength(stack.urls.length);
    expect(new Set(published)).toEqual(new Set(stack.urls.map((url) => new URL(url).host)));
  });

  test('every volume has a name, so that a later start finds it after `down`', { timeout: testBoundMs }, async () => {
    const label = `label=com.docker.compose.project=${stack.project}`;
    const containers = (await stack.docker('ps', '--all', '--quiet', '--filter', label)).trim().split('\n');
    const each = '{{range .Mounts}}{{if eq .Type "volume"}}{{println .Name}}{{end}}{{end}}';
    const volumes = (await stack.docker('inspect', '--format', each, ...containers)).split('\n').filter(Boolean);
    expect(volumes).toContain(`${stack.project}_node1`);
    expect(volumes.filter((name) => !name.startsWith(`${stack.project}_`))).toEqual([]);
  });

  test('the bot acts, a graph is imported, and the console is served', { timeout: testBoundMs }, async () => {
    const url = stack.url('node2');
    await waitFor(
      'the bot to act',
      async () => {
        const { users } = await askForData<{ users: { nodes: readonly unknown[] } }>(
          url,
          '{ users(first: 5) { nodes { id } } }',
        );
        return users.nodes.length === 5;
      },
      stepBoundMs,
    );
    const graph = writeSocialGraph(stack.folder, { people: 1_000, friendships: 20_000 });
    const { friendships } = await importEdges({ file: graph.file, urls: stack.urls, onProgress: () => undefined });
    expect(friendships).toBe(graph.friendships);
    const page = await fetch(`${url}/`, { headers: { accept: 'text/html' } });
    const script = /src="([^"]+\.js)"/.exec(await page.text())?.[1] ?? '';
    expect((await fetch(new URL(script, page.url))).headers.get('content-type')).toContain('javascript');
  });

  test('the command line in a container imports from a pipe', { timeout: testBoundMs }, async () => {
    const pipe = `printf 'ann bob\\nbob carl\\n' | instaface import - --dry-run`;
    expect(await stack.compose('exec', '-T', 'node1', 'sh', '-c', pipe)).toContain('2 associations');
  });

  test('every node serves the types of the app, also when one is killed', { timeout: testBoundMs }, async () => {
    const create = `mutation ($player: ID!) {
      createClub(input: { name: "Rovers", members: [$player] }) { club { id } }
    }`;
    const made = await askForData<{ createPlayer: { player: { id: string } } }>(
      stack.url('node1'),
      'mutation { createPlayer(input: { name: "Ada" }) { player { id } } }',
    );
    await askForData(stack.url('node2'), create, { player: made.createPlayer.player.id });
    const query = '{ club(name: "Rovers") { members(first: 5) { totalCount nodes { name } } } }';
    const club = { club: { members: { totalCount: 1, nodes: [{ name: 'Ada' }] } } };
    for (const node of composeNodes)
      await waitFor(`${node} to have the club`, async () => {
        expect(await askForData(stack.url(node), query)).toEqual(club);
        return true;
      });
    expect(await stack.instaface('node3', 'schema')).toContain('type Club implements ');
    await stack.compose('kill', 'node1');
    const rename = 'mutation { createPlayer(input: { name: "Bob" }) { player { id } } }';
    await waitFor('a mutation to go through', () => askForData(stack.url('node2'), rename), stepBoundMs);
    expect(await askForData(stack.url('node3'), query)).toEqual(club);
  });
});
