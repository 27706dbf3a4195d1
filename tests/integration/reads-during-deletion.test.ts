// Goal: from the first commit of a large deletion on, every reader gets the answers that it gets at the end. Method: a node with small bounds, whose
// leader takes only the steps that the test allows. All answers are cached before.
import '#tests/product/small-bounds.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BackgroundWork } from '#server/cluster/leader/background-work.ts';
import { LargeDeletions } from '#server/cluster/leader/large-deletions.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { startWithRules } from './graph-with-rules.ts';

const types = `
  extend type Person {
    posts: [Post!]! @association(type: "wrote", inverse: "by")
    feed: [Post!]! @through(paths: ["posts"])
  }
  type Group @entity(key: "name") @access(read: ["everybody"]) { name: String! members: [Person!]! @association(type: "has", inverse: "isin") }
  type Post @entity(key: "slug") @access(read: ["group.members"]) @access(read: ["everybody"], where: { group: null }) {
    slug: String!
    text: String! @search(weight: 2)
    stars: Int! @index
    author: Person! @association(type: "by", inverse: "wrote", onDelete: CASCADE)
    group: Group @association(type: "in", inverse: "holds", onDelete: CASCADE)
    quotes: Post @association(type: "quotes", inverse: "quotedby")
  }
  type Reply @entity(plural: "replies") @access(read: ["everybody"]) {
    post: Post @association(type: "on", inverse: "replies", onDelete: CASCADE)
    parent: Reply @association(type: "answers", inverse: "answeredby", onDelete: CASCADE)
  }`;

const page = '{ nodes { slug author { name } quotes { slug } } pageInfo { hasNextPage } }';
const queries = [
  'group(name: "gone") { id } post(slug: "gone3") { id } groups { nodes { name } }',
  `posts(first: 2) ${page} all: posts ${page}`,
  `posts(first: 2, orderBy: { stars: DESC }) ${page}`,
  'posts(where: { quotes: null }) { totalCount nodes { slug } }',
  'posts(where: { stars: { gt: 1 } }) { totalCount }',
  'posts { totalCount } postsAggregate { count }',
  'people(where: { posts: { some: { stars: { gt: 9 } } } }) { nodes { name } }',
  `person(name: "ada") { posts(first: 2) ${page} oldest: posts(last: 2) ${page} feed(first: 2) ${page} }`,
  `person(name: "ada") { posts(first: 2, orderBy: { stars: DESC }) ${page} feed(first: 2, orderBy: { stars: DESC }) ${page} }`,
  `searchPosts(text: "hello", first: 2) ${page} best: searchPosts(text: "hello", first: 2, orderBy: RELEVANCE) ${page}`,
  'postsAggregate { sum { stars } groups(by: [stars]) { count } }',
  'postsAggregate { groups(by: [quotes], orderBy: { sum: { stars: ASC } }) { keys { quotes { slug } } count } }',
  `searchPosts(text: "hello", first: 2, sortBy: { stars: DESC_NULLS_FIRST }) ${page}`,
  'replies(first: 2) { nodes { id } }',
];

/** Returns a function that lets the leader take so many more steps, and one that tells whether it has. */
function holdSteps() {
  const { next } = Object.getOwnPropertyDescriptors(LargeDeletions.prototype);
  let left = 0;
  vi.spyOn(LargeDeletions.prototype, 'next').mockImplementation(function (this: LargeDeletions, entry) {
    const step = left > 0 ? (next.value?.call(this, entry) ?? null) : null;
    if (step !== null) left -= 1;
    return step;
  });
  const work = vi.spyOn(BackgroundWork.prototype, 'add');
  onTestFinished(() => void vi.restoreAllMocks());
  const allow = (steps: number): void => {
    left = steps;
    for (const each of work.mock.contexts) if (each instanceof BackgroundWork) each.schedule();
  };
  return { allow, areTaken: () => left === 0 };
}

test.each([
  ['in memory', {}],
  ['in the database', sqlOnly],
])('a group is gone with all its posts at once, %s', { timeout: 120_000 }, async (_, env) => {
  const { allow, areTaken } = holdSteps();
  const { graph, people, write, writeMany } = await startWithRules(types, {
    env: { ...env, INSTAFACE_MUTATION_DEADLINE_MS: '60000' },
  });
  const [author] = await people('ada', 'eve');
  const [gone, kept] = await write(...['gone', 'kept'].map((name) => ({ createGroup: { name, members: [author] } })));
  const posts = (name: string, length: number, more: object) =>
    writeMany(length, (nth) => ({ createPost: { slug: name + nth, text: 'hello', stars: nth, author, ...more } }));
  const [quotes] = await posts('old', 4, { group: gone });
  const [open] = await posts('open', 3, { quotes });
  await posts('kept', 3, { group: kept });
  await posts('gone', 12, { group: gone });
  // The second thread is longer than a condition follows.
  for (const post of [open, quotes])
    await writeMany(14, (nth) => ({ createReply: nth === 0 ? { post } : { parent: `#${nth - 1}` } }));
  const readers = [graph, graph.as('ada'), graph.as('eve')];
  const answers = () => Promise.all(readers.flatMap((reader) => queries.map((query) => reader.query(`{ ${query} }`))));
  const [before] = [await answers(), await answers(), await answers()];
  const live = graph.live('{ post(slug: "gone3") { slug } }')[Symbol.asyncIterator]();
  expect((await live.next()).value).toEqual({ post: { slug: 'gone3' } });

  const deletion = write({ deleteGroup: { id: gone } });
  expect((await live.next()).value).toEqual({ post: null });
  await live.return?.(undefined);
  const during = [await answers()];
  for (const steps of [1, 2, 4]) {
    allow(steps);
    await expect.poll(areTaken, { timeout: 30_000 }).toBe(true);
    during.push(await answers());
  }
  allow(Infinity);
  await deletion;
  await expect
    .poll(() => graph.query('{ replies { totalCount } }'), { timeout: 30_000 })
    .toEqual({ replies: { totalCount: 14 } });
  const after = await answers();
  for (const nth of queries.keys()) expect(after[nth]).not.toEqual(before[nth]);
  for (const each of during) expect(each).toEqual(after);
});
