// Gives an app the types of its queries, as `init` and `npm install` do.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { installPackage } from '#tests/support/installed-package.ts';
import { root } from './examples.ts';

let installedIn: string | undefined;

/** Copies gql.tada into the packages of an app. It is installed once for each test file. */
export function addQueryLibrary(folder: string): void {
  if (installedIn === undefined) {
    const { devDependencies } = JSON.parse(readFileSync(join(root, 'docs/starter-app/package-additions.json'), 'utf8'));
    installedIn = testFolder();
    installPackage(installedIn, `gql.tada@${devDependencies['gql.tada']}`);
  }
  for (const name of ['gql.tada', '@0no-co/graphql.web', 'graphql'])
    cpSync(join(installedIn, 'node_modules', name), join(folder, 'node_modules', name), { recursive: true });
}
