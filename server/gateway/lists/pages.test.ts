// Goal: a client that pages through a list gets every edge once, whatever the length of the pages, and each page knows whether another one
// follows. This must hold for edges with equal times, for pages that end with the last match, and inside fragments. Method: random graphs
// with few different times. The expected list is filtered and sorted from what was written.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Operation } from '#server/graph/evaluation/command.ts';
import { comparePositions, encodeCursor, encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { ListPosition } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { at, TestGateway, type Data } from '../testing/test-gateway.ts';

const begin = Date.parse('2026-01-01T00:00:00.000Z');
const time = fc.nat(2).map((nth) => begin + nth);

/** Ada's friends, of whom Bob shares some; who posts (0: Ada herself, then her friends), and what Ada likes. */
const sketch = fc.record({
  friends: fc.array(fc.record({ time, isShared: fc.boolean() }), { minLength: 1, maxLength: 8 }),
  posts: fc.array(fc.record({ time, author: fc.nat(8), likedAt: fc.option(time) }), { maxLength: 9 }),
  since: fc.option(time),
  until: fc.option(time),
});
type Sketch = typeof sketch extends fc.Arbitrary<infer Value> ? Value : never;

interface Edge extends ListPosition {
  readonly from: EntityId;
}

class SketchedGraph {
  readonly gateway = new TestGateway();
  readonly sketch: Sketch;
  friends: readonly (Edge & { readonly isShared: boolean })[] = [];
  posted: readonly Edge[] = [];
  likes: readonly Edge[] = [];
  #people: readonly EntityId[] = [];

  constructor(made: Sketch) {
    this.sketch = made;
  }

  get ada(): EntityId {
    return this.#people[0] ?? nobody;
  }

  get bob(): EntityId {
    return this.#people.at(-1) ?? nobody;
  }

  async write(): Promise<void> {
    const { friends, posts } = this.sketch;
    const handles = ['ada', ...friends.map((_, nth) => `f${nth}`), 'bob'];
    this.#people = await this.#run(handles.map((handle) => create('User', { handle, name: handle })));
    const statuses = await this.#run(posts.map((_, nth) => create('Status', { text: `s${nth}` })));
    const { ada, bob } = this;
    this.friends = friends.map((friend, nth) => ({ ...friend, from: ada, to: this.#people[nth + 1] ?? nobody }));
    this.posted = posts.map((post, nth) => ({
      from: this.#people[post.author % (friends.length + 1)] ?? nobody,
      to: statuses[nth] ?? nobody,
      time: post.time,
    }));
    this.likes = posts.flatMap(({ likedAt }, nth) =>
      likedAt === null ? [] : [{ from: ada, to: statuses[nth] ?? nobody, time: likedAt }],
    );
    await this.#run([
      ...this.friends.map((edge) => join('friend', edge)),
      ...this.friends.filter(({ isShared }) => isShared).map((edge) => join('friend', { ...edge, from: bob })),
      ...this.posted.map((edge) => join('posted', edge)),
      ...this.likes.map((edge) => join('likes', edge)),
    ]);
  }

  async #run(operations: readonly Operation[]): Promise<readonly EntityId[]> {
    if (operations.length === 0) return [];
    const request = { command: { operations }, idempotencyKey: null, requestId: 'r', traceparent: null };
    return (await this.gateway.node.mutate(request)).results.map(({ id }) => id ?? nobody);
  }
}

const nobody = 0 as EntityId;

function create(type: string, properties: Readonly<Record<string, string>>): Operation {
  return { kind: 'create-entity', type, properties };
}

function join(type: string, { from, to, time: made }: Edge): Operation {
  return { kind: 'add-association', type, from, to, time: made, properties: {}, ifPresent: 'keep' };
}

function cursors(edges: readonly ListPosition[]): readonly string[] {
  return edges.toSorted(comparePositions).map(encodeCursor);
}

function inTime({ sketch: { since, until } }: SketchedGraph, edges: readonly Edge[]): readonly Edge[] {
  return edges.filter((edge) => (since === null || edge.time >= since) && (until === null || edge.time < until));
}

const kinds = ['POSTED', 'LIKED'];
/** For each list, how its edges are identified, and what the whole list must be. */
const lists: readonly {
  readonly field: string;
  readonly on: 'User' | 'Query';
  readonly edge: string;
  readonly expected: (graph: SketchedGraph) => readonly string[];
}[] = [
  {
    field: 'friends(first: $first, after: $after, since: $since, until: $until)',
    on: 'User',
    edge: 'cursor',
    expected: (graph) => cursors(inTime(graph, graph.friends)),
  },
  {
    field:
      'associations(from: $ada, type: "friend", to: $to, first: $first, after: $after, since: $since, until: $until)',
    on: 'Query',
    edge: 'cursor',
    expected: (graph) => cursors(inTime(graph, graph.friends)),
  },
  {
    field: 'mutualFriends(with: $bob, first: $first, after: $after)',
    on: 'User',
    edge: 'cursor',
    expected: ({ friends }) => cursors(friends.filter(({ isShared }) => isShared)),
  },
  {
    field: 'feed(first: $first, after: $after)',
    on: 'User',
    edge: 'cursor',
    expected: ({ posted, ada }) => cursors(posted.filter(({ from }) => from !== ada)),
  },
  {
    field: 'timeline(first: $first, after: $after)',
    on: 'User',
    edge: 'node { kind status { id } }',
    expected: ({ posted, likes, ada }) =>
      [
        ...posted.filter(({ from }) => from === ada).map((edge) => ({ ...edge, kind: 0 })),
        ...likes.map((edge) => ({ ...edge, kind: 1 })),
      ]
        .toSorted((left, right) => comparePositions(left, right) || left.kind - right.kind)
        .map(({ to, kind }) => JSON.stringify({ kind: kinds[kind], status: { id: encodeGlobalId('Status', to) } })),
  },
];

test.each(lists)('$field', async ({ field, on, edge, expected }) => {
  const query = `query($ada: ID!, $bob: ID!, $to: [ID!], $first: Int, $after: String, $since: DateTime, $until: DateTime) {
    ${on === 'User' ? 'user(id: $ada) { ...List }' : '...List'} a: user(id: $bob) { id } b: associations(from: $ada, type: "friend", to: $to, first: 0, since: $since, until: $until) { totalCount } }
    fragment List on ${on} { list: ${field} { edges { ${edge} } pageInfo { hasNextPage hasPreviousPage endCursor } } }`;
  const walk = async (graph: SketchedGraph, first: number): Promise<void> => {
    const { since, until } = graph.sketch;
    const all = expected(graph);
    const variables = {
      ada: encodeGlobalId('User', graph.ada),
      bob: encodeGlobalId('User', graph.bob),
      to: graph.friends.map(({ to }) => encodeGlobalId('User', to)),
      first,
      since: since === null ? null : new Date(since).toISOString(),
      until: until === null ? null : new Date(until).toISOString(),
    };
    let after: Data = null;
    for (let seen = 0; seen === 0 || seen < all.length; seen += first) {
      const data: Data = await graph.gateway.data(query, { ...variables, after });
      const page: Data = on === 'User' ? at(data, 'user', 'list') : at(data, 'list');
      const edges = at(page, 'edges') as readonly Data[];
      expect(edges.map((one) => (edge === 'cursor' ? at(one, 'cursor') : JSON.stringify(at(one, 'node'))))).toEqual(
        all.slice(seen, seen + first),
      );
      expect(at(page, 'pageInfo', 'hasNextPage')).toBe(all.length > seen + first);
      after = at(page, 'pageInfo', 'endCursor');
    }
  };
  const property = fc.property(sketch, fc.boolean(), async (made, isCold) => {
    const graph = new SketchedGraph(made);
    await graph.write();
    for (let first = 1; first <= expected(graph).length + 1; first++) {
      if (isCold) graph.gateway.node.forget();
      await walk(graph, first);
    }
  });
  await fc.assert(property, { numRuns: scaled(60) });
});
