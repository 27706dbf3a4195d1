import { existsSync, readFileSync } from 'node:fs';
import type { RunOptions } from 'axe-core';
import { chromium, type Browser, type BrowserContext, type BrowserContextOptions, type Page } from 'playwright-core';
import { waitFor } from '../support/wait.ts';

/** The headless shell draws pages like the whole browser, and takes less time to start and to open one. */
const programs = [
  process.env['CHROMIUM'],
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
];

export interface ChromiumService {
  readonly kind: 'chromium';
  readonly name: string;
  readonly program: string;
}

/** Finds the browser of this machine, in the form of a service for `describeWithService`. */
export function findChromium(): ChromiumService | { readonly kind: 'none'; readonly reason: string } {
  const program = programs.find((path) => path !== undefined && existsSync(path));
  if (program === undefined) return { kind: 'none', reason: 'no Chromium (install it, or name it in CHROMIUM)' };
  return { kind: 'chromium', name: 'Chromium', program };
}

/**
 * Runs without a sandbox, which does not work for root, and without connections in the background. The optimizing compilers are off, because
 * a page of a test is closed before their work pays off.
 */
export function launch({ program }: ChromiumService): Promise<Browser> {
  return chromium.launch({
    executablePath: program,
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-background-networking',
      '--disable-component-update',
      '--js-flags=--max-opt=1',
    ],
  });
}

/**
 * Chromium aborts its requests when a network interface of the machine appears or disappears, for example when containers start and stop
 * during a test. This is not an error of the page, which must recover from it.
 */
const networkChanged = 'net::ERR_NETWORK_CHANGED';

/** The page has given up an attempt to connect, as it does when a node is slow. Like an aborted request, this is no error. */
const attemptGivenUp = 'WebSocket is closed before the connection is established';

const loadsMax = 5;

/** Chromium reports a new document a moment before that becomes the active one, and refuses to reload in between. No event tells when. */
function onceActive(reload: Page['reload']): Page['reload'] {
  return async (how) => {
    const { loading } = await waitFor('an active page', async () => {
      const attempt = reload(how);
      const failure = await attempt.then(() => '', String);
      return !failure.includes('Not attached to an active page') && { loading: attempt };
    });
    return loading;
  };
}

/**
 * Makes `goto` and `reload` load a page again after this error, as people do. If it hits the document, the browser shows it. If it hits a
 * script or style, the page stays empty or plain.
 */
export function loadAgainAfter(reason: string, page: Page): void {
  const [goto, reload] = [page.goto.bind(page), onceActive(page.reload.bind(page))];
  const seen = { errorPages: 0, lostFiles: 0 };
  page.on('framenavigated', (frame) => {
    if (frame.url().startsWith('chrome-error:')) seen.errorPages++;
  });
  page.on('requestfailed', (request) => {
    if (['script', 'stylesheet'].includes(request.resourceType()) && request.failure()?.errorText === reason)
      seen.lostFiles++;
  });
  const untilLoaded = async (load: Page['reload'], how: Parameters<Page['reload']>[0]) => {
    for (let loads = 1; ; loads++) {
      const before = { ...seen };
      try {
        const response = await load(how);
        if (seen.lostFiles === before.lostFiles || loads === loadsMax) return response;
        // With a fragment in the address, a second `goto` would load nothing.
        load = reload;
      } catch (error) {
        if (!String(error).includes(reason) || loads === loadsMax) throw error;
        // The load fails before Chromium has navigated to its error page, which would interrupt the next one.
        await waitFor('the error page of Chromium', () => seen.errorPages > before.errorPages);
      }
    }
  };
  page.goto = (url, how) => untilLoaded(() => goto(url, how), how);
  page.reload = (how) => untilLoaded(reload, how);
}

/** A page and everything that went wrong in it. */
export interface WatchedPage {
  readonly page: Page;
  /** Console errors and warnings, exceptions, requests that failed. */
  readonly troubles: string[];
  /** Call it before a node is killed: the page may try that node, and the browser reports each connection that fails. */
  readonly expectDown: (nodeUrl: string) => void;
  readonly close: () => Promise<void>;
}

const delayMs = Number(process.env['TEST_BROWSER_DELAY_MS'] ?? 0);

/** Delays requests, their answers and the messages of WebSockets at random, mostly a little. Delays end at multiples of 50 ms, so answers often arrive together. */
export async function delayRequests(context: BrowserContext, msMax: number): Promise<void> {
  await context.addInitScript(`{
    const [send, after] = [fetch, setTimeout];
    const delay = () => new Promise((resolve) => {
      const endMs = performance.now() + Math.random() ** 3 * ${msMax};
      after(resolve, Math.ceil(endMs / 50) * 50 - performance.now());
    });
    // A page that is being closed runs no timers.
    window.fetch = (url, init) => (init?.keepalive ? send(url, init) : delay().then(() => send(url, init)).finally(delay));
    // A WebSocket keeps the order of its messages.
    const { set } = Object.getOwnPropertyDescriptor(WebSocket.prototype, 'onmessage');
    Object.defineProperty(WebSocket.prototype, 'onmessage', { set(listener) {
      let last;
      set.call(this, (event) => (last = Promise.all([last, delay()]).then(() => listener(event))));
    } });
  }`);
}

