/**
 * Orders a search by relevance, with the formula of `server/graph/query/relevance.ts`. One statement takes the sample and scores all matches, so
 * both belong to one log index. No limit applies before the conditions: hidden entities would count against it.
 */
import { sql, type Kysely } from 'kysely';
import { bm25, sampleSize, shareOfLonger } from '#server/graph/query/relevance.ts';
import type { RankPosition, RankQuery, Sample } from '#server/graph/query/relevance.ts';
import { queryWords, type QueryWord } from '#server/graph/query/search-words.ts';
import { lengthWord } from '#server/graph/query/word-counts.ts';
import { wordCandidatesMax } from '#server/graph/query/word-search.ts';
import { at, branchOf, columns, idAt, numberAt, textAt } from './branch-templates.ts';
import type { Expression } from './criteria.ts';
import { statementOf, type SqlRow, type SqlTarget, type Statement } from './engine.ts';
import { candidates, checksOf, hasWord, readCounts, rowCount, type Search } from './find-branches.ts';
import { startCounts, type FewEntities } from './index-branches.ts';
import { beginsWith, wordRows } from './word-rows.ts';
import type { Flavour, Tables } from './tables.ts';

/** A search that may score or check more entities is a long read, for which other queries do not wait. */
const shortRowsMax = 10_000;
/** MariaDB tries the orders of all joined tables, which takes more than a minute for 16. */
const joinedWordsMax = 5;
/** Keeps planners from merging a derived table into its query, which would compute its columns again for each use. */
const unmerged = sql`limit ${sql.lit(Number.MAX_SAFE_INTEGER)}`;

/** The number of entities of the type, and then the counts of `wordCounts`. The other functions take this row as `counts`. */
export function rankCounts(db: Kysely<Tables>, search: Search): Statement {
  const { type, text, among } = search;
  const counts = [
    sql`(select count from entity_type_count where type = ${type})`,
    ...queryWords(text, search).map((word) => rowCount(search, beginsWith(sql`w`, word.text))),
    ...(among === null ? [] : startCounts(among)),
  ];
  return statementOf(db, sql`select ${sql.join(counts)}`);
}

export function isShortRanking(search: Search, [entities = 0, ...counts]: readonly number[]): boolean {
  const { ofWords, few } = readCounts(search, counts);
  return few !== null || Math.max(Math.min(...ofWords), search.among === null ? 0 : entities) <= shortRowsMax;
}

/** The statement that ranks a search. Null if the text has no words. */
export function rankBranch(
  on: SqlTarget,
  query: Search & Pick<RankQuery, 'after' | 'length'>,
  [, ...counts]: readonly number[],
): Statement | null {
  const { after, length } = query;
  const words = queryWords(query.text, query);
  const { ofWords, few } = readCounts(query, counts);
  const rarest = words[ofWords.indexOf(Math.min(...ofWords))] ?? words[0];
  if (rarest === undefined) return null;
  const ranking = { flavour: on.flavour, search: query, words, ofWords, few };
  const having = sql`concat_ws(' ', ${sql.join(words.map((_, nth) => sql.ref(`s.having${nth}`)))})`;
  const sample = after === null ? sampleOf(ranking) : given(after.sample);
  const scored = sql`select d.id, ${scoreOf(ranking)} as score, s.entities, s.words, ${having} as found
    from (${sample}) as s cross join (${matchesOf(ranking, rarest)}) as d`;
  const isLater = after === null ? sql`1 = 1` : sql`(r.score, r.id) < (${after.score}, ${after.id})`;
  const row = columns({ n1: 'r.id', n2: 'r.score', n3: 'r.entities', n4: 'r.words', t1: sql`cast(r.found as char)` });
  return branchOf(
    on,
    sql`select ${sql.join(row)} from (${scored}) as r where ${isLater} order by r.score desc, r.id desc limit ${length}`,
  );
}

export function rankPositionOf(row: SqlRow): RankPosition {
  const having = textAt(row, at.t1).split(' ').map(Number);
  const sample = { entities: numberAt(row, at.n3), words: numberAt(row, at.n4), having };
  return { score: numberAt(row, at.n2), id: idAt(row, at.n1), sample };
}

interface Ranking {
  readonly flavour: Flavour;
  readonly search: Search;
  readonly words: readonly QueryWord[];
  /** The number of rows for each word. */
  readonly ofWords: readonly number[];
  /** The few entities that may meet the conditions. Null: there are many. */
  readonly few: FewEntities | null;
}

