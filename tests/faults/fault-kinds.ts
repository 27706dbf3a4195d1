import type { Random } from '../simulation/random.ts';

/** The kinds of faults and the nodes that they affect. The duration is drawn separately. */
export type Fault =
  | { readonly kind: 'kill'; readonly nodes: readonly string[] }
  | { readonly kind: 'kill-all' }
  | { readonly kind: 'pause'; readonly nodes: readonly string[] }
  | { readonly kind: 'unplug'; readonly nodes: readonly string[] }
  | { readonly kind: 'cut-link'; readonly from: string; readonly to: string }
  | { readonly kind: 'transfer'; readonly to: string }
  | { readonly kind: 'slow-disk'; readonly nodes: readonly string[]; readonly delayMs: number }
  | { readonly kind: 'hung-disk'; readonly node: string }
  | { readonly kind: 'full-disk'; readonly nodes: readonly string[] }
  | { readonly kind: 'net-one-way'; readonly from: string; readonly to: string }
  | { readonly kind: 'net-split'; readonly nodes: readonly string[] }
  | { readonly kind: 'net-down'; readonly nodes: readonly string[] }
  | { readonly kind: 'net-loss'; readonly nodes: readonly string[]; readonly percent: number };

export type FaultKind = Fault['kind'];

export const faultKinds: readonly FaultKind[] = [
  'kill',
  'kill-all',
  'pause',
  'unplug',
  'cut-link',
  'transfer',
  'slow-disk',
  'hung-disk',
  'full-disk',
  'net-one-way',
  'net-split',
  'net-down',
  'net-loss',
];

export interface DrawnFault {
  readonly fault: Fault;
  readonly lastsMs: number;
}

/** A fault may last longer than the pause between faults, so that two can overlap. */
const lastsMsMin = 300;
const lastsMsMax = 7_000;

/**
 * Draws every kind once, in random order, before any repeats, so that a short run covers as many as possible. `leader`
 * is the current leader. Half of the faults include it, since faults on other nodes are mostly harmless.
 */
export class FaultPlan {
  readonly #random: Random;
  readonly #kinds: readonly FaultKind[];
  readonly #nodes: readonly string[];
  #deck: FaultKind[] = [];

  constructor(options: {
    readonly random: Random;
    readonly kinds: readonly FaultKind[];
    readonly nodes: readonly string[];
  }) {
    this.#random = options.random;
    this.#kinds = options.kinds;
    this.#nodes = options.nodes;
  }

  next(leader: string | null): DrawnFault {
    const random = this.#random;
    if (this.#deck.length === 0) this.#deck = random.shuffled(this.#kinds);
    const kind = this.#deck.pop() ?? 'kill';
    const shuffled = random.shuffled(this.#nodes);
    // Always drawn, so that the sequence of random numbers does not depend on the leader.
    const atLeader = random.chance(0.5) && leader !== null;
    const order = atLeader ? [leader, ...shuffled.filter((id) => id !== leader)] : shuffled;
    const count = random.between(1, Math.floor((this.#nodes.length - 1) / 2));
    const amount = random.next();
    return { fault: this.#fault(kind, order, { count, amount }), lastsMs: random.between(lastsMsMin, lastsMsMax) };
  }

  #fault(
    kind: FaultKind,
    order: readonly string[],
    { count, amount }: { readonly count: number; readonly amount: number },
  ): Fault {
    const [first = '', second = ''] = order;
    const nodes = order.slice(0, count);
    switch (kind) {
      case 'kill-all':
        return { kind };
      case 'cut-link':
      case 'net-one-way':
        return { kind, from: first, to: second };
      case 'transfer':
        return { kind, to: second };
      case 'hung-disk':
        return { kind, node: first };
      case 'slow-disk':
        return { kind, nodes, delayMs: Math.round(20 + amount * 400) };
      case 'net-loss':
        return { kind, nodes, percent: Math.round(5 + amount * 40) };
      case 'kill':
      case 'pause':
      case 'unplug':
      case 'full-disk':
      case 'net-split':
      case 'net-down':
        return { kind, nodes };
    }
  }
}

export function describeFault(fault: Fault): string {
  const { kind, ...details } = fault;
  return [
    kind,
    ...Object.values(details).map((value) => (Array.isArray(value) ? value.join('+') : String(value))),
  ].join(' ');
}

/** The nodes that may end because of their disks during the fault. A full disk ends none. */
export function brokenDisks(fault: Fault): readonly string[] {
  return fault.kind === 'hung-disk' ? [fault.node] : [];
}
