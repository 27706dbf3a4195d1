import fs, { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { parse, visit } from 'graphql';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { connect } from '#server/client/client.ts';
import { start, type Graph, type GraphResult, type Operations, type StartOptions } from './start.ts';
import { startPatiently } from './testing/start-patiently.ts';

const schema = 'type Photo @entity(key: "url") { url: String! width: Int }';
const create =
  'mutation ($url: String!) { createEntity(input: { type: "Photo", properties: { url: $url } }) { entity { id } } }';
const urls = '{ entities(type: "Photo", first: 100) { nodes { ... on Photo { url } } } }';

async function started(options: StartOptions): Promise<Graph> {
  const graph = await startPatiently(options);
  onTestFinished(() => graph.stop());
  return graph;
}

async function addPhoto(graph: Graph, url: string): Promise<void> {
  expect((await graph.execute(create, { url })).errors).toBeUndefined();
}

async function urlsIn(graph: Graph): Promise<readonly string[]> {
  const { data, errors } = await graph.execute<{ entities: { nodes: readonly { url: string }[] } }>(urls);
  expect(errors).toBeUndefined();
  return data?.entities.nodes.map(({ url }) => url) ?? [];
}

test('graphs in memory run side by side, each with its own data, and leave nothing', async () => {
  const folder = testFolder();
  const before = process.cwd();
  process.chdir(folder);
  onTestFinished(() => process.chdir(before));
  const graphs = await Promise.all([1, 2, 3].map(() => started({ memory: true, schema })));
  await Promise.all(graphs.map((graph, place) => addPhoto(graph, `u${place}`)));
  expect(await Promise.all(graphs.map(urlsIn))).toEqual([['u0'], ['u1'], ['u2']]);
  await Promise.all(graphs.map((graph) => graph.stop()));
  expect(readdirSync(folder)).toEqual([]);
});

test('a graph in memory takes pictures, and refuses other files, as a cluster does', async () => {
  const graph = await started({
    memory: true,
    port: 0,
    schema: 'type Place @entity(key: "name") { name: String! cover: Picture }',
  });
  const cover = await graph.sendPicture(new Blob(['GIF89a']));
  const create =
    'mutation ($cover: Picture) { createPlace(input: { name: "sea", cover: $cover }) { place { cover } } }';
  expect(await graph.mutate(create, { cover })).toEqual({ createPlace: { place: { cover } } });
  expect(await (await fetch(`${graph.url}/${cover}`)).text()).toBe('GIF89a');
  await expect(graph.sendPicture(new Blob(['<svg/>']))).rejects.toMatchObject({
    name: 'GraphError',
    code: 'BAD_INPUT',
  });
});

test('a graph in a folder goes on after a new start, and only one can use the folder', async () => {
  const data = join(testFolder(), 'graph');
  const first = await started({ data, schema });
  await addPhoto(first, 'kept');
  await expect(start({ data, schema })).rejects.toMatchObject({ code: 'FOLDER_IN_USE' });
  await first.stop();
  await expect(first.execute(urls)).rejects.toMatchObject({ code: 'STOPPED' });
  const again = await started({ data, schema });
  expect(await urlsIn(again)).toEqual(['kept']);
  expect(await first.closed).toBeUndefined();
});

test.each([
  ['in memory', () => ({ memory: true }) as const],
  ['in a folder', () => ({ data: testFolder() })],
])('a graph %s that is used and stopped logs no problem', async (_where, place) => {
  const lines: string[] = [];
  const graph = await started({ ...place(), schema, log: (line) => lines.push(line) });
  await addPhoto(graph, 'u');
  await graph.stop();
  expect(lines.at(-1)).toContain('"msg":"stopped"');
  expect(lines.filter((line) => !line.includes('"level":"info"'))).toEqual([]);
});

test('a property that becomes unique finds its entities as soon as the graph has started again', async () => {
  const data = testFolder();
  const types = 'type Photo @entity(key: "url") { url: String! code: String }';
  const before = await started({ data, schema: types });
  const input = { url: 'a', code: 'x' };
  await before.execute('mutation ($input: CreatePhotoInput!) { createPhoto(input: $input) { photo { id } } }', {
    input,
  });
  await before.stop();
  const graph = await started({ data, schema: types.replace('code: String', 'code: String @unique') });
  expect((await graph.execute('{ photo(code: "x") { url } }')).data).toEqual({ photo: { url: 'a' } });
});

test('the database of a stopped graph has all that was acknowledged, for a backup or a recovery', async () => {
  const data = join(testFolder(), 'graph');
  const graph = await started({ data, schema });
  for (let count = 0; count < 10; count += 1) await addPhoto(graph, `u${count}`);
  await graph.stop();
  const database = new DatabaseSync(join(data, 'graph.db'), { readOnly: true });
  onTestFinished(() => database.close());
  expect(database.prepare(`select count(*) as photos from entity where type = 'Photo'`).get()).toEqual({ photos: 10 });
});

test.each([{ memory: true }, { data: 'folder' }])(
  'with %o every list includes what was acknowledged before',
  async (place) => {
    const graph = await started({ schema, ...('data' in place ? { data: testFolder() } : place) });
    for (let count = 1; count <= 30; count += 1) {
      await addPhoto(graph, `u${count}`);
      expect(await urlsIn(graph)).toHaveLength(count);
    }
  },
);

test('with a port, the graph starts no threads, since those are the business of the program', async () => {
  const lines: string[] = [];
  const env = { INSTAFACE_GATEWAY_THREADS: '2' };
  await started({ memory: true, port: 0, env, log: (line) => lines.push(line) });
  const listening = lines.find((line) => line.includes('"listening"'));
  expect(listening).toBeDefined();
  expect(listening).not.toContain('"threads"');
});

test('with a port, other programs get the same answers', async () => {
  const graph = await started({ memory: true, schema, port: 0 });
  await addPhoto(graph, 'a');
  const documents = [
    urls,
    '{ nonsense }',
    '{',
    '{ entity(type: "Photo", key: "b") { id } }',
    'subscription { bot { running } }',
  ];
  for (const query of documents) {
    const response = await fetch(`${graph.url}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ query }),
    });
    const { data, errors = [] } = (await response.json()) as { data?: unknown; errors?: { extensions: object }[] };
    const local = await graph.execute(query);
    expect({ data: local.data, codes: local.errors?.map(codeOf) ?? [] }, query).toEqual({
      data,
      codes: errors.map(codeOf),
    });
  }
});

test('a changed syntax tree is not taken for the text from which it was parsed', async () => {
  const graph = await started({ memory: true, schema });
  const text = '{ entities(type: "Photo") { totalCount } }';
  const changed = visit(parse(text), {
    Field: ({ name, ...node }) => ({
      ...node,
      name: name.value === 'totalCount' ? { ...name, value: '__typename' } : name,
    }),
  });
  for (const _again of [1, 2, 3]) {
    expect((await graph.execute(changed as unknown as string)).data).toEqual({
      entities: { __typename: 'EntityConnection' },
    });
    expect((await graph.execute(text)).data).toEqual({ entities: { totalCount: 0 } });
  }
});

test('the header idempotency-key has the errors of a key in the input, and a retry with it takes effect once', async () => {
  const graph = await started({ memory: true, schema, port: 0 });
  const post = async (url: string, key: string, inInput = ''): Promise<unknown> => {
    const response = await fetch(`${graph.url}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(inInput === '' && { 'idempotency-key': key }) },
      body: JSON.stringify({
        query: `mutation { createPhoto(input: { url: "${url}" ${inInput} }) { commit { replayed } } }`,
      }),
    });
    const { data, errors } = (await response.json()) as GraphResult<{ createPhoto: object | null }>;
    return errors?.map(({ message, extensions }) => ({ message, code: codeOf({ extensions }) })) ?? data?.createPhoto;
  };
  for (const key of ['', 'k'.repeat(201)])
    expect(await post('a', key)).toEqual(await post('a', key, `idempotencyKey: "${key}"`));
  expect(await post('a', 'k'.repeat(200))).toEqual({ commit: { replayed: false } });
  expect(await post('a', `"${'k'.repeat(200)}"`)).toEqual({ commit: { replayed: true } });
  expect(await post('b', 'k'.repeat(200))).toMatchObject([{ code: 'IDEMPOTENCY_MISMATCH' }]);
});

