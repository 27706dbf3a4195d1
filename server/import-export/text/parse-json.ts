import { locationAfter, TextFileError } from './text-file-error.ts';

/**
 * JSON.parse, with errors that name file, line and column: `documents.json, line 3, column 1: no JSON: …`. The message does not contain the
 * text, which may be secret. `firstLine` is the number of the text's first line in the file.
 */
export function parseJson(file: string, text: string, firstLine = 1): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const at = offsetOf(error.message, text);
    const isAfterComma = /,\s*$/.test(text.slice(0, at)) && /^[}\]]/.test(text.slice(at));
    const reason = isAfterComma ? `a comma stands before "${text[at]}"` : reasonOf(error.message);
    throw new TextFileError(file, `no JSON: ${reason}`, locationAfter(text.slice(0, at), firstLine));
  }
}

/** Messages of V8: `Expected ',' or ']' after array element in JSON at position 3 (line 1 column 4)`, `Unexpected token 'a', "abc" is not valid JSON`. */
function reasonOf(message: string): string {
  const [reason = ''] = message.split(/ in JSON at position | after JSON at position |(?<='), /);
  return `${reason.slice(0, 1).toLowerCase()}${reason.slice(1)}`.replace('end of JSON input', 'end');
}

function offsetOf(message: string, text: string): number {
  const position = / at position (\d+)/.exec(message)?.[1];
  if (position !== undefined) return Number(position);
  if (!isUnexpectedToken(text)) return text.length;
  // For an unexpected token, V8 does not report the position. The token is the last character of the shortest prefix that has this error.
  let [without, shortest] = [0, text.length];
  while (shortest - without > 1) {
    const middle = (without + shortest) >> 1;
    if (isUnexpectedToken(text.slice(0, middle))) shortest = middle;
    else without = middle;
  }
  return shortest - 1;
}

function isUnexpectedToken(text: string): boolean {
  try {
    JSON.parse(text);
    return false;
  } catch (error) {
    return error instanceof Error && error.message.startsWith('Unexpected token');
  }
}
