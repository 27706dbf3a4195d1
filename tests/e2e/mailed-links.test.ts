// Goal: each mailed link works on another device, and brings its reader to the app, signed in. Method: a browser with a
// phone's screen, one node, and an app made of the components in docs/accounts.md.
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { build, preview } from 'vite';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { plainPageId } from '#schema/account-links.ts';
import { connect, sessionFields } from '#server/client/client.ts';
import { updateClient } from '#server/command-line/start/prepare-folder.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import { startSteadyCluster } from '../support/cluster/cluster-process.ts';
import { codeBlocks } from '../support/docs-blocks.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, launch, openPage, sidewaysOverflow, type ChromiumService } from './chromium.ts';
import { startBoundMs } from './served-client.ts';

const [email, password] = ['ada@example.org', 'correct horse battery'];
const signUpBob = `mutation { signUp(input: { handle: "bob", name: "Bob" }, password: "${password}", email: "bob@example.org") { name } }`;
const forgot = 'mutation { requestPasswordReset(name: "bob") }';
const main = `
  import { createRoot } from 'react-dom/client';
  import { useLive } from 'instaface/react';
  import { graph } from './graph.ts';
  import { MagicLink } from './sign-in.tsx';
  import { Welcome } from './welcome.tsx';
  function App() {
    const me = useLive(graph, '{ me { name } }').data?.me;
    return me ? <h1>Hello {me.name}</h1> : <MagicLink />;
  }
  window.graph = graph;
  createRoot(document.querySelector('main')).render(location.pathname === '/welcome' ? <Welcome /> : <App />);`;
/** Like Workbox, it answers every navigation with the app. */
const worker = `addEventListener('fetch', (event) => event.request.mode === 'navigate' && event.respondWith(fetch('/')));`;
const withoutReferrer = `Object.defineProperty(document, 'referrer', { value: '' })`;
/** A router that replaces an unknown fragment before the client is loaded. */
const earlyRouter = `if (!location.pathname.startsWith('/account-link/')) history.replaceState({}, '', '#/')`;

async function buildApp(root: string): Promise<void> {
  const manual = join(programFolder, 'docs/accounts.md');
  const files = {
    'index.html': '<!doctype html><main></main><script type="module" src="/main.tsx"></script>',
    'main.tsx': main,
    'graph.ts': `import { connect } from 'instaface/client'; export const graph = connect(window.node, { storage: sessionStorage });`,
    'form.tsx': codeBlocks(join(programFolder, 'docs/tutorial.md')).find(({ text }) => text.includes('function Form('))
      ?.text,
    'sign-in.tsx': codeBlocks(manual, { chapter: 'Magic link', language: 'tsx' })[0]?.text,
    'welcome.tsx': codeBlocks(manual, { chapter: 'The page that links lead to', language: 'tsx' })[0]?.text,
  };
  for (const [name, text = ''] of Object.entries(files)) writeFileSync(join(root, name), text);
  symlinkSync(join(programFolder, 'node_modules'), join(root, 'node_modules'));
  const alias = { instaface: join(programFolder, 'server/client') };
  await build({ root, configFile: false, logLevel: 'error', resolve: { alias } });
  writeFileSync(join(root, 'dist/classic.js'), worker);
  // An imported listener comes before that of the node.
  writeFileSync(join(root, 'dist/imported.js'), worker);
  writeFileSync(join(root, 'dist/module.js'), `import './imported.js';`);
}

async function send(page: Page, button: string, fields: Readonly<Record<string, string>> = {}): Promise<void> {
  for (const [label, text] of Object.entries(fields)) await page.getByLabel(label, { exact: true }).fill(text);
  await page.getByRole('button', { name: button }).waitFor();
  if (page.url().includes('/account-link/'))
    expect([await axeViolations(page), await sidewaysOverflow(page)]).toEqual([[], 0]);
  await page.getByRole('button', { name: button }).click();
}

