// Goal: the tutorial works as written, with npm and with pnpm. Method: follow it in an empty folder, from the packed file, as two people in a
// real browser. With pnpm, all files are written before the cluster starts, which saves four rolling restarts.
import { execFile } from 'node:child_process';
import { copyFileSync, renameSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Page as Tab } from 'playwright-core';
import { expect, test } from 'vitest';
import { openPage } from '#tests/e2e/chromium.ts';
import { environmentOutsideNpm, installPackage, sharedPackage } from '#tests/support/installed-package.ts';
import { waitFor } from '#tests/support/wait.ts';
import { browserOn } from './copied-app.ts';
import { newMachine, stepMsMax, systemPath, type Machine, type Terminal } from './machine.ts';
import { describePage, type Page } from './page.ts';
import { edits, pinned, submit, tutorial } from './tutorial-app.ts';
import { isTierOfCi } from '#tests/support/tiers.ts';

const patiently = { timeout: stepMsMax };

/** A text that the tutorial tells the reader to look for, or to type. */
function quoted(text: string): string {
  expect(tutorial.replaceAll('\n', ' ')).toContain(`\`${text}\``);
  return text;
}

class Reader {
  readonly #page: Page;
  readonly #machine: Machine;
  readonly #runner: Readonly<Record<string, string>>;
  readonly #editsLeft = [...edits];

  constructor(page: Page, machine: Machine, runner: 'npx' | 'pnpm') {
    this.#page = page;
    this.#machine = machine;
    this.#runner = { npx: runner };
  }

  /** Runs outside of the machine's network, which has no registry. */
  async createApp(part: string, PATH: string): Promise<void> {
    const { file } = await sharedPackage();
    const { folder, env } = this.#machine;
    copyFileSync(file, join(folder, basename(file)));
    env['PATH'] = PATH;
    const { stdout } = await promisify(execFile)('bash', ['--norc', '-ec', this.#page.take(part, pinned)], {
      cwd: folder,
      // In CI, pnpm refuses to change its lock file.
      env: { ...environmentOutsideNpm, ...env, CI: 'false' },
    });
    expect(stdout).toContain(quoted('a note has a text, and only its author reads it'));
  }

