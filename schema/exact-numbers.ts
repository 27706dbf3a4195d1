/**
 * Finds whole numbers that JSON can express and a double cannot, such as the ids of some networks. JSON.parse rounds them silently, so the
 * text is checked before it is parsed. Server and clients share this check: once one side has rounded a number, the other cannot notice.
 *
 * Fractions are not checked: everybody expects them to become the nearest double.
 */

/** The number of digits of 2^53 + 1, the smallest whole number that is rounded. */
const digitsMin = 16;

/**
 * Returns a message that names a whole number that JSON.parse would round, and says how to send it instead. Null: there is none. `path`:
 * only this member of the text is checked.
 */
export function roundedNumber(text: string, ...path: readonly string[]): string | null {
  const found = hasLongNumber(text) ? findRounded(text, path) : null;
  // Invalid JSON is rejected where the text is parsed.
  return found !== null && isJson(text) ? roundedMessage(found.path, found.written) : null;
}

export function roundedMessage(path: string, written: string): string {
  const name = path === '' ? 'a value' : path;
  return `${name} is a whole number with more digits than are kept (${written.slice(0, 60)}): write it as a string, in quotes`;
}

/** Whether JSON.parse keeps this whole number as it was written. */
export function isKept(written: string): boolean {
  if (written.length < digitsMin) return true;
  const digits = written.replace(/^-?0*/, '');
  const [mantissa = '', exponent] = Math.abs(Number(written)).toExponential().split('e');
  const isSameLength = digits.length === 0 || Number(exponent) === digits.length - 1;
  return isSameLength && digits.replace(/0+$/, '') === mantissa.replace('.', '').replace(/0+$/, '');
}

/**
 * Every run of 16 digits contains a character whose position, counted from 1, is a multiple of 16. So this looks at 64 characters of a
 * kilobyte; parsing it would take 50 times as long.
 */
function hasLongNumber(text: string): boolean {
  for (let position = digitsMin - 1; position < text.length; position += digitsMin) {
    if (!isDigit(text, position)) continue;
    let first = position;
    while (isDigit(text, first - 1)) first -= 1;
    let last = position;
    while (isDigit(text, last + 1) && last - first < digitsMin) last += 1;
    if (last - first + 1 >= digitsMin) return true;
  }
  return false;
}

function isDigit(text: string, position: number): boolean {
  const code = text.charCodeAt(position);
  return code >= 48 && code <= 57;
}

/** One pass over the text, without making its values. `within`: the names that lead to the member that counts. */
function findRounded(
  text: string,
  within: readonly string[],
): { readonly path: string; readonly written: string } | null {
  /** For each open list the index of its present item, and for each open object the name of its present member, in quotes. */
  const keys: (number | string)[] = [];
  const token = /[[\]{},"]|-?\d[\d.eE+-]*/g;
  for (let match = token.exec(text); match !== null; match = token.exec(text)) {
    const [written] = match;
    const key = keys.at(-1);
    if (written === '"') {
      token.lastIndex = endOfString(text, token.lastIndex);
      if (key === '') keys[keys.length - 1] = text.slice(match.index, token.lastIndex);
    } else if (written === '[' || written === '{') keys.push(written === '[' ? 0 : '');
    else if (written === ']' || written === '}') keys.pop();
    else if (written === ',') keys.splice(-1, 1, typeof key === 'number' ? key + 1 : '');
    else if (/^-?\d+$/.test(written) && !isKept(written) && within.every((name, at) => nameOf(keys[at]) === name)) {
      const steps = keys.map((each) => (typeof each === 'number' ? `[${each}]` : `.${String(nameOf(each))}`));
      return { path: steps.join('').replace(/^\./, ''), written };
    }
  }
  return null;
}

/** The index after the closing quote. `from`: that after the opening one. */
function endOfString(text: string, from: number): number {
  let at = from;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}

function nameOf(key: number | string | undefined): unknown {
  return typeof key === 'string' && isJson(key) ? JSON.parse(key) : null;
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
