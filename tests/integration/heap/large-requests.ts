/** Requests that are large in one way each. Add one here when a node begins to keep something else that a client sends. */
import type { Sent } from './routes.ts';

/** What a request is made from. */
export interface Draw {
  /** A name that no other request has. */
  readonly name: string;
  /** Its position among the requests that are sent together. */
  readonly nth: number;
  /** The same for all of these. */
  readonly round: string;
  /** Makes a random share of `most` items, between a third and all of them. */
  readonly many: <Item>(most: number, item: (nth: number) => Item) => Item[];
  /** The ids of the 1,000 posts. */
  readonly posts: readonly string[];
}

export interface Shape {
  /** How many are sent. They should take several times the margin of the test. */
  readonly count: number;
  readonly make: (draw: Draw) => Sent;
  /** A part of each answer. Default: there is data and no error. */
  readonly answer?: string;
}

const live = (name: string, selection: string, variables = ''): string =>
  `query ${name}${variables && `(${variables})`} @live { ${selection} }`;
const one = 'post(slug: "p999") { id }';
const repeat = ({ many }: Draw, most: number, text: string): string => many(most, () => text).join('');
const document = (count: number, selection: (draw: Draw) => string): Shape => ({
  count,
  make: (draw) => ({ query: live(draw.name, selection(draw)) }),
});
const variables = (count: number, value: (draw: Draw) => unknown): Shape => ({
  count,
  make: (draw) => ({ query: live('Same', one), variables: { name: draw.name, unused: value(draw) } }),
});
const flags = (nth: number): object =>
  Object.fromEntries([0, 1, 2, 3, 4].map((bit) => [`f${bit}`, Boolean((nth >> bit) & 1)]));
const declaredFlags = [0, 1, 2, 3, 4].map((bit) => `$f${bit}: Boolean!`).join();
const aliases = (draw: Draw, most: number, field: (nth: number) => string): string =>
  draw.many(most, (nth) => `a${nth}: ${field(nth)}`).join(' ');

const ordinary: Record<string, Shape> = {
  'one ordinary page': {
    count: 500,
    make: () => ({ query: live('Page', 'posts { nodes { title author { handle } } }') }),
  },
  'small documents': document(400, () => one),
  'the pages of many entities': {
    count: 500,
    make: ({ nth }) => ({
      query: live('Post', 'post(slug: $slug) { title secrets { totalCount } }', '$slug: String'),
      variables: { slug: `p${nth % 1_000}` },
    }),
  },
};

