// What counts as an example of the manual.
import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { codeBlocks, codeSpans } from '#tests/support/docs-blocks.ts';

export const root = resolve(import.meta.dirname, '../..');

/** `path`: from the root of the project. */
export const read = (path: string): string => readFileSync(join(root, path), 'utf8');

export const pages = ['README.md', ...globSync('docs/**/*.md', { cwd: root, exclude: ['**/node_modules'] })];

export interface Example {
  readonly text: string;
  /** Both are null for inline code. */
  readonly language: string | null;
  readonly chapter: string | null;
}

/** The commands of `instaface`. A test compares them with its help. */
export const commands =
  `init deploy test up node doctor check schema types config bot seed import export backup restore commits undelete status unplug plug cut join transfer
  promote migrate purge account remove add recover`.split(/\s+/);

/** Inline code that is an example, and not only a name or a piece of syntax. */
const wholeExamples = [
  // A command of a known program, or of any program if it has an option or a pipe.
  /^(\w+=\S+ )*(npm|npx|instaface|docker|databases|openssl|sqlite3|curl|cat) /,
  /^[a-z][\w-]* (.* )?(--?[a-z]|\| [a-z])/,
  new RegExp(`^(${commands.join('|')}) `),
  /^(create|CALL) /,
  // A query, a mutation or a type.
  /^(\{ |query |mutation )?\w+(\(.*\))? \{ .*\}$/,
  /^\w+\(input: \{.*\}\)$/,
  /^(extend )?type \w+ /,
];

/** The name of a command, as in "`instaface check` counts them". The test of docs/reference/command-line.md runs each command. */
const commandName = new RegExp(`^(npx )?instaface (COMMAND|${commands.join('|')})$`);

/** The scripts of a clone test and measure the project, so no test runs them. `other-pages.test.ts` looks each one up. */
export const scriptOfClone = /^(?:\w+=\S+ )*npm (ci$|start$|test\b|run (?!instaface|graph))/;

/** All code blocks of a page, and its inline code that can be run. */
export function examplesOf(page: string): readonly Example[] {
  const spans = codeSpans(join(root, page))
    .filter((text) => wholeExamples.some((pattern) => pattern.test(text)))
    .filter((text) => !commandName.test(text) && !scriptOfClone.test(text));
  return [...codeBlocks(join(root, page)), ...spans.map((text) => ({ text, language: null, chapter: null }))];
}
