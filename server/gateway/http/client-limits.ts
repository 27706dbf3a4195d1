import { randomInt } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { assert } from '#server/graph/errors.ts';
import { mix } from '#server/graph/mix.ts';

/** How many clients are told apart. Two that share a place by chance also share their limits. */
const allowances = 131_072;
const shares = 16_384;
const moduleLimitsMax = 8;

/** What a node counts of its clients, in memory that the gateways of all its threads share. */
export interface ClientFigures {
  /** Makes it impossible to choose a name that shares a place with another client. */
  readonly seed: number;
  /** When the allowance of each client will be full again. */
  readonly fullAtMs: Float64Array;
  /** The same for the limits of modules. Each has its own table: their times lie minutes ahead, and would lock out whoever shares a place. */
  readonly ofModules: readonly Float64Array[];
  /** Connections and subscriptions of each client. Each gateway writes only its own row. */
  readonly connections: readonly Int32Array[];
  readonly subscriptions: readonly Int32Array[];
}

export function newClientFigures(gateways = 1): ClientFigures {
  const rows = (): readonly Int32Array[] =>
    Array.from({ length: gateways }, () => new Int32Array(new SharedArrayBuffer(4 * shares)));
  const times = (): Float64Array => new Float64Array(new SharedArrayBuffer(8 * allowances));
  return {
    seed: randomInt(2 ** 32),
    fullAtMs: times(),
    ofModules: Array.from({ length: moduleLimitsMax }, times),
    connections: rows(),
    subscriptions: rows(),
  };
}

/** FNV-1a that begins with the seed. The number of places is a power of two. */
function placeOfClient(client: string, { seed }: Pick<ClientFigures, 'seed'>, { length }: { readonly length: number }) {
  let hash = seed;
  for (let place = 0; place < client.length; place++) hash = Math.imul(hash ^ client.charCodeAt(place), 0x0100_0193);
  return mix(hash) & (length - 1);
}

/** The burst: after a pause, a client may send as many operations at once as its rate allows in this time. */
const usualBurstMs = 5_000;
/** Monotonic milliseconds, the same in all threads. */
const threadBeganMs = Number(process.hrtime.bigint()) / 1e6 - performance.now();

interface RateLimitOptions {
  /** Operations per second; 0: unlimited. */
  readonly operationsPerSecondMax: number;
  readonly burstMs?: number;
  readonly figures?: Pick<ClientFigures, 'seed' | 'fullAtMs'>;
  /** A monotonic clock, in milliseconds. */
  readonly now?: () => number;
}

/**
 * Limits how many operations each client may send, by the generic cell rate algorithm. Only one time is stored for each client: when its
 * allowance will be full again.
 */
export class RateLimit {
  readonly #msPerOperation: number;
  readonly #burstMs: number;
  readonly #figures: Pick<ClientFigures, 'seed' | 'fullAtMs'>;
  readonly #now: () => number;

  constructor(options: RateLimitOptions) {
    const {
      burstMs = usualBurstMs,
      figures = newClientFigures(),
      now = () => threadBeganMs + performance.now(),
      operationsPerSecondMax,
    } = options;
    this.#msPerOperation = operationsPerSecondMax === 0 ? 0 : 1_000 / operationsPerSecondMax;
    this.#burstMs = Math.max(burstMs, this.#msPerOperation);
    this.#figures = figures;
    this.#now = now;
  }

