// Goal: a client may use the id of an operation again as soon as either side has ended it.
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { serveGateway } from '../testing/served-gateway.ts';

const [users, count] = [
  'subscription { entitiesChanged(types: ["User"]) { kind } }',
  'query @live { users { totalCount } }',
];
const subscribe = (id: string, query: string) => ({ id, type: 'subscribe', payload: { query } });

async function connected() {
  const gateway = await serveGateway();
  const socket = new WebSocket(`${gateway.url}/graphql`, 'graphql-transport-ws');
  onTestFinished(async () => {
    socket.terminate();
    await gateway.close();
  });
  const [[upgrade]] = await Promise.all([once(socket, 'upgrade'), once(socket, 'open')]);
  const { socket: connection } = upgrade as IncomingMessage;
  const got: { readonly id?: string; readonly type: string; readonly payload?: { readonly data?: unknown } }[] = [];
  socket.on('message', (text: Buffer) => got.push(JSON.parse(String(text))));
  /** Sends the messages in one packet. */
  const say = (...messages: readonly object[]): void => {
    connection.cork();
    for (const message of messages) socket.send(JSON.stringify(message));
    connection.uncork();
  };
  say({ type: 'connection_init' });
  await once(socket, 'message');
  const heard = (id: string) => got.flatMap((each) => (each.id === id ? [each.payload?.data ?? each.type] : []));
  let asked = 0;
  /** Resolves when a query that is sent now has been answered. */
  const settle = async (): Promise<void> => {
    say(subscribe(`query ${++asked}`, '{ __typename }'));
    await expect.poll(() => heard(`query ${asked}`), { interval: 2 }).toContain('complete');
  };
  const create = () => gateway.post('mutation { createUser(input: { handle: "ada", name: "Ada" }) { __typename } }');
  return { create, gateway, heard, say, settle, socket };
}

test.each([
  ['a subscription that is running', users, true],
  ['a subscription that has yet to begin', users, false],
  ['a live query that is running', count, true],
  ['a live query that has yet to begin', count, false],
  ['a query that has yet to be answered', '{ users { totalCount } }', false],
  ['an operation that has yet to be refused', '{ nobody }', false],
])('a subscription that takes the id of %s gets each event once, and is not ended', async (_, former, hasBegun) => {
  const { create, gateway, heard, say, settle } = await connected();
  const renewal = [{ id: '1', type: 'complete' }, subscribe('1', users)];
  say(subscribe('1', former), ...(hasBegun ? [] : renewal));
  await settle();
  const before = hasBegun && former === count ? 1 : 0;
  await expect.poll(() => heard('1'), { interval: 2 }).toHaveLength(before);
  if (hasBegun) say(...renewal);
  await settle();
  await create();
  await expect.poll(() => heard('1').length, { interval: 2 }).toBeGreaterThan(before);
  await settle();
  expect(heard('1').slice(before)).toEqual([{ entitiesChanged: { kind: 'ADDED' } }]);
  say({ id: '1', type: 'complete' });
  await expect.poll(() => gateway.service.followers, { interval: 2 }).toBe(0);
});

test.each(['1', '__proto__', 'o1', '"é\\', 'x'.repeat(200)])(
  'the id %j is free after its answer, but not while it is in use',
  async (id) => {
    const { heard, say, socket } = await connected();
    const all = [{ __typename: 'Query' }, 'complete', 'error', { users: { totalCount: 0 } }];
    for (const [nth, query] of ['{ __typename }', '{ nobody }', count].entries()) {
      say(subscribe(id, query));
      await expect.poll(() => heard(id), { interval: 2 }).toEqual(all.slice(0, 2 + nth));
    }
    say(subscribe(id, count));
    expect((await once(socket, 'close'))[0]).toBe(4409);
  },
);
