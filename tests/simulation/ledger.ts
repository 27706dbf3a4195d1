import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** The totals of one run. */
export interface LedgerRun {
  readonly world: 'consensus' | 'cluster';
  readonly seeds: number;
  /** Only events that every checker checked. */
  readonly events: number;
  /** Number of values compared with the log. 0 in the consensus world, and in lines from before this was counted. */
  readonly values: number;
  readonly violations: number;
}

export interface LedgerLine extends LedgerRun {
  /** Followed by `+` if the tested folders or the simulator had uncommitted changes. */
  readonly commit: string;
  readonly date: string;
}

const root = path.resolve(import.meta.dirname, '../..');
/** Outside the repository's tracked files, so that a run leaves no uncommitted change. */
const file = path.join(root, '.cache', 'simulation-ledger.tsv');
const paths = ['consensus', 'server', 'tests/simulation', ':!tests/simulation/seeds.txt'];
const header = 'commit\tdate\tworld\tseeds\tevents\tvalues\tviolations\n';

export function appendToLedger(run: LedgerRun): LedgerLine {
  const line: LedgerLine = { ...run, commit: commitNow(), date: new Date().toISOString() };
  mkdirSync(path.dirname(file), { recursive: true });
  if (!existsSync(file)) writeFileSync(file, header);
  const { commit, date, world, seeds, events, values, violations } = line;
  appendFileSync(file, `${[commit, date, world, seeds, events, values, violations].join('\t')}\n`);
  return line;
}

export function readLedger(text: string): readonly LedgerLine[] {
  const lines = text.split('\n').filter((line) => line !== '');
  return lines.slice(1).map((line) => {
    const [commit, date, world, seeds, events, values, violations] = line.split('\t');
    if (commit === undefined || date === undefined || (world !== 'consensus' && world !== 'cluster'))
      throw new Error(`the ledger: '${line}' is not a valid line`);
    const run = {
      seeds: Number(seeds),
      events: Number(events),
      values: Number(values),
      violations: Number(violations),
    };
    if (Object.values(run).some((count) => !Number.isSafeInteger(count) || count < 0))
      throw new Error(`the ledger: '${line}' has an invalid count`);
    return { commit, date, world, ...run };
  });
}

/** Newest commit first, then the total. */
export function ledgerSummary(text = existsSync(file) ? readFileSync(file, 'utf8') : header): string {
  const lines = readLedger(text);
  const groups = Map.groupBy(lines, ({ commit, world }) => `${commit} ${world}`);
  const perCommit = [...groups].toReversed().map(([name, group]) => `${name}: ${sumOf(group)}`);
  return [...perCommit, `all: ${sumOf(lines)}`].join('\n');
}

function sumOf(lines: readonly LedgerLine[]): string {
  const total = (of: (line: LedgerLine) => number): string =>
    lines.reduce((sum, line) => sum + of(line), 0).toLocaleString('en');
  return `${total(({ seeds }) => seeds)} seeds, ${total(({ events }) => events)} events checked, ${total(({ values }) => values)} values compared, ${total(({ violations }) => violations)} violations`;
}

/** Followed by `+` if the tested folders or the simulator have uncommitted changes. */
export function commitNow(): string {
  const git = (...words: readonly string[]): string =>
    execFileSync('git', words, { cwd: root, encoding: 'utf8' }).trim();
  const isDirty = git('status', '--porcelain', '--', ...paths) !== '';
  return `${git('rev-parse', '--short=12', 'HEAD')}${isDirty ? '+' : ''}`;
}
