/** The forms in which files write a list as one string. */
import { jsonIn } from './cell-values.ts';
import { FormatError } from './format-error.ts';

/** Whether the string has the brackets of JSON or the braces of PostgreSQL. `[draft] notes` is an ordinary string. */
export function hasBrackets(text: string): boolean {
  return /^\s*(?:\{|\[["']|\[.*[\]}]\s*$)/s.test(text);
}

/** The items of such a string, or null if it is malformed. `areJson`: each item of an array of PostgreSQL holds JSON. */
export function bracketedItems(text: string, { areJson }: { readonly areJson: boolean }): readonly unknown[] | null {
  // The bounds stand in front if the first index is not 1.
  const [, inner] = /^(?:\[-?\d+:-?\d+\]=)?\{(.*)\}$/s.exec(text.trim()) ?? [];
  if (inner !== undefined)
    return postgresItems(inner)?.map((item) => (areJson && item !== null ? jsonIn(item, item) : item)) ?? null;
  const list = jsonIn(text, null);
  return Array.isArray(list) ? list : null;
}

/** An item in quotes or without, and its comma. Only ASCII spaces are ignored around it. */
const postgresItem =
  /[ \t\n\r]*(?:"((?:[^"\\]|\\.)*)"|((?:[^"\\{}, \t\n\r]|\\.)(?:[ \t\n\r]*(?:[^"\\{}, \t\n\r]|\\.))*))[ \t\n\r]*,/gsy;

/** Reads `sea,"old boat",NULL`. Returns null if a quote is broken or the array has several dimensions. */
function postgresItems(inner: string): readonly (string | null)[] | null {
  if (/^ *$/.test(inner)) return [];
  const matches = [...`${inner},`.matchAll(postgresItem)];
  if (matches.reduce((length, [whole]) => length + whole.length, 0) <= inner.length) return null;
  return matches.map(([, quoted, bare = '']) =>
    /^null$/i.test(bare) ? null : (quoted ?? bare).replaceAll(/\\(.)/gs, '$1'),
  );
}

export function refuseList(text: string): never {
  throw new FormatError(
    `${JSON.stringify(text.slice(0, 60))} is no list that can be read: write it in JSON, like ["a","b"]`,
  );
}
