// Goal: docs/tutorial.md ends with its page at `/` in the containers of `init`, and an open page survives a deployment. Method: write all its files
// beside the packed file, run its last step with other ports, and use the page in Chromium while the nodes are replaced.
import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { root } from '#tests/manual/examples.ts';
import { edits, pinned, submit } from '#tests/manual/tutorial-app.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { environmentOutsideNpm, sharedPackage } from '#tests/support/installed-package.ts';
import { dockerMissing } from '#tests/support/services/docker-engine.ts';
import { ensureNginxImage } from '#tests/support/services/nginx.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { findChromium, launch, openPage, type ChromiumService } from './chromium.ts';

const testMsMax = 1_500_000;
const block = (only: Parameters<typeof codeBlocks>[1]): string =>
  codeBlocks(join(root, 'docs/tutorial.md'), only)[0]?.text.trim() ?? expect.unreachable('there is no such block');

const reason = await dockerMissing();
const services = reason === null ? findChromium() : ({ kind: 'none', reason } as const);

describeWithService('the app of the tutorial in containers', services, (chromium: ChromiumService) => {
  test('has its page at /, which survives a deployment', { timeout: testMsMax }, async () => {
    const { nodes, run, site } = await writeApp();
    await ensureNginxImage(/nginx:\S+/.exec(await run('docker compose config --images'))?.[0] ?? '');
    await run(
      `sed -i 's|^ENV INSTAFACE_PAGES=.*|${block({ chapter: '11. Deploy it', language: 'text' })}|' Dockerfile`,
    );
    await run(block({ chapter: '11. Deploy it', language: 'sh' }));
    const browser = await launch(chromium);
    onTestFinished(() => browser.close());
    const { page } = await openPage(browser);
    await page.goto(site);
    await submit(page, 'Sign up', { handle: 'ada', password: 'a long enough phrase' });

    const scripts = new Set([await scriptAt(site)]);
    await run("sed -i 's/Hello,/Welcome,/' web/main.tsx && docker compose build");
    for (const [nth, node] of nodes.entries()) {
      await run(`docker compose up --detach --no-deps --wait n${nth + 1}`);
      expect(scripts.add(await scriptAt(node)).size).toBe(2);
      // The proxy takes the nodes in turn.
      for (const script of scripts)
        for (let turn = 0; turn < 6; turn++) expect((await fetch(site + script, { method: 'HEAD' })).status).toBe(200);
      await submit(page, 'Post', { text: `Post ${nth}` });
      await page.getByText(`ada: Post ${nth}`).waitFor();
    }
    expect((await fetch(`${site}/assets/gone.js`)).status).toBe(404);

    await page.goto(`${site}/_/`);
    await page.getByRole('button', { name: 'Use a token' }).click();
    await page.getByLabel('Token', { exact: true }).fill((await run('cut -d " " -f 2 secrets/tokens')).trim());
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('link', { name: 'Playground' }).first().waitFor();
    await page.goto(`${site}/a/deep/link`);
    await page.getByText('Welcome, ada').waitFor();
  });
});

async function scriptAt(url: string): Promise<string> {
  const page = await (await fetch(url)).text();
  return /\/assets\/[\w-]+\.js/.exec(page)?.[0] ?? expect.unreachable(page);
}

async function writeApp() {
  const name = `instaface-tutorial-${process.pid}`;
  const folder = join(testFolder(), name);
  mkdirSync(folder);
  copyFileSync((await sharedPackage()).file, join(folder, 'instaface-0.tgz'));
  const [proxyPort, ...ports] = await freePorts(4);
  const env = {
    ...environmentOutsideNpm,
    ...Object.fromEntries(ports.map((port, nth) => [`N${nth + 1}_PORT`, String(port)])),
    PROXY_PORT: String(proxyPort),
    SUBNET: `10.215.${process.pid % 256}`,
  };
  const run = async (commands: string): Promise<string> => {
    const running = promisify(execFile)('bash', ['--norc', '-ec', commands], { cwd: folder, env });
    // A build prints its errors to the standard output.
    const { stdout } = await running.catch((error: Error & { readonly stdout?: string }) => {
      throw new Error(`${error.message}${error.stdout}`);
    });
    return stdout;
  };
  onTestFinished(async () => {
    await run(`set +e; docker compose down --volumes --timeout 0; docker image rm ${name}-node; true`);
  }, testMsMax);
  await run(block({ chapter: '1. Create the app' }).replaceAll(/ \S+@\d+/g, (major) => pinned[major] ?? major));
  for (const { appends, file, text } of edits) writeFileSync(join(folder, file), text, { flag: appends ? 'a' : 'w' });
  return { run, site: `http://127.0.0.1:${proxyPort}`, nodes: ports.map((port) => `http://127.0.0.1:${port}`) };
}
