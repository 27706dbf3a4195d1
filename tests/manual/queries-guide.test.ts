// Goal: the operations of the guide do what it says. Method: people send them to an embedded graph with the marketplace of docs/types.md.
import { randomUUID } from 'node:crypto';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { codeOf, countOnlyProcessorTime } from '#tests/functions/app-with-functions.ts';
import { marketplaceOf, startApp } from './embedded-app.ts';
import { newMachine } from './machine.ts';
import { describePage, Page } from './page.ts';

const schema = marketplaceOf(new Page('docs/types.md'));
const titles = (...all: readonly string[]) => ({ nodes: all.map((title) => ({ title })) });

/** Ada sells a bike and a battery, and has sold a bell. Bob sells a tent. */
async function startMarket(functions?: string) {
  const app = await startApp(schema, functions);
  const [ada, bob] = [await app.person('ada'), await app.person('bob')];
  await app.operator.create('Category', { slug: 'books', name: 'Books' });
  const category = await app.operator.create('Category', { slug: 'bikes', name: 'Bikes' });
  const sell = (title: string, cents: number, more = {}) =>
    ada.create('Listing', { title, cents, seller: ada.id, category, ...more });
  const bike = await sell('Racing bike', 900);
  const battery = await sell('Battery', 300, { description: 'For a bike' });
  await sell('Bike bell', 100, { isSold: true });
  await bob.create('Listing', { title: 'Tent', cents: 200, seller: bob.id });
  const sellMany = async (length: number) => {
    const createListing = { title: 'Spoke', cents: 1_000, seller: ada.id };
    for (let left = length; left > 0; left -= 400)
      await app.operator.batch(...Array.from({ length: Math.min(left, 400) }, () => ({ createListing })));
  };
  return { ...app, ada, bob, bike, battery, sell, sellMany };
}

