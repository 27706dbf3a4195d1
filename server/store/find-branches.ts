/**
 * Finds entities by the words of a text. The index is read by one word of the query, in the order of the index, and each entity found is
 * checked for the other words. So a page can continue where the last one ended. LIKE is not used: a word is a range of the index, or a list
 * of words in it, so nothing needs escaping, and every planner can use the index.
 */
import { sql, type Kysely } from 'kysely';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { Conditions, IndexedCountQuery } from '#server/graph/query/indexed-query.ts';
import {
  foundCountMax,
  wordCandidatesMax,
  type FindPosition,
  type FindStage,
} from '#server/graph/query/word-search.ts';
import { partBeginning, queryWords, type QueryWord } from '#server/graph/query/search-words.ts';
import { lastCharacter } from '#server/graph/query/property-indexes.ts';
import { nearWords } from '#server/graph/query/near-words.ts';
import { branchOf, columns } from './branch-templates.ts';
import { joinInOrder, meets, type Expression } from './criteria.ts';
import { statementOf, type SqlTarget, type Statement } from './engine.ts';
import { fewEntities, startCounts, type FewEntities } from './index-branches.ts';
import { planOf } from './index-starts.ts';
import type { EntitySearch } from './schema-indexes.ts';
import type { Flavour, Tables } from './tables.ts';
import { beginsWith, wordRows } from './word-rows.ts';

export interface Search {
  readonly type: string;
  readonly text: string;
  readonly isNear: boolean;
  readonly hasParts?: boolean;
  readonly ofPosts?: boolean;
  readonly by?: number;
  /** The words of the type are in `counted_word`. */
  readonly isRanked: boolean;
  /** The conditions on the entities, as a query of their own. Null: there are none. */
  readonly among: IndexedCountQuery | null;
}

const amongOf = new WeakMap<Conditions, IndexedCountQuery>();

export function searchOf(query: Extract<StoreQuery, { text: string }>, index: Pick<EntitySearch, 'isRanked'>): Search {
  const { type } = query;
  const where = query.kind === 'search' ? [] : (query.where ?? []);
  const search = { isNear: false, ...query, isRanked: index.isRanked(type), among: null };
  if (where.length === 0) return search;
  // The same object each time, since counts belong to it.
  const among = amongOf.getOrInsertComputed(where, () => ({ kind: 'count-indexed', type, within: null, where }));
  return { ...search, among };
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
  /** Conditions that leave one row of each entity. */
  readonly once: readonly Expression[];
  /** Whether there may be more than `wordCandidatesMax` rows. */
  readonly isFrequent: boolean;
  /** The number of rows, counted up to `wordCandidatesMax` + 1. */
  readonly count: number;
  /** The few entities among which they are. Null: there are many. */
  readonly few: FewEntities | null;
}

/** A part of the rows of a source. `isOfTies`: they all have the word of a position. */
interface Range {
  readonly rows: Expression;
  readonly isOfTies?: true;
}

const wholeRange: Range = { rows: sql`v.id > 0` };

/**
 * One row with the frequency of each word, counted up to `wordCandidatesMax` + 1, and then the counts for the conditions. The other functions take it as
 * `counts`. Null for a single word without conditions: there is no rarest one to choose, and every entity that has the word matches.
 */
export function wordCounts(db: Kysely<Tables>, search: Search): Statement | null {
  const { text, isNear, hasParts = false, among } = search;
  const words = queryWords(text, search);
  if (words.length === 0 || (words.length < 2 && among === null)) return null;
  const count = (rows: Expression): Expression => rowCount(search, rows);
  const counts = words.map((word) => {
    if (isNear) return count(isOneOf(sql`w`, nearWords(word)));
    const part = hasParts ? partBeginning(word) : null;
    const beginnings = count(beginsWith(sql`w`, word.text));
    return part === null ? beginnings : sql`(${beginnings} + ${count(beginsWith(sql`w`, part))})`;
  });
  return statementOf(db, sql`select ${sql.join([...counts, ...(among === null ? [] : startCounts(among))])}`);
}

/** Counts some rows `w` of the index. */
export function rowCount(search: Search, rows: Expression): Expression {
  const found = sql`select 1 from ${wordRows(search, 'w', null)} where w.type = ${search.type} and ${rows}`;
  return sql`(select count(*) from (${found} limit ${wordCandidatesMax + 1}) as found)`;
}

/** Whether some matches may be missed: more than `wordCandidatesMax` entities have the rarest word, or any of the words if `isNear`. */
export function isBounded(search: Search, counts: readonly number[]): boolean {
  const { ofWords, few } = readCounts(search, counts);
  const count = search.isNear ? Math.max(0, ...ofWords) : (ofWords[search.by ?? -1] ?? Math.min(...ofWords));
  return ofWords.length > 0 && few === null && count > wordCandidatesMax;
}

/** `few`: the entities that meet the conditions, if they are few. */
export function readCounts(search: Search, counts: readonly number[]) {
  const { among, text } = search;
  const words = queryWords(text, search).length;
  return { ofWords: counts.slice(0, words), few: among === null ? null : fewEntities(among, counts.slice(words)) };
}

