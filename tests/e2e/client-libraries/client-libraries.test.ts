/**
 * Goal: common client libraries work with a cluster behind a proxy, even while its leader is killed. Method: the expressions of
 * docs/reference/clients.md, clients without them, and nginx with the file of docs/operating.md.
 */
import { once } from 'node:events';
import { inspect } from 'node:util';
import { ApolloClient, gql, InMemoryCache } from '@apollo/client';
import { BatchHttpLink } from '@apollo/client/link/batch-http';
import { createClient as createStreams } from 'graphql-sse';
import {
  fetchQuery,
  getPaginationMetadata,
  getPaginationVariables,
  getSingularSelector,
  type ReaderFragment,
} from 'relay-runtime';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { findNginx } from '#tests/support/services/nginx.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { clientLibraries, type ClientLibraries, followWithAll, postingBy } from './documented-clients.ts';
import { hashingClients } from './plain-clients.ts';
import { startProxiedCluster, type ProxiedCluster } from './proxied-cluster.ts';

const timeoutMs = 60_000;
/** The compiler of Relay may have to be downloaded. */
const startBoundMs = 600_000;

describeWithService('client libraries behind a proxy', findNginx(), (nginx) => {
  let served: ProxiedCluster;
  let clients: ClientLibraries;
  beforeAll(async () => {
    served = await startProxiedCluster(nginx);
    clients = await clientLibraries(served);
  }, startBoundMs);
  afterAll(() => served.stop());

  interface Created {
    readonly createUser: { readonly user: { readonly id: string }; readonly commit: { readonly index: string } };
  }
  const createUser = gql`
    mutation ($input: CreateUserInput!) {
      createUser(input: $input) {
        user {
          id
          name
        }
        commit {
          index
        }
      }
    }
  `;
  async function create(handle: string): Promise<{ readonly id: string; readonly commit: string }> {
    const input = { handle, name: `${handle}'s name` };
    const { data } = await clients.apollo.mutate<Created>({ mutation: createUser, variables: { input } });
    const { user, commit } = data?.createUser ?? expect.fail('no user was created');
    return { id: user.id, commit: commit.index };
  }

  describe('Apollo Client', () => {
    test('answers from its cache, which follows mutations', async () => {
      const { id } = await create('apollo.cache');
      const query = gql`
        query ($id: ID!) {
          user(id: $id) {
            id
            name
          }
        }
      `;
      const asked = { query, variables: { id } };
      const name = async (): Promise<unknown> => (await clients.apollo.query(asked)).data;
      expect(await name()).toMatchObject({ user: { name: "apollo.cache's name" } });
      const mutation = gql`
        mutation ($input: UpdateUserInput!) {
          updateUser(input: $input) {
            user {
              id
              name
            }
          }
        }
      `;
      await clients.apollo.mutate({
        mutation,
        variables: { input: { id, name: 'Ada' } },
      });
      const fetching = vi.spyOn(globalThis, 'fetch');
      expect(await name()).toMatchObject({ user: { name: 'Ada' } });
      expect(fetching).not.toHaveBeenCalled();
      fetching.mockRestore();
    });

    test('shows an answer before its deferred part', async () => {
      const { id } = await create('apollo.defer');
      const query = gql`
        query ($id: ID!) {
          user(id: $id) {
            handle
            ... @defer {
              name
            }
          }
        }
      `;
      const seen: unknown[] = [];
      const asked = clients.apollo.watchQuery({ query, variables: { id }, fetchPolicy: 'network-only' });
      const watching = asked.subscribe(({ data, dataState }) => void seen.push([dataState, data]));
      await waitFor('the whole answer', () => JSON.stringify(seen).includes('"complete"'));
      watching.unsubscribe();
      const first = { __typename: 'User', handle: 'apollo.defer' };
      expect(seen.filter((each) => JSON.stringify(each).includes('handle'))).toEqual([
        ['streaming', { user: first }],
        ['complete', { user: { ...first, name: "apollo.defer's name" } }],
      ]);
    });
  });

  test.each(['Apollo Client', 'urql'])('%s sends a document by its hash once the nodes know it', async (library) => {
    const { id } = await create(`hash.${library.slice(0, 4)}`);
    const text = 'query ($id: ID!) { user(id: $id) { handle } }';
    const { apollo, urql } = hashingClients(served.url, await served.token(3_600));
    const ask = async (): Promise<unknown> => {
      if (library === 'urql') return urql.query(text, { id }, { requestPolicy: 'network-only' }).toPromise();
      return apollo.query({ query: gql(text), variables: { id }, fetchPolicy: 'network-only' });
    };
    const fetching = vi.spyOn(globalThis, 'fetch');
    await waitFor('one request without the text', async () => {
      fetching.mockClear();
      expect(await ask()).toMatchObject({ data: { user: { handle: expect.stringContaining('hash') as unknown } } });
      const sent = JSON.stringify(fetching.mock.calls);
      return fetching.mock.calls.length === 1 && sent.includes('sha256Hash') && !sent.includes('handle');
    });
    fetching.mockRestore();
  });

  test('urql fetches data again that a mutation has changed, and every node returns the change', async () => {
    const { id: author } = await create('urql.cache');
    const post = (await postingBy(clients)).get('urql') ?? expect.fail('urql posts');
    await post({ author, text: 'one' });
    const texts: string[] = [];
    const query = 'query ($id: ID!) { user(id: $id) { statuses { nodes { text } } } }';
    const watching = clients.urql
      .query(query, { id: author })
      .subscribe(({ data }) => texts.push(textsOf(data).join()));
    await waitFor('the first answer', () => texts.length === 1);
    for (const text of ['two', 'three', 'four']) {
      await post({ author, text });
      await waitFor(`an answer after ${text}`, () => texts.at(-1)?.startsWith(text) ?? false);
    }
    watching.unsubscribe();
    expect([...new Set(texts)]).toEqual(['one', 'two,one', 'three,two,one', 'four,three,two,one']);
  });

  test.each(['Apollo Client', 'urql'])('%s shows every new answer to a live query', async (library) => {
    const { id: author } = await create(`live.${library.slice(0, 4)}`);
    const post = (await postingBy(clients)).get(library) ?? expect.fail(library);
    const query = gql('query ($id: ID!) @live { user(id: $id) { statuses { nodes { text } } } }');
    const variables = { id: author };
    const texts: string[] = [];
    const show = ({ data }: { readonly data?: unknown }): void => {
      if (data) texts.push(textsOf(data).join());
    };
    const watching =
      library === 'urql'
        ? clients.urql.query(query, variables).subscribe(show)
        : clients.apollo.watchQuery({ query, variables }).subscribe(show);
    await waitFor('the first answer', () => texts.length > 0, timeoutMs);
    // Another client writes, so the cache of this one does not follow.
    const other = (await postingBy(clients)).get('Relay') ?? expect.fail('Relay posts');
    for (const [text, by] of [
      ['one', other],
      ['two', post],
    ] as const) {
      await by({ author, text });
      await waitFor(`an answer after ${text}`, () => texts.at(-1)?.startsWith(text) ?? false, timeoutMs);
    }
    watching.unsubscribe();
  });

  test.each(['Apollo Client', 'urql', 'Relay'])(
    '%s repeats a mutation whose answer was lost, and it takes effect once',
    async (library) => {
      const { id: author } = await create(`lost.${library.slice(0, 4)}`);
      const post = (await postingBy(clients)).get(library) ?? expect.fail(library);
      const { fetch } = globalThis;
      let lost = 0;
      const fetching = vi.spyOn(globalThis, 'fetch').mockImplementation(async (...request) => {
        const response = await fetch(...request);
        const isFirst = lost === 0 && (await response.clone().text()).includes('"postStatus"');
        if (!isFirst) return response;
        lost += 1;
        throw new TypeError('fetch failed');
      });
      await post({ author, text: 'once' }).finally(() => fetching.mockRestore());
      const query = gql('query ($id: ID!) { user(id: $id) { statuses { nodes { text } } } }');
      const { data } = await clients.apollo.query({ query, variables: { id: author }, fetchPolicy: 'network-only' });
      expect([lost, textsOf(data)]).toEqual([1, ['once']]);
    },
  );

  describe('Relay', () => {
    // As loadNext of usePaginationFragment does: packages/react-relay/relay-hooks/useLoadMoreFunction.js in github.com/facebook/relay.
    test('reads the next page of a connection through the node that it belongs to', async () => {
      const { relay, relayDocument, apollo } = clients;
      const { id } = await create('relay.page');
      const befriend = gql('mutation ($input: FriendshipInput!) { befriend(input: $input) { changed } }');
      for (const handle of ['relay.1', 'relay.2', 'relay.3']) {
        const input = { user: id, friend: (await create(handle)).id };
        await apollo.mutate({ mutation: befriend, variables: { input } });
      }
      const answer = await fetchQuery(relay, await relayDocument('pageUserQuery'), { id }).toPromise();
      const fragment = (await relayDocument('page_friends')) as ReaderFragment;
      const selector = getSingularSelector(fragment, (answer as { readonly user: unknown }).user);
      const friends = (): Friends => (relay.lookup(selector ?? expect.fail()).data as { friends: Friends }).friends;
      expect(friends()).toMatchObject({ edges: { length: 2 }, pageInfo: { hasNextPage: true } });

      const { paginationRequest, paginationMetadata } = getPaginationMetadata(fragment, 'this test');
      const after = friends().pageInfo.endCursor;
      const variables = getPaginationVariables('forward', 2, after, {}, {}, paginationMetadata);
      await fetchQuery(relay, paginationRequest, { ...variables, id }).toPromise();
      const names = friends().edges.map(({ node }) => node.name);
      expect(names).toEqual(["relay.3's name", "relay.2's name", "relay.1's name"]);
      expect(friends().pageInfo.hasNextPage).toBe(false);
    });

    test('shows an answer before its deferred part', async () => {
      const { relay, relayDocument } = clients;
      const { id } = await create('relay.defer');
      const fragment = (await relayDocument('page_name')) as ReaderFragment;
      const seen: unknown[] = [];
      const asked = fetchQuery(relay, await relayDocument('pageDeferredQuery'), { id });
      await new Promise<void>((resolve, reject) => {
        asked.subscribe({
          next: (answer) => {
            const { user } = answer as { readonly user: { readonly handle: string } };
            const selector = getSingularSelector(fragment, user) ?? expect.fail();
            seen.push({ handle: user.handle, ...relay.lookup(selector).data });
          },
          error: reject,
          complete: resolve,
        });
      });
      const handle = 'relay.defer';
      expect(seen).toEqual([{ handle }, { handle, name: "relay.defer's name" }]);
    });
  });

  test('only pages at the address of the proxy may connect', async () => {
    const { origin } = new URL(served.url);
    const token = await served.token(3_600);
    const connect = async (from: string): Promise<unknown> => {
      const socket = new WebSocket(served.url.replace('http', 'ws'), 'graphql-transport-ws', { origin: from });
      const outcome = await once(socket, 'open').then(() => 'open', String);
      socket.terminate();
      return outcome;
    };
    const post = async (from: string): Promise<number> => {
      const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}`, origin: from };
      const body = JSON.stringify({ query: '{ __typename }' });
      return (await fetch(served.url, { method: 'POST', headers, body })).status;
    };
    expect([await post(origin), await connect(origin)]).toEqual([200, 'open']);
    const stranger = 'https://stranger.example.org';
    expect([await post(stranger), await connect(stranger)]).toEqual([403, expect.stringContaining('403')]);
  });

  describe('clients of unsupported protocols get an error that names the alternative:', () => {
    const query = '{ __typename }';

    test('Apollo Client that sends several operations in one request', async () => {
      const authorization = `Bearer ${await served.token(3_600)}`;
      const link = new BatchHttpLink({ uri: served.url, headers: { authorization } });
      const client = new ApolloClient({ cache: new InMemoryCache(), link });
      const asked = ['a', 'b']
        .map((handle) => gql(`{ user(handle: "${handle}") { id } }`))
        .map((each) => client.query({ query: each }));
      const reasons = (await Promise.allSettled(asked)).map(
        (each) => (each as PromiseRejectedResult).reason as unknown,
      );
      expect(reasons.map((reason) => inspect(reason, { depth: 9 }))).toEqual([
        expect.stringContaining('send each by itself'),
        expect.stringContaining('send each by itself'),
      ]);
    });

    test('graphql-sse in single connection mode', async () => {
      const headers = { authorization: `Bearer ${await served.token(3_600)}` };
      const client = createStreams({ url: served.url, headers, singleConnection: true, retryAttempts: 0 });
      await expect(client.iterate({ query }).next()).rejects.toThrow('set singleConnection to false');
    });

    test('a WebSocket of subscriptions-transport-ws', async () => {
      const socket = new WebSocket(served.url.replace('http', 'ws'), 'graphql-ws');
      const [message] = (await once(socket, 'message')) as [Buffer];
      expect(String(message)).toContain('use the subprotocol graphql-transport-ws');
      await once(socket, 'close');
    });
  });

  test('subscriptions continue with a new token when theirs expires', async () => {
    const closed: unknown[] = [];
    clients.live.on('closed', (event) => closed.push((event as CloseEvent).code));
    const { id: author, commit: fromCommit } = await create('expiring');
    const before = served.tokens();
    const { received, stop } = await followWithAll(clients, { authors: [author], fromCommit });
    // One for each WebSocket and one for the server-sent events, and then the next ones.
    await waitFor('new tokens', () => closed.includes(4403) && served.tokens() >= before + 6, timeoutMs);
    const post = (await postingBy(clients)).get('urql');
    await post?.({ author, text: 'later' });
    await waitFor('all to receive it', () => [...received.values()].every((texts) => texts.length > 0), timeoutMs);
    stop();
    expect(new Set([...received.values()].flat())).toEqual(new Set(['later']));
  });

  test('all write once and miss no change while the leader is killed', { timeout: 3 * timeoutMs }, async () => {
    const { cluster } = served;
    const posts = await postingBy(clients);
    const written = new Map<string, string[]>();
    const authors: string[] = [];
    let fromCommit = '';
    for (const library of posts.keys()) {
      const { id, commit } = await create(`author.${authors.length}`);
      authors.push(id);
      fromCommit ||= commit;
      written.set(library, []);
    }
    const { received, stop } = await followWithAll(clients, { authors, fromCommit });
    const ending = new AbortController();
    const writing = Promise.all(
      [...posts].map(async ([library, post], nth) => {
        const texts = written.get(library) ?? [];
        while (!ending.signal.aborted) {
          const text = `${library} ${texts.length}`;
          await post({ author: authors[nth] ?? '', text });
          texts.push(text);
        }
      }),
    );
    const allWrite = (what: string): Promise<unknown> => {
      const counts = [...written.values()].map((texts) => texts.length);
      const haveWritten = (): boolean =>
        [...written.values()].every((texts, nth) => texts.length > (counts[nth] ?? 0) + 2);
      return Promise.race([writing, waitFor(what, haveWritten, timeoutMs)]);
    };
    await allWrite('all to write');
    const leader = await cluster.leader();
    await leader.kill();
    await allWrite('all to write under the next leader');
    ending.abort();
    await writing;

    const query = gql('query ($id: ID!) { user(id: $id) { statuses(first: 1000) { totalCount nodes { text } } } }');
    for (const [nth, texts] of [...written.values()].entries()) {
      const { data } = await clients.apollo.query({
        query,
        variables: { id: authors[nth] },
        fetchPolicy: 'network-only',
      });
      expect(data).toMatchObject({ user: { statuses: { totalCount: texts.length } } });
      expect(textsOf(data).toReversed()).toEqual(texts.slice(-1_000));
    }
    const all = [...written.values()].flat().sort();
    const lacking = (): readonly string[] =>
      [...received].filter(([, texts]) => new Set(texts).size < all.length).map(([library]) => library);
    await waitFor('all to receive all statuses', () => lacking().length === 0, timeoutMs);
    stop();
    for (const [library, texts] of received) expect([library, [...new Set(texts)].sort()]).toEqual([library, all]);
  });
});

interface Friends {
  readonly edges: readonly { readonly node: { readonly name: string } }[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string };
}

/** The statuses of the user in an answer, newest first. */
function textsOf(data: unknown): readonly string[] {
  const { user } = data as { readonly user: { readonly statuses: { readonly nodes: readonly { text: string }[] } } };
  return user.statuses.nodes.map(({ text }) => text);
}
