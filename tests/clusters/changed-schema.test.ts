// Goal: a changed schema damages no stored data, and nodes do the work that the change requires while the cluster serves. Method: three
// real nodes in one process, restarted with one schema after the other.
import { expect, test } from 'vitest';
import { combinationOf } from '#server/graph/combinations.ts';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import { deleteEntity, idOf, createUser, mutate, read } from '#tests/support/graphs/graph-operations.ts';
import { ChangingCluster } from '#tests/support/cluster/changing-cluster.ts';
import { ownDeclarations } from '#tests/support/cluster/in-process-cluster.ts';
import { waitFor } from '#tests/support/wait.ts';

const boundMs = 60_000;

/** The project's own types and `Photo`, with the given property as its key, and further unique ones. */
function withPhotos(key: string | null, unique: readonly string[] = []): Declarations {
  const property = { kind: 'String', list: false, required: true, defaultValue: undefined } as const;
  const properties = new Map(['url', 'code'].map((name) => [name, { ...property, name }]));
  const entities = new Map([
    ...ownDeclarations.entities,
    ['Photo', { type: 'Photo', key, properties, unique }] as const,
  ]);
  const owned: AssociationDeclaration[] = [
    { type: 'ownedby', inverse: 'owns', fromType: 'Photo', toType: 'User', single: true },
    { type: 'owns', inverse: 'ownedby', fromType: 'User', toType: 'Photo', single: false },
  ];
  const associations = new Map([...ownDeclarations.associations, ...owned.map((one) => [one.type, one] as const)]);
  const abandoned = new Set(['Photo.url as unique', 'Photo.code as unique', 'Photo(ownedby, url) as unique']);
  return { entities, associations, abandoned, digest: `photos by ${[key, ...unique].join()}` };
}

async function createPhotos(node: InstafaceNode, names: readonly string[]): Promise<readonly EntityId[]> {
  const { results } = await mutate(
    node,
    names.map((name) => ({ kind: 'create-entity', type: 'Photo', properties: { url: name, code: `code-${name}` } })),
  );
  return results.flatMap(({ id }) => id ?? []);
}

async function byKey(node: InstafaceNode, key: string, type = 'Photo'): Promise<EntityId | null> {
  const { value } = await read(
    node,
    (session, misses) => {
      const id = session.unique(type, key);
      if (id === undefined) misses.keys.push({ kind: 'unique', type, key });
      return id ?? null;
    },
    { consistency: 'LINEARIZABLE' },
  );
  return value;
}

test('deleting an entity also deletes its edges of types that are not declared', async () => {
  const changing = await ChangingCluster.start(withPhotos(null));
  const node = await changing.cluster.leader();
  const [user, other] = [idOf(await createUser(node, 'ann')), idOf(await createUser(node, 'bob'))];
  const [photo = 0 as EntityId] = await createPhotos(node, ['a']);
  const own = (to: EntityId) =>
    ({
      kind: 'add-association',
      from: photo,
      type: 'ownedby',
      to,
      time: null,
      properties: {},
      ifPresent: 'keep',
    }) as const;
  await mutate(node, [own(user)]);

  const without = await changing.restartWith(ownDeclarations);
  const hidden = (): boolean => without.health().degraded.some((text) => text.includes('Photo, ownedby, owns'));
  await waitFor('what is hidden to be named', hidden, boundMs);
  await deleteEntity(without, user);

  const again = await changing.restartWith(withPhotos(null));
  const { value } = await read(again, (session, misses) => {
    const count = session.count(photo, 'ownedby');
    if (count === undefined) misses.keys.push({ kind: 'count', from: photo, type: 'ownedby' });
    return count;
  });
  expect(value).toBe(0);
  await mutate(again, [own(other)]);
});

test('a key property that is declared or changed later also applies to stored entities', async () => {
  const changing = await ChangingCluster.start(withPhotos(null));
  const { cluster } = changing;
  const names = Array.from({ length: 1_100 }, (_, position) => `p${position}`);
  for (let from = 0; from < names.length; from += 550)
    await createPhotos(await cluster.leader(), names.slice(from, from + 550));
  const [double] = await createPhotos(await cluster.leader(), ['p7']);

  // While one node runs without the key, no node enforces it.
  const mixed = await changing.restartWith(withPhotos('url'), ['n1', 'n2']);
  await createPhotos(mixed, ['p8']);
  await changing.restartWith(withPhotos('url'), ['n3']);
  const leader = await cluster.leader();
  await waitFor('the last photo to have its key', async () => (await byKey(leader, 'p0')) !== null, boundMs);
  await expect(createPhotos(leader, ['p1099'])).rejects.toMatchObject({ code: 'CONFLICT' });
  for (const name of ['p7', 'p8'])
    await expect(createPhotos(leader, [name])).rejects.toMatchObject({ code: 'CONFLICT' });
  await expect.poll(() => cluster.messages.filter((text) => text.includes('KEY_CONFLICTS'))).toHaveLength(1);
  expect(await byKey(leader, 'p7')).not.toBe(double);

  const next = await changing.restartWith(withPhotos('code'));
  await waitFor('the other key', async () => (await byKey(next, 'code-p0')) !== null, boundMs);
  for (const name of names.slice(0, 20)) expect(await byKey(next, name)).toBeNull();
  const [first] = await createPhotos(next, ['new']);
  expect(await byKey(next, 'code-new')).toBe(first);
});

