import { parse } from 'graphql';
import { expect, test } from 'vitest';
import { mistakesInDocuments } from './function-documents.ts';

const typeDefs = parse(`
  type Query { notes(where: Filter): [Note] }
  input Filter { title: String }
  type Note { title: String }`);
const mistakesIn = (source: string) =>
  mistakesInDocuments({ file: '/app/f.mts', packageFolder: '/app', texts: { '/app/f.mts': source } }, typeDefs, '/app');

test.each([
  ["await client.query('{ notes { name } }');", 1],
  ['await client.as(owner.handle).query(`{\n notes(where: { name: "a" }) { title } }`, {});', 2],
  ["const read =\n'{ notes { name } }';\nawait client.operator.execute<Data>(read);", 2],
])('a former name is found in %s', (source, line) => {
  expect(mistakesIn(source)).toEqual([expect.stringMatching(`^f.mts:${line}: this operation will fail: .*"name"`)]);
});

test.each([
  "await client.query('{ notes { title } }');",
  "// await client.query('{ notes { name } }');",
  "await client.query('SELECT name FROM notes');",
  "await github.query('{ viewer { login } }');",
  "const body = '{ viewer { login } }'; await fetch(url, { body });",
  'await client.query(`{ notes { ${name} } }`);',
])('nothing is said of %s', (source) => {
  expect(mistakesIn(source)).toEqual([]);
});
