// An app made of the examples of a guide: it is checked, compiled and built with the package, and one node serves its pages.
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page as Tab } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { findChromium, launch, openPage } from '#tests/e2e/chromium.ts';
import { environmentOutsideNpm, installPackage, sharedPackage } from '#tests/support/installed-package.ts';
import { read } from './examples.ts';
import { edits } from './tutorial-app.ts';

type Texts = Readonly<Record<string, string>>;

const pagePackages = ['react', 'react-dom', 'vite', '@types/react', '@types/react-dom', '@simplewebauthn/browser'];

/** Returns the folder of the app. It has the tutorial's HTML page, client and form, unless `files` replace them. */
export async function buildGuideApp(files: Texts): Promise<string> {
  const folder = testFolder();
  mkdirSync(join(folder, 'web'));
  const manifest = JSON.parse(read('package.json'));
  const versions = { ...manifest.dependencies, ...manifest.devDependencies };
  const devDependencies = {
    ...JSON.parse(read('docs/starter-app/package-additions.json')).devDependencies,
    ...Object.fromEntries(pagePackages.map((name) => [name, versions[name]])),
  };
  const ofTutorial = edits.filter(({ file }) => /^web\/(index|graph|form)\./.test(file));
  const all: Texts = {
    'package.json': JSON.stringify({ private: true, type: 'module', devDependencies }),
    'tsconfig.json': read('docs/starter-app/tsconfig.json'),
    ...Object.fromEntries(ofTutorial.map(({ file, text }) => [file, text])),
    ...files,
  };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  installPackage(folder, (await sharedPackage()).file);

  // With the NODE_ENV of the tests, Vite would build the page of development, which connects to a fixed port.
  const env = { ...environmentOutsideNpm, NODE_ENV: 'production' };
  const run = (command: string): Promise<string> =>
    promisify(execFile)('npx', command.split(' '), { cwd: folder, env }).then(
      ({ stdout }) => stdout,
      ({ stdout, stderr }) => expect.fail(`${command}:\n${stdout}${stderr}`),
    );
  expect(JSON.parse(await run('instaface check --json')).warnings).toEqual([]);
  await run('instaface types --queries');
  await run('tsc');
  await run('vite build web');
  return folder;
}

/** Starts the node and a browser for the current test. Each tab of `onNewDevice` has a storage of its own. */
export async function serveGuideApp(folder: string, settings: Texts = {}) {
  const [schema, pages] = [join(folder, 'instaface.graphql'), join(folder, 'web', 'dist')];
  const options = { schema, pages, port: 0, memory: true, env: settings };
  const graph = await startPatiently(options);
  onTestFinished(() => graph.stop());
  const chromium = findChromium();
  if (chromium.kind === 'none') throw new Error(chromium.reason);
  const browser = await launch(chromium);
  onTestFinished(() => browser.close());
  const { origin } = new URL(graph.url ?? '');
  const onNewDevice = async (url = '/'): Promise<Tab> => {
    const { page } = await openPage(browser, { viewport: { width: 800, height: 300 } });
    await page.goto(new URL(url, origin).href);
    return page;
  };
  return { graph, origin, onNewDevice };
}
