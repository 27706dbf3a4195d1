import { writeBatch } from '../support/load/write-batch.ts';

/** Names and texts that break a careless page: without a space for 200 letters, from right to left, of emoji. */
const people = [
  { name: 'Wolfeschlegelsteinhausenbergerdorff'.repeat(6).slice(0, 200), handle: 'w'.repeat(64) },
  { name: 'Hubert Blaine Wolfeschlegelsteinhausenbergerdorff', handle: 'hubert' },
  { name: 'محمد بن موسى الخوارزمي أبو عبد الله', handle: 'الخوارزمي' },
  { name: '👩‍💻👨‍👩‍👧‍👦🏳️‍🌈'.repeat(12), handle: '👩‍💻' },
  { name: '山田太郎'.repeat(20), handle: '山田' },
];
const texts = [
  'x'.repeat(5_000),
  `Look: https://example.com/${'a'.repeat(300)}?q=1 (or http://example.org).`,
  'مرحبا بالعالم https://example.com/ مرة أخرى\nسطر ثان',
  `${'🎉'.repeat(200)}\n\n  indented\n\tby a tab`,
  'Short',
];

export interface HardTexts {
  /** Each posted the status at the same index, and all are friends who like every status. Each status replies to the one before. */
  readonly people: readonly { readonly id: string; readonly name: string }[];
  readonly statuses: readonly string[];
}

export async function writeHardTexts(url: string): Promise<HardTexts> {
  const everybody = people.map((_, index) => index);
  const users = people.map(({ name, handle }, index) => {
    const bio = texts[index] ?? '';
    return { createEntity: { type: 'User', properties: { name, handle, bio, [`key${'y'.repeat(90)}`]: bio } } };
  });
  const statuses = texts.map((text) => ({ createEntity: { type: 'Status', properties: { text } } }));
  const edge = (from: number, type: string, to: number) => ({
    addAssociation: { from: `#${from}`, type, to: `#${to}` },
  });
  const operations = [
    ...users,
    ...statuses,
    ...everybody.map((index) => edge(index, 'posted', people.length + index)),
    ...everybody.flatMap((from) => everybody.map((index) => edge(from, 'likes', people.length + index))),
    ...everybody.slice(1).map((index) => edge(people.length + index, 'repliesto', people.length + index - 1)),
    ...everybody.flatMap((from) => everybody.slice(from + 1).map((to) => edge(from, 'friend', to))),
  ];
  // Only an import may have a handle of emoji.
  const ids = await writeBatch(url, operations, { allowIncomplete: true });
  return {
    people: people.map(({ name }, index) => ({ name, id: ids[index] ?? '' })),
    statuses: ids.slice(people.length, people.length + texts.length),
  };
}
