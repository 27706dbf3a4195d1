// Goal: a job reads what a URL would give a browser, and no more. Method: an app in this process, without a port, whose job prints what it reads.
import { hash, randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { photo } from '#server/modules/files/testing/photos.ts';
import { appWith, change } from './app-with-functions.ts';

const schema = `
extend schema @strict
type Paper @entity @access(read: ["everybody"]) { open: File  secret: PrivateFile @access(read: [])  picture: Picture }
extend type Mutation { read(input: JSON!): Boolean @access(call: []) }`;
const functions = `
import { createHash } from 'node:crypto';
export const read = ({ input }, graph) => graph.later(report, input);
export async function report({ url, between }, client) {
  const found = { parts: 0, hasExif: false };
  try {
    const { body, headers } = await client.readFile(url);
    const hash = createHash('sha256');
    for await (const part of body) {
      hash.update(part);
      found.hasExif ||= Buffer.from(part).includes('Exif');
      if (++found.parts === 1 && between) await client.execute(between);
    }
    Object.assign(found, { hash: hash.digest('hex'), type: headers.get('content-type'), size: Number(headers.get('content-length')) });
  } catch (error) {
    found.code = error.code;
  }
  console.log('found', JSON.stringify(found));
}`;

async function start() {
  const { graph, lines } = await appWith(schema, functions, { memory: true, social: false, logLevel: 'info' });
  const reports = () => lines.flatMap((line) => /found (\{.*?\})/.exec(line.replaceAll('\\"', '"'))?.[1] ?? []);
  async function read(url: unknown, between?: string): Promise<unknown> {
    const { length } = reports();
    await change(graph, '($input: JSON!) { read(input: $input) }', { input: { url, between } });
    await expect.poll(reports, { timeout: 40_000 }).toHaveLength(length + 1);
    return JSON.parse(reports().at(-1) ?? '');
  }
  async function create(input: object) {
    type Made = { createPaper: { paper: Record<'id' | 'open' | 'secret' | 'picture', string> } };
    const mutation = '($input: CreatePaperInput!) { createPaper(input: $input) { paper { id open secret picture } } }';
    return (await change<Made>(graph, mutation, { input })).createPaper.paper;
  }
  return { graph, read, create };
}

const label = { name: 'rows.csv', type: 'text/csv' };

test('a file arrives whole, in parts of 1 MiB', async () => {
  const { graph, read } = await start();
  for (const [size, parts] of [
    [1, 1],
    [2 ** 20, 1],
    [2 ** 21 + 1, 3],
  ] as const) {
    const bytes = randomBytes(size);
    expect(await read(await graph.sendFile(bytes, label))).toMatchObject({
      parts,
      size,
      type: 'text/csv',
      hash: hash('sha256', bytes),
    });
  }
});

test('a private file needs its signed URL, and its stream ends when the entity loses it', async () => {
  const { create, graph, read } = await start();
  const bytes = randomBytes(2 ** 20 + 1);
  const stored = await graph.sendFile(bytes, { ...label, private: true });
  const { id, secret } = await create({ secret: stored });
  expect(await read(secret)).toMatchObject({ hash: hash('sha256', bytes) });
  for (const url of [stored, secret.replace(/grant=\d+/, 'grant=1')])
    expect(await read(url)).toMatchObject({ parts: 0, code: 'NOT_FOUND' });
  const deletion = `mutation { deletePaper(input: { id: "${id}" }) { deletedId } }`;
  expect(await read(secret, deletion)).toMatchObject({ parts: 1, code: 'NOT_FOUND' });
});

test('a picture has no metadata, and has its thumbnails', async () => {
  const { graph, read } = await start();
  for (const size of [10_000, 400_000]) {
    const url = await graph.sendPicture(await photo('ada', size));
    expect(await read(url)).toMatchObject({ type: 'image/jpeg', hasExif: false });
    expect(await read(`${url}?size=tiny`)).toMatchObject({ type: 'image/webp', parts: 1 });
  }
});

test('what is no file, or is taken down, has a code', async () => {
  const { graph, read } = await start();
  const url = await graph.sendFile(randomBytes(2 ** 20 + 1), label);
  for (const wrong of [null, 7, '', 'notes.txt', `${url}?size=tiny`])
    expect(await read(wrong)).toMatchObject({ code: 'BAD_INPUT' });
  expect(await read(`files/${'a'.repeat(43)}`)).toMatchObject({ code: 'NOT_FOUND' });
  const takeDown = `mutation { takeDownFile(address: "${url}") { index } }`;
  expect(await read(url, takeDown)).toMatchObject({ parts: 1, code: 'NOT_FOUND' });
});
