import { join } from 'node:path';
import { sql } from 'kysely';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { FindQuery, SearchedType } from '#server/graph/query/word-search.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { ensureTables } from '#server/store/tables.ts';
import { engineAt, openStore } from '#server/store/open-store.ts';
import { entityWords } from '#server/store/schema-indexes.ts';
import { entryWith, userPut } from '#tests/support/graphs/store-entries.ts';
import { median } from '#tests/support/load/statistics.ts';
import { claimOf } from '#tests/support/services/test-databases.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';

const people = 1_000_000;
/**
 * Number of people that are written through the store, as a leader does. For the searches, the rows of all people are loaded in order,
 * which is much faster.
 */
const written = 40_000;
const peoplePerEntry = 2_000;
const rowsPerStatement = 5_000;
const rounds = 15;
const log = { info: () => {}, warn: () => {} };
const text = { kind: 'String', list: false, required: true, defaultValue: undefined, isSearched: true } as const;
const searched: readonly SearchedType[] = [
  { type: 'User', properties: ['handle', 'name'].map((name) => ({ ...text, name })) },
];
const syllables = 'an ber ca do el fri gar ho is jo ka lund mar nov os pe qui ros son ter ul vic wal xi yor zem'.split(
  ' ',
);
const claim = claimOf(1);

/** Measures searches among a million people, and how much their index slows down writing. */
export function run(): Promise<readonly BenchRow[]> {
  return onEachDatabase(async (name, _url, server) => {
    const folder = testFolder();
    let files = 0;
    const freshUrl = (): string => server?.freshUrl() ?? `sqlite:${join(folder, `graph-${++files}.db`)}`;
    const without = await withStore(freshUrl(), [], write);
    const perSecond = await withStore(freshUrl(), searched, write);
    const row: BenchRow = {
      name: `${name}: people written with their search words, against without them`,
      measured: perSecond / without,
      unit: '×',
      target: atLeast({ goal: 0.3, bound: 0.15 }),
      note: `${perSecond.toFixed(0)}/s against ${without.toFixed(0)}/s`,
    };
    const url = freshUrl();
    await load(url);
    return [row, ...(await withStore(url, searched, (store) => measure(name, store)))];
  });
}

async function withStore<Result>(
  url: string,
  types: readonly SearchedType[],
  act: (store: GraphStore) => Promise<Result>,
): Promise<Result> {
  const store = openStore(url, { timeoutMs: 60_000, log, searched: types });
  try {
    await store.open();
    await store.claim(claim);
    return await act(store);
  } finally {
    await store.close();
  }
}

/** A third of all people is called Maria. There are 17,576 surnames. */
function nameOf(person: number): string {
  const syllable = (digit: number): string => syllables[Math.floor((person * 7_919) / 26 ** digit) % 26] ?? '';
  const first = person % 3 === 0 ? 'maria' : `${syllable(1)}${syllable(3)}a`;
  return `${first} ${syllable(0)}${syllable(1)}${syllable(2)}`;
}

function propertiesOf(person: number): { readonly handle: string; readonly name: string } {
  const name = person === 777_777 ? 'Kåre Østergaard' : nameOf(person);
  return { handle: `${name.split(' ')[0]}${person}`, name };
}

/** Returns how many people were written in a second. */
async function write(store: GraphStore): Promise<number> {
  const startMs = performance.now();
  for (let entry = 0; entry < written / peoplePerEntry; entry += 1) {
    const effects = Array.from({ length: peoplePerEntry }, (_, nth) => {
      const person = entry * peoplePerEntry + nth + 1;
      return userPut(person, propertiesOf(person));
    });
    await store.materialize({ ...claim, after: entry as LogIndex, entries: [entryWith(entry + 1, effects)] });
  }
  return (written * 1_000) / (performance.now() - startMs);
}

/** Writes the search words of all people. */
async function load(url: string): Promise<void> {
  const engine = engineAt(url, { timeoutMs: 600_000, log });
  const { db, flavour } = engine;
  try {
    await engine.open();
    await ensureTables(db, flavour);
    await sql`drop index entity_word_by_id ${sql.raw(flavour === 'sqlite' ? '' : 'on entity_word')}`.execute(db);
    const rows = Array.from({ length: people }, (_, nth) => nth + 1).flatMap((id) =>
      searched.flatMap((type) => entityWords(type, { properties: propertiesOf(id) }).map((word) => ({ word, id }))),
    );
    rows.sort((a, b) => (a.word < b.word ? -1 : a.word > b.word ? 1 : a.id - b.id));
    for (let row = 0; row < rows.length; row += rowsPerStatement) {
      // Kysely would take longer to compile the values than the database to write them. Words are letters and digits.
      const values = rows.slice(row, row + rowsPerStatement).map(({ word, id }) => `('User', '${word}', ${id})`);
      await sql.raw(`insert into entity_word (type, word, id) values ${values.join(', ')}`).execute(db);
    }
    await sql`create index entity_word_by_id on entity_word (id)`.execute(db);
  } finally {
    await engine.close();
  }
}

async function measure(name: string, store: GraphStore): Promise<readonly BenchRow[]> {
  const searches = {
    'a word that one has': 'ostergaard',
    'a word with a typing error': 'ostegaard',
    'a word that a third has': 'maria',
    'the first letter of many': 'm',
    'two words': `maria ${nameOf(3).split(' ')[1]}`,
    'two words, one with a typing error': `maria ${nameOf(3).split(' ')[1]?.slice(1)}`,
    'two frequent words, one with a typing error': 'mraia ros',
    'a word that nobody has': 'nobodywashere',
  };
  const rows: BenchRow[] = [];
  for (const [what, asked] of Object.entries(searches)) {
    const page = { kind: 'find', type: 'User', text: asked, after: null, length: 21 } as const;
    const [ms, found] = await timed(store, [
      { ...page, isNear: false },
      { ...page, isNear: true },
    ]);
    const [countMs] = await timed(store, [
      { kind: 'count-found', type: 'User', text: asked, isNear: false },
      { kind: 'count-found', type: 'User', text: asked, isNear: true },
    ]);
    rows.push({
      name: `${name}: 20 of ${people.toLocaleString('en')} people by ${what}`,
      measured: ms,
      unit: 'ms',
      target: atMost({ goal: 50, bound: 50 }),
      note: `found ${found.join(' and ')}; their number: ${countMs.toFixed(1)} ms`,
    });
  }
  return rows;
}

/** The median time of a read, and how much each query found. */
async function timed(store: GraphStore, queries: readonly (StoreQuery | FindQuery)[]): Promise<[number, number[]]> {
  const times: number[] = [];
  let found: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const startMs = performance.now();
    const { results } = await store.read({ keys: [], queries, mutations: [] });
    times.push(performance.now() - startMs);
    found = results.map((result) => (result.kind === 'found' ? result.places.length : 0));
  }
  return [median(times), found];
}
