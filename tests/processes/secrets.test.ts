/**
 * Goal: no secret that a node is given, or that a client sends, is ever logged or printed. Method: node processes that log everything,
 * clients with valid and invalid tokens, and services that do not answer. Then every line of every log is searched, and what commands
 * print.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from 'graphql-ws';
import { SignJWT } from 'jose';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { ask, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const stopTimeoutMs = 10_000;
/** How long a changed file of tokens may take to count. Nodes check the file every few seconds. */
const renewalBoundMs = 30_000;

/** A secret that begins with its name, followed by a text that occurs nowhere else. */
const secretOf = (name: string): string => `${name}-${randomBytes(48).toString('hex')}`;

const logOf = (node: NodeProcess): string => readFileSync(join(node.folder, 'node.log'), 'utf8');

/** The names of the secrets that a text contains. */
const namesIn = (text: string, secrets: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(secrets).flatMap(([name, secret]) => (text.includes(secret) ? [name] : []));

/** Waits until a WebSocket with this token has been accepted or refused. */
function connectWith(cluster: TestCluster, token: string): Promise<void> {
  return new Promise((resolve) => {
    const url = `${cluster.urls[0]?.replace('http', 'ws')}/graphql`;
    const client = createClient({ url, webSocketImpl: WebSocket, retryAttempts: 0, connectionParams: { token } });
    const over = (): void => {
      resolve();
      void client.dispose();
    };
    client.subscribe({ query: '{ __typename }' }, { next: () => {}, error: over, complete: over });
  });
}

test('tokens, keys and the secret of the cluster stay out of logs', async () => {
  const temporary = testFolder();
  const file = (name: string, text: string): string => {
    writeFileSync(join(temporary, name), text, { mode: 0o600 });
    return join(temporary, name);
  };
  const [token, jwtSecret, clusterSecret] = [secretOf('token'), secretOf('jwt'), secretOf('cluster')];
  const [issuer, audience] = ['https://issuer.example', 'instaface'];
  const sign = (secret: string): Promise<string> =>
    new SignJWT({ role: 'write' })
      .setProtectedHeader({ alg: 'HS256' })
      .setIssuer(issuer)
      .setAudience(audience)
      .setExpirationTime('1h')
      .sign(Buffer.from(secret));
  const [signed, forged, wrong] = [await sign(jwtSecret), await sign(secretOf('other')), secretOf('wrong')];
  const cluster = await startSteadyCluster({
    env: {
      INSTAFACE_LOG_LEVEL: 'debug',
      INSTAFACE_CLUSTER_SECRET: clusterSecret,
      INSTAFACE_TOKEN_FILE: file('tokens', `operate ${token}\n`),
      INSTAFACE_JWT_SECRET_FILE: file('jwt', jwtSecret),
      INSTAFACE_JWT_ISSUER: issuer,
      INSTAFACE_JWT_AUDIENCE: audience,
    },
  });
  onTestFinished(() => cluster.stop());
  const codes = new Set<unknown>();
  for (const [nth, shown] of [token, signed, forged, wrong].entries()) {
    const headers = { authorization: `Bearer ${shown}` };
    for (const query of [
      `mutation { createUser(input: { handle: "user${nth}", name: "User" }) { commit { index } } }`,
      `mutation { setPlugged(node: "nowhere", plugged: true) { id } }`,
      '{ nothing }',
    ]) {
      const { errors } = await ask(String(cluster.urls[nth % 3]), query, {}, { headers });
      codes.add(errors?.[0]?.extensions?.['code']);
    }
    // Tokens do not belong in a URL, but people put them there.
    await fetch(`${cluster.urls[0]}/graphql?query={__typename}&token=${shown}`, { headers });
    await fetch(`${cluster.urls[0]}/metrics?token=${shown}`, { headers });
    await connectWith(cluster, shown);
  }
  // The codes show that the tokens were sent and checked.
  expect(codes).toEqual(new Set([undefined, 'NOT_FOUND', 'BAD_INPUT', 'FORBIDDEN', 'UNAUTHENTICATED']));
  await waitFor('the refusal in a log', () =>
    cluster.nodes.some((node) => logOf(node).includes('a token was refused')),
  );
  // The token is removed from its file while the nodes serve. This takes effect once the file is valid.
  file('tokens', `operate ${wrong} and more\n`);
  await waitFor('the broken file in each log', () =>
    cluster.nodes.every((node) => logOf(node).includes('INSTAFACE_TOKEN_FILE cannot be used')),
  );
  file('tokens', `operate ${wrong}\n`);
  for (const url of cluster.urls) {
    const codeOf = async (shown: string): Promise<unknown> =>
      (await ask(url, '{ __typename }', {}, { headers: { authorization: `Bearer ${shown}` } })).errors?.[0]
        ?.extensions?.['code'];
    await waitFor('the other token to count', async () => (await codeOf(wrong)) === undefined, renewalBoundMs);
    expect([await codeOf(token), await codeOf(signed)]).toEqual(['UNAUTHENTICATED', undefined]);
  }
  await Promise.all(cluster.nodes.map((node) => node.stop(stopTimeoutMs)));
  const secrets = { token, jwtSecret, clusterSecret, signed, forged, wrong };
  for (const node of cluster.nodes) expect(namesIn(logOf(node), secrets)).toEqual([]);
});

test('passwords of services stay out of logs and of what commands print', async () => {
  const temporary = testFolder();
  const [port = 0, peerPort = 0, closed = 0] = await freePorts(3);
  const secrets = { database: secretOf('database'), redis: secretOf('redis'), cluster: secretOf('cluster') };
  const databaseUrl = `mysql://instaface:${secrets.database}@127.0.0.1:${closed}/instaface`;
  const redisUrl = `redis://:${secrets.redis}@127.0.0.1:${closed}`;
  for (const redis of [null, redisUrl]) {
    const id = redis === null ? 'n1' : 'n2';
    const node = new NodeProcess({
      id,
      port,
      peerPort,
      peers: `${id}=127.0.0.1:${peerPort}`,
      publicUrls: `${id}=http://127.0.0.1:${port}`,
      dataFolder: temporary,
      databaseUrl,
      redisUrl: redis,
      secret: secrets.cluster,
      env: { INSTAFACE_LOG_LEVEL: 'debug' },
    });
    node.start();
    try {
      await waitFor(
        'the node to say which service does not answer',
        () => logOf(node).includes(`127.0.0.1:${closed}`),
        60_000,
      );
      const seen = readFileSync(`/proc/${node.pid}/cmdline`, 'utf8');
      expect(namesIn(seen, secrets)).toEqual([]);
    } finally {
      await node.stop(stopTimeoutMs);
    }
    expect(namesIn(logOf(node), secrets)).toEqual([]);
  }
  const env = {
    DATABASE_URL: databaseUrl,
    REDIS_URL: redisUrl,
    INSTAFACE_CLUSTER_SECRET: secrets.cluster,
  };
  const own = ['--id', 'n3', '--port', `${port}`, '--peer-port', `${peerPort}`, '--data', join(temporary, 'n3')];
  for (const args of [['config'], ['doctor', ...own]]) {
    const printed = await new CommandProcess(args, { env }).ended;
    const text = printed.stdout + printed.stderr;
    expect(text).toContain(`127.0.0.1:${closed}`);
    expect(namesIn(text, secrets)).toEqual([]);
  }
});
