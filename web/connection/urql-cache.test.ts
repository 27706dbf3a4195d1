// Goal: a change is shown at once in every count and field that it affects, and a refusal reverts exactly this change. Method: the page's
// own cache and mutations, in a client whose network answers a mutation when the test decides.
import { Client, fetchExchange, gql } from 'urql';
import { expect, it, vi } from 'vitest';
import { LikeStatusDocument, PersonByHandleDocument, UnlikeStatusDocument } from '../generated/graphql.ts';
import { BefriendDocument, UnfriendDocument, UpdatePersonDocument } from '../generated/later/graphql.ts';
import { graphCache } from './urql-cache.ts';

const waiting = { timeout: 10_000, interval: 5 };
const counted = { __typename: 'UserConnection', totalCount: 5 };
const ada = {
  __typename: 'User',
  id: 'u1',
  handle: 'ada',
  name: 'Ada',
  bio: 'mathematician',
  properties: { handle: 'ada', name: 'Ada', bio: 'mathematician', city: 'London' },
  updatedAt: '2026-11-22T09:00:00.000Z',
  version: '1',
  friends: counted,
  likes: { ...counted, __typename: 'StatusConnection' },
};
const before = {
  ada,
  bob: { __typename: 'User', id: 'u2', friends: counted },
  status: { __typename: 'Status', id: 's1', likedBy: counted },
};
const shown = gql`
  query Shown {
    ada: user(id: "u1") {
      id
      handle
      name
      bio
      properties
      updatedAt
      version
      friends(first: 1) {
        totalCount
      }
      likes(first: 1) {
        totalCount
      }
    }
    bob: user(id: "u2") {
      id
      friends(first: 1) {
        totalCount
      }
    }
    status(id: "s1") {
      id
      likedBy(first: 1) {
        totalCount
      }
    }
  }
`;

interface Shown {
  readonly ada: { readonly friends: Count; readonly likes: Count; readonly properties: object; readonly bio: unknown };
  readonly bob: { readonly friends: Count };
  readonly status: { readonly likedBy: Count };
}
interface Count {
  readonly totalCount: number;
}

/** The data on the page, and a function that refuses the pending mutation. */
async function page() {
  const refusal = Promise.withResolvers<Response>();
  const client = new Client({
    url: 'http://10.0.0.1:4000/graphql',
    preferGetMethod: false,
    exchanges: [graphCache, fetchExchange],
    fetch: (_url, init) =>
      JSON.stringify(init?.body).includes('mutation')
        ? refusal.promise
        : Promise.resolve(Response.json({ data: before })),
  });
  let data: Shown | undefined;
  client.query<Shown>(shown, {}).subscribe((result) => (data = result.data));
  const now = (): Shown => {
    if (data === undefined) throw new Error('nothing is shown yet');
    return data;
  };
  await vi.waitFor(now, waiting);
  const refuse = (): void =>
    refusal.resolve(Response.json({ data: null, errors: [{ message: 'no', extensions: { code: 'NO_LEADER' } }] }));
  return { client, now, refuse };
}

function counts({ ada: me, bob, status }: Shown): readonly number[] {
  return [me.friends, bob.friends, me.likes, status.likedBy].map(({ totalCount }) => totalCount);
}

const friends = { input: { user: 'u1', friend: 'u2' } };
const like = { input: { user: 'u1', status: 's1' } };

it.each([
  ['a friendship', (client: Client) => client.mutation(BefriendDocument, friends), [6, 6, 5, 5]],
  ['the end of a friendship', (client: Client) => client.mutation(UnfriendDocument, friends), [4, 4, 5, 5]],
  ['a like', (client: Client) => client.mutation(LikeStatusDocument, like), [5, 5, 6, 6]],
  ['the end of a like', (client: Client) => client.mutation(UnlikeStatusDocument, like), [5, 5, 4, 4]],
])('%s is counted at both ends until it is refused', async (_what, send, expected) => {
  const { client, now, refuse } = await page();
  expect(counts(now())).toEqual([5, 5, 5, 5]);
  const sent = send(client).toPromise();
  await vi.waitFor(() => expect(counts(now())).toEqual(expected), waiting);
  refuse();
  await sent;
  await vi.waitFor(() => expect(counts(now())).toEqual([5, 5, 5, 5]), waiting);
});

it('a changed property shows at once and a removed one is gone, until that is refused', async () => {
  const { client, now, refuse } = await page();
  const input = { id: 'u1', properties: { bio: null, city: 'Ockham' }, ifVersion: '1' };
  const sent = client.mutation(UpdatePersonDocument, { input }).toPromise();
  await vi.waitFor(() => expect(now().ada.bio).toBeNull(), waiting);
  expect(now().ada.properties).toEqual({ handle: 'ada', name: 'Ada', city: 'Ockham' });
  refuse();
  await sent;
  await vi.waitFor(
    () => expect(now().ada).toMatchObject({ bio: 'mathematician', properties: ada.properties }),
    waiting,
  );
});

it('a person is found by their handle', async () => {
  const answer = {
    __typename: 'Query',
    user: { __typename: 'User', id: 'u1', handle: 'ada', name: 'Ada', properties: {} },
  };
  const client = new Client({
    url: 'http://10.0.0.1:4000/graphql',
    preferGetMethod: false,
    exchanges: [graphCache, fetchExchange],
    fetch: () => Promise.resolve(Response.json({ data: answer })),
  });
  const result = await client.query(PersonByHandleDocument, { handle: 'ada' }).toPromise();
  expect(result.data?.user).toMatchObject({ id: 'u1', name: 'Ada' });
});

it('a person whom somebody else has deleted is gone', async () => {
  const answers = [{ user: ada }, { user: null }];
  const client = new Client({
    url: 'http://10.0.0.1:4000/graphql',
    preferGetMethod: false,
    fetch: () => Promise.resolve(Response.json({ data: answers.shift() })),
    exchanges: [graphCache, fetchExchange],
  });
  const query = gql`
    query Person {
      user(id: "u1") {
        id
        name
      }
    }
  `;
  const read = async () => (await client.query(query, {}, { requestPolicy: 'network-only' })).data as unknown;
  expect(await read()).toMatchObject({ user: { name: 'Ada' } });
  expect(await read()).toEqual({ user: null });
});
