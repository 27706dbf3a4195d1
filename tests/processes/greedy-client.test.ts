// Goal: while one person uses a shared queue or pool to its limit, all ordinary requests of another succeed at their
// first attempt. Method: three real nodes with accounts. Both people ask a follower that leaves its queries to SQL.
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from 'graphql-ws';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { photo } from '#server/modules/files/testing/photos.ts';
import { ask, askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { bearing } from '#tests/support/stored-data/fixture-app.ts';

const schema = `
  type Person @entity(key: "handle", plural: "people") @subject { handle: String! }
  type Note @entity { isMailed: Boolean, takesMs: Int, picture: Picture }
  type Row @entity {
    size: Int! @index
    owner: Person @association(type: "ownedby", inverse: "owns", onDelete: CASCADE)
  }
  extend type Person { rows: [Row!]! @association(type: "owns", inverse: "ownedby") }
  extend type Query { work(how: String): Int @async }
  extend type Mutation { send(count: Int!, how: String): Note! }`;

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

let cluster: TestCluster;
let url = '';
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
  const limits = { INSTAFACE_QUEUE_COMMANDS_MAX: '32', INSTAFACE_CALL_DEADLINE_MS: '15000' };
  cluster = await startSteadyCluster({ env: { ...app, ...limits, ...sqlOnly } });
  url = (await cluster.followers())[0]?.url ?? '';
  const owner = await Person.signUp(url);
  for (let nth = 0; nth < 40; nth++) await owner.addRows();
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

test.each(floods)('a person who exhausts %s does not stop another', async (_, count, send) => {
  const [greedy, other] = [await Person.signUp(url), await Person.signUp(url)];
  await greedy.addRows();
  const requests = times(count, () => send(greedy));
  const flood = Promise.all(requests);
  await Promise.race([flood, ...requests]);
  for (let round = 0; round < 2; round++) await useOrdinarily(other);
  await flood;
});
