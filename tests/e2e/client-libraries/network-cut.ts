import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export interface Cable {
  readonly url: string;
  /** While it is cut, nothing passes in either direction, and no side is notified. */
  readonly cut: (isCut: boolean) => void;
  readonly close: () => void;
}

/** A way to a node that can be cut like a network cable. */
export async function cableTo(nodeUrl: string): Promise<Cable> {
  const { hostname, port } = new URL(nodeUrl);
  const sockets = new Set<Socket>();
  let isCut = false;
  const server = createServer((near) => {
    const far = connect(Number(port), hostname);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from);
      from.on('error', () => to.destroy());
      from.on('close', () => {
        sockets.delete(from);
        // The end of a connection does not pass either.
        if (!isCut) to.destroy();
      });
      from.on('data', (data) => to.write(data));
      if (isCut) from.pause();
    }
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cut: (next) => {
      isCut = next;
      for (const socket of sockets)
        if (isCut) socket.pause();
        else socket.resume();
    },
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
