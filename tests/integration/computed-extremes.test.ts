// Goal: minimums, maximums and conditions of @computed work in a whole node, with functions, deletions and changed schemas.
// Method: a chat in an embedded graph, whose folder is opened again with other schemas.
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { createIn } from '#tests/indexes/planned-graph.ts';

const computed = `
  lastAt: DateTime @index @computed(max: "messages.createdAt", where: { parent: null })
  cheapest: Float @computed(min: "messages.price")
  fans: Int! @computed(count: "readers", where: { isFan: { eq: true } })`;

const schemaWith = (fields: string): string => `
type Chat @entity {
  messages: [Message!]! @association(of: "chat")
  readers: [Person!]! @association(properties: "Reading")
  ${fields}
}
type Reading { isFan: Boolean! @index }
type Person @entity { name: String }
type Message @entity {
  price: Float
  chat: Chat! @association(onDelete: CASCADE)
  author: Person @association(onDelete: CASCADE)
  parent: Message
}`;

const day = (nth: number): string => new Date(Date.UTC(2020, 0, nth)).toISOString();

async function open(data: string, fields: string) {
  const graph = await startPatiently({ schema: schemaWith(fields), data, social: false, port: 0 });
  onTestFinished(() => graph.stop());
  const one = async (operation: object): Promise<string> => (await createIn(graph, 1, () => operation))[0] ?? '';
  const say = async (nth: number, properties: object, ends: Readonly<Record<string, string>>): Promise<string> => {
    const operations = [
      { createEntity: { type: 'Message', properties, createdAt: day(nth) } },
      ...Object.entries(ends).map(([name, to]) => ({ addAssociation: { from: '#0', type: `Message.${name}`, to } })),
    ];
    const text = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
    return (await graph.mutate<{ batch: { ids: string[] } }>(text, { operations })).batch.ids[0] ?? '';
  };
  const shows = (selection: string, ...nodes: readonly object[]) =>
    expect
      .poll(() => graph.query(`{ chats(orderBy: { lastAt: DESC }) { nodes { ${selection} } } }`), { timeout: 30_000 })
      .toEqual({ chats: { nodes } });
  return { graph, one, say, shows };
}

test(
  'the last activity follows messages, replies and deletions, and sorts the chats',
  { timeout: 60_000 },
  async () => {
    const { one, say, shows } = await open(testFolder(), computed);
    const [chat, other] = [await one({ createChat: {} }), await one({ createChat: {} })];
    await shows('lastAt cheapest', { lastAt: null, cheapest: null }, { lastAt: null, cheapest: null });
    await say(1, { price: 0.3 }, { chat });
    await say(2, { price: -1e300 }, { chat: other });
    const parent = await say(3, { price: 0.29999999 }, { chat });
    const reply = await say(4, {}, { chat, parent });
    await shows('lastAt cheapest', { lastAt: day(3), cheapest: 0.29999999 }, { lastAt: day(2), cheapest: -1e300 });
    // The reply has no parent then.
    await one({ deleteEntity: { id: parent } });
    await shows('lastAt cheapest', { lastAt: day(4), cheapest: 0.3 }, { lastAt: day(2), cheapest: -1e300 });
    await one({ deleteEntity: { id: reply } });
    await shows('id lastAt', { id: other, lastAt: day(2) }, { id: chat, lastAt: day(1) });
  },
);

test('a count follows a property of the associations', { timeout: 60_000 }, async () => {
  const { one, shows } = await open(testFolder(), computed);
  const [id, ada] = [await one({ createChat: {} }), await one({ createPerson: {} })];
  for (const isFan of [false, true, false, true]) {
    await one({ updateChat: { id, readers: { connect: [{ id: ada, isFan }] } } });
    await shows('fans', { fans: Number(isFan) });
  }
  await one({ deleteEntity: { id: ada } });
  await shows('fans', { fans: 0 });
});

test(
  'the values are right again after a time without them, and after a large deletion',
  { timeout: 120_000 },
  async () => {
    const data = testFolder();
    const first = await open(data, computed);
    const [chat, author] = [await first.one({ createChat: {} }), await first.one({ createPerson: {} })];
    await first.say(1, { price: 5 }, { chat });
    const newest = await first.say(2, { price: 1 }, { chat });
    await first.shows('lastAt cheapest', { lastAt: day(2), cheapest: 1 });
    await first.graph.stop();

    const second = await open(data, '');
    await second.one({ deleteEntity: { id: newest } });
    await createIn(second.graph, 1_200, (nth) => ({ createMessage: { chat, author, price: 2 + nth / 1_000 } }));
    await second.graph.stop();

    const third = await open(data, computed);
    await third.shows('cheapest', { cheapest: 2 });
    await third.one({ deleteEntity: { id: author } });
    await third.shows('lastAt cheapest', { lastAt: day(1), cheapest: 5 });
  },
);
