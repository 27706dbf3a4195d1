// A million articles of 10,000 authors. Drafts, private accounts and blocks hide half of them from a reader. Measures what the rules add to a
// page, and checks pages and the count against the same rules in plain code.
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { indexValue } from '#server/graph/query/property-indexes.ts';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { id, longListLength } from '#tests/support/graphs/long-list.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import {
  association,
  entity,
  headersOf,
  insertMillion,
  readMsMax,
  startApp,
  upTo,
  writeAll,
  writeTables,
} from './support/app-graph.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { pidsOf, processorMsOf, usedMs } from './support/request-time.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

const types = `
type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
  login: String! @subject
  name: String
  isPrivate: Boolean! @index
  followers: [Person!]! @association(type: "followedby", inverse: "follows")
  blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
}
type Article
  @entity
  @access(read: ["author", "author.followers"], write: ["author"])
  @access(read: ["everybody"], where: { draft: { eq: false }, author: { isPrivate: { eq: false } } })
  @deny(read: ["author.blocked"]) {
  number: Int!
  draft: Boolean! @index
  score: Int! @index
  author: Person! @association(type: "writtenby", inverse: "wrote")
}`;

const authors = 10_000;
/** A prime, so that the score says nothing about the author or about being a draft. */
const scores = 101;

// Articles and authors have numbers. Each function has its twin in `articleRows`.
const authorOf = (article: number): number => {
  const entry = Math.floor(article / 1_000);
  return (entry % 10) * 1_000 + ((article + 41 * entry) % 1_000);
};
const isDraft = (article: number): boolean => article % 3 === 0;
const scoreOf = (article: number): number => article % scores;

const isPrivate = (author: number): boolean => author % 4 === 0;
const reader = 1;
/** The reader follows 200 authors, of whom 50 are private. */
const followed = new Set(upTo(200).map((nth) => nth * 49));
/** Five authors block the reader: two whom the reader follows, and three with one of the newest articles. */
const blocking = new Set([49, 196, ...[2, 5, 11].map((nth) => authorOf(longListLength - nth))]);

function isVisible(article: number): boolean {
  const author = authorOf(article);
  if (blocking.has(author)) return false;
  return author === reader || followed.has(author) || (!isDraft(article) && !isPrivate(author));
}

const loginOf = (author: number): string => `author${author}`;

interface Page {
  readonly name: string;
  readonly query: string;
  /** Sorts the numbers of articles as the query does. */
  readonly compare: (left: number, right: number) => number;
}

const nodes = '{ nodes { number score author { login } } }';
const pages: readonly Page[] = [
  { name: 'the newest 20', query: `{ articles(first: 20) ${nodes} }`, compare: (left, right) => right - left },
  {
    name: 'the 20 with the highest score',
    query: `{ articles(first: 20, orderBy: { score: DESC }) ${nodes} }`,
    compare: (left, right) => scoreOf(right) - scoreOf(left) || right - left,
  },
];

interface Bench {
  readonly url: string;
  readonly pids: readonly number[];
  /** The numbers of the articles that the reader may read. */
  readonly visible: readonly number[];
}

export function run(): Promise<readonly BenchRow[]> {
  return onEachDatabase(measure);
}

async function measure(
  database: string,
  databaseUrl: string | null,
  server: DatabaseService | null,
): Promise<readonly BenchRow[]> {
  const cluster = await startApp({ types, nodes: 1, databaseUrl });
  try {
    const [url = ''] = cluster.urls;
    const people = await writeAuthors(url);
    await writeTables(cluster, { databaseUrl, person: people[0] ?? '', statements: articleRows(people) });
    const bench = { url, pids: pidsOf(cluster, server), visible: upTo(longListLength).filter(isVisible) };
    const rows: BenchRow[] = [];
    for (const page of pages) rows.push(await pageRow(bench, page));
    rows.push(...(await countRows(bench)));
    return rows.map((row) => ({ ...row, name: `${database}: ${row.name}` }));
  } finally {
    await cluster.stop();
  }
}

async function writeAuthors(url: string): Promise<readonly string[]> {
  const person = (author: number): object => entity('Person', { login: loginOf(author), isPrivate: isPrivate(author) });
  const people = await writeAll(url, upTo(authors).map(person));
  await writeAll(url, [
    ...[...followed].map((author) => association(people[author], 'followedby', people[reader])),
    ...[...blocking].map((author) => association(people[author], 'blocks', people[reader])),
  ]);
  return people;
}

