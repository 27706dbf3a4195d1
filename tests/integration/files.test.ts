// Goal: an app takes the files that its schema allows, serves them safely and in ranges, and takes them down. Method: an app in this process, over HTTP.
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, countOnlyProcessorTime } from '#tests/functions/app-with-functions.ts';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const schema = `extend schema @strict
type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) {
  name: String!
  face: Picture
  papers: [File!] @constraint(maxItems: 3, maxBytes: 1000000)
  video: File @constraint(types: ["video/*"], maxBytes: 2000000)
  track: PrivateFile @constraint(types: [".gpx"]) @access(read: ["self"])
}
type Post @entity @access(read: ["everybody"], write: ["signedIn"]) { picture: Picture  file: File @constraint(maxBytes: 1000) }
extend type Mutation { remove(address: String!): Boolean @access(call: ["signedIn"]) }`;
const functions = `export const Post = (post, before, graph) => {
  if (post === null) graph.operator.discardFile([before.picture, before.file]);
};
export const remove = ({ address }, graph) => graph.takeDownFile(address);`;

async function site() {
  countOnlyProcessorTime();
  const data = testFolder();
  const { graph } = await appWith(schema, functions, { data, social: false, port: 0, env: steadyEnv });
  const ids: Record<string, string> = {};
  for (const name of ['ada', 'bob'])
    ids[name] = await idOf(
      graph.mutate(`mutation { it: createPerson(input: { name: "${name}" }) { it: person { id } } }`),
    );
  return {
    graph,
    set: (name: string, values: object) =>
      graph.as(name).mutate('mutation ($input: UpdatePersonInput!) { updatePerson(input: $input) { person { id } } }', {
        input: { id: ids[name], ...values },
      }),
    get: (address: string, headers = {}, method = 'GET') => fetch(`${graph.url}/${address}`, { headers, method }),
    objects: () => readdirSync(join(data, 'graph.db.pictures')).filter((name) => !name.startsWith('.')),
  };
}

async function idOf(created: Promise<unknown>): Promise<string> {
  return ((await created) as { it: { it: { id: string } } }).it.it.id;
}

const post = (graph: Pick<Graph, 'mutate'>, input: object) =>
  idOf(
    graph.mutate('mutation ($input: CreatePostInput!) { it: createPost(input: $input) { it: post { id } } }', {
      input,
    }),
  );
const deletePost = (graph: Pick<Graph, 'mutate'>, id: string) =>
  graph.mutate(`mutation { deletePost(input: { id: "${id}" }) { commit { index } } }`);
const takeDown = (graph: Pick<Graph, 'mutate'>, address: string) =>
  graph.mutate('mutation ($address: String!) { takeDownFile(address: $address) { index } }', { address });
const pdf = (name: string, bytes = 100) => new File([randomBytes(bytes)], name, { type: 'application/pdf' });

test('a file has its name, type and size, and each sender sees only the name that they gave', async () => {
  const { get, graph, set } = await site();
  const client = connect([graph.url]);
  onTestFinished(() => client.close());
  const file = pdf('Größe "1"; ../a\r\n\u202e.pdf');
  const papers = [
    await client.sendFile(file),
    await client.sendFile(file, { name: 'other.pdf' }),
    await client.sendFile(new Uint8Array()),
  ];
  await set('ada', { papers });
  expect(await graph.query('{ person(name: "ada") { papersDetails { url name type size } } }')).toEqual({
    person: {
      papersDetails: [
        { url: papers[0], name: 'Größe "1"; .._a___.pdf', type: 'application/pdf', size: 100 },
        { url: papers[1], name: 'other.pdf', type: 'application/pdf', size: 100 },
        { url: papers[2], name: 'file', type: 'application/octet-stream', size: 0 },
      ],
    },
  });
  const found = await get(papers[0] ?? '');
  expect(await found.bytes()).toEqual(await file.bytes());
  expect(found.headers.get('content-disposition')).toBe(
    `inline; filename="Gr__e _1__ .._a___.pdf"; filename*=UTF-8''Gr%C3%B6%C3%9Fe%20%221%22%3B%20.._a___.pdf`,
  );
  const { person } = await graph.query<{ person: { papersDetails: { url: string }[] } }>(
    '{ person(name: "ada") { papersDetails(download: true) { url } } }',
  );
  expect((await get(person.papersDetails[1]?.url ?? '')).headers.get('content-disposition')).toMatch(/^attachment;/);
  expect(await (await get(papers[2] ?? '', { range: 'bytes=-5' })).text()).toBe('');
});

