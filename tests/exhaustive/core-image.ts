import assert from 'node:assert/strict';
import type { Raft } from '#consensus/core/raft.ts';
import type { RaftState } from '#consensus/core/state/raft-state.ts';
import type { Entry } from '#consensus/core/types.ts';

/**
 * Copies a core and writes its state as text. Two cores have the same text if and only if no sequence of calls can
 * distinguish them. The core must be loaded after `revealPrivateFields`.
 *
 * Counters that are only compared with each other are written relatively: ticks as their distance from now (at most one
 * timeout back), and sequence numbers of writes as their distance from the last acknowledged one.
 */

type Fields = Readonly<Record<string, unknown>>;

/** Never changed after creation, so copies share them. */
const sharedFields: ReadonlySet<string> = new Set(['options']);
/** Derived from the rest: the checkpoints are copies of the state, and the status is computed from it. */
const derivedFields: ReadonlySet<string> = new Set(['_before', '_after', '_status', 'options']);
/** Set at the beginning of a leader's term and read only on leaders. */
const leaderFields: ReadonlySet<string> = new Set(['heartbeatAtTick', 'termStartIndex', 'uncommittedBytes']);

export function stateOf(core: Raft): RaftState {
  const { _raft: state }: Raft & { readonly _raft?: RaftState } = core;
  assert(state !== undefined, 'the core was loaded before its private fields were revealed');
  return state;
}

export function copyOf(core: Raft): Raft {
  return copy(core, new Map()) as Raft;
}

function copy(value: unknown, known: Map<object, object>): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || isEntry(value)) return value;
  const made = known.get(value);
  if (made !== undefined) return made;
  if (Array.isArray(value)) {
    const array: unknown[] = [];
    known.set(value, array);
    for (const item of value as readonly unknown[]) array.push(copy(item, known));
    return array;
  }
  if (value instanceof Map) {
    const map = new Map<unknown, unknown>();
    known.set(value, map);
    for (const [key, item] of value as ReadonlyMap<unknown, unknown>) map.set(key, copy(item, known));
    return map;
  }
  assert(!(value instanceof Set), 'the core holds no sets; teach this walk about them first');
  const object = Object.create(Object.getPrototypeOf(value) as object) as Record<string, unknown>;
  known.set(value, object);
  for (const name of Object.keys(value)) {
    const field = (value as Fields)[name];
    object[name] = sharedFields.has(name) ? field : copy(field, known);
  }
  return object;
}

/** See the head of this file. */
export function textOfCore(core: Raft): string {
  const state = stateOf(core);
  const { acknowledgedSequence } = state.durability;
  return new CoreText(state, acknowledgedSequence).text;
}

class CoreText {
  text = '';
  readonly #state: RaftState;
  readonly #acknowledged: number;
  readonly #known = new Set<object>();

  constructor(state: RaftState, acknowledged: number) {
    this.#state = state;
    this.#acknowledged = acknowledged;
    this.#value(state);
  }

  #value(value: unknown): void {
    if (typeof value !== 'object' || value === null) {
      assert(typeof value !== 'function', 'a function in the state of the core cannot be compared');
      this.text += `${String(value)},`;
    } else if (isEntry(value)) {
      this.text += `${textOfEntry(value)},`;
    } else if (Array.isArray(value)) {
      this.text += '[';
      for (const item of value as readonly unknown[]) this.#value(item);
      this.text += ']';
    } else if (value instanceof Map) {
      this.#map(value as ReadonlyMap<string, unknown>);
    } else {
      this.#object(value);
    }
  }

  /**
   * The order of a map does not matter: votes are counted by voter, and peers are served in the order of the
   * configuration.
   */
  #map(map: ReadonlyMap<string, unknown>): void {
    this.text += '<';
    for (const key of [...map.keys()].sort()) {
      this.text += `${key}=`;
      this.#value(map.get(key));
    }
    this.text += '>';
  }

  #object(object: object): void {
    // The log and the durability are referenced from two places. For plain values it does not matter whether they are
    // one object or two.
    if (Object.getPrototypeOf(object) !== Object.prototype) {
      if (this.#known.has(object)) return;
      this.#known.add(object);
    }
    this.text += '{';
    for (const name of Object.keys(object)) {
      if (!derivedFields.has(name)) this.#field(name, (object as Fields)[name]);
    }
    this.text += '}';
  }

  #field(name: string, value: unknown): void {
    if (typeof value === 'number' && this.#isDead(name)) this.text += '-,';
    else if (typeof value === 'number' && name.endsWith('Tick')) this.text += `${this.#fromNow(value)},`;
    else if (name === 'sequence' || name === '_sequence' || name === '_acknowledged')
      this.text += `${Number(value) - this.#acknowledged},`;
    else this.#value(value);
  }

  #fromNow(tick: number): number {
    return Math.max(tick - this.#state.nowTick, -this.#state.options.electionTimeoutTicks);
  }

  /** The field is written again before it is read. */
  #isDead(name: string): boolean {
    const { isLeader, leader } = this.#state;
    if (leaderFields.has(name)) return !isLeader;
    if (name === 'campaignAtTick') return isLeader;
    return name === 'leaderContactTick' && (isLeader || leader === null);
  }
}

export function textOfEntry(entry: Entry): string {
  return `${entry.index}.${entry.term}.${entry.kind}.${entry.data.join('.')}`;
}

function isEntry(value: object): value is Entry {
  return 'data' in value && value.data instanceof Uint8Array;
}
