/**
 * Checks whether a history is linearizable: whether each operation can have taken effect at one moment between its
 * invocation and its return (Herlihy & Wing 1990).
 *
 * Method: the search of Wing & Gong with a cache, in the lazy form of Lowe (2017, "Testing for linearizability"). The
 * history is processed event by event, with the set of all possible configurations. A configuration is a state, and the set
 * of operations under way that have taken effect. Only a return forces a decision: the returning operation must have taken
 * effect by then, so everything that could have come before it is tried. Three observations keep the set small:
 * - A read that fits the state may take effect at once, because it changes nothing.
 * - An operation with an unknown outcome need never take effect. If two configurations differ only in such operations, the
 *   one that has used fewer can replace the other.
 * - Among such operations with equal inputs, the earliest can always stand for the others.
 */
import { explainedBy } from './linearizability-explanation.ts';
import type { Model, Operation } from './operation.ts';

export type CheckResult =
  | { readonly kind: 'linearizable'; readonly configurations: number }
  | { readonly kind: 'not-linearizable'; readonly key: string; readonly explanation: string }
  /** The limit of configurations was exceeded, so the history could not be checked. */
  | { readonly kind: 'undecided'; readonly key: string; readonly configurations: number };

export interface CheckOptions {
  /** Limit for each key. Default: 2,000,000. */
  readonly configurationsMax?: number;
}

const configurationsMaxDefault = 2_000_000;
/** Limit for shortening an explanation. */
const explainingConfigurationsMax = 500_000;

/**
 * Linearizability is local (Herlihy & Wing), so the history of each key is checked separately. Stops at the first wrong
 * one.
 */
export function checkByKey<State, Input, Output, Op extends Operation<Input, Output>>(
  model: Model<State, Input, Output>,
  operations: readonly Op[],
  options: CheckOptions & { readonly keyOf: (operation: Op) => string },
): CheckResult {
  let configurations = 0;
  let undecided: CheckResult | null = null;
  for (const [key, ofKey] of Map.groupBy(operations, options.keyOf)) {
    const checked = checkHistory(model, ofKey, { ...options, key });
    if (checked.kind === 'not-linearizable') return checked;
    if (checked.kind === 'undecided') undecided = checked;
    configurations += checked.configurations;
  }
  return undecided ?? { kind: 'linearizable', configurations };
}

export function checkHistory<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  { configurationsMax = configurationsMaxDefault, key = '' }: CheckOptions & { readonly key?: string } = {},
): CheckResult {
  const result = search(model, operations, configurationsMax);
  if (result.kind === 'explained') return { kind: 'linearizable', configurations: result.configurations };
  if (result.kind === 'gave-up') return { kind: 'undecided', key, configurations: result.configurations };
  let left = explainingConfigurationsMax;
  const isWrong = (some: readonly Operation<Input, Output>[]): boolean => {
    const part = search(model, some, Math.min(left, configurationsMax));
    left -= part.configurations;
    return part.kind === 'stuck';
  };
  return { kind: 'not-linearizable', key, explanation: explainedBy(model, operations, { ...result, isWrong }) };
}

/** An operation with its bit in the sets below. */
interface UnderWay<Input, Output> {
  readonly operation: Operation<Input, Output>;
  readonly bit: bigint;
  /** The input as text, for operations without a return. */
  readonly text: string;
}

/**
 * Invariant: `done` contains only operations that are under way and will return, `used` only operations that never
 * return.
 */
interface Configuration<State> {
  readonly state: State;
  readonly stateKey: string;
  readonly done: bigint;
  readonly used: bigint;
}

type SearchResult<State, Input, Output> =
  | { readonly kind: 'explained'; readonly configurations: number }
  | { readonly kind: 'gave-up'; readonly configurations: number }
  /** In no configuration can this operation return. `states` were possible before. */
  | {
      readonly kind: 'stuck';
      readonly configurations: number;
      readonly operation: Operation<Input, Output>;
      readonly states: readonly State[];
    };

/**
 * The first search uses operations with unknown outcome only if nothing else explains a return. If it succeeds, the
 * history is linearizable. Otherwise a second, much slower search tries them everywhere.
 */
