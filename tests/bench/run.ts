// `npm run bench` lists the benchmarks. `npm run bench -- NAME [NAME…]` runs them and prints each figure with its goal
// and its bound; `--json` prints one JSON object per line. The exit code is 1 if a bound is broken.
import { cpus, totalmem } from 'node:os';
import { load, names, whyMissing } from './support/benchmarks.ts';
import { jsonOf, lineOf, summaryOf } from './support/report.ts';
import type { BenchRow } from './support/row.ts';

const wanted = process.argv.slice(2).filter((argument) => argument !== '--json');
const json = process.argv.includes('--json');
const unknown = wanted.filter((name) => !names.includes(name));
if (wanted.length === 0 || unknown.length > 0) {
  process.stderr.write([...new Set(unknown.map(whyMissing)), `The benchmarks are: ${names.join(', ')}\n`].join('\n'));
  process.exit(2);
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);
if (!json)
  print(`${cpus().length} × ${cpus()[0]?.model}, ${Math.round(totalmem() / 2 ** 30)} GiB, Node ${process.version}`);
const rows: BenchRow[] = [];
for (const name of wanted) {
  const { run } = await load(name);
  for (const row of await run()) {
    rows.push(row);
    print(json ? jsonOf(name, row) : lineOf(name, row));
  }
}
const { line, exitCode } = summaryOf(rows);
if (!json) print(line);
process.exit(exitCode);
