// Goal: the indexes of texts that 0.4.0 has built are never read, nor are the words of 0.5.0.
// Method: a migration that comes first keeps the others waiting.
import { expect, it, onTestFinished } from 'vitest';
import { idsIn, type StoreQuery } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { formerTextForm, indexedProperties, sortForm } from '#server/graph/query/property-indexes.ts';
import { textOrder } from '#server/graph/query/sorted-text.ts';
import type { Migration } from '#server/store/migrations.ts';
import { openStore, type OpenStoreOptions } from '#server/store/open-store.ts';
import { indexMigration, searchMigration } from '#server/store/schema-indexes.ts';
import { entryWith, userPut } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';

const type = 'User';
const name = {
  name: 'name',
  kind: 'String',
  list: false,
  required: false,
  defaultValue: undefined,
  isIndexed: true,
} as const;
const indexes = indexedProperties({
  entities: new Map([[type, { type, key: null, properties: new Map([['name', name]]) }]]),
});
const listed = { kind: 'indexed', type, within: null, where: [], order: null, after: null, length: 99 } as const;
const inFormerOrder = { ...listed, order: { property: formerTextForm(name).key, isDescending: false } };
const inOrder = { ...listed, order: { property: sortForm(name).key, isDescending: false } };
const year = { kind: 'find', type, text: '٢٠٢٤', isNear: false, after: null, length: 9 } as const;

/** Opens the database for the term `index`, and writes users from this id on. */
async function write(url: string, index: number, names: readonly string[], options: Partial<OpenStoreOptions>) {
  const store = openStore(url, { timeoutMs: 60_000, log: { info: () => {}, warn: () => {} }, ...options });
  onTestFinished(() => store.close());
  await store.open();
  await store.claim(claimOf(index));
  const effects = names.map((each, nth) =>
    userPut((index + nth) as EntityId, { handle: `u${index + nth}`, name: each }),
  );
  await store.materialize({ ...claimOf(index), after: (index - 1) as LogIndex, entries: [entryWith(index, effects)] });
  const ask = async (...queries: readonly StoreQuery[]) => {
    const { results } = await store.read({ keys: [], queries, mutations: [] });
    return results.map((result) => (result.kind === 'index-missing' ? null : idsIn(result)));
  };
  return { store, ask };
}

await describeEveryStore('the indexes of texts', (databases) => {
  it.each([false, true])('of 0.4.0 are missing until they are rebuilt (ranked: %s)', async (isRanked) => {
    const url = databases.freshUrl();
    const searched = { type, properties: [name], isRanked };
    await (await write(url, 1, ['Катерина ٢٠٢٤'], {})).store.close();
    const words = searchMigration(searched);
    const former = [
      { ...words, name: words.name.replace(/^words \d+/, 'search') },
      indexMigration({ type, property: name, form: formerTextForm(name) }),
    ];
    const built = new Set<unknown>();
    const older = await write(url, 2, [], {
      migrations: former.map(({ name, tables, backfill }) => ({ name, tables, backfill })),
      log: { info: (line: unknown) => void built.add(line), warn: () => {} },
    });
    await waitFor('the former indexes', () => built.size === former.length);
    await older.store.close();

    let position: number | null = 1;
    const first: Migration = { name: 'first', tables: {}, backfill: () => Promise.resolve({ rows: [], position }) };
    const { ask } = await write(url, 3, ['Євген ٢٠٢٤'], { indexes, searched: [searched], migrations: [first] });
    expect(await ask(inFormerOrder, year, inOrder)).toEqual([null, null, null]);
    position = null;
    await waitFor('the rebuild', async () => !(await ask(year, inOrder)).includes(null));
    expect(await ask(inFormerOrder, year, inOrder)).toEqual([null, [1, 3], [3, 1]]);
  });

  it('of words of 0.5.0 are missing until they are rebuilt', async () => {
    const url = databases.freshUrl();
    const searched = { type, properties: [name] };
    const words = searchMigration(searched);
    const migrations = [{ ...words, name: words.name.replace(/^words \d+/, 'words 2') }];
    await (await write(url, 1, ['Ada ٢٠٢٤'], { migrations })).store.close();

    let position: number | null = 1;
    const first: Migration = { name: 'first', tables: {}, backfill: () => Promise.resolve({ rows: [], position }) };
    const { ask } = await write(url, 2, ['Bob ٢٠٢٤'], { searched: [searched], migrations: [first] });
    expect(await ask(year)).toEqual([null]);
    position = null;
    await waitFor('the rebuild', async () => (await ask(year))[0]?.length === 2);
    expect(await ask(year)).toEqual([[1, 2]]);
  });

  it.each([false, true])('find by the most words that a search can have (ranked: %s)', async (isRanked) => {
    const words = Array.from('abcdefghijklmno', (letter) => `${letter}uchstaben`).join(' ');
    const searched = [{ type, properties: [name], isRanked }];
    const { ask } = await write(databases.freshUrl(), 1, [`${words} 38`, `${words} 42`], { searched });
    const exact = { ...year, text: `${words} 42`, hasParts: true };
    expect(await ask(exact, { ...exact, text: exact.text.replace('guch', 'gxch'), isNear: true })).toEqual([[2], [2]]);
    if (isRanked) expect(await ask({ kind: 'rank', type, text: exact.text, after: null, length: 9 })).toEqual([[2]]);
  });

  it('have only the present order in a new database, where no letter is taken for another', async () => {
    const letters = Array.from('абвгдеєжзиійклмн');
    const { ask } = await write(
      databases.freshUrl(),
      1,
      letters.map((each) => each.toUpperCase()),
      { indexes },
    );
    expect(await ask(inFormerOrder)).toEqual([null]);
    for (const [nth, letter] of letters.entries()) {
      const condition = {
        property: sortForm(name).key,
        kind: 'value',
        operator: 'contains',
        values: [textOrder.lettersOf(letter)],
      } as const;
      expect(await ask({ ...listed, where: [condition] })).toEqual([[nth + 1]]);
    }
  });
});
