// Goal: photos of real size work, and a private one gives its bytes only to those who may read its property. Method: an app in this process, over HTTP.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import sharp from 'sharp';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, sessionFields } from '#server/client/client.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { signedUrlPeriodMs } from '#server/modules/files/signed-urls.ts';
import { largePictureBytesMax } from '#server/graph/limits.ts';
import { keyOfPicture } from '#server/modules/files/stored-files.ts';
import { animation, download, photo } from '#server/modules/files/testing/photos.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const schema = `
type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String! posts: [Post!]! @association(type: "posts", inverse: "by") }
type Post @entity @access(read: ["everybody"], write: ["author"]) {
  author: Person @association(type: "by", inverse: "posts")
  photo: PrivatePicture @access(read: ["author"]) @was(name: "image")
  album: [PrivatePicture!]
  cover: Picture
  note: JSON
}`;

let graph: Graph;
const people = new Map<string, string>();
beforeAll(async () => {
  graph = await start({ schema, social: false, memory: true, port: 0, env: steadyEnv });
  for (const name of ['ann', 'bob']) {
    const create = `mutation { it: createPerson(input: { name: "${name}" }) { person { id } } }`;
    people.set(name, (await graph.mutate<{ it: { person: { id: string } } }>(create)).it.person.id);
  }
});
afterAll(() => graph.stop());
afterEach(() => void vi.useRealTimers());

type Post = { id: string; photo: string };

async function post(name: string, values: object): Promise<Post> {
  const create = 'mutation ($input: CreatePostInput!) { it: createPost(input: $input) { post { id photo } } }';
  const input = { author: people.get(name), ...values };
  return (await graph.as(name).mutate<{ it: { post: Post } }>(create, { input })).it.post;
}

async function privatePost(file: Buffer<ArrayBuffer>) {
  const stored = await graph.sendPicture(new Blob([file]), { private: true, subject: 'ann' });
  return { stored, ...(await post('ann', { photo: stored })) };
}

const send = (file: Buffer): Promise<string> => connect(graph.url).sendPicture(new Blob([new Uint8Array(file)]));

describe.each([
  ['small', 9_000],
  ['large', 2_800_000],
])('a %s photo', (_size, bytes) => {
  test('is stored once, and its smaller sizes are upright and without metadata', async () => {
    const file = await photo('public', bytes);
    const cover = await send(file);
    expect([await send(file), await download(graph.url, cover, file)]).toEqual([cover, 'copy']);
    const { id } = await post('ann', { cover });
    const sizes = `whole: coverDetails { url width height } small: coverDetails(size: SMALL) { url width height }
      large: coverDetails(size: LARGE) { width } albumDetails { url }`;
    expect(await graph.query(`{ post(id: "${id}") { ${sizes} } }`)).toEqual({
      post: {
        whole: { url: cover, width: 400, height: 600 },
        small: { url: `${cover}?size=small`, width: 320, height: 480 },
        large: { width: 400 },
        albumDetails: null,
      },
    });
    const small = await sharp(await (await fetch(`${graph.url}/${cover}?size=small`)).bytes()).metadata();
    expect([small.format, small.width, small.height, small.exif]).toEqual(['webp', 320, 480, undefined]);
    expect(await download(graph.url, `${cover}?size=481`)).toBe(400);
  });

  test('that is private needs a signed address, which ends with its post', async () => {
    const file = await photo('private', bytes);
    const { id, photo: signed, stored } = await privatePost(file);
    const other = await privatePost(await photo('other', bytes));
    expect(await download(graph.url, signed, file)).toBe('copy');
    const small = await fetch(`${graph.url}/${signed}&size=small`, { method: 'HEAD' });
    expect(small.headers.get('cache-control')).toMatch(/^private, max-age=\d{4}$/);
    const refused = [
      stored,
      `${stored}?size=small`,
      stored.replace('private-', ''),
      `pictures/${keyOfPicture(file)}`,
      other.photo.replace(other.stored, stored),
      signed.replace('.', '.1'),
    ];
    for (const address of refused) expect(await download(graph.url, address), address).toBe(404);
    const query = `{ post(id: "${id}") { photo photoDetails { width } properties } }`;
    expect(await graph.as('ann').query(query)).toMatchObject({
      post: { photoDetails: { width: 400 }, properties: { photo: stored } },
    });
    expect(await graph.as('bob').query(query)).toEqual({ post: { photo: null, photoDetails: null, properties: {} } });
    await post('ann', { album: [signed] });
    await graph.mutate(`mutation { deletePost(input: { id: "${id}" }) { __typename } }`);
    for (const address of [signed, `${signed}&size=small`]) expect(await download(graph.url, address)).toBe(404);
  });
});

test('only who has sent a private picture can put it into a property', async () => {
  const file = await photo('hers');
  const { photo: signed, stored } = await privatePost(file);
  for (const values of [{ photo: stored }, { album: [signed] }, { note: stored }])
    await expect(post('bob', values)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  for (const values of [{ cover: stored }, { photo: await send(file) }])
    await expect(post('ann', values)).rejects.toMatchObject({ code: 'BAD_INPUT' });
  const { id } = await post('bob', { note: { nested: stored } });
  const move = `mutation { updateEntity(input: { id: "${id}", properties: { photo: "${stored}" } }) { __typename } }`;
  await expect(graph.as('bob').mutate(move)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await graph.sendPicture(new Blob([file]), { private: true, subject: 'bob' });
  await graph.as('bob').mutate(move);
  await post('ann', { photo: stored });
});

test('no query names or shows the secret that signs addresses', async () => {
  await privatePost(await photo('any'));
  const list = 'entities(type: "__PictureSecret") { nodes { properties } }';
  for (const query of [`{ ${list} }`, `{ undeclared(all: true) { ${list} } }`])
    await expect(graph.query(query)).rejects.toThrow('__PictureSecret');
});

test('a ban and an expired token are answered, although the client is still sending', async () => {
  await using strict = await start({
    schema:
      'extend type User { isBanned: Boolean @index @access(write: []), face: PrivatePicture } extend scalar Picture @deny(caller: { isBanned: { eq: true } })',
    memory: true,
    port: 0,
    env: { ...steadyEnv, INSTAFACE_ACCOUNTS: '1', INSTAFACE_CLUSTER_SECRET: 'a secret that only this test has' },
  });
  const file = new Blob([await photo('refused', 10_000_000)]);
  const client = connect(strict.url);
  onTestFinished(() => client.close());
  await client.signInWith(
    `mutation { signUp(input: { handle: "eve", name: "Eve" }, password: "a long walk by the sea") { ${sessionFields} } }`,
  );
  const face = await client.sendPicture(file, { private: true });
  const { me } = await client.query<{ me: { id: string } }>('{ me { id } }');
  await client.mutate(`mutation { updateUser(input: { id: "${me.id}", face: "${face}" }) { __typename } }`);
  await strict.mutate(`mutation { updateUser(input: { id: "${me.id}", isBanned: true }) { __typename } }`);
  await expect(client.sendPicture(file)).rejects.toMatchObject({ code: 'FORBIDDEN' });
  const stranger = connect(strict.url, { token: 'expired', patienceMs: 0 });
  await expect(stranger.sendPicture(file)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});

test('a damaged or oversized file gets a clear error', async () => {
  const file = await photo('bad');
  const huge = Buffer.from(file);
  // The height and width in the header of the frame.
  huge.fill(0x30, huge.lastIndexOf('ffc00011', 'hex') + 5, huge.lastIndexOf('ffc00011', 'hex') + 9);
  await expect(send(huge)).rejects.toThrow('12336 × 12336 pixels');
  await expect(send(Buffer.from(file).fill(0, 3))).rejects.toThrow('damaged');
  await expect(send(Buffer.alloc(5_000_000))).rejects.toThrow('no picture');
  await expect(send(await photo('long', largePictureBytesMax + 1))).rejects.toMatchObject({ code: 'TOO_LARGE' });
  expect(await download(graph.url, `${await send(Buffer.from('GIF89a'))}?size=tiny`)).toBe(415);
});

test('a refusal of HEIC names the format', async () => {
  for (const brand of ['heic', 'mif1'])
    await expect(send(Buffer.from(`\0\0\0\x18ftyp${brand}\0\0\0\0mif1heic`))).rejects.toThrow('HEIC');
});

test.each([8, 400_000])(
  'an animated AVIF with %i more bytes has its first frame as its smaller size',
  async (bytes) => {
    const padding = Buffer.alloc(bytes, 'free');
    padding.writeUInt32BE(bytes);
    const file = Buffer.concat([animation(), padding]);
    const address = await send(file);
    // Its copy is a WebP file.
    expect(await download(graph.url, address, file)).toBe(200);
    const small = sharp(await (await fetch(`${graph.url}/${address}?size=small`)).bytes());
    expect((await small.stats()).dominant).toEqual({ r: 248, g: 8, b: 8 });
  },
);

test('sendPicture takes bytes in any form, and says so if it gets something else', async () => {
  const file = await photo('bytes', 9_000);
  const { buffer } = new Uint8Array(file);
  const part = Buffer.concat([file, file]).subarray(file.length);
  for (const sender of [graph, connect([graph.url])]) {
    for (const form of [part, buffer, new DataView(buffer), new File([file], 'a.jpg')])
      expect(await sender.sendPicture(form)).toBe(`pictures/${keyOfPicture(file)}`);
    for (const other of ['a.jpg', undefined, null, [1], { size: 1 }, new Blob([]).stream()])
      await expect(sender.sendPicture(other as never)).rejects.toMatchObject({
        code: 'BAD_INPUT',
        message: expect.stringContaining('Uint8Array'),
      });
  }
});

test('a disk that takes no scratch file fails an upload or a smaller size only for now', async () => {
  const data = testFolder();
  await using own = await start({ data, port: 0, env: steadyEnv });
  const file = await photo('disk');
  const small = `${await own.sendPicture(file)}?size=small`;
  const scratch = join(data, 'n1', 'uploads');
  rmSync(scratch, { recursive: true });
  writeFileSync(scratch, '');
  await expect(connect([own.url]).sendPicture(file)).rejects.toMatchObject({
    code: 'PICTURES_UNAVAILABLE',
    isFinal: false,
  });
  expect(await download(own.url, small)).toBe(503);
  rmSync(scratch);
  expect(await download(own.url, small)).toBe(200);
});

// It is the last one, since it moves the clock.
test('an address expires, and neither a repeated nor a live query keeps it', async () => {
  const { id } = await privatePost(await photo('expiring'));
  const query = '{ person(name: "ann") { posts { nodes { id photo author { posts { nodes { id } } } } } } }';
  type Data = { person: { posts: { nodes: Post[] } } };
  const photoIn = (data: Data | void) => data?.person.posts.nodes.find((each) => each.id === id)?.photo ?? '';
  const endMs = Math.ceil(Date.now() / signedUrlPeriodMs) * signedUrlPeriodMs;
  vi.useFakeTimers({ toFake: ['Date'], now: endMs - 50 });
  const [client, live] = [connect(graph.url), graph.as('ann').live<Data>(query)[Symbol.asyncIterator]()];
  const first = photoIn((await live.next()).value);
  for (let round = 0; round < 4; round++) expect(photoIn(await client.query<Data>(query))).toBe(first);
  vi.setSystemTime(endMs + signedUrlPeriodMs - 1);
  expect(await download(graph.url, first)).toBe(200);
  vi.setSystemTime(endMs + signedUrlPeriodMs);
  expect(await download(graph.url, first)).toBe(404);
  expect(await download(graph.url, photoIn(await client.query<Data>(query)))).toBe(200);
  expect(await download(graph.url, photoIn((await live.next()).value))).toBe(200);
  await live.return?.();
});