function search<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  configurationsMax: number,
): SearchResult<State, Input, Output> {
  const events = eventsOf(model, operations);
  if (configurationsMax <= 0) return { kind: 'gave-up', configurations: 0 };
  const thrifty = walk(new Walk(model, { configurationsMax, isThrifty: true }), events, configurationsMax);
  if (thrifty.kind === 'explained' || operations.every((each) => each.return !== Infinity)) return thrifty;
  return walk(new Walk(model, { configurationsMax, isThrifty: false }), events, configurationsMax);
}

function walk<State, Input, Output>(
  configurations: Walk<State, Input, Output>,
  events: readonly HistoryEvent<Input, Output>[],
  configurationsMax: number,
): SearchResult<State, Input, Output> {
  for (const { operation, isReturn } of events) {
    if (!isReturn) configurations.invoke(operation);
    else {
      const states = configurations.return(operation);
      if (states !== null) return { kind: 'stuck', configurations: configurations.seen, operation, states };
    }
    if (configurations.seen > configurationsMax) return { kind: 'gave-up', configurations: configurations.seen };
  }
  return { kind: 'explained', configurations: configurations.seen };
}

interface HistoryEvent<Input, Output> {
  readonly operation: Operation<Input, Output>;
  readonly isReturn: boolean;
  readonly at: number;
}

/** Sorted by time. At the same time invocations come first, so that operations that touch are concurrent. */
function eventsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): readonly HistoryEvent<Input, Output>[] {
  const events: HistoryEvent<Input, Output>[] = [];
  for (const operation of operations) {
    const isEndless = operation.return === Infinity;
    // It changes nothing and has no answer, so it can be left out.
    if (isEndless && model.isRead(operation.input, null)) continue;
    events.push({ operation, isReturn: false, at: operation.invoke });
    if (!isEndless) events.push({ operation, isReturn: true, at: operation.return });
  }
  return events.sort((a, b) => a.at - b.at || Number(a.isReturn) - Number(b.isReturn));
}

