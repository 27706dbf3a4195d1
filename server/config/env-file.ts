/**
 * Reads a file of `NAME=value` lines. As in Docker Compose, a `#` begins a comment only after a space. Node's `parseEnv` would cut
 * a password at its first `#`, and at an escaped quote.
 */

import { readTextFile } from '#server/import-export/text/read-text-file.ts';

export interface EnvFile {
  readonly variables: Readonly<Record<string, string>>;
  /** What may not be read as it is meant. It holds no values, and no text of a line that is not understood. */
  readonly doubts: readonly string[];
}

const space = String.raw`[^\S\n]*`;
/** A value in quotes may span lines. Only a comment may follow it. */
const quoted = String.raw`${space}(?<quote>['"\x60])(?<inner>(?:\\\k<quote>|(?!\k<quote>)[^])*?)\k<quote>${space}(?:#[^\n]*)?`;
const assignment = String.raw`${space}(?:export[ \t]+)?(?<name>\w+)${space}=(?:${quoted}|(?<bare>[^\n]*))`;
const entry = new RegExp(String.raw`(?:${assignment}|[^\n]*)\n`, 'gy');

/** Throws TextFileError. */
export function readEnvFile(file: string): EnvFile {
  const content = readTextFile(file, { isAscii: true });
  const variables = new Map<string, string>();
  const doubts: string[] = [];
  let line = 1;
  for (const { 0: text, groups = {} } of `${content}\n`.replaceAll(/\r+\n|\r/g, '\n').matchAll(entry)) {
    const { name, quote, inner = '', bare = '' } = groups;
    const doubt = (reason: string) => doubts.push(`line ${line}: ${reason}`);
    if (name === undefined) {
      if (/^\s*[^\s#]/.test(text)) doubt('it is left out, since it is not NAME=value');
    } else if (quote !== undefined) {
      const value = inner.replaceAll(`\\${quote}`, quote);
      variables.set(name, quote === '"' ? value.replaceAll(String.raw`\n`, '\n') : value);
    } else {
      const [value = '', comment] = bare.split(/\s#/);
      variables.set(name, value.trim());
      if (/^\s*['"`‘“]/.test(value))
        doubt(`the value of ${name} keeps its quote, since it is not within two plain ones`);
      else if (/^\S/.test(comment ?? ''))
        doubt(`the value of ${name} ends before " #": put it in quotes if that is no comment`);
    }
    if (text.includes('\uFFFD')) doubt('it has a character that is not in UTF-8');
    line += text.split('\n').length - 1;
  }
  return { variables: Object.fromEntries(variables), doubts };
}
