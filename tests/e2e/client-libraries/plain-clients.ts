import { ApolloClient, HttpLink, InMemoryCache } from '@apollo/client';
import { PersistedQueryLink } from '@apollo/client/link/persisted-queries';
import { Client as UrqlClient, fetchExchange } from '@urql/core';
import { persistedExchange } from '@urql/exchange-persisted';
import { createHash } from 'node:crypto';
import { createClient as createStreams, type Client as StreamClient } from 'graphql-sse';
import { createClient as createSocket, type Client as SocketClient } from 'graphql-ws';

interface Followed {
  readonly query: string;
  readonly variables?: Readonly<Record<string, unknown>> | null;
}

interface Listener {
  next(result: { readonly data?: unknown }): void;
}

const pauseBefore = (tries: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, Math.min(100 * 2 ** tries, 5_000)));

/** Clients that follow the table «Other languages» of docs/reference/clients.md by themselves. */
export function plainClients({ url, token }: { readonly url: string; readonly token: () => Promise<string> }): {
  readonly live: SocketClient;
  readonly sse: StreamClient;
} {
  const live = createSocket({
    url: url.replace('http', 'ws'),
    connectionParams: async () => ({ token: await token() }),
    shouldRetry: () => true,
    retryAttempts: Infinity,
    retryWait: pauseBefore,
    keepAlive: 5_000,
    on: {
      pong: (isReceived, payload) => {
        const { leaderHeardMs = 0 } = (payload?.['instaface'] ?? {}) as { readonly leaderHeardMs?: number };
        if (isReceived && leaderHeardMs > 5_000) live.terminate();
      },
    },
  });
  const sse = createStreams({
    url,
    singleConnection: false,
    headers: async () => ({ authorization: `Bearer ${await token()}` }),
    retryAttempts: Infinity,
    retry: pauseBefore,
  });
  return { live: continuing(live), sse: continuing(sse) };
}

/** After a lost connection, subscriptions with the variable `$fromCommit` go on from the last commit received. */
function continuing<Client extends SocketClient | StreamClient>(client: Client): Client {
  const subscribe = (payload: Followed, listener: Listener): (() => void) => {
    let fromCommit = payload.variables?.['fromCommit'];
    const variables = {
      ...payload.variables,
      get fromCommit() {
        return fromCommit;
      },
    };
    const next = (result: { readonly data?: unknown }): void => {
      const [event] = Object.values(result.data ?? {}) as { readonly commit?: { readonly index: string } }[];
      fromCommit = event?.commit?.index ?? fromCommit;
      listener.next(result);
    };
    return client.subscribe({ ...payload, variables }, { ...listener, next } as never);
  };
  return { ...client, subscribe } as Client;
}

/** Clients that send the hash of a document instead of its text, as these libraries do by themselves. */
export function hashingClients(
  url: string,
  token: string,
): { readonly apollo: ApolloClient; readonly urql: UrqlClient } {
  const headers = { authorization: `Bearer ${token}` };
  const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
  const link = new PersistedQueryLink({ sha256 }).concat(new HttpLink({ uri: url, headers }));
  return {
    apollo: new ApolloClient({ cache: new InMemoryCache(), link }),
    urql: new UrqlClient({
      url,
      preferGetMethod: false,
      fetchOptions: { headers },
      exchanges: [persistedExchange(), fetchExchange],
    }),
  };
}
