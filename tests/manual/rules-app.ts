import { join } from 'node:path';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { root } from './examples.ts';

const blocks = codeBlocks(join(root, 'docs/rules.md'));

export const schemaParts = blocks
  .filter(({ language, text }) => language === 'graphql' && !text.startsWith('query'))
  .map(({ text }) => text);
export const functionParts = blocks.filter(({ text }) => text.includes('Functions[')).map(({ text }) => text);

/** The files of the marketplace that the examples of docs/rules.md add up to. */
export const marketplace = {
  'instaface.graphql': schemaParts.join('\n'),
  'instaface.functions.mts': functionParts.join('\n'),
};
