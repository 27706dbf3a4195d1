import { base, en, Faker } from '@faker-js/faker';
import { type AnyVariables, type Client, type ClientOptions, GraphError } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import { type Action, type ActionResult, createdId, join, post } from './actions.ts';
import { statusTexts } from './texts.ts';

const people = 24;
const statusesEach = 3;
const friendsEach = 5;
const likesEach = 6;
const mutations = people * (1 + statusesEach + friendsEach + likesEach);
const inFlightMax = 16;

const befriend = 'mutation Befriend($input: FriendshipInput!) { befriend(input: $input) { changed } }';
const like = 'mutation Like($input: LikeInput!) { likeStatus(input: $input) { changed } }';
const look = `query Look($last: String!) @read(consistency: LINEARIZABLE) {
  users(first: 1) { nodes { id } }
  first: mutationStatus(idempotencyKey: "demo:1") { status }
  last: mutationStatus(idempotencyKey: $last) { status }
}`;

interface Looked {
  readonly users: { readonly nodes: readonly unknown[] } | null;
  readonly first: { readonly status: string };
  readonly last: { readonly status: string };
}

/**
 * Creates a small graph for the first visitors of the console, once, with ordinary mutations under fixed idempotency
 * keys. If interrupted, the next start completes it without duplicates. Resolves to whether there was anything to do. A
 * graph with other content is not changed.
 */
export async function seedDemo(
  urls: readonly string[],
  patienceMs: number,
  access: Pick<ClientOptions, 'token'> = {},
): Promise<boolean> {
  const client = connectCommand(urls, { timeoutMs: 5_000, patienceMs, ...access });
  const { users, first, last } = await client.query<Looked>(look, { last: `demo:${mutations}` });
  const begun = first.status === 'COMMITTED';
  if (begun ? last.status === 'COMMITTED' : users?.nodes.length !== 0) return false;
  try {
    await writeDemo(client);
    return true;
  } catch (error) {
    // Another version has begun its own demo under these keys.
    if (error instanceof GraphError && error.code === 'IDEMPOTENCY_MISMATCH') return false;
    throw error;
  }
}

async function writeDemo(client: Client): Promise<void> {
  const faker = new Faker({ locale: [en, base], seed: 2018 });
  let sequence = 0;
  const send = <Data>(document: string, input: AnyVariables): Promise<Data> => {
    sequence += 1;
    return client.mutate<Data>(document, { input: { ...input, idempotencyKey: `demo:${sequence}` } });
  };
  const create = async (action: Action): Promise<string> =>
    createdId(await send<ActionResult>(action.document, action.input)) ?? '';

  // Each stage draws its random numbers before it sends, and receives its ids in a fixed order. So a second run draws
  // the same values.
  const members = await inChunks(
    Array.from({ length: people }, () => join(faker, '')),
    create,
  );
  const authors = members.flatMap((author) => Array.from({ length: statusesEach }, () => author));
  const posts = faker.helpers.shuffle(authors).map((author, nth) => post(faker, author, statusTexts[nth]));
  const statuses = await inChunks(posts, create);
  const friendships = members.flatMap((user) => {
    const others = members.filter((other) => other !== user);
    return faker.helpers.arrayElements(others, friendsEach).map((friend) => ({ user, friend }));
  });
  await inChunks(friendships, (friendship) => send(befriend, friendship));
  const likes = members.flatMap((user) =>
    faker.helpers.arrayElements(statuses, likesEach).map((status) => ({ user, status })),
  );
  await inChunks(likes, (liked) => send(like, liked));
}

async function inChunks<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let start = 0; start < items.length; start += inFlightMax) {
    results.push(...(await Promise.all(items.slice(start, start + inFlightMax).map(work))));
  }
  return results;
}
