// Goal: no picture makes the decoder take more memory than the node has planned. Method: Linux records the largest size of its process.
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32, deflateSync } from 'node:zlib';
import sharp, { type Sharp } from 'sharp';
import { afterEach, expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { decoderBytesFor } from './decoder-limits.ts';
import { decoder } from './decoder.ts';
import { decodingBytes } from './decoding-memory.ts';
import type { CopySize } from './picture-sizes.ts';

const mebibyte = 2 ** 20;
/** The limit of `docs/starter-app/small-server/node.env`. */
const ofSmallServer = decoderBytesFor({ memoryBytes: 384 * mebibyte, gatewayThreads: 0 });

/** Squares of random colours, which compress about as well as a photo. */
function drawn(
  width: number,
  height: number,
  { channels = 3, side = 8 }: { channels?: 1 | 3 | 4; side?: number } = {},
) {
  const raw = { width: Math.ceil(width / side), height: Math.ceil(height / side), channels };
  return sharp(randomBytes(raw.width * raw.height * channels), { raw }).resize(width, height, { kernel: 'nearest' });
}

const plain = (width: number, height: number): Sharp =>
  sharp({ create: { width, height, channels: 3, background: 'teal' } });
const sideways = (image: Sharp): Sharp => image.withMetadata({ orientation: 6 });
const deep = (width: number, height: number): Sharp => drawn(width, height, { channels: 4 }).toColourspace('rgb16');
const frames = (image: Sharp): Promise<Sharp> =>
  Promise.all([image.clone().png().toBuffer(), image.clone().negate().png().toBuffer()]).then((each) =>
    sharp([...each, ...each], { join: { animated: true } }),
  );

const pictures: Record<string, () => Sharp | Promise<Sharp>> = {
  'a JPEG that is turned': () => sideways(drawn(4_000, 3_000)).jpeg(),
  'a progressive JPEG': () => drawn(6_000, 4_000).jpeg({ progressive: true }),
  'a progressive JPEG in CMYK': () => drawn(3_000, 2_000).toColourspace('cmyk').jpeg({ progressive: true }),
  'a PNG': () => plain(8_000, 6_000).png(),
  'a wide PNG': () => plain(200_000, 60).png(),
  'a PNG of 16 bits that is turned': () => sideways(deep(3_000, 2_000)).png({ compressionLevel: 1 }),
  'an interlaced PNG of 16 bits': () => deep(3_000, 2_000).png({ progressive: true, compressionLevel: 1 }),
  'a WebP that is turned': () => sideways(drawn(3_000, 2_000)).webp({ effort: 0 }),
  'a transparent WebP without loss that is turned': () =>
    sideways(drawn(3_000, 2_000, { channels: 4 })).webp({ lossless: true, effort: 0 }),
  'an animated WebP': async () => (await frames(plain(3_000, 2_000))).webp({ lossless: true, effort: 0 }),
  'an animated GIF': async () => (await frames(plain(3_000, 2_000))).gif({ effort: 1 }),
  'an AVIF': () => drawn(2_500, 1_500, { side: 64 }).avif({ effort: 0 }),
  'a transparent AVIF of 12 bits': () =>
    drawn(2_500, 1_500, { channels: 4, side: 64 }).avif({ effort: 0, bitdepth: 12 }),
};

function saved(file: Buffer): string {
  const path = join(testFolder(), 'picture');
  writeFileSync(path, file);
  return path;
}

/** The processes that the main thread has started. Other threads start none, and may end at any time. */
function children(): readonly string[] {
  return readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').split(' ').filter(Boolean);
}

/** Starts a new decoder, and returns what tells by how much it has grown at most, as long as it runs. */
async function newDecoder(): Promise<() => number> {
  decoder.stop();
  const before = children();
  await decoder.decode('test', { input: await plain(1, 1).png().toBuffer(), size: 'tiny', bytesMax: ofSmallServer });
  const pid = children().find((each) => !before.includes(each));
  const peak = (): number => 1_024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  const idle = peak();
  return () => peak() - idle;
}

/** The decoder may be replaced after a picture, so it is measured just before that. */
async function measured(input: string, size: CopySize, bytesMax: number) {
  const growth = await newDecoder();
  let bytes = 0;
  const stop = decoder.stop.bind(decoder);
  decoder.stop = () => ((bytes = growth()), stop());
  try {
    const { copy } = await decoder.decode('test', { input, size, bytesMax });
    return { copy, bytes: bytes || growth() };
  } finally {
    Reflect.deleteProperty(decoder, 'stop');
  }
}

afterEach(() => decoder.stop());

describeOn('Linux', 'the memory of the decoder', () => {
  test.each(Object.entries(pictures))('%s takes no more than its estimate', async (_, draw) => {
    const file = await (await draw()).toBuffer();
    const [input, metadata] = [saved(file), await sharp(file).metadata()];
    const isEncoded = metadata.format === 'heif' || metadata.space === 'cmyk' || metadata.orientation === 6;
    for (const size of ['large', 'full'] as const) {
      const estimate = decodingBytes(file, metadata, size === 'large' ? size : isEncoded ? 'encode' : 'strip');
      const { bytes } = await measured(input, size, 2 ** 32);
      expect.soft(bytes, size).toBeLessThan(estimate);
      // An estimate that is far too high would refuse pictures for nothing.
      expect.soft(estimate, size).toBeLessThan(3 * bytes + 32 * mebibyte);
    }
  });

  test.each([
    [4_032, 3_024, undefined],
    [4_624, 3_456, 6],
    [8_160, 6_120, 6],
  ])('a photo of %i × %i pixels works on the small server', async (width, height, orientation) => {
    const photo = await sideways(drawn(width, height)).jpeg().toBuffer();
    // Phones append a video.
    const file = height < 3_200 ? photo : Buffer.concat([photo], 24 * mebibyte);
    const input = saved(file);
    await decoder.decode('test', { input, size: 'tiny', laterSizes: ['large', 'full'], bytesMax: ofSmallServer });
    expect((await measured(input, 'large', ofSmallServer)).bytes).toBeLessThan(ofSmallServer);
    const { bytes, copy } = await measured(input, 'full', ofSmallServer);
    expect(bytes).toBeLessThan(ofSmallServer);
    expect(await sharp(copy).metadata()).toMatchObject({ autoOrient: { width: height, height: width } });
    expect((await sharp(copy).metadata()).orientation).toBe(orientation);
  });

  test('a picture that does not fit is refused before it is decoded, also if only a later copy would not', async () => {
    const interlaced = await plain(8_000, 8_000).png({ progressive: true, compressionLevel: 1 }).toBuffer();
    const turned = await sideways(plain(6_000, 4_000)).webp({ effort: 0 }).toBuffer();
    const growth = await newDecoder();
    const upload = (input: Buffer, laterSizes: readonly CopySize[]) =>
      decoder.decode('test', { input, size: 'tiny', laterSizes, bytesMax: ofSmallServer });
    const refusal = { code: 'TOO_LARGE', message: expect.stringMatching(/000 pixels needs more than the 192 MiB/) };
    await expect(upload(interlaced, [])).rejects.toMatchObject(refusal);
    await expect(upload(turned, ['full'])).rejects.toMatchObject(refusal);
    expect(growth()).toBeLessThan(16 * mebibyte);
    await upload(turned, ['large']);
  });

  test('a file whose header hides its size ends only the decoder, and the next picture works', async () => {
    const png = await plain(1, 1).png().toBuffer();
    // Texts are unpacked with the header, before there is an estimate.
    const texts = Array.from({ length: 40 }, (_, nth) =>
      pngChunk('zTXt', Buffer.concat([Buffer.from(`text${nth}\0\0`), deflateSync(Buffer.alloc(4 * mebibyte, 'a'))])),
    );
    const input = Buffer.concat([png.subarray(0, 33), ...texts, png.subarray(33)]);
    const task = { size: 'tiny', bytesMax: 32 * mebibyte } as const;
    await expect(decoder.decode('test', { ...task, input })).rejects.toMatchObject({ code: 'TOO_LARGE' });
    expect((await decoder.decode('test', { ...task, input: png })).original).toEqual({ width: 1, height: 1 });
  });

  test('many pictures at once take no more than one and what the decoder may keep', async () => {
    const files = await Promise.all([
      drawn(2_500, 1_500, { side: 64 }).avif({ effort: 0 }).toBuffer(),
      sideways(drawn(4_000, 3_000)).jpeg().toBuffer(),
    ]);
    await newDecoder();
    const resident = (): number =>
      children()
        .filter((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('decoder-process'))
        .map((pid) => /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0)
        .reduce<number>((sum, kibibytes) => sum + 1_024 * Number(kibibytes), 0);
    const idle = resident();
    let peak = 0;
    const watch = setInterval(() => (peak = Math.max(peak, resident())), 5);
    const tasks = Array.from({ length: 6 }, () => files).flat();
    await Promise.all(
      tasks.map((input, nth) => decoder.decode(`client ${nth}`, { input, size: 'full', bytesMax: ofSmallServer })),
    ).finally(() => clearInterval(watch));
    expect(peak - idle).toBeGreaterThan(32 * mebibyte);
    expect(peak - idle).toBeLessThan(ofSmallServer + 32 * mebibyte);
  });
});

test('the decoders of a node share half of its memory', () => {
  expect(ofSmallServer).toBe(192 * mebibyte);
  expect(decoderBytesFor({ memoryBytes: 6_000 * mebibyte, gatewayThreads: 2 })).toBe(1_000 * mebibyte);
});

test.each([
  { memory: 8_192, resident: 500, expected: 4_096 },
  { memory: 8_192, resident: 6_000, expected: 2_192 },
  { memory: 8_192, resident: 9_000, expected: 512 },
  { memory: 384, resident: 500, expected: 192 },
])('gives a picture $expected of $memory MiB if the node takes $resident', ({ memory, resident, expected }) => {
  const limits = { memoryBytes: memory * mebibyte, gatewayThreads: 0 };

  expect(decoderBytesFor(limits, resident * mebibyte)).toBe(expected * mebibyte);
});

function pngChunk(name: string, data: Buffer): Buffer {
  const chunk = Buffer.concat([Buffer.alloc(4), Buffer.from(name), data, Buffer.alloc(4)]);
  chunk.writeUInt32BE(data.length);
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
  return chunk;
}
