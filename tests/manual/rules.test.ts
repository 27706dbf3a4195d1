// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';

describePage('docs/reference/rules.md', (page) => {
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

  test('refuses a schema in which admins can take a club from its owner', async () => {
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
    expect(await machine.run('instaface check --no-social 2>&1 || true')).toContain(page.take('may change Club.owner'));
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
    machine.write(
      'instaface.graphql',
      `type Person @entity(key: "handle") @access(read: ["everybody"], write: ["self"]) {
        handle: String!
        account: String! @unique @subject @access(read: ["self"])
      }`,
    );
    await machine.up();
    for (const handle of ['ada', 'bob']) await machine.create('Person', { handle, account: `${handle}.mail` });
    const query = '{ persons { nodes { account } } person(account: "ada.mail") { handle } }';
    expect(await machine.data(query, {}, { token: 'as:bob.mail' })).toEqual({
      persons: { nodes: [{ account: 'bob.mail' }, { account: null }] },
      person: null,
    });
  });
});
