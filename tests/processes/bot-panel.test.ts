/** Goal: every node reports what the bot does, and an operator can change it at any node. Method: three node processes and a bot. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runBot } from '#bot/bot.ts';
import { askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startSteadyCluster();
});

afterAll(() => cluster.stop());

interface ShownBot {
  readonly bot: {
    readonly sent: string;
    readonly committed: string;
    readonly settings: { readonly rate: number; readonly seed: number };
    readonly latencies: readonly { readonly count: string }[];
    readonly deeds: readonly { readonly action: string }[];
  } | null;
}

const query = '{ bot { sent committed settings { rate seed } latencies { count } deeds { action } } }';
const ask = async (url: string) => (await askForData<ShownBot>(url, query)).bot;

test('every node shows the bot, and any node can change it', async () => {
  const [first = '', second = '', third = ''] = cluster.urls;
  expect(await ask(first)).toBeNull();
  const stop = new AbortController();
  const options = { urls: cluster.urls, rate: 20, seed: 7, count: null, reports: true, signal: stop.signal };
  const ended = runBot(options);
  try {
    for (const url of cluster.urls)
      await waitFor(`${url} to have received it`, async () => Number((await ask(url))?.committed ?? 0) > 5);
    const setBot = 'mutation { setBot(input: { rate: 0, mix: [{ action: JOIN, weight: 1 }] }) { settings { rate } } }';
    expect(await askForData(second, setBot)).toEqual({ setBot: { settings: { rate: 0 } } });
    const rested = await waitFor('it to rest', async () => {
      const before = await ask(third);
      const after = await waitFor('another report', () => ask(third));
      return before?.settings.rate === 0 && before.sent === after?.sent ? after : null;
    });
    expect(rested).toMatchObject({ settings: { rate: 0, seed: 7 } });
    await askForData(third, 'mutation { setBot(input: { rate: 40 }) { id } }');
    const busy = await waitFor('it to go on, in another mix', async () => {
      const bot = await ask(first);
      const isNew = bot?.deeds.length === 20 && bot.deeds.every(({ action }) => action === 'JOIN');
      return isNew ? bot : null;
    });
    const answered = busy.latencies.reduce((sum, { count }) => sum + Number(count), 0);
    expect(answered).toBeLessThanOrEqual(Number(busy.sent));
    expect(answered).toBeGreaterThanOrEqual(Number(busy.committed));
  } finally {
    stop.abort();
  }
  const { sent, committed, refused, unanswered } = await ended;
  expect(committed + refused + unanswered).toBe(sent);
  await waitFor('its silence to be noticed', async () => (await ask(first)) === null);
});

test('the bot leaves real people and their statuses alone', async () => {
  const [url = ''] = cluster.urls;
  const { createUser } = await askForData<{ readonly createUser: { readonly user: { readonly id: string } } }>(
    url,
    'mutation { createUser(input: { handle: "anna.maria.lopez", name: "Anna" }) { user { id } } }',
  );
  const { id } = createUser.user;
  await askForData(url, `mutation { postStatus(input: { author: "${id}", text: "Mine" }) { status { id } } }`);
  const anna = `{ user(id: "${id}") {
    version friends { totalCount } likes { totalCount } statuses { nodes { version likedBy { totalCount } } } } }`;
  const before = await askForData(url, anna);
  const { signal } = new AbortController();
  const { committed } = await runBot({ urls: [url], rate: 2_000, seed: 8, count: 1_000, signal });
  expect(committed).toBeGreaterThan(500);
  expect(await askForData(url, `query @read(consistency: LINEARIZABLE) ${anna}`)).toEqual(before);
});
