import { connect, createServer, type Server, type Socket } from 'node:net';

/**
 * Forwards MySQL connections. After `freezeNext`, the client whose COMMIT comes next receives no more answers on that
 * connection. Later connections are forwarded normally, or to another server after `switchTo`.
 */
export class FrozenCommitProxy {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #target: URL;
  #freeze: 'never' | 'commit-arrives' | 'commit-is-lost' = 'never';
  frozen = 0;

  private constructor(server: Server, target: URL) {
    this.#server = server;
    this.#target = target;
  }

  static async start(target: URL): Promise<FrozenCommitProxy> {
    const server = createServer();
    const proxy = new FrozenCommitProxy(server, target);
    server.on('connection', (client) => proxy.#pass(client));
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    return proxy;
  }

  get port(): number {
    const address = this.#server.address();
    if (typeof address !== 'object' || address === null) throw new Error('the proxy listens');
    return address.port;
  }

  /**
   * Whether the server receives the next COMMIT (`arrives`) or not (`is-lost`). The client gets no answer in either
   * case.
   */
  freezeNext(how: 'commit-arrives' | 'commit-is-lost'): void {
    this.#freeze = how;
  }

  /** Existing connections are not affected. */
  switchTo(target: URL): void {
    this.#target = target;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #pass(client: Socket): void {
    const upstream = connect(Number(this.#target.port), this.#target.hostname);
    let frozen = false;
    for (const socket of [client, upstream]) {
      this.#sockets.add(socket);
      socket.on('error', () => {});
    }
    client.on('data', (data: Buffer) => {
      const how = this.#freeze;
      if (how !== 'never' && isCommit(data)) {
        this.#freeze = 'never';
        frozen = true;
        this.frozen += 1;
        if (how === 'commit-is-lost') return;
      }
      upstream.write(data);
    });
    upstream.on('data', (data) => {
      if (!frozen) client.write(data);
    });
    upstream.on('close', () => {
      if (!frozen) client.destroy();
    });
    // If a frozen client disconnects, its session stays open on the server, like after a power loss of the client's
    // machine.
    client.on('close', () => {
      if (!frozen) upstream.destroy();
    });
  }
}

/**
 * A COM_QUERY packet: three bytes of length, a number, 0x03, the text. Where the server knows query attributes (MySQL 8.0.23), their
 * number, 0, and the number of their sets, 1, precede the text.
 */
function isCommit(packet: Buffer): boolean {
  return ['\u0003commit', '\u0003\u0000\u0001commit'].includes(packet.subarray(4).toString('latin1'));
}
