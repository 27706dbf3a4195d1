// What 200 open home pages cost their node while the bot writes at its default rate. Real browsers open a few of them. The others send the same
// subscriptions and live queries, each as another person, since 200 browsers would take the cores from the node.
import { createClient, type Client, type SubscribePayload } from 'graphql-ws';
import type { Browser } from 'playwright-core';
import { WebSocket } from 'ws';
import { runBot } from '#bot/bot.ts';
import { actAs, findChromium, openPage } from '#tests/e2e/chromium.ts';
import { serveClient } from '#tests/e2e/served-client.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { elapse } from '#tests/support/elapse.ts';
import { scheduledSeconds } from '#tests/support/load/process-usage.ts';
import { secondsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const pages = 200;
/** Each is opened at another time, so its list has other statuses. */
const realPages = 10;
/** So many actions of the bot make a graph of some 300 people. */
const actionsBefore = 3_000;
const botRate = 5;
/** Until the code of the node is compiled. */
const warmUpMs = 45_000;

interface Person {
  readonly id: string;
  readonly handle: string;
}

export async function run(): Promise<readonly BenchRow[]> {
  const chromium = findChromium();
  if (chromium.kind === 'none') throw new Error(chromium.reason);
  const served = await serveClient(chromium);
  const { cluster, browser } = served;
  const stopped = new AbortController();
  const bot = { urls: cluster.urls, signal: stopped.signal };
  const clients: Client[] = [];
  let writing: Promise<unknown> | undefined;
  try {
    const [{ url, pid } = await cluster.leader()] = await cluster.followers();
    await runBot({ ...bot, rate: 500, seed: 1, count: actionsBefore });
    const people = await peopleAt(url);
    writing = runBot({ ...bot, rate: botRate, seed: 2, count: null });
    const idle = await coresOf(pid ?? 0);
    const received = { answers: 0, bytes: 0 };
    for (const group of Map.groupBy(people, (_, nth) => nth % realPages).values()) {
      const [first, operations] = await operationsOfHome(browser, url, group);
      for (const { id, handle } of group) {
        const own = operations.replaceAll(`"${first.id}"`, `"${id}"`).replaceAll(`"@${first.handle}"`, `"@${handle}"`);
        clients.push(follow(url, JSON.parse(own) as readonly SubscribePayload[], received));
      }
    }
    const cores = await coresOf(pid ?? 0, () => Object.assign(received, { answers: 0, bytes: 0 }));
    const perSecond = (count: number): string => (count / secondsOf(30)).toFixed(0);
    const note = `${idle.toFixed(3)} of it without pages; ${perSecond(received.answers)} answers and ${perSecond(received.bytes / 1_000)} kB a second`;
    return [
      {
        name: `a node with ${pages} home pages`,
        measured: cores,
        unit: 'cores',
        target: atMost({ goal: 0.2, bound: 0.45 }),
        note,
      },
    ];
  } finally {
    stopped.abort();
    await writing;
    for (const client of clients) await client.dispose();
    await served.close();
  }
}

async function peopleAt(url: string): Promise<readonly Person[]> {
  const query = `{ randomUsers(count: ${pages}) { id handle } }`;
  const { randomUsers } = await askForData<{ randomUsers: readonly Person[] }>(url, query);
  if (randomUsers.length < pages) throw new Error(`the bot has made only ${randomUsers.length} people`);
  return randomUsers;
}

async function coresOf(pid: number, onStart?: () => void): Promise<number> {
  await elapse(warmUpMs);
  onStart?.();
  const before = scheduledSeconds(pid);
  await elapse(secondsOf(30) * 1_000);
  return (scheduledSeconds(pid) - before) / secondsOf(30);
}

/** The operations, as JSON, that the home page of one of these people has open once it holds back a new status. */
async function operationsOfHome(
  browser: Browser,
  url: string,
  [person, ...others]: readonly Person[],
): Promise<readonly [Person, string]> {
  if (person === undefined) throw new Error('the bot has deleted a whole group');
  const { page, close } = await openPage(browser);
  const open = new Map<string, unknown>();
  page.on('websocket', (socket) =>
    socket.on('framesent', (frame) => {
      const { id = '', type, payload } = JSON.parse(String(frame.payload)) as Record<string, string>;
      if (type === 'subscribe') open.set(id, payload);
      if (type === 'complete') open.delete(id);
    }),
  );
  await actAs(page, person.id);
  await page.goto(url);
  await page.getByRole('button', { name: /new statuses/ }).waitFor();
  const operations = JSON.stringify([...open.values()]);
  await close();
  const { user } = await askForData<{ user: unknown }>(url, `{ user(id: "${person.id}") { id } }`);
  // The bot may have deleted them.
  if (user === null) return operationsOfHome(browser, url, others);
  if (!operations.includes('query Mentions')) throw new Error('the page has not asked for notifications');
  return [person, operations];
}

function follow(
  url: string,
  operations: readonly SubscribePayload[],
  received: { answers: number; bytes: number },
): Client {
  const client = createClient({ url: `${url.replace('http', 'ws')}/graphql`, webSocketImpl: WebSocket });
  const fail = (cause: unknown): never => {
    throw new Error('an operation of the home page failed', { cause });
  };
  for (const operation of operations) {
    const stop = client.subscribe(operation, {
      next: (result) => {
        if (result.errors) fail(result.errors);
        received.answers += 1;
        const text = JSON.stringify(result);
        received.bytes += text.length;
        // As a page does, once it says «50+ new statuses».
        if (text.includes('"countBefore":50')) stop();
      },
      error: fail,
      complete: () => {},
    });
  }
  return client;
}
