// Goal: rules with repeated steps reach their bound in memory and in every database, also the largest that a schema may have.
// Method: a node in this process. With small bounds, the database also searches short lists from their other end.
import '#tests/product/small-bounds.ts';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startWithRules } from '#tests/integration/graph-with-rules.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { describeEveryStore } from '#tests/support/services/test-databases.ts';

const typesWith = (rule: string) => `
  type Group @entity @right(name: "member", who: ["members", "subgroups+(isActive: true).members"]) {
    isActive: Boolean! @default(value: true) @index
    members: [Person!]!
    subgroups: [Group!]! @association
    twin: Group
  }
  type Folder @entity { parent: Folder, admins: [Person!]!, banned: [Person!]! }
  type Doc @entity ${rule} { size: Int @index, folder: Folder, group: Group }`;

const longest = `group.${'twin(isActive: true).'.repeat(4)}subgroups+(isActive: true).members`;
const cases = [
  ['@access(read: ["folder.parent+.admins"])', ['admin']],
  ['@access(read: ["everybody"]) @deny(read: ["folder.parent+.banned"])', ['admin', 'member', 'stranger']],
  ['@access(read: ["may(member, group)"])', ['member']],
  ['@access(read: ["everybody"]) @deny(read: ["may(member, group)"])', ['admin', 'banned', 'stranger']],
  [`@access(read: ["${longest}"])`, ['member']],
  [`@access(read: ["everybody"]) @deny(read: ["${longest}"])`, ['admin', 'banned', 'stranger']],
] as const;

/** A document lies 8 folders below the root. The member is 8 groups below its group. */
async function readersUnder(rule: string, env: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const { graph, people, write } = await startWithRules(typesWith(rule), { data: testFolder(), env });
  const names = ['admin', 'banned', 'member', 'stranger'];
  const [admin, banned, member] = await people(...names);
  let [group] = await write({ createGroup: { members: [member] } });
  for (let level = 0; level < 8; level++)
    [, group] = await write({ createGroup: {} }, { createGroup: { subgroups: [group, '#0'] } });
  await write({ updateGroup: { id: group, twin: group } });
  let [folder] = await write({ createFolder: { admins: [admin], banned: [banned] } });
  for (let level = 0; level < 8; level++) [folder] = await write({ createFolder: { parent: folder } });
  const [id] = await write({ createDoc: { size: 7, folder, group } });
  const query = `{
    doc(id: "${id}") { size }
    docs(orderBy: { size: ASC }) { totalCount nodes { size } }
    docsAggregate(where: { size: { gt: 0 } }) { count }
  }`;
  const readers: string[] = [];
  for (const name of names) {
    const answer = await graph.as(name).query<{ doc: object | null }>(query);
    const nodes = answer.doc ? [{ size: 7 }] : [];
    expect(answer).toMatchObject({ docs: { totalCount: nodes.length, nodes }, docsAggregate: { count: nodes.length } });
    if (answer.doc) readers.push(name);
  }
  return readers;
}

test.for(cases)('%s holds with the indexes in memory', async ([rule, readers]) => {
  expect(await readersUnder(rule, {})).toEqual(readers);
});

await describeEveryStore('a repeated step', (databases) => {
  test.for(cases)('%s holds in SQL', async ([rule, readers]) => {
    expect(await readersUnder(rule, { ...sqlOnly, DATABASE_URL: databases.freshUrl() })).toEqual(readers);
  });
});
