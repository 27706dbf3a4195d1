// Goal: the functions of the tool library keep their promises while the leader is killed: no tool is lent twice, every owner is notified, with the same key each
// time, and work at set times goes on. Method: neighbours who borrow from 16 clients on three real nodes, and a mail service that records what it gets.
import { copyFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, type Client } from '#server/client/client.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const library = resolve(import.meta.dirname, '../../docs/example-app');
const neighbours = Array.from({ length: 16 }, (_, nth) => `neighbour-${nth}`);
const toolNames = Array.from({ length: 60 }, (_, nth) => `tool-${nth}`);

/** The functions of the tool library, with other work at set times: a night would take too long. */
const functions = `
export * from './library.mts';
export const schedule = { tick: '* * * * * *' };
export async function tick(_, client) {
  await fetch(process.env.MAIL_URL, { method: 'POST', headers: { 'idempotency-key': client.key }, body: '{ "text": "tick" }' });
}`;

interface Message {
  readonly text: string;
  readonly key: string;
}

/** Refuses every third message, as a service that is restarted. It takes each fourth attempt, since the pauses of a job double. */
async function mailService() {
  const messages: Message[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (part: Buffer) => (body += part.toString()));
    request.on('end', () => {
      const { text } = JSON.parse(body) as Message;
      const key = String(request.headers['idempotency-key']);
      messages.push({ text, key });
      const attempts = messages.filter((each) => each.key === key).length;
      response.writeHead(messages.length % 3 === 0 && attempts < 4 ? 503 : 200).end();
    });
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, messages };
}

