// Goal: whoever changes the types of an app while `up` runs can use them soon, and clients notice no outage. Method: a cluster of three
// processes, files saved as editors save them, and clients that read and write all the time.
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { CommandProcess, runCommand } from '#tests/support/command-process.ts';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';

const boundMs = 120_000;

/** `up` in a folder with these files. `said` returns what it has printed since the last call that found the text. */
async function up(files: Readonly<Record<string, string>>, ...options: readonly string[]) {
  const app = testFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(app, name, '..'), { recursive: true });
    writeFileSync(join(app, name), text);
  }
  const ports = await freePorts(6);
  const words = ['up', '--port', String(ports[0]), '--peer-port', String(ports[3]), '--no-social', ...options];
  const command = new CommandProcess(words, { cwd: app, env: { CI: undefined } });
  let seen = 0;
  const said = async (text: string): Promise<string> => {
    const all = await command.says(text, seen);
    seen += all.length;
    return all;
  };
  await said('ready');
  return { app, said, urls: ports.slice(0, 3).map((port) => `http://127.0.0.1:${port}`) };
}

const tool = (more = '') => `type Tool @entity(key: "name") { name: String! ${more} }`;
const done = 'All nodes use';

test('changed types are served without an outage, however an editor saves them', { timeout: 4 * boundMs }, async () => {
  const { app, said, urls } = await up({ 'instaface.graphql': tool(), 'schema.graphql': 'type Own { a: Int }' });
  const file = join(app, 'instaface.graphql');
  const graph = connect(urls);
  let count = 0;
  const ending = new AbortController();
  const client = (async () => {
    while (!ending.signal.aborted) {
      const { tools } = await graph.query<{ tools: { totalCount: number } }>('{ tools { totalCount } }');
      expect(tools.totalCount).toBe(count);
      await graph.mutate('mutation ($name: String!) { createTool(input: { name: $name }) { commit { index } } }', {
        name: `t${count}`,
      });
      count += 1;
    }
  })();

  // Vim and others write another file and rename it.
  writeFileSync(`${file}~`, tool('price: Int'));
  renameSync(`${file}~`, file);
  await said(done);
  for (const url of urls) expect((await ask(url, '{ tools(first: 1) { nodes { price } } }')).errors).toBeUndefined();

  // Others empty the file first, and some save twice.
  writeFileSync(file, '');
  writeFileSync(file, tool('price: Int weight: Int'));
  writeFileSync(file, `${tool('price: Int weight: Int')}\n`);
  expect(await said(done)).not.toContain('no types');
  expect((await ask(urls[0] ?? '', '{ tools(first: 1) { nodes { weight } } }')).errors).toBeUndefined();

  writeFileSync(file, tool('price: Sting'));
  expect(await said('Sting')).toMatch(/instaface\.graphql changed, but nodes cannot use it[^]*instaface\.graphql:1: /);
  rmSync(file);
  await said('instaface.graphql has no types any more');
  expect((await ask(urls[0] ?? '', '{ tools(first: 1) { nodes { weight } } }')).errors).toBeUndefined();

  ending.abort();
  await client;
  expect(count).toBeGreaterThan(0);
  expect(readFileSync(join(app, 'schema.graphql'), 'utf8'), 'a file of the app').toBe('type Own { a: Int }');
});

test('a running cluster keeps its accounts when the schema drops them', { timeout: 4 * boundMs }, async () => {
  const schema = (stated: string, more = '') =>
    `extend schema @strict ${stated} ${tool(more)} extend type Tool @subject`;
  const { app, said, urls } = await up({ 'instaface.graphql': schema('@accounts') }, '--nodes', '1');
  const file = join(app, 'instaface.graphql');
  const codeForVisitor = async () =>
    (await ask(urls[0] ?? '', 'mutation { createTool(input: { name: "saw" }) { tool { id } } }')).errors?.[0]
      ?.extensions?.['code'];
  expect(await codeForVisitor()).toBe('FORBIDDEN');

  writeFileSync(file, schema(''));
  expect(await said('start it again')).toContain('@accounts or @noSocial has changed');
  expect(await codeForVisitor()).toBe('FORBIDDEN');

  // The flag of this cluster says the same.
  writeFileSync(file, schema('@accounts @noSocial', 'price: Int'));
  await said(done);
  expect(await codeForVisitor()).toBe('FORBIDDEN');
});

test('a change that would open stored data leaves the former schema', { timeout: 4 * boundMs }, async () => {
  const schema = (flag: string, was = '') => `${tool(`${flag}: Boolean @index ${was}`)}
    extend type Tool @subject @access(read: ["everybody"]) @deny(read: ["everybody"], where: { ${flag}: { eq: true } })`;
  const { app, said, urls } = await up({ 'instaface.graphql': schema('isHidden') });
  const [file, graph] = [join(app, 'instaface.graphql'), connect(urls)];
  await graph.mutate('mutation { createTool(input: { name: "saw", isHidden: true }) { commit { index } } }');
  writeFileSync(file, schema('isSecret'));
  expect(await said('@abandon')).toMatch(/nodes cannot use it[^]*the rule to read Tool[^]*@was\(name: "isHidden"\)/);
  expect(await graph.query('{ tool(name: "saw") { isHidden } }')).toEqual({ tool: { isHidden: true } });
  writeFileSync(file, schema('isSecret', '@was(name: "isHidden")'));
  await said(done);
  expect(await graph.query('{ tool(name: "saw") { isSecret } }')).toEqual({ tool: { isSecret: true } });
});

