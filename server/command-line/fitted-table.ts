import { textTable } from './text-table.ts';

/** Its texts stand below each other. */
type Cell = readonly string[];

/** The widths to which cells are wrapped, until the table fits. Narrower cells are hard to read. */
const cellWidths = [60, 50, 40, 30];

/** The width of the terminal, but at least 40. For a file or a pipe, it is `COLUMNS`, or else 120. */
export function terminalColumns(): number {
  return Math.max(40, process.stdout.columns || Number.parseInt(process.env['COLUMNS'] ?? '', 10) || 120);
}

/** A table whose lines have at most `columns` characters. If its cells do not fit side by side, each row becomes a list below its first cell. */
export function fittedTable(
  head: readonly string[],
  rows: readonly (readonly Cell[])[],
  columns: number,
): readonly string[] {
  for (const width of cellWidths) {
    const lines = textTable([
      head,
      ...rows.flatMap((row) => sideBySide(row.map((cell) => wrapped(cell, width, columns)))),
    ]);
    if (lines.every(({ length }) => length <= columns)) return lines;
  }
  const [kind, ...labels] = head;
  const width = columns - Math.max(...labels.map(({ length }) => length)) - 4;
  return rows.flatMap(([name = [], ...cells]) => [
    ...wrapped([`${kind} ${name.join(' ')}`], columns, columns),
    ...textTable(cells.flatMap((cell, nth) => sideBySide([[`  ${labels[nth]}`], wrapped(cell, width, width)]))),
  ]);
}

function sideBySide(cells: readonly Cell[]): readonly (readonly string[])[] {
  const length = Math.max(...cells.map((cell) => cell.length));
  return Array.from({ length }, (_, line) => cells.map((cell) => cell[line] ?? ''));
}

/** Breaks texts between their words, and indents the further lines. Only a word that exceeds `widthMax` is broken itself. */
function wrapped(cell: Cell, width: number, widthMax: number): Cell {
  const line = new RegExp(String.raw`\S.{0,${width - 3}}(?= |$)|\S{1,${widthMax - 2}}`, 'gm');
  return cell.flatMap((text) => (text.match(line) ?? []).map((part, nth) => (nth === 0 ? part : `  ${part}`)));
}
