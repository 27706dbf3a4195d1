import { names } from './node-states.ts';
import type { Action, World } from './three-nodes.ts';
import { headLength } from './three-nodes.ts';

/**
 * Starting points of an exploration. States that are far from an empty cluster are found sooner from a nearby start.
 * Each scene is produced by real actions.
 */
export type Scene = (play: Play) => void;

const roundsMax = 30;

export const scenes: Readonly<Record<string, Scene>> = {
  /** Three empty disks. */
  empty: () => undefined,

  /**
   * n1 leads term 1. Every node has the first entry of that term and knows that it is committed. No message or write is
   * under way.
   */
  led: (play) => {
    play.elect(0, [1, 2]);
    play.settle([0, 1, 2], () => true);
  },

  /**
   * n1 led term 1 and n2 leads term 2, each elected with the vote of n3. The first entry of each term is only on its
   * leader's disk.
   */
  divided: (play) => {
    play.elect(0, [2]);
    play.elect(1, [2]);
  },

  /**
   * Figure 8 (c) of the Raft paper: continues `divided`. n1 has crashed and was elected in term 3, and n3 has n1's
   * entry of term 1 on disk.
   */
  'figure-8': (play) => {
    play.elect(0, [2]);
    play.elect(1, [2]);
    play.happen({ kind: 'crash', node: 0, argument: 0 });
    play.elect(0, [2]);
    play.settle(
      [0, 2],
      (kind) => kind.startsWith('append'),
      () => play.diskLength(2) === 1,
    );
  },
};

/** Plays the actions of a scene. They do not count towards the bounds. */
export class Play {
  readonly actions: Action[] = [];
  readonly #world: World;
  #now: Int32Array;

  constructor(world: World) {
    this.#world = world;
    this.#now = world.root();
  }

  /** The current state, with nothing used up of the bounds. */
  get now(): Int32Array {
    return this.#now.with(4, 0);
  }

  happen(action: Action): void {
    if (!this.#world.happen(this.#now, this.#now.length, action))
      throw new Error(`${JSON.stringify(action)} cannot happen`);
    this.#now = this.#world.next.slice(0, this.#world.nextLength);
    this.actions.push(action);
  }

  diskLength(node: number): number {
    return this.#world.node(this.#now, node).diskLog.length;
  }

  /**
   * Runs the node until it leads and the first entry of its term is on its own disk. Earlier messages are lost, and its
   * appends are under way.
   */
  elect(node: number, voters: readonly number[]): void {
    const among = [node, ...voters];
    for (let round = 0; round < roundsMax; round++) {
      this.#loseAll();
      this.happen({ kind: 'wait', node, argument: 0 });
      this.settle(among, (kind) => kind.includes('vote'));
      if (this.#world.node(this.#now, node).isLeader) return;
    }
    throw new Error(`${names[node]} was not elected`);
  }

  /** Delivers messages and finishes writes among these nodes, until none are left or `isEnough` returns true. */
  settle(among: readonly number[], passes: (kind: string) => boolean, isEnough: () => boolean = () => false): void {
    for (let step = 0; step < 1000; step++) {
      const action = this.#pending(among, passes);
      if (action === null || isEnough()) return;
      this.happen(action);
    }
    throw new Error('the scene does not come to an end');
  }

  #pending(among: readonly number[], passes: (kind: string) => boolean): Action | null {
    for (const node of among) {
      if (this.#world.node(this.#now, node).pending.length > 0) return { kind: 'written', node, argument: 0 };
    }
    for (const argument of this.#now.subarray(headLength)) {
      const message = this.#world.states.messages[argument];
      if (message === undefined || !passes(message.kind)) continue;
      const [from, to] = [names.indexOf(message.from), names.indexOf(message.to)];
      if (among.includes(from) && among.includes(to)) return { kind: 'deliver', node: to, argument };
    }
    return null;
  }

  #loseAll(): void {
    for (const argument of this.#now.slice(headLength)) this.happen({ kind: 'lose', node: 0, argument });
  }
}
