// Goal: deleted entities come back as they were, on every node, and what cannot come back is named. Method: the commands of an operator, and exports.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { start } from '#server/embedded/start.ts';
import { sendBackedUpFiles } from '#server/modules/files/backed-up-files.ts';
import { openBackupRows } from '#server/store/backup-rows.ts';
import { archiveSite, commitOf } from '#tests/support/archive-site.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const types = `
extend type User {
  tools: [Tool!]! @association(type: "owns", inverse: "ownedby")
  worth: Float @computed(sum: "tools.price")
  watched: [Tool!]! @association(type: "watches")
}
type Tool @entity {
  price: Int! @index @was(name: "cost")
  photo: Picture
  manual: String @constraint(maxLength: 262144)
  owner: User! @association(type: "ownedby", inverse: "owns", onDelete: CASCADE)
}`;

test('a person comes back with 250 dependent entities, associations and computed values', async () => {
  const site = archiveSite();
  const schema = join(site.folder, 'instaface.graphql');
  writeFileSync(schema, types);
  const cluster = await startSteadyCluster({
    env: { ...site.env, INSTAFACE_SCHEMA: schema, INSTAFACE_PRELOAD_PERCENT: '0' },
  });
  onTestFinished(() => cluster.stop());
  const [client, leader] = [connect(cluster.urls), await cluster.leader()];
  await site.backUp(leader.url, leader.options.databaseUrl);
  const batch = async (...operations: readonly string[]) =>
    (
      await client.mutate<{ batch: { ids: string[] } }>(
        `mutation { batch(input: { operations: [${operations.join()}] }) { ids } }`,
      )
    ).batch.ids;
  const user = (handle: string) => `{ createUser: { handle: "${handle}", name: "Somebody" } }`;
  const edge = (from = '', type = '', to = '') =>
    `{ addAssociation: { from: "${from}", type: "${type}", to: "${to}" } }`;
  const photo = await client.sendPicture(new Blob(['GIF89a, a drill'], { type: 'image/gif' }));
  // The first tool is older than its later owner, and more than a batch away from her.
  const others = Array.from({ length: 100 }, (_, nth) => user(`p${nth}`));
  const [bob, tool, ...present] = await batch(
    user('bob'),
    `{ createTool: { price: 2, photo: "${photo}", owner: "#0" } }`,
    ...others,
  );
  const [ada] = await batch(
    user('ada'),
    ...Array.from({ length: 249 }, () => '{ createTool: { price: 2, owner: "#0" } }'),
  );
  await batch(edge(ada, 'friend', bob), edge(bob, 'watches', tool));
  await client.mutate(
    `mutation ($manual: String) { updateTool(input: { id: "${tool}", manual: $manual }) { __typename } }`,
    { manual: '"\n'.repeat(131_072) },
  );
  const until = await commitOf(client, `updateTool(input: { id: "${tool}", owner: "${ada}" })`);
  const query = `query @read(consistency: LINEARIZABLE) { tools(where: { price: { eq: 2 } }) { totalCount }
    nodes(ids: ["${ada}", "${bob}"]) { ... on User { createdAt worth friends { totalCount } watched { totalCount nodes { id photo manual } } } } }`;
  const state = async () => ({
    lines: await site.exported(leader.url),
    answers: await Promise.all(cluster.urls.map((url) => connect([url]).query(query))),
  });
  const before = await state();
  await site.untilArchived(await commitOf(client, `deleteUser(input: { id: "${ada}" })`));
  expect((await state()).answers).not.toEqual(before.answers);
  const deletions = await site.run('commits', '--deletions');
  expect(deletions).toMatch(/^(\d+) .*began to delete User[^]*\n.*ended the deletion that began in \1\n$/);
  const undelete = (ids: string, url = cluster.urls.find((each) => each !== leader.url)) => {
    writeFileSync(join(site.folder, 'ids.txt'), ids);
    return site.run('undelete', site.file, `--until=${until}`, '--ids=ids.txt', `--url=${url}`);
  };

  const [rival] = await batch(user('ada'));
  await expect(undelete([ada, tool, rival, bob].join('\r\n'))).rejects.toMatchObject({
    code: 1,
    stdout: '1 of 4 entities are in the graph.\n',
    stderr: expect.stringMatching(/did not exist[^]*already has the handle "ada"[^]*there is no User[^]*friend of/),
  });
  const ids = (await site.run('commits', '--deleted-ids')) + [bob, ...present].join('\n');
  await commitOf(client, `deleteUser(input: { id: "${rival}" })`);
  expect(await undelete(ids)).toBe('352 of 352 entities are in the graph.\n');
  expect(await state()).toEqual(before);
  await expect(batch(user('ada'))).rejects.toMatchObject({ code: 'CONFLICT' });
  expect(await site.run('commits', `--entity=${tool}`, '--deleted-ids')).toBe(`${tool} Tool\n`);
  await using other = await start({ memory: true, port: 0, env: steadyEnv });
  await expect(undelete(ids, other.url ?? '')).rejects.toThrow('its ids may mean other entities');
});

test('a picture that the cluster does not have comes from the backup', async () => {
  const site = archiveSite();
  await using original = await start({ data: join(site.folder, 'data'), port: 0, env: steadyEnv });
  const photo = await connect([original.url ?? '']).sendPicture(new Blob(['GIF89a, a saw'], { type: 'image/gif' }));
  await site.backUp(original.url, `sqlite:${site.folder}/data/graph.db`);
  await using lacking = await start({ memory: true, port: 0, env: steadyEnv });
  const backup = openBackupRows(site.file);
  await sendBackedUpFiles(
    { client: connect([lacking.url ?? '']), backup, source: async () => null, onLeftOut: () => expect.unreachable() },
    [{ photo }],
  ).finally(backup.close);
  expect(await (await fetch(`${lacking.url}/${photo}`)).text()).toBe('GIF89a, a saw');
});

test('the mutation refuses rows that no backup of the cluster has', async () => {
  await using graph = await start({ memory: true, env: steadyEnv });
  const entity = { id: 4_096, type: 'User', properties: { handle: 'ada', name: 'Ada' }, createdAt: 1, updatedAt: 1 };
  const send = (rows: string) =>
    graph.mutate('mutation ($rows: [String!]!) { undeleteEntities(rows: $rows) { index } }', { rows });
  const none = { entities: [], associations: [], needs: [], needed: [] };
  const rowsWith = (change: object) => JSON.stringify({ ...none, entities: [{ ...entity, needs: [], ...change }] });
  const changes = [
    { id: 0 },
    { id: 2 ** 40 },
    { type: '__Picture' },
    { createdAt: 1e300 },
    { properties: { '__tally x': 1 } },
  ];
  const edge = JSON.stringify({
    ...none,
    associations: [{ from: 4_096, type: 'none', to: 4_097, time: 1, properties: {} }],
  });
  for (const rows of ['', 'null', edge, ...changes.map(rowsWith)])
    await expect(send(rows), rows).rejects.toMatchObject({ code: 'BAD_INPUT' });
  await expect(send(rowsWith({}))).resolves.toBeDefined();
});

test('an app keeps a mutation of the same name', async () => {
  const { folder } = archiveSite();
  writeFileSync(join(folder, 'instaface.graphql'), 'extend type Mutation { undeleteEntities: Boolean }');
  writeFileSync(join(folder, 'instaface.functions.mjs'), 'export function undeleteEntities() {}');
  await using graph = await start({ memory: true, schema: join(folder, 'instaface.graphql'), env: steadyEnv });
  expect(await graph.mutate('mutation { undeleteEntities }')).toEqual({ undeleteEntities: true });
});
