/** The value below which this fraction of the values lies (nearest rank). */
export function quantile(values: readonly number[], part: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  const nth = Math.max(0, Math.ceil(part * sorted.length) - 1);
  return sorted[nth] ?? Number.NaN;
}

export const median = (values: readonly number[]): number => quantile(values, 0.5);
