// The first two tests have the examples of Docker's manual. The others were compared with what the client of Docker 28 sends.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { sentFiles } from './sent-files.ts';

function appWith(ignored: string | Buffer, files: readonly string[]): string {
  const folder = testFolder();
  for (const file of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), '');
  }
  writeFileSync(join(folder, '.dockerignore'), ignored);
  return folder;
}

function expectSent(ignored: string | Buffer, { sent, left, needed = '' }: Record<string, string>): void {
  const files = `${sent} ${left}`.trim().split(' ');
  const found = sentFiles(appWith(ignored, files), needed.split(' ').filter(Boolean));
  expect(files.filter((file) => found.includes(file)).join(' ')).toBe(sent);
  // Each folder comes before its content.
  for (const [nth, path] of found.entries()) expect(['.', ...found.slice(0, nth)]).toContain(dirname(path));
}

test('patterns begin at the top, and a star stops at a slash', () => {
  const [sent, left] = ['temp a/b/c/temp', 'tempa a/temporary.txt a/temp/x a/b/temporary.txt x.go a/b/x.go'];
  expectSent('# comment\n*/temp*\n*/*/temp*\ntemp?\n**/*.go', { sent, left });
  for (const pattern of ['/foo/bar/', '/foo/bar', 'foo/bar/', ' ./foo/x/../bar '])
    expectSent(pattern, { sent: 'a/foo/bar', left: 'foo/bar/x' });
});

test('the last line that matches decides', () => {
  expectSent('*.md\n!README*.md\nREADME-secret.md', { sent: 'README.md mails/a.md', left: 'a.md README-secret.md' });
  expectSent('*.md\nREADME-secret.md\n!README*.md', { sent: 'README.md README-secret.md', left: 'a.md' });
});

test.each([
  ['secrets\n!secrets/keys/apple.p8', 'secrets/keys/apple.p8', 'secrets/development.env secrets/keys/ca.key'],
  ['*\n!src\nsrc/**/*.test.ts', 'src/a/b.ts', 'notes src/a/b.test.ts'],
  ['build', 'Build/a src/build', 'build/a'],
  ['app/(admin)\n**/+page.ts\n{a}\na^b', 'app/admin/a page.ts', 'app/(admin)/a routes/+page.ts {a} a^b'],
  ['**.log\n[a-c]?', 'log da', 'x.log a/b/x.log ba'],
  ['\uFEFFa\r\nb\r\n', 'c', 'a b'],
])('%j', (ignored, sent, left) => expectSent(ignored, { sent, left }));

test('a file in UTF-16 hides what it names', () => {
  expectSent(Buffer.from('\uFEFFsecrets\r\n', 'utf16le'), { sent: 'a', left: 'secrets/a' });
});

test('needed paths are sent although they are ignored, and packages never', () => {
  const [sent, left] = ['web/dist/a/b.js small-server/a', 'web/a small-server/a.db node_modules/a/README.md'];
  expectSent('web\n**/*.db', { sent, left, needed: 'web/dist small-server' });
});

describeOn('Unix', 'links', () => {
  test('a link is sent, and not what it leads to', () => {
    const folder = appWith('secrets', ['secrets/a']);
    symlinkSync('secrets', join(folder, 'link'));
    expect(sentFiles(folder, [])).toEqual(['.dockerignore', 'link']);
  });
});

test('a missing file and an invalid pattern are refused', () => {
  expect(() => sentFiles(testFolder(), [])).toThrow('There is no .dockerignore');
  expect(() => sentFiles(appWith('a\n[b', []), [])).toThrow('line 2');
});
