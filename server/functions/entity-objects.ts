/** Shows entities to functions as objects, in their thread. Reading an association, a long text or a computed property asks the leader. */
import { undefinedMember } from '#server/client/mistakes.ts';
import { isTextReference } from '#server/graph/long-texts.ts';
import { GraphRefusal, idIn, jsonOf, lengthOf, rightsHint } from './given-values.ts';
import type { Answers, FileNote, GivenSelection, ListName, GraphRequest, SentEntity } from './messages.ts';
import type { FieldOutline, Outline } from './outline.ts';
import { withTimes } from './times.ts';

export interface Ask {
  <Asked extends GraphRequest>(request: Asked): Answers[Asked['kind']];
  (note: FileNote): void;
}

/** A value is not in the leader's memory. It loads the value, and calls the function again. */
export class ValueUnknown extends Error {
  override readonly message = 'a value is being loaded: let this error pass, the function is then called again';
}

/** An entity, as a function sees it. Its other fields are those of the schema. */
interface Shown {
  readonly id: string;
}

/** What the entities of one type have in common. */
interface Shape {
  readonly prototype: object;
  /** The getters that each object has itself, so that a spread copies their values. */
  readonly own: PropertyDescriptorMap;
}

export class EntityObjects {
  readonly #outline: Outline;
  readonly #ask: Ask;
  readonly #shapes: ReadonlyMap<string, Shape>;
  readonly #entities = new WeakMap<object, SentEntity>();

  constructor(outline: Outline, ask: Ask) {
    this.#outline = outline;
    this.#ask = ask;
    this.#shapes = new Map(Object.entries(outline.types).map(([type, fields]) => [type, this.#shapeOf(type, fields)]));
  }

  shown(entity: SentEntity): Shown {
    const { id, type, createdAt, updatedAt, hidden } = entity;
    const object = { id, createdAt: new Date(createdAt), updatedAt: new Date(updatedAt) };
    this.#entities.set(object, entity);
    const { prototype = null, own = { type: { enumerable: true, value: type } } } = this.#shapes.get(type) ?? {};
    Reflect.setPrototypeOf(object, prototype);
    return Object.defineProperties(object, typeof hidden === 'object' ? withoutCopying(own, hidden) : own);
  }

  shownOrNull(entity: SentEntity | null): Shown | null {
    return entity === null ? null : this.shown(entity);
  }

  withTimes(value: unknown, type: string | undefined): unknown {
    return withTimes(value, type, this.#outline.times);
  }

  #shapeOf(type: string, fields: readonly FieldOutline[]): Shape {
    const own: PropertyDescriptorMap = {};
    // A field of the app with this name wins.
    if (!fields.some(({ name }) => name === 'type')) own['type'] = { enumerable: true, value: type };
    // JSON.stringify writes the id of an entity. So inputs may hold entities.
    const prototype = {
      __typename: type,
      toJSON(this: Shown): string {
        return this.id;
      },
    };
    for (const field of fields) {
      const read = (object: object): unknown => {
        const entity = this.#entities.get(object);
        return entity && this.#valueOf(entity, field);
      };
      const get = function (this: object): unknown {
        return read(this);
      };
      if (field.isCopied) own[field.name] = { enumerable: true, get };
      else Object.defineProperty(prototype, field.name, { enumerable: true, get });
      // Otherwise a check that still has the former name would read undefined, and let everything pass.
      const { formerName } = field;
      if (formerName !== null && !fields.some(({ name }) => name === formerName))
        Object.defineProperty(prototype, formerName, { get });
    }
    return { prototype, own };
  }

  #valueOf({ id, type, properties, isBefore = false, isDeleted, hidden }: SentEntity, field: FieldOutline): unknown {
    const { association, name } = field;
    if (hidden === 'all') throw notReadable(`${type} ${id}`);
    if (association !== null) {
      const list = { id, association, isBefore, ...(isDeleted && { isDeleted }) };
      if (field.isList) return this.#listOf(list, field, type);
      const [end = null] = this.#first(list, 1);
      if (end === null && field.isRequired && hidden !== undefined) throw notReadable(`the ${name} of ${type} ${id}`);
      return end;
    }
    if (field.isComputed) return this.#ask({ kind: 'computed', id, name, isBefore });
    if (hidden?.includes(name)) return null;
    const stored = Object.hasOwn(properties, name) ? properties[name] : null;
    if (isTextReference(stored)) return this.#ask({ kind: 'text', reference: stored });
    if (field.isFile && stored) this.#ask({ kind: 'file', id, name, address: stored });
    const value = stored ?? fallbackOf(field);
    return this.withTimes(value, this.#outline.times.get(type)?.get(name));
  }

