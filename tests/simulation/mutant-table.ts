import type { MutantOutcome } from './catch-mutant.ts';

const headings = ['mutant', 'checker named beforehand', 'caught by', 'seeds', 'CPU s'] as const;
/** Shown if the actual checker is the expected one. */
const asNamed = 'as named';

/** The results for planted bugs, one per line, followed by the totals. */
export function mutantTable(outcomes: readonly MutantOutcome[]): string {
  const rows = [headings, ...outcomes.map(rowOf)];
  const widths = headings.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const lines = rows.map((row) => row.map((cell, column) => padded(cell, widths[column] ?? 0, column)).join('  '));
  const [head = '', ...rest] = lines;
  const rule = widths.map((width) => '-'.repeat(width)).join('  ');
  return [head, rule, ...rest, rule, totals(outcomes)].map((line) => line.trimEnd()).join('\n');
}

function rowOf({ mutant, checker, seeds, cpuS }: MutantOutcome): readonly string[] {
  const by = checker === null ? 'SURVIVED' : checker === mutant.checker ? asNamed : checker;
  return [mutant.name, mutant.checker, by, seeds.toLocaleString('en'), cpuS.toFixed(1)];
}

function totals(outcomes: readonly MutantOutcome[]): string {
  const caught = outcomes.filter(({ checker }) => checker !== null);
  const named = caught.filter(({ checker, mutant }) => checker === mutant.checker).length;
  const seconds = caught.map(({ cpuS }) => cpuS);
  const seeds = caught.map((outcome) => outcome.seeds);
  const all = outcomes.reduce((sum, { cpuS }) => sum + cpuS, 0);
  return [
    `${caught.length} of ${outcomes.length} caught, ${named} by the checker named beforehand`,
    `median ${median(seeds).toLocaleString('en')} seeds and ${median(seconds).toFixed(1)} s`,
    `longest ${Math.max(0, ...seeds).toLocaleString('en')} seeds and ${Math.max(0, ...seconds).toFixed(1)} s`,
    `${all.toFixed(0)} s in all, on one core`,
  ].join('; ');
}

/** The median. For an even number of values the upper of the two middle ones, and 0 for none. */
function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0;
}

/** Numbers are right-aligned. */
function padded(cell: string, width: number, column: number): string {
  return column >= 3 ? cell.padStart(width) : cell.padEnd(width);
}
