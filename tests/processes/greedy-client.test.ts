// Goal: while one person uses a shared queue or pool to its limit, all ordinary requests of another succeed at their
// first attempt. Method: three real nodes with accounts and a small heap. Both people ask a follower that
// leaves its queries to SQL.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { createClient } from 'graphql-ws';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { photo } from '#server/modules/files/testing/photos.ts';
import { ask, askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { bearing } from '#tests/support/stored-data/fixture-app.ts';

const schema = `
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["everybody"]) { handle: String! }
  type Note @entity @access(read: ["everybody"], write: ["everybody"]) { isMailed: Boolean, takesMs: Int, picture: Picture }
  type Row @entity @access(read: ["everybody"], write: ["everybody"]) {
    size: Int! @index
    owner: Person @association(type: "ownedby", inverse: "owns", onDelete: CASCADE)
  }
  extend type Person { rows: [Row!]! @association(type: "owns", inverse: "ownedby") }
  type Essay @entity @access(read: ["everybody"], write: ["everybody"]) { body: String! @constraint(maxLength: 200000) }
  extend type Query { work(how: String): Int @async @access(call: ["everybody"]) }
  extend type Mutation { send(count: Int!, how: String): Note! @access(call: ["everybody"]) }`;

const functions = `
  const act = async (how) => {
    while (how === 'blocks');
    if (how === 'hangs') await new Promise(() => {});
  };
  export function Note(note) {
    for (const end = performance.now() + (note?.takesMs ?? 0); performance.now() < end; );
  }
  export function send({ count, how }, graph) {
    const note = graph.createNote({});
    for (let nth = 0; nth < count; nth++) graph.later(mail, { id: note.id, how });
    return note;
  }
  export async function mail({ id, how }, client) {
    await act(how);
    await client.execute('mutation ($id: ID!) { updateNote(input: { id: $id, isMailed: true }) { __typename } }', { id });
  }
  export async function work({ how }) {
    await act(how);
    return 1;
  }`;

const batch = 'mutation ($input: BatchInput!) { batch(input: $input) { __typename } }';
const times = <Item>(length: number, item: (nth: number) => Item): Item[] =>
  Array.from({ length }, (_, nth) => item(nth));
const aliases = (count: number, field: (nth: number) => string): string =>
  times(count, (nth) => `a${nth}: ${field(nth)}`).join(' ');

interface RawRequest {
  readonly headers?: string;
  readonly body?: string;
  readonly length?: number;
}

class Person {
  readonly id: string;
  readonly #url: string;
  readonly #token: string;

  constructor(url: string, { token, person }: { readonly token: string; readonly person: { readonly id: string } }) {
    [this.id, this.#url, this.#token] = [person.id, url, token];
  }

  static async signUp(url: string): Promise<Person> {
    const document = `mutation { signUp(input: { handle: "${randomUUID()}" }, password: "correct horse") { token person { id } } }`;
    return new Person(
      url,
      (await askForData<{ signUp: ConstructorParameters<typeof Person>[1] }>(url, document)).signUp,
    );
  }

  get<Data>(document: string, variables = {}): Promise<Data> {
    return askForData(this.#url, document, variables, bearing(this.#token));
  }

  /** The request may be refused for its load, but it must be valid. */
  async attempt(document: string, variables = {}): Promise<void> {
    const answer = await ask(this.#url, document, variables, bearing(this.#token)).catch(() => null);
    for (const { extensions, message } of answer?.errors ?? [])
      expect(extensions?.['code'], message).not.toMatch(/^(BAD_|GRAPHQL_|FORBIDDEN|UNAUTHENTICATED|INTERNAL)/);
  }

  async fetch(path: string, body?: Buffer<ArrayBuffer>): Promise<{ readonly status: number; readonly text: string }> {
    const response = await fetch(`${this.#url}/${path}`, {
      ...bearing(this.#token),
      ...(body && { method: 'POST', body: new Blob([body], { type: 'image/jpeg' }) }),
    });
    return { status: response.status, text: await response.text() };
  }

  /** Holds live queries on one connection, and returns their latest answers. */
  watch(queries: readonly string[]): readonly unknown[] {
    const client = createClient({ url: `${this.#url}/graphql`, connectionParams: bearing(this.#token).headers });
    onTestFinished(() => client.dispose());
    const answers: unknown[] = [];
    for (const [nth, query] of queries.entries()) {
      const keep = (answer: unknown): void => void (answers[nth] = answer);
      client.subscribe({ query: `query @live { ${query} }` }, { next: keep, error: keep, complete: () => undefined });
    }
    return answers;
  }

  /** Sends the text of an HTTP request, and reads only the beginning of the answer. */
  open(line: string, { headers = '', body = '', length = body.length }: RawRequest = {}): Socket {
    const socket = connect(Number(new URL(this.#url).port), '127.0.0.1').on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    const common = `host: localhost\r\nauthorization: Bearer ${this.#token}\r\ncontent-type: application/json`;
    socket.write(`${line} HTTP/1.1\r\n${common}\r\ncontent-length: ${length}\r\n${headers}\r\n${body}`);
    return socket;
  }

  async webSocket(): Promise<WebSocket> {
    const socket = new WebSocket(`${this.#url}/graphql`, 'graphql-transport-ws', bearing(this.#token));
    onTestFinished(() => socket.terminate());
    await once(
      socket.on('error', () => undefined),
      'open',
    );
    socket.send(JSON.stringify({ type: 'connection_init' }));
    await new Promise((resolve, reject) =>
      socket.once('message', resolve).once('close', (code) => reject(new Error(`closed with ${code}`))),
    );
    return socket;
  }

  /** Sends a picture, and asks for a size that the decoder must make. Returns the last status. */
  async showPicture(): Promise<number> {
    const sent = await this.fetch('pictures', await photo(randomUUID()));
    if (sent.status !== 201) return sent.status;
    const { data } = JSON.parse(sent.text) as { readonly data: { readonly picture: string } };
    return (await this.fetch(`${data.picture}?size=tiny`)).status;
  }

  addRows(): Promise<void> {
    const operations = times(500, (size) => ({ createRow: { size, owner: this.id } }));
    return this.attempt(batch, { input: { operations } });
  }
}

const memoryBytes = 768 * 2 ** 20;

let cluster: TestCluster;
let url = '';
let pid: number | null | undefined;
/** It makes each query differ from the cached ones. */
let serial = 0;
const sum = (): string => `rowsAggregate(where: { size: { gt: ${-++serial} } }) { sum { size } }`;
const fewRows = (): string =>
  `rows(first: 3, where: { size: { gt: ${-++serial} } }, orderBy: { size: ASC }) { nodes { size } }`;
const manyRows = (): string =>
  `n${++serial}: me { rows(first: 50) { nodes { owner { rows(first: 100) { nodes { n${serial}: size } } } } } }`;

beforeAll(async () => {
  const folder = testFolder();
  writeFileSync(join(folder, 'instaface.graphql'), schema);
  writeFileSync(join(folder, 'instaface.functions.mjs'), functions);
  const app = { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql'), INSTAFACE_SOCIAL: '0', INSTAFACE_ACCOUNTS: '1' };
  const limits = {
    INSTAFACE_QUEUE_COMMANDS_MAX: '32',
    INSTAFACE_SIGN_UPS_PER_HOUR_MAX: '0',
    INSTAFACE_CALL_DEADLINE_MS: '15000',
  };
  cluster = await startSteadyCluster({
    env: { ...app, ...limits, ...sqlOnly, INSTAFACE_MEMORY_BYTES: String(memoryBytes) },
  });
  const [follower] = await cluster.followers();
  [url, pid] = [follower?.url ?? '', follower?.pid];
  const owner = await Person.signUp(url);
  for (let nth = 0; nth < 40; nth++) await owner.addRows();
  for (const body of [...times(20, () => 'plain text '.repeat(18_000)), `ế${'\u0001'.repeat(100_000)}`])
    await owner.get(batch, { input: { operations: [{ createEssay: { body } }] } });
});
afterAll(() => cluster?.stop());

async function useOrdinarily(person: Person): Promise<void> {
  const { send } = await person.get<{ send: { id: string } }>('mutation { send(count: 1) { id } }');
  const answers = person.watch([`note(id: "${send.id}") { isMailed takesMs }`]);
  await expect.poll(() => answers).toMatchObject([{ data: { note: { isMailed: true } } }]);
  await person.get(`mutation { updateNote(input: { id: "${send.id}", takesMs: 0 }) { __typename } }`);
  await expect.poll(() => answers).toMatchObject([{ data: { note: { takesMs: 0 } } }]);
  expect(await person.get(`{ work ${fewRows()} }`)).toEqual({
    work: 1,
    rows: { nodes: times(3, () => ({ size: 0 })) },
  });
  await person.get(`{ ${sum()} }`);
  expect([await person.showPicture(), (await person.fetch('my-data')).status]).toEqual([200, 200]);
}

/** About 18 MB. */
const longTexts = (): string => `n${++serial}: essays(first: 21) { nodes { ${aliases(4, () => 'body')} } }`;
const manyObjects = (): string =>
  `n${++serial}: me { rows(first: 150) { nodes { owner { rows(first: 500) { nodes { id size createdAt } } } } } }`;
const asking = (fields: string): RawRequest => ({ body: JSON.stringify({ query: `query @live { ${fields} }` }) });
const largeBody = JSON.stringify({
  query: '{ work(how: "hangs") }',
  unused: times(100_000, () => ({ a: 'x'.repeat(25) })),
});
const begun = (socket: Socket): Promise<unknown> =>
  new Promise((resolve) => socket.once('readable', () => resolve(null)).once('close', resolve));

/** Without a budget, each would take more than the node has. */
const floodsOfMemory: typeof floods = [
  ['memory with large answers', 40, (greedy) => greedy.attempt(`{ ${manyObjects()} }`)],
  [
    'memory with escapes',
    3,
    (greedy) => greedy.attempt(`{ essays(first: 1) { nodes { ${aliases(240, () => 'body')} } } }`),
  ],
  ['memory with large requests', 150, (greedy) => begun(greedy.open('POST /graphql', { body: largeBody }))],
  ['memory with unread answers', 80, (greedy) => begun(greedy.open('POST /graphql', asking(longTexts())))],
  [
    'memory with unread answers to GET',
    80,
    (greedy) => begun(greedy.open(`GET /graphql?query=${encodeURIComponent(`{ ${longTexts()} }`)}`)),
  ],
  [
    'memory with unread events',
    80,
    (greedy) =>
      begun(greedy.open('POST /graphql', { ...asking(longTexts()), headers: 'accept: text/event-stream\r\n' })),
  ],
  [
    'memory with unread messages',
    10,
    async (greedy) => {
      const socket = await greedy.webSocket();
      socket.pause();
      for (const id of times(20, String))
        socket.send(JSON.stringify({ id, type: 'subscribe', payload: { query: `query @live { ${longTexts()} }` } }));
    },
  ],
  [
    'memory with unfinished messages',
    1,
    // Sending keeps this process busy for longer than a node waits for a `connection_init`, so all connect first.
    async (greedy) => {
      for (const socket of await Promise.all(times(200, () => greedy.webSocket())))
        socket.send(largeBody, { fin: false });
    },
  ],
  [
    'memory with live queries that it has read',
    1,
    async (greedy) => {
      const socket = await greedy.webSocket();
      for (const id of times(40, String)) {
        socket.send(JSON.stringify({ id, type: 'subscribe', payload: { query: `query @live { ${longTexts()} }` } }));
        expect((await once(socket, 'message'))[0].length).toBeGreaterThan(15e6);
      }
    },
  ],
];

/** The most memory that the node has had so far. Only Linux tells it. */
function peakBytes(): number {
  if (process.platform !== 'linux') return 0;
  return 1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}

const slowNotes = { input: { operations: times(300, () => ({ createNote: { takesMs: 2 } })) } };

/** What is used, how many requests the greedy person sends at once, and one of them. */
const floods: readonly (readonly [string, number, (greedy: Person) => Promise<unknown>])[] = [
  ['the thread that answers queries', 300, (greedy) => greedy.attempt(`{ ${manyRows()} }`)],
  ['short reads of SQL', 40, (greedy) => greedy.attempt(`{ ${aliases(200, fewRows)} }`)],
  ['long reads of SQL', 300, (greedy) => greedy.attempt(`{ ${aliases(5, sum)} }`)],
  [
    'live queries',
    1,
    async (greedy) => {
      const watched = times(3, () => greedy.watch(times(100, manyRows)));
      await expect.poll(() => watched.flat(), { timeout: 200_000 }).toHaveLength(300);
      await greedy.addRows();
    },
  ],
  ['the time of triggers', 8, (greedy) => greedy.attempt(batch, slowNotes)],
  ['async calls that hang', 200, (greedy) => greedy.attempt('{ work(how: "hangs") }')],
  ['the decoder', 150, (greedy) => greedy.showPicture()],
  ['downloads', 32, (greedy) => greedy.fetch('my-data')],
  ["the leader's queue", 40, (greedy) => greedy.addRows()],
  ['jobs', 2, (greedy) => greedy.attempt('mutation { send(count: 1000, how: "hangs") { id } }')],
  ['async calls that block their process', 200, (greedy) => greedy.attempt('{ work(how: "blocks") }')],
];

test.each([...floodsOfMemory, ...floods])('a person who exhausts %s does not stop another', async (_, count, send) => {
  const [greedy, other] = [await Person.signUp(url), await Person.signUp(url)];
  await greedy.addRows();
  const peakBefore = peakBytes();
  const requests = times(count, () => send(greedy));
  const flood = Promise.all(requests);
  await Promise.race([flood, ...requests]);
  for (let round = 0; round < 2; round++) await useOrdinarily(other);
  await flood;
  expect(peakBytes() - peakBefore).toBeLessThan(memoryBytes / 2);
});