test('the upload is bounded by the most generous property, and the leader checks each property', async () => {
  const { graph, set } = await site();
  const video = (bytes: number) => graph.sendFile(new Uint8Array(bytes), { type: 'Video/WebM;codecs=vp8' });
  await expect(graph.sendFile(pdf('a.pdf', 1_000_001))).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await expect(video(2_000_001)).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await expect(graph.sendFile(pdf('a.pdf'), { private: true })).rejects.toThrow('must be one of .gpx');
  await expect(graph.sendFile(pdf('a'.repeat(256)))).rejects.toMatchObject({ code: 'BAD_INPUT' });
  await expect(graph.sendFile(pdf('a'), { type: 'a/b\r\nc: d' })).rejects.toMatchObject({ code: 'BAD_INPUT' });
  const large = await video(2_000_000);
  await set('ada', { video: large });
  await expect(set('ada', { papers: [large] })).rejects.toThrow('papers may have at most 1000000 bytes');
  await expect(set('ada', { video: await graph.sendFile(pdf('a.pdf')) })).rejects.toThrow('must be one of video/*');
});

test('pictures are bounded in the same way, whether they are small or large', async () => {
  const limited = `type Book @entity {
    icon: Picture @constraint(maxBytes: 9000)
    pages: [Picture!] @constraint(maxBytes: 400000)
    cover: Picture @constraint(maxBytes: 500000)
    scan: PrivatePicture @constraint(maxBytes: 9001)
  }`;
  const { graph } = await appWith(limited, {}, { data: testFolder(), social: false, port: 0, env: steadyEnv });
  const send = async (bytes: number, options = {}) => graph.sendPicture(await photo('a', bytes), options);
  const create = (input: object) =>
    graph.mutate('mutation ($input: CreateBookInput!) { createBook(input: $input) { __typename } }', { input });
  await expect(send(500_001)).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await expect(send(9_002, { private: true })).rejects.toMatchObject({ code: 'TOO_LARGE' });
  // A stream does not announce its size.
  const stream = { method: 'POST', duplex: 'half', headers: { 'content-type': 'image/jpeg' } } as const;
  const body = new Blob([await photo('a', 9_002)]).stream();
  expect(await (await fetch(`${graph.url}/pictures?private`, { ...stream, body })).text()).toContain('TOO_LARGE');

  const [icon, page, cover] = [await send(9_000), await send(400_000), await send(500_000)];
  await create({ icon, pages: [icon, page], cover, scan: await send(9_001, { private: true }) });
  for (const input of [{ icon: await send(9_001) }, { icon: page }, { pages: [page, await send(400_001)] }])
    await expect(create(input)).rejects.toMatchObject({ code: 'TOO_LARGE', field: Object.keys(input)[0] });
});

test('an app without such properties takes no files, and its own type File keeps its name', async () => {
  const own = 'type File @entity { cover: Picture  scan: InstafaceFile }  type TakeDownFile @entity { a: Int }';
  const { graph } = await appWith(own, 'export const File = () => {};');
  await expect(graph.sendFile(pdf('a.pdf'), { private: true })).rejects.toThrow('no property of the type PrivateFile');
  const create = `mutation { createFile(input: { scan: "${await graph.sendFile(pdf('a.pdf'))}" }) { file { scanDetails { name } } } }`;
  expect(await graph.mutate(create)).toEqual({ createFile: { file: { scanDetails: { name: 'a.pdf' } } } });
});

