import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { appWith } from '#tests/functions/app-with-functions.ts';
import { tryImport } from '#server/import-export/transfer/import-file.ts';
import { CommandProcess } from '#tests/support/command-process.ts';

/** Makes the program treat its pipe for messages as a terminal. */
const asTerminal = 'data:text/javascript,process.stderr.isTTY=true;process.stderr.columns=80';
const hideCursor = '\u001B[?25l';
const showCursor = '\u001B[?25h';

function start(folder: string, ...words: string[]) {
  return new CommandProcess(words, { nodeOptions: ['--import', asTerminal], env: { TMPDIR: folder } });
}

/** Starts the server and returns its URL. */
async function listen(server: Server): Promise<string> {
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describeOn('Unix', 'SIGINT to an import', () => {
  test('Ctrl-C shows the cursor of the terminal again, which the progress bar hides', async () => {
    const folder = testFolder();
    const file = join(folder, 'edges.txt');
    writeFileSync(file, Array.from({ length: 300_000 }, (_, nth) => `${nth} ${nth + 1}\n`).join(''));
    const url = await listen(createServer((socket) => void socket.destroy()));
    const child = start(folder, 'import', file, '--dry-run', '--url', url);
    await child.says(hideCursor);
    child.signal('SIGINT');
    const { code, stderr: shown } = await child.ended;
    expect(code).toBe(130);
    expect(shown.lastIndexOf(showCursor)).toBeGreaterThan(shown.indexOf(hideCursor));
  });
});

describeOn('Unix', 'SIGINT to an export', () => {
  test('an interrupted export into a pipe leaves no copy of the graph among the temporary files', async () => {
    const folder = testFolder();
    const silent = createServer();
    const child = start(folder, 'export', '-', '--url', await listen(silent));
    // The export has made its temporary files before it asks a node.
    const [socket] = await once(silent, 'connection');
    onTestFinished(() => void socket.destroy());
    expect(readdirSync(folder)).toHaveLength(1);
    child.signal('SIGINT');
    expect(await child.ended).toMatchObject({ code: 130, signal: null });
    expect(readdirSync(folder)).toEqual([]);
  });
});

test.each([
  ['export', 'graph.jsonl'],
  ['import', 'edges.txt'],
])('%s says why it waits if no node answers', async (command, name) => {
  const folder = testFolder();
  writeFileSync(join(folder, name), '1 2\n');
  const url = await listen(createServer((socket) => void socket.destroy()));
  const child = start(folder, command, join(folder, name), '--url', url);
  await child.says('--url');
  child.signal('SIGKILL');
  expect((await child.ended).stderr).toContain(`No node answers yet, trying again (${url}: `);
});

test('--format jsonl is for exports, and the error for other JSON lines says what to do', async () => {
  const file = join(testFolder(), 'edges.jsonl');
  writeFileSync(file, '{"source":"ada","target":"bob"}\n');
  const options = { file, urls: [], onProgress: () => {} };
  await expect(tryImport({ ...options, format: 'jsonl' })).rejects.toThrow(/leave out --format/);
  expect(await tryImport(options)).toMatchObject({ format: 'JSON lines', entities: 2, associations: 1 });
});

test.each([
  ['slug,title\na,A\n', /materialized after [\d.]+ s\n/],
  ['slug,title,parent\na,A,\nb,B,a\n', /materialized after [\d.]+ s: \d+ associations\/s\n/],
])('an import of the posts %j does not speak of friendships', async (table, ending) => {
  const schema =
    'type Post @entity(key: "slug") { slug: String! title: String parent: Post @association(type: "under") }';
  const { graph, folder } = await appWith(schema, { 'posts.csv': table }, { memory: true, social: false, port: 0 });
  const { stdout } = await start(folder, 'import', join(folder, 'posts.csv'), '--type', 'Post', '--url', graph.url)
    .ended;
  expect(stdout).toMatch(ending);
  expect(stdout).not.toContain('friendships');
});

test('a seed is a format of import, which also tries it', async () => {
  const files = { 'posts.json': '{ "Post": [{ "slug": "a", "version": 3 }] }' };
  const { graph, folder } = await appWith('type Post @entity(key: "slug") { slug: String! }', files, {
    memory: true,
    social: false,
    port: 0,
  });
  const run = (...options: string[]) =>
    start(folder, 'import', join(folder, 'posts.json'), '--url', graph.url, ...options).ended;
  expect((await run()).stderr).toContain('a seed needs --format seed');
  expect((await run('--format', 'seed', '--dry-run')).stdout).toContain('1 entities would be created');
  expect((await run('--format', 'seed')).stdout).toMatch(/1 entities created, .*\nLeft out, .*: version \(1\)/);
});
