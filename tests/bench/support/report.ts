import { meets, type BenchRow } from './row.ts';

const shown = (figure: number, unit: string): string =>
  `${figure.toLocaleString('en', { maximumSignificantDigits: 4 })} ${unit}`.trimEnd();

export function lineOf(bench: string, row: BenchRow): string {
  const { name, measured, unit, target, note } = row;
  const goal =
    target.goal === undefined
      ? 'no goal'
      : `goal ${target.direction} ${shown(target.goal, '')}: ${meets(row, 'goal') ? 'met' : 'MISSED'}`;
  const bound = `bound ${shown(target.bound, '')}: ${meets(row, 'bound') ? 'kept' : 'BROKEN'}`;
  return `${bench}: ${name}: ${shown(measured, unit)} (${goal}; ${bound})${note ? `; ${note}` : ''}`;
}

/** `ok` says whether the bound is kept. */
export function jsonOf(bench: string, row: BenchRow): string {
  const { target, ...figure } = row;
  return JSON.stringify({ bench, ...figure, ...target, goalMet: meets(row, 'goal'), ok: meets(row, 'bound') });
}

/** The last line of a run, and its exit code. */
export function summaryOf(rows: readonly BenchRow[]): { readonly line: string; readonly exitCode: number } {
  const missed = rows.filter((row) => !meets(row, 'goal')).length;
  const broken = rows.filter((row) => !meets(row, 'bound')).length;
  return {
    line: `figures: ${rows.length}, goals missed: ${missed}, bounds broken: ${broken}`,
    exitCode: broken > 0 ? 1 : 0,
  };
}