test.each([
  ['a: String @constraint(maxBytes: 1)', 'is for properties of the type File'],
  ['a: Picture @constraint(types: ["image/png"])', 'types is for properties of the type File or PrivateFile'],
  ['a: Picture @constraint(maxBytes: 26214401)', 'a picture can have at most 26214400 bytes'],
  ['a: PrivatePicture @constraint(maxBytes: 0)', 'no value could meet it'],
  ['a: File @constraint(maxLength: 1)', 'is for texts'],
  ['a: File @constraint(maxBytes: 2000000000)', 'at most 1073741824 bytes'],
  ['a: File @constraint(types: ["pdf"])', '"pdf" is not like'],
  ['a: File @constraint(types: [])', 'no value could meet it'],
])('refuses the schema %s', async (field, problem) => {
  await expect(appWith(`type Note @entity { ${field} }`, {})).rejects.toThrow(problem);
});

test('a private file is for the readers of its property, and no file leads to a picture', async () => {
  const { get, graph, set } = await site();
  const track = await graph.sendFile(Buffer.from('<gpx/>'), { name: 'Run.GPX', private: true, subject: 'ada' });
  await expect(set('bob', { track })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await expect(set('ada', { papers: [track] })).rejects.toThrow('File must be');
  await set('ada', { track });
  const query = '{ person(name: "ada") { track trackDetails { url name } } }';
  expect(await graph.as('bob').query(query)).toEqual({ person: { track: null, trackDetails: null } });
  const { person } = await graph.as('ada').query<{ person: { track: string } }>(query);
  expect(person).toMatchObject({ trackDetails: { url: person.track, name: 'Run.GPX' } });
  expect([await (await get(person.track)).text(), (await get(track)).status]).toEqual(['<gpx/>', 404]);

  const face = await graph.sendPicture(await photo('face'));
  await expect(set('ada', { video: face })).rejects.toThrow('File must be');
  await expect(set('ada', { papers: [face.replace('pictures', 'files')] })).rejects.toMatchObject({
    code: 'NOT_FOUND',
  });
  expect((await get(face.replace('pictures', 'files'))).status).toBe(404);
  await takeDown(graph, `${graph.url}/${person.track}`);
  expect((await get(person.track)).status).toBe(404);
});

test('serves single ranges', async () => {
  const { get, graph } = await site();
  const address = await graph.sendFile(Buffer.from('0123456789'), { type: 'video/webm' });
  const etag = String((await get(address)).headers.get('etag'));
  const ask = async (range: string, others = {}, method = 'GET') => {
    const found = await get(address, { range, ...others }, method);
    return [found.status, found.headers.get('content-range'), found.ok ? await found.text() : ''];
  };
  const whole = [200, null, '0123456789'];
  expect(await ask('bytes=2-4')).toEqual([206, 'bytes 2-4/10', '234']);
  expect(await ask('bytes=8-')).toEqual([206, 'bytes 8-9/10', '89']);
  expect(await ask(`bytes=9-${'9'.repeat(400)}`)).toEqual([206, 'bytes 9-9/10', '9']);
  expect(await ask('bytes=-3')).toEqual([206, 'bytes 7-9/10', '789']);
  expect(await ask('bytes=-30')).toEqual([206, 'bytes 0-9/10', '0123456789']);
  for (const range of ['bytes=10-', 'bytes=-0']) expect(await ask(range)).toEqual([416, 'bytes */10', '']);
  for (const range of ['bytes=4-2', 'bytes=0-1,4-5', 'lines=1-2', 'bytes=-']) expect(await ask(range)).toEqual(whole);
  expect(await ask('bytes=2-4', { 'if-range': etag })).toEqual([206, 'bytes 2-4/10', '234']);
  for (const other of [`W/${etag}`, '"other"']) expect(await ask('bytes=2-4', { 'if-range': other })).toEqual(whole);
  expect(await ask('bytes=2-4', {}, 'HEAD')).toEqual([200, null, '']);
  for (const bytes of [9_000, 400_000]) {
    const picture = await graph.sendPicture(await photo('sea', bytes));
    const part = await get(`${picture}?size=tiny`, { range: 'bytes=8-11' });
    expect([part.status, await part.text()]).toEqual([206, 'WEBP']);
  }
});

test.each(['text/html', 'application/xhtml+xml', 'text/xml', 'text/javascript', 'image/svg+xml'])(
  'a file of the type %s is only a download',
  async (type) => {
    const { get, graph } = await site();
    const { headers } = await get(await graph.sendFile(Buffer.from('<script/>'), { type }));
    expect(Object.fromEntries(headers)).toMatchObject({
      'content-type': type === 'image/svg+xml' ? type : 'application/octet-stream',
      'content-disposition': expect.stringMatching(/^attachment;/),
      'content-security-policy': "default-src 'none'; sandbox",
      'x-content-type-options': 'nosniff',
    });
  },
);

test('what an operator takes down is gone in all sizes, leaves the store, and cannot be sent again', async () => {
  const { get, graph, objects, set } = await site();
  const [small, large, file] = [await photo('small', 9_000), await photo('large'), pdf('a.pdf')];
  const pictures = [await graph.sendPicture(small), await graph.sendPicture(large)];
  const papers = [await graph.sendFile(file), await graph.sendFile(pdf('kept.pdf'))];
  await set('ada', { face: pictures[0], papers });
  const details = '{ person(name: "ada") { papers papersDetails { name } } }';
  const live = graph.live(details)[Symbol.asyncIterator]();
  await live.next();
  const addresses = [...pictures.flatMap((each) => [each, `${each}?size=small`]), papers[0] ?? ''];
  const etags = await Promise.all(addresses.map(async (each) => (await get(each, {}, 'HEAD')).headers.get('etag')));
  const [paper = ''] = papers;
  await expect(takeDown(graph.as('ada'), paper)).rejects.toMatchObject({ code: 'FORBIDDEN' });
  await expect(graph.as('ada').mutate(`mutation { remove(address: "${paper}") }`)).rejects.toThrow('graph.operator');
  await expect(takeDown(graph, 'a.pdf')).rejects.toMatchObject({ code: 'BAD_INPUT' });

  for (const address of [...pictures, paper, paper]) await takeDown(graph, address);
  for (const [nth, address] of addresses.entries())
    expect((await get(address, { 'if-none-match': etags[nth] ?? expect.unreachable() })).status).toBe(404);
  expect((await live.next()).value).toEqual({ person: { papers, papersDetails: [{ name: 'kept.pdf' }] } });
  await live.return?.();
  for (const sending of [() => graph.sendPicture(small), () => graph.sendPicture(large), () => graph.sendFile(file)])
    await expect(sending()).rejects.toThrow('was taken down');
  await expect(set('bob', { papers })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await set('ada', { papers: papers.toReversed() });
  await expect.poll(objects, { timeout: 30_000 }).toEqual([expect.stringContaining(papers[1]?.slice(6) ?? '')]);
}, 60_000);

test('a trigger discards the files of a deleted post, but not what others still use', async () => {
  const { graph, set } = await site();
  const [own, ofAda] = [await photo('own', 9_000), await photo('ada', 9_000)];
  const [picture, face, file] = [
    await graph.sendPicture(own),
    await graph.sendPicture(ofAda),
    await graph.sendFile(pdf('a')),
  ];
  await set('ada', { face });
  const bob = graph.as('bob');
  for (const input of [{ picture, file }, { picture: face }, {}]) await deletePost(bob, await post(bob, input));
  const statuses = () => Promise.all([picture, file, face].map((address) => download(graph.url, address)));
  expect(await statuses()).toEqual([404, 404, 200]);
  await post(bob, { picture: await graph.sendPicture(own) });
  expect(await statuses()).toEqual([200, 404, 200]);
});
