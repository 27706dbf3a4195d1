// Goal: the guide's friendships behave as it says. Method: all its examples are one app, in a graph of this process.
import { expect, test } from 'vitest';
import { codeOf, setFunctionTimeLimit } from '#tests/functions/app-with-functions.ts';
import { startApp } from './embedded-app.ts';
import { describePage } from './page.ts';

describePage('docs/friends.md', (page) => {
  const parts = [
    '@accounts',
    'enum Friendship',
    '@through(paths: ["friends.friends"]',
    'type Event',
    'type Post\n',
    'blockedBy:',
  ];
  const schema = parts.map((part) => page.take(part)).join('\n');
  const functions = page.take('const befriend') + page.take('const block');
  const [unfriend, profile] = [page.take('disconnect: [$other]'), page.take('isMyFriend:')];
  const [suggestions, events] = [page.take('pathCount: DESC'), page.take('friends: rsvps')];

  /** Bob and Cy are friends of Ada and of Dan. Eve is only Bob's. */
  async function network() {
    setFunctionTimeLimit();
    const { person } = await startApp(schema, functions);
    const arrive = async (handle: string) => {
      const one = await person(handle);
      const call = (name: string) => (other: { readonly id: string }) =>
        one.mutate(`mutation ($id: ID!) { result: ${name}(person: $id) }`, { id: other.id });
      return { ...one, befriend: call('befriend'), block: call('block') };
    };
    const [ada, bob, cy, dan, eve] = await Promise.all([
      arrive('ada'),
      arrive('bob'),
      arrive('cy'),
      arrive('dan'),
      arrive('eve'),
    ]);
    for (const [one, other] of [
      [ada, bob],
      [ada, cy],
      [dan, bob],
      [dan, cy],
      [eve, bob],
    ] as const)
      await Promise.all([one.befriend(other), other.befriend(one)]);
    return { ada, bob, cy, dan, eve };
  }
  const handlesIn = (answer: unknown) => JSON.stringify(answer).match(/(?<="handle":")\w+/g) ?? [];
  const requests = '{ person(handle: "eve") { requests { nodes { handle } } } }';

  test('people become friends only if both agree, and either can end that', async () => {
    const { ada, bob, dan, eve } = await network();
    expect(await codeOf(ada.updateSelf({ friends: { connect: [eve.id] } }))).toBe('FORBIDDEN');
    expect(await codeOf(ada.updateSelf({ requests: { connect: [eve.id] } }))).toBe('FORBIDDEN');
    expect(await codeOf(ada.befriend(ada))).toBe('REFUSED');
    for (const asking of [ada, ada, dan]) expect(await asking.befriend(eve)).toEqual({ result: 'REQUESTED' });
    const seen = () => Promise.all([eve, ada, bob].map(async (each) => handlesIn(await each.query(requests))));
    expect(await seen()).toEqual([['dan', 'ada'], ['ada'], []]);
    await dan.updateSelf({ requested: { disconnect: [eve.id] } });
    await eve.updateSelf({ requests: { disconnect: [ada.id] } });
    expect(await seen()).toEqual([[], [], []]);

    await ada.befriend(eve);
    expect(await eve.befriend(ada)).toEqual({ result: 'FRIENDS' });
    const isFriend = (totalCount: number) => ({ person: { isMyFriend: { totalCount } } });
    expect(await ada.query(profile, { handle: 'eve' })).toMatchObject(isFriend(1));
    await ada.mutate(unfriend, { me: ada.id, other: eve.id });
    expect(await eve.query(profile, { handle: 'ada' })).toMatchObject(isFriend(0));
  });

  test('mutual friends are counted, and rank the suggestions', async () => {
    const { ada, eve } = await network();
    const ofDan = await ada.query(profile, { handle: 'dan' });
    expect(ofDan).toMatchObject({ person: { mutual: { totalCount: 2 } } });
    expect(handlesIn(ofDan)).toEqual(['cy', 'bob']);
    const edges = [
      { pathCount: 2, node: { handle: 'dan' } },
      { pathCount: 1, node: { handle: 'eve' } },
    ];
    expect(await ada.query(suggestions)).toEqual({ me: { suggestions: { edges } } });
    await ada.befriend(eve);
    expect(handlesIn(await ada.query(suggestions))).toEqual(['dan']);
  });

  test('an event counts all who go, and names my friends among them', async () => {
    const { ada, bob, cy, dan } = await network();
    const event = await dan.create('Event', { title: 'Picnic', host: dan.id });
    const upsert = 'mutation ($input: CreateRsvpInput!) { upsertRsvp(input: $input) { __typename } }';
    for (const each of [bob, cy, dan]) await each.mutate(upsert, { input: { event, person: each.id, isGoing: true } });
    await cy.mutate(upsert, { input: { event, person: cy.id, isGoing: false } });
    const friends = { totalCount: 1, nodes: [{ person: { handle: 'bob' } }] };
    expect(await ada.query(events)).toEqual({ events: { nodes: [{ going: 2, friends }] } });
    await bob.block(ada);
    expect(await ada.query(events)).toEqual({
      events: { nodes: [{ going: 2, friends: { totalCount: 0, nodes: [] } }] },
    });

    await dan.block(cy);
    const answers = '{ events { totalCount } rsvps { nodes { event { host { handle } } } } }';
    expect(await cy.query(answers)).toEqual({ events: { totalCount: 0 }, rsvps: { nodes: [] } });
    expect(await codeOf(cy.mutate(upsert, { input: { event, person: cy.id, isGoing: true } }))).toBe('NOT_FOUND');
  });

  test('only friends read a private profile', async () => {
    const { ada, bob, eve } = await network();
    await ada.updateSelf({ about: 'Counts' });
    await ada.create('Post', { text: 'Hello', author: ada.id });
    const query = '{ person(handle: "ada") { about posts { totalCount } friends { totalCount } } }';
    const open = { about: 'Counts', posts: { totalCount: 1 }, friends: { totalCount: 2 } };
    expect(await eve.query(query)).toEqual({ person: open });
    await ada.updateSelf({ isPrivate: true });
    expect(await eve.query(query)).toEqual({ person: { ...open, about: null, posts: { totalCount: 0 } } });
    for (const each of [ada, bob]) expect(await each.query(query)).toEqual({ person: open });
    expect(await bob.query('{ me { feed { nodes { text } } } }')).toEqual({
      me: { feed: { nodes: [{ text: 'Hello' }] } },
    });
  });

  test('a block ends the friendship, and hides the person and the posts of both until it is lifted', async () => {
    const { ada, bob, dan } = await network();
    for (const each of [ada, bob]) await each.create('Post', { text: 'Hello', author: each.id });
    await ada.block(bob);
    const query = '{ people { totalCount } posts { totalCount } }';
    expect(await bob.query(query)).toEqual({ people: { totalCount: 4 }, posts: { totalCount: 1 } });
    expect(await ada.query(query)).toEqual({ people: { totalCount: 5 }, posts: { totalCount: 1 } });
    expect([await codeOf(bob.befriend(ada)), await codeOf(ada.befriend(bob))]).toEqual(['NOT_FOUND', 'REFUSED']);
    expect(await codeOf(bob.block(ada))).toBe('NOT_FOUND');
    await ada.block(dan);
    expect(handlesIn(await ada.query(suggestions))).toEqual([]);
    expect(handlesIn(await ada.query('{ me { blocked { nodes { handle } } } }'))).toEqual(['dan', 'bob']);
    await ada.updateSelf({ blocked: { disconnect: [bob.id] } });
    expect(await bob.query(profile, { handle: 'ada' })).toMatchObject({ person: { isMyFriend: { totalCount: 0 } } });
  });
});