function codeOf(error: { readonly extensions: object }): unknown {
  return 'code' in error.extensions && error.extensions.code;
}

test('without a port there is no address, and the error says how to get one', async () => {
  const graph = await started({ memory: true });
  expect(() => graph.url).toThrow(expect.objectContaining({ code: 'NO_PORT' }));
});

test('documents may be texts, objects that hold a text, and syntax trees', async () => {
  const graph = await started({ memory: true, schema });
  const documents = [urls, Object.assign(new String(urls), {}), parse(urls, { noLocation: true })];
  const answers = await Promise.all(documents.map((document) => graph.execute(document as string)));
  expect(answers.map(({ data }) => data)).toEqual(documents.map(() => ({ entities: { nodes: [] } })));
  const wrong = await graph.execute(undefined as unknown as string);
  expect(wrong.errors?.map(codeOf)).toEqual(['BAD_INPUT']);
  const circle: Record<string, unknown> = {};
  circle['self'] = circle;
  expect((await graph.execute(urls, circle)).errors?.map(codeOf)).toEqual(['BAD_INPUT']);
});

test('an operation that the document does not have, or does not name, is an error in the result', async () => {
  const graph = await started({ memory: true, schema });
  const several = 'query A { __typename } query B { __typename }';
  for (const operationName of [undefined, 'C']) {
    const options = { operationName };
    expect((await graph.execute(several, {}, options)).errors?.map(codeOf)).toEqual(['BAD_INPUT']);
    const { value } = await (await graph.subscribe(several, {}, options)).next();
    expect((value as GraphResult<unknown>).errors?.map(codeOf)).toEqual(['BAD_INPUT']);
  }
  expect((await graph.execute(several, {}, { operationName: 'B' })).data).toEqual({ __typename: 'Query' });
});

