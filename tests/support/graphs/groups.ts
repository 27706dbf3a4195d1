/** The recipe «Groups with roles» in a graph of any size, with its pages and writes. Each of these checks its answer. */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import { join } from 'node:path';
import { start, type Graph } from '#server/embedded/start.ts';
import { untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';

const recipes = join(import.meta.dirname, '../../../docs/recipes.md');
const [common] = codeBlocks(recipes);
const [types, founding] = codeBlocks(recipes, { chapter: 'Groups with roles', language: 'graphql' });

export const groupsSchema = `${common?.text}${types?.text}`;

/** How the graph is served. */
export const variants = [
  { name: 'from memory', isUnique: true, hasMemoryIndexes: true },
  { name: 'from SQL', isUnique: true, hasMemoryIndexes: false },
  { name: 'from memory without @unique', isUnique: false, hasMemoryIndexes: true },
  { name: 'from SQL without @unique', isUnique: false, hasMemoryIndexes: false },
] as const;

/** No answer is cached. Without indexes in memory, the cache also begins empty. */
export async function startGroups(
  data: string,
  { isUnique, hasMemoryIndexes }: (typeof variants)[number],
): Promise<Graph> {
  const env = {
    INSTAFACE_RESPONSE_CACHE: '0',
    INSTAFACE_MEMORY_INDEXES: hasMemoryIndexes ? '1' : '0',
    INSTAFACE_PRELOAD_PERCENT: hasMemoryIndexes ? '100' : '0',
    INSTAFACE_CACHE_BYTES_MAX: '1 GiB',
    INSTAFACE_READ_DEADLINE_MS: '60000',
  };
  const schema = isUnique ? groupsSchema : groupsSchema.replace(/@unique\(.*\)/, '');
  const graph = await start({ schema, accounts: false, data, env, port: 0 });
  await untilPreloaded(graph.url);
  return graph;
}

/** What one person does. The handle of a person is their subject. */
export class Person {
  readonly id: string;
  readonly handle: string;
  readonly #graph: Graph;

  constructor(graph: Graph, { id, handle }: Pick<Person, 'id' | 'handle'>) {
    this.#graph = graph;
    this.id = id;
    this.handle = handle;
  }

  query<Data>(document: string): Promise<Data> {
    return this.#graph.as(this.handle).query<Data>(document);
  }

  /** Sends one batch, and returns the id of its first operation. */
  async send(...operations: readonly object[]): Promise<string> {
    const { batch } = await this.#graph.as(this.handle).mutate<Batch>(batchMutation, { input: { operations } });
    return batch.ids[0] ?? '';
  }

  async found(name: string): Promise<{ readonly group: string; readonly membership: string }> {
    const { batch } = await this.#graph.as(this.handle).mutate<Batch>(founding?.text ?? '', { me: this.id, name });
    const [group = '', membership = ''] = batch.ids;
    return { group, membership };
  }

  membershipIn(group: string, role: string): object {
    return { createMembership: { group, person: this.id, role } };
  }

  postIn(group: string, text = 'Hello'): object {
    return { createGroupPost: { group, author: this.id, text } };
  }
}

type Batch = { readonly batch: { readonly ids: readonly string[] } };
const batchMutation = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
/** A creation with two associations counts as three of the 1,000 operations of a commit. */
const batchLength = 300;

async function writeAll(graph: Graph, all: readonly object[]): Promise<string[]> {
  const ids: string[] = [];
  for (let from = 0; from < all.length; from += batchLength) {
    const operations = all.slice(from, from + batchLength);
    ids.push(...(await graph.mutate<Batch>(batchMutation, { input: { operations } })).batch.ids);
  }
  return ids;
}

export async function createPerson(graph: Graph, handle: string): Promise<Person> {
  const [id = ''] = await writeAll(graph, [{ createPerson: { handle } }]);
  return new Person(graph, { id, handle });
}

const pageLength = 20;
const groupCount = 1_000;
const postCount = 100;
const times = <Item>(length: number, make: (nth: number) => Item): Item[] =>
  Array.from({ length }, (_, nth) => make(nth));

/** An open group, seen by one of its admins. */
export interface Scene {
  readonly group: string;
  readonly admin: Pick<Person, 'id' | 'handle'>;
  /** Is in as many groups as the admin, but not in this one. */
  readonly stranger: Pick<Person, 'id' | 'handle'>;
  /** The ids of the memberships in the group, those of its posts, and those of the groups of the admin. Each list has the newest first. */
  readonly memberships: readonly string[];
  readonly posts: readonly string[];
  readonly groups: readonly string[];
}

/**
 * Writes a graph into a folder, and returns two scenes: one with an admin who is in 20 groups, and one with an admin in 1,000.
 * Their memberships are the oldest in both lists, so a walk from either side finds them last.
 */
export async function writeGroups(data: string, memberCount: number): Promise<Record<'inFew' | 'inMany', Scene>> {
  await using graph = await startGroups(data, variants[0]);
  const write = (count: number, make: (nth: number) => object) => writeAll(graph, times(count, make));
  const owner = await createPerson(graph, 'owner');
  const createGroup = { name: 'Chess', owner: owner.id, isOpen: true };
  const [group = '', hidden = '', ...others] = await write(groupCount + 1, () => ({ createGroup }));
  const memberships: string[] = [];
  const writeAdmin = async (name: string, count: number) => {
    const admin = await createPerson(graph, `admin in ${name}`);
    const stranger = await createPerson(graph, `stranger in ${name}`);
    memberships.push(await owner.send(admin.membershipIn(group, 'ADMIN')));
    for (const person of [admin, stranger])
      await write(count - 1, (nth) => person.membershipIn(others[nth] ?? '', 'ADMIN'));
    return { admin, stranger, groups: [group, ...others.slice(0, count - 1)].toReversed() };
  };
  const [inFew, inMany] = [await writeAdmin('few', pageLength), await writeAdmin('many', groupCount)];
  const people = await write(memberCount - 2, (nth) => ({ createPerson: { handle: `member ${nth}` } }));
  const later = await write(people.length, (nth) => ({
    createMembership: { group, person: people[nth], role: 'MEMBER' },
  }));
  const posts = await write(2 * postCount, (nth) => owner.postIn(nth % 2 === 0 ? group : hidden, `opening ${nth}`));
  const shared = {
    group,
    memberships: [...memberships, ...later].toReversed(),
    posts: posts.filter((_, nth) => nth % 2 === 0).toReversed(),
  };
  return { inFew: { ...shared, ...inFew }, inMany: { ...shared, ...inMany } };
}

const eventMsMax = 30_000;

type Use = () => Promise<void>;

/** The pages and writes of a scene, by name. Each rejects if an answer is wrong, and leaves the graph as it was. */
export function usesOf(graph: Graph, scene: Scene): Readonly<Record<string, Use>> {
  return { ...pagesOf(graph, scene), ...writesOf(graph, scene) };
}

function pagesOf(graph: Graph, scene: Scene): Record<string, Use> {
  const { group, groups, memberships, posts } = scene;
  const page =
    (fields: string, it: unknown, who = scene.admin): Use =>
    async () =>
      deepStrictEqual(structuredClone(await graph.as(who.handle).query(`{ it: ${fields} }`)), { it });
  const ofGroup = (fields: string, it: unknown, who = scene.admin): Use =>
    page(`group(id: "${group}") { it: ${fields} }`, { it }, who);
  const newest = (ids: readonly string[]) => ({ nodes: ids.slice(0, pageLength).map((id) => ({ id })) });
  const [first, nodes] = [`first: ${pageLength}`, '{ nodes { id } }'];
  const me = `person(id: "${scene.admin.id}")`;
  const isMine = '{ person: { id: { isMe: true } } }';
  const nothing = { totalCount: 0, nodes: [] };
  return {
    'my groups': page(`${me} { memberships(${first}) { nodes { group { id } } } }`, {
      memberships: { nodes: newest(groups).nodes.map((each) => ({ group: each })) },
    }),
    'the count of my groups': page(`${me} { memberships { totalCount } }`, {
      memberships: { totalCount: groups.length },
    }),
    'a group with my role': ofGroup(`memberships(where: ${isMine}) { nodes { role } }`, { nodes: [{ role: 'ADMIN' }] }),
    'its members': ofGroup(`memberships(${first}) ${nodes}`, newest(memberships)),
    'the count of its members': ofGroup('memberships { totalCount }', { totalCount: memberships.length }),
    'its posts': ofGroup(`posts(${first}) ${nodes}`, newest(posts)),
    'the count of its posts': ofGroup('posts { totalCount }', { totalCount: postCount }),
    'all posts': page(`groupPosts(${first}) ${nodes}`, newest(posts)),
    'the count of all posts': page('groupPosts { totalCount }', { totalCount: postCount }),
    'a search': page(`searchGroupPosts(text: "opening", ${first}) ${nodes}`, newest(posts)),
    'its members for a stranger': ofGroup('memberships { totalCount nodes { id } }', nothing, scene.stranger),
    'all posts for a stranger': page('groupPosts { totalCount nodes { id } }', nothing, scene.stranger),
  };
}

function writesOf(graph: Graph, scene: Scene): Record<string, Use> {
  const { group } = scene;
  const [admin, stranger] = [new Person(graph, scene.admin), new Person(graph, scene.stranger)];
  const refused = (operation: object) => rejects(stranger.send(operation), { code: 'FORBIDDEN' });
  return {
    async 'post and delete'() {
      await admin.send({ deleteGroupPost: { id: await admin.send(admin.postIn(group)) } });
    },
    async 'invite, accept, promote and leave'() {
      const id = await admin.send(stranger.membershipIn(group, 'INVITED'));
      await stranger.send({ updateMembership: { id, role: 'MEMBER' } });
      await admin.send({ updateMembership: { id, role: 'ADMIN' } });
      await stranger.send({ deleteMembership: { id } });
    },
    async 'join and ban'() {
      const id = await stranger.send(stranger.membershipIn(group, 'MEMBER'));
      await refused({ updateMembership: { id, role: 'ADMIN' } });
      await admin.send({ updateMembership: { id, role: 'BANNED' } });
      await refused(stranger.postIn(group));
      await admin.send({ deleteMembership: { id } });
    },
    async 'refusals of a stranger'() {
      await refused(stranger.membershipIn(group, 'ADMIN'));
      await refused(stranger.postIn(group));
    },
    async 'a subscription'() {
      const subscription = 'subscription { it: entitiesChanged(types: ["GroupPost"]) { kind entityId } }';
      const events = await graph.subscribe(
        subscription,
        {},
        { subject: admin.handle, signal: AbortSignal.timeout(eventMsMax) },
      );
      const id = await admin.send(admin.postIn(group));
      const hears = async (kind: string): Promise<void> =>
        deepStrictEqual(structuredClone((await events.next()).value?.data), { it: { kind, entityId: id } });
      await hears('ADDED');
      await admin.send({ deleteGroupPost: { id } });
      await hears('REMOVED');
      await events.return?.();
    },
  };
}
