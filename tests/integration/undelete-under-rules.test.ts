// Goal: at no commit of an undelete does anybody read what was hidden from them. Method: the command's client asks as an
// outsider after each of its mutations. What hides something is younger than that, and more than a batch away.
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { appWith, change } from '#tests/functions/app-with-functions.ts';
import { withIntentions } from '#tests/support/intentions.ts';
import { sendRows } from '#server/modules/undelete/send-rows.ts';
import { openBackupRows } from '#server/store/backup-rows.ts';
import { archiveSite } from '#tests/support/archive-site.ts';

const schema = `
extend type User @subject @access(read: ["everybody"])
type Realm @entity(key: "name") @access(read: ["everybody"]) { name: String! @index }
type Circle @entity @access(read: ["everybody"]) {
  name: String!
  realm: Realm @association(type: "partof", inverse: "parts")
  banned: [User!]! @association(type: "bans", inverse: "bannedin")
  shunned: [User!]! @association(type: "shuns")
  suspects: [User!]! @association(type: "suspects") @deny(read: ["everybody"], where: { realm: { name: { eq: "secret" } } })
}
type Post @entity
  @access(read: ["everybody"], where: { not: { circle: { realm: { name: { eq: "secret" } } } } })
  @deny(read: ["circle.banned", "circle.shunned", "circle.suspects", "circle.expels.person"]) {
  name: String!
  circle: Circle @association(type: "in", inverse: "has")
}
type Expulsion @entity @access(read: ["everybody"]) {
  name: String
  circle: Circle! @association(type: "from", inverse: "expels", onDelete: CASCADE)
  person: User! @association(type: "of", inverse: "expelled", onDelete: CASCADE)
}
type Note @entity @access(read: ["everybody"]) {
  name: String
  realm: Realm @association(type: "about", inverse: "notes")
  writer: User @association(type: "by", inverse: "noted") @deny(read: ["everybody"], where: { realm: { name: { eq: "secret" } } })
}
type Paper @entity @access(read: ["everybody"]) {
  name: String
  realm: Realm @association(type: "on", inverse: "papers")
  writer: User @association(type: "writtenby", inverse: "wrote") @deny(read: ["everybody"], where: { realm: { name: { eq: "secret" } } })
  reviewer: User @association(type: "reviewedby", inverse: "reviews") @deny(read: ["writer"])
}
type Memo @entity @deny(read: ["everybody"], where: { realm: { name: { eq: "secret" } } }) @deny(read: ["topic"]) @access(read: ["everybody"]) {
  name: String
  realm: Realm @association(type: "filedin", inverse: "memos")
  topic: User @association(type: "concerns", inverse: "topicof") @deny(read: ["everybody"], where: { realm: { name: { eq: "secret" } } })
}
type Poll @entity @deny(read: ["everybody"], where: { realm: { name: { eq: "secret" } } }) @deny(read: ["candidates"]) @access(read: ["everybody"]) {
  name: String
  realm: Realm @association(type: "heldin", inverse: "polled")
  candidates: [User!]! @association(type: "nominates", inverse: "nominated")
}
type Court @entity @access(read: ["everybody"]) { name: String }
extend type User { barredBy: [Court!]! @association(type: "barredby", inverse: "bars") @access(add: [], remove: []) }
type Verdict @entity @deny(caller: { barredBy: { some: {} } }, read: ["everybody"]) @access(read: ["everybody"]) { name: String }
type Task @entity @deny(read: ["everybody"], where: { waitsFor: { some: {} } }) @access(read: ["everybody"]) {
  name: String!
  waitsFor: [Task!]! @association(type: "awaits", inverse: "holds")
}
type Shop @entity @access(read: ["everybody"]) { name: String! manager: Clerk! @association(type: "ledby", inverse: "leads", onDelete: CASCADE) }
type Clerk @entity @access(read: ["everybody"]) { name: String! shop: Shop! @association(type: "worksat", inverse: "employs", onDelete: CASCADE) }`;

const people = (count: number): string[] => Array.from({ length: count }, (_, nth) => `User p${nth}`);

