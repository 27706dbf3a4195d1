import { createHash } from 'node:crypto';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { pictureBytesMax } from './stored-files.ts';
import {
  gatewayConfig,
  serveGateway,
  type Answer,
  type ServedGateway,
} from '#server/gateway/testing/served-gateway.ts';

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
});
afterAll(() => gateway.close());

const gif = Buffer.from('GIF89a and its pixels');

function send(
  { fetch }: ServedGateway,
  body: Buffer | string = gif,
  headers: Record<string, string> = {},
): Promise<Answer> {
  return fetch('/pictures', { method: 'POST', body, headers: { 'content-type': 'image/gif', ...headers } });
}

const addressIn = ({ text }: Answer): string =>
  (JSON.parse(text) as { readonly data: { readonly picture: string } }).data.picture;
const problemOf = (answer: Answer): unknown => [answer.status, answer.json().errors?.[0]?.extensions['code']];

test('answers a picture at its address, as an image and nothing else, for ever', async () => {
  const sent = await send(gateway);
  const address = addressIn(sent);
  expect([sent.status, sent.headers.location]).toEqual([201, address]);
  expect(address).toMatch(/^pictures\/[\w-]{43}$/);
  const found = await gateway.fetch(`/${address}`);
  expect([found.status, found.body]).toEqual([200, gif]);
  expect(found.headers).toMatchObject({
    'content-type': 'image/gif',
    'content-length': String(gif.length),
    'cache-control': 'public, max-age=31536000, s-maxage=3600, immutable',
    'content-security-policy': "default-src 'none'; sandbox",
    'x-content-type-options': 'nosniff',
  });
  const head = await gateway.fetch(`/${address}`, { method: 'HEAD' });
  expect([head.status, head.headers['content-length'], head.text]).toEqual([200, String(gif.length), '']);
  const again = await gateway.fetch(`/${address}`, { headers: { 'if-none-match': String(found.headers.etag) } });
  expect([again.status, again.text]).toEqual([304, '']);
  const weak = await gateway.fetch(`/${address}`, { headers: { 'if-none-match': `"other", W/${found.headers.etag}` } });
  expect([weak.status, weak.headers['access-control-allow-origin']]).toEqual([304, '*']);
});

test('an entity shows the address that the picture was answered with', async () => {
  const picture = addressIn(await send(gateway));
  const create =
    'mutation ($picture: Picture) { createUser(input: { handle: "ann", name: "Ann", picture: $picture }) { user { id picture properties } } }';
  const { data } = (await gateway.post(create, { variables: { picture } })).json();
  expect(data).toMatchObject({ createUser: { user: { picture, properties: { picture } } } });
  const author = (data as { createUser: { user: { id: string } } }).createUser.user.id;
  const post = `mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { pictures pictureTexts } } }`;
  const input = { author, text: 'The sea', pictures: [picture], pictureTexts: ['Waves'] };
  expect((await gateway.post(post, { variables: { input } })).json().data).toEqual({
    postStatus: { status: { pictures: [picture], pictureTexts: ['Waves'] } },
  });
  const five = { ...input, pictures: Array.from({ length: 5 }, () => picture) };
  expect(problemOf(await gateway.post(post, { variables: { input: five } }))).toEqual([200, 'BAD_INPUT']);
  const page = await gateway.post(create, { variables: { picture: 'https://example.org/ann.png' } });
  expect(page.json().errors?.[0]?.message).toContain('Picture must be a path that POST /pictures has answered');
});

test('the file itself is no entity that a client could ask for', async () => {
  await send(gateway);
  const { id = 0 } = [...gateway.service.state.graph.entities.values()].find(({ type }) => type === '__Picture') ?? {};
  const crafted = Buffer.from(`__Picture:${id}`).toString('base64url');
  const answers = await Promise.all([
    gateway.post('query ($id: ID!) { node(id: $id) { id } }', { variables: { id: crafted } }),
    gateway.post('{ entities(type: "__Picture") { totalCount } }'),
    gateway.post('{ undeclared(all: true) { entities(type: "__Picture") { totalCount } } }'),
  ]);
  for (const answer of answers) expect(answer.json().errors?.length).toBe(1);
});

test.each([
  ['a drawing that may run scripts', '<svg xmlns="http://www.w3.org/2000/svg"/>', {}, [415, 'BAD_INPUT']],
  ['a large picture without a store', Buffer.concat([gif, Buffer.alloc(pictureBytesMax)]), {}, [413, 'TOO_LARGE']],
  ['a form of a foreign page', gif, { 'content-type': 'multipart/form-data; boundary=x' }, [415, 'BAD_INPUT']],
  ['a foreign page', gif, { origin: 'https://evil.example' }, [403, 'FORBIDDEN']],
  ['a foreign host', gif, { host: 'evil.example' }, [403, 'FORBIDDEN']],
])('refuses %s', async (_what, body, headers, problem) => {
  expect(problemOf(await send(gateway, body, headers))).toEqual(problem);
});

test.each(['/pictures/x', `/pictures/${'A'.repeat(43)}`, '/pictures/../secret.bin'])(
  'has nothing at %s',
  async (path) => {
    const answer = await gateway.fetch(path);
    expect([problemOf(answer), answer.headers['cache-control']]).toEqual([[404, 'NOT_FOUND'], 'no-store']);
  },
);

test('only clients that may write send pictures, at a limited rate; everybody who knows an address sees them', async () => {
  const digest = (token: string): string => createHash('sha256').update(token).digest('hex');
  const tokenRoles = new Map([
    [digest('reader'), 'read' as const],
    [digest('writer'), 'write' as const],
  ]);
  const guarded = await serveGateway({
    tokenRoles,
    limits: { ...gatewayConfig.limits, operationsPerSecondMax: 10 },
  });
  onTestFinished(() => guarded.close());
  const as = (token: string): Promise<Answer> => send(guarded, gif, { authorization: `Bearer ${token}` });
  expect(problemOf(await send(guarded))).toEqual([401, 'UNAUTHENTICATED']);
  expect(problemOf(await as('reader'))).toEqual([403, 'FORBIDDEN']);
  const sent = await as('writer');
  expect((await guarded.fetch(`/${addressIn(sent)}`)).status).toBe(200);
  const exporting = { method: 'POST', headers: { authorization: 'Bearer writer' } };
  expect((await guarded.fetch(`/pictures/export?address=${addressIn(sent)}`, exporting)).status).toBe(403);
  const [second, third] = [await as('writer'), await as('writer')];
  expect([second.status, problemOf(third)]).toEqual([201, [429, 'RATE_LIMITED']]);
});
