// Goal: the package has all that its pages refer to, and nothing that merely lies in the clone. Method: look into the
// packed file, and read its installed copy.
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path/posix';
import { beforeAll, expect, test } from 'vitest';
import { sharedPackage } from '#tests/support/installed-package.ts';
import { root } from './examples.ts';
import { testMsMax } from './page.ts';

let installed = '';
let files: readonly string[] = [];

const linesOf = (program: string, ...words: readonly string[]): readonly string[] =>
  execFileSync(program, words, { cwd: root, encoding: 'utf8' }).trim().split(/\r?\n/);
const read = (file: string): string => readFileSync(join(installed, file), 'utf8');
const proseOf = (page: string): string => read(page).replaceAll(/^ *```[^]*?^ *```/gm, '');
/** Bundled dependencies count too. */
const isBuilt = (file: string): boolean => /^((web\/)?dist|node_modules)\//.test(file);

beforeAll(async () => {
  const { file, app } = await sharedPackage();
  installed = join(app, 'node_modules', 'instaface');
  files = linesOf('tar', '-tzf', file).map((path) => path.replace('package/', ''));
}, testMsMax);

/** The anchors that GitHub makes of the headings of a page. */
function anchorsOf(page: string): readonly string[] {
  const headings = proseOf(page).match(/(?<=^#+ ).*/gm) ?? [];
  return headings.map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function isAlive(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? page : join(dirname(page), path);
  if (anchor !== undefined) return files.includes(target) && anchorsOf(target).includes(anchor);
  return files.some((file) => file === target || file.startsWith(join(target, '/')));
}

test('every link and picture leads to a packed file, and to a heading that it has', () => {
  const links = files
    .filter((file) => file.endsWith('.md') && !isBuilt(file))
    .flatMap((page) =>
      (proseOf(page).match(/(?<=\]\()(?!https?:|mailto:)[^)\s]+/g) ?? []).map((link) => ({ page, link })),
    );
  expect(links).toContainEqual({ page: 'README.md', link: 'web/pictures/cluster.png' });
  expect(links.filter(({ page, link }) => !isAlive(page, link))).toEqual([]);
});

test('has the files for operators, but not the example secrets', () => {
  const wanted = [
    'CHANGELOG.md',
    'SECURITY.md',
    'server/operations/alerts.yml',
    'server/observability/dashboards/instaface.json',
    ...globSync('server/kubernetes/*.yaml', { cwd: root }),
  ];
  expect(wanted.filter((file) => !files.includes(file))).toEqual([]);
  expect(files.filter((file) => file.includes('secrets/'))).toEqual([]);
});

test('the changelog has the packed version', () => {
  expect(read('CHANGELOG.md')).toContain(`\n## ${JSON.parse(read('package.json')).version}\n`);
});

test('has the licence of each font', () => {
  const licenses = read('web/dist/licenses.md').split('\n## Font: ').slice(1);
  const fonts = files.filter((file) => /\.(woff2?|[ot]tf)$/.test(file));
  expect(fonts).not.toEqual([]);
  for (const font of fonts) {
    const license = licenses.find((text) => basename(font).startsWith(`${text.split('\n')[0]}-`));
    expect(license, font).toMatch(/Copyright[^]*(SIL OPEN FONT LICENSE|CC BY 4\.0)/);
  }
});

// `build.test.ts` shows that a build leaves nothing of an earlier one.
test('has only built files and those of the repository', () => {
  const known = new Set(linesOf('git', 'ls-files', '--cached', '--others', '--exclude-standard'));
  expect(files.filter((file) => !isBuilt(file) && !known.has(file))).toEqual([]);
});
