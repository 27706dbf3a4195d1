// Goal: an export reaches its target completely or not at all, and a failed export keeps what was there before. Method: the program itself,
// started by a shell, with a real node.
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { askUntilAnswered, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const statuses = 40;
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startSteadyCluster({ nodes: 1 });
  const text = 'x'.repeat(4_000);
  const operations = Array.from({ length: statuses }, (_, nth) => ({
    createEntity: { type: 'Status', properties: { text: `${nth} ${text}` } },
  }));
  const fill = 'mutation Fill($input: BatchInput!) { batch(input: $input) { ids } }';
  await askUntilAnswered(cluster.urls[0] ?? '', fill, { input: { operations, idempotencyKey: 'fill' } });
});
afterAll(() => cluster?.stop());

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a line of bash in which `export_to FILE` is the program. */
async function shell(folder: string, line: string, url = cluster.urls[0] ?? ''): Promise<Ended> {
  const definition = `set -o pipefail; instaface=("$@"); export_to() { "\${instaface[@]}" export "$1" --url "$URL"; }`;
  const under = ['bash', '-c', `${definition}; ${line}`, 'bash'];
  const { code, stdout, stderr } = await new CommandProcess([], { under, cwd: folder, env: { URL: url } }).ended;
  return { code, stdout, stderr };
}

function kindsIn(text: string): readonly string[] {
  return text
    .trimEnd()
    .split('\n')
    .map((line) => (JSON.parse(line) as { readonly kind: string }).kind);
}
const whole = ['graph', ...Array.from({ length: statuses }, () => 'entity'), 'end'];

test('an export to a symbolic link writes the target of the link, even if that does not exist yet', async () => {
  const folder = testFolder();
  mkdirSync(join(folder, 'disk'));
  writeFileSync(join(folder, 'disk', 'graph.jsonl'), 'before');
  symlinkSync('disk/graph.jsonl', join(folder, 'latest.jsonl'));
  symlinkSync('disk/next.jsonl', join(folder, 'next.jsonl'));
  for (const name of ['latest.jsonl', 'next.jsonl']) {
    expect(await shell(folder, `export_to ${name}`)).toMatchObject({ code: 0, stderr: '' });
    expect(lstatSync(join(folder, name)).isSymbolicLink()).toBe(true);
    expect(kindsIn(readFileSync(join(folder, name), 'utf8'))).toEqual(whole);
  }
  expect(readdirSync(join(folder, 'disk')).toSorted()).toEqual(['graph.jsonl', 'next.jsonl']);
});

test.each([
  ['a named pipe', 'mkfifo pipe; cat pipe > got & export_to pipe; wait', 'pipe'],
  ['standard output as a file', 'export_to - > got', null],
  ['standard output by its name', 'export_to /dev/stdout > got', null],
  ['standard output as a pipe', 'export_to - | cat > got', null],
  ['a descriptor of the shell', 'export_to /dev/fd/3 3> got', null],
  ['a pipe that the shell makes', 'export_to >(cat > got); wait $!', null],
])('%s gets the graph, and nothing but the graph', async (_what, line, pipe) => {
  const folder = testFolder();
  expect(await shell(folder, line)).toMatchObject({ code: 0 });
  expect(kindsIn(readFileSync(join(folder, 'got'), 'utf8'))).toEqual(whole);
  if (pipe !== null) expect(lstatSync(join(folder, pipe)).isFIFO()).toBe(true);
});

test('if the reader of a pipe closes it, the export ends without an error message', async () => {
  const { code, stdout, stderr } = await shell(testFolder(), 'export_to - | head -c 8');
  expect({ code, stdout, stderr }).toEqual({ code: 141, stdout: '{"kind":', stderr: '' });
});

test('a folder and a full disk are refused', async () => {
  const folder = testFolder();
  expect(await shell(folder, 'export_to .')).toMatchObject({ code: 1, stderr: '. is a folder: name a file in it.\n' });
  expect(await shell(folder, 'export_to /dev/full')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/ENOSPC/),
  });
});

test('an older export stays unchanged if the new one runs out of space or is killed', async () => {
  const folder = testFolder();
  writeFileSync(join(folder, 'graph.jsonl'), 'before', { mode: 0o640 });
  // The limit counts blocks of 1,024 bytes: a larger file cannot be written.
  const full = await shell(folder, 'ulimit -f 100; export_to graph.jsonl');
  expect(full).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^graph\.jsonl cannot be written: .*was not changed/),
  });
  expect(readdirSync(folder)).toEqual(['graph.jsonl']);

  const silent = createServer();
  await new Promise<void>((resolve) => void silent.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void silent.close());
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const stuck = new CommandProcess(['export', join(folder, 'graph.jsonl'), '--url', url]);
  await waitFor('the export to begin', () => existsSync(join(folder, 'graph.jsonl.new-ids')), 30_000);
  const second = await shell(folder, 'export_to graph.jsonl');
  expect(second).toMatchObject({
    code: 1,
    stderr: 'Another export to graph.jsonl is running: wait until it has ended.\n',
  });
  stuck.signal('SIGKILL');
  await stuck.ended;
  expect(readFileSync(join(folder, 'graph.jsonl'), 'utf8')).toBe('before');

  expect(await shell(folder, 'export_to graph.jsonl')).toMatchObject({ code: 0 });
  expect(readdirSync(folder)).toEqual(['graph.jsonl']);
  expect(lstatSync(join(folder, 'graph.jsonl')).mode & 0o777).toBe(0o640);
});
