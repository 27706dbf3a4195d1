import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';
import { ownCopy } from '#server/graph/heap-bytes.ts';

interface AddressedRequest extends Pick<IncomingMessage, 'headers'> {
  readonly socket: Pick<IncomingMessage['socket'], 'remoteAddress'>;
}

/** At most this many entries of `X-Forwarded-For` are examined, from the last one backwards. */
const proxiesMax = 32;

/** Finds the IP address of the client: the one that opened the connection or, behind trusted proxies, the one that they forward for. */
export class ClientAddresses {
  readonly #proxies: BlockList | null;

  /** `trustedProxies`: IP addresses, and networks such as `10.0.0.0/8`. The caller has validated them. */
  constructor(trustedProxies: readonly string[]) {
    this.#proxies = trustedProxies.length === 0 ? null : new BlockList();
    for (const text of trustedProxies) {
      const [address = '', prefix] = text.split('/');
      if (prefix === undefined) this.#proxies?.addAddress(address, familyOf(address));
      else this.#proxies?.addSubnet(address, Number(prefix), familyOf(address));
    }
  }

  /**
   * Undefined once the connection is closed. Each proxy appends the IP address that it received the request from. So the last IP address that is
   * not a trusted proxy is the client's.
   */
  of({ headers, socket }: AddressedRequest): string | undefined {
    const peer = socket.remoteAddress;
    if (this.#proxies === null || peer === undefined || !this.isProxy(peer)) return peer;
    const forwarded = headers['x-forwarded-for'];
    const named = (Array.isArray(forwarded) ? forwarded.join(',') : (forwarded ?? '')).split(',').slice(-proxiesMax);
    let from = peer;
    for (const text of named.toReversed()) {
      const address = withoutPort(text.trim());
      // An entry that is not an IP address cannot be trusted, and neither can the entries before it.
      if (isIP(address) === 0) return from;
      // Queues and counts keep it long after the request.
      from = ownCopy(address);
      if (!this.isProxy(address)) return from;
    }
    return from;
  }

  isProxy(address: string | undefined): boolean {
    return address !== undefined && (this.#proxies?.check(address, familyOf(address)) ?? false);
  }
}

/** Some proxies add the port: `192.0.2.7:61234`, `[2001:db8::1]:61234`. */
function withoutPort(text: string): string {
  return /^\[([^\]]+)\](?::\d+)?$/.exec(text)?.[1] ?? /^([\d.]+):\d+$/.exec(text)?.[1] ?? text;
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 6 ? 'ipv6' : 'ipv4';
}

/** The key of a client without a token: its IP address. For IPv6 it is the /64 network, since one client has all the IP addresses in it. */
export function clientAt(address: string | undefined): string {
  if (address === undefined) return 'unknown';
  if (!address.includes(':') || address.includes('.')) return address;
  return `${groupsOf(address).slice(0, 4).join(':')}::/64`;
}

function groupsOf(address: string): readonly string[] {
  const [head = '', tail] = address.split('::');
  const first = head === '' ? [] : head.split(':');
  const last = tail === undefined || tail === '' ? [] : tail.split(':');
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - first.length - last.length);
  return [...first, ...Array<string>(zeros).fill('0'), ...last];
}