const ofDocuments: Record<string, Shape> = {
  comments: document(60, (draw) => `${one} ${repeat(draw, 15_000, '#\n')}`),
  'a long comment': document(16, (draw) => `${one} #${repeat(draw, 100_000, 'a語')}\n`),
  'a short comment with a wide character': document(60, (draw) => `${one} #語${repeat(draw, 30_000, 'a')}\n`),
  'escapes in a string': document(
    100,
    (draw) => `a: ${one} posts(where: { title: { lt: "${repeat(draw, 2_500, 'a\\n')}" } }) { totalCount }`,
  ),
  'a block string': document(
    100,
    (draw) => `posts(where: { title: { lt: """${repeat(draw, 2_500, 'a\n')}""" } }) { totalCount }`,
  ),
  'a key in a long document': document(
    16,
    (draw) => `post(slug: "the missing post ${draw.name}") { id } #${repeat(draw, 500_000, 'a')}\n`,
  ),
  'words in a long document': document(
    16,
    (draw) => `searchPosts(text: "unmistakableword${draw.name} post") { totalCount } #${repeat(draw, 500_000, 'a')}\n`,
  ),
  'a condition in a long document': document(
    16,
    (draw) =>
      `person(handle: "ada") { posts(where: { title: { eq: "the missing title ${draw.name}" } }) { totalCount } } #${repeat(draw, 500_000, 'a')}\n`,
  ),
  'long aliases': document(60, (draw) =>
    draw.many(30, (nth) => `${'a'.repeat(900)}${draw.name}_${nth}: ${one}`).join(' '),
  ),
  'many fields': document(6, (draw) => aliases(draw, 450, () => 'post(slug: "p999") { id title rank }')),
  'short tokens': document(6, (draw) => `post(slug: "p999") { ${repeat(draw, 450, 'id ')} }`),
  'inline fragments': document(
    6,
    (draw) => `post(slug: "p999") { ${repeat(draw, 25, `${'...{'.repeat(100)}id${'}'.repeat(100)}`)} }`,
  ),
  'nested lists': document(6, (draw) =>
    aliases(draw, 150, () => 'post(slug: "p999") { items { nodes { title ... on Post { author { handle } } } } }'),
  ),
  'a fragment that is spread often': {
    count: 6,
    make: (draw) => ({
      query: `${live(
        draw.name,
        aliases(draw, 100, () => 'post(slug: "p999") { ...F }'),
      )}
        fragment F on Post { secrets(where: { or: [${draw.many(40, (nth) => `{ title: { in: ["a${nth}", "b"] } }`).join()}] }) { totalCount } }`,
    }),
  },
  'a long string in a fragment that is spread often': {
    count: 6,
    make: (draw) => ({
      query: `${live(
        draw.name,
        aliases(draw, 100, () => 'post(slug: "p999") { ...F }'),
      )}
        fragment F on Post { secrets(where: { title: { lt: "${repeat(draw, 8_000, '語')}" } }) { totalCount } }`,
    }),
  },
  conditions: document(6, (draw) =>
    aliases(
      draw,
      100,
      (nth) =>
        `posts(first: 1, where: { rank: { eq: ${nth} }, or: [${'{ price: { gt: 1 } }'.repeat(5)}] }) { totalCount }`,
    ),
  ),
  'conditions in variables': {
    count: 6,
    make: (draw) => ({
      query: live(
        draw.name,
        `person(handle: "ada") { ${aliases(draw, 100, () => 'posts(first: 1, where: $where) { totalCount }')} }`,
        '$where: PostFilter',
      ),
      variables: { where: { rank: { eq: 1 }, or: draw.many(90, (nth) => ({ rank: { in: [nth] } })) } },
    }),
  },
  'default values': {
    count: 6,
    make: (draw) => ({
      query: live(
        draw.name,
        'nodes(ids: $ids) @skip(if: true) { id } __typename @skip(if: true)',
        `$ids: [ID!] = [${repeat(draw, 9_000, '1 ')}]`,
      ),
    }),
  },
  'variants by @include': {
    count: 32,
    make: (draw) => {
      const fields = Array.from(
        { length: 400 },
        (_, nth) => `a${nth}: post(slug: "p999") ${nth < 5 ? `@include(if: $f${nth})` : ''} { id }`,
      );
      return {
        query: live(`${draw.round}_${draw.nth >> 5}`, fields.join(' '), declaredFlags),
        variables: flags(draw.nth),
      };
    },
  },
  'variants by @defer': {
    count: 32,
    make: (draw) => {
      const fields = Array.from({ length: 400 }, (_, nth) =>
        nth < 5 ? `... @defer(if: $f${nth}) { a${nth}: ${one} }` : `a${nth}: ${one}`,
      );
      return {
        query: live(`${draw.round}_${draw.nth >> 5}`, fields.join(' '), declaredFlags),
        variables: flags(draw.nth),
      };
    },
  },
  'long variables of a new document': {
    count: 20,
    make: (draw) => ({
      query: live(draw.name, `${one} b: post(slug: $slug) @skip(if: true) { id }`, '$slug: String'),
      variables: { slug: repeat(draw, 250_000, 'a') },
    }),
  },
  'invalid documents': {
    ...document(10, (draw) => aliases(draw, 400, (nth) => `unknown${draw.name}${nth}`)),
    answer: 'BAD_INPUT',
  },
};

const ofVariables: Record<string, Shape> = {
  'a long string': variables(20, (draw) => repeat(draw, 250_000, 'a')),
  'a long string with a wide character': variables(20, (draw) => `${repeat(draw, 250_000, 'a')}語`),
  'many numbers': variables(6, (draw) => draw.many(100_000, (nth) => (nth % 2 === 0 ? null : 0.5))),
  'many short strings': variables(6, (draw) => draw.many(50_000, (nth) => `${draw.name}${nth}`)),
  'many empty objects': variables(4, (draw) => draw.many(100_000, () => ({}))),
  'nested lists of one item': variables(4, (draw) => draw.many(10_000, () => [[[[[[[[[]]]]]]]]])),
  'many names': variables(4, (draw) => draw.many(20_000, (nth) => ({ [`${draw.name}${nth}`]: 1 }))),
  'numbers as names': variables(4, (draw) => draw.many(20_000, () => ({ 30: 1 }))),
};

