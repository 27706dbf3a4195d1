/** The ways in which a client can send operations. Each returns once all are answered, and leaves its connections open. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { Agent, request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';

export interface Sent {
  readonly query: string;
  readonly variables?: object;
  /** On a WebSocket, they are the parameters of the connection too. */
  readonly extensions?: object;
  readonly headers?: Readonly<Record<string, string>>;
  /** The id of the operation on a WebSocket. */
  readonly id?: string;
  /** It is a subscription that gets an event at once. */
  readonly hasEvents?: boolean;
}

export interface Sending {
  /** The first answer to each operation. A silent subscription has none. */
  readonly answers: readonly string[];
  readonly close: () => void;
}

export type Route = (url: string, operations: readonly Sent[]) => Promise<Sending>;

const isSilent = ({ hasEvents = false, query }: Sent): boolean => query.startsWith('subscription') && !hasEvents;
const bodyOf = ({ query, variables, extensions }: Sent): object => ({ query, variables, extensions });

/** Sends each operation three times, since caches keep only what comes again. */
function repeated(change: (sent: Sent) => Sent): Route {
  return async (url, operations) => {
    const agent = new Agent({ keepAlive: true });
    const answers: string[] = [];
    for (const sent of operations)
      for (let round = 0; round < 3; round++) answers.push(await text(await post(url, change(sent), agent)));
    return { answers, close: () => agent.destroy() };
  };
}

async function post(url: string, sent: Sent, agent: Agent, accept = 'multipart/mixed, */*'): Promise<IncomingMessage> {
  const headers = { 'content-type': 'application/json', accept, ...sent.headers };
  const asked = request(`${url}/graphql`, { method: 'POST', headers, agent }).end(JSON.stringify(bodyOf(sent)));
  return (await once(asked, 'response'))[0] as IncomingMessage;
}

const serverSentEvents: Route = async (url, operations) => {
  const agent = new Agent();
  const answers: string[] = [];
  for (const sent of operations) {
    const response = (await post(url, sent, agent, 'text/event-stream')).on('error', () => {});
    if (isSilent(sent)) continue;
    let events = '';
    await new Promise<void>((resolve) => {
      response.on('end', resolve).on('data', (part) => /data: .*\n\n/.test((events += String(part))) && resolve());
    });
    answers.push(events);
  }
  return { answers, close: () => agent.destroy() };
};

function webSockets(operationsPerSocket: number): Route {
  return async (url, operations) => {
    const sockets: WebSocket[] = [];
    const answers: string[] = [];
    for (const [nth, sent] of operations.entries()) {
      if (nth % operationsPerSocket === 0) sockets.unshift(await openSocket(url, sent));
      const [socket] = sockets;
      const id = `${nth}${sent.id ?? ''}`;
      socket?.send(JSON.stringify({ id, type: 'subscribe', payload: bodyOf(sent) }));
      if (socket === undefined || isSilent(sent)) continue;
      let answer = '';
      while (!answer.includes(`"id":"${id}"`)) answer = String((await once(socket, 'message'))[0]);
      answers.push(answer);
    }
    return { answers, close: () => sockets.forEach((socket) => socket.terminate()) };
  };
}

async function openSocket(url: string, { headers = {}, extensions }: Sent): Promise<WebSocket> {
  const socket = new WebSocket(`${url}/graphql`, 'graphql-transport-ws', { headers });
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'connection_init', payload: extensions }));
  await once(socket, 'message');
  return socket;
}

export const routesOfStreams = {
  'server-sent events': serverSentEvents,
  'shared WebSockets': webSockets(50),
  'a WebSocket for each': webSockets(1),
} satisfies Record<string, Route>;

export const routesOfQueries = {
  POST: repeated((sent) => sent),
  'persisted queries': repeated((sent) => {
    const persistedQuery = { version: 1, sha256Hash: hash('sha256', sent.query) };
    return { ...sent, extensions: { ...sent.extensions, persistedQuery } };
  }),
  ...routesOfStreams,
} satisfies Record<string, Route>;