/** Of the match `d`, by the sample `s`. */
function scoreOf({ flavour, words }: Ranking): Expression {
  const [k1, b, scale] = [double(bm25.k1), double(bm25.b), double(bm25.scale)];
  const damping = sql`${k1} * (1 - ${b} + ${b} * d.words * s.entities / coalesce(nullif(s.words, 0), 1))`;
  const terms = words.map((_, nth) => {
    const frequency = sql.ref(`d.frequency${nth}`);
    const rarity = sql`floor(${scale} * ln((s.entities + 1) / (${sql.ref(`s.having${nth}`)} + ${double(0.5)})))`;
    return sql`floor(${scale} * ${rarity} * ${frequency} / (${frequency} + ${damping}))`;
  });
  return sql`cast(${sql.join(terms, sql` + `)} as ${sql.raw(flavour === 'sqlite' ? 'integer' : 'signed')})`;
}

/** Without an exponent, MySQL would calculate with decimals. */
function double(value: number): Expression {
  return sql.raw(value.toExponential());
}

/** How often the entity `v` has one word of the query. */
interface Frequency {
  /** Follows the table `v`. */
  readonly join: Expression;
  readonly value: Expression;
  readonly isFound: Expression;
}

/** For a range within one entity, MySQL reads all words of that entity. So it adds up the rows of the word at once, unless they are very many. */
function frequenciesOf(ranking: Ranking): readonly Frequency[] {
  const { flavour, search, words, ofWords } = ranking;
  return words.map((word, nth) => {
    const count = sql`o.count * case when o.word = ${word.text} then 1 else ${double(shareOfLonger(word))} end`;
    const rows = beginsWith(sql`o`, word.text);
    if (flavour === 'sqlite' || nth >= joinedWordsMax || (ofWords[nth] ?? Infinity) > wordCandidatesMax) {
      const isFound = hasWord(flavour, search)((row) => beginsWith(row, word.text));
      return { join: sql``, value: sumOf(ranking, count, rows), isFound };
    }
    const sums = sql.raw(`word${nth}`);
    const join = sql` left join (select o.id, sum(${count}) as frequency from counted_word as o force index (primary)
      where o.type = ${search.type} and ${rows} group by o.id ${unmerged}) as ${sums} on ${sums}.id = v.id`;
    return { join, value: sql`${sums}.frequency`, isFound: sql`${sums}.id is not null` };
  });
}

function joinsOf(frequencies: readonly Frequency[]): Expression {
  const joins = frequencies.map(({ join }) => join);
  return sql.join(joins, sql``);
}

function matchesOf(ranking: Ranking, rarest: QueryWord): Expression {
  const frequencies = frequenciesOf(ranking);
  const values = frequencies.map(({ value }, nth) => value.as(`frequency${nth}`));
  const conditions = [...frequencies.map(({ isFound }) => isFound), ...checksOf(ranking.flavour, ranking.search)];
  return sql`select v.id, ${lengthOf(ranking)} as words, ${sql.join(values)}
    from (select distinct v.id ${rowsOf(ranking, [beginsWith(sql`v`, rarest.text)], Math.min(...ranking.ofWords))}) as v ${joinsOf(frequencies)}
    where ${sql.join(conditions, sql` and `)} ${unmerged}`;
}

function sampleOf(ranking: Ranking): Expression {
  const { flavour, search } = ranking;
  const frequencies = frequenciesOf(ranking);
  const having = frequencies.map(({ isFound }, nth) => sql`sum(${isFound})`.as(`having${nth}`));
  const entities = rowsOf(ranking, [sql`v.word = ${lengthWord} and v.text_id = 0`, ...checksOf(flavour, search)]);
  return sql`select count(*) as entities, sum(${lengthOf(ranking)}) as words, ${sql.join(having)}
    from (select v.id ${entities} order by v.id desc limit ${sampleSize}) as v ${joinsOf(frequencies)}`;
}

function given({ entities, words, having }: Sample): Expression {
  const each = having.map((count, nth) => sql`${count}`.as(`having${nth}`));
  return sql`select ${entities} as entities, ${words} as words, ${sql.join(each)}`;
}

/** `count`: the number of these rows, if they were counted. */
function rowsOf({ flavour, search, few }: Ranking, conditions: readonly Expression[], count = Infinity): Expression {
  return candidates(flavour, search, { rows: sql.join(conditions, sql` and `), count, few });
}

function lengthOf(ranking: Ranking): Expression {
  return sumOf(ranking, sql`o.count`, sql`o.word = ${lengthWord}`);
}

/** Adds up some rows `o` of the entity `v`. They are read by its id, or an entity would cost as much as all that have its words. */
function sumOf({ flavour, search }: Ranking, value: Expression, rows: Expression): Expression {
  return sql`(select sum(${value}) from ${wordRows(search, 'o', flavour)} where o.id = v.id and o.type = ${search.type} and ${rows})`;
}
