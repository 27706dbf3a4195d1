// The first phase of an import, before it sends anything: it reads the whole file and finds repetitions. Memory must not grow with the
// file.
import { execFileSync } from 'node:child_process';
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';

const lines = 10_000_000;
const people = 1_000_000;
const linesPerWrite = 100_000;

interface Reading {
  readonly associations: number;
  readonly seconds: number;
  readonly megabytes: number;
}

export async function run(): Promise<readonly BenchRow[]> {
  const folder = testFolder();
  const [short, long] = [lines / 10, lines].map((count) => read(writeEdges(join(folder, `${count}.txt`), count)));
  if (short === undefined || long === undefined) throw new Error('nothing was read');
  const perSecond = lines / long.seconds;
  const growth = long.megabytes - short.megabytes;
  return [
    {
      name: 'lines of an edge list read before an import',
      measured: perSecond,
      unit: '/s',
      target: atLeast({ goal: 250_000, bound: 750_000 }),
      note: `${lines} lines in ${long.seconds.toFixed(1)} s, ${lines / 10} in ${short.seconds.toFixed(1)} s`,
    },
    {
      name: 'memory of the import meanwhile',
      measured: long.megabytes,
      unit: 'MB',
      target: atMost({ goal: 400, bound: 350 }),
    },
    {
      name: 'memory beyond that for a tenth of the lines',
      measured: growth,
      unit: 'MB',
      target: atMost({ goal: 50, bound: 50 }),
    },
  ];
}

/** Some people have many more friends than others, and the lines are in no order. */
function writeEdges(file: string, count: number): string {
  const descriptor = openSync(file, 'w');
  let seed = 1;
  const person = (): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return Math.floor(people * (seed / 2_147_483_647) ** 2);
  };
  for (let written = 0; written < count; written += linesPerWrite)
    writeSync(descriptor, Array.from({ length: linesPerWrite }, () => `${person()} ${person()}\n`).join(''));
  closeSync(descriptor);
  return file;
}

/** Reads the file in a separate process, like the command. */
function read(file: string): Reading {
  const importFile = fileURLToPath(new URL('../../server/import-export/transfer/import-file.ts', import.meta.url));
  const program = `import { tryImport } from ${JSON.stringify(importFile)};
    const startedAt = performance.now();
    const { associations } = await tryImport({ file: ${JSON.stringify(file)}, urls: [], onProgress: () => {} });
    const seconds = (performance.now() - startedAt) / 1000;
    console.log(JSON.stringify({ associations, seconds, megabytes: process.resourceUsage().maxRSS / 1024 }));`;
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' });
  return JSON.parse(output) as Reading;
}
