// Goal: a server and an image get the versions that an app has locked. Method: a script in place of ssh keeps the release, and a shell runs
// the steps of the Dockerfile that install.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { environmentOutsideNpm, installPackage, npm, sharedPackage } from '#tests/support/installed-package.ts';

const managers = [
  { tool: 'pnpm@latest', name: 'pnpm', init: 'pnpm init', install: 'pnpm install --no-frozen-lockfile' },
  { tool: '@yarnpkg/cli-dist@4', name: 'yarn', init: 'echo {} > package.json; touch yarn.lock', install: 'yarn' },
  { tool: 'yarn@1', name: 'yarn', init: 'yarn init -y', install: 'yarn' },
];

describeOn('Linux', 'an app with husky', () => {
  test.for(managers)(
    'is deployed by the lock file of $tool',
    { timeout: 900_000 },
    async ({ tool, name, init, install }) => {
      const [tools, app, release, image] = [testFolder(), testFolder(), testFolder(), join(testFolder(), 'app')];
      installPackage(tools, tool);
      const bin = join(tools, 'node_modules', '.bin');
      writeFileSync(join(bin, 'ssh'), `#!/bin/sh\ntar -x -C '${release}'\n`, { mode: 0o755 });
      copyFileSync((await sharedPackage()).file, join(app, 'instaface.tgz'));
      const registry = npm(tools, 'config', 'get', 'registry').trim();
      const env = {
        ...environmentOutsideNpm,
        PATH: bin + delimiter + process.env['PATH'],
        YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
        // Yarn 1 caches a packed file by its name, and would install that of an earlier run.
        YARN_CACHE_FOLDER: join(tools, 'cache'),
        YARN_REGISTRY: registry,
        YARN_NPM_REGISTRY_SERVER: registry,
      };
      const run = (cwd: string, script: string): string =>
        execFileSync('bash', ['-ec', script], { cwd, env, encoding: 'utf8', stdio: 'pipe' });
      expect(run(app, `${init}; ${name} add -E ./instaface.tgz ms@2.1.1; ${name} instaface init`)).toContain(
        `Next: \`${name} install\``,
      );
      // The range allows a newer version than the locked one.
      run(
        app,
        `${install}
      sed -i 's/"ms": "/&^/; s/"scripts": {/& "prepare": "husky", "postinstall": "husky",/' package.json
      sed -i -E 's/^( *specifier: |"?ms@(npm:)?| *ms: "npm:)2.1.1/\\1^2.1.1/' *lock*
      ${name} instaface deploy root@app.example.org`,
      );
      const dockerfile = readFileSync(join(app, 'Dockerfile'), 'utf8').replaceAll('\\\n', '');
      const copied = /^COPY (package.*) \.\/$/m.exec(dockerfile)?.[1];
      const steps = dockerfile.match(/(?<=^RUN )(npm .*|echo .*|sh \S+ production)/gm) ?? [];
      mkdirSync(image);
      run(app, `shopt -s nullglob; cp ${copied} '${image}'`);
      run(image, steps.join('\n'));
      for (const [folder, node] of [
        [release, 'node_modules/.bin/node'],
        [image, 'node'],
      ] as const) {
        expect(run(folder, `${node} -p 'require("ms/package.json").version'`)).toBe('2.1.1\n');
        const check = `node_modules/instaface/dist/instaface.js check --schema '${release}/instaface.graphql'`;
        expect(run(folder, `${node} ${check}`)).toContain('can be used');
      }
    },
  );
});
