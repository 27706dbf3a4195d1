// Goal: no address of a strict app gives the metadata of a picture, and exports keep the originals. Method: an app in this process, over HTTP.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import sharp from 'sharp';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { exportGraph } from '#server/files/transfer/export-graph.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { idsPerEntryMax, type EntityId } from '#server/graph/identifiers.ts';
import { keyOfPicture, pictureType } from '#server/modules/pictures/stored-pictures.ts';
import { animation, download, photo } from '#server/modules/pictures/testing/photos.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const schema = `extend schema @strict
type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String! face: Picture pass: PrivatePicture }`;
const place = 'Downing Street';

let graph: Graph;
beforeAll(async () => {
  graph = await start({ schema, social: false, memory: true, port: 0, env: steadyEnv });
});
afterAll(() => graph.stop());

const send = (file: Buffer, options = {}) => graph.sendPicture(new Blob([new Uint8Array(file)]), options);
const filled = (background: string) => sharp({ create: { width: 60, height: 40, channels: 3, background } });

async function copyOf(file: Buffer) {
  // A browser may still have the original, from before the app became strict.
  const headers = { 'if-none-match': `"${keyOfPicture(file)}"` };
  const response = await fetch(`${graph.url}/${await send(file)}`, { headers });
  expect(response.status).toBe(200);
  const bytes = Buffer.from(await response.arrayBuffer());
  const metadata = await sharp(bytes).metadata();
  expect(response.headers.get('content-type')).toBe(`image/${metadata.format}`);
  expect([bytes.includes(place), metadata.exif, metadata.xmp, metadata.comments]).toEqual([
    false,
    undefined,
    undefined,
    undefined,
  ]);
  return { bytes, ...metadata };
}

test.each(['jpeg', 'png', 'webp', 'avif'] as const)(
  'a %s file is upright, and keeps only its colour profile',
  async (format) => {
    const file = await filled('teal')
      .withMetadata({ orientation: 6 })
      .withIccProfile('p3')
      .withExifMerge({ IFD0: { ImageDescription: place } })
      .withXmp(`<x:xmpmeta xmlns:x="adobe:ns:meta/">${place}</x:xmpmeta>`)
      .toFormat(format)
      .toBuffer();
    expect(file.includes(place)).toBe(true);
    const { width, height, icc } = await copyOf(file);
    expect([width, height, icc]).toEqual([40, 60, (await sharp(file).metadata()).icc]);
  },
);

test.each([
  ['Display P3', filled('teal').withIccProfile('p3').jpeg()],
  ['CMYK', filled('teal').withIccProfile('cmyk').toColourspace('cmyk').jpeg()],
  ['16 bits', filled('teal').toColourspace('rgb16').withIccProfile('srgb').png()],
  ['a palette with transparency', filled('teal').ensureAlpha(0.5).png({ palette: true })],
])('colours in %s stay', async (_name, image) => {
  const pixelOf = async (file: Buffer) => [
    ...(await sharp(file).withIccProfile('srgb').raw().toBuffer()).subarray(0, 4),
  ];
  const file = await image.toBuffer();
  const wanted = (await pixelOf(file)).map((value): unknown => expect.closeTo(value, -1.3));
  expect(await pixelOf((await copyOf(file)).bytes)).toEqual(wanted);
});

test('text chunks, comments and appended pictures are gone', async () => {
  const [png, jpeg] = [await filled('red').png().toBuffer(), await filled('red').jpeg().toBuffer()];
  const chunk = Buffer.from(`....tEXtPlace\0${place}....`);
  chunk.writeUInt32BE(chunk.length - 12);
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
  const comment = Buffer.from([0xff, 0xfe, 0, place.length + 2, ...Buffer.from(place)]);
  const appended = await photo(place, 9_000);
  expect((await copyOf(Buffer.concat([png.subarray(0, 33), chunk, png.subarray(33), appended]))).width).toBe(60);
  expect((await copyOf(Buffer.concat([jpeg.subarray(0, 2), comment, jpeg.subarray(2), appended]))).width).toBe(60);
});

test.each(['gif', 'webp'] as const)('an animated %s file keeps its frames', async (format) => {
  const frames = await Promise.all(['red', 'blue'].map((colour) => filled(colour).png().toBuffer()));
  const file = await sharp(frames, { join: { animated: true } })
    .toFormat(format, { delay: [100, 300] })
    .toBuffer();
  expect(await copyOf(Buffer.concat([file, Buffer.from(place)]))).toMatchObject({
    format,
    pages: 2,
    delay: [100, 300],
  });
});

test('an animated AVIF file becomes still, and a damaged file is not served', async () => {
  expect((await copyOf(animation())).format).toBe('webp');
  expect(await download(graph.url, await send(Buffer.from(`GIF89a ${place}`)))).toBeGreaterThan(400);
});

test('a copy that is too large for memory is the same when it comes from the store', async () => {
  const raw = { width: 1_500, height: 1_000, channels: 3 } as const;
  const file = await sharp(randomBytes(4_500_000), { raw }).png().toBuffer();
  expect((await copyOf(file)).bytes.equals((await copyOf(file)).bytes)).toBe(true);
});

test.each([9_000, 400_000])('of photos with %i bytes, only an export has the originals', async (bytes) => {
  const files = [await photo('face', bytes), await photo('pass', bytes)] as const;
  const input = { name: `p${bytes}`, face: await send(files[0]), pass: await send(files[1], { private: true }) };
  const create = 'mutation ($input: CreatePersonInput!) { it: createPerson(input: $input) { person { face pass } } }';
  const { it } = await graph.mutate<{ it: { person: Record<string, string> } }>(create, { input });
  for (const address of Object.values(it.person)) expect(await download(graph.url, address, files[0])).toBe('copy');
  const file = join(testFolder(), 'graph.jsonl');
  await exportGraph({ file, urls: [graph.url], onProgress: () => undefined });
  for (const original of files) expect(readFileSync(file, 'utf8').includes(original.toString('base64'))).toBe(true);
});

test('GraphQL does not show the entity that holds the bytes', async () => {
  const file = await photo('hidden', 9_000);
  await send(file);
  for (let index = 1; index < 100; index++)
    for (const type of [pictureType, 'Person']) {
      const id = encodeGlobalId(type, (index * idsPerEntryMax) as EntityId);
      const answer = await graph.execute(`{ node(id: "${id}") { ... on Entity { properties } } }`);
      expect(JSON.stringify(answer.data)).not.toContain(file.toString('base64', 0, 30));
    }
});
