/**
 * Finds entities by the words of a text. The index is read by one word of the query, in the order of the index, and each entity found is
 * checked for the other words. So a page can continue where the last one ended. LIKE is not used: a word is a range of the index, or a list
 * of words in it, so nothing needs escaping, and every planner can use the index.
 */
import { sql, type Kysely } from 'kysely';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { Conditions, IndexedCountQuery } from '#server/graph/query/indexed-query.ts';
import { foundCountMax, type FindPosition, type FindStage } from '#server/graph/query/word-search.ts';
import { partBeginning, queryWords, type QueryWord } from '#server/graph/query/search-words.ts';
import { nearWords } from '#server/graph/query/near-words.ts';
import { branchOf, columns } from './branch-templates.ts';
import { meets, type Expression } from './criteria.ts';
import { statementOf, type SqlTarget, type Statement } from './engine.ts';
import { fewIds, startCounts } from './index-branches.ts';
import { planOf } from './index-starts.ts';
import type { Flavour, Tables } from './tables.ts';

/** The most entities with the rarest word that are checked for the other words. */
const candidatesMax = 50_000;
/** Sorts after every character that a word may have. */
const last = '\u{10ffff}';

export interface Search {
  readonly type: string;
  readonly text: string;
  readonly isNear: boolean;
  readonly hasParts?: boolean;
  readonly ofPosts?: boolean;
  readonly by?: number;
  /** The conditions on the entities, as a query of their own. Null: there are none. */
  readonly among: IndexedCountQuery | null;
}

const amongOf = new WeakMap<Conditions, IndexedCountQuery>();

/** Null for any other query. */
export function searchOf(query: StoreQuery): Search | null {
  if (query.kind === 'search') return { type: query.type, text: query.text, isNear: false, among: null };
  if (query.kind !== 'find' && query.kind !== 'count-found') return null;
  const { type, where = [] } = query;
  if (where.length === 0) return { ...query, among: null };
  // The same object each time, since counts belong to it.
  let among = amongOf.get(where);
  if (among === undefined) amongOf.set(where, (among = { kind: 'count-indexed', type, within: null, where }));
  return { ...query, among };
}

/** The entities that one branch finds. */
interface Source {
  readonly stage: FindStage;
  readonly by: number;
  /** Only where all rows have the same word. Absent: the oldest come first. */
  readonly isNewestFirst?: boolean;
  /** The rows `v` of the index by which they are found. */
  readonly rows: Expression;
  /** Further conditions on the entity of a row. */
  readonly others: readonly Expression[];
  /** Whether there may be more than `candidatesMax` rows. */
  readonly isFrequent: boolean;
  /** Selects the ids of the few entities among which they are. Null: there are many. */
  readonly few: Expression | null;
}

/**
 * One row with the frequency of each word, counted up to `candidatesMax` + 1, and then the counts for the conditions. The other functions take it as
 * `counts`. Null for a single word without conditions: there is no rarest one to choose, and every entity that has the word matches.
 */
export function wordCounts(db: Kysely<Tables>, search: Search): Statement | null {
  const { type, text, isNear, hasParts = false, among } = search;
  const words = queryWords(text, search);
  if (words.length === 0 || (words.length < 2 && among === null)) return null;
  const count = (rows: Expression): Expression =>
    sql`(select count(*) from (select 1 from entity_word as w where w.type = ${type} and ${rows} limit ${candidatesMax + 1}) as found)`;
  const counts = words.map((word) => {
    if (isNear) return count(isOneOf(sql`w`, nearWords(word)));
    const part = hasParts ? partBeginning(word) : null;
    const beginnings = count(beginsWith(sql`w`, word.text));
    return part === null ? beginnings : sql`(${beginnings} + ${count(beginsWith(sql`w`, part))})`;
  });
  return statementOf(db, sql`select ${sql.join([...counts, ...(among === null ? [] : startCounts(among))])}`);
}

/** Whether some matches may be missed: more than `candidatesMax` entities have the rarest word, or any of the words if `isNear`. */
export function isBounded(search: Search, counts: readonly number[]): boolean {
  const { ofWords, few } = read(search, counts);
  const count = search.isNear ? Math.max(0, ...ofWords) : (ofWords[search.by ?? -1] ?? Math.min(...ofWords));
  return ofWords.length > 0 && few === null && count > candidatesMax;
}

/** `few`: selects the ids of the entities that meet the conditions, if they are few. */
function read(search: Search, counts: readonly number[]) {
  const { among, text } = search;
  const words = queryWords(text, search).length;
  return { ofWords: counts.slice(0, words), few: among === null ? null : fewIds(among, counts.slice(words)) };
}

