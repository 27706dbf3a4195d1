// Goal: rules that ask about the caller hold for reads, changes and functions, and `where` can name the caller. Method: a node in this process, with a
// moderator and two members.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const moderator = 'caller: { isModerator: { eq: true } }';
const schema = `
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"], update: ["self"]) @access(update: ["everybody"], ${moderator}) {
    handle: String!
    isModerator: Boolean! @default(value: false) @index @access(write: ["everybody"], ${moderator})
    isBanned: Boolean! @default(value: false) @index @access(write: ["everybody"], ${moderator})
    strikes: [Strike!]! @association(type: "got", inverse: "against")
  }
  type Strike @entity @access(read: ["everybody"], write: []) {
    person: Person @association(type: "against", inverse: "got")
  }
  type Report @entity @access(read: ["author"], write: ["author"]) @access(read: ["everybody"], ${moderator}) {
    text: String @search
    author: Person! @association(type: "reportedby", inverse: "reported")
  }
  type Post @entity @deny(read: ["everybody"], caller: { strikes: { some: {} } }) @access(read: ["everybody"], write: ["everybody"]) {
    text: String
    editorId: ID @index
    likedBy: [Person!]! @association(type: "likedby", inverse: "liked") @access(add: ["target"], remove: ["target"])
  }
  type Offer @entity @deny(create: ["everybody"], caller: { hasConfirmedEmail: false }) @access(read: ["everybody"], write: ["everybody"]) {
    text: String
  }
  extend type Mutation @deny(caller: { isBanned: { eq: true } }) {
    announce: Boolean @access(${moderator})
    wave: Boolean @access(call: ["everybody"])
  }`;
const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
const forbidden = { code: 'FORBIDDEN' };

async function startWithPeople() {
  const folder = testFolder();
  await writeFile(join(folder, 'instaface.graphql'), schema);
  await writeFile(join(folder, 'instaface.functions.ts'), 'export function announce() {}\nexport function wave() {}');
  const graph = await startPatiently({ memory: true, social: false, schema: join(folder, 'instaface.graphql') });
  onTestFinished(() => graph.stop());
  const write = async (handle: string | null, ...operations: readonly object[]): Promise<readonly string[]> =>
    (await (handle === null ? graph : graph.as(handle)).mutate<{ batch: { ids: string[] } }>(batch, { operations }))
      .batch.ids;
  const people = ['ada', 'bob', 'mod'].map((handle) => ({ createPerson: { handle, isModerator: handle === 'mod' } }));
  const [ada = '', bob = '', mod = ''] = await write(null, ...people);
  return { graph, write, ada, bob, mod };
}

