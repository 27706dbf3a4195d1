// Goal: an app works under Yarn's Plug'n'Play, which has no `node_modules`. Method: `init`, its test and a node, from the packed file.
import { execFile } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import sharp from 'sharp';
import { expect, test } from 'vitest';
import { environmentOutsideNpm, installPackage, sharedPackage } from '#tests/support/installed-package.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { newMachine } from './machine.ts';
import { namespaces, testMsMax } from './page.ts';
import { servesPages } from './serves-pages.ts';

describeWithService('the package', namespaces, () => {
  test('works with Yarn 4', { timeout: testMsMax }, async () => {
    const { file } = await sharedPackage();
    const tools = join(dirname(file), 'yarn');
    installPackage(tools, '@yarnpkg/cli-dist@4.19.0');
    const machine = await newMachine({ installed: false });
    const { folder, env } = machine;
    copyFileSync(file, join(folder, 'instaface.tgz'));
    machine.write('package.json', '{}');
    machine.write('yarn.lock', '');
    env['PATH'] = join(tools, 'node_modules', '.bin') + delimiter + env['PATH'];
    env['YARN_ENABLE_TELEMETRY'] = '0';
    // The machine's network has no registry.
    const install = (command: string) =>
      promisify(execFile)('bash', ['--norc', '-ec', `YARN_NPM_REGISTRY_SERVER=$(npm config get registry) ${command}`], {
        cwd: folder,
        env: { ...environmentOutsideNpm, ...env },
      });
    await install('yarn add ./instaface.tgz');

    expect(await machine.run('yarn instaface init')).not.toContain('Attention');
    await install('yarn install --no-immutable');
    await machine.run('yarn typecheck');
    expect(await machine.run('yarn test')).toMatch(/ pass [1-9]/);

    // Async functions and the decoder of pictures run in processes of their own.
    machine.write('instaface.graphql', 'extend type Query { greeting: String @async @visitors }');
    machine.write('instaface.functions.mts', "export const greeting = async () => 'hello';");
    await machine.up('yarn instaface up --nodes 1 --no-demo --no-bot');
    await servesPages(machine);
    expect(await machine.data('{ greeting }')).toEqual({ greeting: 'hello' });
    await sharp({ create: { width: 9, height: 9, channels: 3, background: 'teal' } }).toFile(join(folder, 'a.png'));
    const upload = "curl -s 'http://127.0.0.1:4000/pictures?private' --data-binary @a.png -H 'content-type: image/png'";
    expect(await machine.run(upload)).toContain('"picture":');
  });
});
