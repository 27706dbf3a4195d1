import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page as Tab } from 'playwright-core';
import { root } from './examples.ts';

export const tutorial = readFileSync(join(root, 'docs/tutorial.md'), 'utf8');

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const versions = { ...manifest.dependencies, ...manifest.devDependencies };
/** The exact versions of the clone in place of their major ones, so that a new release does not change this test. */
export const pinned = Object.fromEntries(
  ['react', 'react-dom', 'vite', '@types/react', '@types/react-dom'].map((name) => [
    ` ${name}@${Number.parseInt(versions[name], 10)}`,
    ` ${name}@${versions[name]}`,
  ]),
);

/** The blocks that go into files, in order, each with what the sentence before it says. */
export const edits = [...tutorial.matchAll(/(Create|Replace|Append to) `(\S+)`:\n\n```\w+\n([^]*?)^```$/gm)].map(
  ([, verb, file = '', text = '']) => ({ appends: verb === 'Append to', file, text }),
);

/** Submits the first form with this button. */
export async function submit(tab: Tab, button: string, fields: Readonly<Record<string, string>> = {}): Promise<void> {
  const form = tab.getByRole('form', { name: button }).first();
  // React empties the fields when the action before has ended.
  await form.getByRole('button', { disabled: false }).waitFor();
  for (const [name, value] of Object.entries(fields)) await form.locator(`[name=${name}]`).fill(value);
  await form.getByRole('button').click();
}
