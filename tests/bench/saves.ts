// The time from saving a file to the right answer, while `up` runs a marketplace with 14 types and all generated files.
// Its functions are kept as a text, since they compile only beside their generated types.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { elapse } from '#tests/support/elapse.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { familyCpuSeconds } from '#tests/support/load/process-usage.ts';
import { median } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { onlyOf, roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const switches = ['--accounts', '--no-social'];
const waitMsMax = 120_000;
/** Between two saves. */
const pauseMs = 4_000;
const market = (name: string): string => readFileSync(join(import.meta.dirname, 'market', name), 'utf8');

/** The nth save makes its query answer n. The function is async, which takes longest: it needs a new process. */
const edits = {
  'a function': {
    file: 'instaface.functions.mts',
    text: (nth: number) =>
      `${market('functions.txt')}export const digit = async ({ given }: { given?: number }) => given ?? ${nth};`,
    query: '{ digit(given: null) }',
    targets: { 1: { goal: 1, bound: 1.5 }, 3: { goal: 1, bound: 2.5 } },
  },
  'the schema': {
    file: 'instaface.graphql',
    text: (nth: number) =>
      `${market('market.graphql')}extend type Query { digit(given: Int = ${nth}): Int! @async @visitors }`,
    query: '{ digit }',
    targets: { 1: { goal: 3, bound: 6 }, 3: { goal: 3, bound: 12 } },
  },
};

export async function run(): Promise<readonly BenchRow[]> {
  const only = onlyOf(['one', 'three']);
  return [...(only === 'three' ? [] : await savesWith(1)), ...(only === 'one' ? [] : await savesWith(3))];
}

function writeApp(): string {
  const cwd = testFolder();
  for (const { file, text } of Object.values(edits)) writeFileSync(join(cwd, file), text(0));
  const command = (...words: string[]) => execFileSync(process.execPath, [ownProgram, ...words, ...switches], { cwd });
  command('types', '--queries');
  writeFileSync(join(cwd, 'schema.graphql'), command('schema'));
  return cwd;
}

async function savesWith(nodes: 1 | 3): Promise<readonly BenchRow[]> {
  const cwd = writeApp();
  const { 0: port = 0, [nodes]: peerPort = 0 } = await freePorts(2 * nodes);
  const flags = ['--watch', '--nodes', nodes, '--port', port, '--peer-port', peerPort, ...switches].map(String);
  const up = spawn(process.execPath, [ownProgram, 'up', ...flags], { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(up, 'exit');
  let output = '';
  up.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  const rows: BenchRow[] = [];
  try {
    await waitFor('the nodes', () => output.includes('ready'), waitMsMax);
    for (const [name, { file, query, targets, text }] of Object.entries(edits)) {
      const [waits, cpuTimes]: [number[], number[]] = [[], []];
      for (let nth = 1; nth <= roundsOf(5); nth += 1) {
        await elapse(pauseMs);
        output = '';
        const [cpuBefore, savedMs] = [familyCpuSeconds(up.pid ?? 0), performance.now()];
        writeFileSync(join(cwd, file), text(nth));
        const signal = AbortSignal.timeout(waitMsMax);
        while (!output.includes('All nodes use')) await once(up.stdout, 'data', { signal });
        const answer = await ask<{ digit: number }>(`http://127.0.0.1:${port}`, query);
        if (answer.data?.digit !== nth) throw new Error(`save ${nth} of ${name} led to ${JSON.stringify(answer)}`);
        waits.push((performance.now() - savedMs) / 1_000);
        cpuTimes.push(familyCpuSeconds(up.pid ?? 0) - cpuBefore);
      }
      rows.push({
        name: `from saving ${name} to the right answer, ${nodes === 1 ? 'one node' : 'three nodes'}`,
        measured: median(waits),
        unit: 's',
        target: atMost(targets[nodes]),
        note: `${waits.map((each) => each.toFixed(2)).join(', ')} s; CPU time ${median(cpuTimes).toFixed(2)} s`,
      });
    }
    return rows;
  } finally {
    up.kill();
    await ended;
  }
}