test('a property can become unique for stored entities, and later allow duplicates again', async () => {
  const changing = await ChangingCluster.start(withPhotos('url'));
  const names = Array.from({ length: 600 }, (_, position) => `p${position}`);
  const [first] = await createPhotos(await changing.cluster.leader(), names);
  const leader = await changing.restartWith(withPhotos('url', ['code']));
  await waitFor('the oldest code', async () => (await byKey(leader, 'code-p0', 'Photo.code')) === first, boundMs);
  const create = (node: InstafaceNode, url: string, code: string) =>
    mutate(node, [{ kind: 'create-entity', type: 'Photo', properties: { url, code } }]);
  await expect(create(leader, 'other', 'code-p599')).rejects.toMatchObject({
    code: 'CONFLICT',
    message: 'another Photo already has the code "code-p599"',
  });
  const { results } = await create(leader, 'other', 'free');
  expect(await byKey(leader, 'free', 'Photo.code')).toBe(results[0]?.id);
  expect(await byKey(leader, 'p0')).toBe(first);

  const after = await changing.restartWith(withPhotos('url'));
  const isFree = (): Promise<boolean> =>
    create(after, 'again', 'free').then(
      () => true,
      (error: { readonly code?: string }) => {
        if (error.code !== 'CONFLICT') throw error;
        return false;
      },
    );
  await waitFor('every node to report that codes need not be unique', isFree, boundMs);
  await expect(create(after, 'p0', 'x')).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('a combination is built page by page, and holds under the next leader', async () => {
  const before = withPhotos(null);
  const url = { name: 'url', isTime: false, defaultValue: null };
  const combinations = [combinationOf('Photo', { properties: [url], associations: ['ownedby'] })];
  const entities = new Map(
    [...before.entities].map(([type, each]) => [type, type === 'Photo' ? { ...each, combinations } : each]),
  );
  const changing = await ChangingCluster.start(before);
  const to = idOf(await createUser(await changing.cluster.leader(), 'ann'));
  const create = async (names: readonly string[]) =>
    mutate(
      await changing.cluster.leader(),
      names.flatMap((name, nth) => [
        { kind: 'create-entity', type: 'Photo', properties: { url: name, code: name } },
        { kind: 'set-association', from: { created: 2 * nth }, type: 'ownedby', to, properties: {} },
      ]),
    );
  for (const letter of 'abb') await create(Array.from({ length: 300 }, (_, nth) => `${letter}${nth}`));

  const leader = await changing.restartWith({ ...before, entities, digest: 'photos by owner and url' });
  const isLogged = () => changing.cluster.messages.some((text) => text.includes('KEY_CONFLICTS'));
  await waitFor('the duplicates to be logged', isLogged, boundMs);
  await create(['new']);
  await changing.restartWith(before, [leader.nodeId]);
  for (const name of ['a0', 'b299', 'new']) await expect(create([name])).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('an upsert by a new combination waits for its keys, whichever node it is sent to', async () => {
  const before = withPhotos(null);
  const combination = combinationOf('Photo', {
    properties: [{ name: 'url', isTime: false, defaultValue: null }],
    associations: [],
  });
  const entities = new Map(
    [...before.entities].map(([type, each]) => [
      type,
      type === 'Photo' ? { ...each, combinations: [combination] } : each,
    ]),
  );
  const after = { ...before, entities, digest: 'photos by url' };
  const changing = await ChangingCluster.start(before);
  const [id] = await createPhotos(
    await changing.cluster.leader(),
    Array.from({ length: 700 }, (_, nth) => `a${nth}`),
  );
  const [last = expect.fail('no node'), ...others] = changing.cluster.ids;
  await changing.restartWith(after, others);
  const leader = await waitFor(
    'a node with the new schema to lead',
    async () => {
      const present = await changing.cluster.leader();
      if (present.nodeId !== last) return present;
      await present.transferLeadership(changing.cluster.node(others[0] ?? last).nodeId).catch(() => undefined);
      return null;
    },
    boundMs,
  );
  const properties = { url: 'a0', code: 'new' };
  const put = { kind: 'put-entity', type: 'Photo', properties, combination: combination.space } as const;
  const first = waitFor('the upsert', () => mutate(leader, [put], 'once').catch(() => null), boundMs);
  await changing.restartWith(after, [last]);
  expect(idOf(await first)).toBe(id);
  const answers = await Promise.all(changing.cluster.ids.map((node) => mutate(changing.cluster.node(node), [put])));
  expect(answers.map(idOf)).toEqual([id, id, id]);
});

test('a duplicate gets the key of its deleted twin, also if there are too many to list', async () => {
  const changing = await ChangingCluster.start(withPhotos(null));
  const photos = Array.from(
    { length: 150 },
    (_, nth) => ({ kind: 'create-entity', type: 'Photo', properties: { url: `u${nth}`, code: 'c' } }) as const,
  );
  const id = idOf(await mutate(await changing.cluster.leader(), photos));
  await mutate(await changing.cluster.leader(), photos);
  const leader = await changing.restartWith(withPhotos('url'));
  const checks = () => changing.cluster.messages.filter((text) => text.includes('KEY_CONFLICTS')).length;
  await waitFor('the duplicates to be logged', () => checks() === 1, boundMs);
  await mutate(leader, [{ kind: 'delete-entity', id, expectedType: null, ifVersion: null }]);
  await waitFor('the next check', () => checks() === 2, 10_000 + boundMs);
  await expect(mutate(leader, photos.slice(0, 1))).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('an index for stored entities is built during a rolling upgrade', async () => {
  const before = withPhotos(null);
  const photo = before.entities.get('Photo');
  const properties = [...(photo?.properties ?? [])].map(
    ([name, each]) => [name, { ...each, isIndexed: true }] as const,
  );
  const indexed = new Map([
    ...before.entities,
    ['Photo', { type: 'Photo', key: null, properties: new Map(properties) }],
  ]);
  const changing = await ChangingCluster.start(before);
  const created = [...(await createPhotos(await changing.cluster.leader(), ['b', 'd', 'a']))];
  for (const [position, id] of changing.cluster.ids.entries()) {
    const leader = await changing.restartWith({ ...before, entities: indexed }, [id]);
    created.push(...(await createPhotos(leader, [`c${position}`])));
  }
  const sorted = { kind: 'indexed', type: 'Photo', within: null, where: [], after: null, length: 10 } as const;
  const query = { ...sorted, order: { property: 'url', isDescending: false } };
  const [b, d, a, ...c] = created;
  for (const node of changing.cluster.running) {
    const find = async (): Promise<unknown> => {
      const { value } = await read(node, (session, misses) => {
        const found = session.query(query);
        if (found === undefined) misses.queries.push(query);
        return found;
      });
      expect(value).toEqual({ kind: 'ids', ids: [a, b, ...c, d] });
      return true;
    };
    await waitFor(`${node.nodeId} to find all by the index`, find, boundMs);
  }
});

test('an index on properties of associations covers stored ones, and every node can use it', async () => {
  const before = withPhotos(null);
  const owning = (isIndexed: boolean): Declarations => {
    const since = { name: 'since', kind: 'Int', list: false, required: false, defaultValue: undefined } as const;
    const properties = new Map([['since', isIndexed ? { ...since, isIndexed } : since]]);
    const both = [...before.associations.values()].filter(({ type }) => ['owns', 'ownedby'].includes(type));
    const changed = both.map((each): [string, AssociationDeclaration] => [
      each.type,
      { ...each, properties: { type: 'Owning', properties } },
    ]);
    return { ...before, associations: new Map([...before.associations, ...changed]), digest: `owning ${isIndexed}` };
  };
  const changing = await ChangingCluster.start(owning(false));
  const node = await changing.cluster.leader();
  const user = idOf(await createUser(node, 'ann'));
  const photos = await createPhotos(node, ['a', 'b', 'c']);
  const own = (leader: InstafaceNode, to: EntityId | undefined, since: number) =>
    mutate(leader, [
      {
        kind: 'add-association',
        from: user,
        type: 'owns',
        to: to ?? user,
        time: null,
        properties: { since },
        ifPresent: 'merge',
      },
    ]);
  for (const [position, to] of photos.entries()) await own(node, to, position);
  const leader = await changing.restartWith(owning(true));
  await own(leader, photos[0], 5);
  const query = {
    kind: 'indexed',
    type: 'Photo',
    within: { from: user, association: 'owns' },
    where: [],
    order: { property: 'since', isOfAssociation: true, isDescending: false },
    after: null,
    length: 10,
  } as const;
  const [a, b, c] = photos;
  for (const each of changing.cluster.running)
    await waitFor(
      `${each.nodeId} to find all by the index`,
      async () => {
        const { value } = await read(each, (session, misses) => {
          const found = session.query(query);
          if (found === undefined) misses.queries.push(query);
          return found;
        });
        return JSON.stringify(value) === JSON.stringify({ kind: 'ids', ids: [b, c, a] });
      },
      boundMs,
    );
});
