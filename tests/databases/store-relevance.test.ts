// Goal: every database ranks articles as an independent BM25 does, also if they are older than the index or were changed since.
// Method: random articles, which SQLite's FTS5 scores too.
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { idsIn, type StoreQuery } from '#server/graph/cache-key.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { bm25, sampleSize, scorerOf, type RankPosition, type RankQuery } from '#server/graph/query/relevance.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { openStore } from '#server/store/open-store.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';

const log = { info: () => undefined, warn: () => undefined };
const declared = { kind: 'String', list: false, required: false, defaultValue: undefined, isSearched: true } as const;
const properties = [
  { ...declared, name: 'title', searchWeight: 3 },
  { ...declared, name: 'body', constraint: { maxLength: 100_000 } },
];
const type = 'Article';
const ranked = { type, properties, isRanked: true };
const rank = (text: string, more: Partial<RankQuery> = {}): RankQuery => ({
  kind: 'rank',
  type,
  text,
  after: null,
  length: 1_000,
  ...more,
});

interface Article {
  readonly id: EntityId;
  readonly title: string;
  readonly body: string;
}

/** The effects that put an article, and then its long text. The first entry creates them. */
function put({ id, title, body }: Article, index: number): readonly Effect[] {
  const stamps = { createdAt: 1, updatedAt: 1, version: index as LogIndex, deletingKey: null };
  const effect = (id: number, type: string, properties: Properties): Effect => {
    return { kind: 'entity-put', created: index === 1, entity: { id: id as EntityId, type, properties, ...stamps } };
  };
  if (body.length <= 200) return [effect(id, type, { title, body })];
  const reference = { prototype: '__Text', id: id + 1, hash: '', bytes: body.length };
  return [effect(id, type, { title, body: reference }), effect(id + 1, '__Text', { text: body })];
}

/** Opens the database for the term `index`, and writes the entry with that index. */
async function write(url: string, searched: SearchedType, index: number, effects: readonly Effect[]) {
  const store = openStore(url, { timeoutMs: 60_000, log, searched: [searched] });
  onTestFinished(() => store.close());
  await store.open();
  await store.claim(claimOf(index));
  const ask = async (query: StoreQuery, isShort = false) =>
    (await store.read({ keys: [], queries: [query], mutations: [], isShort })).results[0] ?? expect.unreachable();
  const count = (text: string) => ask({ kind: 'count-found', type, text, isNear: false });
  await waitFor('the backfill', async () => (await count('a')).kind === 'number');
  await store.materialize({ ...claimOf(index), after: (index - 1) as LogIndex, entries: [entryWith(index, effects)] });
  const places = async (query: RankQuery): Promise<readonly RankPosition[]> => {
    const result = await ask(query);
    return result.kind === 'ranked' ? result.places : expect.unreachable(result.kind);
  };
  return { ask, count, places, close: () => store.close() };
}

/** FTS5 has another inverse document frequency, so that of each word is exchanged. It also multiplies all scores by k1 + 1. */
function scoresOfFts(articles: readonly Article[], text: string): ReadonlyMap<number, number> {
  const fts = new DatabaseSync(':memory:');
  onTestFinished(() => fts.close());
  fts.exec('create virtual table a using fts5(title, body)');
  const insert = fts.prepare('insert into a (rowid, title, body) values (?, ?, ?)');
  for (const { id, title, body } of articles) insert.run(BigInt(id), title, body);
  const search = fts.prepare('select rowid as id, -bm25(a, 3, 1) as score from a where a match ?');
  const scores = new Map(search.all(text).map(({ id }) => [Number(id), 0]));
  for (const rows of text.split(' ').map((word) => search.all(word))) {
    const odds = (articles.length - rows.length + 0.5) / (rows.length + 0.5);
    const factor = Math.log(1 + odds) / (odds > 1 ? Math.log(odds) : 1e-6) / 2.2;
    for (const { id, score } of rows) {
      const before = scores.get(Number(id));
      if (before !== undefined) scores.set(Number(id), before + factor * Number(score));
    }
  }
  return scores;
}

await describeEveryStore('relevance', (databases) => {
  it('scores as FTS5 does, page by page, after a backfill and after changes', async () => {
    const random = seededRandom(65);
    const words = (length: number) => Array.from({ length }, () => `w${Math.floor(200 ** random())}x`).join(' ');
    const draw = (id: number): Article => ({ id: id as EntityId, title: words(3), body: words(8_000 ** random()) });
    const first = Array.from({ length: 60 }, (_, nth) => draw(2 * nth + 2));
    const url = databases.freshUrl();
    const older = await write(
      url,
      { type, properties: properties.slice(0, 1) },
      1,
      first.flatMap((each) => put(each, 1)),
    );
    expect(await older.ask(rank('w1x'))).toMatchObject({ kind: 'index-missing' });
    await older.close();
    const rewritten = first.slice(10, 25).map(({ id }) => draw(id));
    const renamed = first.slice(25, 40).map((each) => ({ ...each, title: words(5) }));
    const { ask, count, places } = await write(url, ranked, 2, [
      ...first.slice(0, 10).map(({ id }): Effect => ({ kind: 'entity-removed', id, type })),
      ...rewritten.flatMap((each) => put(each, 2)),
      ...renamed.flatMap((each) => put(each, 2).slice(0, 1)),
    ]);
    const all = [...rewritten, ...renamed, ...first.slice(40)];
    for (const text of ['w1x', 'w150x', 'w2x w40x', 'w1x w3x w9x w27x w81x']) {
      for (const among of [all, all.filter(({ id }) => id % 3 > 0)]) {
        const where = among === all ? [] : [{ kind: 'ids', ids: among.map(({ id }) => id) } as const];
        const [expected, found] = [scoresOfFts(among, text), await places(rank(text, { where }))];
        expect(found.map(({ id, score }) => [id, score / bm25.scale ** 2])).toEqual(
          [...expected].sort((a, b) => b[1] - a[1] || b[0] - a[0]).map(([id, score]) => [id, expect.closeTo(score, 4)]),
        );
        const after = found[1] ?? expect.unreachable();
        expect(await places(rank(text, { where, after, length: 3 }))).toEqual(found.slice(2, 5));
      }
      const ids = [...scoresOfFts(all, text).keys()];
      expect(idsIn(await ask({ kind: 'find', type, text, isNear: false, after: null, length: 99 }))).toEqual(ids);
      expect(await count(text)).toMatchObject({ value: ids.length });
    }
  });

  it('samples the newest entities, rounds as memory does, and leaves many matches to a long read', async () => {
    const titles = ['säge säge sägen 𠮷野', ...Array.from({ length: 10_000 }, () => 'säge')];
    const effects = titles.flatMap((title, nth) => put({ id: (nth + 1) as EntityId, title, body: '' }, 1));
    const { ask, places } = await write(databases.freshUrl(), ranked, 1, effects);
    const sample = { entities: sampleSize, words: sampleSize, having: [sampleSize, 0] };
    const oldest = { id: 1, sample, score: scorerOf(sample)([7.5, 3], 5) };
    expect(await ask(rank('sage 𠮷'), true)).toEqual({ kind: 'ranked', places: [oldest] });
    expect(await ask(rank('sage'), true)).toMatchObject({ kind: 'too-many' });
    const [after = null] = await places(rank('sage', { length: 1 }));
    expect(await places(rank('sage', { after, length: 2 }))).toMatchObject([{ id: 10_000 }, { id: 9_999 }]);
  });
});
