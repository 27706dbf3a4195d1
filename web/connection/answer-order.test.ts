// Goal: a query gets its data and its log index, in whatever order answers arrive. Method: the page's own exchanges, over a network that answers each
// operation when the test says so.
import { Client, createRequest, gql, makeOperation, subscriptionExchange } from 'urql';
import type { OperationResult, TypedDocumentNode } from 'urql';
import { expect, it, vi } from 'vitest';
import { pipe, subscribe } from 'wonka';
import { LikeStatusDocument } from '../generated/graphql.ts';
import { keepExtensions } from './answer-order.ts';
import { readAnswer } from './answers.ts';
import { graphCache } from './urql-cache.ts';

const waiting = { timeout: 10_000, interval: 5 };

interface Shown {
  readonly status: { readonly likedBy: { readonly totalCount: number } };
}
const queryOf = (name: string, more = '') =>
  gql<Shown>(`query ${name} { status(id: "s1") { id likedBy(first: 1) { totalCount } ${more} } }`);
const [card, head] = [queryOf('Card'), queryOf('Head', 'text')];

function dataWith(totalCount: number): Record<string, unknown> {
  const status = { __typename: 'Status', id: 's1', text: 'Hi', likedBy: { __typename: 'UserConnection', totalCount } };
  return { status, likeStatus: { __typename: 'LikePayload', status, user: null, commit: null } };
}

/** A page that shows a status with five likes. Each commit is a like, so their number is the log index. */
async function page() {
  const sent: { readonly name: string | undefined; readonly answer: (likes: number) => void }[] = [];
  const network = subscriptionExchange({
    enableAllOperations: true,
    forwardSubscription: ({ operationName }) => ({
      subscribe(sink) {
        sent.push({
          name: operationName,
          answer: (likes) =>
            sink.next({ data: dataWith(likes), extensions: { instaface: { node: 'n1', index: `${likes}` } } }),
        });
        return { unsubscribe: () => undefined };
      },
    }),
  });
  const client = new Client({ url: '/graphql', exchanges: [keepExtensions, graphCache, network] });
  const show = (query: TypedDocumentNode<Shown>) => {
    let last: OperationResult<Shown> | undefined;
    client.query(query, {}, { requestPolicy: 'cache-and-network' }).subscribe((result) => (last = result));
    return () => ({ likes: last?.data?.status.likedBy.totalCount, readAt: readAnswer(last?.extensions)?.index });
  };
  const answer = async (name: string, likes: number, nth = 0): Promise<void> =>
    (await vi.waitUntil(() => sent.filter((each) => each.name === name)[nth], waiting)).answer(likes);
  const like = () => client.mutation(LikeStatusDocument, { input: { user: 'u1', status: 's1' } }).toPromise();
  const shownCard = show(card);
  await answer('Card', 5);
  return { client, sent, show, answer, like, shownCard };
}

it('a new query about a changed entity is answered while the mutation is under way', async () => {
  const { show, answer, like } = await page();
  void like();
  const shown = show(head);
  await answer('Head', 6);
  await expect.poll(shown, waiting).toEqual({ likes: 6, readAt: '6' });
});

it('a query that is opened again begins anew', async () => {
  const { client, show, answer, like } = await page();
  await Promise.all([
    client.query(queryOf('Seen'), {}, { requestPolicy: 'network-only' }).toPromise(),
    answer('Seen', 5),
  ]);
  expect(show(queryOf('Seen'))()).toEqual({ likes: 5 });

  client.query(head, {}).subscribe(vi.fn()).unsubscribe();
  void like();
  const shown = show(head);
  await answer('Head', 6);
  await expect.poll(shown, waiting).toEqual({ likes: 6, readAt: '6' });
});

it('other answers do not cause a new query to be sent again', async () => {
  const { client, sent, show, answer } = await page();
  const shown = show(head);
  client.subscription('subscription Live { status { id likedBy(first: 1) { totalCount } } }', {}).subscribe(vi.fn());
  show(queryOf('Other'));
  await answer('Other', 6);
  for (const likes of [7, 8]) await answer('Live', likes);
  await answer('Head', 8);
  show(queryOf('Last'));
  await answer('Last', 8);
  expect([shown().likes, sent.filter(({ name }) => name === 'Head').length]).toEqual([8, 1]);
});

it.each([
  ['a node that has the commit', 6],
  ['a node that is cut off', 4],
])('a query that a mutation has overtaken is answered again by %s', async (_node, likes) => {
  const { show, answer, like } = await page();
  show(queryOf('Slow'));
  const shown = show(queryOf('Late'));
  await Promise.all([like(), answer('LikeStatus', 6)]);
  await answer('Late', 5);
  expect(shown()).toEqual({ likes: 6 });
  await answer('Late', likes, 1);
  expect(shown()).toEqual({ likes, readAt: `${likes}` });
});

it.each([
  ['alone', []],
  ['beside a slower one', ['Slow']],
])('a query that a live query has overtaken %s does not bring back an older value', async (_how, others) => {
  const { client, show, answer } = await page();
  const [events, answers] = [vi.fn(), vi.fn()];
  // Only a production build of urql lets `client.subscription` take a query.
  const live = client.createRequestOperation('query', createRequest(queryOf('Live @live'), {}));
  pipe(client.executeRequestOperation(makeOperation('subscription', live, live.context)), subscribe(answers));
  client.subscription('subscription Events { status { id } }', {}).subscribe(events);
  await answer('Live', 5);
  for (const name of others) show(queryOf(name));
  const shown = show(head);
  await answer('Live', 7);
  await answer('Events', 7);
  await answer('Head', 6);
  await expect.poll(shown, waiting).toEqual({ likes: 7, readAt: '6' });
  expect([events.mock.calls.length, answers.mock.calls.length]).toEqual([1, 2]);
});

it('a result that another answer has changed keeps the log index of its own', async () => {
  const { show, answer, shownCard } = await page();
  show(head);
  await answer('Head', 7);
  await expect.poll(shownCard, waiting).toEqual({ likes: 7, readAt: '5' });
});
