import { isJson, isKept } from '#schema/exact-numbers.ts';
import { parseJson } from '#server/import-export/text/parse-json.ts';
import { TextFileError } from '#server/import-export/text/text-file-error.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

export interface LocatedJson {
  readonly value: unknown;
  /** The lines of the file in which its objects begin. */
  readonly lines: ReadonlyMap<JsonObject, number>;
}

/** Everything but the spaces, commas and colons between values. */
const token = /"(?:[^"\\]|\\.)*"|[{}[\]]|[^\s{}[\],:"]+|\n/g;

/**
 * Parses JSON, and notes the line of each object. JSON lines become one list. A number that would be rounded becomes a
 * string with its digits. Throws TextFileError, with the line, for invalid JSON and for a name that an object has twice.
 */
export function parseLocatedJson(file: string, text: string): LocatedJson {
  const whole = asOneValue(text);
  parseJson(file, whole);
  const lines = new Map<JsonObject, number>();
  const reader = new Reader(file, whole, lines);
  const value = reader.value(reader.next());
  return { value, lines };
}

/** Turns JSON lines into a list, by a comma between each two objects. Other texts stay as they are. */
function asOneValue(text: string): string {
  const joined = `[${text.replaceAll(/\}([ \t\r]*\n\s*)\{/g, '},$1{')}]`;
  const isList = text.trimStart().startsWith('{') && !isJson(text) && isJson(joined);
  return isList ? joined : text;
}

function isRounded(written: string): boolean {
  return /^-?\d+$/.test(written) ? !isKept(written) : /^-?\d/.test(written) && !Number.isFinite(Number(written));
}

/** JSON has no comments, so people write them as members. A type or a field may have such a name too. */
export function isComment(name: string): boolean {
  return /^(?:\/\/|[$_]?comment$|\$schema$)/i.test(name);
}

/** Reads the values of a text that JSON.parse has accepted, so it checks no syntax. */
class Reader {
  readonly #file: string;
  readonly #tokens: IterableIterator<RegExpExecArray>;
  readonly #lines: Map<JsonObject, number>;
  #line = 1;

  constructor(file: string, text: string, lines: Map<JsonObject, number>) {
    this.#file = file;
    this.#tokens = text.matchAll(token);
    this.#lines = lines;
  }

  next(): string {
    for (const [text] of this.#tokens) {
      if (text !== '\n') return text;
      this.#line += 1;
    }
    return 'null';
  }

  value(first: string): unknown {
    if (first === '[') {
      const items: unknown[] = [];
      for (let next = this.next(); next !== ']'; next = this.next()) items.push(this.value(next));
      return items;
    }
    if (first !== '{') return isRounded(first) ? first : (JSON.parse(first) as unknown);
    const line = this.#line;
    const members = new Map<string, unknown>();
    for (let written = this.next(); written !== '}'; written = this.next()) {
      const name = JSON.parse(written) as string;
      if (members.has(name) && (!isComment(name) || /^\w/.test(name)))
        throw new TextFileError(
          this.#file,
          `${name} occurs twice in the object that begins in line ${line}: join the two`,
          { line: this.#line },
        );
      members.set(name, this.value(this.next()));
    }
    // Not by assignment, which would take `__proto__` for something else.
    const found = Object.fromEntries(members);
    this.#lines.set(found, line);
    return found;
  }
}
