// Goal: after `@was`, the functions, jobs, computed properties and rules of an app go on with the stored data. Method: one app, written once with its
// former names and once with new names for all that can be renamed. The first writes the data, and the second is started on it.
import { expect, test } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, codeOf, newFolder } from '#tests/functions/app-with-functions.ts';

/** The former and the new names. The app has a `Job` of its own, beside that of the functions. */
const names = {
  Member: 'Person',
  login: 'handle',
  Album: 'Disc',
  title: 'heading',
  size: 'tracks',
  length: 'duration',
  Job: 'Song',
  seconds: 'time',
  secret: 'pin',
  state: 'phase',
  DRAFT: 'NEW',
  holds: 'contains',
  ownedby: 'keptby',
  since: 'from',
} as const;

function appNamed({ isRenamed }: { readonly isRenamed: boolean }): readonly [schema: string, functions: string] {
  const n = (name: keyof typeof names): string => (isRenamed ? names[name] : name);
  const was = (name: keyof typeof names): string => (isRenamed ? `@was(name: "${name}")` : '');
  const schema = `
    enum State { ${n('DRAFT')} ${was('DRAFT')}  DONE }
    type ${n('Member')} @entity(key: "${n('login')}", singular: "member") ${was('Member')} @access(read: ["everybody"], write: ["everybody"]) { ${n('login')}: String! @subject ${was('login')} }
    type ${n('Album')} @entity(key: "${n('title')}", singular: "album", plural: "albums") ${was('Album')} @access(read: ["everybody"], write: ["owner"]) {
      ${n('title')}: String! ${was('title')}
      ${n('secret')}: String ${was('secret')} @access(read: ["owner"])
      ${n('state')}: State ${was('state')} @default(value: ${n('DRAFT')})
      owner: ${n('Member')} @association(type: "${n('ownedby')}", inverse: "owns") ${was('ownedby')}
      songs: [${n('Job')}!]! @association(type: "${n('holds')}", inverse: "heldby", properties: "Place") ${was('holds')}
      ${n('size')}: Int! ${was('size')} @computed(count: "songs", includeHidden: true) @index
      ${n('length')}: Int! ${was('length')} @computed(sum: "songs.${n('seconds')}", includeHidden: true)
      score: Int! @computed(sum: "songs.stars", includeHidden: true)
    }
    type Place { ${n('since')}: DateTime ${was('since')}  stars: Int @default(value: 1) }
    type ${n('Job')} @entity(singular: "song", plural: "songs") ${was('Job')} @access(read: ["album.owner"], write: []) {
      ${n('seconds')}: Int! ${was('seconds')}
      album: ${n('Album')} @association(type: "heldby", inverse: "${n('holds')}")
    }
    extend type Mutation { join(name: String!): ${n('Member')}! @access(call: ["everybody"])  record(seconds: Int!): [${n('Album')}!]! @access(call: ["everybody"])  tell: Boolean @access(call: ["everybody"]) }`;
  const functions = `
    export const join = ({ name }, graph) => graph.create${n('Member')}({ ${n('login')}: name });
    export const record = ({ seconds }, graph) => {
      const album = graph.album({ ${n('title')}: 'one' }) ?? graph.create${n('Album')}({ ${n('title')}: 'one', ${n('secret')}: '1234', ${n('state')}: '${n('DRAFT')}', owner: graph.me });
      const song = graph.operator.create${n('Job')}({ ${n('seconds')}: seconds, album: { id: album, ${n('since')}: new Date(0) } });
      graph.later(finish, { album }, { at: new Date('9000-01-01') });
      return [album];
    };
    export const tell = (_, graph) => {
      const album = graph.album({ ${n('title')}: 'one' });
      const songs = album.songs.first(9).map((song) => {
        const place = album.songs.propertiesOf(song);
        return [song.${n('seconds')}, song.seconds, place.${n('since')}.getTime(), place.stars].join();
      });
      throw new Error([album.type, album.${n('state')}, album.${n('size')}, album.${n('length')}, graph.me.${n('login')}, ...songs].join(' '));
    };
    export const ${n('Album')} = (album, before) => {
      if (album.${n('length')} > 100) throw new Error('from ' + before.${n('length')} + ' to ' + album.${n('length')});
    };
    export async function finish({ album }, client) {
      await client.execute('mutation ($album: ID!) { update${n('Album')}(input: { id: $album, ${n('state')}: DONE }) { __typename } }', { album });
    }`;
  return [schema, functions];
}

const record = (graph: Pick<Graph, 'mutate'>, seconds: number, fields = '__typename'): Promise<unknown> =>
  change(graph, `{ record(seconds: ${seconds}) { ${fields} } }`);

test('an app goes on under its new names', async () => {
  const options = { data: newFolder(), social: false };
  const { graph: former } = await appWith(...appNamed({ isRenamed: false }), options);
  await change(former, '{ ada: join(name: "ada") { id } bob: join(name: "bob") { id } }');
  await record(former.as('ada'), 30);
  await expect(change(former.as('ada'), '{ tell }')).rejects.toThrow('Album DRAFT 1 30 ada 30,30,0,1');
  await former.stop();

  const { graph } = await appWith(...appNamed({ isRenamed: true }), options);
  const [ada, bob] = [graph.as('ada'), graph.as('bob')];
  const fields = '__typename heading pin phase tracks duration score songs { nodes { time } }';
  const album = { __typename: 'Disc', heading: 'one', phase: 'NEW' };
  expect(await record(ada, 40, fields)).toEqual({
    record: [
      { ...album, pin: '1234', tracks: 2, duration: 70, score: 2, songs: { nodes: [{ time: 40 }, { time: 30 }] } },
    ],
  });
  await expect(change(ada, '{ tell }')).rejects.toThrow('Disc NEW 2 70 ada 40,40,0,1 30,30,0,1');
  await expect(record(ada, 31)).rejects.toMatchObject({ code: 'REFUSED', message: 'from 70 to 101' });
  expect(await record(bob, 1, fields)).toEqual({
    record: [{ ...album, pin: null, tracks: 3, duration: 71, score: 3, songs: { nodes: [] } }],
  });
  const { albums } = await graph.query<{ albums: { nodes: { id: string }[] } }>(
    '{ albums(where: { tracks: { eq: 3 } }) { nodes { id } } }',
  );
  const rename = `{ updateDisc(input: { id: "${albums.nodes[0]?.id}", heading: "two" }) { __typename } }`;
  expect([await codeOf(change(bob, rename)), await codeOf(change(ada, rename))]).toEqual(['FORBIDDEN', 'done']);

  const due =
    '{ updateInstafaceJobs(input: { where: { function: { eq: "finish" } }, set: { at: "2020-01-01T00:00:00Z" } }) { count } }';
  expect(await change(graph, due)).toEqual({ updateInstafaceJobs: { count: 3 } });
  await expect
    .poll(() => graph.query('{ instafaceJobs { totalCount } album(heading: "two") { phase } }'), { timeout: 30_000 })
    .toEqual({ instafaceJobs: { totalCount: 0 }, album: { phase: 'DONE' } });
});