async function startLibrary(mailUrl: string) {
  const folder = testFolder();
  writeFileSync(join(folder, 'instaface.functions.ts'), functions);
  copyFileSync(join(library, 'instaface.functions.ts'), join(folder, 'library.mts'));
  copyFileSync(join(library, 'instaface.graphql'), join(folder, 'instaface.graphql'));
  const env = { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql'), MAIL_URL: mailUrl };
  const cluster = await startSteadyCluster({ env });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** Creates the neighbours, of whom the first owns all tools. Returns the ids of the tools, by name. */
async function fill(graph: Client): Promise<ReadonlyMap<string, string>> {
  const join = 'mutation ($handle: String!) { createUser(input: { handle: $handle, name: $handle }) { user { id } } }';
  const lend =
    'mutation ($name: String!, $owner: ID!) { createTool(input: { name: $name, kind: HOUSE, owner: $owner }) { tool { id } } }';
  const { createUser: owner } = await graph.mutate<{ createUser: { user: { id: string } } }>(join, { handle: 'owner' });
  for (const handle of neighbours) await graph.mutate(join, { handle });
  const tools = new Map<string, string>();
  for (const name of toolNames) {
    const { createTool } = await graph.mutate<{ createTool: { tool: { id: string } } }>(lend, {
      name,
      owner: owner.user.id,
    });
    tools.set(name, createTool.tool.id);
  }
  return tools;
}

test('neighbours borrow tools while the leader is killed', async () => {
  const mail = await mailService();
  const cluster = await startLibrary(mail.url);
  const graph = connect(cluster.urls);
  onTestFinished(() => graph.close());
  const tools = await fill(graph);

  const lent = new Map<string, string[]>();
  let asked = 0;
  const logs = (): string => cluster.nodes.map((node) => `running: ${node.running}\n${node.lastLines(20)}`).join('\n');
  const borrowAll = async (handle: string): Promise<void> => {
    const own = connect(cluster.urls, { token: `as:${handle}` });
    for (const [name, tool] of tools) {
      asked += 1;
      await own.mutate('mutation ($tool: ID!) { borrow(tool: $tool, days: 3) { id } }', { tool }).then(
        () => lent.set(name, [...(lent.get(name) ?? []), handle]),
        (error: { readonly code?: string }) =>
          expect(error.code, error.code === 'REFUSED' ? '' : logs()).toBe('REFUSED'),
      );
    }
    own.close();
  };
  const borrowing = Promise.all(neighbours.map(borrowAll));
  await waitFor('a part of the tools to be lent', () => asked > neighbours.length * 10, 30_000);
  (await cluster.leader()).signal('SIGKILL');
  const killedAt = mail.messages.length;
  await borrowing;

  // The client that borrowed a tool knows it, and nobody else has it.
  const { loans } = await graph.query<{ loans: { nodes: { borrower: { handle: string }; tool: { name: string } }[] } }>(
    'query @read(consistency: LINEARIZABLE) { loans(first: 1000) { nodes { borrower { handle } tool { name } } } }',
  );
  expect(loans.nodes).toHaveLength(tools.size);
  const held = loans.nodes.map(({ borrower, tool }) => [tool.name, [borrower.handle]] as const);
  expect(new Map(held)).toEqual(lent);

  const open = '{ jobs(where: { function: { eq: "tellOwner" } }) { totalCount } }';
  const areAllNotified = async (): Promise<boolean> =>
    (await graph.query<{ jobs: { totalCount: number } }>(open)).jobs.totalCount === 0;
  await waitFor('all owners to be notified', areAllNotified, 60_000);
  const byText = Map.groupBy(mail.messages, ({ text }) => text);
  byText.delete('tick');
  expect([...byText.keys()].toSorted()).toEqual(
    loans.nodes.map(({ borrower, tool }) => `${borrower.handle} has borrowed ${tool.name}.`).toSorted(),
  );
  for (const messages of byText.values()) expect(new Set(messages.map(({ key }) => key)).size).toBe(1);
  const isTicking = (): boolean => mail.messages.slice(killedAt).some(({ text }) => text === 'tick');
  await waitFor('the next leader to do what is due', isTicking, 30_000);
});

test('functions have their own heap limit, and a job that takes all memory fails alone', async () => {
  const folder = testFolder();
  writeFileSync(join(folder, 'instaface.graphql'), 'extend type Mutation { limit: Boolean  order: Boolean }');
  // In a thread, an array that grows like this ends the whole process.
  const text = `import { getHeapStatistics } from 'node:v8';
    export const limit = () => { throw new Error(String(getHeapStatistics().heap_size_limit / 2 ** 20)); };
    export const order = (_, graph) => graph.later(grow, null);
    export async function grow() { for (const all = []; ; ) all.push(1.5); }`;
  writeFileSync(join(folder, 'instaface.functions.mjs'), text);
  const env = { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql'), NODE_OPTIONS: '--max-old-space-size=200' };
  let exits = 0;
  const cluster = await startSteadyCluster({ nodes: 1, env, onExit: () => (exits += 1) });
  onTestFinished(() => cluster.stop());
  const graph = connect(cluster.urls);
  onTestFinished(() => graph.close());
  // The limit includes the young generation.
  await expect(graph.mutate('mutation { limit }')).rejects.toThrow(String(256 + 48));
  await graph.mutate('mutation { order }');
  const failure = async (): Promise<string | null> =>
    (await graph.query<{ jobs: { nodes: { error: string | null }[] } }>('{ jobs { nodes { error } } }')).jobs.nodes[0]
      ?.error ?? null;
  expect(await waitFor('the job to fail', failure, 60_000)).toContain('its process has ended');
  expect(exits).toBe(0);
});

test('all nodes say that only one of them has the functions', async () => {
  const folder = testFolder();
  const file = join(folder, 'checks.mjs');
  writeFileSync(file, 'export const Status = () => {};');
  const cluster = await startSteadyCluster({
    nodes: 2,
    overrides: ({ nth }) => ({ env: nth === 1 ? { INSTAFACE_FUNCTIONS: file } : {} }),
  });
  onTestFinished(() => cluster.stop());
  for (const node of cluster.nodes)
    await expect
      .poll(async () => JSON.stringify((await node.health(1_000))?.['degraded']), { timeout: 30_000 })
      .toContain('the file with the functions is at n1, but not at n2');
});
