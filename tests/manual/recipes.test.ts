// Goal: each recipe has the effect that it promises. Method: one node for each, with the common schema and the blocks of that recipe only.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSchema } from 'graphql';
import { expect, test } from 'vitest';
import { openPage } from '#tests/e2e/chromium.ts';
import { browserOn } from './copied-app.ts';
import { root } from './examples.ts';
import { newMachine, type Machine, type Variables } from './machine.ts';
import { describePage, type Page } from './page.ts';

async function signUp(machine: Machine, handle: string) {
  const { session } = await machine.data<{ session: { token: string; person: { id: string } } }>(
    `mutation { session: signUp(input: { handle: "${handle}" }, password: "a long enough phrase") { token person { id } } }`,
  );
  const { id } = session.person;
  const send = <Data>(query: string, variables: Variables = {}) => machine.data<Data>(query, variables, session);
  const create = (type: string, input: Variables) => machine.create(type, { author: id, ...input }, session);
  return {
    id,
    send,
    create,
    post: (text: string) => create('Post', { text }),
    update: (input: Variables) =>
      send('mutation ($input: UpdatePersonInput!) { updatePerson(input: $input) { person { id } } }', {
        input: { id, ...input },
      }),
    async texts(list: string) {
      const { me } = await send<{ me: { list: { nodes: { text: string }[] } } }>(
        `{ me { list: ${list} { nodes { text } } } }`,
      );
      return me.list.nodes.map(({ text }) => text);
    },
  };
}

/** Starts a node with the blocks that contain these texts. Ada follows Bob. */
async function startRecipe(page: Page, types?: string, functions?: string) {
  const machine = await newMachine();
  machine.write('instaface.graphql', page.take('type Person @entity') + (types === undefined ? '' : page.take(types)));
  if (functions !== undefined)
    machine.write('instaface.functions.mts', page.take('import type { Functions') + page.take(functions));
  expect(JSON.parse(await machine.run('instaface check --json')).warnings).toEqual([]);
  await machine.up('instaface up --nodes 1 --no-watch');
  const [ada, bob] = [await signUp(machine, 'ada'), await signUp(machine, 'bob')];
  await ada.update({ following: { connect: [bob.id] } });
  return { machine, ada, bob };
}

