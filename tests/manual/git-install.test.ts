// Goal: the package can be installed from a git URL, as README.md says. Method: npm installs the last commit of this clone in an empty folder.
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { installPackage } from '#tests/support/installed-package.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { root } from './examples.ts';
import { newMachine } from './machine.ts';
import { namespaces, testMsMax } from './page.ts';
import { servesPages } from './serves-pages.ts';

describeWithService('the package', namespaces, () => {
  test('is installed from a git URL', { timeout: testMsMax }, async () => {
    const machine = await newMachine({ installed: false });
    installPackage(machine.folder, `git+${pathToFileURL(root).href}`);
    machine.write('instaface.graphql', 'type Note @entity { text: String }');
    machine.write('instaface.functions.ts', 'export const Note = () => {};');
    // Accounts and functions each add a schema file of the package.
    await machine.up('npx instaface up --nodes 1 --accounts --no-demo --no-bot');
    await servesPages(machine);
    expect(await machine.data('{ notes { totalCount } }')).toEqual({ notes: { totalCount: 0 } });
  });
});
