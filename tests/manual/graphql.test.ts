// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { newMachine, type Machine, type Variables } from './machine.ts';
import { describePage } from './page.ts';

async function people(machine: Machine): Promise<{ readonly ada: string; readonly bob: string }> {
  const ada = await machine.create('User', { handle: 'ada', name: 'Ada' });
  return { ada, bob: await machine.create('User', { handle: 'bob', name: 'Bob' }) };
}

const names = (...all: readonly string[]) => all.map((name) => ({ name }));

describePage('docs/queries.md', (page) => {
  test('reads, writes and follows the built-in graph', async () => {
    const machine = await newMachine();
    await machine.up();
    const ids = await people(machine);
    const answer = (part: string) => machine.data(page.take(part), ids);

    const live = machine.follow(page.take('query @live'));
    const changes = machine.follow(page.take('subscription ($ada'), ids);
    await Promise.all([live.prints('"totalCount":0'), changes.prints(':\n')]);
    expect(await answer('befriend(')).toMatchObject({ befriend: { commit: { index: expect.any(String) } } });
    await live.prints('"totalCount":1');
    await changes.prints(`"kind":"ADDED","to":"${ids.bob}","totalCount":1`);

    await machine.create('Status', { author: ids.bob, text: 'Hi' });
    const nodes = [{ text: 'Hi' }];
    const answers: Readonly<Record<string, Variables>> = {
      hasNextPage: { user: { friends: { nodes: [{ handle: 'bob' }] } } },
      'not: { likedBy': { statuses: { nodes } },
      'usersAggregate(': { usersAggregate: { count: 2 } },
      'statusesAggregate {': { statusesAggregate: { groups: [{ keys: { author: { name: 'Bob' } }, count: 1 }] } },
      'batch(': { batch: { ids: expect.arrayContaining([expect.any(String)]) } },
      'updateUsers(': { updateUsers: { count: 1 }, deleteStatuses: { count: 0 } },
      LINEARIZABLE: { user: { name: 'Ada' } },
    };
    for (const [part, data] of Object.entries(answers)) expect(await answer(part)).toMatchObject(data);

    expect(await machine.data(`{ ${page.take('searchUsers(')} ${page.take('searchStatuses(')} }`)).toEqual({
      searchUsers: { nodes: names('Ada') },
      searchStatuses: { nodes },
    });
    expect(await machine.data(`mutation { ${page.take('upsertUser(')} { user { name } } }`)).toEqual({
      upsertUser: { user: { name: 'Grace' } },
    });

    const withPlans = JSON.stringify({ query: '{ users { totalCount } }', extensions: { instaface: { plans: true } } });
    const post = `curl -s -H 'content-type: application/json' -d '${withPlans}' http://127.0.0.1:4000/graphql`;
    expect(JSON.parse(await machine.run(post))).toMatchObject({ extensions: { instaface: { plans: [{}] } } });

    // The message names a commit, so the log must reach it.
    const { extensions } = await machine.ask('{ users { totalCount } }');
    const message = page.take('"atLeast": "4711"', { 4711: String(extensions?.instaface?.['index']) });
    machine.write(
      'socket.js',
      `const socket = new WebSocket('ws://127.0.0.1:4000/graphql', 'graphql-transport-ws');
      socket.onopen = () => socket.send('{ "type": "connection_init" }');
      socket.onmessage = ({ data }) => {
        console.log(data);
        if (data.includes('connection_ack')) socket.send(JSON.stringify({ id: '1', type: 'subscribe', payload: ${message} }));
      };`,
    );
    const socket = machine.start('node socket.js');
    await socket.prints('"totalCount":3');
    await machine.create('User', { handle: 'dan', name: 'Dan' });
    await socket.prints('"totalCount":4');
  });

  test('casts a vote, and changes it', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `type Vote @entity @unique(fields: ["post", "voter"]) {
        points: Int!
        post: Status! @association(type: "voteon", inverse: "votes")
        voter: User! @association(type: "castby", inverse: "casts")
      }`,
    );
    await machine.up();
    const ada = await machine.create('User', { handle: 'ada', name: 'Ada' });
    const post = await machine.create('Status', { author: ada, text: 'Hi' });
    for (const points of ['points: 1', 'points: 2']) {
      const upsert = page.take('upsertVote(', { 'points: 2': points });
      await machine.data(`mutation ($post: ID!, $ada: ID!) { ${upsert} { vote { id } } }`, { post, ada });
    }
    expect(await machine.data('{ votes { nodes { points } } }')).toEqual({ votes: { nodes: [{ points: 2 }] } });
  });

  test('adds up the numbers of an app', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `type Tool @entity { state: String @index, price: Int @index, reviews: [Review!]! @association(type: "has", inverse: "about") }
      type Review @entity { stars: Int @index, tool: Tool @association(type: "about", inverse: "has") }`,
    );
    await machine.up();
    const tool = await machine.create('Tool', { state: 'new', price: 7 });
    for (const stars of [2, 5]) await machine.create('Review', { tool, stars });

    expect(await machine.data(`query ($id: ID!) { ${page.take('reviewsAggregate')} }`, { id: tool })).toEqual({
      tool: { reviewsAggregate: { count: 2, avg: { stars: 3.5 } } },
    });
  });
});

