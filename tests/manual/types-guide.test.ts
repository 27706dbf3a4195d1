// Goal: the types of the guides do what these say. Method: an embedded graph with all their blocks, and a node from the package for the commands.
import { expect, test } from 'vitest';
import { codeOf } from '#tests/functions/app-with-functions.ts';
import { marketplaceOf, startApp } from './embedded-app.ts';
import { newMachine } from './machine.ts';
import { describePage, Page } from './page.ts';

const titles = (...all: readonly string[]) => ({ nodes: all.map((title) => ({ title })) });

describePage('docs/types.md', (page) => {
  async function startMarket() {
    const app = await startApp(marketplaceOf(page));
    const [ada, bob] = [await app.person('ada'), await app.person('bob')];
    const sell = (title: string, more = {}, who = ada) =>
      who.create('Listing', { title, cents: 100, seller: who.id, ...more });
    const category = await app.operator.create('Category', { slug: 'bikes', name: 'Bikes' });
    return { ...app, ada, bob, sell, category, listing: await sell('Bike', { category }) };
  }

  test('sets defaults, and refuses wrong values and duplicates', async () => {
    const { ada, bob, operator, sell, listing } = await startMarket();
    expect(await bob.query('{ listings { nodes { condition stock version createdAt updatedAt } } }')).toMatchObject({
      listings: { nodes: [{ condition: 'USED', stock: 1 }] },
    });
    const description = 'x'.repeat(8_192);
    await sell('Tent', { description });
    for (const wrong of [{ stock: -1 }, { tags: ['x'] }, { tags: Array(6).fill('xx') }])
      expect(await codeOf(sell('Tent', wrong))).toBe('BAD_INPUT');
    await expect(sell('Tent', { description: `${description}x` })).rejects.toThrow(/8,?192/);
    await expect(ada.query('{ listings(orderBy: { stock: ASC }) { totalCount } }')).rejects.toThrow('stock');

    const offer = () => bob.create('Offer', { listing, buyer: bob.id, cents: 90 });
    const category = (slug: string, name: string) => operator.create('Category', { slug, name });
    await offer();
    await category('Bikes', 'bikes');
    for (const repeat of [offer, () => category('bikes', 'Other'), () => category('other', 'Bikes')])
      expect(await codeOf(repeat())).toBe('CONFLICT');
  });

  test('reads relations from both ends, with properties and of several types', async () => {
    const { ada, bob, sell, category, listing } = await startMarket();
    await bob.updateSelf({ favourites: { connect: [listing] }, following: { connect: [ada.id] } });
    await bob.updateSelf({
      pinned: { connect: [category] },
      wishlist: { connect: [{ id: await sell('Tent', {}, bob), priority: 2 }] },
    });
    await bob.updateSelf({ pinned: { connect: [listing] } });
    const selections = `{
      category(slug: "bikes") { listings { nodes { title fans { nodes { handle } } } } }
      me { listings { nodes { title } } feed { nodes { title } } ${page.take('pinned { nodes')} }
    }`;
    expect(await bob.query(selections)).toEqual({
      category: { listings: { nodes: [{ title: 'Bike', fans: { nodes: [{ handle: 'bob' }] } }] } },
      me: {
        listings: titles('Tent'),
        feed: titles('Tent', 'Bike'),
        pinned: { nodes: [{ title: 'Bike' }, { name: 'Bikes' }] },
      },
    });
    const edges = ['Bike', 'Tent'].map((title, nth) => ({ properties: { priority: nth + 1 }, node: { title } }));
    expect(await bob.mutate(page.take('mutation AddWish'), { me: bob.id, listing })).toEqual({
      updatePerson: { person: { wishlist: { edges } } },
    });
  });

  test('a question outlasts its author, but not its listing', async () => {
    const { ada, bob, operator, listing } = await startMarket();
    const questions = () => ada.query('{ questions { nodes { author { handle } } } }');
    await bob.create('Question', { text: 'How old?', listing, author: bob.id });
    await operator.delete('Person', bob.id);
    expect(await questions()).toEqual({ questions: { nodes: [{ author: null }] } });
    await ada.delete('Listing', listing);
    expect(await questions()).toEqual({ questions: { nodes: [] } });
  });

  test('others review a seller once, and people are sorted by the average', async () => {
    const { ada, bob, person } = await startMarket();
    const review = (who: typeof ada, seller: string, stars: number) =>
      who.create('Review', { author: who.id, seller, stars });
    await review(bob, ada.id, 5);
    await review(await person('cleo'), ada.id, 4);
    const id = await review(ada, bob.id, 3);
    expect(await codeOf(review(bob, ada.id, 1))).toBe('CONFLICT');
    expect(await codeOf(review(ada, ada.id, 5))).toBe('FORBIDDEN');
    expect(await codeOf(ada.update('Review', { id, seller: ada.id }))).toBe('FORBIDDEN');
    const nodes = [
      { handle: 'ada', rating: 4.5, reviewCount: 2 },
      { handle: 'bob', rating: 3, reviewCount: 1 },
      { handle: 'cleo', rating: null, reviewCount: 0 },
    ];
    expect(await ada.query(`{ ${page.take('people(orderBy')} }`)).toEqual({ people: { nodes } });
  });

  test('adds, renames and removes a property while the node runs', async () => {
    const machine = await newMachine();
    const schema = marketplaceOf(page);
    machine.write('instaface.graphql', schema);
    expect(JSON.parse(await machine.run('instaface check --json')).warnings).toEqual([]);
    const up = await machine.up('instaface up --nodes 1');
    const { signUp } = await machine.data<{ signUp: { token: string; person: { id: string } } }>(
      'mutation { signUp(input: { handle: "ada" }, password: "a long enough phrase") { token person { id } } }',
    );
    await machine.create('Listing', { title: 'Bike', cents: 1, tags: ['vintage'], seller: signUp.person.id }, signUp);
    machine.write('seed.json', JSON.stringify({ Category: [{ slug: 'bikes', name: 'Bikes' }] }));
    await machine.run('instaface seed seed.json');

    page.split('instaface purge');
    const changed = schema.replace(/type Category @entity[^]*?\n}\n/, page.take('@was')).replace(/ {2}tags:.*\n/, '');
    machine.write('instaface.graphql', changed);
    expect(await machine.run(page.take('instaface check'))).toContain('can be used');
    await up.prints('All nodes use instaface.graphql');
    expect(await machine.data('{ category(slug: "bikes") { label position } }')).toEqual({
      category: { label: 'Bikes', position: 0 },
    });
    const stored = () => machine.run('instaface export -');
    expect(await stored()).toContain('vintage');
    await machine.run(`${page.take('instaface purge')} --yes`);
    expect(await stored()).not.toContain('vintage');
  });
});

describePage('docs/from-sql.md', (page) => {
  test('people have only their own notes', async () => {
    page.notRun('needs Supabase', 'create table notes');
    const [withPerson] = new Page('docs/types.md').take('@accounts').split('type Listing');
    const { person, operator, graph } = await startApp(withPerson + page.take('type Note'));
    const [ada, bob] = [await person('ada'), await person('bob')];
    const write = (who: typeof ada, text: string) => codeOf(who.create('Note', { text, author: ada.id }));
    expect([await write(ada, 'Hi'), await write(bob, 'Hi'), await write(ada, 'x'.repeat(281))]).toEqual([
      'done',
      'FORBIDDEN',
      'BAD_INPUT',
    ]);
    expect(await bob.query('{ notes { totalCount } }')).toEqual({ notes: { totalCount: 0 } });
    await operator.delete('Person', ada.id);
    expect(await graph.query('{ notes { totalCount } }')).toEqual({ notes: { totalCount: 0 } });
  });
});