test('a subscription gets what changes, and ends with its loop or with the graph', async () => {
  const graph = await started({ memory: true, schema });
  const text = 'subscription { entitiesChanged(types: ["Photo"]) { entity { ... on Photo { url } } } }';
  const [left, ended] = [await graph.subscribe(text), await graph.subscribe(text)];
  await addPhoto(graph, 'a');
  for await (const { data } of left) {
    expect(data).toEqual({ entitiesChanged: { entity: { url: 'a' } } });
    break;
  }
  expect((await ended.next()).done).toBe(false);
  const next = ended.next();
  await graph.stop();
  expect((await next).done).toBe(true);
  const other = await started({ memory: true });
  const refused = await other.subscribe('subscription { nonsense }');
  expect((await refused.next()).value?.errors?.map(codeOf)).toEqual(['BAD_INPUT']);
  expect((await refused.next()).done).toBe(true);
});

test('a live query gives the whole answer again when it has changed', async () => {
  const graph = await started({ memory: true, schema });
  const answers = await graph.subscribe(urls.replace(/^(query\s*)?/, 'query @live '));
  expect((await answers.next()).value?.data).toEqual({ entities: { nodes: [] } });
  await addPhoto(graph, 'a');
  expect((await answers.next()).value?.data).toEqual({ entities: { nodes: [{ url: 'a' }] } });
  await answers.return?.();
});

test('the program takes the lines of the log, and its errors there do not stop the graph', async () => {
  const lines: string[] = [];
  const graph = await started({
    memory: true,
    log: (line) => {
      lines.push(line);
      throw new Error('an error of the program');
    },
  });
  expect(lines.map((line) => JSON.parse(line))).toContainEqual(
    expect.objectContaining({ level: 'info', msg: 'starting' }),
  );
  expect((await graph.execute('{ users { totalCount } }')).data).toEqual({ users: { totalCount: 0 } });
});

test('every option that cannot be used is named', async () => {
  const wrong = {
    memmory: true,
    port: 70_000,
    social: 'no',
    env: { A: 1 },
    memory: true,
    data: 'x',
  } as unknown as StartOptions;
  const error = await start(wrong).catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: 'BAD_CONFIG' });
  const { message } = error as Error;
  for (const name of ['memmory', 'port is 70000', 'social is "no"', 'env is an object', 'memory and data'])
    expect(message).toContain(name);
  expect(existsSync('x')).toBe(false);
  await expect(start({ memory: true, env: { INSTAFACE_TOKENFILE: 'tokens' } })).rejects.toThrow(
    'env has INSTAFACE_TOKENFILE',
  );
  const peers = { INSTAFACE_PEERS: 'n1=127.0.0.1:1,n2=127.0.0.1:2' };
  await expect(start({ memory: true, env: peers })).rejects.toMatchObject({ code: 'BAD_CONFIG' });
});

test('the manual names every option', async () => {
  const manual = fs.readFileSync(join(programFolder, 'docs', 'reference', 'embedding.md'), 'utf8');
  const error = await start({ none: 1 } as StartOptions).catch((reason: unknown) => reason);
  const names = /allowed: (.*)$/.exec(String(error))?.[1]?.split(', ') ?? [];
  expect(names.length).toBeGreaterThan(5);
  expect(names.filter((name) => !manual.includes(`\`${name}\``))).toEqual([]);
});

test('errors in the schema are named with their lines, and the folder stays free', async () => {
  const data = testFolder();
  const broken = 'type Photo @entity {\n  url: Sting\n}';
  await expect(start({ data, schema: broken })).rejects.toMatchObject({
    code: 'SCHEMA_CONTRADICTION',
    message: expect.stringContaining('schema:2: '),
  });
  await expect(start({ data, schema: 'missing.graphql' })).rejects.toMatchObject({ code: 'BAD_CONFIG' });
  writeFileSync(join(data, 'own.graphql'), schema);
  await started({ data, schema: join(data, 'own.graphql') });
});