/** A backed-up graph. An entity is `Type name`, and an association `from type to`. */
async function graphWith(entities: readonly string[], associations: readonly string[]) {
  const site = archiveSite();
  const { graph } = await appWith(withIntentions(schema, {}), {}, { data: join(site.folder, 'data'), port: 0 });
  const batch = async (operations: readonly object[]) => {
    const text = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
    return (await change<{ batch: { ids: string[] } }>(graph, text, { operations })).batch.ids;
  };
  const creation = (entity: string) => {
    const [type, name] = entity.split(' ');
    return { createEntity: { type, properties: type === 'User' ? { name, handle: name } : { name } } };
  };
  const placeOf = (name = ''): number => entities.findIndex((entity) => entity.endsWith(` ${name}`));
  const additions = (some: readonly string[], idOf: (place: number) => string | undefined) =>
    some
      .map((each) => each.split(' '))
      .map(([from, type, to]) => ({ addAssociation: { from: idOf(placeOf(from)), type, to: idOf(placeOf(to)) } }));
  const ids = await batch([...entities.map(creation), ...additions(associations.slice(0, 10), (place) => `#${place}`)]);
  if (associations.length > 10) await batch(additions(associations.slice(10), (place) => ids[place]));
  await site.backUp(graph.url, `sqlite:${site.folder}/data/graph.db`);
  const backup = openBackupRows(site.file);
  onTestFinished(backup.close);
  const seenBy = async (reader: Pick<typeof graph, 'query'>) => {
    const query = `{ posts { nodes { name } } shops { nodes { name } } memos { nodes { name } } verdicts { nodes { name } }
      notes { nodes { writer { name } } } papers { nodes { writer { name } } } polls { nodes { candidates { nodes { name } } } }
      circles { nodes { suspects(first: 1) { nodes { name } } } } }`;
    return JSON.stringify(await reader.query(query)).match(/(?<="name":")\w+/g) ?? [];
  };
  return {
    create: (entity: string) => batch([creation(entity)]),
    remove: async (...names: readonly string[]) => {
      for (const name of names) await batch([{ deleteEntity: { id: ids[placeOf(name)] } }]);
    },
    /** Brings back all but some. `seen`: what eve could read at any commit while she existed. */
    undelete: async (...except: readonly string[]) => {
      const client = connect([graph.url ?? '']);
      const [seen, leftOut] = [new Set<string>(), new Set<string>()];
      const mutate = client.mutate.bind(client);
      const watched = async (...call: Parameters<typeof mutate>) => {
        const result = await mutate(...call);
        const { user } = await graph.query<{ user: unknown }>('{ user(handle: "eve") { id } }');
        if (user !== null) for (const name of await seenBy(graph.as('eve'))) seen.add(name);
        return result;
      };
      const chosen = ids
        .slice(0, entities.length)
        .filter((_, place) => !except.map((name) => placeOf(name)).includes(place));
      await sendRows(chosen, {
        client: Object.assign(client, { mutate: watched }),
        backup,
        sendFiles: async () => undefined,
        onLeftOut: (line) => leftOut.add(entities[ids.indexOf(line.split(':')[0] ?? '')] ?? 'associations'),
      });
      return { seen: [...seen], leftOut: [...leftOut], back: await seenBy(graph) };
    },
  };
}

test.each([[['circle']], [[]]])(
  'a post and a writer come back only with the realm that hides them (kept: %j)',
  { timeout: 120_000 },
  async (kept) => {
    const { remove, undelete } = await graphWith(
      ['User eve', 'Post open', 'Post post', 'Note note', 'Circle circle', ...people(120), 'Realm secret'],
      ['post in circle', 'circle partof secret', 'note about secret', 'note by p0'],
    );
    await remove('open', 'post', 'note', 'secret', ...(kept.length === 0 ? ['circle'] : []));
    expect(await undelete('secret', ...kept)).toEqual({
      seen: ['open'],
      leftOut: ['Post post', 'associations'],
      back: ['open'],
    });
    expect(await undelete(...kept)).toEqual({ seen: ['open'], leftOut: [], back: ['post', 'open', 'p0'] });
  },
);

test.each([
  { by: 'another association', removed: [], kept: ['p0'], leftOut: ['associations'] },
  { by: 'a denied person', removed: ['p0'], kept: [], leftOut: ['User p0', 'associations'] },
])('an association that $by needs comes back only with what hides it', async ({ removed, kept, leftOut }) => {
  const { remove, undelete } = await graphWith(
    ['User eve', 'Paper paper', ...people(2), 'Realm secret'],
    ['paper on secret', 'paper writtenby p0', 'paper reviewedby p1'],
  );
  await remove('paper', 'secret', ...removed);
  expect(await undelete('secret', ...kept)).toEqual({ seen: [], leftOut, back: [] });
  expect(await undelete(...kept)).toEqual({ seen: [], leftOut: [], back: ['p0'] });
});

test('what hides an entity comes back with it, also if a person has needed that before', async () => {
  const { remove, undelete } = await graphWith(
    ['User eve', 'Realm secret', ...people(120), 'Memo memo'],
    ['memo filedin secret', 'memo concerns p0'],
  );
  await remove('memo', 'p0');
  expect(await undelete()).toEqual({ seen: [], leftOut: [], back: ['memo'] });
});

test.each([[['poll']], [[]]])(
  'an association with an entity that has stayed comes back after what hides that entity (not chosen: %j)',
  async (kept) => {
    const { remove, undelete } = await graphWith(
      ['User eve', ...people(120), 'Poll poll', 'Realm secret'],
      ['poll heldin secret', 'poll nominates p0'],
    );
    await remove('p0', 'secret');
    expect(await undelete(...kept)).toEqual({ seen: [], leftOut: [], back: ['p0'] });
  },
);

test.each([[[]], [['other']]])('a person who has stayed is banned again first (left deleted: %j)', async (left) => {
  const { remove, undelete } = await graphWith(
    ['Verdict verdict', ...people(120), 'Court court', 'Court other', 'User eve'],
    ['eve barredby court', 'eve barredby other'],
  );
  await remove('verdict', 'court', 'other');
  expect(await undelete('eve', ...left)).toEqual({ seen: [], leftOut: [], back: ['verdict'] });
});

test.each([
  ['is deleted', ['post']],
  ['has stayed', []],
])('a long list does not come back without what hides it, for a post that %s', async (_state, removed) => {
  const { remove, undelete } = await graphWith(
    ['User eve', 'Post post', 'Circle circle', 'Realm secret', ...people(600)],
    [
      'post in circle',
      'circle partof secret',
      ...people(600).map((person) => person.replace('User', 'circle suspects')),
    ],
  );
  await remove(...removed, 'circle', 'secret');
  const posts = removed.length === 0 ? ['post'] : [];
  const kept = people(600).map((person) => person.replace('User ', ''));
  expect(await undelete('secret', ...kept)).toEqual({
    seen: posts,
    leftOut: ['Post post', 'associations'],
    back: posts,
  });
});

test('more bans than a commit takes are back before the post', { timeout: 120_000 }, async () => {
  const banned = [...people(300), 'User eve', ...people(600).slice(300)];
  const { remove, undelete } = await graphWith(
    ['Post post', 'Circle circle', ...banned],
    ['post in circle', ...banned.map((person) => person.replace('User', 'circle bans'))],
  );
  await remove('post', 'circle');
  expect(await undelete()).toEqual({ seen: [], leftOut: [], back: ['post'] });
});

test.each(['bans', 'shuns'])(
  'a person whom a circle %s need not come back, and is denied at once if she does',
  { timeout: 120_000 },
  async (type) => {
    const { remove, undelete } = await graphWith(
      ['Post post', 'Circle circle', 'User eve'],
      ['post in circle', `circle ${type} eve`],
    );
    await remove('post', 'circle', 'eve');
    expect(await undelete('eve')).toMatchObject({ leftOut: ['associations'], back: ['post'] });
    expect(await undelete('post', 'circle')).toEqual({ seen: [], leftOut: [], back: ['post'] });
  },
);

test('a person comes back together with the entity that bans her', { timeout: 120_000 }, async () => {
  const { remove, undelete } = await graphWith(
    ['Post post', 'Circle circle', 'User eve', ...people(120), 'Expulsion ban'],
    ['post in circle', 'ban from circle', 'ban of eve'],
  );
  await remove('eve');
  expect(await undelete('post', 'circle')).toEqual({ seen: [], leftOut: [], back: ['post'] });
});

test('entities that require each other come back beside one that is left out', { timeout: 120_000 }, async () => {
  const { create, remove, undelete } = await graphWith(
    ['Realm taken', 'Shop shop', ...people(120), 'Clerk clerk'],
    ['shop ledby clerk', 'clerk worksat shop'],
  );
  await remove('taken', 'shop');
  await create('Realm taken');
  expect(await undelete()).toMatchObject({ leftOut: ['Realm taken'], back: ['shop'] });
});

test('entities come back in order if they need each other only through one that stayed', async () => {
  const { remove, undelete } = await graphWith(
    ['Task first', 'Task second', 'Task kept', 'Task gone'],
    ['first awaits second', 'second awaits kept', 'kept awaits first', 'kept awaits gone'],
  );
  await remove('first', 'second', 'gone');
  expect((await undelete('kept', 'gone')).leftOut).toEqual([]);
});