class Walk<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #options: { readonly configurationsMax: number; readonly isThrifty: boolean };
  readonly #returning = new Map<Operation<Input, Output>, UnderWay<Input, Output>>();
  readonly #endless: UnderWay<Input, Output>[] = [];
  /** Results by state and used operations, valid until the next operation without a return. */
  readonly #detours = new Map<string, readonly Configuration<State>[]>();
  readonly #freeBits: bigint[] = [];
  #bits = 0n;
  #allowed: readonly Configuration<State>[];
  /** Number of configurations visited. */
  seen = 0;

  constructor(
    model: Model<State, Input, Output>,
    options: { readonly configurationsMax: number; readonly isThrifty: boolean },
  ) {
    this.#model = model;
    this.#options = options;
    this.#allowed = [{ state: model.initial, stateKey: model.stateKey(model.initial), done: 0n, used: 0n }];
  }

  invoke(operation: Operation<Input, Output>): void {
    if (operation.return === Infinity) {
      const text = JSON.stringify([operation.input, operation.output]);
      this.#endless.push({ operation, bit: 1n << BigInt(this.#endless.length), text });
      this.#detours.clear();
      return;
    }
    const bit = this.#freeBits.pop() ?? 1n << this.#bits++;
    this.#returning.set(operation, { operation, bit, text: '' });
  }

  /** Returns null, or the possible states if the operation cannot have taken effect in any of them. */
  return(operation: Operation<Input, Output>): readonly State[] | null {
    const returning = this.#returning.get(operation);
    if (returning === undefined) throw new Error('an operation returns before it was invoked');
    let reached = this.#options.isThrifty ? this.#reach(returning, { withEndless: false }) : [];
    if (reached.length === 0) reached = this.#reach(returning, { withEndless: true });
    this.#returning.delete(operation);
    this.#freeBits.push(returning.bit);
    if (reached.length === 0 && this.seen <= this.#options.configurationsMax)
      return [...new Map(this.#allowed.map(({ state, stateKey }) => [stateKey, state])).values()];
    this.#allowed = reached;
    return null;
  }

  /**
   * All configurations in which the operation has taken effect, breadth first, so that those with fewer used operations
   * come first.
   */
  #reach(
    returning: UnderWay<Input, Output>,
    options: { readonly withEndless: boolean },
  ): readonly Configuration<State>[] {
    const seen = new Frontier<State>();
    const reached = new Frontier<State>();
    const queue = this.#allowed.map((each) => this.#withReads(each)).filter((each) => seen.add(each));
    for (const configuration of queue) {
      this.seen += 1;
      if (this.seen > this.#options.configurationsMax) break;
      if ((configuration.done & returning.bit) !== 0n) {
        reached.add({ ...configuration, done: configuration.done & ~returning.bit });
        continue;
      }
      for (const next of this.#after(configuration, options)) {
        const whole = this.#withReads(next);
        if (seen.add(whole)) queue.push(whole);
      }
    }
    return reached.all();
  }

  /** The results of one more operation that returns, directly or after operations that never return. */
  *#after(
    configuration: Configuration<State>,
    { withEndless }: { readonly withEndless: boolean },
  ): Iterable<Configuration<State>> {
    const detours = withEndless ? this.#detoursFrom(configuration) : [];
    for (const { operation, bit } of this.#returning.values()) {
      if ((configuration.done & bit) !== 0n) continue;
      const done = configuration.done | bit;
      const straight = this.#step(configuration, operation);
      for (const next of straight) yield { ...next, done };
      for (const detour of detours) {
        for (const next of this.#step(detour, operation)) {
          // Skip results that are possible without the additional operations.
          if (straight.every(({ stateKey }) => stateKey !== next.stateKey)) yield { ...next, done };
        }
      }
    }
  }

  /** The results of operations that never return. They do not depend on `done`. */
  #detoursFrom({ state, stateKey, used }: Configuration<State>): readonly Configuration<State>[] {
    const name = `${used} ${stateKey}`;
    const known = this.#detours.get(name);
    if (known !== undefined) return known;
    const seen = new Frontier<State>();
    const queue: Configuration<State>[] = [{ state, stateKey, done: 0n, used }];
    queue.forEach((each) => seen.add(each));
    for (const configuration of queue) {
      this.seen += 1;
      if (this.seen > this.#options.configurationsMax) break;
      const tried = new Set<string>();
      for (const { operation, bit, text } of this.#endless) {
        if ((configuration.used & bit) !== 0n || tried.has(text)) continue;
        tried.add(text);
        for (const next of this.#step(configuration, operation)) {
          const further = { ...next, used: configuration.used | bit };
          if (seen.add(further)) queue.push(further);
        }
      }
    }
    const detours = seen.all().filter((each) => each.used !== used);
    this.#detours.set(name, detours);
    return detours;
  }

  #step(from: Configuration<State>, { input, output }: Operation<Input, Output>): readonly Configuration<State>[] {
    const states = this.#model.step(from.state, input, output);
    return states.map((state) => ({ ...from, state, stateKey: this.#model.stateKey(state) }));
  }

  #withReads(configuration: Configuration<State>): Configuration<State> {
    let { done } = configuration;
    for (const { operation, bit } of this.#returning.values()) {
      const { input, output } = operation;
      if (
        (done & bit) === 0n &&
        this.#model.isRead(input, output) &&
        this.#model.step(configuration.state, input, output).length > 0
      )
        done |= bit;
    }
    return done === configuration.done ? configuration : { ...configuration, done };
  }
}

/** A set of configurations without those that another one makes redundant. */
class Frontier<State> {
  readonly #groups = new Map<string, Configuration<State>[]>();

  /** Returns false if an equivalent or better configuration is already known. */
  add(configuration: Configuration<State>): boolean {
    const { stateKey, done, used } = configuration;
    const name = `${done} ${stateKey}`;
    const group = this.#groups.get(name);
    if (group === undefined) {
      this.#groups.set(name, [configuration]);
      return true;
    }
    if (group.some((each) => (each.used & used) === each.used)) return false;
    const kept = group.filter((each) => (each.used & used) !== used);
    kept.push(configuration);
    this.#groups.set(name, kept);
    return true;
  }

  all(): readonly Configuration<State>[] {
    return [...this.#groups.values()].flat();
  }
}
