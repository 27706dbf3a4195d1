/** Finds the entities of a seed that the graph has already, so that a seed that runs twice writes nothing twice. */
import type { Client } from '#server/client/client.ts';
import { stringOrJson } from '#server/import-export/formats/json-values.ts';
import { matchEqual, type Neighbours } from './equal-entities.ts';
import { SeedError } from '#server/import-export/seed/seed-forms.ts';
import type { SeedEntity, SeedType } from '#server/import-export/seed/seed-types.ts';
import { chunks, lookUp, orTidied, readLists } from './look-up.ts';
import { endsOfRow, markOfValues, type RowMarks } from './row-marks.ts';
import { identitiesOf, looks, singlesOf, storedEntities, type StoredEntity } from './stored-entities.ts';

/** The entity of the graph that one of the file stands for. */
export interface PresentEntity {
  readonly id: string;
  /** It was found by a unique value or combination, so its other values may differ from those of the file. */
  readonly isIdentified?: true;
}

const existingPerRequest = 200;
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
  const gone = new Set<SeedEntity>();
  for (const some of chunks(
    entities.filter(({ existing }) => existing),
    existingPerRequest,
  )) {
    const { nodes } = await client.query<{ readonly nodes: readonly ({ readonly createdAt?: string } | null)[] }>(
      'query Existing($ids: [ID!]!) { nodes(ids: $ids) { ... on Entity { createdAt } } }',
      { ids: some.map(({ existing }) => existing?.id) },
    );
    for (const [nth, entity] of some.entries())
      if (nodes[nth]?.createdAt !== entity.existing?.createdAt) gone.add(entity);
  }
  for (const entity of entities) entity.links = entity.links.filter(({ to }) => !gone.has(to));
  return entities.filter((entity) => !gone.has(entity));
}

