// Goal: what is past or half deleted stays hidden, and people can still take back what is theirs. Method: a node in this process.
import { expect, test } from 'vitest';
import { startWithRules } from './graph-with-rules.ts';

const forum = `
  extend type Person {
    blocked: [Person!]! @association(type: "blocks", inverse: "blockedby") @access(add: ["self"], remove: ["self"])
    likes: [Post!]! @association(type: "likes", inverse: "likedby") @access(add: ["self"], remove: ["self"])
  }
  type Group @entity @access(read: ["everybody"]) { members: [Person!]! @association(type: "members", inverse: "memberof") }
  type Post @entity @access(read: ["group.members"], write: ["author", "group.members"])
    @access(read: ["everybody"], where: { group: null }) @deny(read: ["author.blocked"]) {
    text: String @search
    group: Group @association(type: "postedin", inverse: "posts", onDelete: CASCADE)
    author: Person @association(type: "writtenby", inverse: "wrote", onDelete: CASCADE)
  }
  type Comment @entity @access(read: ["post.group.members"], write: ["author"])
    @access(read: ["everybody"], where: { post: { group: null } }) @deny(read: ["post.author.blocked"]) {
    text: String
    post: Post! @association(type: "on", inverse: "comments", onDelete: CASCADE)
    author: Person @association(type: "commentedby", inverse: "commented")
  }`;

test.each(['Group', 'Person'])(
  'while a %s is deleted, its posts stay hidden, and only their readers learn of their removal',
  async (type) => {
    const { graph, people, replay, write, writeMany } = await startWithRules(forum);
    const [ada, eve] = await people('ada', 'eve');
    const [group, author] = await write(
      { createGroup: { members: [ada] } },
      { createPerson: { name: 'bob', blocked: [eve] } },
    );
    const posts = await writeMany(70, () => ({
      createPost: { text: 'secret', ...(type === 'Group' ? { group } : { author }) },
    }));
    const comments = await writeMany(70, (nth) => ({ createComment: { text: 'secret', post: posts[nth] } }));
    await write({ createPost: { text: 'public' } });
    const queries = [
      `{ nodes(ids: ${JSON.stringify([...posts, ...comments])}) { id } }`,
      '{ posts { totalCount nodes { text } } comments { totalCount nodes { text } } searchPosts(text: "secret") { nodes { text } } }',
    ];
    const ask = () => Promise.all(queries.map((query) => graph.as('eve').query(query)));
    const before = await ask();
    expect(JSON.stringify(before)).not.toMatch(/secret|"id"/);

    await graph.mutate(
      `mutation { delete${type}(input: { id: "${type === 'Group' ? group : author}" }) { deletedId } }`,
    );
    // The posts have lost what hid them, and are now removed one in each commit.
    const left = async () =>
      (await graph.query<{ comments: { totalCount: number } }>('{ comments { totalCount } }')).comments.totalCount;
    do expect(await ask()).toEqual(before);
    while ((await left()) > 0);

    const [last] = await write({ createPost: {} });
    const changes = 'entitiesChanged(types: ["Post", "Comment"])';
    const ofDeleted = async (name: string) => (await replay(name, changes, last)).slice(1).toSorted();
    expect(await ofDeleted('eve')).toEqual([]);
    expect(await ofDeleted('ada')).toEqual([...posts, ...comments].map((id) => `REMOVED ${id}`).toSorted());
  },
);

