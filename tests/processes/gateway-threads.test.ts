// Goal: threads that serve clients behave like one node, and one that dies takes nothing with it. Method: real nodes with two threads each.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import {
  ask,
  askForData,
  askUntilAnswered,
  healthOf,
  startSteadyCluster,
  type TestCluster,
} from '#tests/support/cluster/cluster-process.ts';
import { metricOf } from '#tests/support/cluster/preloading.ts';
import { waitFor } from '#tests/support/wait.ts';

const env = { INSTAFACE_GATEWAY_THREADS: '2', NODE_OPTIONS: '--inspect=127.0.0.1:0' };
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startSteadyCluster({ env });
});
afterAll(() => cluster?.stop());

const rename = 'mutation ($input: UpdateUserInput!) { updateUser(input: $input) { commit { index } } }';
const look = 'query ($id: ID!) { user(id: $id) { name } }';

async function createUser(handle: string): Promise<string> {
  const create = 'mutation ($input: CreateUserInput!) { createUser(input: $input) { user { id } } }';
  const url = cluster.urls[0] ?? '';
  const created = await askForData<{ readonly createUser: { readonly user: { readonly id: string } } }>(url, create, {
    input: { handle, name: handle },
  });
  return created.createUser.user.id;
}

/** Each request on a connection of its own, so that the system chooses a thread for it. */
const elsewhere = { headers: { connection: 'close' } };

test('what a client has written is there on every connection, whichever thread answers', async () => {
  const id = await createUser('ada');
  for (let round = 0; round < 60; round += 1) {
    const url = cluster.urls[round % 3] ?? '';
    await askForData(url, rename, { input: { id, name: `Ada ${round}` } });
    const seen = await Promise.all(Array.from({ length: 4 }, () => ask(url, look, { id }, elsewhere)));
    expect(seen.map(({ data }) => data)).toEqual(Array.from({ length: 4 }, () => ({ user: { name: `Ada ${round}` } })));
  }
});

test('the reads of the threads count for their node', async () => {
  type Usages = { cluster: { nodes: { id: string; usage: { readsPerSecond: number } }[] } };
  const reading = async (): Promise<readonly string[]> => {
    const state = await askForData<Usages>(
      cluster.node('n2').url,
      '{ cluster { nodes { id usage { readsPerSecond } } } }',
    );
    return state.cluster.nodes.filter(({ usage }) => usage.readsPerSecond > 0).map(({ id }) => id);
  };
  await expect.poll(reading).toEqual(['n2']);
});

test('an operator sees a change of the cluster at once, and gets the same errors as from one thread', async () => {
  const unplug = 'mutation ($node: ID!, $on: Boolean!) { setPlugged(node: $node, plugged: $on) { plugged } }';
  const [follower] = await cluster.followers();
  const url = (await cluster.leader()).url;
  const id = follower?.options.id ?? '';
  for (const on of [false, true]) {
    // The outcome is unknown if the follower is slow to answer.
    expect(await askUntilAnswered(url, unplug, { node: id, on }, elsewhere)).toEqual({ setPlugged: { plugged: on } });
  }
  const { errors } = await ask(url, unplug, { node: 'n9', on: false }, elsewhere);
  expect(errors?.[0]?.extensions).toMatchObject({ code: 'NOT_FOUND' });
});

test('the reports of a bot and the changes of its settings reach every thread', async () => {
  const url = cluster.urls[0] ?? '';
  const counters = { sent: 9, committed: 7, refused: 1, unanswered: 0, retried: 2, replayed: 1 };
  const settings = { rate: 5, seed: 1, mix: [{ action: 'POST', weight: 3 }], version: 0 };
  const input = { id: 'b', settings, ...counters, latencies: [], deeds: [] };
  // Reports come on one connection, so one thread gets them all. They are repeated, or the bot would count as gone.
  const socket = new WebSocket(`ws://${new URL(url).host}/graphql`, 'graphql-transport-ws');
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'connection_init' }));
  await once(socket, 'message');
  const payload = {
    query: 'mutation ($input: BotReport!) { reportBot(input: $input) { rate } }',
    variables: { input },
  };
  const inAllThreads = async (): Promise<unknown[]> => {
    socket.send(JSON.stringify({ type: 'subscribe', id: crypto.randomUUID(), payload }));
    const answers = Array.from({ length: 32 }, () => ask(url, '{ bot { id settings { rate } } }', {}, elsewhere));
    return (await Promise.all(answers)).map(({ data }) => data);
  };
  const everywhere = (rate: number) => Array.from({ length: 32 }, () => ({ bot: { id: 'b', settings: { rate } } }));
  await expect.poll(inAllThreads).toEqual(everywhere(5));
  await askForData(url, 'mutation { setBot(input: { rate: 2 }) { id } }');
  await expect.poll(inAllThreads).toEqual(everywhere(2));
});

