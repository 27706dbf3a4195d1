import { fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import type { StartOptions } from '#server/embedded/start.ts';
import { waitFor } from '#tests/support/wait.ts';

const operator = 'the-token-of-the-operator-of-this-test';

/** The metrics in which a node says what it has charged for. */
const charges = [
  'instaface_in_flight_bytes',
  'instaface_cached_document_bytes',
  'instaface_kept_answer_bytes',
  'instaface_cache_bytes',
  'instaface_cache_index_bytes',
];

export type MeasuredNode = Awaited<ReturnType<typeof startMeasuredNode>>;

/** A node with the app of this folder, in a process of its own. No limit of a client gets in the way. */
export async function startMeasuredNode(settings: Readonly<Record<string, string>> = {}) {
  const tokenFile = join(testFolder(), 'tokens');
  writeFileSync(tokenFile, `operate ${operator}\n`, { mode: 0o600 });
  const env = {
    INSTAFACE_TOKEN_FILE: tokenFile,
    INSTAFACE_TRUSTED_PROXIES: '127.0.0.1',
    INSTAFACE_IN_FLIGHT_BYTES_MAX: '800MiB',
    INSTAFACE_SUBSCRIPTIONS_PER_CLIENT_MAX: '10000',
    INSTAFACE_CONNECTIONS_PER_CLIENT_MAX: '10000',
    INSTAFACE_SIGN_UPS_PER_HOUR_MAX: '0',
    INSTAFACE_MUTATION_DEADLINE_MS: '60000',
    ...settings,
  };
  const schema = `${import.meta.dirname}/instaface.graphql`;
  const options: StartOptions = { schema, social: false, accounts: true, memory: true, port: 0, env };
  const child = fork(new URL('../processes/measured-node.ts', import.meta.url), [JSON.stringify(options)], {
    execArgv: ['--expose-gc', '--max-old-space-size=4096'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const url = String((await once(child, 'message'))[0]);
  const visitor = connect(url);
  onTestFinished(() => visitor.close());
  const sumOf = async (names: readonly string[]): Promise<number> => {
    const text = await (await fetch(`${url}/metrics`, { headers: { authorization: `Bearer ${operator}` } })).text();
    return names.reduce(
      (sum, name) => sum + Number(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'm').exec(text)?.[1]),
      0,
    );
  };
  return {
    url,
    ...(await seed(url)),
    /** The bytes that the node holds after a garbage collection, and those that it has charged. */
    async measure() {
      const charged = await sumOf(charges);
      child.send('measure');
      return { held: Number((await once(child, 'message'))[0]), charged };
    },
    /** Calls `send`, and resolves when the database holds a read with so many parameters, and the charges grow no more. */
    async holdDatabase(holdsFrom: number, send: () => void): Promise<void> {
      child.send({ holdsFrom });
      await once(child, 'message');
      send();
      await once(child, 'message');
      let last = -1;
      await waitFor('all queries to wait', async () => last === (last = await sumOf(charges)));
    },
    /** Resolves to the token of a new account. */
    async signUp(handle: string): Promise<string> {
      const mutation = `mutation { signUp(input: { handle: "${handle}" }, password: "a long enough phrase") { token } }`;
      return (await visitor.mutate<{ signUp: { token: string } }>(mutation)).signUp.token;
    },
    untilStreams: (count: number) =>
      waitFor(`${count} streams`, async () => (await sumOf(['instaface_subscriptions'])) === count),
  };
}

/** Ada writes 1,000 posts, in commits of 250. The last one lists items of both types. */
async function seed(url: string): Promise<{ readonly posts: readonly string[] }> {
  const graph = connect(url, { token: operator });
  onTestFinished(() => graph.close());
  const create = async (operations: readonly object[]): Promise<readonly string[]> => {
    const mutation = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
    return (await graph.mutate<{ batch: { ids: string[] } }>(mutation, { operations })).batch.ids;
  };
  const [author, ...items] = await create([
    { createPerson: { handle: 'ada' } },
    { createPost: { slug: 'first', author: '#0' } },
    { createSecret: { title: 'Secret', post: '#1' } },
  ]);
  const posts = Array.from({ length: 1_000 }, (_, rank) => {
    const title = `Post ${rank} ${'日本語 '.repeat(20)}`;
    return { createPost: { slug: `p${rank}`, title, rank, author, ...(rank === 999 && { items }) } };
  });
  const ids: string[] = [];
  while (ids.length < posts.length) ids.push(...(await create(posts.slice(ids.length, ids.length + 250))));
  return { posts: ids };
}
