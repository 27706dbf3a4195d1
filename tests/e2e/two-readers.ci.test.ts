// Goal: all that is on a screen is current, or says that it is not. Method: a random walk of two readers in two real browsers, at different nodes.
// They like, befriend, reply, delete, block and go back, without waiting. Whenever they rest, each count and list on both screens must agree with the
// API. The leader is killed halfway. READERS_SEED replays the choices of a run.
import { randomUUID } from 'node:crypto';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { connect, sessionFields } from '#server/client/client.ts';
import type { StartClusterOptions, TestCluster } from '../support/cluster/cluster-process.ts';
import { describeWithService, privateRedis, sharedDatabase } from '../support/services/services.ts';
import { actAs, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient } from './served-client.ts';
import { differencesOn, type Reader } from './social-screen.ts';

const rounds = scaled(40);
/** A walk of full length goes on until the pages have sent every kind of change. */
const roundsMax = 5 * rounds;
const everyChange = ['LikeStatus', 'UnlikeStatus', 'Befriend', 'Unfriend', 'PostStatus', 'inReplyTo', 'DeleteStatus'];
const stepsOfRound = 6;
const password = 'correct horse battery';
const accounts = { INSTAFACE_ACCOUNTS: '1' };
const bound = { timeout: 300_000 + roundsMax * 10_000 };

interface Turn {
  readonly page: Page;
  /** The page of the other reader. */
  readonly other: Page;
  readonly otherId: string;
  readonly random: () => number;
}

/** Clicks on one of the first elements with such a text, where the two readers are likely to meet. It does not wait until the page is calm. */
function click({ page, random }: Turn, selector: string, text = /./): Promise<boolean> {
  return page.evaluate(`{
    const all = [...document.querySelectorAll(${JSON.stringify(selector)})].filter((each) => ${text}.test(each.textContent || '-'));
    const chosen = all[Math.floor(${random() ** 3} * all.length)];
    chosen?.click();
    new Promise(requestAnimationFrame).then(() => chosen !== undefined) }`);
}

async function visit({ page }: Turn, path: string): Promise<void> {
  await page.evaluate(
    `history.pushState({ __TSR_key: '${randomUUID()}', __TSR_index: history.state.__TSR_index + 1 }, '', '${path}')`,
  );
}

async function pressAtOther(turn: Turn, text: RegExp): Promise<void> {
  const { page, otherId } = turn;
  await endWaiting(page);
  // An earlier step may still leave the page.
  const buttons = async (): Promise<string> => {
    if (new URL(page.url()).pathname !== `/u/${otherId}`) await visit(turn, `/u/${otherId}`);
    return page.evaluate(`(document.querySelector('.person-actions') ?? document.body).innerHTML`);
  };
  await expect.poll(buttons, { timeout: 60_000 }).toMatch(/^(<span[^]*?span>)?<button[^>]*aria-disabled="false"/);
  await click(turn, '.person-actions button', text);
}

/** Sends what waits for Undo, as a page does when it is closed. */
async function endWaiting(page: Page): Promise<void> {
  await page.evaluate(`dispatchEvent(new Event('pagehide'))`);
}

/** The likely steps are named twice. */
const steps: readonly ((turn: Turn) => Promise<unknown>)[] = [
  (turn) => click(turn, '[data-like]'),
  (turn) => click(turn, '[data-like]'),
  (turn) => click(turn, '[data-like][aria-pressed=true]'),
  (turn) => click(turn, '[data-open], a.replied-to'),
  (turn) => click(turn, '[data-open]'),
  (turn) => click(turn, 'a.author, .person-link'),
  (turn) => click(turn, 'a.view-link', /^(Timeline|Friends|Likes|Everyone)/),
  (turn) => click(turn, 'nav a[href="/"]'),
  (turn) => click(turn, '[data-show-new], .paged-more button'),
  (turn) => visit(turn, turn.other.url().replace(/^http:..[^/]+/, '')),
  (turn) => visit(turn, turn.other.url().replace(/^http:..[^/]+/, '')),
  ({ page }) => page.evaluate('if (history.state.__TSR_index > 0) history.back(); new Promise(requestAnimationFrame)'),
  ({ page }) => page.evaluate('if (history.state.__TSR_index > 0) history.back(); new Promise(requestAnimationFrame)'),
  (turn) => pressAtOther(turn, /friend|Withdraw|Decline|Unblock/),
  (turn) => pressAtOther(turn, /friend|Unblock/),
  (turn) => pressAtOther(turn, turn.random() < 0.5 ? /Block|Unblock/ : /Mute|Unmute|Unblock/),
  write,
  write,
  async (turn) => (await click(turn, '.card-acts button', /Delete/)) && deleteInDialog(turn.page),
];

