/** Reads as much of a stored graph as one comparison of rights may, and remembers it. */
import type { ListPrefix } from '../cache-key.ts';
import type { Entity } from '../entity.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import { idsPerReadMax, partsOf, type StoredValues } from './stored-values.ts';

/** A large type is read at this many places in turn, since old and new entities often differ. */
const places = 16;
const idsPerPage = 125;
/** A list is read at the first length that holds it. Of a longer one, the rest is not known. */
const listLengths = [40, 1_000, 10_000];
const edgesPerReadMax = 20_000;
/** An entity costs one unit of work for each so many characters. So the work bounds the memory too. */
const charactersPerUnit = 300;

const unknownList: ListPrefix = { edges: [], complete: false };

/** A range of ids that is read from its newest entity on. */
interface Place {
  readonly before: EntityId | null;
  readonly least: number;
}

export class GraphSample {
  /** The work so far. Reading an edge or a small entity costs one unit. */
  work = 0;
  /** Beyond this work, no further lists are read. */
  workMax = Infinity;
  readonly #values: StoredValues;
  readonly #entities = new Map<EntityId, Entity | null>();
  readonly #lists = new Map<AssociationType, Map<EntityId, ListPrefix>>();
  readonly #types = new Map<EntityType, { readonly pages: (readonly Entity[])[]; readonly waiting: Place[] }>();
  readonly #counts = new Map<EntityType, number>();

  constructor(values: StoredValues) {
    this.#values = values;
  }

  async count(type: EntityType): Promise<number> {
    const count = this.#counts.get(type) ?? (await this.#values.count(type));
    this.#counts.set(type, count);
    return count;
  }

  /** All entities of a type. Any beginning of them is a sample of all ages. */
  async *pages(type: EntityType): AsyncGenerator<readonly Entity[]> {
    const known = this.#types.getOrInsertComputed(type, () => ({ pages: [], waiting: [{ before: null, least: 0 }] }));
    for (let nth = 0; ; nth++) {
      const place = nth < known.pages.length ? undefined : known.waiting.shift();
      if (place !== undefined) known.pages.push(await this.#page(type, place, known.waiting));
      const page = known.pages[nth];
      if (page === undefined) return;
      yield page;
    }
  }

  async #page(type: EntityType, { before, least }: Place, waiting: Place[]): Promise<readonly Entity[]> {
    const ids = (await this.#values.ids(type, before, idsPerPage)).filter((id) => id >= least);
    const last = ids.at(idsPerPage - 1);
    if (last !== undefined && before !== null) waiting.push({ before: last, least });
    else if (last !== undefined) {
      const border = (nth: number) => Math.floor((last / places) * nth) as EntityId;
      for (let nth = 0; nth < places; nth++) waiting.push({ before: border(nth + 1), least: border(nth) });
    }
    return (await this.entities(ids)).filter((entity) => entity !== null);
  }

  /** An entity that is being deleted counts as absent. */
  async entities(ids: readonly EntityId[]): Promise<readonly (Entity | null)[]> {
    for (const part of partsOf([...new Set(ids).difference(this.#entities)], idsPerReadMax)) {
      const found = await this.#values.entities(part);
      for (const [nth, id] of part.entries()) {
        const entity = found[nth] ?? null;
        this.#entities.set(id, entity?.deletingKey === null ? entity : null);
        this.work += 1 + JSON.stringify(entity?.properties ?? null).length / charactersPerUnit;
      }
    }
    return ids.map((id) => this.#entities.get(id) ?? null);
  }

  /** The whole lists, as far as the bounds allow. */
  async lists(ids: readonly EntityId[], type: AssociationType): Promise<readonly ListPrefix[]> {
    const known = this.#lists.getOrInsertComputed(type, () => new Map<EntityId, ListPrefix>());
    for (const length of listLengths) {
      const isShort = ({ complete, edges }: ListPrefix): boolean => !complete && edges.length < length;
      const missing = [...new Set(ids)].filter((id) => isShort(known.get(id) ?? unknownList));
      for (const part of partsOf(missing, Math.min(idsPerReadMax, edgesPerReadMax / length))) {
        if (this.work > this.workMax) break;
        const found = await this.#values.lists(part, type, length);
        for (const [nth, id] of part.entries()) known.set(id, found[nth] ?? unknownList);
        for (const { edges } of found) this.work += Math.max(1, edges.length);
      }
    }
    return ids.map((id) => known.get(id) ?? unknownList);
  }
}
