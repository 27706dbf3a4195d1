/** The `graph` that functions get, in their thread. There is one set of objects for the caller, and one for `graph.operator`. */
import { keyBytesMax } from '#server/graph/limits.ts';
import { EntityObjects, type Ask } from './entity-objects.ts';
import { describe, GraphRefusal, idIn, jsonOf } from './given-values.ts';
import type { SentEntity } from './messages.ts';
import type { Outline } from './outline.ts';

type Members = Record<string, unknown>;
type Later = (job: unknown, input: unknown, options?: { readonly at?: unknown } | null) => void;

export class GraphObjects {
  readonly entities: EntityObjects;
  /** What triggers may do: read, and ask for jobs. */
  readonly look: Members;
  /** What the functions of mutations may do. */
  readonly graph: Members = {};
  readonly #ask: Ask;
  /** The object is made when it is first read. Most triggers never do that. */
  #me: { readonly sent: SentEntity | null; shown?: unknown } = { sent: null };

  constructor(outline: Outline, ask: Ask, later: Later) {
    this.#ask = ask;
    this.entities = new EntityObjects(outline, ask);
    this.look = { later };
    Object.defineProperty(this.look, 'me', {
      enumerable: true,
      get: () => (this.#me.shown ??= this.entities.shownOrNull(this.#me.sent)),
      set: (shown: unknown) => {
        this.#me = { sent: null, shown };
      },
    });
    for (const [name, type] of Object.entries(outline.reads))
      // The function that reads a type Later also queues jobs.
      this.look[name] = (...given: Parameters<Later>) =>
        name === 'later' && typeof given[0] === 'function' ? later(...given) : this.#entityBy(name, type, given[0]);
    Reflect.setPrototypeOf(this.graph, this.look);
    for (const name of outline.writes)
      this.graph[name] = (input: unknown) =>
        this.entities.shownOrNull(ask({ kind: 'mutate', name, input: jsonOf(name, input) }));
  }

  /** If the app has a type Operator, the function that reads it gets the members of `operator`. */
  addOperator(operator: GraphObjects): void {
    const read = this.look['operator'];
    const joined = (members: Members): unknown =>
      typeof read === 'function'
        ? new Proxy(read, { get: (_, name): unknown => Reflect.get(name in members ? members : read, name) })
        : members;
    this.look['operator'] = joined(operator.look);
    this.graph['operator'] = joined(operator.graph);
  }

  /** Call it before each function. */
  begin(nowMs: number, me: SentEntity | null): void {
    this.look['now'] = new Date(nowMs);
    this.#me = { sent: me };
  }

  /** `by`: an entity, an id, or an object with a unique value. */
  #entityBy(call: string, type: string, by: unknown): unknown {
    const isKey = typeof by === 'object' && by !== null && !('id' in by);
    const [key] = isKey ? Object.entries(by as Readonly<Record<string, unknown>>) : [];
    if (key === undefined) return this.entities.shown(this.#ask({ kind: 'entity', type, id: idIn(by) }));
    const [property, given = null] = key;
    if (given !== null && typeof given !== 'string' && typeof given !== 'number')
      throw new GraphRefusal('BAD_INPUT', `${call}: ${property} must be a string, not ${describe(given)}`);
    const text = String(given ?? '');
    // No key is empty, and none is that long.
    const value = text.length > keyBytesMax || !text.isWellFormed() ? '' : text;
    return this.entities.shownOrNull(this.#ask({ kind: 'unique', type, property: property.slice(0, 200), value }));
  }
}