/** The statements that write the articles. Each batch of a thousand authors has consecutive ids. */
function articleRows(people: readonly string[]): readonly string[] {
  const firstIds = upTo(authors / 1_000).map((batch) => decodeGlobalId(people[batch * 1_000] ?? '').id);
  const number = '(e.n * 1000 + p.n)';
  const author = `${choice('e.n % 10', firstIds)} + (${number} + 41 * e.n) % 1000`;
  const [draft, score] = [`${number} % 3`, `${number} % ${scores}`];
  const drafts = upTo(3).map(isDraft);
  const json = `concat('{"number":', ${number}, ',"draft":', ${choice(draft, drafts.map(String))}, ',"score":', ${score}, '}')`;
  const index = (
    name: string,
    kind: PropertyDeclaration['kind'],
    which: string,
    values: readonly (number | boolean)[],
  ): string => {
    const property = { name, kind, list: false, required: true, defaultValue: undefined };
    const value = choice(
      which,
      values.map((each) => indexValue(property, each)),
    );
    return insertMillion('entity_value', `'Article', '${name}', ${value}, ${id}`);
  };
  return [
    insertMillion('entity', `${id}, 'Article', ${json}, ${number}, ${number}, e.n + 1, null, ${id}`),
    index('draft', 'Boolean', draft, drafts),
    index('score', 'Int', score, upTo(scores)),
    insertMillion('association', `${id}, 'writtenby', ${author}, ${number}, '{}', e.n + 1`),
    // In the order of the key, which is several times faster.
    insertMillion('association', `${author}, 'wrote', ${id}, ${number}, '{}', e.n + 1`, '1, 3'),
    insertMillion('association_count', `${id}, 'writtenby', 1`),
    `insert into association_count (from_id, type, count)
     select id, 'wrote', ${longListLength / authors} from entity where type = 'Person'`,
    `insert into entity_type_count (type, count) values ('Article', ${longListLength})`,
  ];
}

/** SQL for the value whose position is `which`. */
function choice(which: string, values: readonly (number | string)[]): string {
  const cases = values.map((value, nth) => `when ${nth} then ${typeof value === 'string' ? `'${value}'` : value}`);
  return `case ${which} ${cases.join(' ')} end`;
}

function askAsReader<Data>(url: string, query: string) {
  return ask<Data>(url, query, {}, { headers: headersOf(loginOf(reader)), timeoutMs: 2 * readMsMax });
}

async function pageRow({ url, pids, visible }: Bench, { name, query, compare }: Page): Promise<BenchRow> {
  const row = {
    name: `${name} of a million articles, half of them hidden, CPU time with rules against without`,
    unit: '×',
    target: atMost({ goal: 3, bound: 3 }),
  };
  const { data, errors } = await askAsReader<{ articles: { nodes: readonly { number: number }[] } }>(url, query);
  const got = JSON.stringify(errors ?? data?.articles.nodes.map(({ number }) => number));
  const expected = JSON.stringify(visible.toSorted(compare).slice(0, 20));
  if (got !== expected) return { ...row, measured: Number.NaN, note: `the page is ${got}, not ${expected}` };
  const requests = [null, loginOf(reader)].map((login) => ({ url, login, query }));
  const [without = 0, bound = 0] = await processorMsOf(requests, pids);
  return { ...row, measured: bound / without, note: `${bound.toFixed(2)} ms against ${without.toFixed(2)} ms` };
}

async function countRows({ url, pids, visible }: Bench): Promise<readonly BenchRow[]> {
  const [startMs, beforeMs] = [performance.now(), usedMs(pids)];
  const { data, errors } = await askAsReader<{ articles: { totalCount: number | null } | null }>(
    url,
    '{ articles(first: 0) { totalCount } }',
  );
  const [waitedMs, processorMs] = [performance.now() - startMs, usedMs(pids) - beforeMs];
  const count = data?.articles?.totalCount ?? Number.NaN;
  return [
    {
      name: 'error of `totalCount` under these rules',
      measured: Math.abs(count - visible.length),
      unit: 'articles',
      target: zero,
      note: errors?.[0]?.message ?? `${count} for ${visible.length}`,
    },
    {
      // The goal is the time that a query has by default.
      name: 'CPU time of that count',
      measured: errors === undefined ? processorMs : Number.NaN,
      unit: 'ms',
      target: atMost({ goal: 5_000, bound: 5_000 }),
      note: `answered after ${waitedMs.toFixed(0)} ms`,
    },
  ];
}