describePage('docs/types.md', (page) => {
  test('refuses a second reaction of the same kind', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', `${page.take('type Reaction')} { message: Int person: Int emoji: String }`);
    await machine.up();
    const react = (emoji: string) => machine.create('Reaction', { message: 1, person: 2, emoji });
    for (const emoji of ['👍', '🎉']) await react(emoji);
    await expect(react('👍')).rejects.toThrow('another Reaction already has the same message, person and emoji');
  });

  test('finds an entry of a list by its combination', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `type Project @entity { issues: [Issue!]! @association(of: "project") }
      type Issue @entity @unique(fields: ["project", "number"]) { project: Project! number: Int! @index }`,
    );
    await machine.up();
    const project = await machine.create('Project', {});
    for (const number of [6, 7]) await machine.create('Issue', { project, number });
    const selection = page.take('project { issues', {
      project: `project(id: "${project}")`,
      ') }': ') { nodes { number } } }',
    });
    expect(await machine.data(`{ ${selection} }`)).toEqual({ project: { issues: { nodes: [{ number: 7 }] } } });
  });

  test('purges the values of a removed property', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Person @entity { name: String email: String }');
    const up = await machine.up();
    await machine.create('Person', { name: 'Ada', email: 'ada@example.org' });
    machine.write('instaface.graphql', 'type Person @entity { name: String }');
    await up.prints('All nodes use instaface.graphql');
    const stored = async () => JSON.stringify(await machine.data('{ persons { nodes { properties } } }'));
    expect(await stored()).toContain('ada@example.org');
    await machine.run(`${page.take('instaface purge Person.email')} --yes`);
    expect(await stored()).not.toContain('ada@example.org');
  });

  test('declares types, uses them, and renames them while the node runs', async () => {
    const machine = await newMachine();
    const blocks = ['Declare', 'Associations'].flatMap((chapter) => page.takeAll(chapter, 'graphql'));
    machine.write('instaface.graphql', blocks.join('\n'));
    await machine.run('instaface schema > schema.graphql');
    const up = await machine.up();
    const ids = await people(machine);
    const photo = await machine.create('Photo', { url: 'x', caption: 'x', width: 1, audience: 'FRIENDS' });
    await machine.create('Photo', { url: 'wide', caption: 'y', width: 640, takenAt: '2026-01-01T00:00:00Z' });
    const answers: Readonly<Record<string, Variables>> = {
      'createPhoto(': { createPhoto: { photo: { id: expect.any(String) } } },
      'updatePhoto(': { updatePhoto: { photo: { caption: 'x' } } },
      'width: { gte': { photos: { nodes: [{ url: 'wide' }] } },
    };
    for (const [part, data] of Object.entries(answers))
      expect(await machine.data(page.take(part), { ...ids, photo })).toMatchObject(data);

    await machine.data(`mutation ($ada: ID!) { ${page.take('createClub(')} { club { id } } }`, { ada: ids.ada });
    await machine.create('Report', { reason: 'dull', content: photo });
    await machine.create('Album', { title: 'Sea', owner: ids.ada });
    const selections = `{
      ${page.take('user(handle: "ada") { photos', { '…': 'totalCount' })}
      club(slug: "chess") { ${page.take('members { edges')} }
      admins: club(slug: "chess") { ${page.take('eq: ADMIN')} }
      changed: photo(url: "x") { width owner { name } tags { nodes { name } } }
      ${page.take('searchPhotos(')}
      reports { nodes { ${page.take('content { __typename')} } }
      albums { nodes { owner { name albums { totalCount } } } }
    }`;
    expect(await machine.data(selections)).toEqual({
      user: { photos: { totalCount: 1 } },
      club: { members: { edges: expect.arrayContaining([{ node: { name: 'Ada' }, properties: { role: 'ADMIN' } }]) } },
      admins: { members: { nodes: names('Ada') } },
      changed: { width: null, owner: { name: 'Bob' }, tags: { nodes: names('Ada') } },
      searchPhotos: { nodes: [{ caption: 'The sea' }] },
      reports: { nodes: [{ content: { __typename: 'Photo', url: 'x' } }] },
      albums: { nodes: [{ owner: { name: 'Ada', albums: { totalCount: 1 } } }] },
    });

    const person = `${page.take('type Person')} {
      owner: User @association(type: "servedby", properties: "Serving")
    }
    type Serving { since: Int }`;
    machine.write('instaface.graphql', `${page.take('@was(name: "Photo")')}\n${person}`);
    expect(await machine.run(page.take('instaface check --url'))).toContain('can be used');
    await up.prints('All nodes use instaface.graphql');
    expect(await machine.data('{ image(url: "x") { title audience people { nodes { name } } } }')).toEqual({
      image: { title: 'x', audience: 'CIRCLE', people: { nodes: names('Ada') } },
    });
    await machine.create('Person', { owner: { id: ids.bob, since: 7 } });
    expect(await machine.data(`{ people { nodes { ${page.take('ownerProperties')} } } }`)).toEqual({
      people: { nodes: [{ owner: { name: 'Bob' }, ownerProperties: { since: 7 } }] },
    });
    expect(machine.read('schema.graphql')).toContain('type Person ');
  });
});