describePage('docs/recipes.md', (page) => {
  test('an operator appoints a moderator', async () => {
    const machine = await newMachine();
    const [withoutPost] = page.take('type Person @entity').split('type Post');
    machine.write('instaface.graphql', withoutPost + page.take('isModerator: Boolean!'));
    machine.write('instaface.functions.mts', page.take('import type { Functions') + page.take('const setHidden'));
    await machine.up('instaface up --nodes 1 --accounts --no-social --no-watch');
    const ada = await signUp(machine, 'ada');
    const hide = `mutation { setHidden(post: "${await ada.post('Spam')}", isHidden: true) { id } }`;
    await expect(ada.send(hide)).rejects.toThrow('FORBIDDEN');
    await expect(ada.update({ isModerator: true })).rejects.toThrow('FORBIDDEN');
    await machine.run(page.take('moderators.json'));
    await ada.send(hide);
  });

  test('handles are stored in lower case, and are unique in any case', async () => {
    const { machine } = await startRecipe(page, undefined, 'toLowerCase()');
    const cleo = await signUp(machine, 'Cleo');
    expect(await cleo.send('{ me { handle } }')).toEqual({ me: { handle: 'cleo' } });
    await expect(signUp(machine, 'CLEO')).rejects.toThrow('CONFLICT');
    await machine.data('mutation { signIn(name: "cleo", password: "a long enough phrase") { token } }');
  });

  // `tests/integration/groups.test.ts` tries each right of this recipe.
  test('a person founds a group, in which only members post', async () => {
    const { ada, bob } = await startRecipe(page, 'type Membership');
    type Found = { batch: { ids: string[] } };
    const [group] = (await ada.send<Found>(page.take('mutation Found'), { me: ada.id, name: 'Chess' })).batch.ids;
    await ada.create('GroupPost', { group, text: 'Welcome' });
    await expect(bob.create('GroupPost', { group, text: 'Hello' })).rejects.toThrow('FORBIDDEN');
  });

  test('admins manage the teams below, and members read the pages above', async () => {
    const { machine, ada, bob } = await startRecipe(page, 'type TeamPage', 'export const Team');
    const found = (input: Variables, who = ada) => who.create('Team', { author: undefined, name: 'Team', ...input });
    const update = (input: Variables, who = ada) =>
      who.send('mutation ($input: UpdateTeamInput!) { updateTeam(input: $input) { __typename } }', { input });
    const teams = [await found({ admins: [ada.id] })];
    while (teams.length < 9) teams.push(await found({ parent: teams.at(-1) }));
    await expect(found({ parent: teams[8] })).rejects.toThrow('CHAIN_TOO_LONG');
    await expect(update({ id: teams[1], parent: teams[3] })).rejects.toThrow('CYCLE');
    await ada.create('TeamPage', { author: undefined, team: teams[0], text: 'Welcome' });
    const pagesOf = (who: typeof ada) => who.send('{ teamPages { totalCount } }');
    await update({ id: teams[8], members: { connect: [bob.id] }, admins: { connect: [bob.id] } });
    expect(await pagesOf(bob)).toEqual({ teamPages: { totalCount: 1 } });
    await expect(update({ id: teams[7], name: 'Mine' }, bob)).rejects.toThrow('FORBIDDEN');
    await expect(update({ id: teams[8], parent: null }, bob)).rejects.toThrow('FORBIDDEN');
    await update({ id: teams[8], name: 'Mine', parent: teams[7] }, bob);
    await expect(update({ id: teams[7], parent: null })).rejects.toThrow('needs an admin');
    await expect(update({ id: teams[0], admins: { disconnect: [ada.id] } })).rejects.toThrow('needs an admin');
    const cleo = await signUp(machine, 'cleo');
    await expect(found({ parent: teams[0], admins: [cleo.id] }, cleo)).rejects.toThrow('FORBIDDEN');
    expect(await pagesOf(cleo)).toEqual({ teamPages: { totalCount: 0 } });
    await update({ id: teams[8], parent: null });
    expect(await pagesOf(bob)).toEqual({ teamPages: { totalCount: 0 } });
  });

  test('a person reacts once with each emoji, and the author of the post may delete that', async () => {
    const { machine, ada, bob } = await startRecipe(page, 'type Reaction');
    const [post, stranger] = [await bob.post('Hello'), await signUp(machine, 'cleo')];
    const react = (emoji: string, who = ada) =>
      who.create('Reaction', { author: undefined, person: ada.id, post, emoji });
    const remove = `mutation { deleteReaction(input: { id: "${await react('👍')}" }) { __typename } }`;
    await react('🎉');
    await expect(react('👍')).rejects.toThrow('CONFLICT');
    await expect(react('👎', bob)).rejects.toThrow('FORBIDDEN');
    await expect(stranger.send(remove)).rejects.toThrow('FORBIDDEN');
    await bob.send(remove);
    expect(await stranger.send('{ reactions { nodes { emoji } } }')).toEqual({
      reactions: { nodes: [{ emoji: '🎉' }] },
    });
  });

  test('a post that arrives before the others are marked stays unread', async () => {
    const { ada, bob } = await startRecipe(page, 'readUpTo: String @access');
    type Unread = { me: { readUpTo: string | null; feed: { unread: number; pageInfo: Variables } } };
    const ask = async (readUpTo: string | null) => (await ada.send<Unread>(page.take('query Unread'), { readUpTo })).me;
    for (const text of ['one', 'two']) await bob.post(text);
    const { feed } = await ask(null);
    expect(feed.unread).toBe(2);
    await bob.post('three');
    await ada.send(page.take('mutation MarkRead'), { me: ada.id, ...feed.pageInfo });
    const { readUpTo } = await ask(null);
    expect((await ask(readUpTo)).feed.unread).toBe(1);
  });

  test('leaves the recipes for moderation, live queries and limits to a test in one process', () => {
    for (const chapter of [
      'Moderation: reports, hiding and an audit log',
      'Chat inbox with unread counts',
      'Nearby places by geo distance',
      'Search by a related name',
      'Totals by month',
      'Rate limit for an action',
    ]) {
      expect(readFileSync(join(root, 'tests/manual/function-recipes.ci.test.ts'), 'utf8')).toContain(chapter);
      for (const language of ['graphql', 'ts']) page.takeAll(chapter, language);
    }
  });

  test('a leaderboard ranks the runs of this week that a person may read, also those in chapters', async () => {
    const { machine, ada, bob } = await startRecipe(page, 'type Run');
    const cleo = await signUp(machine, 'cleo');
    const clubs = [
      { name: 'Harriers', members: ['ada'] },
      { name: 'North', parent: 'Harriers' },
      { name: 'Juniors', parent: 'North', members: ['ada', 'bob'] },
    ];
    machine.write('clubs.json', JSON.stringify({ Club: clubs }));
    await machine.run('instaface seed clubs.json');
    for (const [who, metres, day, isPrivate] of [
      [ada, 5_000, '05', false],
      [ada, 4_000, '06', true],
      [ada, 20_000, '01', false],
      [bob, 8_000, '05', false],
      [cleo, 42_000, '05', false],
    ] as const)
      await who.create('Run', {
        author: undefined,
        runner: who.id,
        metres,
        isPrivate,
        startedAt: `2026-01-${day}T12:00:00Z`,
      });
    const read = (who: typeof ada) =>
      who.send(page.take('query Leaderboard'), { club: 'Harriers', monday: '2026-01-05T00:00:00Z' });
    const ranking = (metresOf: Readonly<Record<string, number>>) => {
      const groups = Object.entries(metresOf).map(([handle, metres]) => ({
        keys: { runner: { handle } },
        sum: { metres },
      }));
      return { club: { runsAggregate: { groups } } };
    };
    expect(await read(bob)).toEqual(ranking({ bob: 8_000, ada: 5_000 }));
    expect(await read(ada)).toEqual(ranking({ ada: 9_000, bob: 8_000 }));
  });

  test('only its author publishes a draft, once, at the top of the feed', async () => {
    const { ada, bob } = await startRecipe(page, 'type Draft', 'const publish');
    const publish = `mutation { publish(draft: "${await bob.create('Draft', { text: 'begun first' })}") { id } }`;
    await bob.post('begun later');
    expect(await ada.send('{ drafts { totalCount } }')).toEqual({ drafts: { totalCount: 0 } });
    await expect(ada.send(publish)).rejects.toThrow('NOT_FOUND');
    await bob.send(publish);
    await expect(bob.send(publish)).rejects.toThrow('NOT_FOUND');
    expect(await ada.texts('feed')).toEqual(['begun first', 'begun later']);
  });

  test('a cookie keeps and renews the session of one person, until it ends', async () => {
    const { machine, ada } = await startRecipe(page);
    machine.write('session.mts', page.take('function graphOf'));
    machine.write('server.mts', page.take('createServer'));
    const url = 'http://localhost:3000';
    await machine.start(page.take('node server.mts')).prints(url);
    const { page: tab } = await openPage(await browserOn(machine));
    const signIn = async () => {
      await tab.locator('[name=handle]').fill('ada');
      await tab.locator('[name=password]').fill('a long enough phrase');
      await tab.getByText('Sign in').click();
      await tab.getByText('Hello, ada').waitFor();
    };
    await tab.goto(url);
    await signIn();
    await tab.getByText('Sign out').click();
    await signIn();
    const [cookie] = await tab.context().cookies();
    expect(cookie).toMatchObject({ httpOnly: true, secure: true, sameSite: 'Lax' });

    const curl = (options: string) => machine.run(`curl -si ${url} ${options}`);
    const session = JSON.parse(Buffer.from(cookie?.value ?? '', 'base64url').toString());
    const expired = Buffer.from(JSON.stringify({ ...session, expiresAt: new Date(0) })).toString('base64url');
    expect(await curl(`-b __Host-session=${expired}`)).toMatch(/set-cookie: __Host-session=\w[^]*Hello, ada/);
    for (const options of ['', '-b __Host-session=damaged']) expect(await curl(options)).toContain('Sign in');
    expect(await curl(`-H 'origin: ${url}' -d 'handle=ada&password=wrong'`)).toContain('400 Bad Request');
    expect(await curl("-H 'origin: https://other.example' -d ''")).toContain('403 Forbidden');

    await ada.send('mutation { signOutEverywhere }');
    await tab.reload();
    await tab.getByText('Sign in').waitFor();
    expect(await tab.context().cookies()).toEqual([]);
  });

  test('the schema for editors describes the directives, and `check` finds a wrong path', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Person @entity'));
    await machine.run(page.take('graphql.config.json'));
    const schema = buildSchema(machine.read(JSON.parse(machine.read('graphql.config.json')).schema));
    const described = schema.getDirectives().filter(({ description }) => description);
    expect(described.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['entity', 'subject', 'access', 'association', 'through']),
    );
    expect(schema.getQueryType()?.getFields()).toHaveProperty('people');
    machine.write('instaface.graphql', page.take('type Person @entity', { 'following.posts': 'following.pots' }));
    await expect(machine.run('instaface check')).rejects.toThrow(/instaface\.graphql:7\b.*pots/);
  });
});