test('the files of a folder may come and go, and the written schema follows', { timeout: 4 * boundMs }, async () => {
  const written = '# Written by `instaface schema`';
  const { app, said, urls } = await up({ 'schema/tool.graphql': tool('@subject') }, '--nodes', '1', '--accounts');
  await said('Warning: schema/tool.graphql:1: no rule says who may read Tool');
  writeFileSync(join(app, 'schema', 'loan.graphql'), 'type Loan @entity { until: DateTime }');
  expect(await said(done)).toMatch(/schema\/loan\.graphql changed[^]*loan\.graphql:1: no rule says/);
  expect((await ask(urls[0] ?? '', '{ loans(first: 1) { totalCount } }')).errors).toBeUndefined();
  const text = await runCommand(['schema', '--no-social', '--accounts'], { cwd: app });
  expect(text).toMatch(new RegExp(`^${written}[^]*^type Loan `, 'm'));
  writeFileSync(join(app, 'schema.graphql'), text);
  rmSync(join(app, 'schema', 'loan.graphql'));
  expect(await said(done)).toContain('schema.graphql was updated');
  const now = readFileSync(join(app, 'schema.graphql'), 'utf8');
  expect([now.startsWith(written), now.includes('type Loan '), now.includes('signIn(')]).toEqual([true, false, true]);
});

test('changed functions are used, and those with an error change nothing', { timeout: 4 * boundMs }, async () => {
  const schema = `${tool('price: Int')} extend type Mutation { buy(name: String!): Tool! }`;
  const buy = (price: string) => `
import type { Functions } from './instaface.types.ts';
import { price } from './price.ts';
export const buy: Functions['buy'] = ({ name }, graph) => graph.createTool({ name, price: ${price} });`;
  const { app, said, urls } = await up({ 'instaface.graphql': tool('price: Int') }, '--nodes', '1');
  const priceOf = async (name: string): Promise<unknown> =>
    (await ask(urls[0] ?? '', `mutation { buy(name: "${name}") { price } }`)).data;
  const save = (name: string, text: string): void => writeFileSync(join(app, name), text);

  // The types are there before the function is right, so that its author can use them.
  save('instaface.functions.ts', 'export const bui = () => {};');
  save('instaface.graphql', schema);
  expect(await said('nodes cannot use it')).toContain('buy');
  expect(readFileSync(join(app, 'instaface.types.ts'), 'utf8')).toContain('buy: (input: {');

  save('price.ts', 'export const price = 1;');
  save('instaface.functions.ts', buy('price'));
  await said(done);
  expect(await priceOf('saw')).toEqual({ buy: { price: 1 } });
  save('price.ts', 'export const price = 2;');
  expect(await said(done)).toContain('price.ts changed');
  expect(await priceOf('drill')).toEqual({ buy: { price: 2 } });

  save('instaface.functions.ts', buy('price +'));
  expect(await said('nodes cannot use it')).toMatch(/instaface\.functions\.ts changed[^]*instaface\.functions\.ts:\d+/);
  expect(await priceOf('plane')).toEqual({ buy: { price: 2 } });

  const job = "export async function count(_, client) { await client.query('{ tools { nodes { price } } }'); }";
  save('instaface.functions.ts', `${buy('price')}\n${job}`);
  await said(done);
  save('instaface.graphql', schema.replace('price: Int', 'cost: Int @was(name: "price")'));
  expect(await said(done)).toContain('instaface.functions.ts:5: this operation will fail: Cannot query field "price"');
});

test(
  'the terminal shows the errors of functions, and a rule that has become wider',
  { timeout: 4 * boundMs },
  async () => {
    const schema = (readers: string) => `${tool('@subject')} extend type Tool @access(read: ["${readers}"])
    extend type Mutation { redeem: Boolean @access(call: ["everybody"]) queue: Boolean @access(call: ["everybody"]) large: String @async @access(call: ["everybody"]) }`;
    const functions = `export const routes = { hook: { method: 'GET', path: '/api/hook', visitors: true } };
    export const redeem = () => null.coupon;
    export const queue = (_, graph) => void graph.later(mail, {});
    export const mail = async () => null.address;
    export const large = async () => 'x'.repeat(2 ** 20);
    export const hook = async (_, client) => client.execute('{ meters }');`;
    const files = { 'instaface.graphql': schema('self'), 'instaface.functions.ts': functions };
    const { app, said, urls } = await up(files, '--nodes', '1');
    const [url = ''] = urls;
    await fetch(`${url}/api/hook`);
    expect(await said('"meters"')).toContain('Function hook');
    for (const [field, cause] of Object.entries({ redeem: 'coupon', large: '1048576 bytes', queue: 'address' })) {
      await ask(url, `mutation { ${field} }`);
      await said(cause);
    }
    writeFileSync(join(app, 'instaface.graphql'), schema('everybody'));
    expect(await said(done)).toContain('the right to read Tool may be wider than before');
  },
);
