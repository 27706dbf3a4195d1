import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
import { expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { initCommand } from './init-command.ts';

function folderWith(files: Readonly<Record<string, string>>) {
  const folder = testFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return { folder, read: (name: string) => readFileSync(join(folder, name), 'utf8') };
}

describeOn('Unix', 'the secrets of an app and their permissions', () => {
  test('each app gets secrets of its own, and keeps them at a second run', () => {
    const apps = [folderWith({}), folderWith({})];
    const secrets = () =>
      apps.flatMap(({ read }) => [read('secrets/cluster-secret'), read('secrets/database-password')]);
    for (const { folder } of apps) initCommand(folder);
    const first = secrets();
    expect(new Set(first).size).toBe(4);
    for (const { folder } of apps) {
      expect(statSync(join(folder, 'secrets')).mode & 0o777).toBe(0o700);
      expect(initCommand(folder)).not.toMatch(/^(wrote|added)/m);
    }
    expect(secrets()).toEqual(first);
  });
});

test('an existing app keeps its files and scripts, gets no sample, and is told what its image needs', () => {
  const manifest = { scripts: { start: 'vite' }, dependencies: { instaface: 'file:../instaface-0.3.0.tgz' } };
  const files = { 'instaface.graphql': 'type Tool @entity', Dockerfile: 'FROM mine' };
  const ignored = { '.gitignore': 'node_modules', '.dockerignore': 'secrets/\n!secrets/apple.p8\n' };
  const { folder, read } = folderWith({ ...files, ...ignored, 'package.json': JSON.stringify(manifest) });
  expect(initCommand(folder)).toMatch(/added .* to \.dockerignore\nadded .* to \.gitignore[^]*needs the packed file/);
  expect(read('.gitignore')).toMatch(/^node_modules\n\.env\n\.instaface\/\n[^]*\nsecrets\/\n\*\.db\n/);
  // A second line `secrets` would undo the exception.
  expect(read('.dockerignore')).toMatch(/^secrets\/\n!secrets\/apple.p8\n(?![^]*secrets)[^]*\.instaface\n/);
  for (const [name, text] of Object.entries(files)) expect(read(name)).toBe(text);
  expect(JSON.parse(read('package.json'))).toEqual({ ...manifest, scripts: { start: 'vite', test: 'instaface test' } });
  expect(readdirSync(folder).filter((name) => name.endsWith('.mts'))).toEqual([]);
});

test('the schema for clients has no extension, at which the compiler of Relay would crash', () => {
  const { folder, read } = folderWith({});
  initCommand(folder);
  expect(read('instaface.graphql')).toMatch(/^extend schema/m);
  expect(read('schema.graphql')).not.toMatch(/^extend /m);
});

test('a new app starts one node, and a cluster that is already there keeps its size', () => {
  const apps = [folderWith({}), folderWith({})] as const;
  mkdirSync(join(apps[1].folder, '.instaface'));
  for (const { folder } of apps) initCommand(folder);
  expect(apps.map(({ read }) => read('package.json').includes('--nodes 1'))).toEqual([true, false]);
});

test.each([
  ['pnpm-lock.yaml', 'pnpm'],
  ['yarn.lock', 'yarn'],
  ['README.md', 'npm'],
])('an app with %s is told to use %s', (file, manager) => {
  expect(initCommand(folderWith({ [file]: '' }).folder)).toContain(`Next: \`${manager} install\``);
});

test('a TypeScript project keeps its configuration and the versions of its packages', () => {
  const manifest = { dependencies: { typescript: '5' }, devDependencies: { '@types/node': '22' } };
  const files = { 'tsconfig.json': '{ "include": ["src"] }', 'schema.graphql': 'type Query { mine: Int }' };
  const { folder, read } = folderWith({ ...files, 'package.json': JSON.stringify(manifest) });
  expect(initCommand(folder)).toContain('tsconfig.json must include instaface.queries.d.ts');
  for (const [name, text] of Object.entries(files)) expect(read(name)).toBe(text);
  const { dependencies, devDependencies } = JSON.parse(read('package.json'));
  expect(dependencies).toEqual(manifest.dependencies);
  expect(devDependencies).toEqual({ '@types/node': '22', 'gql.tada': expect.any(String) });
});

test.each(['{', '[]', 'null'])('nothing is written beside the package.json %s', (text) => {
  const { folder } = folderWith({ 'package.json': text });
  expect(() => initCommand(folder)).toThrow('not a JSON object');
  expect(readdirSync(folder)).toEqual(['package.json']);
});

test('git and the image leave out backups and archives, in any folder', () => {
  const { folder, read } = folderWith({});
  expect(initCommand(folder)).not.toContain('archives');
  const data = ['monday.db', 'backups/monday.db.gz', 'copy/graph.db-wal', 'archive/3f2a/000000000000001-1-n1.commits'];
  const files = [...data, 'instaface.graphql', 'archive/page.db.ts'];
  const git = (...words: string[]) => execFileSync('git', words, { cwd: folder, encoding: 'utf8', stdio: 'pipe' });
  git('init');
  expect(
    git('check-ignore', ...files)
      .trim()
      .split('\n'),
  ).toEqual(data);
  const patterns = read('.dockerignore').split('\n');
  expect(files.filter((file) => patterns.some((pattern) => matchesGlob(file, pattern)))).toEqual(data);
});
