// Goal: the functions of the manual work as written. Method: all blocks of the guide are one app, which one node runs.
import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jwtVerify } from 'jose';
import { expect, test } from 'vitest';
import { root } from './examples.ts';
import { type Machine, newMachine } from './machine.ts';
import { checkApp, newMarket, startService } from './market.ts';
import { describePage } from './page.ts';
import { compile } from './steps.ts';

/** Without accounts, a client may act as any person, so nobody has to sign up. */
const up = 'INSTAFACE_ACCOUNTS=0 instaface up --nodes 1';
const [ada, bob, cyd] = [{ token: 'as:ada' }, { token: 'as:bob' }, { token: 'as:cyd' }];

describePage('docs/functions.md', (page) => {
  test('the marketplace sells a bike', async () => {
    const machine = await newMarket();
    page.notRun('the machine has no network, so the package is copied from the clone', 'npm install jose');
    await checkApp(machine);
    const payments = await startService(machine);
    await machine.run('mkdir secrets');
    machine.write('secrets/development.env', page.take('PAYMENT_URL=', { 'https://pay.example': payments.url }));
    await machine.up(up);
    const seller = await machine.create('Person', { handle: 'ada' });
    for (const handle of ['bob', 'cyd']) await machine.create('Person', { handle });
    const listing = await machine.create('Listing', { title: 'Red bike', cents: 100, seller }, ada);

    const offer = await acceptOneOffer(machine, listing);
    const checkout = `mutation { checkout(offer: "${offer}") }`;
    await expect(machine.data(checkout, {}, ada)).rejects.toThrow('you cannot pay');
    expect(await machine.data(checkout, {}, bob)).toEqual({ checkout: 'there' });
    expect(payments.requests()).toEqual([
      { authorization: 'Bearer example', key: expect.any(String), offer, cents: 90 },
    ]);

    const body = JSON.stringify({ reference: 'payment-1', offer });
    const statuses = [];
    for (const secret of ['wrong', 'example', 'example']) {
      const signature = createHmac('sha256', secret).update(body).digest('hex');
      const options = `-s -w '%{http_code}' -H 'x-signature: ${signature}' -d '${body}'`;
      statuses.push(await machine.run(`curl ${options} http://127.0.0.1:4000/api/paid`));
    }
    expect(statuses).toEqual(['401', '204', '204']);
    expect(await machine.data('{ person(handle: "ada") { sales } }')).toEqual({ person: { sales: 1 } });

    const { chatToken } = await machine.data<{ chatToken: string }>('{ chatToken }', {}, ada);
    expect((await jwtVerify(chatToken, new TextEncoder().encode('example'))).payload.sub).toBe(seller);

    const query = 'query @live { medianPrice(text: "bike") }';
    const median = machine.follow(query, {}, bob);
    await median.prints('"medianPrice":100');
    await machine.create('Listing', { title: 'Blue bike', cents: 300, seller, slug: 'kept' });
    await median.prints('"medianPrice":300');

    expect(await machine.run(page.take('instaface migrate'))).toContain('complete: 2 entities');
    expect(await machine.data('{ listings { nodes { slug } } }')).toEqual({
      listings: { nodes: [{ slug: 'kept' }, { slug: 'red-bike' }] },
    });

    // A signed body that is not JSON makes the route throw.
    const signature = createHmac('sha256', 'example').update('no').digest('hex');
    await machine.run(`curl -s -H 'x-signature: ${signature}' -d no http://127.0.0.1:4000/api/paid`);
    expect(await machine.data(page.take('functionLog'))).toMatchObject({
      declared: { functionLog: [{ function: 'paid', text: expect.stringContaining('JSON') }] },
    });
  });
});