describe('a rule on the caller', () => {
  test('lets a moderator read until the role is taken away, also from cached answers and in a live query', async () => {
    const { graph, write, ada, mod } = await startWithPeople();
    const [id] = await write('ada', { createReport: { text: 'spam', author: ada } });
    const query = `{ report(id: "${id}") { text } reports { totalCount nodes { text } } searchReports(text: "spam") { totalCount } }`;
    const report = { text: 'spam' };
    const shown = { report, reports: { totalCount: 1, nodes: [report] }, searchReports: { totalCount: 1 } };
    const hidden = { report: null, reports: { totalCount: 0, nodes: [] }, searchReports: { totalCount: 0 } };
    for (const handle of ['mod', 'mod', 'mod', 'bob', 'ada', 'stranger', 'mod'])
      expect(await graph.as(handle).query(query), handle).toEqual(['mod', 'ada'].includes(handle) ? shown : hidden);
    const live = graph.as('mod').live(query)[Symbol.asyncIterator]();
    expect((await live.next()).value).toEqual(shown);
    await write('mod', { updatePerson: { id: mod, isModerator: false } });
    expect((await live.next()).value).toEqual(hidden);
    await live.return?.();
    expect(await graph.as('mod').query(query)).toEqual(hidden);
  });

  test('can ask about associations, and does not deny a client without an entity', async () => {
    const { graph, write, bob } = await startWithPeople();
    const [strike] = await write(null, { createStrike: { person: bob } }, { createPost: {} });
    const count = async (handle: string) =>
      (await graph.as(handle).query<{ posts: { nodes: unknown[] } }>('{ posts { nodes { id } } }')).posts.nodes.length;
    expect([await count('ada'), await count('bob'), await count('stranger')]).toEqual([1, 0, 1]);
    await write(null, { deleteStrike: { id: strike } });
    expect(await count('bob')).toBe(1);
  });

  test('gives nobody a right by what the same mutation makes of them', async () => {
    const { write, ada } = await startWithPeople();
    await expect(write('ada', { updatePerson: { id: ada, isModerator: true } })).rejects.toMatchObject(forbidden);
    await expect(write('eve', { createPerson: { handle: 'eve', isModerator: true } })).rejects.toMatchObject(forbidden);
    await expect(write('eve', { createPerson: { handle: 'eve' } }, { createOffer: {} })).rejects.toMatchObject(
      forbidden,
    );
    expect(await write('eve', { createPerson: { handle: 'eve' } }, { createPost: {} })).toHaveLength(2);
  });

  test('at a mutation decides who calls its function', async () => {
    const { graph } = await startWithPeople();
    for (const client of [graph, graph.as('mod')])
      expect(await client.mutate('mutation { announce }')).toEqual({ announce: true });
    for (const handle of ['ada', 'stranger'])
      await expect(graph.as(handle).mutate('mutation { announce }')).rejects.toThrow(
        'you may not call announce (the schema allows it to: everybody if the caller has {isModerator: {eq: true}};',
      );
  });

  test('at Mutation refuses all changes of a banned person', async () => {
    const { graph, write, bob } = await startWithPeople();
    const acts = [() => write('bob', { createPost: {} }), () => graph.as('bob').mutate('mutation { wave }')];
    await write('mod', { updatePerson: { id: bob, isBanned: true } });
    for (const act of acts) await expect(act()).rejects.toMatchObject(forbidden);
    await write('mod', { updatePerson: { id: bob, isBanned: false } });
    for (const act of acts) await expect(act()).resolves.toBeDefined();
  });
});

describe('isMe', () => {
  test('finds for each person what is theirs, and nothing for a client without an entity', async () => {
    const { graph, write, ada, bob } = await startWithPeople();
    await write(
      null,
      { createPost: { text: 'a', likedBy: [ada], editorId: ada } },
      { createPost: { text: 'b', likedBy: [bob] } },
    );
    const query = `{
      liked: posts(where: { or: [{ likedBy: { some: { id: { isMe: true } } } }] }) { nodes { text } }
      edited: postsAggregate(where: { editorId: { isMe: true } }) { count }
      others: people(where: { id: { isMe: false } }) { totalCount }
      posts { nodes { likedBy(where: { id: { isMe: true } }) { totalCount } } }
    }`;
    const answer = (texts: readonly string[]) => ({
      liked: { nodes: texts.map((text) => ({ text })) },
      edited: { count: Number(texts.includes('a')) },
      others: { totalCount: 3 - texts.length },
      posts: { nodes: ['b', 'a'].map((text) => ({ likedBy: { totalCount: Number(texts.includes(text)) } })) },
    });
    for (let round = 0; round < 3; round++) {
      expect(await graph.as('ada').query(query)).toEqual(answer(['a']));
      expect(await graph.as('bob').query(query)).toEqual(answer(['b']));
      expect(await graph.as('stranger').query(query)).toEqual(answer([]));
      expect(await graph.query(query)).toEqual(answer([]));
    }
    await graph
      .as('bob')
      .mutate('mutation { deletePosts(input: { where: { likedBy: { some: { id: { isMe: true } } } } }) { count } }');
    expect(await graph.query('{ posts { nodes { text } } }')).toEqual({ posts: { nodes: [{ text: 'a' }] } });
  });

  test('is refused without a value, and for other entities than people', async () => {
    const { graph } = await startWithPeople();
    for (const list of ['people(where: { id: { isMe: null } })', 'posts(where: { id: { isMe: true } })'])
      await expect(graph.as('ada').query(`{ ${list} { totalCount } }`)).rejects.toMatchObject({ code: 'BAD_INPUT' });
  });
});
