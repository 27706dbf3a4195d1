// Goal: one client's files cost only that client, and no transfer that moves is cut. Method: an app in this process, over HTTP.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { statfsSync } from 'node:fs';
import { request, ServerResponse, type IncomingMessage, type RequestOptions } from 'node:http';
import { connect as dial } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, type Client, type GraphError } from '#server/client/client.ts';
import { degradedIn, healthAt } from '#server/client/node-health.ts';
import { start } from '#server/embedded/start.ts';
import { downloadBehindMsMax } from '#server/gateway/http/slow-consumers.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { mayMount, mountSmall } from '#tests/support/services/small-disk.ts';

const schema = `
type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }
type Post @entity @access(read: ["everybody"], write: ["signedIn"]) { file: File }`;
const patiently = { timeout: 60_000, interval: 200 };

async function site(env = {}, data = testFolder()) {
  const graph = await start({ schema, data, social: false, port: 0, env: { ...steadyEnv, ...env } });
  onTestFinished(() => graph.stop());
  // The people are there already after a restart.
  for (const name of ['ada', 'bob'])
    await graph.execute(`mutation { createPerson(input: { name: "${name}" }) { person { id } } }`);
  const as = (name?: string): Client => connect([graph.url], { ...(name && { as: name }), patienceMs: 0 });
  return { graph, ada: as('ada'), bob: as('bob'), operator: as() };
}

const outcomeOf = (sending: Promise<string>) =>
  sending.then(
    () => 'taken',
    ({ code, reason }: GraphError) => reason ?? code,
  );
const send = (client: Client, bytes: number) => outcomeOf(client.sendFile(randomBytes(bytes)));
const post = (client: Client, file: string) =>
  client.mutate(`mutation { createPost(input: { file: "${file}" }) { post { id } } }`);

/** Sends the headers of a request, and leaves the body of the answer unread. */
function open(url: string, options: RequestOptions = {}): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const sent = request(url, { ...options, agent: false }, resolve).on('error', reject);
    onTestFinished(() => void sent.destroy());
    sent.flushHeaders();
  });
}

test('a client with too many unused bytes is refused alone, also after a restart, until it uses them', async () => {
  const [env, data] = [{ INSTAFACE_UNUSED_UPLOAD_BYTES_MAX: '1000' }, testFolder()];
  const before = await site(env, data);
  const file = await before.ada.sendFile(randomBytes(600));
  await before.ada.sendPicture(Buffer.from('GIF89a'.padEnd(600)));
  await before.graph.stop();
  const { ada, bob, graph, operator } = await site(env, data);
  expect(await send(ada, 1)).toBe('UNUSED_UPLOADS');
  expect(await outcomeOf(graph.sendFile(randomBytes(1), { subject: 'ada' }))).toBe('UNUSED_UPLOADS');
  for (const other of [bob, operator, operator]) expect(await send(other, 2_000)).toBe('taken');
  await post(ada, file);
  const together = await Promise.all([send(ada, 600), send(ada, 600), send(ada, 600)]);
  expect(together.filter((each) => each === 'taken')).toHaveLength(1);
});

test.runIf(mayMount)('a person leaves room for others, and nobody takes the space of the log', async () => {
  const data = testFolder();
  mountSmall(data);
  onTestFinished(() => void execFileSync('umount', ['--lazy', data]));
  const { ada, bob, graph, operator } = await site({}, data);
  await expect.poll(() => send(ada, 2_000_000), patiently).toBe('UNUSED_UPLOADS');
  const file = await bob.sendFile(randomBytes(2_000_000));
  // These announce no size, and would together fill the disk several times.
  const streamed = Array.from({ length: 8 }, async () => {
    const body = new Blob([randomBytes(20_000_000)]).stream();
    const options = { method: 'POST', body, duplex: 'half', headers: { 'content-type': 'video/mp4' } } as const;
    return (await fetch(`${graph.url}/files`, options)).text();
  });
  for (const answer of await Promise.all(streamed)) expect(answer).toContain('DISK_FULL');
  await expect.poll(() => send(operator, 1_500_000), patiently).toBe('DISK_FULL');
  const { bavail, blocks } = statfsSync(data);
  expect(bavail / blocks).toBeGreaterThan(0.3);
  await post(bob, file);
  await expect
    .poll(async () => String(degradedIn(await healthAt(graph.url, 10_000))), patiently)
    .toContain('little space');
  expect(await (await fetch(`${graph.url}/metrics`)).text()).toMatch(/^instaface_upload_space_available\S* 0/m);
});

