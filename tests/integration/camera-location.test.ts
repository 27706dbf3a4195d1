// Goal: no address of a strict app gives the metadata of a picture, and exports keep the originals. Method: an app in this process, over HTTP.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import sharp from 'sharp';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { idsPerEntryMax, type EntityId } from '#server/graph/identifiers.ts';
import { keyOfPicture, fileEntityType } from '#server/modules/files/stored-files.ts';
import { animation, download, photo } from '#server/modules/files/testing/photos.ts';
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

const insert = (file: Buffer, at: number, part: Buffer) =>
  Buffer.concat([file.subarray(0, at), part, file.subarray(at)]);
const noise = () => sharp(randomBytes(60 * 40 * 4), { raw: { width: 60, height: 40, channels: 4 } });
const jpegSegment = (code: number, text: string) => Buffer.of(0xff, code, 0, text.length + 2, ...Buffer.from(text));

function pngChunk(name: string, data: string): Buffer {
  const chunk = Buffer.from(`....${name}${data}....`, 'latin1');
  chunk.writeUInt32BE(chunk.length - 12);
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
  return chunk;
}

async function animated(format: 'gif' | 'webp'): Promise<Buffer> {
  const frames = await Promise.all(['red', 'blue'].map((colour) => filled(colour).png().toBuffer()));
  return sharp(frames, { join: { animated: true } })
    .toFormat(format, { delay: [100, 300], loop: 3 })
    .toBuffer();
}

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
  const chunk = pngChunk('tEXt', `Place\0${place}`);
  const comment = jpegSegment(0xfe, place);
  const appended = await photo(place, 9_000);
  expect((await copyOf(Buffer.concat([png.subarray(0, 33), chunk, png.subarray(33), appended]))).width).toBe(60);
  expect((await copyOf(Buffer.concat([jpeg.subarray(0, 2), comment, jpeg.subarray(2), appended]))).width).toBe(60);
});

test.each(['gif', 'webp'] as const)('an animated %s file keeps its frames', async (format) => {
  const file = await animated(format);
  expect(await copyOf(Buffer.concat([file, Buffer.from(place)]))).toMatchObject({
    format,
    pages: 2,
    delay: [100, 300],
  });
});

test.each(['jpeg', 'png', 'webp'] as const)(
  'an upright %s file loses its metadata and nothing else',
  async (format) => {
    const image = noise().withIccProfile('p3').toFormat(format);
    const plain = await image.toBuffer();
    image
      .withExif({ IFD0: { ImageDescription: place } })
      .withXmp(`<x:xmpmeta xmlns:x="adobe:ns:meta/">${place}</x:xmpmeta>`);
    for (const file of [plain, await image.toBuffer()]) expect((await copyOf(file)).bytes).toEqual(plain);
  },
);

test('a JPEG file loses its thumbnail, and all metadata between its scans', async () => {
  const plain = await noise().jpeg({ progressive: true }).toBuffer();
  const jfif = (thumbnail: string) => jpegSegment(0xe0, `JFIF\0\x01\x01\0\0\x01\0\x01${thumbnail}`);
  const segments = Buffer.concat(Array.from({ length: 16 }, (_, nth) => jpegSegment(0xe0 + nth, place)));
  const file = insert(plain, plain.lastIndexOf(Buffer.of(0xff, 0xda)), segments);
  expect((await copyOf(insert(file, 2, jfif(`\x05\x01${place}.`)))).bytes).toEqual(insert(plain, 2, jfif('\0\0')));
});

test('a GIF file loses its comments and extensions, also if it lacks its end', async () => {
  const plain = await animated('gif');
  const extensions = ['\xfe', '\xff\x0bXMP DataXMP'].map((label) => `!${label}\x0e${place}\0`).join('');
  const file = insert(plain, -1, Buffer.from(extensions, 'latin1'));
  for (const cut of [0, 1, 2]) expect((await copyOf(file.subarray(0, file.length - cut))).bytes).toEqual(plain);
});

test('a WebP file loses unknown chunks within a frame', async () => {
  const plain = await animated('webp');
  const chunk = Buffer.from(`note\x0e\0\0\0${place}`);
  const file = Buffer.concat([plain, chunk]);
  for (const at of [4, file.lastIndexOf('ANMF') + 4]) file.writeUInt32LE(file.readUInt32LE(at) + chunk.length, at);
  expect((await copyOf(file)).bytes).toEqual(plain);
});

test.each([
  ['a palette', () => noise().png({ palette: true })],
  ['16 bits', () => noise().toColourspace('rgb16').withIccProfile('p3').png()],
  ['16 bits of grey', () => noise().toColourspace('grey16').png()],
])('a PNG file with %s keeps its exact pixels and its gamma, also if it is turned', async (_name, image) => {
  const gamma = pngChunk('gAMA', '\0\x01\x86\xa0');
  const shown = async (file: Buffer) => {
    const { icc, space } = await sharp(file).metadata();
    const pixels = sharp(file, { autoOrient: true, ignoreIcc: true }).toColourspace(space).raw({ depth: 'ushort' });
    return [icc, space, file.includes(gamma), crc32(await pixels.toBuffer())];
  };
  for (const orientation of ['\x01', '\x06']) {
    const exif = pngChunk('eXIf', `MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0${orientation}\0\0\0\0\0\0`);
    const file = insert(await image().toBuffer(), 33, Buffer.concat([gamma, exif]));
    const { bytes, width } = await copyOf(file);
    expect([width, await shown(bytes)]).toEqual([orientation === '\x01' ? 60 : 40, await shown(file)]);
  }
});

test('a large JPEG file is not turned, and keeps only its orientation', async () => {
  const file = await sharp({ create: { width: 5_000, height: 3_300, channels: 3, background: 'teal' } })
    .withMetadata({ orientation: 7 })
    .withExifMerge({ IFD0: { ImageDescription: place } })
    .jpeg()
    .toBuffer();
  const copy = Buffer.from(await (await fetch(`${graph.url}/${await send(file)}`)).arrayBuffer());
  const { width, orientation, exif } = await sharp(copy).metadata();
  expect([width, orientation, exif?.length, copy.includes(place)]).toEqual([5_000, 7, 32, false]);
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
    for (const type of [fileEntityType, 'Person']) {
      const id = encodeGlobalId(type, (index * idsPerEntryMax) as EntityId);
      const answer = await graph.execute(`{ node(id: "${id}") { ... on Entity { properties } } }`);
      expect(JSON.stringify(answer.data)).not.toContain(file.toString('base64', 0, 30));
    }
});