describePage('docs/queries.md', (page) => {
  test('gets, filters, counts and groups', async () => {
    const { graph, ada, bob, bike } = await startMarket();
    await bob.create('Review', { author: bob.id, seller: ada.id, stars: 4 });
    await bob.create('Offer', { buyer: bob.id, listing: bike, cents: 1 });
    await bob.updateSelf({ favourites: { connect: [bike] } });
    expect(await bob.query(page.take('query One'), { id: bike })).toEqual({
      listing: { title: 'Racing bike', seller: { handle: 'ada' } },
      category: { name: 'Bikes' },
    });
    expect(await bob.query(page.take('query Cheap'), { maxCents: 300 })).toEqual({ listings: titles('Battery') });
    expect(await bob.query(page.take('query Cheap'))).toEqual({ listings: titles('Battery', 'Racing bike') });

    const mine = (me: object | null, totalCount: number) => ({
      me,
      offers: { totalCount },
      listings: { nodes: [0, 0, 0, totalCount].map((count) => ({ myFavourite: { totalCount: count } })) },
    });
    expect(await bob.query(page.take('query Mine'))).toMatchObject(mine({ handle: 'bob' }, 1));
    expect(await ada.query(page.take('query Mine'))).toMatchObject(mine({ handle: 'ada' }, 0));
    expect(await graph.as(null).query(page.take('query Mine'))).toMatchObject(mine(null, 0));

    const categories = [
      { name: 'Bikes', listings: { totalCount: 2 } },
      { name: 'Books', listings: { totalCount: 0 } },
    ];
    expect(await bob.query(page.take('query Categories'))).toEqual({ categories: { nodes: categories } });
    const groups = [
      { keys: { category: { name: 'Bikes' } }, count: 2, sum: { cents: 1_200 } },
      { keys: { category: null }, count: 1, sum: { cents: 200 } },
    ];
    expect(await bob.query(page.take('query Prices'))).toEqual({ listingsAggregate: { max: { cents: 900 }, groups } });
  });

  test('goes on from a cursor while the list changes', async () => {
    const { bob, sell, sellMany } = await startMarket();
    await sellMany(17);
    type Listings = { listings: { pageInfo: { endCursor: string } } };
    const { listings } = await bob.query<Listings>(page.take('query Page'));
    expect(listings).toMatchObject({ totalCount: 21, pageInfo: { hasNextPage: true } });
    await sell('Valve', 1);
    expect(await bob.query(page.take('query Page'), { after: listings.pageInfo.endCursor })).toMatchObject({
      listings: { ...titles('Spoke'), pageInfo: { hasNextPage: false } },
    });
  });

  test('finds prefixes and typing errors, but no other forms of a word', async () => {
    const { bob } = await startMarket();
    const finds = async (text: string, found: readonly string[], values = {}) =>
      expect(await bob.query(page.take('query Search', values), { text })).toEqual({
        searchListings: titles(...found),
      });
    await finds('bike', ['Racing bike', 'Battery']);
    for (const text of ['batt', 'bättery', 'batery', 'bike battery']) await finds(text, ['Battery']);
    await finds('batteries', []);
    const byPrice = { 'orderBy: RELEVANCE': 'sortBy: { cents: ASC }' };
    await finds('bike', ['Battery', 'Racing bike'], byPrice);
    await finds('batery', [], byPrice);
  });

  test('finds singular and plural once their endings are cut', async () => {
    const { bob, sell } = await startMarket();
    const withoutPlurals = runInNewContext(`${page.take('const withoutPlurals')} withoutPlurals`);
    const search = page.take('query Search', { 'orderBy: RELEVANCE': 'sortBy: { cents: ASC }' });
    for (const [nth, title] of ['Batteries', 'Box', 'Dresses', 'Keyboard'].entries()) await sell(title, 1_000 + nth);
    const found = {
      batteries: ['Battery', 'Batteries'],
      battery: ['Battery', 'Batteries'],
      'Racing BIKES': ['Racing bike'],
      boxes: ['Box'],
      dress: ['Dresses'],
      key: ['Keyboard'],
    };
    for (const [text, all] of Object.entries(found))
      expect(await bob.query(search, { text: withoutPlurals(text) }), text).toEqual({ searchListings: titles(...all) });
  });

  test('creates, updates and deletes, as the seller only', async () => {
    const { ada, bob } = await startMarket();
    const [create = '', update = '', remove = ''] = page.take('mutation Create').split('\n\n');
    expect(await codeOf(bob.mutate(create, { me: ada.id }))).toBe('FORBIDDEN');
    const { id } = (await ada.mutate<{ createListing: { listing: { id: string } } }>(create, { me: ada.id }))
      .createListing.listing;
    const read = () => bob.query(`{ listing(id: "${id}") { title description } }`);
    expect(await ada.mutate(update, { id })).toEqual({ updateListing: { listing: { cents: 7_500 } } });
    expect(await read()).toEqual({ listing: { title: 'City bike', description: null } });
    await ada.mutate(remove, { id });
    expect(await read()).toEqual({ listing: null });
  });

  test('connects, upserts, and commits a batch as a whole', async () => {
    const { ada, bob, bike, battery } = await startMarket();
    for (const [add, remove] of [
      [bike, battery],
      [battery, bike],
      [battery, bike],
    ])
      expect(await bob.mutate(page.take('mutation Favourites'), { me: bob.id, add, remove })).toEqual({
        updatePerson: { person: { favourites: { totalCount: 1 } } },
      });
    for (const cents of [700, 800]) await bob.mutate(page.take('mutation Bid'), { me: bob.id, listing: bike, cents });
    expect(await ada.query('{ offers { nodes { cents } } }')).toEqual({ offers: { nodes: [{ cents: 800 }] } });

    const refused = page.take('mutation ListAndPin', { 'id: $me': `id: "${bob.id}"` });
    expect(await codeOf(ada.mutate(refused, { me: ada.id }))).toBe('FORBIDDEN');
    await ada.mutate(page.take('mutation ListAndPin'), { me: ada.id });
    expect(await ada.query('{ me { listings { totalCount } pinned { nodes { ... on Listing { title } } } } }')).toEqual(
      {
        me: { listings: { totalCount: 4 }, pinned: titles('Tent') },
      },
    );
  });

  test('updates and deletes up to 1,000 entities', async () => {
    const { ada, bike, sellMany } = await startMarket();
    await sellMany(999);
    await expect(ada.mutate(page.take('mutation SellOut'))).rejects.toThrow(/1,?000/);
    await ada.delete('Listing', bike);
    expect(await ada.mutate(page.take('mutation SellOut'))).toEqual({ updateListings: { count: 1_000 } });
    const remove = 'mutation { deleteListings(input: { where: { cents: { gte: 300 } } }) { count } }';
    expect(await ada.mutate(remove)).toEqual({ deleteListings: { count: 1_000 } });
  });

  test('changes nothing if the triggers together are too slow', async () => {
    countOnlyProcessorTime();
    const { ada, sellMany } = await startMarket(`export const triggers = { Listing: { update: ['isSold'] } };
      export function Listing() { for (const end = performance.now() + 1; performance.now() < end; ); }`);
    await sellMany(900);
    await expect(ada.mutate(page.take('mutation SellOut'))).rejects.toMatchObject({ reason: 'TIMEOUT' });
    expect(await ada.query('{ listings(where: { isSold: { eq: true } }) { totalCount } }')).toEqual({
      listings: { totalCount: 1 },
    });
    const others = page.take('mutation SellOut', { 'set: { isSold: true }': 'set: { cents: 5 }' });
    expect(await ada.mutate(others)).toEqual({ updateListings: { count: 902 } });
  });

  test('a retry takes effect once, and an edit of an old version is refused', async () => {
    const { ada, bike: id } = await startMarket();
    const { version } = (await ada.query<{ listing: { version: string } }>(`{ listing(id: "${id}") { version } }`))
      .listing;
    const edit = (key: string) => ada.mutate(page.take('mutation Edit'), { id, title: 'Road bike', version, key });
    const key = randomUUID();
    expect(await edit(key)).toEqual(await edit(key));
    expect(await codeOf(edit(randomUUID()))).toBe('CONFLICT');
  });

  test('sends new answers, and the changes that the client may see', async () => {
    const { graph, bob, person, bike: listing, sell } = await startMarket();
    const [live, changes] = [
      await graph.subscribe(page.take('query Newest'), {}, { subject: 'bob' }),
      await graph.subscribe(page.take('subscription Changes'), {}, { subject: 'bob' }),
    ];
    const before = ['Tent', 'Bike bell', 'Battery', 'Racing bike'];
    expect((await live.next()).value?.data).toEqual({ listings: titles(...before) });
    await sell('Valve', 1);
    expect((await live.next()).value?.data).toEqual({ listings: titles('Valve', ...before) });
    const cleo = await person('cleo');
    await cleo.create('Offer', { listing, buyer: cleo.id, cents: 1 });
    const entityId = await bob.create('Offer', { listing, buyer: bob.id, cents: 2 });
    expect((await changes.next()).value?.data).toEqual({ entitiesChanged: { kind: 'ADDED', entityId } });
    await Promise.all([live.return?.(), changes.return?.()]);
  });

  test('shows plans to an operator, and logs a slow operation', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', schema);
    // Hashing a password takes longer than that.
    machine.env['INSTAFACE_SLOW_OPERATION_MS'] = '1';
    await machine.up('instaface up --nodes 1 --no-watch');
    const password = 'password: "a long enough phrase"';
    await machine.data(`mutation { signUp(input: { handle: "ada" }, ${password}) { token } }`);
    expect(await machine.run(page.take('--operator'))).toContain('signUp');
    const { signIn } = await machine.data<{ signIn: { token: string } }>(
      `mutation { signIn(name: "ada", ${password}) { token } }`,
    );
    const body = JSON.stringify({ query: '{ listings { totalCount } }', extensions: { instaface: { plans: true } } });
    const headers = `-H 'content-type: application/json' -H 'authorization: Bearer ${signIn.token}'`;
    const answer = await machine.run(`curl -s ${headers} -d '${body}' http://127.0.0.1:4000/graphql`);
    expect(JSON.parse(answer)).toMatchObject({ extensions: { instaface: { plans: [{}] } } });
  });
});
