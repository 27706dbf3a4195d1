/** Functions that make random calls of `graph`. A call begins with valid arguments, of which some parts are replaced by odd values. */
import { Random } from '#tests/simulation/random.ts';

const fail = (): never => {
  throw new Error('thrown by a getter');
};
const cyclic: Record<string, unknown> = {};
cyclic['id'] = cyclic;
const revoked = Proxy.revocable({}, {});
revoked.revoke();
const nested = (depth: number): unknown => Array.from({ length: depth }).reduce((inner) => ({ inner }), 1);
const idOf = (text: string): string => Buffer.from(text).toString('base64url');
const huge: unknown[] = [];
huge.length = 2 ** 32 - 1;

/** They are made once, since a call has little time. */
const oddValues: readonly unknown[] = [
  [undefined, null, true, 0, -0, -1, 1.5, 2 ** 31, 2 ** 53, 1e20, 1e308, NaN, Infinity, -Infinity, 1n, Symbol('odd')],
  ['', ' ', '\0', '\ud800', 'a\udc00', '#0', '#1', '__proto__', 'HAND', 'NONE', '0000-00-00T00:00:00Z'],
  ['x'.repeat(8_192), 'x'.repeat(20_000), 'x'.repeat(3_000_000), `a${'\u0301\u0323'.repeat(1_000)}`],
  ['Tool:1', 'Tool:4096', 'Part:8192', 'Tool:9999999999999999', 'Job:4096', '__Schema:1'].map(idOf),
  [new Date(NaN), new Date(8.64e15), new Date(-8.64e15), new Date(0), new Date('9999-12-31T23:59:59.999Z')],
  [{}, { id: null }, { id: {} }, { '': 1 }, { '\ud800': 1 }, { '__tally a': 1 }, { __account: {} }, { created: 0 }],
  [
    { connect: [1] },
    { constructor: 1, toString: 2 },
    JSON.parse('{ "__proto__": { "name": "a" } }'),
    Object.create(null),
  ],
  [[], [[]], [null], [undefined, 1], huge, Array.from({ length: 15_000 }, () => 0), cyclic, nested(40), nested(3_000)],
  [
    new Map([[1, 2]]),
    new Uint8Array(9),
    /odd/,
    fail,
    Promise.resolve(),
    new Error('odd'),
    new TypeError('odd'),
    revoked.proxy,
  ],
  ['id', 'name', 'at', 'message', 'toJSON', 'then'].map((name) =>
    Object.defineProperty({}, name, { enumerable: true, get: fail }),
  ),
  [
    { toJSON: () => undefined },
    { toJSON: () => cyclic },
    new Proxy({}, { get: fail, ownKeys: fail, getPrototypeOf: fail }),
  ],
  [
    new Error('\ud800\0'),
    new Error('x'.repeat(3_000_000)),
    Object.assign(new Error('odd'), { message: fail, code: 'NO_LEADER' }),
  ],
].flatMap((values: readonly unknown[]) => values);

const get = (object: unknown, name: string): unknown => Reflect.get(Object(object), name);
const invoke = (object: unknown, name: string, ...given: readonly unknown[]): unknown =>
  Reflect.apply(get(object, name) as () => unknown, object, given);
const far = new Date('9000-01-01');

class RandomCalls {
  readonly #random: Random;
  readonly #graph: unknown;
  /** What earlier calls have returned. */
  readonly #results: unknown[] = [];

  constructor(seed: number, graph: unknown) {
    this.#random = new Random(seed);
    this.#graph = graph;
  }

  /** Returns a result for the function, or throws. */
  run(): unknown {
    const random = this.#random;
    for (let left = random.between(1, 5); left > 0; left--)
      try {
        this.#results.push(this.#call());
      } catch (error) {
        if (random.chance(0.3)) throw error;
      }
    if (random.chance(0.1)) throw this.#odd();
    return this.#spoiled(random.chance(0.5) ? this.#tool() : [this.#tool(), this.#tool()]);
  }

  #call(): unknown {
    const [random, graph] = [this.#random, this.#graph];
    const on = (object: unknown, name: string, ...given: readonly unknown[]): unknown =>
      invoke(object, name, ...given.map((each) => this.#spoiled(each)));
    const list = (): unknown => get(this.#tool(), random.pick(['parts', 'fits']));
    const fit = () => ({ id: this.#tool(), since: far, grade: 1 });
    const values = () => ({
      kind: 'POWER',
      price: random.next(),
      due: far,
      tags: ['a'],
      notes: { a: [1] },
      properties: { b: 1 },
    });
    const seed = random.chance(0.5) ? random.below(2 ** 31) : null;
    return random.pick<() => unknown>([
      () => on(graph, 'tool', this.#tool()),
      () => on(graph, 'tool', { name: this.#name() }),
      () => on(graph, 'part', this.#part()),
      () => on(graph, 'createTool', { name: this.#name(), ...values(), fits: [fit()] }),
      () => on(graph, 'updateTool', { id: this.#tool(), ...values(), ifVersion: null }),
      () => on(graph, 'updateTool', { id: this.#tool(), fits: { connect: [fit()], disconnect: [this.#tool()] } }),
      () => on(graph, 'deleteTool', { id: this.#tool() }),
      () => on(graph, 'createPart', { tool: this.#tool(), weight: random.below(9), seed }),
      () => on(graph, 'createPart', { tool: this.#tool(), weight: random.below(9) }),
      () => on(graph, 'updatePart', { id: this.#part(), tool: this.#tool(), weight: random.below(9) }),
      () => on(graph, 'deletePart', { id: this.#part() }),
      () => on(graph, 'later', note, { tool: this.#tool(), at: far }, { at: far }),
      () => on(list(), 'first', 3),
      () => on(list(), random.pick(['has', 'propertiesOf']), this.#tool()),
      () => [get(list(), 'count'), get(this.#tool(), 'weight'), get(this.#part(), 'tool')],
      () => on(console, 'log', 'a line'),
    ])();
  }

  #name(): string {
    return `tool-${this.#random.below(12)}`;
  }

  #tool(): unknown {
    const name = this.#name();
    const found = invoke(this.#graph, 'tool', { name });
    return found ?? (get(this.#graph, 'createTool') === undefined ? null : invoke(this.#graph, 'createTool', { name }));
  }

  #part(): unknown {
    return get(invoke(get(this.#tool(), 'parts'), 'first', 1), '0');
  }

  #odd(): unknown {
    const values = this.#random.chance(0.2) ? this.#results : oddValues;
    return values[this.#random.below(values.length)];
  }

  #spoiled(value: unknown): unknown {
    if (this.#random.chance(0.08)) return this.#odd();
    if (Array.isArray(value)) return value.map((each) => this.#spoiled(each));
    if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.#spoiled(each)]));
  }
}

export function flag({ seed }: { readonly seed: number }, graph: unknown): unknown {
  invoke(graph, 'createRun', { seed });
  return new RandomCalls(seed, graph).run();
}

export function one(input: { readonly seed: number }, graph: unknown): unknown {
  return flag(input, graph);
}

export function many(input: { readonly seed: number }, graph: unknown): unknown {
  return flag(input, graph);
}

export function Part(now: unknown, before: unknown, graph: unknown): void {
  const seed = get(now, 'seed');
  if (before === null && typeof seed === 'number') new RandomCalls(seed, graph).run();
}

export async function note(): Promise<void> {
  // Only asking for it is tested.
}