/** Holds back the requests or the answers of an operation until `release` is called. `held` resolves at the first one. */
export async function holdOperation(page: Page, name: string, part: 'request' | 'answer') {
  const [held, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  await page.route('**/graphql', async (route) => {
    if (!route.request().postData()?.includes(` ${name}(`)) return route.fallback();
    const response = part === 'answer' ? await route.fetch() : null;
    held.resolve();
    await released.promise;
    return response === null ? route.continue() : route.fulfill({ response });
  });
  return { held: held.promise, release: released.resolve };
}

/** Holds back the live queries of this name until `release` is called. Call it before the page is loaded. */
export async function holdLiveQuery(page: Page, name: string) {
  const released = Promise.withResolvers<void>();
  await page.routeWebSocket('**/graphql', (socket) => {
    const node = socket.connectToServer();
    socket.onMessage((message) =>
      message.includes(`query ${name}(`) ? released.promise.then(() => node.send(message)) : node.send(message),
    );
  });
  return { release: released.resolve };
}

/** Motion is reduced unless a test asks for it. Without a GPU it takes much of a core, and axe would measure colours while they fade in. */
export async function openPage(browser: Browser, options: BrowserContextOptions = {}): Promise<WatchedPage> {
  const context = await browser.newContext({
    viewport: { width: 1440, height: 900 },
    reducedMotion: 'reduce',
    ...options,
  });
  context.setDefaultTimeout(60_000);
  if (delayMs > 0) await delayRequests(context, delayMs);
  const page = await context.newPage();
  loadAgainAfter(networkChanged, page);
  const troubles: string[] = [];
  const downPorts: string[] = [];
  const note = (text: string): void => {
    const isOfDownNode =
      /net::ERR_|^WebSocket connection/.test(text) && downPorts.some((port) => text.includes(`:${port}/`));
    if (!isOfDownNode && !text.includes(networkChanged) && !text.includes(attemptGivenUp)) troubles.push(text);
  };
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning')
      note(`${message.text()} (${message.location().url})`);
  });
  page.on('pageerror', (error) => troubles.push(String(error)));
  page.on('requestfailed', (request) => {
    const reason = request.failure()?.errorText ?? '';
    // Leaving a page aborts its pending requests.
    if (reason !== 'net::ERR_ABORTED') note(`${request.url()}: ${reason}`);
  });
  const expectDown = (nodeUrl: string): void => void downPorts.push(new URL(nodeUrl).port);
  return { page, troubles, expectDown, close: () => context.close() };
}

/** The page acts as this person from its next load on, as if the reader had chosen them at an earlier visit. */
export async function actAs(page: Page, id: string | undefined): Promise<void> {
  if (id === undefined) throw new Error('there is no such person');
  await page.addInitScript(
    `localStorage.setItem('instaface.acting-person', ${JSON.stringify(JSON.stringify({ id }))})`,
  );
}

const axeFile = new URL(import.meta.resolve('axe-core/axe.min.js'));

/**
 * Each accessibility rule that the page breaks, with the first element. With `rules`, only these are checked. Axe is loaded once for each
 * document, and not into frames, of which our pages have none.
 */
export async function axeViolations(page: Page, rules?: string[]): Promise<readonly string[]> {
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(readFileSync(axeFile, 'utf8'));
  const options: RunOptions = { resultTypes: ['violations'], ...(rules && { runOnly: rules }) };
  return page.evaluate(`axe.run(document, ${JSON.stringify(options)})
    .then(({ violations }) => violations.map(({ id, nodes }) => id + ': ' + nodes[0].html))`);
}

/** By how many pixels the page can be scrolled sideways. */
export function sidewaysOverflow(page: Page): Promise<number> {
  return page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth');
}

/**
 * The elements whose content overflows them without being scrolled or clipped, with the widths in pixels. Leaves out drawings, content for
 * screen readers, and touch areas, which extend by a few pixels.
 */
export function wideContent(page: Page): Promise<readonly string[]> {
  return page.evaluate(`[...document.querySelectorAll('body *')]
    .filter((box) => box.clientWidth > 0 && box.scrollWidth > box.clientWidth + 12)
    .filter((box) => getComputedStyle(box).overflowX === 'visible' && box.closest('svg, .unseen') === null)
    .map((box) => box.outerHTML.slice(0, 120) + ' ' + box.scrollWidth + ' > ' + box.clientWidth)`);
}

/** The number of animations that still run after a second. */
export function runningAnimations(page: Page): Promise<number> {
  return page.evaluate(
    'new Promise((done) => setTimeout(() => done(document.getAnimations().filter((one) => one.playState === "running").length), 1000))',
  );
}

/** Presses the keys of a shortcut such as `g c`. They count only within a second, so all carry the same time, however busy the page is. */
export async function pressSequence(page: Page, ...keys: readonly string[]): Promise<void> {
  const keyboard = await page.context().newCDPSession(page);
  const timestamp = Date.now() / 1_000;
  for (const key of keys)
    for (const type of ['keyDown', 'keyUp'] as const)
      await keyboard.send('Input.dispatchKeyEvent', { type, key, timestamp });
}

/** Clicks a button that asks for a file, and gives it this one. */
export async function chooseFile(page: Page, button: string, file: string): Promise<void> {
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: button }).click();
  await (await chooser).setFiles(file);
}