  #listOf(list: ListName, { edge, name }: FieldOutline, type: string): object {
    const ask = this.#ask;
    const edgeTo = (other: unknown): Answers['edge'] => ask({ kind: 'edge', ...list, to: idIn(other) });
    return Object.assign(this.#selected(list, { type, field: name, where: [], orders: [] }), {
      has: (other: unknown) => edgeTo(other) !== null,
      propertiesOf: (other: unknown) => {
        const properties = edgeTo(other);
        if (properties === null || edge === null) return properties;
        return this.withTimes({ ...structuredClone(edge.fallbacks), ...properties }, edge.type);
      },
    });
  }

  /** A list with the conditions and orders so far. Each further one makes a new list. */
  #selected(whole: ListName, given: GivenSelection): object {
    const ask = this.#ask;
    const { where, orders } = given;
    const list = where.length + orders.length === 0 ? whole : { ...whole, given };
    return {
      get count() {
        return ask({ kind: 'count', ...list });
      },
      first: (length: unknown) => this.#first(list, lengthOf(length)),
      where: (filter: unknown) => this.#selected(whole, { ...given, where: withInput(where, 'where', filter) }),
      orderBy: (order: unknown) => this.#selected(whole, { ...given, orders: withInput([], 'orderBy', order) }),
      thenBy: (order: unknown) => this.#selected(whole, { ...given, orders: withInput(orders, 'thenBy', order) }),
    };
  }

  #first(list: ListName, length: number): Ends {
    const ends = new Ends();
    for (let offset: number | null = 0; offset !== null;) {
      const page: Answers['ends'] = this.#ask({ kind: 'ends', ...list, length: length - ends.length, offset });
      for (const entity of page.entities) ends.push(this.shown(entity));
      offset = page.next;
    }
    return ends;
  }
}

/** The most calls of `where` on one list, and of `orderBy` and `thenBy`. */
const inputsMax = 4;

function withInput(inputs: readonly string[], call: string, input: unknown): readonly string[] {
  if (inputs.length === inputsMax)
    throw new GraphRefusal('BAD_INPUT', `${call}: a list takes at most ${inputsMax} filters and ${inputsMax} orders`);
  const json = jsonOf(call, input);
  const lost = call !== 'where' ? null : json === 'null' ? 'the filter' : undefinedMember(input);
  if (lost !== null) throw new GraphRefusal('BAD_INPUT', `where: ${lost} has no value: give it one, or leave it out`);
  return [...inputs, json];
}

/** A hidden property reads as null. A copy must leave it out, or an update with that copy would erase its value. */
function withoutCopying(own: PropertyDescriptorMap, hidden: readonly string[]): PropertyDescriptorMap {
  if (hidden.length === 0) return own;
  return Object.fromEntries(
    Object.entries(own).map(([name, getter]) => [name, { ...getter, enumerable: !hidden.includes(name) }]),
  );
}

function notReadable(what: string): GraphRefusal {
  return new GraphRefusal('NOT_FOUND', `${what} is deleted, or you may not read it. ${rightsHint}`);
}

/** A copy, since a function may change a list that it has read. */
function fallbackOf({ fallback }: FieldOutline): unknown {
  return typeof fallback === 'object' && fallback !== null ? structuredClone(fallback) : fallback;
}

/** Calls `act` for all items, so that all values that it lacks are loaded together. */
export function forAll<Item, Value>(items: readonly Item[], act: (item: Item, index: number) => Value): Value[] {
  let unknown: ValueUnknown | null = null;
  const values: Value[] = [];
  for (const [index, item] of items.entries())
    try {
      values.push(act(item, index));
    } catch (error) {
      if (!(error instanceof ValueUnknown)) throw error;
      unknown = error;
    }
  if (unknown !== null) throw unknown;
  return values;
}

type Test = (item: Shown, index: number, all: Shown[]) => unknown;

/** The other ends of a list. Its methods load what all items lack together. */
class Ends extends Array<Shown> {
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  override map<Value>(act: (item: Shown, index: number, all: Shown[]) => Value): Value[] {
    const items = Array.from(this);
    return forAll(items, (item, index) => act(item, index, items));
  }

  override filter(test: Test): Shown[] {
    const isKept = this.map(test);
    return Array.from(this).filter((_, index) => isKept[index]);
  }

  override find(test: Test): Shown | undefined {
    const index = this.map(test).findIndex(Boolean);
    return index < 0 ? undefined : this[index];
  }

  override some(test: Test): boolean {
    return this.filter(test).length > 0;
  }

  override every(test: Test): this is Shown[] {
    return this.filter(test).length === this.length;
  }
}
