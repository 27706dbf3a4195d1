// Goal: every file that the documentation or a comment names exists. Method: look up every link and every path in them.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { readSources } from './sources.ts';

const root = join(import.meta.dirname, '..', '..');
const tracked = execFileSync('git', ['ls-files'], { cwd: root, encoding: 'utf8' }).split('\n').filter(Boolean);
/** Files that an app has. */
const ofApps = ['instaface.functions.ts', 'instaface.queries.d.ts', 'instaface.types.ts'];
const names = new Set([...ofApps, ...tracked.map((path) => basename(path))]);
const pages = tracked
  .filter((path) => path.endsWith('.md'))
  .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));

test('there is something to look at', () => {
  expect(pages.length).toBeGreaterThan(20);
});

test('links lead to existing files', () => {
  const broken = pages.flatMap(({ path, text }) =>
    [...text.matchAll(/\]\((?!https?:|mailto:|#)([^)\s#]+)/g)]
      .map(([, target = '']) => target)
      .filter((target) => !existsSync(join(root, dirname(path), target)))
      .map((target) => `${path}: ${target}`),
  );
  expect(broken).toEqual([]);
});

test('links lead to existing headings', () => {
  const anchors = new Map(pages.map(({ path, text }) => [path, anchorsOf(text)]));
  const broken = pages.flatMap(({ path, text }) =>
    [...text.matchAll(/\]\((?!https?:)([^)\s#]*)#([^)\s]+)\)/g)]
      .filter(([, page, anchor = '']) => !anchors.get(page ? join(dirname(path), page) : path)?.includes(anchor))
      .map(([, page, anchor]) => `${path}: ${page}#${anchor}`),
  );
  expect(broken).toEqual([]);
});

test('source files that the documentation and comments name exist', () => {
  const comments = readSources().map(({ path, text }) => ({
    path,
    text: text.match(/^\s*(\/\/|\/?\*).*$/gm)?.join('\n') ?? '',
  }));
  const missing = [...pages, ...comments].flatMap(({ path, text }) =>
    [...text.matchAll(/`([\w./-]+\.tsx?)`/g)]
      .map(([, named = '']) => named)
      // The reader of the tutorial writes these files.
      .filter((named) => !text.includes(`Create \`${named}\`:`))
      .filter((named) => !isThere(dirname(path), named))
      .map((named) => `${path}: ${named}`),
  );
  expect(missing).toEqual([]);
});

/** A path may start at the root or at the folder of the page, or consist of the file name only. */
function isThere(folder: string, named: string): boolean {
  return (
    existsSync(join(root, named)) || existsSync(join(root, folder, named)) || (!named.includes('/') && names.has(named))
  );
}

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): readonly string[] {
  return [...page.replaceAll(/^```[^]*?^```/gm, '').matchAll(/^#+ (.*)/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}
