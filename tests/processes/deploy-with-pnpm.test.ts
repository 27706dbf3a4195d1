// Goal: a server gets the versions that an app of pnpm has locked, and a Node. Method: a script in place of ssh keeps the release.
import { execFileSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { environmentOutsideNpm, installPackage, sharedPackage } from '#tests/support/installed-package.ts';

describeOn('Linux', 'an app of pnpm', () => {
  test('is deployed by its lock file, without the script of its Git hooks', { timeout: 900_000 }, async () => {
    const [tools, app, release] = [testFolder(), testFolder(), testFolder()];
    installPackage(tools, 'pnpm@latest');
    const bin = join(tools, 'node_modules', '.bin');
    writeFileSync(join(bin, 'ssh'), `#!/bin/sh\ntar -x -C '${release}'\n`, { mode: 0o755 });
    copyFileSync((await sharedPackage()).file, join(app, 'instaface.tgz'));
    const env = { ...environmentOutsideNpm, PATH: bin + delimiter + process.env['PATH'] };
    const run = (cwd: string, script: string): string =>
      execFileSync('bash', ['-ec', script], { cwd, env, encoding: 'utf8', stdio: 'pipe' });
    expect(run(app, 'pnpm init && pnpm add --save-exact ./instaface.tgz ms@2.1.1 && pnpm instaface init')).toContain(
      'Next: `pnpm install`',
    );
    // The range allows a newer version than the locked one.
    run(
      app,
      `pnpm install --no-frozen-lockfile
      sed -i 's/"ms": "/&^/; s/"scripts": {/& "prepare": "husky",/' package.json
      sed -i 's/specifier: 2.1.1/specifier: ^2.1.1/' pnpm-lock.yaml
      node_modules/.bin/instaface deploy root@app.example.org`,
    );
    expect(run(release, `node_modules/.bin/node -p 'require("ms/package.json").version'`)).toBe('2.1.1\n');
    expect(run(release, 'node_modules/.bin/node node_modules/instaface/dist/instaface.js check')).toContain(
      'can be used',
    );
  });
});
