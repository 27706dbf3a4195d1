// Goal: the package manager of an app installs its release. Method: scripts in place of the managers note what they are asked.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { packRelease } from './release.ts';

async function packed(files: Readonly<Record<string, string>>) {
  const [tools, folder, scratch] = [testFolder(), testFolder(), testFolder()];
  const script = 'mkdir -p node_modules/instaface node_modules/.bin/node; echo "${0##*/} $*" > last-call';
  for (const name of ['npm', 'pnpm', 'npx']) writeFileSync(join(tools, name), `#!/bin/sh\n${script}`, { mode: 0o755 });
  vi.stubEnv('PATH', tools + delimiter + process.env['PATH']);
  onTestFinished(() => void vi.unstubAllEnvs());
  cpSync(join(programFolder, 'docs/starter-app/small-server'), join(folder, 'small-server'), { recursive: true });
  mkdirSync(join(folder, 'secrets'));
  for (const name of ['app.env', 'cluster-secret', 'tokens']) writeFileSync(join(folder, 'secrets', name), '');
  for (const [name, text] of Object.entries({ '.dockerignore': '*', 'package.json': '{}', ...files }))
    writeFileSync(join(folder, name), text);
  await packRelease({ folder, scratch, signal: new AbortController().signal });
  return (name: string) => readFileSync(join(scratch, 'app', name), 'utf8');
}

describeOn('Unix', 'a release', () => {
  test.each([
    ['package-lock.json', '{}', 'npm install'],
    ['pnpm-lock.yaml', 'lockfileVersion: 9', 'pnpm install'],
    ['yarn.lock', '__metadata:', 'npx .* yarn workspaces focus'],
  ])('with %s (%s) is made by `%s`', async (file, text, call) => {
    const read = await packed({ [file]: text });
    expect(read(file)).toBe(text);
    expect(read('last-call')).toMatch(new RegExp(`^${call} `));
  });

  test.each([
    ['husky', {}],
    ['husky install', {}],
    ['prisma generate', { postinstall: 'prisma generate' }],
  ])('keeps `%s` as an install script only if a server needs it', async (script, kept) => {
    const read = await packed({
      'package.json': JSON.stringify({ scripts: { prepare: script, postinstall: script } }),
    });
    expect(JSON.parse(read('package.json')).scripts).toEqual(kept);
  });
});