test('a thread that dies is started again, and the others go on', async () => {
  const node = await cluster.leader();
  const id = await createUser('bea');
  const restarts = (): number =>
    readFileSync(join(node.folder, 'node.log'), 'utf8').split('is started again').length - 1;
  const operations = await metricOf(node.url, 'instaface_operation_seconds_count', elsewhere);
  // As an uncaught error would end it.
  await runInOneThread(node.folder, 'process.exit(7)');
  await waitFor('the node to notice', () => restarts() === 1);
  // The system sends new connections to the threads that listen. The one that died may have had some that it did not accept.
  await waitFor('each thread to answer', async () => {
    const answers = await Promise.all(
      Array.from({ length: 16 }, () => ask(node.url, look, { id }, elsewhere).catch(() => null)),
    );
    return answers.every((answer) => answer?.data !== null && answer?.data !== undefined);
  });
  await expect.poll(() => healthOf(node)).toMatchObject({ ready: true });
  // Otherwise a graph of the rate would show all operations since the start once more.
  expect(await metricOf(node.url, 'instaface_operation_seconds_count', elsewhere)).toBeGreaterThanOrEqual(operations);
});

test('a thread that hangs or takes all memory is replaced, and the node says so; a revoked token counts in none', async () => {
  const tokens = join(cluster.folder, 'tokens');
  const [old, current] = ['first-token-of-this-test', 'other-token-of-this-test'];
  writeFileSync(tokens, `operate ${old}\n`);
  const alone = await startSteadyCluster({
    nodes: 1,
    env: { ...env, NODE_OPTIONS: `${env.NODE_OPTIONS} --max-old-space-size=300`, INSTAFACE_TOKEN_FILE: tokens },
  });
  onTestFinished(() => alone.stop());
  const [node = expect.fail()] = alone.nodes;
  const isAccepted = async (token: string): Promise<boolean> => {
    const headers = { authorization: `Bearer ${token}`, connection: 'close' };
    return (await ask(node.url, '{ cluster { term } }', {}, { headers, timeoutMs: 10_000 })).errors === undefined;
  };
  const inAllThreads = (token: string) => Promise.all(Array.from({ length: 16 }, () => isAccepted(token)));
  expect(await inAllThreads(old)).not.toContain(false);
  writeFileSync(tokens, `operate ${current}\n`);
  await waitFor('the new token to count', () => isAccepted(current), 30_000);
  // The node tells one thread after the other. Its request for their metrics comes after that.
  await metricOf(node.url, 'instaface_operation_seconds_count', {
    headers: { ...elsewhere.headers, authorization: `Bearer ${current}` },
  });
  expect([await inAllThreads(current), await inAllThreads(old)].map((all) => [...new Set(all)])).toEqual([
    [true],
    [false],
  ]);

  const term = (await healthOf(node))['term'];
  for (const [code, text] of [
    ['for (;;);', 'did not answer for 10 s'],
    ['const all = []; for (;;) all.push(new Array(1_000_000).fill(1.5));', 'had used up its memory'],
  ] as const) {
    await runInOneThread(node.folder, code);
    await waitFor(
      `the node to say that a thread ${text}`,
      async () => JSON.stringify((await node.health(500))?.['degraded']).includes(text),
      60_000,
    );
    await waitFor('all threads to answer', async () => {
      const all = await inAllThreads(current).catch(() => [false]);
      return !all.includes(false);
    });
    expect(await inAllThreads(old)).not.toContain(true);
  }
  expect((await healthOf(node))['term']).toBe(term);
});

/** Runs the code in one of the gateway threads, by the inspector of the process. */
async function runInOneThread(folder: string, code: string): Promise<void> {
  const address = /Debugger listening on (ws:\S+)/.exec(readFileSync(join(folder, 'node.log'), 'utf8'))?.[1] ?? '';
  const socket = new WebSocket(address);
  await once(socket, 'open');
  const threads = new Map<string, string>();
  let isTaken = false;
  socket.on('message', (data: Buffer) => {
    const { method, params } = JSON.parse(data.toString()) as {
      readonly method?: string;
      readonly params?: { readonly sessionId: string; readonly workerInfo: { readonly title: string } };
    };
    isTaken ||= method === 'NodeWorker.receivedMessageFromWorker';
    if (method === 'NodeWorker.attachedToWorker' && params) threads.set(params.workerInfo.title, params.sessionId);
  });
  socket.send(JSON.stringify({ id: 1, method: 'NodeWorker.enable', params: { waitForDebuggerOnStart: false } }));
  const session = await waitFor(
    'the inspector to find the gateways',
    () => [...threads].find(([title]) => title.includes('gateway'))?.[1] ?? null,
  );
  const message = JSON.stringify({
    id: 1,
    method: 'Runtime.evaluate',
    params: { expression: `setTimeout(() => { ${code} })` },
  });
  socket.send(
    JSON.stringify({ id: 2, method: 'NodeWorker.sendMessageToWorker', params: { sessionId: session, message } }),
  );
  socket.once('error', () => undefined);
  await waitFor('the thread to take the code', () => isTaken);
  socket.terminate();
}