  /**
   * Counts operations of the client, usually one. Returns 0 if it is allowed. Otherwise nothing is counted, and the result is the number of whole
   * seconds after which the client may try again.
   */
  take(client: string, operations = 1): number {
    if (this.#msPerOperation === 0) return 0;
    const nowMs = this.#now();
    const { fullAtMs: times } = this.#figures;
    const place = placeOfClient(client, this.#figures, times);
    const ms = this.#msPerOperation * operations;
    const fullAtMs = Math.max(times[place] ?? 0, nowMs) + ms;
    const overMs = fullAtMs - nowMs - Math.max(this.#burstMs, ms);
    // Less than a millisecond is ignored: it comes from rounding errors.
    if (overMs >= 1) return Math.ceil(overMs / 1_000);
    times[place] = fullAtMs;
    return 0;
  }
}

/** `ModuleHost.rateLimit`. All threads make their limits in the same order, and so get the same tables. */
export function rateLimitsOfModules({ ofModules, seed }: ClientFigures): (count: number, seconds: number) => RateLimit {
  const tables = [...ofModules];
  return (count, seconds) => {
    const fullAtMs = tables.shift();
    assert(fullAtMs !== undefined, `modules have at most ${moduleLimitsMax} rate limits`);
    return new RateLimit({
      operationsPerSecondMax: count / seconds,
      burstMs: seconds * 1_000,
      figures: { seed, fullAtMs },
    });
  };
}

export function rateLimitedMessage(retryAfterSeconds: number): string {
  return `too many operations of this client: try again in ${retryAfterSeconds} s`;
}

/** The key of a client without a token: its address. For IPv6 it is the /64 network, since one client has all the addresses in it. */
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

interface ClientSharesOptions {
  readonly max: number;
  readonly figures: ClientFigures;
  readonly kind: 'connections' | 'subscriptions';
  /** The row of this gateway. */
  readonly row: number;
}

/** Limits how many things each client keeps open, such as connections, so that no client can use up those of all. */
export class ClientShares {
  readonly #options: ClientSharesOptions;

  constructor(options: ClientSharesOptions) {
    this.#options = options;
    // A gateway that was started again has closed what the one before it had counted.
    options.figures[options.kind][options.row]?.fill(0);
  }

  /** Returns false if the client already holds its maximum. Nothing is counted then. */
  take(client: string): boolean {
    const { figures, kind, max } = this.#options;
    const place = placeOfClient(client, figures, { length: shares });
    const held = figures[kind].reduce((sum, row) => sum + (row[place] ?? 0), 0);
    if (held >= max) return false;
    this.#add(place, 1);
    return true;
  }

  giveBack(client: string): void {
    this.#add(placeOfClient(client, this.#options.figures, { length: shares }), -1);
  }

  #add(place: number, change: 1 | -1): void {
    const { figures, kind, row } = this.#options;
    const own = figures[kind][row];
    if (own !== undefined) own[place] = Math.max(0, (own[place] ?? 0) + change);
  }
}

/** At most this many entries of `X-Forwarded-For` are examined, from the last one backwards. */
const proxiesMax = 32;

/** Finds the address of the client: the one that opened the connection or, behind trusted proxies, the one that they forward for. */
export class ClientAddresses {
  readonly #proxies: BlockList | null;

  /** `trustedProxies`: addresses, and networks such as `10.0.0.0/8`. The caller has validated them. */
  constructor(trustedProxies: readonly string[]) {
    if (trustedProxies.length === 0) {
      this.#proxies = null;
      return;
    }
    this.#proxies = new BlockList();
    for (const text of trustedProxies) {
      const [address = '', prefix] = text.split('/');
      if (prefix === undefined) this.#proxies.addAddress(address, familyOf(address));
      else this.#proxies.addSubnet(address, Number(prefix), familyOf(address));
    }
  }

  /**
   * Undefined once the connection is closed. Each proxy appends the address that it received the request from. So the last address that is
   * not a trusted proxy is the client's.
   */
  of({ headers, socket }: Pick<IncomingMessage, 'headers' | 'socket'>): string | undefined {
    const heard = socket.remoteAddress;
    if (this.#proxies === null || heard === undefined || !this.#isProxy(heard)) return heard;
    const forwarded = headers['x-forwarded-for'];
    const named = (Array.isArray(forwarded) ? forwarded.join(',') : (forwarded ?? '')).split(',').slice(-proxiesMax);
    let from = heard;
    for (const text of named.toReversed()) {
      const address = withoutPort(text.trim());
      // An entry that is not an address cannot be trusted, and neither can the entries before it.
      if (isIP(address) === 0) return from;
      from = address;
      if (!this.#isProxy(address)) return from;
    }
    return from;
  }

  #isProxy(address: string): boolean {
    return this.#proxies?.check(address, familyOf(address)) ?? false;
  }
}

/** Some proxies add the port: `192.0.2.7:61234`, `[2001:db8::1]:61234`. */
function withoutPort(text: string): string {
  return /^\[([^\]]+)\](?::\d+)?$/.exec(text)?.[1] ?? /^([\d.]+):\d+$/.exec(text)?.[1] ?? text;
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 6 ? 'ipv6' : 'ipv4';
}

/** A client that results are pushed to. */
export interface Consumer {
  /** Whether some of the written data is still unsent. */
  isBehind(): boolean;
  /** How many bytes the client has taken so far. */
  taken(): number;
  cutOff(): void;
}

/** How long a consumer that is behind may take nothing before it is disconnected. */
export const behindMsMax = 15_000;
const sweepMs = 1_000;

/** When a consumer that is behind last took something, and how much it had taken by then. */
interface Halt {
  readonly sinceMs: number;
  readonly taken: number;
}

/**
 * Disconnects clients that have stopped reading, since unsent results would fill the memory of this process. Each stream creates a result
 * only after the last one was sent, so at most a few results are waiting for a consumer. A client that reads slowly gets all the time that
 * it needs: after a disconnection it would only ask for the same large answer again.
 */
export class SlowConsumers {
  /** Null: the consumer is not behind. */
  readonly #halts = new Map<Consumer, Halt | null>();
  readonly #nowMs: () => number;
  #timer: NodeJS.Timeout | null = null;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  watch(consumer: Consumer): void {
    this.#halts.set(consumer, null);
    this.#timer ??= setInterval(() => this.sweep(), sweepMs).unref();
  }

  forget(consumer: Consumer): void {
    this.#halts.delete(consumer);
    if (this.#halts.size > 0 || this.#timer === null) return;
    clearInterval(this.#timer);
    this.#timer = null;
  }

  sweep(): void {
    const now = this.#nowMs();
    for (const [consumer, halt] of this.#halts) {
      if (!consumer.isBehind()) {
        this.#halts.set(consumer, null);
        continue;
      }
      const taken = consumer.taken();
      if (halt === null || taken !== halt.taken) {
        this.#halts.set(consumer, { sinceMs: now, taken });
      } else if (now - halt.sinceMs >= behindMsMax) {
        this.forget(consumer);
        consumer.cutOff();
      }
    }
  }
}

/**
 * How many bytes of a socket the operating system has accepted. The public members of a socket count a write only once it is complete, and
 * a large answer is one write.
 */
export function takenBytes(socket: Duplex): number {
  const { _handle: handle } = socket as unknown as {
    readonly _handle?: { readonly bytesWritten: number; readonly writeQueueSize: number } | null;
  };
  return handle ? handle.bytesWritten - handle.writeQueueSize : 0;
}