describePage('docs/computed.md', (page) => {
  test('finds a tool by its computed properties', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Tool'));
    await machine.up();
    for (const [name, ratings] of Object.entries({ Saw: [5, 4, 3], Drill: [5] })) {
      const tool = await machine.create('Tool', { name });
      for (const stars of ratings) await machine.create('Review', { tool, stars });
    }
    expect(await machine.data(page.take('tools(where'))).toEqual({ tools: { nodes: [{ name: 'Saw', rating: 4 }] } });
  });
});

describePage('docs/rules.md', (page) => {
  test('lets the admins of a club delete its photos, but not change them, and counts only visible photos', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Club'));
    await machine.up();
    const [asAda, asBob] = [{ token: 'as:ada' }, { token: 'as:bob' }];
    const ada = await machine.create('User', { handle: 'ada', name: 'Ada' }, asAda);
    const bob = await machine.create('User', { handle: 'bob', name: 'Bob' }, asBob);
    const club = await machine.create('Club', { slug: 'chess', admins: [ada], members: [ada, bob] });
    const id = await machine.create('Photo', { url: 'x', owner: bob, club }, asBob);
    await machine.create('Photo', { url: 'private', owner: bob }, asBob);
    const count = `{ ${page.take('photosAggregate')} }`;
    expect(await machine.data(count, {}, asAda)).toEqual({ photosAggregate: { count: 1 } });
    expect(await machine.data(count, {}, asBob)).toEqual({ photosAggregate: { count: 2 } });
    expect(await machine.data(`query ($id: ID!) { ${page.take('declared { rights')} }`, { id }, asAda)).toMatchObject({
      declared: { rights: { update: false, delete: true } },
    });
    const change = 'mutation ($id: ID!) { updatePhoto(input: { id: $id, url: "y" }) { commit { index } } }';
    expect(await machine.ask(change, { id }, asAda)).toMatchObject({ errors: [{ extensions: { code: 'FORBIDDEN' } }] });
    await machine.data('mutation ($id: ID!) { deletePhoto(input: { id: $id }) { commit { index } } }', { id }, asAda);
  });

  test('names the members and admins of a group once, and lets a page ask for them', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Group'));
    expect(await machine.run('instaface check --no-social 2>&1')).not.toMatch(/instaface\.graphql:\d+: /);
    await machine.up();
    const [asAda, asBob] = [{ token: 'as:ada' }, { token: 'as:bob' }];
    const ada = await machine.create('Person', { handle: 'ada' }, asAda);
    const bob = await machine.create('Person', { handle: 'bob' }, asBob);
    const group = await machine.create('Group', { name: 'Choir', admins: [ada], members: [bob] }, asAda);
    await machine.create('Post', { text: 'Hello', author: ada, group }, asAda);
    await machine.create('Post', { text: 'Hello', author: bob, group }, asBob);
    const forged = `mutation { createPost(input: { text: "Hi", author: "${ada}", group: "${group}" }) { __typename } }`;
    expect(await machine.ask(forged, {}, asBob)).toMatchObject({ errors: [{ extensions: { code: 'FORBIDDEN' } }] });
    const query = `{ declared { rights(id: "${group}") { isAdmin: may(right: "admin") } } }`;
    expect(await machine.data(query, {}, asAda)).toEqual({ declared: { rights: { isAdmin: true } } });
    expect(await machine.data(query, {}, asBob)).toEqual({ declared: { rights: { isAdmin: false } } });
  });

  test('warns that admins can take a club from its owner', async () => {
    const machine = await newMachine();
    machine.write(
      'instaface.graphql',
      `extend schema @strict

      type Person @entity(key: "handle") @subject @access(read: ["everybody"], write: ["self"]) {
        handle: String!
      }

      type Club @entity @access(read: ["everybody"], create: [], update: ["owner", "admins"], delete: ["owner"]) {
        admins: [Person!]! @association(type: "admins", inverse: "runs") @access(add: [], remove: [])
        owner: Person! @association(type: "ownedby", inverse: "owns")
      }`,
    );
    expect(await machine.run('instaface check --no-social 2>&1')).toContain(page.take('may change Club.owner'));
  });

  test('says why somebody may not read a photo', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Club'));
    const mutation = `mutation { batch(input: { operations: [
      { createUser: { handle: "ada", name: "Ada" } }
      { createUser: { handle: "bob", name: "Bob" } }
      { createClub: { slug: "chess", admins: ["#0"] } }
      { createPhoto: { url: "board.jpg", owner: "#0", club: "#2" } }
    ] }) { ids } }`;
    machine.write(
      'why.ts',
      `import { start } from 'instaface';
      const graph = await start({ schema: 'instaface.graphql', memory: true });
      const photo = (await graph.mutate(${JSON.stringify(mutation)})).batch.ids[3];
      ${page.take("right: 'read'")}
      await graph.stop();`,
    );
    expect(await machine.run('node why.ts')).toBe(page.take('may not read Photo'));
  });

  test('lets only the members of a team post there, keeps its owner, and says why', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Notice'));
    expect(await machine.run('instaface check 2>&1')).not.toMatch(/instaface\.graphql:\d+: (?!.*the built-in)/);
    machine.write(
      'post.ts',
      `import { start } from 'instaface';
      const graph = await start({ schema: 'instaface.graphql', memory: true });
      const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
      const write = async (who, ...operations) => (await graph.as(who).mutate(batch, { operations })).batch.ids[0];
      const attempt = (...args) => write(...args).then(() => console.log('done'), ({ code }) => console.log(code));
      const [ada, bob] = await Promise.all(['ada', 'bob'].map((handle) => write(handle, { createPerson: { handle } })));
      const team = await write('ada', { createTeam: { name: 'chess', owner: ada, members: [ada] } });
      const own = await write('bob', { createTeam: { name: 'go', owner: bob, members: [ada, bob] } });
      const id = await write('bob', { createNotice: { text: 'Hello', author: bob, team: own } });
      const input = { author: bob, team };
      console.log((await graph.why({ subject: 'bob', right: 'create', type: 'Notice', input })).isAllowed);
      await attempt('bob', { createNotice: { text: 'Hello', author: bob, team } });
      await attempt('bob', { createNotice: { text: 'Hello', author: ada, team: own } });
      await attempt('bob', { updateNotice: { id, team } });
      await attempt('bob', { updateNotice: { id, author: ada } });
      await attempt('ada', { updateTeam: { id: own, owner: ada } });
      await graph.stop();`,
    );
    expect(await machine.run('node post.ts')).toBe(`false\n${'FORBIDDEN\n'.repeat(5)}`);
  });

  test('lets an author submit a claim, and the owner of its team approve it', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Notice') + page.take('type Claim'));
    machine.write(
      'claim.ts',
      `import { start } from 'instaface';
      const graph = await start({ schema: 'instaface.graphql', memory: true });
      const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
      const write = async (who, ...operations) => (await graph.as(who).mutate(batch, { operations })).batch.ids[0];
      const [ada, bob] = await Promise.all(['ada', 'bob'].map((handle) => write(handle, { createPerson: { handle } })));
      const team = await write('ada', { createTeam: { name: 'chess', owner: ada } });
      const id = await write('bob', { createClaim: { state: 'DRAFT', cents: 100, author: bob, team } });
      const attempt = (who, values) => write(who, { updateClaim: { id, ...values } }).then(() => 'done', ({ code }) => code);
      console.log(await attempt('bob', { state: 'APPROVED' }), await attempt('bob', { state: 'SUBMITTED' }));
      console.log(await attempt('bob', { cents: 900 }), await attempt('ada', { state: 'APPROVED', cents: 1 }));
      console.log(await attempt('ada', { state: 'APPROVED' }));
      await graph.stop();`,
    );
    expect(await machine.run('node claim.ts')).toBe('FORBIDDEN done\nFORBIDDEN FORBIDDEN\ndone\n');
  });

  test('shows the articles of a private account in a feed after an approval, and until a block', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Article'));
    const checked = await machine.run('instaface check --no-social');
    expect(checked).toContain(page.take('a visitor can').trim());
    expect(checked).not.toMatch(/instaface\.graphql:\d+:/);
    await machine.up();
    const [asAda, asBob] = [{ token: 'as:ada' }, { token: 'as:bob' }];
    const bob = await machine.create('Person', { handle: 'bob', isPrivate: true }, asBob);
    const ada = await machine.create('Person', { handle: 'ada', following: [bob] }, asAda);
    const news = await machine.create('Article', { title: 'News', author: bob }, asBob);
    await machine.create('Article', { title: 'Draft', isDraft: true, author: bob }, asBob);
    const home = () => machine.data('{ person(handle: "ada") { home { nodes { title } } } }', {}, asAda);
    const addAdaTo = (field: string) => {
      const input = `{ id: "${bob}", ${field}: { connect: ["${ada}"] } }`;
      return machine.data(`mutation { updatePerson(input: ${input}) { commit { index } } }`, {}, asBob);
    };
    expect(await home()).toEqual({ person: { home: { nodes: [] } } });
    await addAdaTo('approved');
    expect(await home()).toEqual({ person: { home: { nodes: [{ title: 'News' }] } } });
    await addAdaTo('blocked');
    expect(await home()).toEqual({ person: { home: { nodes: [] } } });
    await machine.data(`mutation { updatePerson(input: { id: "${ada}", isModerator: true }) { commit { index } } }`);
    expect(await home()).toEqual({ person: { home: { nodes: [{ title: 'News' }] } } });
    await machine.data(`mutation { deleteArticle(input: { id: "${news}" }) { commit { index } } }`, {}, asAda);
    expect(await home()).toEqual({ person: { home: { nodes: [] } } });
  });

  test('hides a property', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('account: String!'));
    await machine.up();
    for (const handle of ['ada', 'bob']) await machine.create('Person', { handle, account: `${handle}.mail` });
    const query = '{ persons { nodes { account } } person(account: "ada.mail") { handle } }';
    expect(await machine.data(query, {}, { token: 'as:bob.mail' })).toEqual({
      persons: { nodes: [{ account: 'bob.mail' }, { account: null }] },
      person: null,
    });
  });
});