/** A unique property that has a value. Null: there is none. */
export function uniqueOf({ type, properties }: SeedEntity): string | null {
  return type.unique.find((name) => (properties.get(name) ?? null) !== null) ?? null;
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
  /** The entities of the graph that have the values of one in the file and are not taken yet, by these values, oldest first. */
  readonly #candidates = new Map<string, Candidate[]>();
  /** The values of the candidates, by id. */
  readonly #looksById = new Map<string, string>();
  /** Entities of the file that have been looked for. */
  readonly #settled: Set<SeedEntity>;
  readonly #marks: RowMarks | undefined;
  /** The values of the file's entities, by their types and marks. */
  readonly #looksByMark = new Map<string, string>();
  /** The ids of the entities that were found by a combination. */
  readonly #combined = new Set<string>();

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
    const singles = singlesOf(entity.type).filter(({ type }) => this.#ends.get(entity)?.has(type));
    return markOfValues(
      marks,
      [...entity.properties, ...entity.further],
      singles.map(({ field }) => field),
    );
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

  #addCandidate({ properties, ...candidate }: StoredEntity, type: SeedType): void {
    const { ends, mark } = candidate;
    const ofRow = this.#looksByMark.get(`${type.type} ${mark}`);
    const values = ofRow ?? looks(type, [...properties]);
    const candidates = this.#candidates.get(values);
    if (candidates === undefined) return;
    candidates.push(mark === null || ofRow === undefined ? candidate : { ...candidate, ends: endsOfRow(mark, ends) });
    this.#looksById.set(candidate.id, values);
    if (this.#looksById.size > candidatesMax)
      throw new SeedError(
        `More than ${candidatesMax} ${type.type} look like those of the file: give ${type.type} a key.`,
      );
  }

  async find(level: readonly SeedEntity[]): Promise<void> {
    const combined = new Set(level.filter((entity) => this.#identitiesOf(entity).length > 0));
    for (const [type, some] of Map.groupBy(combined, (entity) => entity.type))
      await this.#findByCombination(type, some);
    // A trigger may have changed a value of a combination.
    await this.#findByValues(level.filter((entity) => !this.#present.has(entity)));
    for (const entity of level) this.#settled.add(entity);
  }

  #identitiesOf(entity: SeedEntity): readonly string[] {
    const ends = singlesOf(entity.type).map(({ field, type }) => {
      const end = this.#ends.get(entity)?.get(type)?.[0];
      return [field, (end && this.#present.get(end)?.id) ?? null] as const;
    });
    return identitiesOf(entity.type, { properties: entity.properties, ends: new Map(ends) });
  }

  /** If the file repeats a combination, only its first entity is found. The cluster then refuses the second. */
  async #findByCombination(type: SeedType, entities: readonly SeedEntity[]): Promise<void> {
    const wanted = new Map(
      entities.toReversed().flatMap((entity) => this.#identitiesOf(entity).map((each) => [each, entity] as const)),
    );
    for await (const page of storedEntities(this.#client, type))
      for (const stored of page) {
        const [entity] = identitiesOf(type, stored).flatMap((each) => wanted.get(each) ?? []);
        if (entity === undefined) continue;
        this.#present.set(entity, { id: stored.id, isIdentified: true });
        this.#combined.add(stored.id);
      }
  }

  /** Two equal entities of the file are two of the graph. */
  async #findByValues(level: readonly SeedEntity[]): Promise<void> {
    const groups = [...Map.groupBy(level, looksOf)]
      .flatMap(([values, alike]) => this.#withSameEnds(values, alike))
      .flatMap(splitByTime);
    // Lists matter only where there is a choice.
    const open = groups.filter(({ entities, candidates }) => candidates.length * entities.length > 1);
    const lists = await this.#readLists(open);
    const taken = new Set<PresentEntity>();
    for (const { entities, candidates } of groups) {
      const free = candidates.filter((candidate) => !taken.has(candidate) && !this.#combined.has(candidate.id));
      const ofFile = entities.map((entity) => this.#neighboursOf(entity));
      for (const [nth, index] of matchEqual(
        ofFile,
        free.map(({ id }) => lists.get(id) ?? []),
      ).entries()) {
        const [entity, found] = [entities[nth], free[index ?? -1]];
        if (entity === undefined || found === undefined) continue;
        this.#present.set(entity, found);
        taken.add(found);
      }
    }
    for (const values of new Set(level.map(looksOf)))
      this.#candidates.set(values, this.#candidates.get(values)?.filter((each) => !taken.has(each)) ?? []);
  }

  /** Groups entities of the same values by their single associations, each group with the candidates that have the same ones. */
  #withSameEnds(values: string, alike: readonly SeedEntity[]): readonly Group[] {
    const singles = alike[0] === undefined ? [] : singlesOf(alike[0].type);
    const endsIn = (entity: SeedEntity) => singles.map(({ type }) => this.#ends.get(entity)?.get(type)?.[0]);
    // An end that has not been looked for yet, as in a circle, is compared by its values.
    const areOpen = (entity: SeedEntity) => endsIn(entity).map((end) => end !== undefined && !this.#settled.has(end));
    return [...Map.groupBy(alike, (entity) => areOpen(entity).join()).values()].flatMap((some) => {
      const isOpen = some[0] === undefined ? [] : areOpen(some[0]);
      const byEnds = Map.groupBy(this.#candidates.get(values) ?? [], ({ ends }) => {
        const ids = singles.map(({ field }) => ends.get(field) ?? null);
        return JSON.stringify(
          ids.map((id, nth) => (id !== null && isOpen[nth] === true ? (this.#looksById.get(id) ?? id) : id)),
        );
      });
      const endsKey = (entity: SeedEntity): string =>
        JSON.stringify(
          endsIn(entity).map((end, nth) => {
            if (end === undefined) return null;
            return isOpen[nth] === true ? looksOf(end) : (this.#present.get(end)?.id ?? 'a new one');
          }),
        );
      return [...Map.groupBy(some, endsKey)].map(([key, entities]) => ({
        entities,
        candidates: byEnds.get(key) ?? [],
      }));
    });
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

/** Entities of the file and of the graph that have the same values and the same single associations. */
interface Group {
  readonly entities: readonly SeedEntity[];
  readonly candidates: readonly Candidate[];
}

type Candidate = Omit<StoredEntity, 'properties'>;

/** Entities with a `createdAt` match only the candidates of that time. They come first, since the others match any. */
function splitByTime({ entities, candidates }: Group): readonly Group[] {
  const byTime = Map.groupBy(candidates, ({ createdAtMs }) => createdAtMs);
  return [...Map.groupBy(entities, ({ createdAt }) => (createdAt === undefined ? null : Date.parse(createdAt)))]
    .toSorted(([one], [other]) => Number(one === null) - Number(other === null))
    .map(([time, some]) => ({ entities: some, candidates: time === null ? candidates : (byTime.get(time) ?? []) }));
}

const knownLooks = new WeakMap<SeedEntity, string>();

function looksOf(entity: SeedEntity): string {
  return knownLooks.getOrInsertComputed(entity, () => looks(entity.type, [...entity.properties, ...entity.further]));
}