describeWithService('mailed links', findChromium(), (chromium: ChromiumService) => {
  const timeout = startBoundMs;
  let browser: Browser;
  let root: string;
  /** The app at another origin than that of the node. */
  let app: string;
  beforeAll(async () => {
    updateClient();
    await buildApp((root = testFolder()));
    const server = await preview({ root, configFile: false, preview: { host: '127.0.0.1', port: 0 } });
    app = new URL(server.resolvedUrls?.local[0] ?? '').origin;
    browser = await launch(chromium);
    return () => Promise.all([browser.close(), server.close()]);
  }, timeout);

  async function serve(more: Readonly<Record<string, string>> = {}) {
    const links: string[] = [];
    const say = (line: string): void => {
      if (line.startsWith('Link for')) links.push(line.replace(/.* /, ''));
    };
    const env = { INSTAFACE_ACCOUNTS: '1', INSTAFACE_SIGN_IN_BY_LINK: 'all', INSTAFACE_ALLOWED_ORIGINS: app, ...more };
    const cluster = await startSteadyCluster({ nodes: 1, env, overrides: () => ({ say }) });
    onTestFinished(() => cluster.stop());
    const [node = ''] = cluster.urls;
    const onNewDevice = async (url: string): Promise<Page> => {
      const { page } = await openPage(browser, { viewport: { width: 320, height: 640 } });
      onTestFinished(() => page.context().close());
      await page.addInitScript(`window.node = '${node}'`);
      await page.goto(url);
      return page;
    };
    return { node, onNewDevice, mailed: () => waitFor('the link', () => links.pop() ?? null, 60_000) };
  }

  it.for(['the node', 'another origin'])('the plain page leads to an app at %s', { timeout }, async (place) => {
    const { mailed, node, onNewDevice } = await serve({ INSTAFACE_PAGES: join(root, 'dist') });
    const cart = `${place === 'the node' ? node : app}/cart`;
    const laptop = await onNewDevice(cart);
    await send(laptop, 'Mail me a link', { Email: email });
    const phone = await onNewDevice(await mailed());
    await laptop.evaluate(`graph.mutate('${signUpBob}')`);
    const confirmation = await mailed();
    await send(phone, 'Create the account', { Handle: 'bob', Name: 'Ada' });
    await phone.getByText('This handle is taken.').waitFor();
    await send(phone, 'Create the account', { Handle: 'ada' });
    await phone.getByText('Hello Ada').waitFor();
    expect(phone.url()).toBe(cart);

    await laptop.reload();
    await send(laptop, 'Mail me a link', { Email: email });
    const link = await mailed();
    const scanner = await onNewDevice(link);
    await scanner.getByText(`Sign in as ${email}.`).waitFor();
    await laptop.goto(link);
    await send(laptop, 'Sign in');
    await laptop.getByText('Hello Ada').waitFor();
    await phone.reload();
    await phone.getByText('Hello Ada').waitFor();
    await scanner.reload();
    await scanner.getByText('This link no longer works').waitFor();

    await phone.goto(confirmation);
    await send(phone, 'Confirm', { Password: 'a wrong one' });
    await phone.getByText('The password is wrong.').waitFor();
    await send(phone, 'Confirm', { Password: password });
    await send(phone, 'Continue');
    await phone.getByText('Hello Bob').waitFor();

    await laptop.evaluate(`graph.mutate('${forgot}')`);
    await laptop.goto(await mailed());
    await send(laptop, 'Set the password', { 'New password': 'another long phrase' });
    await send(laptop, 'Continue');
    await laptop.getByText('Hello Bob').waitFor();

    // A session counts only if it comes from the plain page.
    const session = encodeURIComponent(await laptop.evaluate<string>('JSON.stringify(graph.session)'));
    for (const referer of ['', cart]) {
      await scanner.goto('about:blank');
      await scanner.goto(`${cart}#instaface.hand-over=${session}`, { referer });
      expect(await scanner.evaluate('[graph.session, location.hash]')).toEqual([null, '']);
    }
  });

  it('a link signs in despite mail filters, routers, proxies and missing referrers', { timeout }, async () => {
    const { mailed, node, onNewDevice } = await serve();
    const page = await onNewDevice(`${app}/cart`);
    await page.addInitScript(`${withoutReferrer}; ${earlyRouter}`);
    await page.route(/%23/, async (route) => {
      const headers = { 'content-type': 'text/html', 'content-security-policy': "default-src 'self'" };
      await route.fulfill({ response: await route.fetch(), headers });
    });
    await send(page, 'Mail me a link', { Email: email });
    await page.goto((await mailed()).replace('#', '%23').replace('=', '%3D'));
    await send(page, 'Create the account', { Handle: 'ada', Name: 'Ada' });
    await page.getByText('Hello Ada').waitFor();
    expect(page.url()).toBe(`${app}/cart#/`);

    // Another browser cannot take that way.
    const session = encodeURIComponent(await page.evaluate<string>('JSON.stringify(graph.session)'));
    const copied = `${app}/#instaface.hand-over=${session}#instaface.hand-over=`;
    const other = await onNewDevice(`${node}/account-link/`);
    await other.getByText('This link has no code').waitFor();
    await other.goto(copied, { waitUntil: 'commit' });
    await other.getByText('You are not signed in').waitFor();
    await other.goto(`${copied}wrong`);
    expect(await other.evaluate('graph.session')).toBeNull();
  });

  it.for(['classic', 'module'])('a link passes a %s service worker', { timeout }, async (type) => {
    const { mailed, node, onNewDevice } = await serve({ INSTAFACE_PAGES: join(root, 'dist') });
    const page = await onNewDevice(`${node}/cart`);
    await page.evaluate(`navigator.serviceWorker.register('/${type}.js', { type: '${type}' })`);
    await page.evaluate('navigator.serviceWorker.ready');
    await send(page, 'Mail me a link', { Email: email });
    const shown = await (await page.goto(await mailed()))?.text();
    expect(shown?.includes(plainPageId)).toBe(type === 'classic');
    await send(page, 'Create the account', { Handle: 'ada', Name: 'Ada' });
    await page.getByText('Hello Ada').waitFor();
  });

  it('a browser without storage does not use a link up', { timeout }, async () => {
    const { mailed, onNewDevice } = await serve();
    const page = await onNewDevice(app);
    await send(page, 'Mail me a link', { Email: email });
    await page.addInitScript(`Storage.prototype.setItem = () => { throw new Error('blocked'); }`);
    await page.goto(await mailed());
    await page.getByText('This browser cannot keep you signed in').waitFor();
  });

  it('the own page reads a link that a mail filter and a router have changed', { timeout }, async () => {
    const { mailed, onNewDevice } = await serve({ INSTAFACE_LINK_PAGE: `${app}/welcome` });
    const page = await onNewDevice(app);
    await page.addInitScript(earlyRouter);
    await send(page, 'Mail me a link', { Email: email });
    await page.goto((await mailed()).replace('#', '%23'), { waitUntil: 'commit' });
    await send(page, 'Continue as', { handle: 'ada', name: 'Ada' });
    await page.getByText('Hello Ada').waitFor();
  });

  it('the own page of the manual takes all links', { timeout }, async () => {
    const { mailed, node, onNewDevice } = await serve({ INSTAFACE_LINK_PAGE: `${app}/welcome` });
    const request = `mutation { requestSignInLink(email: "${email}") }`;
    for (const [mutation, name, fields] of [
      [request, 'Ada', { handle: 'ada', name: 'Ada' }],
      [request, 'Ada', {}],
      [signUpBob, 'Bob', { Password: password }],
      [forgot, 'Bob', { 'New password': 'another long phrase' }],
    ] as const) {
      await connect([node]).mutate(mutation);
      const link = await mailed();
      const page = await onNewDevice(link);
      await send(page, 'Continue as', fields);
      await page.getByText(`Hello ${name}`).waitFor();
      await page.goto(link);
      await page.getByText('wrong, used or expired').waitFor();
    }
  });

  it('the console signs up, changes the address and deletes the account by links', { timeout }, async () => {
    const { mailed, node, onNewDevice } = await serve();
    const page = await onNewDevice(node);
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await send(page, 'Sign in by a link');
    await send(page, 'Send me a link', { 'Email address': email });
    await page.goto(await mailed());
    await send(page, 'Create the account', { Handle: 'ada', Name: 'Ada' });
    await page.getByRole('link', { name: 'Your profile: Ada' }).waitFor();

    const sendWithLink = async (title: string, button: string, fields = {}): Promise<void> => {
      const sendForm = async (): Promise<void> => {
        await page.getByText(title).click();
        await page.getByText('You have no password.').filter({ visible: true }).waitFor();
        await send(page, button, fields);
      };
      await page.getByRole('link', { name: 'Settings' }).click();
      await sendForm();
      await page.getByText('Nothing has changed yet.').waitFor();
      expect(await axeViolations(page)).toEqual([]);
      expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
      await page.goto(await mailed());
      await send(page, 'Sign in');
      await sendForm();
    };
    await sendWithLink('Set your email address', 'Send me a link', { 'New address': 'lovelace@example.org' });
    await page.goto(await mailed());
    await send(page, 'Confirm');
    await send(page, 'Continue');
    await sendWithLink('Delete your account', 'Delete my account');
    await page.getByRole('button', { name: 'Sign in', exact: true }).waitFor();
    expect(await connect([node]).query('{ user(handle: "ada") { id } }')).toEqual({ user: null });
  });

  it('a person without a password confirms their address by signing in to the app', { timeout }, async () => {
    const { register, state, variables, visit } = await serveProvider();
    state.isVerified = false;
    register(`${app}/`);
    const { mailed, node, onNewDevice } = await serve(variables());
    const graph = connect([node]);
    const signIn = async (): Promise<string> => {
      const { at } = await graph.mutate<{ at: { url: string; attempt: string } }>(
        `mutation { at: openIdRequest(returnTo: "${app}/") }`,
      );
      return `mutation { signInWithOpenId(attempt: "${at.attempt}", answer: "${await visit(at.url)}") { ${sessionFields} } }`;
    };
    const ticket = String((await graph.ask({ query: await signIn() })).errors?.[0]?.extensions['ticket']);
    const page = await onNewDevice(app);
    await page.evaluate(
      `graph.mutate('mutation { signUpWithOpenId(input: { handle: "ada", name: "Ada" }, ticket: "${ticket}") { name } }')`,
    );
    await page.goto(await mailed());
    await send(page, 'Continue');
    await page.getByText('Mail me a link').waitFor();
    await page.reload();
    await page.evaluate(`graph.signInWith('${await signIn()}')`);
    await expect.poll(() => page.evaluate(`graph.query('{ myEmail }')`), { timeout }).toEqual({ myEmail: email });
  });
});
