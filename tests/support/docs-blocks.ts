import { readFileSync } from 'node:fs';

export interface CodeBlock {
  readonly chapter: string;
  /** Empty if the block names none. */
  readonly language: string;
  /** The beginning of the paragraph before the block. */
  readonly title: string;
  readonly text: string;
}

/** A fenced block, also one that is indented in a list. */
const fenced = /^(?<indent> *)(?<fence>```+|~~~+)(?<language>\S*).*\n(?<text>[^]*?)^\k<indent>\k<fence>$/gm;

/** The code blocks of a Markdown page, in order: all, or those of one chapter or language. */
export function codeBlocks(
  file: string,
  only: { readonly chapter?: string; readonly language?: string } = {},
): readonly CodeBlock[] {
  const page = readFileSync(file, 'utf8');
  if (only.chapter !== undefined && !page.includes(`\n## ${only.chapter}\n`))
    throw new Error(`${file} has no chapter ${only.chapter}`);
  return [...page.matchAll(fenced)]
    .map(({ groups, index }) => ({
      chapter: [...page.slice(0, index).matchAll(/^## (.*)/gm)].at(-1)?.[1] ?? '',
      language: groups?.['language'] ?? '',
      title: titleOf(page.slice(0, index)),
      text: groups?.['text'] ?? '',
    }))
    .filter(({ chapter }) => chapter === (only.chapter ?? chapter))
    .filter(({ language }) => language === (only.language ?? language));
}

/** The inline code of a Markdown page, each text once and on one line. */
export function codeSpans(file: string): readonly string[] {
  const spans =
    readFileSync(file, 'utf8')
      .replaceAll(fenced, '')
      .match(/`[^`]+`/g) ?? [];
  return [...new Set(spans.map((span) => span.slice(1, -1).replaceAll(/\s+/g, ' ').replaceAll('\\|', '|')))];
}

/** The last paragraph before the block, up to its first full stop. */
function titleOf(before: string): string {
  const paragraph = before.trimEnd().split('\n\n').at(-1) ?? '';
  return paragraph.replaceAll('*', '').replaceAll('\n', ' ').split(/[.,:]/)[0] ?? '';
}
