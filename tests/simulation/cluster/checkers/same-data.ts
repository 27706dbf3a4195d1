/**
 * Whether two values of plain data are equal. Checkers call this millions of times. Node's own comparison also handles
 * cycles, prototypes and typed arrays, and took a seventh of the time of a cluster simulation. Returns false if the
 * values contain anything but plain data; then use Node's comparison.
 */
export function isSamePlainData(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || a === null || typeof b !== 'object' || b === null) return Object.is(a, b);
  if (a === b) return true;
  if (Array.isArray(a)) return Array.isArray(b) && isSameArray(a, b);
  return isPlain(a) && isPlain(b) && isSameObject(a, b);
}

function isSameArray(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (!isSamePlainData(a[at], b[at])) return false;
  return true;
}

type Plain = Readonly<Record<string, unknown>>;

function isSameObject(a: Plain, b: Plain): boolean {
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  for (const name of names) {
    if (!Object.hasOwn(b, name) || !isSamePlainData(a[name], b[name])) return false;
  }
  return true;
}

function isPlain(value: object): value is Plain {
  return Object.getPrototypeOf(value) === Object.prototype;
}
