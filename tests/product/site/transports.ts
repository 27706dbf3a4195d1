/** The ways in which a request reaches a node. */
import { createClient } from 'graphql-ws';
import { WebSocket } from 'ws';
import { connect, type Client, type GraphResult } from '#server/client/client.ts';
import type { Request } from './documents.ts';

export interface Sending {
  readonly url: string;
  readonly urls: readonly string[];
  readonly request: Request;
  readonly token: string | null;
  /** The commit that the answer must include. */
  readonly atLeast: string;
  readonly key: string;
}

const timeoutMs = 20_000;

export const transports = {
  POST: (sending: Sending) => overHttp(sending, '', { method: 'POST', body: JSON.stringify(sending.request) }),
  /** The answer to a mutation never arrives, so it is sent to the next node under the same key. */
  async 'a lost answer'(sending: Sending): Promise<GraphResult> {
    const { url, urls } = sending;
    await transports.POST(sending);
    return transports.POST({ ...sending, url: urls[(urls.indexOf(url) + 1) % urls.length] ?? url });
  },
  GET(sending: Sending) {
    const { query, variables = {}, extensions } = sending.request;
    const search = new URLSearchParams({ query, variables: JSON.stringify(variables) });
    if (extensions !== undefined) search.set('extensions', JSON.stringify(extensions));
    return overHttp(sending, `?${search.toString()}`, {});
  },
  async WebSocket({ atLeast, request, token, url }: Sending): Promise<GraphResult> {
    const connectionParams = token === null ? {} : { token };
    const client = createClient({
      url: `${url.replace('http', 'ws')}/graphql`,
      webSocketImpl: WebSocket,
      connectionParams,
      retryAttempts: 0,
    });
    try {
      const instaface = { ...request.extensions?.instaface, atLeast };
      const { value } = await client.iterate({ ...request, extensions: { instaface } }).next();
      return value;
    } catch (error) {
      if (Array.isArray(error)) return { errors: error };
      const isRefused = typeof error === 'object' && error !== null && 'code' in error && error.code === 4403;
      if (isRefused) return { errors: [{ message: 'the token is refused', extensions: { code: 'UNAUTHENTICATED' } }] };
      throw error;
    } finally {
      await client.dispose();
    }
  },
  async 'the client'(sending: Sending): Promise<GraphResult> {
    const client = clientOf(sending);
    return client.ask(sending.request).finally(() => client.close());
  },
};

export function clientOf({ atLeast, token, urls }: Pick<Sending, 'atLeast' | 'token' | 'urls'>): Client {
  return connect(urls, { token: () => token, atLeast: () => atLeast });
}

async function overHttp(
  { atLeast, key, token, url }: Sending,
  search: string,
  init: RequestInit,
): Promise<GraphResult> {
  const headers = {
    'content-type': 'application/json',
    'instaface-at-least': atLeast,
    'idempotency-key': key,
    ...(token === null ? {} : { authorization: `Bearer ${token}` }),
  };
  const response = await fetch(`${url}/graphql${search}`, { ...init, headers, signal: AbortSignal.timeout(timeoutMs) });
  const text = await response.text();
  if (response.status === 503) throw new Error(text);
  return JSON.parse(text);
}