test('a port that is taken refuses the start, which leaves the folder free', async () => {
  const { url } = await started({ memory: true, port: 0 });
  const data = testFolder();
  await expect(start({ data, port: Number(new URL(url).port) })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  await started({ data });
});

test('a log that has lost something is refused, with the way to go on', async () => {
  const data = testFolder();
  const graph = await started({ data, schema });
  for (const url of ['a', 'b', 'c']) await addPhoto(graph, url);
  await graph.stop();
  const [segment = ''] = readdirSync(join(data, 'n1', 'log'));
  const file = join(data, 'n1', 'log', segment);
  const content = fs.readFileSync(file);
  const middle = Math.floor(content.length / 2);
  content.writeUInt8(content.readUInt8(middle) ^ 255, middle);
  writeFileSync(file, content);
  // The second start finds that the first one has set the damaged file aside.
  for (let starts = 0; starts < 2; starts += 1)
    await expect(start({ data, schema })).rejects.toMatchObject({
      code: 'LOG_DAMAGED',
      message: expect.stringContaining('instaface recover'),
    });
});

test('a disk that fails stops the graph, and the program learns why', async () => {
  const data = testFolder();
  const graph = await started({ data, schema });
  await addPhoto(graph, 'kept');
  const failure = Object.assign(new Error('EIO: i/o error, write'), { code: 'EIO' });
  const write = vi.spyOn(fs, 'write').mockImplementation((...call: unknown[]) => {
    setImmediate(call.at(-1) as (error: Error) => void, failure);
  });
  onTestFinished(() => write.mockRestore());
  void graph.execute(create, { url: 'lost' });
  await expect(graph.closed).rejects.toBe(failure);
  await expect(graph.execute(urls)).rejects.toMatchObject({ code: 'STOPPED', cause: failure });
  write.mockRestore();
  expect(await urlsIn(await started({ data, schema }))).toContain('kept');
});

test('the same code runs against a graph of this process and against a node', async () => {
  const graph = await started({ memory: true, schema, port: 0 });
  const client = connect(graph.url);
  onTestFinished(() => client.close());
  const photos = '{ photos(first: 9) { nodes { url } } }';
  const add = 'mutation ($url: String!) { createPhoto(input: { url: $url }) { photo { id } } }';
  const use = async ({ query, mutate, live }: Operations, url: string): Promise<readonly unknown[]> => {
    const answers: unknown[] = [];
    for await (const answer of live(photos)) {
      answers.push(answer);
      if (answers.length === 2) break;
      await mutate(add, { url });
    }
    await expect(mutate(add, { url })).rejects.toMatchObject({ name: 'GraphError', code: 'CONFLICT', isFinal: true });
    expect(await query(photos)).toEqual(answers[1]);
    const left = new AbortController();
    const waiting = live(photos, {}, left.signal);
    await waiting.next();
    const next = waiting.next();
    left.abort(new Error('the page was left'));
    await expect(next).rejects.toThrow('the page was left');
    const returned = live(photos);
    await returned.next();
    const ends = await Promise.all([returned.next(), returned.return()]);
    expect(ends.map(({ done }) => done)).toEqual([true, true]);
    return answers;
  };
  const nodes = (...all: readonly string[]) => ({ photos: { nodes: all.map((url) => ({ url })) } });
  expect(await use(graph, 'a')).toEqual([nodes(), nodes('a')]);
  expect(await use(client, 'b')).toEqual([nodes('a'), nodes('b', 'a')]);
});

test.each([
  [undefined, 31],
  ['2', 2],
])('in memory, with %s as the limit, %i of 31 people sign up', async (limit, count) => {
  const schema =
    'type Person @entity(key: "handle") @subject @access(read: ["everybody"], write: ["self"]) { handle: String! }';
  const env = { INSTAFACE_SIGN_UPS_PER_HOUR_MAX: limit };
  await using graph = await startPatiently({ schema, memory: true, accounts: true, port: 0, env });
  let signedUp = 0;
  for (let nth = 0; nth < 31; nth++) {
    const query = `mutation { signUp(input: { handle: "p${nth}" }, password: "a long enough phrase") { token } }`;
    const request = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ query }),
    };
    if ((await (await fetch(`${graph.url}/graphql`, request)).text()).includes('"token"')) signedUp++;
  }
  expect(signedUp).toBe(count);
});
