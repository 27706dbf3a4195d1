// Goal: a search finds everybody whose name has all of its words, however many people have one of them. People with exactly these words
// come first.
import { expect, it } from 'vitest';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { entryWith, userPut } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryPrivateStore, withStore } from '#tests/support/services/test-databases.ts';

/** So many people that a search which examines only the first 10,000 misses some. */
const people = 12_000;
const perEntry = 2_000;
const claim = claimOf(1);

/** Everybody is called Anderson, which is the longest word, and has a first name that many share. */
function nameOf(person: number): string {
  return `Anderson ${['Kim', 'Kimi', 'Lee', 'Leeroy'][person % 4]} k${person}`;
}

async function fill(store: GraphStore): Promise<void> {
  await store.claim(claim);
  for (let entry = 0; entry < people / perEntry; entry++) {
    const effects = Array.from({ length: perEntry }, (_, position) => {
      const person = entry * perEntry + position + 1;
      return userPut(person, { handle: `h${person}`, name: nameOf(person) });
    });
    await store.materialize({ ...claim, after: entry as LogIndex, entries: [entryWith(entry + 1, effects)] });
  }
}

async function search(store: GraphStore, text: string, length: number) {
  const query = { kind: 'search', type: 'User', text, length } as const;
  const [result] = (await store.read({ keys: [], queries: [query], mutations: [] })).results;
  if (result?.kind !== 'ids') throw new Error('ids answer a search');
  return result;
}

await describeEveryPrivateStore('a search among many', (databases) => {
  it('finds people by all words of their names in any order, and lists exact matches first', async () => {
    await withStore(
      databases.freshUrl(),
      async (store) => {
        await fill(store);
        for (const person of [1, people / 2, people - 1, people]) {
          expect((await search(store, nameOf(person), 10)).ids).toContain(person);
          expect((await search(store, `k${person} anderson`, 1)).ids).toEqual([person]);
        }
        // 3,000 people are called Kim, and as many Kimi. A search for Kim lists those called Kim first.
        const { ids, isPartial } = await search(store, 'anderson kim', 1_000);
        expect(ids).toHaveLength(1_000);
        expect(ids.filter((person) => person % 4 !== 0)).toEqual([]);
        expect(isPartial).not.toBe(true);
        expect((await search(store, 'anderson nobody', 10)).ids).toEqual([]);
      },
      { timeoutMs: 60_000 },
    );
  });
});