/** The branches for one page, in the order of the list. */
export function findBranches(
  on: SqlTarget,
  query: Search & { readonly after: FindPosition | null; readonly length: number },
  counts: readonly number[],
) {
  const { after, length } = query;
  return sourcesOf(on.flavour, query, counts, after).flatMap((source) => {
    const ranges = isAt(source, after) && after !== null ? rangesAfter(after, source) : [wholeRange];
    return ranges.map((range) => {
      const page = sql`select ${sql.join(columns({ n1: 'v.id', t1: sql`cast(v.word as char)` }))}
        ${rowsOf(on.flavour, query, source, range)} limit ${length}`;
      return { ...branchOf(on, page), stage: source.stage, by: source.by };
    });
  });
}

/** The branches that count the entities found. The total is the sum of their numbers. */
export function countBranches(on: SqlTarget, query: Search, counts: readonly number[]): readonly Statement[] {
  return sourcesOf(on.flavour, query, counts, null).map((source) => {
    const rows = query.isRanked ? entitiesOf(on.flavour, query, source) : rowsOf(on.flavour, query, source, wholeRange);
    const found = sql`select v.id ${rows} limit ${foundCountMax + 1}`;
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
  const { text, isNear, hasParts = false, ofPosts = false, isRanked } = search;
  const words = queryWords(text, search);
  const { ofWords, few } = readCounts(search, counts);
  const rarest = ofWords.length === 0 ? 0 : ofWords.indexOf(Math.min(...ofWords));
  const isByWord = after !== null && (after.stage === 'words' || after.stage === 'beginnings');
  const by = isByWord ? after.by : (search.by ?? rarest);
  const word = words[by];
  if (word === undefined) return [];
  const has = hasWord(flavour, search);
  const positions = words.map((_, position) => position);
  const found = isNear
    ? positions.flatMap((position) => nearSource(flavour, has, words, { position, hasParts }))
    : [
        ...exactSources(has, words, { word, by, ofPosts, isRanked }),
        ...(hasParts ? positions.flatMap((position) => partSource(has, words, position)) : []),
      ];
  const checks = checksOf(flavour, search);
  const sources = found.map((source): Source => {
    const count = ofWords[source.by] ?? 0;
    const isFrequent = few === null && count > wordCandidatesMax;
    const once = isRanked ? [...source.once, isFirstText(has)] : source.once;
    return { ...source, others: [...source.others, ...checks], once, isFrequent, count, few };
  });
  const start = after === null ? 0 : sources.findIndex((source) => isAt(source, after));
  return start < 0 ? [] : sources.slice(start);
}

/** The conditions of a search, for the entity of the row `v`. */
export function checksOf(flavour: Flavour, { among }: Search): readonly Expression[] {
  return among === null
    ? []
    : planOf(among).criteria.map((each) => meets(flavour, each, { id: sql`v.id`, list: null }));
}

function isAt({ stage, by }: Source, after: FindPosition | null): boolean {
  return after !== null && stage === after.stage && by === after.by;
}

type Found = Omit<Source, 'isFrequent' | 'count' | 'few'>;

/** Entities with all words. For a single word, entities with exactly this word come first in the index, unless the newest come first. */
function exactSources(
  has: HasWord,
  words: readonly QueryWord[],
  options: { readonly word: QueryWord; readonly by: number } & Readonly<Record<'ofPosts' | 'isRanked', boolean>>,
): readonly Found[] {
  const { word, by, ofPosts, isRanked } = options;
  const hasWhole = ({ text }: QueryWord): Expression => has((row) => sql`${row}.word = ${text}`);
  // For a range within one entity, MySQL reads all of its words. Where they may be thousands, the whole word is tried first.
  const orRange = (whole: () => Expression, range: Expression): Expression =>
    isRanked ? sql`(${whole()} or ${range})` : range;
  const hasBeginning = (each: QueryWord): Expression =>
    orRange(
      () => hasWhole(each),
      has((row) => beginsWith(row, each.text)),
    );
  const others = words.filter((each) => each !== word);
  const beginnings: Found = {
    stage: 'beginnings',
    by,
    rows: beginsWith(sql`v`, word.text),
    others: others.map(hasBeginning),
    once: [orRange(() => sql`v.word = ${word.text}`, isFirst(has, word.text))],
  };
  if (others.length === 0 && !ofPosts) return [beginnings];
  const all = words.map(hasWhole);
  return [
    {
      stage: 'words',
      by,
      isNewestFirst: ofPosts,
      rows: sql`v.word = ${word.text}`,
      others: others.map(hasWhole),
      once: [],
    },
    others.length === 0
      ? // The first source has all entities with the word itself, so their rows are not read again.
        { ...beginnings, rows: sql`v.word > ${word.text} and v.word < ${word.text + lastCharacter}` }
      : { ...beginnings, others: [...beginnings.others, sql`not (${sql.join(all, sql` and `)})`] },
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
      others: [...others, sql`not ${isExact}`],
      once: [sql`not ${isLater}`],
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
      others: [...others, sql`not ${isBeginning}`],
      once: [isFirst(has, part)],
    },
  ];
}

/** Whether this is the first of the entity's words with this beginning. So an entity is listed once. */
function isFirst(has: HasWord, text: string): Expression {
  return sql`not ${has((row) => sql`${row}.word >= ${text} and ${row}.word < v.word`)}`;
}

/** The same for a word that several texts of the entity have. */
function isFirstText(has: HasWord): Expression {
  return sql`not ${has((row) => sql`${row}.word = v.word and ${row}.text_id < v.text_id`)}`;
}

/** Whether the entity of the row `v` has a word that meets a condition. */
type HasWord = (condition: (row: Expression) => Expression) => Expression;

/**
 * An entity has few words, so they are read by its id. Without the hint, planners may read all entities that have the word. With `exists` in place
 * of the limit, MariaDB may read the whole index for each word.
 */
export function hasWord(flavour: Flavour, search: Search): HasWord {
  return (condition) =>
    sql`((select 1 from ${wordRows(search, 'o', flavour)} where o.id = v.id and o.type = ${search.type} and ${condition(sql`o`)} limit 1) is not null)`;
}

/**
 * The rows of one source, in the order of the index. If there may be more than `wordCandidatesMax`, only the first ones are checked. This takes
 * a derived table, which MySQL fills before it checks them.
 */
function rowsOf(
  flavour: Flavour,
  search: Search,
  { stage, rows, others, once, isFrequent, isNewestFirst = false, count, few }: Source,
  range: Range,
): Expression {
  const found = sql`${candidates(flavour, search, { rows, count, few })} and ${range.rows}`;
  const conditions = allOf([...others, ...once]);
  const byId = isNewestFirst ? sql`v.id desc` : sql`v.id`;
  // MariaDB sorts the whole range if the order names a binary column that has only one value in it.
  const order = stage === 'words' || range.isOfTies ? sql`order by ${byId}` : sql`order by v.word, ${byId}`;
  if (!isFrequent) return sql`${found} and ${conditions} ${order}`;
  const text = sql.raw(search.isRanked ? ', v.text_id' : '');
  return sql`from (select v.id, v.word${text} ${found} ${order} limit ${wordCandidatesMax}) as v where ${conditions}`;
}

/** The entities of one source, in any order. A long text may have hundreds of words with one beginning, and is checked only once. */
function entitiesOf(flavour: Flavour, search: Search, source: Source): Expression {
  const ids = sql`select distinct v.id ${candidates(flavour, search, source)} limit ${wordCandidatesMax}`;
  return sql`from (${ids}) as v where ${allOf(source.others)}`;
}

/** About how many rows it takes to look for a word in one entity. MySQL reads all words of a long text for that. */
const rowsPerEntity = { usual: 5, ofLongText: 200 };

/**
 * Some rows `v` of the index. Further conditions may follow. If the conditions leave few entities, the database starts
 * either from these or from the word, whichever reads fewer rows.
 */
export function candidates(
  flavour: Flavour,
  search: Search,
  { rows, count, few }: Pick<Source, 'rows' | 'count' | 'few'>,
): Expression {
  const where = sql`where v.type = ${search.type} and ${rows}`;
  if (few === null) return sql`from ${wordRows(search, 'v', null)} ${where}`;
  const rowsOfFew = few.count * rowsPerEntity[flavour === 'mysql' && search.isRanked ? 'ofLongText' : 'usual'];
  // Both plans are forced. With outdated statistics, MariaDB would read the whole index of ids.
  if (count > Math.min(rowsOfFew, wordCandidatesMax))
    return sql`from (${few.ids}) as few ${joinInOrder(flavour)} ${wordRows(search, 'v', flavour)} on v.id = few.id ${where}`;
  const byWord = flavour === 'sqlite' ? sql`` : sql`force index (primary)`;
  return sql`from ${wordRows(search, 'v', null)} ${byWord} ${where} and v.id + 0 in (${few.ids})`;
}

function allOf(conditions: readonly Expression[]): Expression {
  return conditions.length === 0 ? sql`1 = 1` : sql.join(conditions, sql` and `);
}

/** After the position: entities with the same word, then those with later words. Each is one range of the index. */
function rangesAfter({ word, id }: FindPosition, { isNewestFirst = false }: Source): readonly Range[] {
  if (isNewestFirst) return [{ rows: sql`v.id < ${id}` }];
  return [{ rows: sql`v.word = ${word} and v.id > ${id}`, isOfTies: true }, { rows: sql`v.word > ${word}` }];
}

function beginsWithEither(row: Expression, text: string, other: string | null): Expression {
  return other === null ? beginsWith(row, text) : sql`(${beginsWith(row, text)} or ${beginsWith(row, other)})`;
}

/** `within`: given for the few rows of one entity. The sign `+` then keeps SQLite from looking up each word in the index. */
function isOneOf(row: Expression, words: readonly string[], within?: Flavour): Expression {
  const sign = sql.raw(within === 'sqlite' ? '+' : '');
  return words.length === 0 ? sql`1 = 0` : sql`${sign}${row}.word in (${sql.join(words)})`;
}