/** Returns the offer of Bob, which Ada has accepted. */
async function acceptOneOffer(machine: Machine, listing: string): Promise<string> {
  const make = (cents: number) => `mutation { made: makeOffer(listing: "${listing}", cents: ${cents}) { id } }`;
  const offerBy = async (who: typeof bob, cents: number) =>
    (await machine.data<{ made: { id: string } }>(make(cents), {}, who)).made.id;
  const call = (name: string, id: string, who: typeof bob) =>
    machine.data(`mutation { offer: ${name}(id: "${id}") { state } }`, {}, who);
  const setPrice = (cents: number) =>
    machine.data(`mutation { updateListing(input: { id: "${listing}", cents: ${cents} }) { __typename } }`, {}, ada);

  expect((await machine.ask(make(10), {}, bob)).errors).toMatchObject([
    { message: 'offer at least half of the price', extensions: { code: 'REFUSED', reason: 'TOO_LOW', field: 'cents' } },
  ]);
  await expect(offerBy(ada, 100)).rejects.toThrow('your own listing');
  await setPrice(120);
  const [low, best, other] = [await offerBy(cyd, 60), await offerBy(bob, 90), await offerBy(cyd, 80)];
  await expect(setPrice(130)).rejects.toThrow('the price cannot rise');
  await setPrice(100);

  await expect(call('declineOffer', low, bob)).rejects.toThrow('NOT_FOUND');
  await expect(call('declineOffer', low, cyd)).rejects.toThrow('only the seller');
  expect(await call('declineOffer', low, ada)).toEqual({ offer: { state: 'DECLINED' } });

  await expect(call('acceptOffer', best, bob)).rejects.toThrow('only the seller');
  expect(await call('acceptOffer', best, ada)).toEqual({ offer: { state: 'ACCEPTED' } });
  await expect(call('acceptOffer', other, ada)).rejects.toThrow('no longer open');
  expect(await machine.data(`{ offer(id: "${other}") { state } }`)).toEqual({ offer: { state: 'DECLINED' } });
  await expect(offerBy(cyd, 100)).rejects.toThrow('Red bike is sold');
  return best;
}

describePage('docs/reference/functions.md', (page) => {
  test('a trigger changes its own entity, in a file that ends in .ts', async () => {
    const machine = await newMachine();
    await machine.run(`rm package.json && ${page.take('npm init')} -y && ${page.take('npm pkg')}`);
    machine.write('instaface.graphql', 'type Listing @entity { title: String! }');
    const types = "import type { Functions } from './instaface.types.ts';";
    machine.write('instaface.functions.ts', `${types}\n${page.take('export const Listing')}`);
    machine.write(
      'typed.ts',
      `import type { TypedDocument } from 'instaface/client';
      import type { TypedClient } from './instaface.types.ts';
      declare const document: TypedDocument<{ count: number }, { id: string }>;
      export const count = async (client: TypedClient): Promise<number> => (await client.execute(document, { id: '' })).count;
      // @ts-expect-error -- A variable is missing.
      export const wrong = (client: TypedClient) => client.execute(document, {});`,
    );
    await machine.run('instaface types');
    await compile(machine);
    await machine.up(up);
    await machine.create('Listing', { title: ' Bike ' });
    expect(await machine.data('{ listings { nodes { title } } }')).toEqual({
      listings: { nodes: [{ title: 'Bike' }] },
    });
  });

  test('the examples of rights and of filtered lists are run', () => {
    for (const part of ["graph.may('createIssue'", 'const waiting = event.rsvps'])
      page.runBy('tests/integration/function-examples.test.ts', part);
  });

  test('lists every member of the graph of a function', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'extend schema @noSocial type Listing @entity { title: String }');
    machine.write('instaface.functions.ts', 'export {};');
    await machine.run('instaface types');
    const interfaces = machine
      .read('instaface.types.ts')
      .match(/^export interface (Look|Graph|List|Client)\b[^]*?^\}/gm);
    const members = interfaces?.join('').match(/(?<=^ {2}(?:readonly )?)\w+(?=[:(<])/gm) ?? [];
    expect(members).toContain('propertiesOf');
    const text = readFileSync(join(root, 'docs/reference/functions.md'), 'utf8');
    const isListed = (name: string) => new RegExp(`\`(graph|client|listing\\.offers)\\.${name}\\b`).test(text);
    expect(members.filter((name) => !isListed(name))).toEqual([]);
  });
});
