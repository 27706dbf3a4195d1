// Goal: a sorted list costs nothing while other lists of its type change, and says why it was slow if it was. Method: a whole node in this process.
import { expect, test } from 'vitest';
import { appWith, change } from '#tests/functions/app-with-functions.ts';

const schema = `
  type Chat @entity { messages: [Message!]! @association(type: "holds", inverse: "in") }
  type Message @entity { text: String! chat: Chat! @association(type: "in", inverse: "holds") }`;

async function startChats() {
  const { graph } = await appWith(schema, {}, { memory: true, port: 0 });
  const send = (chat: string) =>
    change(graph, `{ createMessage(input: { text: "hi", chat: "${chat}" }) { message { id } } }`);
  const open = async (messages: number): Promise<string> => {
    const { made } = await change<{ made: { chat: { id: string } } }>(
      graph,
      '{ made: createChat(input: {}) { chat { id } } }',
    );
    await Promise.all(Array.from({ length: messages }, () => send(made.chat.id)));
    return made.chat.id;
  };
  const metrics = async (): Promise<string> => (await fetch(`${graph.url}/metrics`)).text();
  const queries = async (): Promise<number> =>
    Number(/^instaface_operation_seconds_count\{.*"query".* (\d+)$/m.exec(await metrics())?.[1]);
  // Until then, a list gets its index only after several queries.
  await expect.poll(metrics).toMatch(/^instaface_cache_whole\S* 1$/m);
  return { graph, send, open, queries };
}

const oldestFirst = (chat: string): string =>
  `{ chat(id: "${chat}") { messages(first: 100, orderBy: { createdAt: ASC }) { nodes { text } } } }`;

test.each([1, 40])('a live chat of %i messages does not run for the messages of strangers', async (length) => {
  const { graph, send, open, queries } = await startChats();
  const [mine, other] = [await open(length), await open(length)];
  const follow = async (chat: string) => {
    await graph.query(oldestFirst(chat));
    const answers = (await graph.subscribe(`query @live(throttle: 10) ${oldestFirst(chat)}`))[Symbol.asyncIterator]();
    await answers.next();
    return answers;
  };
  const [myAnswers, otherAnswers] = [await follow(mine), await follow(other)];
  const myNext = myAnswers.next();
  const before = await queries();
  for (let nth = 0; nth < 5; nth++) await Promise.all([send(other), otherAnswers.next()]);
  expect((await queries()) - before).toBe(5);
  await send(mine);
  expect(await myNext).toHaveProperty('value.data.chat.messages.nodes.length', length + 1);
});

test('an answer tells a wait for an index from a query that only the database answers', async () => {
  const { graph, open } = await startChats();
  const missesOf = async (query: string) =>
    Reflect.get((await graph.execute(query)).extensions?.['instaface'] ?? {}, 'misses');
  const chat = await open(40);
  expect(await missesOf(oldestFirst(chat))).toContainEqual(
    expect.objectContaining({ field: 'chat.messages.nodes', asked: 'index' }),
  );
  expect(await missesOf(oldestFirst(chat))).toBeUndefined();
  expect(await missesOf('{ mostConnected(first: 1) { id } }')).toContainEqual(
    expect.objectContaining({ asked: 'database', reason: 'only the database answers this kind of query' }),
  );
});