/** The branches for one page, in the order of the list. */
export function findBranches(
  on: SqlTarget,
  query: Search & { readonly after: FindPosition | null; readonly length: number },
  counts: readonly number[],
) {
  const { after, length } = query;
  return sourcesOf(on.flavour, query, counts, after).flatMap((source) => {
    const ranges = isAt(source, after) && after !== null ? rangesAfter(after, source) : [sql`v.id > 0`];
    return ranges.map((range) => {
      const page = sql`select ${sql.join(columns({ n1: 'v.id', t1: sql`cast(v.word as char)` }))}
        ${rowsOf(on.flavour, query.type, source, range)} limit ${length}`;
      return { ...branchOf(on, page), stage: source.stage, by: source.by };
    });
  });
}

/** The branches that count the entities found. The total is the sum of their numbers. */
export function countBranches(on: SqlTarget, query: Search, counts: readonly number[]): readonly Statement[] {
  return sourcesOf(on.flavour, query, counts, null).map((source) => {
    const found = sql`select v.id ${rowsOf(on.flavour, query.type, source, sql`v.id > 0`)} limit ${foundCountMax + 1}`;
    return branchOf(on, sql`select ${sql.join(columns({ n1: sql`count(*)` }))} from (${found}) as counted`);
  });
}

/** The sources from the position `after` on. It names the word by which the index is read: the frequencies may have changed since. */
function sourcesOf(
  flavour: Flavour,
  search: Search,
  counts: readonly number[],
  after: FindPosition | null,
): readonly Source[] {
  const { type, text, isNear, hasParts = false, ofPosts = false, among } = search;
  const words = queryWords(text, search);
  const { ofWords, few } = read(search, counts);
  const rarest = ofWords.length === 0 ? 0 : ofWords.indexOf(Math.min(...ofWords));
  const isByWord = after !== null && (after.stage === 'words' || after.stage === 'beginnings');
  const by = isByWord ? after.by : (search.by ?? rarest);
  const word = words[by];
  if (word === undefined) return [];
  const has = hasWord(flavour, type);
  const positions = words.map((_, position) => position);
  const found = isNear
    ? positions.flatMap((position) => nearSource(flavour, has, words, { position, hasParts }))
    : [
        ...exactSources(has, words, { word, by, ofPosts }),
        ...(hasParts ? positions.flatMap((position) => partSource(has, words, position)) : []),
      ];
  const checks = among === null ? [] : planOf(among).criteria.map((each) => meets(each, { id: sql`v.id`, list: null }));
  const sources = found.map((source): Source => {
    const isFrequent = few === null && (ofWords[source.by] ?? 0) > candidatesMax;
    return { ...source, others: [...source.others, ...checks], isFrequent, few };
  });
  const start = after === null ? 0 : sources.findIndex((source) => isAt(source, after));
  return start < 0 ? [] : sources.slice(start);
}

function isAt({ stage, by }: Source, after: FindPosition | null): boolean {
  return after !== null && stage === after.stage && by === after.by;
}

type Found = Omit<Source, 'isFrequent' | 'few'>;

/** Entities with all words. For a single word, entities with exactly this word come first in the index, unless the newest come first. */
function exactSources(
  has: HasWord,
  words: readonly QueryWord[],
  { word, by, ofPosts }: { readonly word: QueryWord; readonly by: number; readonly ofPosts: boolean },
): readonly Found[] {
  const others = words.filter((each) => each !== word);
  const beginnings: Found = {
    stage: 'beginnings',
    by,
    rows: beginsWith(sql`v`, word.text),
    others: [...others.map(({ text }) => has((row) => beginsWith(row, text))), isFirst(has, word.text)],
  };
  if (others.length === 0 && !ofPosts) return [beginnings];
  const all = words.map(({ text }) => has((row) => sql`${row}.word = ${text}`));
  return [
    {
      stage: 'words',
      by,
      isNewestFirst: ofPosts,
      rows: sql`v.word = ${word.text}`,
      others: others.map(({ text }) => has((row) => sql`${row}.word = ${text}`)),
    },
    { ...beginnings, others: [...beginnings.others, sql`not (${sql.join(all, sql` and `)})`] },
  ];
}

