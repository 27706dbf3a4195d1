import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { WebSocketServer, type WebSocket } from 'ws';

type Reply = { readonly status?: number; readonly body: unknown } | 'hang up' | 'hang' | 'hang in the body';

interface Sent {
  readonly type: string;
  readonly id: string;
  readonly payload: {
    readonly token?: string;
    readonly query?: string;
    readonly variables?: object;
    readonly extensions: { readonly instaface: object };
  };
}

export interface Script {
  /** The answers to requests over HTTP, in order; the last one is repeated. */
  readonly replies?: readonly Reply[];
  /** What the node says of itself. */
  readonly leaderHeardMs?: number;
  readonly warming?: true;
  readonly cluster?: string;
  /** It accepts no other token. */
  readonly token?: string;
}

export const failed = (code: string, details: object = {}): Reply => ({
  body: { data: null, errors: [{ message: 'no', extensions: { code, ...details } }] },
});
export const done = { body: { data: { done: true } } };

/** A node that speaks the protocols by a script, and records what it receives. */
export async function scriptedNode(id: string, script: Script = {}) {
  const { replies = [done], leaderHeardMs = 0, cluster = 'c1', token, warming } = script;
  const requests: { readonly body: string; readonly headers: Readonly<Record<string, unknown>> }[] = [];
  const nodes = [{ id, publicUrl: 'http://127.0.0.1:1' }];
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const body = await text(request);
    const isAboutNodes = body.includes('publicUrl');
    const next = replies[Math.min(requests.length, replies.length - 1)] ?? done;
    const reply = isAboutNodes ? { body: { data: { cluster: { id: cluster, nodes } } } } : next;
    if (!isAboutNodes) requests.push({ body, headers: request.headers });
    if (reply === 'hang') return;
    if (reply === 'hang in the body') return void response.write('{"data":');
    if (reply === 'hang up') return void request.socket.destroy();
    const content = typeof reply.body === 'string' ? reply.body : JSON.stringify(reply.body);
    response.writeHead('status' in reply ? (reply.status ?? 200) : 200, { connection: 'close' }).end(content);
  };
  const server = createServer((request, response) => void answer(request, response));
  const sockets = new WebSocketServer({ server });
  const [sent, open] = [[] as Sent[], new Set<WebSocket>()];
  sockets.on('connection', (socket) => {
    open.add(socket);
    const say = (message: object): void => socket.send(JSON.stringify(message));
    const payload = { instaface: { cluster, node: id, index: '7', leaderHeardMs, warming } };
    socket.on('message', (data: Buffer) => {
      const message = JSON.parse(data.toString()) as Sent;
      if (message.type === 'ping') return say({ type: 'pong', payload });
      sent.push(message);
      if (message.type !== 'connection_init') return;
      if (token !== undefined && message.payload.token !== token) socket.close(4403, 'the token has expired');
      else say({ type: 'connection_ack', payload });
    });
  });
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const stop = (): void => {
    for (const socket of open) socket.terminate();
    server.closeAllConnections();
    server.close();
  };
  onTestFinished(stop);
  /** Sends a message about the latest subscription. */
  const say = (type: string, payload?: unknown): void => {
    const latest = sent.findLast((message) => message.type === 'subscribe')?.id;
    for (const socket of open) socket.send(JSON.stringify({ type, id: latest, payload }));
  };
  const sendEvent = (event: number, commit?: string): void =>
    say('next', { data: { event }, extensions: { instaface: { node: id, index: commit, commit } } });
  const asked = () =>
    sent.filter(({ type }) => type === 'subscribe').map(({ payload }) => payload.extensions.instaface);
  return {
    url: `http://127.0.0.1:${(server.address() as { port: number }).port}`,
    requests,
    sent,
    asked,
    say,
    sendEvent,
    stop,
  };
}
