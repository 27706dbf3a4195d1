/** Finds the entities of a seed that the graph has already, so that a seed that runs twice writes nothing twice. */
import type { Client } from '#server/client/client.ts';
import { stringOrJson } from '#server/import-export/formats/json-values.ts';
import { matchEqual, type Neighbours } from './equal-entities.ts';
import { FormatError } from '#server/import-export/formats/format-error.ts';
import { singlesOf, uniqueNamesOf, type DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import type { SeedEntity } from '#server/import-export/seed/seed-types.ts';
import { lookUp, orTidied, readEntities, readLists } from './look-up.ts';
import { endsOfRow, markOfValues, type RowMarks } from './row-marks.ts';
import { identitiesOf, looks, storedEntities, type StoredEntity } from './stored-entities.ts';

/** The entity of the graph that one of the file stands for. */
export interface PresentEntity {
  readonly id: string;
  /** It was found by a unique value or combination, so its other values may differ from those of the file. */
  readonly isIdentified?: true;
}

/** How many entities without a key may have the values of the seed. They are in memory. */
const candidatesMax = 200_000;
/** So much of a list tells equal entities apart. */
const listLengthMax = 100;

/**
 * An entity with a unique value or combination is found by it. Any other one is there if an entity has the same values
 * and single associations, no further ones, and the `createdAt` that the file may state.
 * `entities`: each after those to which its single associations lead. `markOf` gives the properties that mark a new one.
 */
export async function findPresent(client: Client, entities: readonly SeedEntity[], marks: RowMarks | undefined) {
  const present = new Map<SeedEntity, PresentEntity>();
  for (const entity of entities) if (entity.existing) present.set(entity, { id: entity.existing.id });
  const keyed = entities.filter((entity) => uniqueOf(entity) !== null);
  const values = keyed.map(uniqueValueOf);
  const found = await orTidied(client, { values, ids: await lookUp(client, values) }, marks);
  for (const [nth, entity] of keyed.entries())
    if (found[nth]) present.set(entity, { id: found[nth], isIdentified: true });
  const others = entities.filter((entity) => uniqueOf(entity) === null && !entity.existing);
  const finder = new KeylessFinder(client, entities, present, marks);
  await finder.readCandidates(others);
  for (const level of levelsOf(others)) await finder.find(level);
  const markOf = (entity: SeedEntity): object => (marks ? { [marks.property]: finder.markOf(entity, marks) } : {});
  return { present, markOf };
}

/** Leaves out the entities with `$existing` that the graph does not have, and removes the links to them. */
export async function withoutGone(client: Client, entities: readonly SeedEntity[]): Promise<readonly SeedEntity[]> {
  const named = entities.filter(({ existing }) => existing);
  const stored = await readEntities(
    client,
    named.map(({ existing }) => existing?.id ?? ''),
  );
  const gone = new Set(named.filter(({ existing }, nth) => stored[nth]?.createdAt !== existing?.createdAt));
  for (const entity of entities) entity.links = entity.links.filter(({ to }) => !gone.has(to));
  return entities.filter((entity) => !gone.has(entity));
}

/** A unique property that has a value. Null: there is none. */
export function uniqueOf({ type, properties }: SeedEntity): string | null {
  return uniqueNamesOf(type).find((name) => (properties.get(name) ?? null) !== null) ?? null;
}

function uniqueValueOf(entity: SeedEntity) {
  const property = uniqueOf(entity) ?? '';
  const { type, singular } = entity.type;
  return { type, singular, property, value: stringOrJson(entity.properties.get(property)) };
}

/** Each entity is in a later level than those to which its single associations lead, unless they lead in a circle. */
function levelsOf(entities: readonly SeedEntity[]): readonly (readonly SeedEntity[])[] {
  const depths = new Map<SeedEntity, number>();
  const levels: SeedEntity[][] = [];
  for (const entity of entities) {
    const singles = entity.links.filter(({ association }) => !association.isList);
    const depth = Math.max(-1, ...singles.map(({ to }) => depths.get(to) ?? -1)) + 1;
    depths.set(entity, depth);
    (levels[depth] ??= []).push(entity);
  }
  return levels;
}

/** Finds entities without a unique value. */
class KeylessFinder {
  readonly #client: Client;
  readonly #present: Map<SeedEntity, PresentEntity>;
  /** For each entity of the file, its associations by type, whichever end the file states them at. */
  readonly #ends = new Map<SeedEntity, Map<string, SeedEntity[]>>();
  /** The entities of the graph that have the values of one in the file, by these values, oldest first. */
  readonly #candidates = new Map<string, Candidate[]>();
  /** The values of the candidates, by id. */
  readonly #looksById = new Map<string, string>();
  /** Entities of the file that have been looked for. */
  readonly #settled: Set<SeedEntity>;
  readonly #marks: RowMarks | undefined;
  /** The values of the file's entities, by their types and marks. */
  readonly #looksByMark = new Map<string, string>();
  /** The ids of the entities that were found. Each stands for only one of the file. */
  readonly #taken = new Set<string>();

  constructor(
    client: Client,
    entities: readonly SeedEntity[],
    present: Map<SeedEntity, PresentEntity>,
    marks: RowMarks | undefined,
  ) {
    this.#marks = marks;
    this.#client = client;
    this.#present = present;
    this.#settled = new Set(entities.filter((entity) => uniqueOf(entity) !== null || entity.existing));
    for (const from of entities)
      for (const { association, to } of from.links) {
        this.#addEnd(from, association.type, to);
        if (association.inverse !== null) this.#addEnd(to, association.inverse, from);
      }
  }

  #addEnd(from: SeedEntity, type: string, to: SeedEntity): void {
    const ends = this.#ends.getOrInsert(from, new Map());
    ends.getOrInsert(type, []).push(to);
  }

  markOf(entity: SeedEntity, marks: RowMarks): string {
    const unique = uniqueOf(entity);
    if (unique !== null) return marks.ofKey(stringOrJson(entity.properties.get(unique)));
    const fields = this.#singleEndsOf(entity).flatMap(([field, end]) => (end === undefined ? [] : field));
    return markOfValues(marks, [...entity.properties, ...entity.further], fields);
  }

  /** Reads all entities of their types, and keeps those that have the values of one of them. */
  async readCandidates(entities: readonly SeedEntity[]): Promise<void> {
    for (const entity of entities) {
      this.#candidates.set(looksOf(entity), []);
      if (this.#marks)
        this.#looksByMark.set(`${entity.type.type} ${this.markOf(entity, this.#marks)}`, looksOf(entity));
    }
    for (const type of new Set(entities.map((entity) => entity.type)))
      for await (const page of storedEntities(this.#client, type, this.#marks))
        for (const stored of page) this.#addCandidate(stored, type);
    for (const candidates of this.#candidates.values()) candidates.reverse();
  }

  #addCandidate({ properties, ...candidate }: StoredEntity, type: DeclaredType): void {
    const { ends, mark } = candidate;
    const ofRow = this.#looksByMark.get(`${type.type} ${mark}`);
    const values = ofRow ?? looks(type, [...properties]);
    const candidates = this.#candidates.get(values);
    if (candidates === undefined) return;
    candidates.push(mark === null || ofRow === undefined ? candidate : { ...candidate, ends: endsOfRow(mark, ends) });
    this.#looksById.set(candidate.id, values);
    if (this.#looksById.size > candidatesMax)
      throw new FormatError(`more than ${candidatesMax} ${type.type} look like those of the file: give it a key`);
  }

  async find(level: readonly SeedEntity[]): Promise<void> {
    const combined = new Set(level.filter((entity) => this.#identitiesOf(entity).length > 0));
    for (const [type, some] of Map.groupBy(combined, (entity) => entity.type))
      await this.#findByCombination(type, some);
    // A trigger may have changed a value of a combination.
    await this.#findByValues(level.filter((entity) => !this.#present.has(entity)));
    for (const entity of level) this.#settled.add(entity);
  }

  /** The other end of each single association, by field. */
  #singleEndsOf(entity: SeedEntity) {
    return singlesOf(entity.type).map(({ field, type }) => [field, this.#ends.get(entity)?.get(type)?.[0]] as const);
  }

  #identitiesOf(entity: SeedEntity): readonly string[] {
    const ends = this.#singleEndsOf(entity).map(
      ([field, end]) => [field, (end && this.#present.get(end)?.id) ?? null] as const,
    );
    return identitiesOf(entity.type, { properties: entity.properties, ends: new Map(ends) });
  }

  /** If the file repeats a combination, only its first entity is found. The cluster then refuses the second. */
  async #findByCombination(type: DeclaredType, entities: readonly SeedEntity[]): Promise<void> {
    const wanted = new Map(
      entities.toReversed().flatMap((entity) => this.#identitiesOf(entity).map((each) => [each, entity] as const)),
    );
    for await (const page of storedEntities(this.#client, type))
      for (const stored of page) {
        const [entity] = identitiesOf(type, stored).flatMap((each) => wanted.get(each) ?? []);
        if (entity === undefined) continue;
        this.#present.set(entity, { id: stored.id, isIdentified: true });
        this.#taken.add(stored.id);
      }
  }

  /** Two equal entities of the file are two of the graph. */
  async #findByValues(level: readonly SeedEntity[]): Promise<void> {
    // Entities with a `createdAt` match only the candidates of that time. They come first, since the others match any.
    const sorted = level.toSorted((one, other) => Number(!one.createdAt) - Number(!other.createdAt));
    const alike = Map.groupBy(sorted, (entity) => JSON.stringify(this.#comparisonOf(entity)));
    const groups = [...alike.values()].flatMap((some) => this.#groupsOf(some));
    // Lists matter only where there is a choice.
    const lists = await this.#readLists(groups.filter((each) => each.candidates.length * each.entities.length > 1));
    for (const { entities, candidates } of groups) {
      const free = candidates.filter(({ id }) => !this.#taken.has(id));
      const ofFile = entities.map((entity) => this.#neighboursOf(entity));
      const ofGraph = free.map(({ id }) => lists.get(id) ?? []);
      for (const [nth, index] of matchEqual(ofFile, ofGraph).entries()) {
        const [entity, found] = [entities[nth], free[index ?? -1]];
        if (entity === undefined || found === undefined) continue;
        this.#present.set(entity, found);
        this.#taken.add(found.id);
      }
    }
  }

  /** `areOpen`: for each single association, whether its end has not been looked for yet, as in a circle. */
  #comparisonOf(entity: SeedEntity) {
    const areOpen = this.#singleEndsOf(entity).map(([, end]) => end !== undefined && !this.#settled.has(end));
    return { values: looksOf(entity), hasTime: entity.createdAt !== undefined, areOpen };
  }

  /** Groups entities with the same comparison by their times and ends. An open end is compared by its values, any other by its id. */
  #groupsOf(alike: readonly SeedEntity[]): readonly Group[] {
    if (alike[0] === undefined) return [];
    const { values, hasTime, areOpen } = this.#comparisonOf(alike[0]);
    const singles = singlesOf(alike[0].type);
    const free = this.#candidates.get(values)?.filter(({ id }) => !this.#taken.has(id)) ?? [];
    const ofGraph = Map.groupBy(free, ({ createdAtMs, ends }) => {
      const ids = singles.map(({ field }) => ends.get(field) ?? null);
      const compared = ids.map((id, nth) => (id !== null && areOpen[nth] ? (this.#looksById.get(id) ?? id) : id));
      return JSON.stringify([hasTime && createdAtMs, compared]);
    });
    const ofFile = Map.groupBy(alike, (entity) => {
      const compared = this.#singleEndsOf(entity).map(
        ([, end], nth) => end && (areOpen[nth] ? looksOf(end) : (this.#present.get(end)?.id ?? 'a new one')),
      );
      return JSON.stringify([hasTime && Date.parse(entity.createdAt ?? ''), compared]);
    });
    return [...ofFile].map(([key, entities]) => ({ entities, candidates: ofGraph.get(key) ?? [] }));
  }

  /** An entity with a key is named by its id, any other by its values. */
  #neighboursOf(entity: SeedEntity): Neighbours {
    return [...(this.#ends.get(entity) ?? [])].flatMap(([type, ends]) =>
      ends.map((end) => `${type} ${uniqueOf(end) === null ? looksOf(end) : this.#present.get(end)?.id}`),
    );
  }

  /** The neighbours of the candidates, by id, in the association types that the file has for their group. */
  async #readLists(groups: readonly Group[]): Promise<ReadonlyMap<string, Neighbours>> {
    const wanted = groups.flatMap(({ entities, candidates }) => {
      const types = new Set(entities.flatMap((entity) => [...(this.#ends.get(entity)?.keys() ?? [])]));
      return candidates.flatMap(({ id }) => [...types].map((type) => ({ id, type })));
    });
    const lists = new Map<string, readonly string[]>();
    for await (const [{ id, type }, ends] of readLists(this.#client, wanted, listLengthMax))
      lists.set(id, [...(lists.get(id) ?? []), ...ends.map((end) => `${type} ${this.#looksById.get(end) ?? end}`)]);
    return lists;
  }
}

/** Entities of the file and of the graph that have the same values, times and single associations. */
interface Group {
  readonly entities: readonly SeedEntity[];
  readonly candidates: readonly Candidate[];
}

type Candidate = Omit<StoredEntity, 'properties'>;

const knownLooks = new WeakMap<SeedEntity, string>();

function looksOf(entity: SeedEntity): string {
  return knownLooks.getOrInsertComputed(entity, () => looks(entity.type, [...entity.properties, ...entity.further]));
}
