import { once } from 'node:events';
import { isIP, createServer } from 'node:net';
import type { PeerAddress } from './config.ts';

/** Reads `host:port` and `[::1]:port`; null when it is neither. */
export function readAddress(text: string): PeerAddress | null {
  const match = /^(?:\[([0-9a-fA-F:.%]+)\]|([^\s:/@[\]]+)):(\d{1,5})$/.exec(text.trim());
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || !isPort(port)) return null;
  return { host, port };
}

export function writeAddress({ host, port }: PeerAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export function isPort(port: number): boolean {
  return Number.isInteger(port) && port >= 0 && port <= 65_535;
}

/** Whether the host is reachable only from this machine. */
export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d{1,3}){3}|::1|::ffff:127(\.\d{1,3}){3})$/i.test(host);
}

/** Whether the text is an IP address, or a network such as `10.0.0.0/8`. */
export function isNetwork(text: string): boolean {
  const [address = '', prefix, ...more] = text.split('/');
  const bits = { 0: -1, 4: 32, 6: 128 }[isIP(address)] ?? -1;
  return (
    bits > 0 && more.length === 0 && (prefix === undefined || (/^\d{1,3}$/.test(prefix) && Number(prefix) <= bits))
  );
}

/** Whether the host stands for all addresses of the machine. Peers cannot dial such a host. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::' || host === '';
}

/** The address at which this machine reaches a node that listens there. */
export function localUrl({ host, port }: PeerAddress): string {
  const loopback = host === '::' ? '::1' : '127.0.0.1';
  return `http://${writeAddress({ host: isWildcard(host) ? loopback : host, port })}`;
}

/** Reads `id=value,id=value` as a map; null if an item is invalid or an id occurs twice. */
export function readPairs(text: string): ReadonlyMap<string, string> | null {
  const pairs = new Map<string, string>();
  for (const item of text.split(',').map((part) => part.trim())) {
    if (item === '') continue;
    const offset = item.indexOf('=');
    const id = item.slice(0, offset).trim();
    const value = item.slice(offset + 1).trim();
    if (offset < 1 || !isNodeId(id) || value === '' || pairs.has(id)) return null;
    pairs.set(id, value);
  }
  return pairs;
}

export function isNodeId(text: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(text);
}

/** Reads an origin: an http or https URL without path, query or user. Null if the text is not an origin. */
export function readOrigin(text: string): string | null {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol)) return null;
  if (url.pathname !== '/' || url.search !== '' || url.hash !== '' || url.username !== '') return null;
  return url.origin;
}

/** Reads the origin of a page. The scheme may be that of an app in a web view, as in `capacitor://localhost`. */
export function readPageOrigin(text: string): string | null {
  const isApp = /^(?!https?:|file:)[a-z][a-z\d+.-]*:\/\/[\w.-]+$/i.test(text);
  return isApp ? text.toLowerCase() : readOrigin(text);
}

/** Listens at the address for a moment. Rejects with the error of the system, such as EADDRINUSE. */
export async function checkPortIsFree({ host, port }: PeerAddress): Promise<void> {
  // A client that connects in this moment would keep the server from closing.
  const server = createServer((socket) => socket.destroy());
  await once(server.listen({ host, port, exclusive: true }), 'listening');
  await once(server.close(), 'close');
}

/** The code with which `checkPortIsFree` fails; null if the address is free. */
export function listenError(address: PeerAddress): Promise<string | null> {
  return checkPortIsFree(address).then(
    () => null,
    (error: NodeJS.ErrnoException) => error.code ?? error.message,
  );
}