test('a deletion that lifts a ban does not show what it deletes', async () => {
  const { graph, people, write, writeMany } = await startWithRules(`
    extend type Person { bans: [Group!]! @association(type: "bannedfrom", inverse: "bans") @access(add: [], remove: []) }
    type Group @entity @access(read: ["everybody"]) { name: String }
    type Post @entity @deny(caller: { bans: { some: {} } }, read: ["everybody"]) @access(read: ["everybody"]) {
      group: Group! @association(type: "postedin", inverse: "posts", onDelete: CASCADE)
    }
    type Comment @entity @access(read: ["everybody"]) { post: Post! @association(type: "on", inverse: "comments", onDelete: CASCADE) }`);
  const [eve] = await people('eve');
  const [group] = await write({ createGroup: {} }, { updatePerson: { id: eve, bans: { connect: ['#0'] } } });
  const posts = await writeMany(70, () => ({ createPost: { group } }));
  await writeMany(70, (nth) => ({ createComment: { post: posts[nth] } }));
  const query = `{ nodes(ids: ${JSON.stringify(posts)}) { id } }`;
  const seesPosts = async (client: Pick<typeof graph, 'query'>) =>
    (await client.query<{ nodes: unknown[] }>(query)).nodes.some(Boolean);

  await graph.mutate(`mutation { deleteGroup(input: { id: "${group}" }) { deletedId } }`);
  do expect(await seesPosts(graph.as('eve'))).toBe(false);
  while (await seesPosts(graph));
});

test('an entity that a deletion makes visible shows nothing that goes with what is deleted', async () => {
  const { graph, people, replay, write, writeMany } = await startWithRules(`
    type Case @entity @access(read: ["everybody"]) { name: String }
    type Hearing @entity @access(read: ["everybody"]) {
      case: Case! @association(type: "of", inverse: "hearings", onDelete: CASCADE)
      judge: Person @association(type: "ledby", inverse: "leads")
      witness: Witness @association(type: "hears", inverse: "heardin")
    }
    type Record @entity @access(read: ["everybody"]) { hearing: Hearing! @association(type: "records", inverse: "recordedin", onDelete: CASCADE) }
    type Witness @entity(plural: "witnesses") @access(read: ["everybody"], where: { shieldedIn: null }) {
      address: String @access(read: ["hearings.judge"])
      shieldedIn: Case @association(type: "shieldedin", inverse: "shields")
      hearings: [Hearing!]! @association(type: "heardin", inverse: "hears")
    }`);
  const [judge] = await people('eve');
  const [id, witness] = await write({ createCase: {} }, { createWitness: { shieldedIn: '#0', address: 'secret' } });
  const hearings = await writeMany(70, () => ({ createHearing: { case: id, witness, judge } }));
  await writeMany(70, (nth) => ({ createRecord: { hearing: hearings[nth] } }));
  const query = `{ witnesses { nodes { address hearings { totalCount nodes { id } } } }
    hearings { nodes { witness { id } } } found: hearings(where: { witness: {} }) { nodes { id } } }`;
  const seenBy = async (client: Pick<typeof graph, 'query'>) => JSON.stringify(await client.query(query));

  await graph.mutate(`mutation { deleteCase(input: { id: "${id}" }) { deletedId } }`);
  do expect(await seenBy(graph.as('eve'))).not.toMatch(/secret|"id"|"totalCount":[1-9]/);
  while ((await seenBy(graph)).includes('"id"'));

  const [, last] = await write({ createCase: {} }, { createHearing: { case: '#0', witness } });
  expect(await replay(null, `associationsChanged(from: ["${witness}"])`, last)).toEqual([]);
});

test('a condition works on a list whose rule denies many paths', async () => {
  const lists = Array.from({ length: 8 }, (_, nth) => `list${nth}`);
  const { graph, people, write } = await startWithRules(`
    extend type Person {
      isShy: Boolean @index
      ${lists.map((name) => `${name}: [Person!]! @association(type: "${name}")`).join(' ')}
      pals: [Person!]! @association(type: "pal", inverse: "pal")
        @deny(where: { isShy: { eq: true } }, read: ${JSON.stringify(lists.map((name) => `target.${name}`))})
    }`);
  const [ada, bob, eve] = await people('ada', 'bob', 'eve');
  await write(
    { updatePerson: { id: ada, isShy: true, pals: { connect: [bob] } } },
    { updatePerson: { id: bob, list7: { connect: [eve] } } },
  );
  const query = '{ people(where: { pals: { some: {} } }) { totalCount } }';
  expect(await graph.as('bob').query(query)).toEqual({ people: { totalCount: 2 } });
  expect(await graph.as('eve').query(query)).toEqual({ people: { totalCount: 0 } });
});

