// Goal: a client connects over a slow link, and soon leaves a node that hangs on a quick one. Method: a fake clock and WebSocket.
import { expect, onTestFinished, test, vi } from 'vitest';
import { Connection } from './connection.ts';

function connectOver(link: { readonly roundTripMs: number }): Connection {
  class SlowSocket {
    static readonly OPEN = 1;
    readonly readyState = SlowSocket.OPEN;
    onopen?: () => void;
    onmessage?: (event: { readonly data: string }) => void;

    constructor() {
      setTimeout(() => this.onopen?.(), 3 * link.roundTripMs);
    }

    send(text: string): void {
      const type = { connection_init: 'connection_ack', ping: 'pong' }[(JSON.parse(text) as { type: string }).type];
      if (type) setTimeout(() => this.onmessage?.({ data: JSON.stringify({ type }) }), link.roundTripMs);
    }

    close(): void {}
  }
  vi.useFakeTimers();
  vi.stubGlobal('WebSocket', SlowSocket);
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  const connection = new Connection(['http://node.test'], {
    leavesSilent: true,
    token: async () => null,
    onOpen: () => {},
  });
  connection.subscribe({ query: 'subscription { event }' }, { next: () => {}, error: () => {}, complete: () => {} });
  return connection;
}

test.each([1_000, 2_500])('a client connects over a link with a round trip of %i ms', async (roundTripMs) => {
  const connection = connectOver({ roundTripMs });
  await vi.advanceTimersByTimeAsync(30_000);
  expect(connection.state).toMatchObject({ kind: 'live', roundTripMs });
});

test('once the link is quick again, a node that hangs is left as soon as before', async () => {
  const link = { roundTripMs: 2_500 };
  const connection = connectOver(link);
  await vi.advanceTimersByTimeAsync(30_000);
  link.roundTripMs = 10;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(connection.state.kind).toBe('live');
  link.roundTripMs = 60_000;
  await vi.advanceTimersByTimeAsync(7_100);
  expect(connection.state.kind).not.toBe('live');
});
