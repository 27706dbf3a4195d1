// The console in a real browser with five node processes: how soon it appears, how fast a person with friends is drawn and
// moves, and whether the picture is sound. GRAPH_FILE names an edge list (gzip or not) with the people to draw. Without it, a graph of the same size is
// generated.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Browser, BrowserContext, BrowserContextOptions, Page } from 'playwright-core';
import { importEdges } from '#tests/support/graphs/import-graph.ts';
import { findChromium, openPage } from '#tests/e2e/chromium.ts';
import { drawnNames, watchNames } from '#tests/e2e/drawn-names.ts';
import { firstLoadScriptBytes } from '#tests/e2e/first-load.ts';
import { serveClient } from '#tests/e2e/served-client.ts';
import { askForData, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { writeSocialGraph } from '#tests/support/graphs/social-graph-file.ts';
import { median, quantile } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { roundsOf } from './support/parameters.ts';
import { atLeast, atMost, zero, type BenchRow } from './support/row.ts';

const people = 4_039;
const friendships = 88_234;
const hubFriends = 100_000;
/** Larger than every number in the graph. */
const hubHandle = 1_000_000;
/** A person whose graph has a thousand people. */
const circleHandle = 2_000_000;
const circleFriends = 50;
const circleOthers = 950;
const coldLoads = 10;
const openings = 10;

export async function run(): Promise<readonly BenchRow[]> {
  const chromium = findChromium();
  if (chromium.kind === 'none') throw new Error(chromium.reason);
  const served = await serveClient(chromium, { nodes: 5 });
  try {
    const { cluster, browser } = served;
    await fill(cluster);
    return [
      scriptRow(),
      ...(await onPage(browser, {}, (page) => coldLoadRows(page.context(), cluster))),
      await openingRow(browser, cluster),
      await movingRow(browser, cluster),
      ...(await pictureRows(browser, cluster)),
      await previewRow(cluster),
    ];
  } finally {
    await served.close();
  }
}

async function fill(cluster: TestCluster): Promise<void> {
  const { folder, urls } = cluster;
  const graph = process.env['GRAPH_FILE'] ?? writeSocialGraph(folder, { people, friendships }).file;
  const hub = join(folder, 'hub.txt');
  const lines = Array.from({ length: hubFriends }, (_, nth) => `${hubHandle} ${hubHandle + 1 + nth}`);
  for (let nth = 1; nth <= circleFriends + circleOthers; nth += 1)
    lines.push(
      `${circleHandle + (nth <= circleFriends ? 0 : nth % circleFriends || circleFriends)} ${circleHandle + nth}`,
    );
  writeFileSync(hub, `${lines.join('\n')}\n`);
  for (const file of [graph, hub]) await importEdges({ file, urls, onProgress: () => undefined });
}

async function idOf(cluster: TestCluster, handle: number): Promise<string> {
  const query = 'query ($handle: String!) { user(handle: $handle) { id } }';
  const { user } = await askForData<{ user: { id: string } }>(cluster.urls[0] ?? '', query, { handle: `${handle}` });
  return user.id;
}

function scriptRow(): BenchRow {
  const measured = firstLoadScriptBytes() / 1_000;
  return { name: 'script of the first load, gzip', measured, unit: 'kB', target: atMost({ goal: 150, bound: 150 }) };
}

/**
 * Records the time of the first frame that shows the leader, which requires a live subscription, and every layout
 * shift.
 */
const watchLoading = `(() => {
  window.loading = { liveMs: null, shift: 0 };
  new PerformanceObserver((list) => {
    for (const { hadRecentInput, value } of list.getEntries()) if (!hadRecentInput) window.loading.shift += value;
  }).observe({ type: 'layout-shift', buffered: true });
  const look = () => {
    if (document.querySelector('[data-status=leader]') === null) return requestAnimationFrame(look);
    requestAnimationFrame(() => { window.loading.liveMs = performance.now(); });
  };
  requestAnimationFrame(look);
})()`;

interface Loading {
  readonly paintMs: number;
  readonly liveMs: number;
  readonly shift: number;
}

/** Each load uses a new tab of an open browser, like a visitor. Opening a window takes as long as loading the page. */
async function coldLoadRows(context: BrowserContext, cluster: TestCluster): Promise<readonly BenchRow[]> {
  const someone = await idOf(cluster, 0);
  const paths = ['/cluster', '/', `/u/${someone}?view=graph`];
  const loads: Loading[] = [];
  for (let nth = 0; nth < roundsOf(coldLoads); nth += 1)
    for (const path of paths) loads.push(await loadCold(context, `${cluster.urls[nth % cluster.urls.length]}${path}`));
  const paints = loads.map(({ paintMs }) => paintMs);
  const lives = loads.map(({ liveMs }) => liveMs);
  const shift = Math.max(...loads.map((load) => load.shift));
  const note = (times: readonly number[]): string =>
    `${times.length} cold loads of three routes, longest ${Math.max(...times).toFixed(0)} ms`;
  const paint = median(paints);
  const live = median(lives);
  return [
    {
      name: 'first contentful paint',
      measured: paint,
      unit: 'ms',
      target: atMost({ goal: 800, bound: 500 }),
      note: note(paints),
    },
    {
      name: 'who leads is drawn',
      measured: live,
      unit: 'ms',
      target: atMost({ goal: 1_000, bound: 1_300 }),
      note: note(lives),
    },
    { name: 'largest layout shift of a load', measured: shift, unit: '', target: atMost({ goal: 0.02, bound: 0.03 }) },
  ];
}

async function loadCold(context: BrowserContext, address: string): Promise<Loading> {
  const page = await context.newPage();
  try {
    const session = await context.newCDPSession(page);
    await session.send('Network.clearBrowserCache');
    await page.addInitScript(watchLoading);
    await page.goto(address);
    await waitFor('who leads', () => page.evaluate<boolean>('window.loading.liveMs !== null'));
    await waitFor('the page to have loaded', async () => (await page.locator('.skeleton').count()) === 0);
    return await page.evaluate<Loading>(
      `({ ...window.loading, paintMs: performance.getEntriesByName('first-contentful-paint')[0].startTime })`,
    );
  } finally {
    await page.close();
  }
}

const still = '.ego-canvas[data-still=true]';

/** From the click on a link, on a page that is already loaded, until the picture is complete. */
async function openingRow(browser: Browser, cluster: TestCluster): Promise<BenchRow> {
  const [hub, friend] = [await idOf(cluster, hubHandle), await idOf(cluster, hubHandle + 1)];
  const times = await onPage(browser, { reducedMotion: 'reduce' }, async (page) => {
    const times: number[] = [];
    for (let nth = 0; nth < roundsOf(openings); nth += 1) {
      await page.goto(`${cluster.urls[nth % cluster.urls.length]}/u/${friend}?view=graph&as=list`);
      await page.locator('ol a[href*="view=graph"]').first().waitFor();
      times.push(
        await page.evaluate<number>(`new Promise((done) => {
          const fromMs = performance.now();
          const look = () => {
            const isThere = location.pathname === '/u/${hub}' && document.querySelector('${still}') !== null;
            requestAnimationFrame(isThere ? () => done(performance.now() - fromMs) : look);
          };
          document.querySelector('ol a[href*="view=graph"]').click();
          look();
        })`),
      );
    }
    return times;
  });
  const measured = median(times);
  const note = `${times.length} times, longest ${Math.max(...times).toFixed(0)} ms`;
  const name = `a person with ${hubFriends.toLocaleString('en')} friends opens`;
  return { name, measured, unit: 'ms', target: atMost({ goal: 500, bound: 500 }), note };
}

/** Drags the map to and fro, a little in each frame. */
const dragMap = `new Promise((done) => {
  const map = document.querySelector('${still}');
  const { left, top, width, height } = map.getBoundingClientRect();
  map.setPointerCapture = () => undefined;
  const times = [];
  const point = (type, x) => {
    const at = { clientX: left + width / 2 + x, clientY: top + height / 2, button: 0, pointerId: 1, bubbles: true };
    map.dispatchEvent(new PointerEvent(type, at));
  };
  const frame = (atMs) => {
    times.push(atMs);
    point('pointermove', 60 * Math.sin(times.length / 10));
    if (times.length <= 200) return requestAnimationFrame(frame);
    point('pointerup', 0);
    done(times.slice(1).map((ms, nth) => ms - times[nth]));
  };
  point('pointerdown', 0);
  requestAnimationFrame(frame);
})`;

async function movingRow(browser: Browser, cluster: TestCluster): Promise<BenchRow> {
  const id = await idOf(cluster, circleHandle);
  return onPage(browser, {}, async (page) => {
    await page.goto(`${cluster.urls[0]}/u/${id}?view=graph&hops=2&zoom=1.5`);
    await page.locator(still).waitFor();
    await page.getByText('1,001 people, ').waitFor();
    const apartMs = await page.evaluate<readonly number[]>(dragMap);
    const measured = 1_000 / median([...apartMs]);
    const note = `${apartMs.length} frames, p95 ${quantile([...apartMs], 0.95).toFixed(0)} ms apart`;
    return {
      name: 'a graph of 1,001 people moves',
      measured,
      unit: 'frames/s',
      target: atLeast({ goal: 50, bound: 50 }),
      note,
    };
  });
}

/** The people with the most friends, each opened twice, with and without motion, and in both themes. */
async function pictureRows(browser: Browser, cluster: TestCluster): Promise<readonly BenchRow[]> {
  const query = 'query ($first: Int!) { mostConnected(first: $first) { id } }';
  const hubs = { first: roundsOf(openings) };
  const { mostConnected } = await askForData<{ mostConnected: { id: string }[] }>(cluster.urls[0] ?? '', query, hubs);
  const troubles: string[] = [];
  let [people, names, different] = [0, 0, 0];
  const open = (address: string, options: BrowserContextOptions): Promise<string> =>
    onPage(browser, options, async (page) => {
      await page.addInitScript(watchNames);
      await page.goto(address);
      await page.locator(still).waitFor({ timeout: 30_000 });
      const { count, touching } = await drawnNames(page);
      names += count;
      troubles.push(...touching);
      const [drawn = '0'] = /^[\d,]+/.exec(await page.locator('.ego-selection').innerText()) ?? [];
      people = Math.max(people, Number(drawn.replaceAll(',', '')));
      return page.evaluate<string>(`document.querySelectorAll('.ego-canvas canvas')[1].toDataURL()`);
    });
  for (const [nth, { id }] of mostConnected.entries()) {
    const address = `${cluster.urls[nth % cluster.urls.length]}/u/${id}?view=graph`;
    const colorScheme = nth % 2 === 0 ? 'light' : 'dark';
    const [one, other] = [
      await open(address, { colorScheme }),
      await open(address, { colorScheme, reducedMotion: 'reduce' }),
    ];
    if (one !== other) different += 1;
  }
  if (names === 0) throw new Error('no names were drawn');
  const note = troubles.slice(0, 3).join('; ');
  return [
    { name: 'people in the largest graph', measured: people, unit: '', target: atLeast({ goal: 2_000, bound: 2_000 }) },
    {
      name: `names that touch, of ${names}`,
      measured: troubles.length,
      unit: 'pairs',
      target: zero,
      note,
    },
    {
      name: `graphs that look different when opened again, of ${mostConnected.length}`,
      measured: different,
      unit: '',
      target: zero,
    },
  ];
}

/** What the preview on the first pages costs a node when the same person is shown again: it sends a cached response. */
async function previewRow(cluster: TestCluster): Promise<BenchRow> {
  const query = readFileSync(new URL('../../web/documents/later/map.graphql', import.meta.url), 'utf8');
  const variables = { id: await idOf(cluster, circleHandle), first: 24, reach: 12 };
  const times: number[] = [];
  let [firstMs, bytes] = [0, 0];
  for (let nth = 0; nth < 50; nth += 1) {
    const response = await fetch(`${cluster.urls[0]}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ query, variables }),
    });
    const text = await response.text();
    const { extensions } = JSON.parse(text) as { extensions: { instaface: { ms: { total: number } } } };
    if (nth === 0) [firstMs, bytes] = [extensions.instaface.ms.total, gzipSync(text).length];
    else times.push(extensions.instaface.ms.total);
  }
  const measured = median(times);
  const note = `${firstMs.toFixed(1)} ms the first time; ${bytes} bytes, compressed`;
  return { name: 'preview of a graph, in the node', measured, unit: 'ms', target: atMost({ goal: 1, bound: 1 }), note };
}

async function onPage<Result>(
  browser: Browser,
  options: BrowserContextOptions,
  act: (page: Page) => Promise<Result>,
): Promise<Result> {
  const { page, close } = await openPage(browser, { reducedMotion: 'no-preference', ...options });
  try {
    return await act(page);
  } finally {
    await close();
  }
}