/** Entities with a word like the one at `position`. The words before it must match without an error, so that an entity is listed once. */
function nearSource(
  flavour: Flavour,
  has: HasWord,
  words: readonly QueryWord[],
  { position, hasParts }: { readonly position: number; readonly hasParts: boolean },
): readonly Found[] {
  const word = words[position];
  const near = word === undefined ? [] : nearWords(word);
  if (word === undefined || near.length === 0) return [];
  const others = words.flatMap(({ text, otherSpelling }, at) => {
    if (at === position) return [];
    const other = at < position ? null : otherSpelling;
    return [has((row) => beginsWithEither(row, text, other))];
  });
  const part = hasParts ? partBeginning(word) : null;
  const isExact = has((row) => beginsWithEither(row, word.text, part));
  const isLater = has((row) => sql`${row}.word < v.word and ${isOneOf(row, near, flavour)}`);
  return [
    {
      stage: 'near',
      by: position,
      rows: isOneOf(sql`v`, near),
      others: [...others, sql`not ${isExact}`, sql`not ${isLater}`],
    },
  ];
}

/** Entities that have the word at `position` only as a part of a longer one. The words before it must begin a word, so that an entity is listed once. */
function partSource(has: HasWord, words: readonly QueryWord[], position: number): readonly Found[] {
  const word = words[position];
  const part = word === undefined ? null : partBeginning(word);
  if (word === undefined || part === null) return [];
  const others = words.flatMap((other, at) => {
    if (at === position) return [];
    const within = at < position ? null : partBeginning(other);
    return [has((row) => beginsWithEither(row, other.text, within))];
  });
  const isBeginning = has((row) => beginsWith(row, word.text));
  return [
    {
      stage: 'parts',
      by: position,
      rows: beginsWith(sql`v`, part),
      others: [...others, sql`not ${isBeginning}`, isFirst(has, part)],
    },
  ];
}

/** Whether this is the first of the entity's words with this beginning. So an entity is listed once. */
function isFirst(has: HasWord, text: string): Expression {
  return sql`not ${has((row) => sql`${row}.word >= ${text} and ${row}.word < v.word`)}`;
}

/** Whether the entity of the row `v` has a word that meets a condition. */
type HasWord = (condition: (row: Expression) => Expression) => Expression;

/** An entity has few words, so they are read by its id. Without the hint, planners may read all entities that have the word. */
function hasWord(flavour: Flavour, type: string): HasWord {
  return (condition) =>
    sql`exists (select 1 from entity_word as o ${byId(flavour)} where o.id = v.id and o.type = ${type} and ${condition(sql`o`)})`;
}

function byId(flavour: Flavour): Expression {
  return sql.raw(flavour === 'sqlite' ? 'indexed by entity_word_by_id' : 'force index (entity_word_by_id)');
}

/**
 * The rows of one source, in the order of the index. If there may be more than `candidatesMax`, only the first ones are checked. This takes
 * a derived table, which MySQL fills before it checks them.
 */
function rowsOf(
  flavour: Flavour,
  type: string,
  { rows, others, isFrequent, isNewestFirst = false, few }: Source,
  range: Expression,
): Expression {
  const among = few === null ? sql`` : sql`and v.id in (${few})`;
  const hint = few === null ? sql`` : byId(flavour);
  const found = sql`from entity_word as v ${hint} where v.type = ${type} and ${rows} and ${range} ${among}`;
  const conditions = others.length === 0 ? sql`1 = 1` : sql.join(others, sql` and `);
  const order = isNewestFirst ? sql`order by v.word desc, v.id desc` : sql`order by v.word, v.id`;
  if (!isFrequent) return sql`${found} and ${conditions} ${order}`;
  return sql`from (select v.id, v.word ${found} ${order} limit ${candidatesMax}) as v where ${conditions}`;
}

/** After the position: entities with the same word, then those with later words. Each is one range of the index. */
function rangesAfter({ word, id }: FindPosition, { isNewestFirst = false }: Source): readonly Expression[] {
  if (isNewestFirst) return [sql`v.id < ${id}`];
  return [sql`v.word = ${word} and v.id > ${id}`, sql`v.word > ${word}`];
}

function beginsWithEither(row: Expression, text: string, other: string | null): Expression {
  return other === null ? beginsWith(row, text) : sql`(${beginsWith(row, text)} or ${beginsWith(row, other)})`;
}

function beginsWith(row: Expression, text: string): Expression {
  return sql`${row}.word >= ${text} and ${row}.word < ${text + last}`;
}

/** `within`: given for the few rows of one entity. The sign `+` then keeps SQLite from looking up each word in the index. */
function isOneOf(row: Expression, words: readonly string[], within?: Flavour): Expression {
  const sign = sql.raw(within === 'sqlite' ? '+' : '');
  return words.length === 0 ? sql`1 = 0` : sql`${sign}${row}.word in (${sql.join(words)})`;
}
