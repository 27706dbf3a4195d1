import type { Bounds } from './bounds.ts';
import { Checker } from './safety-checker.ts';
import { names, NodeStates } from './node-states.ts';
import type { Input, NodeState } from './node-states.ts';
import { Violation } from '#tests/simulation/consensus/evidence.ts';

/**
 * All possible kinds of next actions. `node` is the affected node. `argument` is described at `Input`; for the first
 * three kinds it is the number of the message.
 */
export const actionKinds = ['deliver', 'duplicate', 'lose', 'wait', 'propose', 'written', 'crash'] as const;
export interface Action {
  readonly kind: (typeof actionKinds)[number];
  readonly node: number;
  readonly argument: number;
}

/**
 * A state of the cluster as numbers: the three nodes, the history, and the used part of the bounds, followed by the
 * messages under way in ascending order.
 */
export const headLength = 5;
const historySlot = 3;
const spentSlot = 4;
/** Each counter takes four bits. */
const spendings = ['crashes', 'duplicates', 'losses', 'entries', 'leaderTicks'] as const;
type Spending = (typeof spendings)[number];

const numbersMax = 512;

/** Unpacks a state of the cluster, applies one action, and checks the result. */
export class World {
  readonly states: NodeStates;
  readonly checker: Checker;
  readonly bounds: Bounds;
  /** The result of the last `happen`. */
  readonly next = new Int32Array(numbersMax);
  nextLength = 0;

  constructor(bounds: Bounds) {
    this.bounds = bounds;
    this.states = new NodeStates(bounds);
    this.checker = new Checker(this.states);
  }

  root(): Int32Array {
    const nodes = names.map((_name, node) => this.states.root(node).number);
    return Int32Array.from([...nodes, this.checker.root(), 0]);
  }

  node(world: Int32Array, node: number): NodeState {
    const state = this.states.all[world[node] ?? -1];
    if (state === undefined) throw new Error(`node ${node} of a world that was never made`);
    return state;
  }

  /** Calls `take` for every action that the bounds allow in this state. */
  actions(
    world: Int32Array,
    length: number,
    take: (kind: Action['kind'], node: number, argument: number) => void,
  ): void {
    for (let position = headLength; position < length; position++) {
      const message = world[position] ?? 0;
      const to = this.#receiver(message);
      const { anyNetwork } = this.bounds;
      if (!anyNetwork) take('deliver', to, message);
      if (anyNetwork || this.#has(world, 'duplicates')) take('duplicate', to, message);
      if (!anyNetwork && this.#has(world, 'losses')) take('lose', to, message);
    }
    for (let node = 0; node < names.length; node++) {
      const { pending, isLeader } = this.node(world, node);
      if (pending.length > 0) take('written', node, 0);
      if (!isLeader || this.#has(world, 'leaderTicks')) take('wait', node, 0);
      if (isLeader && this.#has(world, 'entries')) take('propose', node, this.#spent(world, 'entries') + 1);
      if (this.#has(world, 'crashes')) for (let done = 0; done <= pending.length; done++) take('crash', node, done);
    }
  }

  /**
   * Returns false if the action is impossible or exceeds the bounds. Otherwise `next` is the resulting state. Throws
   * `Violation`, also for a failed assertion of the core.
   */
  happen(world: Int32Array, length: number, { kind, node, argument }: Action): boolean {
    if (kind === 'lose') {
      this.#assemble(world, { length, taken: argument, sent: [] });
      this.#spend('losses');
      return true;
    }
    const before = this.node(world, node);
    const outcome = this.states.outcome(before, { kind: inputOf(kind), argument });
    if (outcome === null || outcome.kind === 'out-of-bounds') return false;
    if (outcome.kind === 'broken') throw new Violation('assertion', outcome.what);
    this.#assemble(world, { length, taken: kind === 'deliver' ? argument : -1, sent: outcome.sent });
    this.next[node] = outcome.next.number;
    const nodes = [this.node(this.next, 0), this.node(this.next, 1), this.node(this.next, 2)] as const;
    this.next[historySlot] = this.checker.look(world[historySlot] ?? 0, before, outcome, nodes);
    if (kind === 'duplicate' && !this.bounds.anyNetwork) this.#spend('duplicates');
    else if (kind === 'crash') this.#spend('crashes');
    else if (kind === 'propose') this.#spend('entries');
    else if (kind === 'wait' && before.isLeader) this.#spend('leaderTicks');
    return true;
  }

  #receiver(message: number): number {
    const to = this.states.messages[message]?.to;
    return to === undefined ? -1 : names.indexOf(to);
  }

  #spent(world: Int32Array, what: Spending): number {
    return ((world[spentSlot] ?? 0) >> (4 * spendings.indexOf(what))) & 15;
  }

  #has(world: Int32Array, what: Spending): boolean {
    return this.#spent(world, what) < this.bounds[what];
  }

  #spend(what: Spending): void {
    this.next[spentSlot] = (this.next[spentSlot] ?? 0) + (1 << (4 * spendings.indexOf(what)));
  }

  /**
   * Builds the new state: the messages under way without the delivered one and with the new ones. Equal messages are
   * stored once.
   */
  #assemble(
    world: Int32Array,
    { length, taken, sent }: { readonly length: number; readonly taken: number; readonly sent: readonly number[] },
  ): void {
    const { next } = this;
    for (let position = 0; position < headLength; position++) next[position] = world[position] ?? 0;
    let to = headLength;
    let fromSent = 0;
    for (let from = headLength; from < length; from++) {
      const message = world[from] ?? 0;
      if (message === taken) continue;
      for (; fromSent < sent.length && (sent[fromSent] ?? 0) <= message; fromSent++) {
        if (sent[fromSent] !== message) next[to++] = sent[fromSent] ?? 0;
      }
      next[to++] = message;
    }
    for (; fromSent < sent.length; fromSent++) next[to++] = sent[fromSent] ?? 0;
    if (to >= numbersMax) throw new Error(`${to - headLength} messages under way at once`);
    this.nextLength = to;
  }
}

function inputOf(kind: Exclude<Action['kind'], 'lose'>): Input['kind'] {
  return kind === 'duplicate' ? 'deliver' : kind;
}
