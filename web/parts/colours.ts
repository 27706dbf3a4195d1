/**
 * The colour of a person or a group, by a direction from 0 to 1. White text on it has a contrast of 4.5. The range leaves out olive.
 */
export function colourOf(hue: number, { alpha = 1 } = {}): string {
  return `oklch(0.53 0.15 ${Math.round(145 + 270 * (hue % 1)) % 360} / ${alpha})`;
}

/** The direction that stands for a person, which follows from the id. */
export function hueOf(id: string): number {
  let sum = 0;
  for (const letter of id) sum = (sum * 31 + (letter.codePointAt(0) ?? 0)) % 9973;
  return (sum % 13) / 13;
}
