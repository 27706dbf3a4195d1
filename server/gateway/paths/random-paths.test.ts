// Goal: every page of a list along paths is right, whatever its paths, arguments and rules are, while the graph grows. Method: random fields and
// graphs with many equal times. Each page is compared with a reference that tries every way. `PATHS_SEED` repeats a run.
import { expect, test } from 'vitest';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { drawer } from '../testing/answer-comparison.ts';
import { NaivePaths, type Arrival, type NaiveField } from '../testing/naive-paths.ts';
import { PathGraph, pathSchema, type Link } from '../testing/path-graph.ts';
import { at } from '../testing/test-gateway.ts';

const seed = Number(process.env['PATHS_SEED'] ?? Date.now() % 2 ** 31);
process.stdout.write(`PATHS_SEED=${seed}\n`);

type Kind = 'Person' | 'Post';
/** The field, its association type, its ends, and the type of its inverse. */
const associations: readonly (readonly [string, string, Kind, Kind, string?])[] = [
  ['following', 'follows', 'Person', 'Person', 'followedby'],
  ['followers', 'followedby', 'Person', 'Person'],
  ['muted', 'mutes', 'Person', 'Person'],
  ['posts', 'wrote', 'Person', 'Post', 'writtenby'],
  ['boosts', 'boosts', 'Person', 'Post', 'boostedby'],
  ['author', 'writtenby', 'Post', 'Person'],
  ['boostedBy', 'boostedby', 'Post', 'Person'],
  ['replyOf', 'answers', 'Post', 'Post', 'answeredby'],
  ['replies', 'answeredby', 'Post', 'Post'],
];
const types = Object.fromEntries(associations.map(([field, type]) => [field, type]));
const rules = [
  '@subject @access(read: ["self", "followers", "following", "followers.followers"])',
  '@access(read: ["author", "author.followers", "boostedBy"])',
];
const people = Array.from({ length: 7 }, (_, index) => `person${index}`);
const posts = Array.from({ length: 30 }, (_, index) => `post${index}`);
const timesMax = 12;
const rankOf = (name: string): number => Number(name.replace(/\D+/, '')) % 3;
const iso = (time: number): string => new Date(time).toISOString();

/** What a step may have in parentheses, and what that means for a visible entity. */
const stepConditions: Readonly<Record<string, { on?: Kind; isMet: (name: string, trial: Trial) => boolean }>> = {
  'rank: 1': { isMet: (name) => rankOf(name) === 1 },
  'rank: [0, 2]': { isMet: (name) => rankOf(name) !== 1 },
  'rank: { gt: 0 }': { isMet: (name) => rankOf(name) > 0 },
  'replyOf: null': { on: 'Post', isMet: (name, trial) => trial.seenNext(name, 'answers').length === 0 },
  'muted: { some: { rank: { lt: 2 } } }': {
    on: 'Person',
    isMet: (name, trial) => trial.seenNext(name, 'mutes').some((muted) => rankOf(muted) < 2),
  },
  'id: { isMe: false }': { on: 'Person', isMet: (name, trial) => name !== trial.graph.subject },
};

class Trial {
  readonly draw: (max: number) => number;
  readonly fields: Record<string, NaiveField & { readonly item: Kind | 'Entity' }> = {};
  readonly links: Link[] = [];
  readonly graph: PathGraph;
  readonly #hasConditions: boolean;