describePage('docs/accounts.md', (page) => {
  test('signs people in, who ask each other for friendship, and makes one an operator', async () => {
    const machine = await newMachine();
    // The bot could delete the people of this test.
    const up = await machine.up(`${page.take('npx instaface up --accounts').trim()} --nodes 1 --no-bot`);
    const signUp = async (handle: string) => {
      const mutation = `mutation { signUp(input: { handle: "${handle}", name: "${handle}" }, password: "a first password") { token person { id } } }`;
      const { token, person } = (await machine.data<{ signUp: Session }>(mutation)).signUp;
      return { token, id: person.id };
    };
    const joined = (await machine.data<{ signUp: Session }>(page.take('signUp(input: {'))).signUp;
    await up.prints('Link for ada <ada@example.org>: http://127.0.0.1:4000/account-link/#confirm-email=');
    const [ada, bob] = [{ token: joined.token, id: joined.person.id }, await signUp('bob')];
    const ask = `mutation { befriend(input: { user: "${ada.id}", friend: "${bob.id}" }) { changed } }`;
    const list = async (part: string, person: typeof ada) =>
      JSON.stringify(await machine.data(`{ ${page.take(part, { '…': 'name' })} }`, {}, person));
    const update = (part: string, me: typeof ada, other: typeof ada) => {
      const field = page.take(part, { ME: `"${me.id}"`, OTHER: `"${other.id}"` });
      return machine.data(`mutation { ${field} { commit { index } } }`, {}, me);
    };
    for (const end of [() => update('friendRequests: {', bob, ada), () => update('askedFriends: {', ada, bob)]) {
      await machine.data(ask, {}, ada);
      expect(await list('me { friendRequests', bob)).toContain('[{"name":"Ada"}]');
      await end();
      expect(await list('me { askedFriends', ada)).toContain('[]');
    }
    await update('muted: {', bob, ada);
    expect(await machine.data('{ me { muted { totalCount } } }', {}, bob)).toHaveProperty('me.muted.totalCount', 1);
    await update('blocked: {', bob, ada);
    expect(await machine.ask(ask, {}, ada)).toMatchObject({ errors: [{ extensions: { code: 'FORBIDDEN' } }] });

    await machine.run(page.take('--show', { NAME: 'ada' }));
    await machine.run(page.take('instaface account NAME', { NAME: 'ada' }), 'correct horse battery\n');
    await machine.run(page.take('--operator', { NAME: 'ada' }));
    await machine.run(page.take('--email ADDRESS', { NAME: 'ada', ADDRESS: 'lovelace@example.org' }));
    const { signIn } = await machine.data<{ signIn: Session }>(
      'mutation { signIn(name: "lovelace@example.org", password: "correct horse battery") { token person { id } } }',
    );
    expect(signIn.person.id).toBe(ada.id);
    await machine.create('Status', { author: bob.id, text: 'Only an operator writes for others' }, signIn);
    expect(await machine.run(page.take('openssl rand'))).toMatch(/^\w{32}\n$/);

    await machine.create('User', { handle: 'cyd', name: 'Cyd' }, signIn);
    machine.write('people.csv', 'name,address\r\n"cyd",cyd@example.org\r\n');
    expect(await machine.run(page.take('--emails FILE', { FILE: 'people.csv' }))).toContain('set: 1, refused: 0');
    await machine.data('mutation { requestPasswordReset(name: "cyd@example.org") }');
    await up.prints('Link for cyd <cyd@example.org>: http://127.0.0.1:4000/account-link/#reset-password=');
    machine.write(
      'mail.mts',
      `${page.take('function sendAccountLink')}
      globalThis.fetch = async (_, { body }) => new Response(console.log(body));
      await sendAccountLink({ purpose: 'confirm-email', name: 'bob', email: 'bob@example.org', link: 'LINK' });`,
    );
    expect(await machine.run('node mail.mts')).toContain('Hello bob, please open LINK');
  });

  test('mails a link to sign up, which leads to the own page', async () => {
    for (const part of ['function SignIn', 'function Welcome']) page.runBy('tests/e2e/mailed-links.test.ts', part);
    const machine = await newMachine();
    const up = await machine.up(`${page.take('--sign-in-by-link').trim()} --link-page /welcome --nodes 1 --no-bot`);
    await machine.data('mutation { requestSignInLink(email: "ada@example.org") }');
    await up.prints('<ada@example.org>: http://127.0.0.1:4000/welcome#account-link=');
  });
});