  /** Makes the next edits, up to and including the one that contains `part`. */
  editThrough(part: string): void {
    const count = this.#editsLeft.findIndex(({ text }) => text.includes(part)) + 1;
    expect(count, part).toBeGreaterThan(0);
    for (const { appends, file, text } of this.#editsLeft.splice(0, count)) {
      // Renamed into place, so that Vite sees one change and reloads the page once.
      this.#machine.write('edited', (appends ? this.#machine.read(file) : '') + this.#page.take(text.trim()));
      renameSync(join(this.#machine.folder, 'edited'), join(this.#machine.folder, file));
    }
  }

  async changeBackend(cluster: Terminal, part: string, outcome = 'All nodes use'): Promise<void> {
    cluster.stdout = cluster.stderr = '';
    this.editThrough(part);
    await cluster.prints(quoted(outcome));
  }

  async checkTypes(): Promise<void> {
    await this.#machine.run('node_modules/.bin/tsc');
  }

  async runTests(): Promise<void> {
    const checked = await this.#machine.run('node_modules/.bin/instaface check --json');
    expect(JSON.parse(checked).warnings).toEqual([]);
    this.editThrough('const Greet');
    expect(await this.#machine.run(this.#page.take('npx tsc', this.#runner))).toContain(quoted('pass 2'));
  }

  /** The mistakes are in copies of the files, which the page does not load. */
  async makeTypeErrors(): Promise<void> {
    const machine = this.#machine;
    machine.write('web/field.tsx', machine.read('web/home.tsx').replace('id text', 'id txet'));
    machine.write('web/variable.tsx', machine.read('web/posts.tsx').replace('{ text, author: me }', '{ text }'));
    machine.write('variable.mts', machine.read('posts.test.mts').replace('author: ada.id', 'author: 7'));
    machine.write(
      'scalar.mts',
      `import { graphql, type ResultOf } from 'gql.tada';
      const Time = graphql('{ me { createdAt } }');
      export const wrong: ResultOf<typeof Time> = { me: { createdAt: new Date() } };`,
    );
    const errors = await machine.run('! npx tsc');
    expect(errors.match(/^\S+(?=\(\d)/gm)).toEqual(['scalar.mts', 'variable.mts', 'web/field.tsx', 'web/variable.tsx']);
  }

  async becomeOperator(ada: Tab): Promise<void> {
    await this.#machine.run(this.#page.take('--operator'));
    await enter(ada, 'Sign in', 'ada');
  }

  async startCluster(): Promise<Terminal> {
    const cluster = await this.#machine.up(this.#page.take('instaface up', this.#runner));
    await cluster.prints('npx instaface account NAME --operator --data .instaface');
    // A node would also run without this optional package, so nothing else shows that it has found it.
    const loaded = await this.#machine.run('cat /proc/$(cat .instaface/n1/node.pid)/maps');
    expect(loaded).toMatch(/\/msgpackr-extract-linux-\w+\/.*\.node$/m);
    return cluster;
  }

  async openTabs(): Promise<{ ada: Tab; bob: Tab }> {
    await this.#machine.start(this.#page.take('vite web', this.#runner)).prints('localhost:5173');
    const { page: ada } = await openPage(await browserOn(this.#machine));
    const tabs = { ada, bob: await ada.context().newPage() };
    for (const [handle, tab] of Object.entries(tabs)) {
      await tab.goto('http://localhost:5173/');
      await enter(tab, 'Sign up', handle);
    }
    return tabs;
  }

  /** Ada has one post, and Bob follows her. */
  async killLeader(cluster: Terminal, ada: Tab, bob: Tab): Promise<void> {
    const before = await this.#leader();
    await this.#machine.run(this.#page.take('kill -9', { n1: before.name }));
    await submit(ada, 'Post', { text: 'Still here' });
    for (const tab of [ada, bob]) await showsPosts(tab, ['ada: Still here', 'ada: First']);
    await cluster.prints(`${before.name} ${quoted('was ended by SIGKILL')}`);
    await expect.poll(async () => (await this.#leader()).term, patiently).toBeGreaterThan(before.term);
  }

  async #leader(): Promise<{ name: string; term: number }> {
    const status = this.#page.take('npx instaface status', this.#runner);
    const find = async () => /(n\d) leads in term (\d+)/.exec(await this.#machine.run(status));
    const [, name = '', term] = await waitFor('a leader', find, stepMsMax);
    return { name, term: Number(term) };
  }
}

async function enter(tab: Tab, button: string, handle: string): Promise<void> {
  await submit(tab, button, { handle, password: quoted('a long enough phrase') });
  await tab.getByText(quoted(`Hello, ${handle}`)).waitFor();
}

async function showsPosts(tab: Tab, posts: readonly string[]): Promise<void> {
  await expect
    .poll(() => tab.getByRole('form', { name: 'Delete' }).locator('span').allTextContents(), patiently)
    .toEqual(posts);
}

async function cannotDelete(bob: Tab): Promise<void> {
  await submit(bob, 'Delete');
  await bob.getByText(quoted('you may not delete Post')).waitFor();
  await showsPosts(bob, ['ada: First']);
}

async function followAda(bob: Tab): Promise<void> {
  await submit(bob, 'Follow', { handle: 'eve' });
  await bob.getByText(quoted('nobody is called eve')).waitFor();
  await showsPosts(bob, []);
  await submit(bob, 'Follow', { handle: 'ada' });
  await showsPosts(bob, ['ada: First']);
}

describePage('docs/tutorial.md', (page) => {
  test('shows with npm what each step promises', async () => {
    page.notRun('every test of the manual uses its result', 'npm pack');
    for (const part of ['ENV INSTAFACE_PAGES', 'docker compose up'])
      page.runBy('tests/e2e/deployed-tutorial.test.ts', part);
    const reader = new Reader(page, await newMachine({ installed: false }), 'npx');
    await reader.createApp('npm init -y', systemPath);
    reader.editThrough('People here');
    await reader.checkTypes();
    const cluster = await reader.startCluster();
    const { ada, bob } = await reader.openTabs();
    await ada.getByText(quoted('People here: 2')).waitFor();
    await submit(bob, 'Sign out');
    await enter(bob, 'Sign in', 'bob');

    await reader.changeBackend(cluster, 'type Post @entity');
    reader.editThrough('const AllPosts');
    await reader.checkTypes();
    await submit(ada, 'Post', { text: 'Too early' });
    await ada.getByText(quoted('you may not create')).waitFor();

    await reader.changeBackend(cluster, 'extend type Post @access');
    for (const text of ['First', 'Second']) await submit(ada, 'Post', { text });
    await showsPosts(bob, ['ada: Second', 'ada: First']);
    await submit(ada, 'Delete');
    for (const tab of [ada, bob]) await showsPosts(tab, ['ada: First']);
    await cannotDelete(bob);

    await reader.changeBackend(cluster, 'extend type Mutation', 'nodes cannot use it');
    await reader.changeBackend(cluster, 'export const follow');
    await reader.changeBackend(cluster, '@through');
    reader.editThrough('const Feed');
    await ada.getByRole('form', { name: 'Follow' }).waitFor();
    await followAda(bob);
    await reader.runTests();
    await reader.makeTypeErrors();
    await reader.becomeOperator(ada);
    await reader.killLeader(cluster, ada, bob);
  });

  if (isTierOfCi) return page.notRun('the full run follows the tutorial with pnpm too', 'pnpm init');

  test('ends with the same app with pnpm', async () => {
    const tools = join(dirname((await sharedPackage()).file), 'pnpm');
    // `pnpm init` pins the latest release, so any other would download that one and run it in its place.
    installPackage(tools, 'pnpm@latest');
    const reader = new Reader(page, await newMachine({ installed: false }), 'pnpm');
    await reader.createApp('pnpm init', join(tools, 'node_modules', '.bin') + delimiter + systemPath);
    reader.editThrough('const Feed');
    const cluster = await reader.startCluster();
    const { ada, bob } = await reader.openTabs();
    await submit(ada, 'Post', { text: 'First' });
    await followAda(bob);
    await cannotDelete(bob);
    await reader.runTests();
    await reader.killLeader(cluster, ada, bob);
  });
});
