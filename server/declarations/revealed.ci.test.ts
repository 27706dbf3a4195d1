// Goal: `includeHidden` is demanded exactly where a computed property may tell its readers of something that is hidden from them.
import { expect, test } from 'vitest';
import { revealedBy } from '#server/graph/rules/revealed.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { withPeople } from './testing/rule-designs.ts';

const usual = {
  lot: '@access(read: ["signedIn"])',
  bids: '',
  computed: 'max: "bids.amount"',
  highest: '',
  bid: '@access(read: ["signedIn"])',
  amount: '',
  ofBid: '',
};

function read(changes: Partial<typeof usual>, flag = '') {
  const { lot, bids, computed, highest, bid, amount, ofBid } = { ...usual, ...changes };
  const sdl = `
    type Lot @entity ${lot} {
      seller: Person! guests: [Person!]! banned: [Person!]!
      bids: [Bid!]! @association(of: "lot") ${bids}
      highest: Int @computed(${computed}${flag}) ${highest}
    }
    type Bid @entity ${bid} {
      amount: Int ${amount}
      isOpen: Boolean @index
      lot: Lot! ${ofBid}
      bidder: Person!
      outbid: Bid
    }`;
  return readNodeSchema({ social: false }, withPeople(sdl)).declarations;
}

const only = (...paths: readonly string[]): string => `@access(read: ${JSON.stringify(paths)})`;
const openBids = '@access(read: ["signedIn"], where: { isOpen: { eq: true } })';

test.each<Partial<typeof usual>>([
  {},
  { lot: only('seller') },
  { lot: `${only('seller', 'guests')} @deny(read: ["banned"])`, bid: only('mayRead(lot)') },
  { lot: only('guests'), bid: only('lot.guests', 'bidder') },
  { lot: `${only('signedIn')} @deny(read: ["banned"])`, bid: `${only('signedIn')} @deny(read: ["lot.banned"])` },
  { amount: only('lot.seller', 'bidder'), highest: only('seller') },
  { bids: only('seller'), highest: only('seller') },
  { ofBid: only('target.seller'), highest: only('seller') },
  { amount: only('bidder'), highest: only() },
  { amount: only('bidder'), computed: 'count: "bids"' },
  { bid: openBids, computed: 'count: "bids", where: { isOpen: { eq: true } }' },
  { computed: 'count: "bids", where: { outbid: null }' },
])('nothing is revealed with %j', (changes) => {
  expect(() => read(changes)).not.toThrow();
});

test.each<[Partial<typeof usual>, string]>([
  [{ amount: only('bidder') }, 'Bid.amount'],
  [{ lot: only('everybody') }, 'Bid'],
  [{ bid: only('bidder'), amount: only() }, 'Bid and Bid.amount'],
  [{ lot: only('seller', 'guests'), bid: only('lot.seller') }, 'Bid'],
  [{ bid: `${only('mayRead(lot)')} @deny(read: ["lot.banned"])` }, 'Bid'],
  [{ bid: `${only('mayRead(lot)')} @deny(read: ["outbid.bidder"])` }, 'Bid'],
  [{ lot: only('seller'), bid: only('outbid.lot.seller') }, 'Bid'],
  [{ bids: only('seller') }, 'bids'],
  [{ ofBid: only('bidder'), highest: only('seller') }, 'bids'],
  [{ bid: openBids }, 'Bid'],
  [{ bid: openBids, computed: 'count: "bids", where: { isOpen: { eq: false } }' }, 'Bid'],
  [{ lot: only('seller'), bid: only('mayRead(lot)'), computed: 'count: "bids", where: { outbid: null }' }, 'Bid'],
])('with %j, the error names %s', (changes, names) => {
  expect(() => read(changes)).toThrow(`highest cannot be computed, since its value would tell of ${names}, which`);
  expect(() => read(changes, ', includeHidden: true')).not.toThrow();
});

test('a key has the stored names', () => {
  const declarations = read({ amount: `@was(name: "price") ${only('bidder')}` }, ', includeHidden: true');
  const properties = [...(declarations.entities.get('Lot')?.properties.values() ?? [])];
  expect(properties.flatMap((each) => revealedBy(declarations, 'Lot', each))).toEqual([
    { key: 'Bid.price', name: 'Bid.amount' },
  ]);
});

test('a needless flag changes no digest', () => {
  expect(read({}, ', includeHidden: true').digest).toBe(read({}).digest);
});
