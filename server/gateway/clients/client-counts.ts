import { randomInt } from 'node:crypto';
import { mix } from '#server/graph/mix.ts';

/** How many clients are told apart. Two that share a slot by chance also share their limits. */
const rateSlots = 131_072;
export const openSlots = 16_384;
export const moduleLimitsMax = 12;

/** What a node counts of its clients, in memory that the gateways of all its threads share. */
export interface ClientCounts {
  /** Makes it impossible to choose a name that shares a slot with another client. */
  readonly seed: number;
  /** When the allowance of each client will be full again. */
  readonly fullAtMs: Float64Array;
  /** The same for the limits on sign-ups and pictures. Each has its own table: their times lie minutes ahead, and would lock out whoever shares a slot. */
  readonly ofModules: readonly Float64Array[];
  /** Connections and subscriptions of each client. Each gateway writes only its own row. */
  readonly connections: readonly Int32Array[];
  readonly subscriptions: readonly Int32Array[];
}

export function newClientCounts(gateways = 1): ClientCounts {
  const rows = (): readonly Int32Array[] =>
    Array.from({ length: gateways }, () => new Int32Array(new SharedArrayBuffer(4 * openSlots)));
  const times = (): Float64Array => new Float64Array(new SharedArrayBuffer(8 * rateSlots));
  return {
    seed: randomInt(2 ** 32),
    fullAtMs: times(),
    ofModules: Array.from({ length: moduleLimitsMax }, times),
    connections: rows(),
    subscriptions: rows(),
  };
}

/** FNV-1a that begins with the seed. The number of slots is a power of two. */
export function slotOf(client: string, { seed }: Pick<ClientCounts, 'seed'>, { length }: { readonly length: number }) {
  let hash = seed;
  for (let at = 0; at < client.length; at++) hash = Math.imul(hash ^ client.charCodeAt(at), 0x0100_0193);
  return mix(hash) & (length - 1);
}