  constructor(ownSeed: number, { hasConditions = false } = {}) {
    this.#hasConditions = hasConditions;
    this.draw = drawer(ownSeed);
    for (const [index, item] of (['Person', 'Post', 'Person', 'Post', 'Post', 'Entity'] as const).entries()) {
      const paths = (count: number) => [...new Set(Array.from({ length: count }, () => this.#path(item)))];
      const rest = { repeats: this.draw(3) === 0, width: this.one([2, 4, 10_000, 10_000]) };
      this.fields[`list${index}`] = {
        item,
        paths: paths(1 + this.draw(3)),
        except: paths(this.one([0, 0, 1, 2])),
        ...rest,
      };
    }
    const person = Object.entries(this.fields).map(([name, { item, ...stated }]) => {
      const given = Object.entries(stated).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
      return `${name}: [${item}!]! @through(${given.join(', ')})${rules ? ' @access(read: ["everybody"])' : ''}`;
    });
    this.graph = new PathGraph(pathSchema({ person: person.join('\n'), rules }));
  }

  one<Item>(items: readonly Item[]): Item {
    return items[this.draw(items.length)] ?? expect.fail('there is nothing to draw');
  }

  #path(item: Kind | 'Entity'): string {
    const steps: string[] = [];
    let end: string = 'Person';
    for (let left = this.one([0, 1, 1, 2, 2, 2, 3]); left > 0; left--) {
      const plain = associations.flatMap(([field, , from, to]) =>
        from === end ? [[field, to] as const, [from === to ? `${field}+` : field, to] as const] : [],
      );
      const lists = Object.entries(this.fields).map(([name, field]) => [name, field.item] as const);
      const [step, to] = this.one([...plain, ...(end === 'Person' ? lists : [])]);
      const possible = Object.entries(stepConditions).flatMap(([text, { on = to }]) => (on === to ? text : []));
      const isNarrowed = this.#hasConditions && to !== 'Entity' && this.draw(2) === 0;
      steps.push(isNarrowed ? `${step}(${this.one(possible)})` : step);
      end = to;
    }
    return item === 'Entity' || item === end ? steps.join('.') || 'self' : this.#path(item);
  }

  async grow(count: number, times: number): Promise<void> {
    const added: Link[] = [];
    for (let tries = 0; tries < count; tries++) {
      const field = this.one(['following', 'muted', 'posts', 'posts', 'posts', 'boosts', 'boosts', 'replyOf']);
      const [, type, fromKind, toKind, inverse] = associations.find(([name]) => name === field) ?? expect.fail();
      const [from, to] = [this.one(fromKind === 'Post' ? posts : people), this.one(toKind === 'Post' ? posts : people)];
      const isTaken = ([one, other, end]: Link): boolean =>
        other === type && (type === 'wrote' ? end === to : one === from && (type === 'answers' || end === to));
      if (from === to || this.links.some(isTaken)) continue;
      const link = [from, type, to, this.draw(times)] as const;
      added.push(link);
      this.links.push(link, ...(inverse === undefined ? [] : [[to, inverse, from, link[3]] as const]));
    }
    await this.graph.link(added);
  }

  next(names: readonly string[], type: string): readonly string[] {
    return this.links.flatMap(([from, each, to]) => (each === type && names.includes(from) ? to : []));
  }

  seenNext(name: string, type: string): readonly string[] {
    return this.next([name], type).filter((to) => this.isVisible(to));
  }

  isVisible(name: string): boolean {
    const { subject } = this.graph;
    const [authors, followers] = [this.next([name], 'writtenby'), this.next([name], 'followedby')];
    const readers = posts.includes(name)
      ? [authors, this.next(authors, 'followedby'), this.next([name], 'boostedby')]
      : [name, followers, this.next([name], 'follows'), this.next(followers, 'followedby')];
    return subject === undefined || readers.flat().some((reader) => reader === subject);
  }

  reference(): NaivePaths {
    const entityOf = (name: string) => this.graph.node.state.graph.entity(this.graph.idOf(name)) ?? expect.fail();
    const visible = new Set([...people, ...posts].filter((name) => this.isVisible(name)));
    const meets = (name: string, text: string) =>
      visible.has(name) && (stepConditions[text] ?? expect.fail(text)).isMet(name, this);
    return new NaivePaths({ links: this.links, types, fields: this.fields, meets, entityOf }, (name) =>
      visible.has(name),
    );
  }

  /** Arguments of a list, and what they mean. */
  question(item: Kind | 'Entity') {
    const [field, type] = item === 'Post' ? ['boostedBy', 'boostedby'] : ['muted', 'mutes'];
    const leadsToRank = (name: string) => this.seenNext(name, type).some((to) => rankOf(to) === 1);
    const named = [0, 1].map(() => this.one(item === 'Post' ? posts : people));
    const ids = named.map((name) => encodeGlobalId(item, this.graph.idOf(name)));
    const conditions: readonly (readonly [string, (name: string) => boolean])[] = [
      [`where: { id: { in: ${JSON.stringify(ids)} } }`, (name) => named.includes(name)],
      ['where: { id: { isMe: true } }', (name) => name === this.graph.subject],
      ['where: { rank: { gt: 0 } }', (name) => rankOf(name) > 0],
      [`where: { ${field}: { some: { rank: { eq: 1 } } } }`, leadsToRank],
    ];
    const [where, isMet] =
      item !== 'Entity' && this.draw(2) === 0
        ? this.one(conditions.filter(([text]) => item === 'Person' || !text.includes('isMe')))
        : ['', () => true];
    const keys = ['pathCount', 'distance', 'time', ...(item === 'Entity' ? [] : (['rank'] as const))] as const;
    const orders = [...new Set(Array.from({ length: this.one([0, 0, 0, 1, 2]) }, () => this.one(keys)))].map(
      (key) => [key, this.one([1, -1])] as const,
    );
    const [since, until] = [0, 1].map(() => (this.draw(4) === 0 ? this.draw(timesMax) : undefined));
    const texts = [
      where,
      ...orders.map(
        ([key, sign], index) => `${index ? 'thenBy' : 'orderBy'}: { ${key}: ${sign > 0 ? 'ASC' : 'DESC'} }`,
      ),
      since === undefined ? '' : `since: "${iso(since)}"`,
      until === undefined ? '' : `until: "${iso(until)}"`,
    ];
    const valueOf = (each: Arrival, key: (typeof keys)[number]) => (key === 'rank' ? rankOf(each.node) : each[key]);
    return {
      text: texts.join(' '),
      isSorted: orders.length > 0,
      last: orders.at(-1) ?? (['time', -1] as const),
      keeps: ({ node, time }: Arrival) => isMet(node) && time >= (since ?? 0) && time < (until ?? time + 1),
      compare: (left: Arrival, right: Arrival) =>
        orders.reduce((order, [key, sign]) => order || sign * (valueOf(left, key) - valueOf(right, key)), 0),
    };
  }
}

const named = '{ ... on Entity { ... on Person { name } ... on Post { name } } }';
const selection = `{ totalCount isCut pageInfo { hasNextPage endCursor hasPreviousPage startCursor } edges { node ${named} from ${named} time path pathCount distance } }`;

/** Returns how many edges were compared. */
async function checkPages(trial: Trial, name: string): Promise<number> {
  const { graph, draw } = trial;
  const field = trial.fields[name] ?? expect.fail();
  const owner = trial.one(people);
  graph.subject = [owner, trial.next([owner], 'followedby')[0], undefined][draw(3)];
  const {
    text,
    isSorted,
    keeps,
    compare,
    last: [lastKey, lastSign],
  } = trial.question(field.item);
  const first = trial.one([1, 2, 3, 7]);
  const isBackwards = draw(2) === 0;
  const paging = isBackwards ? `last: ${first} before: $after` : `first: ${first} after: $after`;
  const query = `query ($after: String) { person(name: "${owner}") { list: ${name}(${paging} ${text}) ${selection} } }`;
  let [after, last, compared]: [unknown, Arrival | undefined, number] = [null, undefined, 0];
  for (let pages = 0; pages < 12; pages++) {
    const reference = trial.reference();
    // Without repeats, a position is that of an end, whichever association leads there.
    const positionOf = (each: Arrival): Arrival => (field.repeats ? each : { ...each, from: '', type: '' });
    const byTime = (left: Arrival, right: Arrival): number =>
      reference.newestFirst(positionOf(left), positionOf(right));
    const byId = (left: Arrival, right: Arrival): number =>
      graph.idOf(right.node) - graph.idOf(left.node) || (field.repeats ? byTime(left, right) : 0);
    const inOrder = (left: Arrival, right: Arrival): number =>
      (isBackwards ? -1 : 1) * (compare(left, right) || -lastSign * (lastKey === 'rank' ? byId : byTime)(left, right));
    const all = reference.list(field, owner, !isSorted).filter(keeps).sort(inOrder);
    const rest = all.filter((each) => last === undefined || inOrder(each, last) > 0);
    const edges = rest.slice(0, first).map(({ node, from, time, path, pathCount, distance }) => {
      return { node: { name: node }, from: from ? { name: from } : null, time: iso(time), path, pathCount, distance };
    });
    if (draw(2) === 0) graph.node.forget();
    else graph.node.state.known = null;
    const list = at(await graph.data(query, { after }), 'person', 'list');
    const about = `${String(graph.subject)} asks ${query} after ${JSON.stringify(last)} of ${JSON.stringify(trial.fields)}`;
    expect(list, about).toMatchObject({
      totalCount: all.length,
      edges: isBackwards ? edges.toReversed() : edges,
      pageInfo: { [isBackwards ? 'hasPreviousPage' : 'hasNextPage']: rest.length > first },
    });
    // A long list whose entries are all excepted need not be reported.
    const exceptsSome = Object.values(trial.fields).some(({ except }) =>
      except.some((path) => /posts|replies/.test(path)),
    );
    if (!reference.hasCut || !exceptsSome) expect(at(list, 'isCut'), about).toBe(reference.hasCut);
    compared += edges.length;
    if (rest.length <= first) break;
    [after, last] = [at(list, 'pageInfo', isBackwards ? 'startCursor' : 'endCursor'), rest[first - 1]];
    if (draw(3) === 0) await trial.grow(2, 2 * timesMax);
  }
  return compared;
}

/** Resolves to how much was compared. */
async function checkTrial(trial: Trial): Promise<number> {
  let compared = 0;
  await trial.graph.create('Person', people, (index) => index % 3);
  await trial.graph.create('Post', posts, (index) => index % 3);
  await trial.grow(trial.one([60, 120, 200]), timesMax);
  for (const name of Object.keys(trial.fields))
    for (let question = 0; question < 4; question++) compared += await checkPages(trial, name);
  return compared;
}

test.for([{ hasConditions: false }, { hasConditions: true }])(
  'random lists are those of the reference, page by page: %j',
  { timeout: 300_000 },
  async (options) => {
    let compared = 0;
    for (let round = 0; round < scaled(12); round++) compared += await checkTrial(new Trial(seed + round, options));
    if (isFullLength) expect(compared).toBeGreaterThan(200);
  },
);

test('an empty cache answers a list whose entities are reached both through granted lists and through others', async () => {
  expect(await checkTrial(new Trial(1_188_207_573))).toBeGreaterThan(0);
});