interface Session {
  readonly token: string;
  readonly person: { readonly id: string };
}

describePage('docs/paths.md', (page) => {
  test('reads a feed, notices and suggestions', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Person'));
    await machine.up();
    const cyd = await machine.create('Person', { name: 'cyd' });
    const bob = await machine.create('Person', { name: 'bob', following: [cyd] });
    const ada = await machine.create('Person', { name: 'ada', following: [bob], followers: [cyd] });
    const first = await machine.create('Post', { text: 'Hi', author: ada });
    await machine.create('Post', { text: 'Hello', author: cyd, replyOf: first, boostedBy: [bob] });
    const edges = [
      { path: 'following.boosts', from: { name: 'bob' }, node: { text: 'Hello' } },
      { path: 'posts', from: { name: 'ada' }, node: { text: 'Hi' } },
    ];
    expect(await machine.data(page.take('home(first: 20)'))).toMatchObject({
      person: { home: { isCut: false, edges } },
    });
    expect(await machine.data(page.take('query ($seen'), { seen: null })).toEqual({
      person: { notices: { countBefore: 2 }, suggestions: { edges: [{ pathCount: 1, node: { name: 'cyd' } }] } },
    });
    const roots = await machine.data(`{ posts { nodes { thread(where: { replyOf: null }) { nodes { text } } } } }`);
    expect(roots).toEqual({ posts: { nodes: [0, 1].map(() => ({ thread: { nodes: [{ text: 'Hi' }] } })) } });
  });
});