test('a file that is too large is refused before its first byte', async () => {
  const { ada, graph } = await site();
  const onProgress = vi.fn<() => void>();
  expect(await outcomeOf(ada.sendFile(Buffer.alloc(30e6), { onProgress }))).toBe('TOO_LARGE');
  expect(await outcomeOf(ada.sendPicture(Buffer.alloc(30e6), { onProgress }))).toBe('TOO_LARGE');
  expect(onProgress).not.toHaveBeenCalled();
  const headers = { 'content-type': 'video/mp4', 'content-length': 30e6 };
  expect((await open(`${graph.url}/files`, { method: 'POST', headers })).statusCode).toBe(413);
  expect((await fetch(`${graph.url}/files/check?bytes=-1`, { method: 'POST' })).status).toBe(400);
});

test.each([0, 2_000_000])('an upload of %i bytes reports its progress', async (total) => {
  const { ada } = await site();
  const bytes = randomBytes(total);
  for (const content of [bytes, new Blob([bytes])]) {
    const seen: number[] = [];
    const file = await ada.sendFile(content, { onProgress: ({ loaded }) => seen.push(loaded) });
    expect([file, seen[0], seen.at(-1)]).toEqual([await ada.sendFile(bytes), 0, total]);
    expect(new Set(seen).size).toBeGreaterThan(total / 100_000);
  }
});

test('a download may show no progress for many minutes, but not for ever', async () => {
  const { ada, graph } = await site();
  const url = `${graph.url}/${await ada.sendFile(Buffer.alloc(25e6))}`;
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const [slow, stalled] = [await open(url), await open(url)];
  /** Only the check of slow clients sees the later time. */
  const checkAfter = (ms: number): void => {
    vi.advanceTimersByTime(1_000);
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + ms);
    vi.advanceTimersByTime(1_000);
    clock.mockRestore();
  };
  // The buffers of the two fill while a third one takes the whole file.
  await buffer(await open(url));
  checkAfter(downloadBehindMsMax / 2);
  expect((await buffer(slow)).length).toBe(25e6);
  const destroy = vi.spyOn(ServerResponse.prototype, 'destroy');
  onTestFinished(() => destroy.mockRestore());
  checkAfter(downloadBehindMsMax);
  // The node leaves a moment to read the rest, which is enough over loopback.
  await expect.poll(() => destroy.mock.calls.length, patiently).toBe(1);
  await expect(buffer(stalled).then(({ length }) => length)).rejects.toThrow('aborted');
});

test('a client with too many open downloads is refused alone, until it closes them', async () => {
  const { ada, graph } = await site({ INSTAFACE_TRUSTED_NETWORK: '1', INSTAFACE_TRUSTED_PROXIES: '127.0.0.1' });
  const file = await ada.sendFile(Buffer.alloc(25e6));
  const statusFor = async (headers = {}) => (await fetch(`${graph.url}/${file}`, { method: 'HEAD', headers })).status;
  const socket = dial(Number(new URL(graph.url).port), '127.0.0.1');
  socket.write(`GET /${file} HTTP/1.1\r\nhost: localhost\r\n\r\n`.repeat(300));
  await once(socket, 'readable');
  await expect.poll(statusFor, patiently).toBe(503);
  expect(await statusFor({ 'x-forwarded-for': '192.0.2.1' })).toBe(200);
  socket.destroy();
  await expect.poll(statusFor, patiently).toBe(200);
  for (let nth = 0; nth < 3; nth++)
    await expect.poll(async () => (await open(`${graph.url}/${file}`)).statusCode, patiently).toBe(200);
});
