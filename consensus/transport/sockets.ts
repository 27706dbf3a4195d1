import { once } from 'node:events';
import { createServer, connect as connectTcp, isIP, type AddressInfo, type Server, type Socket } from 'node:net';
import { TLSSocket, connect as connectTls, createServer as createTlsServer } from 'node:tls';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** PEM texts. Both sides must present a certificate signed by `ca`; a client without one fails in the TLS handshake. */
export interface LinkTls {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/** This node cannot listen on the address. `code` is the system's, such as EADDRINUSE. */
class ListenFailed extends Error {
  readonly code: string;

  constructor(address: Address, cause: NodeJS.ErrnoException) {
    const why = cause.code === 'EADDRINUSE' ? 'another process listens there' : cause.message;
    super(`links cannot listen on ${address.host}:${address.port}: ${why}`, { cause });
    this.name = 'ListenFailed';
    this.code = cause.code ?? 'LISTEN_FAILED';
  }
}

/** Starts listening. The server emits raw sockets, which `acceptorFor` makes ready for frames. */
export async function listen(address: Address): Promise<Server> {
  const server = createServer({ noDelay: true }).listen({ host: address.host, port: address.port });
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    throw new ListenFailed(address, error);
  });
  // Later errors of a listening socket, such as too many open files, affect only one accepted connection.
  server.on('error', () => {});
  return server;
}

export function addressOf(server: Server): Address {
  const address = server.address() as AddressInfo;
  return { host: address.address, port: address.port };
}

/** Opens a socket to a peer. `onReady` is called once it can carry frames. Errors are reported by events of the socket. */
export function dial(address: Address, tls: LinkTls | null, onReady: () => void): Socket {
  if (tls === null) {
    return connectTcp({ host: address.host, port: address.port, noDelay: true }, onReady);
  }
  const servername = isIP(address.host) === 0 ? { servername: address.host } : {};
  const socket = connectTls(
    { ...tls, ...servername, host: address.host, port: address.port, minVersion: 'TLSv1.3' },
    onReady,
  );
  socket.setNoDelay(true);
  return socket;
}

/**
 * Makes accepted sockets ready for frames: at once with TCP, and after checking the client's certificate with TLS. `tls` is called for each
 * socket, because certificates are renewed. `onRefused` is called with the remote address and OpenSSL's code if a certificate is refused.
 */
export function acceptorFor(
  tls: () => LinkTls | null,
  onRefused: (remote: string, code: string) => void,
): (raw: Socket, onReady: (socket: Socket) => void) => void {
  let used = tls();
  if (used === null) return (raw, onReady) => onReady(raw);
  const waiting = new Map<string, (socket: Socket) => void>();
  const minVersion = 'TLSv1.3';
  // This server does not listen. It receives the sockets of the plain server, which counts and limits them first.
  const server = createTlsServer({ ...used, requestCert: true, rejectUnauthorized: true, minVersion });
  server.on('tlsClientError', (_error, socket) => {
    // A string, whatever the types say.
    const refusal: unknown = socket.authorizationError;
    if (typeof refusal === 'string') onRefused(socket.remoteAddress ?? 'unknown', refusal);
    socket.destroy();
  });
  server.on('secureConnection', (socket) => waiting.get(remoteOf(socket))?.(socket));
  return (raw, onReady) => {
    const now = tls();
    if (now !== null && now !== used) server.setSecureContext({ ...now, minVersion });
    used = now;
    // The remote address identifies an open socket on a port, and both the raw socket and the TLS socket know it.
    const remote = remoteOf(raw);
    waiting.set(remote, onReady);
    raw.once('close', () => {
      if (waiting.get(remote) === onReady) waiting.delete(remote);
    });
    server.emit('connection', raw);
  };
}

function remoteOf(socket: Socket): string {
  return `${socket.remoteAddress ?? ''} ${socket.remotePort ?? 0}`;
}

/** A value that only the two ends of this TLS session can compute. Empty without TLS. */
export function channelBindingOf(socket: Socket): Buffer {
  if (!(socket instanceof TLSSocket)) return Buffer.alloc(0);
  return socket.exportKeyingMaterial(32, 'EXPORTER-instaface-link', Buffer.alloc(0));
}