/** Posts or replies, if the page has a box for that. */
async function write(turn: Turn): Promise<void> {
  await turn.page.evaluate(`document.querySelector('.composer textarea')?.select()`);
  await turn.page.keyboard.insertText(`Status ${turn.random()}`);
  await click(turn, '.composer button[type=submit]');
}

async function deleteInDialog(page: Page): Promise<void> {
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).press('Enter');
}

async function newReader(cluster: TestCluster, handle: string, hasAccount: boolean): Promise<Reader> {
  const graph = connect(cluster.urls);
  const input = `input: { handle: "${handle}", name: "${handle}" }`;
  if (hasAccount) await graph.signInWith(`mutation { signUp(${input}, password: "${password}") { ${sessionFields} } }`);
  else await graph.mutate(`mutation { createUser(${input}) { __typename } }`);
  const { id } = (await graph.query<{ user: { id: string } }>(`{ user(handle: "${handle}") { id } }`)).user;
  for (let nth = 0; nth < 8; nth++)
    await graph.mutate(`mutation { postStatus(input: { author: "${id}", text: "${handle} ${nth}" }) { __typename } }`);
  return { id, graph, hasAccount };
}

async function enter(page: Page, url: string, handle: string, { id, hasAccount }: Reader): Promise<void> {
  if (!hasAccount) await actAs(page, id);
  await page.goto(url);
  if (hasAccount) {
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await page.getByRole('dialog').getByLabel('Handle').fill(handle);
    await page.getByRole('dialog').getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  }
  await page.getByLabel(`Post as ${handle}`).waitFor();
}

async function walk(chromium: ChromiumService, options: StartClusterOptions): Promise<void> {
  const seed = Number(process.env['READERS_SEED'] ?? Math.floor(Math.random() * 1e9));
  console.log(`READERS_SEED=${seed}`);
  const random = seededRandom(seed);
  const served = await serveClient(chromium, options);
  onTestFinished(() => served.close());
  const { cluster, browser } = served;
  const hasAccounts = options.env?.['INSTAFACE_ACCOUNTS'] === '1';
  const leader = await cluster.leader();
  const [follower = leader] = await cluster.followers();
  const mutual = await newReader(cluster, 'cem', hasAccounts);
  const sent = new Set<string>();
  const open = async (handle: string, url: string) => {
    const reader = await newReader(cluster, handle, hasAccounts);
    for (const [one, other] of [
      [reader, mutual],
      [mutual, reader],
    ] as const)
      await one.graph.mutate(`mutation { befriend(input: { user: "${one.id}", friend: "${other.id}" }) { changed } }`);
    const watched = await openPage(browser, { viewport: { width: 1100, height: 800 } });
    watched.expectDown(leader.url);
    watched.page.on('request', (request) => {
      for (const [word] of request.postData()?.matchAll(/(?<=mutation )\w+|inReplyTo|blocks|mutes/g) ?? [])
        sent.add(word);
    });
    await enter(watched.page, url, handle, reader);
    return { ...watched, reader };
  };
  const both = [await open('ada', leader.url), await open('bob', follower.url)] as const;
  const wanted = hasAccounts ? [...everyChange, 'blocks', 'mutes'] : everyChange;
  const unsent = (): readonly string[] => (isFullLength ? wanted.filter((change) => !sent.has(change)) : []);
  for (let round = 0; round < (unsent().length === 0 ? rounds : roundsMax); round++) {
    for (let step = 0; step < stepsOfRound; step++) {
      if (round === Math.floor(rounds / 2) && step === stepsOfRound / 2) await leader.kill();
      const [{ page }, other] = random() < 0.5 ? both : [both[1], both[0]];
      const turn = { page, other: other.page, otherId: other.reader.id, random };
      await steps[Math.floor(random() * steps.length)]?.(turn);
    }
    for (const { page } of both) await endWaiting(page);
    const differences = async () =>
      (await Promise.all(both.map(({ page, reader }) => differencesOn(page, reader)))).flat();
    const message = `seed ${seed}, round ${round}, at ${both.map(({ page }) => page.url()).join(' and ')}`;
    await expect.poll(differences, { timeout: 30_000, interval: 200, message }).toEqual([]);
  }
  expect(both.flatMap(({ troubles }) => troubles)).toEqual([]);
  expect(unsent()).toEqual([]);
}

const database = await sharedDatabase();
const redis = await privateRedis();

describeWithService('two readers', findChromium(), (chromium: ChromiumService) => {
  it('see what the API answers, also through a failover', bound, () => walk(chromium, {}));

  it('see it with accounts, requests and blocks', bound, () => walk(chromium, { env: accounts }));

  describeWithService('on a database server', database, (server) => {
    describeWithService('with Redis', redis, ({ url }) => {
      const env = { ...accounts, INSTAFACE_CLUSTER: randomUUID() };
      it('see the same', bound, () => walk(chromium, { databaseUrl: server.freshUrl(), redisUrl: url, env }));
    });
  });
});
