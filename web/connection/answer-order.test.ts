// Goal: a query gets its data and its log index, in whatever order answers arrive. Method: the page's own exchanges, over a network that answers each
// operation when the test says so.
import { Client, gql, subscriptionExchange, type OperationResult, type TypedDocumentNode } from 'urql';
import { expect, it, vi } from 'vitest';
import { LikeStatusDocument } from '../generated/graphql.ts';
import { keepExtensions } from './answer-order.ts';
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

/** A page that shows a status with five likes. */
async function page() {
  const sent: { readonly name: string | undefined; readonly answer: (likes: number) => void }[] = [];
  const network = subscriptionExchange({
    enableAllOperations: true,
    forwardSubscription: ({ operationName }) => ({
      subscribe(sink) {
        sent.push({
          name: operationName,
          answer: (likes) => sink.next({ data: dataWith(likes), extensions: { readAt: likes } }),
        });
        return { unsubscribe: () => undefined };
      },
    }),
  });
  const client = new Client({ url: '/graphql', exchanges: [keepExtensions, graphCache, network] });
  const show = (query: TypedDocumentNode<Shown>) => {
    let last: OperationResult<Shown> | undefined;
    client.query(query, {}, { requestPolicy: 'cache-and-network' }).subscribe((result) => (last = result));
    return () => ({ likes: last?.data?.status.likedBy.totalCount, ...last?.extensions });
  };
  const answer = async (name: string, likes: number, nth = 0): Promise<void> =>
    (await vi.waitUntil(() => sent.filter((each) => each.name === name)[nth], waiting)).answer(likes);
  const like = () => client.mutation(LikeStatusDocument, { input: { user: 'u1', status: 's1' } }).toPromise();
  const shownCard = show(card);
  await answer('Card', 5);
  return { client, show, answer, like, shownCard };
}

it('a new query about a changed entity is answered while the mutation is under way', async () => {
  const { show, answer, like } = await page();
  void like();
  const shown = show(head);
  await answer('Head', 6);
  await expect.poll(shown, waiting).toEqual({ likes: 6, readAt: 6 });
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
  await expect.poll(shown, waiting).toEqual({ likes: 6, readAt: 6 });
});

it('a late answer does not hide the mutation that has overtaken it', async () => {
  const { show, answer, like } = await page();
  show(queryOf('Slow'));
  const shown = show(queryOf('Late'));
  await Promise.all([like(), answer('LikeStatus', 6)]);
  await answer('Late', 5);
  await expect.poll(shown, waiting).toEqual({ likes: 6, readAt: 5 });
});

it('of two answers to one query, that to the later request stays', async () => {
  const { show, answer, like } = await page();
  const shown = show(head);
  await Promise.all([like(), answer('LikeStatus', 6)]);
  await answer('Head', 6, 1);
  await answer('Head', 5, 0);
  expect(shown()).toEqual({ likes: 6, readAt: 6 });
});

it('a result that another answer has changed keeps the log index of its own', async () => {
  const { show, answer, shownCard } = await page();
  show(head);
  await answer('Head', 7);
  await expect.poll(shownCard, waiting).toEqual({ likes: 7, readAt: 5 });
});