test('the removal of an entity does not reveal what its properties have hidden', async () => {
  const { people, replay, write } = await startWithRules(`
    type Post @entity @access(read: ["everybody"], where: { isDraft: { eq: false } }) {
      isDraft: Boolean! @default(value: false) @index
      isAnonymous: Boolean! @default(value: false) @index
      author: Person @association(type: "writtenby", inverse: "wrote") @access(read: ["everybody"], where: { isAnonymous: { eq: false } })
    }`);
  const [author] = await people('ada');
  const posts = await write(
    ...[{}, { isAnonymous: true }, { isDraft: true }].map((post) => ({ createPost: { ...post, author } })),
  );
  await write(...posts.map((id) => ({ deletePost: { id } })));
  const [last] = await write({ createPost: { author } });
  const [signed, anonymous] = posts.map((id) => `REMOVED ${id}`);
  expect(await replay(null, `associationsChanged(from: ["${author}"])`, last)).toEqual([signed]);
  expect(await replay(null, 'entitiesChanged(types: ["Post"])', last)).toEqual([signed, anonymous]);
});

test('a removal is sent if a condition had a match in a very long list', { timeout: 120_000 }, async () => {
  const { replay, write, writeMany } = await startWithRules(`
    type Seat @entity @access(read: ["everybody"]) { isFree: Boolean @index, hall: Hall! }
    type Hall @entity @access(read: ["everybody"]) { seats: [Seat!]! @association(of: "hall") }
    type Offer @entity @access(read: ["everybody"], where: { hall: { seats: { some: { isFree: { eq: true } } } } }) {
      hall: Hall!
    }`);
  const [hall] = await write({ createHall: {} });
  // The free seat is not among the newest, which are checked before the length of the list is known.
  await writeMany(10_001, (nth) => ({ createSeat: { hall, isFree: nth === 9_900 } }));
  const [offer] = await write({ createOffer: { hall } });
  await write({ deleteOffer: { id: offer } });
  const [last] = await write({ createOffer: { hall } });
  expect(await replay(null, 'entitiesChanged(types: ["Offer"])', last)).toContain(`REMOVED ${offer}`);
});

test('a replay leaves out what came and went while it was hidden', async () => {
  const { replay, write } = await startWithRules(`
    type Club @entity @access(read: ["everybody"]) { name: String }
    extend type Person {
      isDiscreet: Boolean! @default(value: false) @index
      clubs: [Club!]! @association(type: "joined", inverse: "members") @deny(read: ["everybody"], where: { isDiscreet: { eq: true } })
    }`);
  const [secret, open, last, id] = await write(
    { createClub: {} },
    { createClub: {} },
    { createClub: {} },
    { createPerson: { name: 'ada' } },
  );
  for (const club of [secret, open]) {
    await write({ updatePerson: { id, isDiscreet: club === secret } });
    for (const clubs of [{ connect: [club] }, { disconnect: [club] }]) await write({ updatePerson: { id, clubs } });
  }
  await write({ updatePerson: { id, clubs: { connect: [last] } } });
  expect(await replay(null, `associationsChanged(from: ["${id}"])`, last)).toEqual([
    `ADDED ${open}`,
    `REMOVED ${open}`,
  ]);
});

