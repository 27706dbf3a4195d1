/** The rows as lines, in columns that are as wide as their longest cells. */
export function textTable(
  rows: readonly (readonly string[])[],
  isRightAligned?: (column: number) => boolean,
): string[] {
  const padded = (cell: string, column: number): string => {
    const width = Math.max(...rows.map((row) => row[column]?.length ?? 0));
    return isRightAligned?.(column) ? cell.padStart(width) : cell.padEnd(width);
  };
  return rows.map((row) => row.map(padded).join('  ').trimEnd());
}
