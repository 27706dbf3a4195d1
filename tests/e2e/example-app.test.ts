// Goal: whoever copies the example app has a page that works. Method: install the packed package in a copy, run the app's own tests, which also
// check its types, then do what its README says, as two neighbours in a real browser.
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '#tests/support/free-ports.ts';
import { environmentOutsideNpm, installPackage, packProject } from '#tests/support/installed-package.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { findChromium, launch, openPage, type ChromiumService } from './chromium.ts';

const root = resolve(import.meta.dirname, '../..');
const boundMs = 900_000;
/** On a machine that is busy with other tests. */
const startMsMax = 60_000;
const { CI: _, ...env } = environmentOutsideNpm;

describeWithService('a copy of the example app', findChromium(), (chromium: ChromiumService) => {
  const folder = mkdtempSync(join(tmpdir(), 'instaface-example-'));
  const app = join(folder, 'tool-library');

  beforeAll(() => {
    const from = join(root, 'docs', 'example-app');
    // In a checkout, people may have started the app where it is.
    const own = new Set(['node_modules', '.instaface', 'generated'].map((name) => join(from, name)));
    cpSync(from, app, { recursive: true, filter: (path) => !own.has(path) });
    installPackage(app, packProject(root, folder));
  }, boundMs);

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('passes its tests', { timeout: boundMs }, () => {
    const printed = execFileSync('npm', ['test'], { cwd: app, env, encoding: 'utf8' });
    expect(printed).toMatch(/^ℹ pass [1-9]/m);
    expect(printed).toMatch(/^ℹ fail 0$/m);
    // `npm test` has checked the types as Node finds them; bundlers look for them in another way.
    const asBundler = ['tsc', '--module', 'esnext', '--moduleResolution', 'bundler'];
    execFileSync('npx', asBundler, { cwd: app, env, stdio: 'pipe' });
  });

  test(
    'lends tools to neighbours, sorts them by rating, and takes a changed function',
    { timeout: boundMs },
    async () => {
      const [node = 0, , , peer = 0, , , site = 0] = await freePorts(7);
      const address = `http://127.0.0.1:${node}`;
      edit('page.tsx', 'http://127.0.0.1:4000', address);
      const origin = `http://localhost:${site}`;
      const ports = ['--port', String(node), '--peer-port', String(peer)];
      const graph = run('run', 'graph', '--', ...ports, '--allowed-origins', origin);
      await graph.says('ready');
      execFileSync('npx', ['instaface', 'seed', 'seed.json', '--url', address], { cwd: app, env, stdio: 'pipe' });
      await run('start', '--', '--port', String(site)).says(origin);

      const browser = await launch(chromium);
      onTestFinished(() => browser.close());
      const open = async () => {
        const watched = await openPage(browser);
        await watched.page.goto(origin);
        await watched.page.getByText('Circular saw').waitFor();
        return watched;
      };
      const [ada, bob] = [await open(), await open()];
      const drill = bob.page.getByRole('listitem').filter({ hasText: 'Drill' });
      await bob.page.getByLabel('You are').selectOption('Bob');
      await drill.getByRole('button', { name: 'Borrow' }).click();
      await ada.page.getByText(/With Bob until .* 555 0102/).waitFor();
      await ada.page.getByRole('button', { name: 'Give back' }).click();
      await drill.getByRole('button', { name: 'Borrow' }).waitFor();

      await ada.page.getByLabel('Order').selectOption('Best first');
      const best = ada.page.getByRole('listitem').first();
      await best.getByText('★ 5.0 (1)').waitFor();
      await drill.getByLabel('Rate Drill').selectOption('1');
      await drill.getByText('★ 3.0 (2)').waitFor();
      await drill.getByLabel('Rate Drill').selectOption('1');
      await best.getByText('Lawn mower').waitFor();

      edit('instaface.functions.ts', 'const tool = graph.tool(id);', "throw new Error('closed on Sundays');");
      await graph.says('All nodes use instaface.functions.ts');
      await drill.getByRole('button', { name: 'Borrow' }).click();
      await bob.page.getByRole('alert').getByText('closed on Sundays').waitFor();
      expect([...ada.troubles, ...bob.troubles].filter((trouble) => !trouble.includes('WebSocket'))).toEqual([]);
    },
  );

  function edit(name: string, from: string, to: string): void {
    const text = readFileSync(join(app, name), 'utf8');
    expect(text).toContain(from);
    writeFileSync(join(app, name), text.replace(from, to));
  }

  /** Runs `npm` in the app until the test ends. */
  function run(...words: readonly string[]) {
    const child = spawn('npm', words, { cwd: app, env, detached: true });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
    const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
    onTestFinished(async () => {
      // Like Ctrl-C in a terminal, for npm and the program that it runs. Without a pid, the signal would go to the group of this process.
      if (child.pid !== undefined && !hasEnded()) process.kill(-child.pid, 'SIGINT');
      await waitFor(`the end of npm ${words.join(' ')}: ${output}`, hasEnded, startMsMax);
    });
    return { says: (text: string) => waitFor(`"${text}" in ${output}`, () => output.includes(text), startMsMax) };
  }
});
