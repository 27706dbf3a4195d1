/** The `graph` that functions get, in their thread. There is one set of objects for the caller, and one for `graph.operator`. */
import { keyBytesMax } from '#server/graph/limits.ts';
import type { LaterArguments } from './asked-jobs.ts';
import { EntityObjects, type Ask } from './entity-objects.ts';
import { describe, GraphRefusal, idIn, jsonOf } from './given-values.ts';
import type { OfPerson, SentEntity } from './messages.ts';
import type { Outline } from './outline.ts';

type Members = Record<string, unknown>;
type JobCalls = Readonly<Record<'later' | 'cancel', (...given: LaterArguments) => void>>;

export class GraphObjects {
  readonly entities: EntityObjects;
  /** What triggers may do: read, and ask for jobs. They write through `operator`. */
  readonly look: Members;
  /** What the functions of mutations may do. */
  readonly graph: Members = {};
  readonly #outline: Outline;
  readonly #ask: Ask;
  /** The object is made when it is first read. Most triggers never do that. */
  #me: { readonly sent: SentEntity | null; shown?: unknown } = { sent: null };

  constructor(outline: Outline, ask: Ask, jobs: JobCalls) {
    this.#ask = ask;
    this.entities = new EntityObjects(outline, ask);
    this.#outline = outline;
    this.look = { ...jobs, may: (...given: readonly unknown[]) => this.#may(given) };
    Object.defineProperty(this.look, 'me', {
      enumerable: true,
      get: () => (this.#me.shown ??= this.entities.shownOrNull(this.#me.sent)),
      set: (shown: unknown) => {
        this.#me = { sent: null, shown };
      },
    });
    for (const [name, type] of Object.entries(outline.reads))
      this.look[name] = (...given: LaterArguments) => {
        // The functions that read the types Later, Cancel and May also queue jobs, cancel them, and tell rights.
        if ((name === 'later' || name === 'cancel') && typeof given[0] === 'function') return jobs[name](...given);
        return name === 'may' && this.#isRight(given[0]) ? this.#may(given) : this.#entityBy(name, type, given[0]);
      };
    Reflect.setPrototypeOf(this.graph, this.look);
    // A deletion returns nothing. Null would be the answer of a mutation that ends with it.
    for (const name of outline.writes)
      this.graph[name] = (input: unknown) =>
        this.entities.shownOrNull(ask({ kind: 'mutate', name, input: jsonOf(name, input) })) ?? undefined;
  }

  /** If the app has a type Operator, the function that reads it gets the members of `operator`. */
  addOperator(operator: GraphObjects): void {
    const read = this.look['operator'];
    const members = operator.graph;
    this.look['operator'] =
      typeof read === 'function'
        ? new Proxy(read, { get: (_, name): unknown => Reflect.get(name in members ? members : read, name) })
        : members;
  }

  /** Call it before each function. */
  begin(nowMs: number, me: SentEntity | null): void {
    this.look['now'] = new Date(nowMs);
    this.#me = { sent: me };
  }

  #isRight(right: unknown): right is string {
    const { rights, trials } = this.#outline;
    return typeof right === 'string' && (rights.includes(right) || trials.includes(right));
  }

  #may([right, what, ...options]: readonly unknown[]): boolean {
    const { rights } = this.#outline;
    if (!this.#isRight(right))
      throw new GraphRefusal(
        'BAD_INPUT',
        `may: the right must be ${rights.join(', ')}, or the name of a function of graph that creates or updates`,
      );
    const person = personIn(options);
    return rights.includes(right)
      ? this.#ask({ kind: 'right', right, id: idIn(what), ...person })
      : this.#ask({ kind: 'trial', name: right, input: jsonOf(right, what), ...person });
  }

  /** `by`: an entity, an id, or an object with a unique value or with the parts of a unique combination. */
  #entityBy(call: string, type: string, by: unknown): unknown {
    const isKey = typeof by === 'object' && by !== null && !('id' in by);
    const entries = isKey ? Object.entries(by as Readonly<Record<string, unknown>>) : [];
    const [key] = entries;
    if (key === undefined) return this.entities.shown(this.#ask({ kind: 'entity', type, id: idIn(by) }));
    const [property, given] = key;
    // A misspelt name would find nothing, and so pass a check for a ban.
    const [lost] = entries.find(([, value]) => value === undefined) ?? [];
    if (lost !== undefined) throw new GraphRefusal('BAD_INPUT', `${call}: ${lost} is undefined: give a value, or null`);
    const { keys = [], combinations = [] } = this.#outline.lookups.get(type) ?? {};
    if (entries.length > 1 || (combinations.length > 0 && !keys.includes(property)))
      return this.entities.shownOrNull(this.#ask({ kind: 'combination', type, values: jsonOf(call, by) }));
    if (given !== null && typeof given !== 'string' && typeof given !== 'number')
      throw new GraphRefusal('BAD_INPUT', `${call}: ${property} must be a string, not ${describe(given)}`);
    const text = String(given ?? '');
    // No key is empty, and none is that long.
    const value = text.length > keyBytesMax || !text.isWellFormed() ? '' : text;
    return this.entities.shownOrNull(this.#ask({ kind: 'unique', type, property: property.slice(0, 200), value }));
  }
}

/** `options`: the last arguments of `may`. A person that is missing by mistake must not stand for the caller. */
function personIn(options: readonly unknown[]): OfPerson {
  if (options.length === 0) return {};
  const [given] = options;
  const isOptions = typeof given === 'object' && given !== null && !('id' in given) && 'person' in given;
  if (isOptions && given.person !== undefined) return { person: given.person === null ? null : idIn(given.person) };
  throw new GraphRefusal('BAD_INPUT', 'may: the third argument must be { person }, with an entity, an id or null');
}
