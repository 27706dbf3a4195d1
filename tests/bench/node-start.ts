// Measures the start of one node, and that of an embedded graph. Compiled program and sources alternate, since only ratios within a run
// can be compared. The lowest CPU time of all rounds counts, because on a busy machine everything else includes waiting.
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { elapse } from '#tests/support/elapse.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { cpuSeconds, residentMegabytes } from '#tests/support/load/process-usage.ts';
import { waitFor } from '#tests/support/wait.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const programs = {
  compiled: join(root, 'dist', 'instaface.js'),
  sources: join(root, 'server', 'command-line', 'instaface.ts'),
};
const rounds = 5;
const settleMs = 5_000;
const readyMsMax = 60_000;

interface Start {
  readonly cpuMs: number;
  readonly idleMb: number;
}

export async function run(): Promise<readonly BenchRow[]> {
  const compiled: Start[] = [];
  const sources: Start[] = [];
  // Not measured: Node writes its compile cache in the first start.
  for (const program of Object.values(programs)) await startOf(program, 0);
  for (let round = 0; round < roundsOf(rounds); round += 1) {
    compiled.push(await startOf(programs.compiled, settleMs));
    sources.push(await startOf(programs.sources, settleMs));
  }
  const embedded = Array.from({ length: roundsOf(rounds) }, embeddedStarts);
  const [node, slow] = [bestOf(compiled), bestOf(sources)];
  return [
    {
      name: 'CPU time of a node until it serves',
      measured: node.cpuMs,
      unit: 'ms',
      target: atMost({ goal: 900, bound: 1_800 }),
      note: `${(node.cpuMs / slow.cpuMs).toFixed(2)} × the ${slow.cpuMs.toFixed(0)} ms from the sources`,
    },
    {
      name: 'memory of an idle node',
      measured: node.idleMb,
      unit: 'MB',
      target: atMost({ goal: 200, bound: 200 }),
      note: `${(node.idleMb / slow.idleMb).toFixed(2)} × the ${slow.idleMb.toFixed(0)} MB from the sources`,
    },
    ...(['first', 'second'] as const).map((which) => embeddedRow(which, Math.min(...embedded.map((ms) => ms[which])))),
  ];
}

function bestOf(starts: readonly Start[]): Start {
  return {
    cpuMs: Math.min(...starts.map(({ cpuMs }) => cpuMs)),
    idleMb: Math.min(...starts.map(({ idleMb }) => idleMb)),
  };
}

/** Starts a new cluster of one node in an empty folder, and stops it again. */
async function startOf(program: string, idleMs: number): Promise<Start> {
  const dataFolder = testFolder();
  const [port = 0, peerPort = 0] = await freePorts(2);
  const node = new NodeProcess({
    id: 'n1',
    port,
    peerPort,
    peers: `n1=127.0.0.1:${peerPort}`,
    publicUrls: `n1=http://127.0.0.1:${port}`,
    dataFolder,
    databaseUrl: `sqlite:${join(dataFolder, 'graph.db')}`,
    redisUrl: null,
    secret: 'a secret of this benchmark',
    program,
  });
  try {
    node.start();
    await waitFor('the node', async () => (await node.health(1_000))?.ready === true, readyMsMax);
    const cpuMs = cpuSeconds(node.pid ?? 0) * 1_000;
    await elapse(idleMs);
    return { cpuMs, idleMb: residentMegabytes(node.pid ?? 0) };
  } finally {
    await node.stop(10_000);
  }
}

/** Starts two graphs in memory one after the other, in a separate process. Returns the CPU time of each in milliseconds. */
function embeddedStarts(): { readonly first: number; readonly second: number } {
  const program = `
    const cpuMs = {};
    let before = 0;
    for (const which of ['first', 'second']) {
      const { start } = await import(${JSON.stringify(pathToFileURL(join(root, 'dist', 'library.js')).href)});
      const graph = await start({ memory: true });
      await graph.execute('{ users { totalCount } }');
      const { user, system } = process.cpuUsage();
      cpuMs[which] = (user + system) / 1_000 - before;
      before += cpuMs[which];
      await graph.stop();
    }
    process.stdout.write(JSON.stringify(cpuMs));`;
  const words = ['--input-type=module', '--eval', program];
  return JSON.parse(execFileSync(process.execPath, words, { cwd: tmpdir(), encoding: 'utf8' }));
}

function embeddedRow(which: string, measured: number): BenchRow {
  return {
    name: `CPU time until the ${which} graph in memory of a program has answered, its process included`,
    measured,
    unit: 'ms',
    target: atMost({ goal: 1_000, bound: which === 'first' ? 1_400 : 300 }),
  };
}
