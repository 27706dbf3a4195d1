// Goal: types and properties are renamed while the cluster serves. At any time, clients of the old and the new schema see everything that
// was acknowledged. Method: three real nodes are restarted one after the other with a file that has `@was`. After each restart, the test
// writes to and reads from every node with the names of that node's schema. `instaface check` reports the effect of the change, before and
// after it.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';

const root = resolve(import.meta.dirname, '../..');
const boundMs = 180_000;

const before = `type Photo @entity(key: "url") {
  url: String!
  caption: String! @index
  tags: [User!]! @association(type: "tags", inverse: "taggedin")
}
`;
const after = `type Picture @entity(key: "url") @was(name: "Photo") {
  url: String!
  title: String! @index @was(name: "caption")
  people: [User!]! @association(type: "shows", inverse: "taggedin") @was(name: "tags")
}
`;

let folder: string;
let cluster: TestCluster;

beforeAll(async () => {
  folder = testFolder();
  cluster = await startSteadyCluster({
    overrides: ({ id }) => {
      writeFileSync(join(folder, `${id}.graphql`), before);
      return { env: { INSTAFACE_SCHEMA: join(folder, `${id}.graphql`) } };
    },
  });
});
afterAll(() => cluster?.stop());

function check(schema: string) {
  writeFileSync(join(folder, 'next.graphql'), schema);
  const args = ['check', '--schema', 'next.graphql', '--url', cluster.urls.join()];
  const npm = ['--silent', '--prefix', root, 'run', 'instaface', '--', ...args];
  return spawnSync('npm', npm, { cwd: folder, encoding: 'utf8', timeout: boundMs });
}

const create = {
  before: 'mutation ($url: String!) { createPhoto(input: { url: $url, caption: "sea" }) { photo { id } } }',
  after: 'mutation ($url: String!) { createPicture(input: { url: $url, title: "sea" }) { picture { id } } }',
};
const read = {
  before:
    '{ found: photos(where: { caption: { eq: "sea" } }, orderBy: { caption: ASC }) { totalCount nodes { key: url text: caption } } }',
  after:
    '{ found: pictures(where: { title: { eq: "sea" } }, orderBy: { title: ASC }) { totalCount nodes { key: url text: title } } }',
};

test('a rolling restart renames stored properties without hiding any data', { timeout: 2 * boundMs }, async () => {
  const written: string[] = [];
  const renamed = new Set<string>();
  const isRenamed = (id: string): 'before' | 'after' => (renamed.has(id) ? 'after' : 'before');
  const writeAndRead = async (): Promise<void> => {
    for (const { url, options } of cluster.nodes) {
      const key = `${written.length}`;
      await askForData(url, create[isRenamed(options.id)], { url: key });
      written.push(key);
    }
    const found = { totalCount: written.length, nodes: written.map((key) => ({ key, text: 'sea' })) };
    for (const { url, options } of cluster.nodes) {
      const query = `query @read(consistency: LINEARIZABLE) ${read[isRenamed(options.id)]}`;
      expect(await askForData(url, query), options.id).toEqual({ found });
    }
  };

  await writeAndRead();
  const planned = check(after);
  expect([planned.status, planned.stdout]).toEqual([0, expect.stringContaining('It fits everything that is stored.')]);
  for (const node of cluster.nodes) {
    await node.stop(10_000);
    writeFileSync(join(folder, `${node.options.id}.graphql`), after);
    node.start();
    await cluster.waitUntilReady();
    renamed.add(node.options.id);
    await writeAndRead();
  }
  const done = check(after);
  expect([done.status, done.stdout]).toEqual([0, expect.stringContaining('It fits everything that is stored.')]);

  // A value that is already stored under the new name is found too, unless entities are looked up by it.
  const [{ url }] = cluster.nodes as [(typeof cluster.nodes)[number]];
  await askForData(
    url,
    'mutation { createEntity(input: { type: "Picture", properties: { url: "x", title: "y", headline: "z", address: "a" } }) { entity { id } } }',
  );
  const both = check(after.replace('title:', 'headline:'));
  expect([both.status, both.stdout]).toEqual([0, expect.not.stringContaining('RENAME_REFUSED')]);
  const refused = check(
    after.replace('url: String!', 'address: String! @was(name: "url")').replace('"url"', '"address"'),
  );
  expect([refused.status, refused.stdout]).toEqual([
    1,
    expect.stringMatching(/^RENAME_REFUSED Picture\.address: .* 1 stored/),
  ]);
});
