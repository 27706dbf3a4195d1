import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ownProgram } from '#server/config/program-folder.ts';
import { tryImport } from '#server/files/transfer/import-file.ts';

/** Makes the program treat its pipe for messages as a terminal. */
const asTerminal = 'data:text/javascript,process.stderr.isTTY=true;process.stderr.columns=80';
const hideCursor = '\u001B[?25l';
const showCursor = '\u001B[?25h';

function start(folder: string, ...words: string[]) {
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', '--import', asTerminal, ownProgram, ...words],
    { env: { ...process.env, TMPDIR: folder }, stdio: ['ignore', 'ignore', 'pipe'] },
  );
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'instaface-transfer-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Starts the server and returns its URL. */
async function listen(server: Server): Promise<string> {
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('Ctrl-C shows the cursor of the terminal again, which the progress bar hides', async () => {
  const folder = newFolder();
  const file = join(folder, 'edges.txt');
  writeFileSync(file, Array.from({ length: 300_000 }, (_, nth) => `${nth} ${nth + 1}\n`).join(''));
  const child = start(folder, 'import', file, '--dry-run');
  let shown = '';
  child.stderr.on('data', (text: Buffer) => {
    shown += text.toString();
    if (shown.includes(hideCursor)) child.kill('SIGINT');
  });
  const [code] = await once(child, 'close');
  expect(code).toBe(130);
  expect(shown.lastIndexOf(showCursor)).toBeGreaterThan(shown.indexOf(hideCursor));
});

test('an interrupted export into a pipe leaves no copy of the graph among the temporary files', async () => {
  const folder = newFolder();
  const silent = createServer();
  const child = start(folder, 'export', '-', '--url', await listen(silent));
  // The export has made its temporary files before it asks a node.
  const [socket] = await once(silent, 'connection');
  onTestFinished(() => void socket.destroy());
  expect(readdirSync(folder)).toHaveLength(1);
  child.kill('SIGINT');
  expect(await once(child, 'close')).toEqual([130, null]);
  expect(readdirSync(folder)).toEqual([]);
});

test.each([
  ['export', 'graph.jsonl'],
  ['import', 'edges.txt'],
])('%s says why it waits if no node answers', async (command, name) => {
  const folder = newFolder();
  writeFileSync(join(folder, name), '1 2\n');
  const url = await listen(createServer((socket) => void socket.destroy()));
  const child = start(folder, command, join(folder, name), '--url', url);
  let said = '';
  await new Promise<void>((resolve, reject) => {
    child.stderr.on('data', (text: Buffer) => {
      said += text.toString();
      if (said.includes('--url')) resolve();
    });
    child.once('close', () => reject(new Error(said)));
  });
  expect(said).toContain(`No node answers yet, trying again (${url}: `);
});

test('--format jsonl is for exports, and the error for other JSON lines says what to do', async () => {
  const file = join(newFolder(), 'edges.jsonl');
  writeFileSync(file, '{"source":"ada","target":"bob"}\n');
  const options = { file, urls: [], onProgress: () => {} };
  await expect(tryImport({ ...options, format: 'jsonl' })).rejects.toThrow(/leave out --format/);
  expect(await tryImport(options)).toMatchObject({ format: 'JSON lines', entities: 2, associations: 1 });
});
