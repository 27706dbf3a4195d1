// A new clone, as a first-time user has it: `npm ci`, the first `npm start`, Ctrl-C, and `npm start` again. Then the package, in an empty
// folder.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { readFileSync, rmSync, statSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { environmentOutsideNpm, installPackage, packProject } from '#tests/support/installed-package.ts';
import { waitFor } from '#tests/support/wait.ts';
import { run as startOfNode } from './node-start.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const packageStarts = 5;
const startBoundMs = 300_000;
const stopBoundMs = 20_000;
const nodes = 3;

export async function run(): Promise<readonly BenchRow[]> {
  const folder = testFolder();
  const clone = join(folder, 'clone');
  execFileSync('git', ['clone', '--quiet', root, clone]);
  const installS = await seconds(() =>
    execFileSync('npm', ['ci', '--include=dev', '--include=optional'], { cwd: clone, stdio: 'ignore' }),
  );
  rmSync(join(clone, 'node_modules'), { recursive: true });
  const first = await startAndStop(clone);
  const again = await startAndStop(clone);
  const beyondS = first.readyS - installS;
  const packed = packProject(clone, folder);
  const app = join(folder, 'app');
  installPackage(app, packed);
  const installed = await startInEmptyFolder(app);
  if (first.people.length === 0) throw new Error('the first start has no people');
  const all = [first, again, ...installed];
  return [
    ...(await startOfNode()),
    {
      name: 'npm start on a fresh clone, beyond npm ci',
      measured: beyondS,
      unit: 's',
      target: atMost({ goal: 30, bound: 15 }),
      note: `npm ci alone ${installS.toFixed(1)} s`,
    },
    {
      name: 'npm start again',
      measured: again.readyS,
      unit: 's',
      target: atMost({ goal: 10, bound: 5.2 }),
    },
    {
      name: `npx instaface up in an empty folder with the package, the longest of ${installed.length}`,
      measured: Math.max(...installed.map(({ readyS }) => readyS)),
      unit: 's',
      target: atMost({ goal: 5, bound: 10 }),
      note: `${installed.map(({ readyS }) => readyS.toFixed(1)).join(', ')} s; load ${loadavg()[0]?.toFixed(1)}`,
    },
    {
      name: 'the packed file',
      measured: statSync(packed).size / 1e6,
      unit: 'MB',
      target: atMost({ goal: 7.5, bound: 9 }),
    },
    noneOf('addresses that did not answer', 'addresses', sum(all.map(({ silent }) => silent))),
    noneOf('processes left after Ctrl-C', 'processes', sum(all.map(({ left }) => left))),
    {
      name: 'people of the first start missing in the second',
      measured: missing(first.people, again.people),
      unit: 'people',
      target: zero,
      note: `${first.people.length} people`,
    },
  ];
}

/** The first start comes right after the installation, when nothing is compiled yet. */
async function startInEmptyFolder(app: string): Promise<readonly Started[]> {
  const starts: Started[] = [];
  for (let nth = 0; nth < packageStarts; nth += 1) {
    starts.push(await startAndStop(app, ['npx', 'instaface', 'up']));
    rmSync(join(app, '.instaface'), { recursive: true, force: true });
  }
  return starts;
}

function sum(figures: readonly number[]): number {
  return figures.reduce((total, figure) => total + figure, 0);
}

function noneOf(name: string, unit: string, measured: number): BenchRow {
  return { name, measured, unit, target: zero };
}

interface Started {
  readonly readyS: number;
  readonly silent: number;
  readonly left: number;
  readonly people: readonly string[];
}

async function startAndStop(folder: string, command = ['npm', 'start', '--']): Promise<Started> {
  const { 0: port = 0, [nodes]: peerPort = 0 } = await freePorts(2 * nodes);
  const startedAtMs = performance.now();
  // Runs in its own process group, so that a signal reaches all processes, like Ctrl-C in a terminal.
  const [program = '', ...words] = command;
  const child = spawn(program, [...words, '--port', String(port), '--peer-port', String(peerPort)], {
    cwd: folder,
    env: environmentOutsideNpm,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const lines = linesOf(child);
  await waitFor('ready', () => lines.includes('ready'), startBoundMs);
  const readyS = (performance.now() - startedAtMs) / 1000;
  await waitFor('the bot', () => lines.some((line) => line.startsWith('The bot')), startBoundMs);
  const urls = Array.from({ length: nodes }, (_, position) => `http://127.0.0.1:${port + position}`);
  const answers = await Promise.all(
    urls.flatMap((url) => [`${url}/`, `${url}/graphql`, `${url}/health/ready`]).map(answersHtmlOrJson),
  );
  const { users } = await askForData<{ users: { nodes: readonly { readonly id: string }[] } }>(
    urls[1] ?? '',
    '{ users(first: 1000) { nodes { id } } }',
  );
  const pids = urls.map((_, position) =>
    Number(readFileSync(join(folder, '.instaface', `n${position + 1}`, 'node.pid'), 'utf8')),
  );
  // Without a pid, the signal would go to this process's own group.
  if (child.pid === undefined) throw new Error('npm start has no process');
  process.kill(-child.pid, 'SIGINT');
  await waitFor('npm to end', () => child.exitCode !== null || child.signalCode !== null, stopBoundMs);
  const left = pids.filter(isRunning).length;
  return { readyS, silent: answers.filter((isGood) => !isGood).length, left, people: users.nodes.map(({ id }) => id) };
}

function linesOf(child: ChildProcess): readonly string[] {
  const lines: string[] = [];
  let rest = '';
  child.stdout?.on('data', (chunk: Buffer) => {
    const parts = (rest + chunk.toString()).split('\n');
    rest = parts.pop() ?? '';
    lines.push(...parts);
  });
  return lines;
}

async function answersHtmlOrJson(url: string): Promise<boolean> {
  const response = await fetch(url, { headers: { accept: url.endsWith('ready') ? 'application/json' : 'text/html' } });
  const text = await response.text();
  return response.ok && (url.endsWith('ready') ? text.includes('"ready":true') : text.includes('<html'));
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

function missing(before: readonly string[], after: readonly string[]): number {
  const there = new Set(after);
  return before.filter((id) => !there.has(id)).length;
}

async function seconds(work: () => unknown): Promise<number> {
  const startedAtMs = performance.now();
  await work();
  return (performance.now() - startedAtMs) / 1000;
}
