// Goal: `@constraint(required: true)` binds writes as `!` does, and readers get null for what is hidden from them.
// Method: one app is written in both ways.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kind, print } from 'graphql';
import { expect, onTestFinished, test } from 'vitest';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';

const byConstraint = `extend schema @strict
  type Person @entity(key: "handle") @subject @access(read: ["everybody"], write: ["self"]) { handle: String! }
  type Post @entity @access(read: ["author"], write: ["author"]) @access(read: ["everybody"], where: { isHidden: { eq: false } }) {
    isHidden: Boolean! @default(value: false) @index
    author: Person! @association(onDelete: CASCADE)
  }
  interface AboutPost { post: Post @constraint(required: true) }
  type Urgency { level: Int @constraint(required: true) }
  type Report implements AboutPost @entity @unique(fields: ["post", "reporter"]) @access(read: ["reporter"], write: ["reporter"]) {
    reason: String @constraint(required: true, maxLength: 9)
    reporter: Person! @association(onDelete: CASCADE, properties: "Urgency")
  }`;
const byMark = byConstraint
  .replaceAll(' @constraint(required: true)', '!')
  .replace(' @constraint(required: true, ', '! @constraint(');
const read = (text: string) => withAllFindings(readNodeSchema({ social: false }, text));
const [stated, marked] = [read(byConstraint), read(byMark)];

test('nodes with either form agree, and have the same inputs', () => {
  expect(stated.declarations.digest).toBe(marked.declarations.digest);
  const optional = read(byConstraint.replace('required: true, ', ''));
  expect(optional.declarations.digest).not.toBe(marked.declarations.digest);
  const inputsOf = ({ typeDefs }: typeof stated) =>
    typeDefs.definitions.filter(({ kind }) => kind === Kind.INPUT_OBJECT_TYPE_DEFINITION).map((each) => print(each));
  expect(inputsOf(stated)).toEqual(inputsOf(marked));
});

test('`check` advises it for a ! whose end can be hidden, and then warns no more', () => {
  const ofHidden = ({ warnings }: typeof stated) => warnings.filter((text) => text.includes('NOT_FOUND'));
  expect(ofHidden(marked)).toEqual([expect.stringContaining('replace its ! with @constraint(required: true)')]);
  expect(ofHidden(stated)).toEqual([]);
});

test('an argument takes a ! instead', () => {
  const text = `${byConstraint} extend type Mutation { give(to: ID @constraint(required: true)): Boolean }`;
  expect(() => readNodeSchema({ social: false, functions: '' }, text)).toThrow('an input or an argument takes a !');
});

test('no report lacks its post, and its reporter reads null once the post is hidden', async () => {
  const schema = join(testFolder(), 'instaface.graphql');
  writeFileSync(schema, byConstraint);
  const graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  onTestFinished(() => graph.stop());
  const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const write = async (...operations: object[]) =>
    (await graph.mutate<{ batch: { ids: string[] } }>(batch, { operations })).batch.ids;
  const [, bob, post] = await write(
    { createPerson: { handle: 'ada' } },
    { createPerson: { handle: 'bob' } },
    { createPost: { author: '#0' } },
  );
  const report = { reason: 'spam', reporter: { id: bob, level: 1 }, post };
  const [id] = await write({ createReport: report });

  const refuses = (message: RegExp, ...operations: object[]) => expect(write(...operations)).rejects.toThrow(message);
  await refuses(/post/, { createReport: { ...report, post: undefined } });
  await refuses(/reason/, { createReport: { ...report, reason: undefined } });
  await refuses(
    /post is required/,
    { createEntity: { type: 'Report', properties: { reason: 'spam' } } },
    { addAssociation: { from: '#0', type: 'Report.reporter', to: bob, properties: { level: 1 } } },
  );
  await refuses(/required/, { updateReport: { id, post: null } });
  await refuses(/required/, { updateReport: { id, reason: null } });
  await refuses(/Report/, { deletePost: { id: post } });

  await write({ updatePost: { id: post, isHidden: true } });
  expect(await graph.as('bob').query('{ reports { nodes { reason post { id } } } }')).toEqual({
    reports: { nodes: [{ reason: 'spam', post: null }] },
  });
  // Imports and the console's forms go by this.
  const described = await graph.query('{ declared { entityTypes { associations { field isRequired } } } }');
  expect(JSON.stringify(described)).toContain('{"field":"post","isRequired":true}');
});