test('after a block, a person takes back their like and their comment, and nothing else', async () => {
  const { people, tryAs, write } = await startWithRules(forum);
  const [ada, bob, cyd] = await people('ada', 'bob', 'cyd');
  const [group, post] = await write({ createGroup: { members: [bob] } }, { createPost: { author: ada, group: '#0' } });
  const [own, other] = await write(...[bob, cyd].map((author) => ({ createComment: { post, author } })));
  await write(...[bob, cyd].map((id) => ({ updatePerson: { id, likes: { connect: [post] } } })));
  await write({ updatePerson: { id: ada, blocked: { connect: [bob] } } });
  const unlike = (id = bob) => ({ updatePerson: { id, likes: { disconnect: [post] } } });
  for (const operations of [
    [unlike(cyd)],
    [{ deleteComment: { id: other } }],
    [{ updateComment: { id: own, text: 'new' } }],
    [{ deletePost: { id: post } }],
    [{ removeAssociation: { from: group, type: 'posts', to: post } }],
    [unlike(), { updatePost: { id: post, text: 'new' } }],
  ])
    expect(await tryAs('bob', ...operations), JSON.stringify(operations)).toBe('NOT_FOUND');
  expect(await tryAs('bob', unlike(), { deleteComment: { id: own } })).toBe('done');
  expect(await tryAs('bob', unlike())).toBe('NOT_FOUND');
});

test('a protected time can be sent back in any spelling', async () => {
  const { people, tryAs } = await startWithRules(
    'extend type Person { paidUntil: DateTime @default(value: "2030-01-01T00:00:00Z") @access(write: []) }',
  );
  const [id] = await people('ada');
  for (const [paidUntil, outcome] of Object.entries({
    '2030-01-01T00:00:01Z': 'FORBIDDEN',
    '2030-01-01T01:00:00.000+01:00': 'done',
  })) {
    expect(await tryAs('ada', { updatePerson: { id, paidUntil } })).toBe(outcome);
    expect(await tryAs('bob', { createPerson: { name: 'bob', paidUntil } })).toBe(outcome);
  }
});

test('within a nested condition, the rule of a list still sees a hidden property', async () => {
  const { graph, write } = await startWithRules(`
    extend type Person {
      isShy: Boolean @index @access(read: [])
      likes: [Club!]! @association(type: "likes", inverse: "likedby")
        @deny(where: { isShy: { eq: true } }, read: ["everybody"])
    }
    type Club @entity @access(read: ["everybody"]) { name: String! founder: Person @association(type: "foundedby", inverse: "founded") }`);
  for (const name of ['shy', 'open'])
    await write(
      { createPerson: { name, isShy: name === 'shy' } },
      { createClub: { name, founder: '#0' } },
      { addAssociation: { from: '#0', type: 'likes', to: '#1' } },
    );
  const query = '{ clubs(where: { founder: { likes: { some: {} } } }) { nodes { name } } }';
  expect(await graph.as(null).query(query)).toEqual({ clubs: { nodes: [{ name: 'open' }] } });
});

test('an association that goes with a large deletion is not shown because that also removes what hid it', async () => {
  const { graph, people, replay, write, writeMany } = await startWithRules(`
    type Shelf @entity @access(read: ["everybody"]) {
      keeper: Person @association(type: "keptby", inverse: "keeps")
      books: [Book!]! @association(type: "holds", inverse: "on") @access(read: ["everybody"], where: { keeper: null })
    }
    type Book @entity @access(read: ["everybody"]) { owner: Person @association(type: "ownedby", inverse: "owns", onDelete: CASCADE) }`);
  const [ada] = await people('ada');
  const books = await writeMany(120, () => ({ createBook: { owner: ada } }));
  const [shelf, last] = await write({ createShelf: { keeper: ada, books } }, { createBook: {} });
  await graph.mutate(`mutation { deletePerson(input: { id: "${ada}" }) { deletedId } }`);
  await expect.poll(() => graph.query('{ books { totalCount } }')).toEqual({ books: { totalCount: 1 } });
  await write({ updateShelf: { id: shelf, books: { connect: [last] } } });
  expect(await replay(null, `associationsChanged(from: ["${shelf}"], types: ["holds"])`, last)).toEqual([]);
});