const ofProtocols: Record<string, Shape> = {
  extensions: {
    count: 20,
    make: (draw) => ({ query: live('Same', one), extensions: { more: repeat(draw, 500_000, 'a') } }),
  },
  'a long id': { count: 20, make: (draw) => ({ query: live('Same', one), id: repeat(draw, 500_000, 'a') }) },
  'long headers': {
    count: 200,
    make: (draw) => {
      const forwarded = `${repeat(draw, 14_000, ' ')}x, 198.151.${100 + (draw.nth >> 7)}.${100 + (draw.nth % 128)}`;
      return { query: live('Same', one), headers: { 'x-forwarded-for': `x${forwarded}` } };
    },
  },
  'many headers': {
    count: 200,
    make: (draw) => ({
      query: live('Same', one),
      headers: Object.fromEntries(draw.many(180, (nth) => [`x-${draw.name}-${nth}`, `${draw.name}${nth}`])),
    }),
  },
};

const ofAnswers: Record<string, Shape> = {
  'many watched values': document(
    20,
    (draw) => `posts(first: ${draw.many(1_000, () => 1).length}) { nodes { id secrets { totalCount } } }`,
  ),
  'watched values that nobody else reads': document(8, (draw) =>
    aliases(draw, 400, (nth) => `post(slug: "${draw.name}${nth}") { id }`),
  ),
  'wide characters in cached parts': document(
    16,
    (draw) => `posts(first: 100) { nodes { ${aliases(draw, 10, () => 'title')} author { id } } }`,
  ),
};

export const queryShapes: Readonly<Record<string, Shape>> = {
  ...ordinary,
  ...ofDocuments,
  ...ofVariables,
  ...ofProtocols,
  ...ofAnswers,
};

export const subscriptionShapes: Readonly<Record<string, Shape>> = {
  'one type': { count: 500, make: () => ({ query: 'subscription { entitiesChanged(types: ["Post"]) { kind } }' }) },
  'one entity': {
    count: 500,
    make: ({ nth, posts }) => ({
      query: 'subscription ($ids: [ID!]!) { entityChanged(ids: $ids) { kind } }',
      variables: { ids: [posts[nth % posts.length]] },
    }),
  },
  'many ids in the variables': {
    count: 60,
    make: ({ many, posts }) => ({
      query: 'subscription ($ids: [ID!]!) { entityChanged(ids: $ids) { kind } }',
      variables: { ids: many(1_000, (nth) => posts[nth]) },
    }),
  },
  'many ids in one document': {
    count: 100,
    make: ({ posts }) => ({
      query: `subscription { associationsChanged(from: ${JSON.stringify(posts.slice(0, 900))}) { kind } }`,
    }),
  },
};

/** Queries that need the database. It holds the first read with `holdsFrom` parameters, so that a search gets as far as its typing errors. */
export const waitingShapes: Readonly<Record<string, Shape & { readonly holdsFrom: number }>> = {
  searches: {
    holdsFrom: 5_000,
    ...document(20, (draw) => {
      const text = (nth: number): string => draw.many(12, (word) => `${draw.name}w${nth}w${word}`).join(' ');
      return aliases(draw, 200, (nth) => `searchPosts(text: "${text(nth)}", first: 1) { totalCount }`);
    }),
  },
  'sorted lists': {
    holdsFrom: 1,
    ...document(20, (draw) =>
      aliases(
        draw,
        150,
        (nth) =>
          `posts(where: { title: { gt: "${draw.name}${nth}" } }, orderBy: { rank: ASC }, first: 1) { nodes { id } }`,
      ),
    ),
  },
  'long conditions': {
    holdsFrom: 1,
    count: 20,
    make: (draw) => ({
      query: live(
        draw.name,
        aliases(
          draw,
          100,
          (nth) => `posts(first: 1, where: { rank: { gt: ${nth} }, title: { in: $titles } }) { totalCount }`,
        ),
        '$titles: [String!]',
      ),
      variables: { titles: draw.many(90, (nth) => `${draw.name} title ${nth}`) },
    }),
  },
};
