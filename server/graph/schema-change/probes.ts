/** Searches the stored data. All probes of one type share one pass over its entities. */
import type { Association, Entity, Properties } from '../entity.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import { encodeGlobalId } from '../opaque-text.ts';
import { edgesPerReadMax, idsPerReadMax, partsOf, type StoredValues } from './stored-values.ts';

/** Looks for entities of one type. `readMax`: only among so many of the newest. */
export type Probe = { readonly type: EntityType; readonly readMax?: number } & (EntityProbe | EdgeProbe);

interface EntityProbe {
  /** `finds` gets the two newest edges of each of these lists. */
  readonly heads?: readonly AssociationType[];
  readonly finds: (entity: Entity, heads: readonly (readonly Association[])[]) => boolean;
}

interface EdgeProbe {
  readonly association: AssociationType;
  readonly needsEndTypes?: boolean;
  readonly findsEdge: (edge: Association, place: { readonly nth: number; readonly endType: EntityType }) => boolean;
  /** These look from the other end, if a list was too long to be read and nothing was found. */
  readonly reversed?: readonly Probe[];
}

/** The entities of a type, or with an association type their associations. */
export interface Owner {
  readonly type: EntityType;
  readonly association: AssociationType | null;
}

export interface Found {
  /** Newest first, as clients see them. */
  readonly ids: string[];
  /** The first of these entities. */
  readonly examples: Entity[];
  /** A list was not read to its end. */
  isCut: boolean;
}

/** A probe ends when it has found this many entities. */
export const foundMax = 1_000;
const examplesMax = 3;
/** A list is read at the first length that holds it. */
const listLengths = [10, 1_000, 10_000];

export function ofProperties({ type, association }: Owner, test: (properties: Properties) => boolean): Probe {
  if (association === null) return { type, finds: ({ properties }) => test(properties) };
  return { type, association, findsEdge: ({ properties }) => test(properties) };
}

/** Finds the entities by whether their list has 0, 1, or 2 and more entries. */
export function ofLength(type: EntityType, association: AssociationType, test: (length: number) => boolean): Probe {
  return { type, heads: [association], finds: (_, [edges = []]) => test(edges.length) };
}

export function ofAnyEntity(type: EntityType): Probe {
  return { type, finds: () => true };
}

/** Finds the entities whose association leads to this type. Of a single one, only the newest entry counts. */
export function ofTarget(
  type: EntityType,
  { type: association, inverse, single }: { type: AssociationType; inverse: AssociationType | null; single: boolean },
  target: EntityType,
): Probe {
  return {
    type,
    association,
    needsEndTypes: true,
    findsEdge: (_, { nth, endType }) => endType === target && (nth === 0 || !single),
    reversed: inverse === null || single ? [] : [ofLength(target, inverse, (length) => length > 0)],
  };
}

/** Has only the probes that find something. */
export async function runProbes(values: StoredValues, probes: readonly Probe[]): Promise<ReadonlyMap<Probe, Found>> {
  const all = new Map(probes.map((probe): [Probe, Found] => [probe, { ids: [], examples: [], isCut: false }]));
  for (const [type, ofType] of Map.groupBy(all, ([probe]) => probe.type)) await scan(values, type, ofType);
  for (const [probe, { ids, isCut }] of all) {
    if (ids.length > 0) continue;
    const [reversed] = isCut && 'reversed' in probe ? (await runProbes(values, probe.reversed)).values() : [];
    if (reversed === undefined) all.delete(probe);
    else all.set(probe, reversed);
  }
  return all;
}

type Running = readonly [Probe, Found];

async function scan(values: StoredValues, type: EntityType, all: readonly Running[]): Promise<void> {
  let before: EntityId | null | undefined = null;
  for (let read = 0; before !== undefined; read += idsPerReadMax) {
    const open = all.filter(([{ readMax = Infinity }, { ids }]) => read < readMax && ids.length < foundMax);
    if (open.length === 0) return;
    const ids: readonly EntityId[] = await values.ids(type, before, idsPerReadMax);
    before = ids.at(idsPerReadMax - 1);
    const heads = new Map<AssociationType, readonly { readonly edges: readonly Association[] }[]>();
    for (const association of new Set(open.flatMap(([probe]) => ('heads' in probe ? probe.heads : []))))
      heads.set(association, await values.lists(ids, association, 2));
    const byEdges = await findByEdges(values, ids, open);
    // The entities are read last, since one that was just deleted has empty lists too.
    for (const [nth, entity] of (await values.entities(ids)).entries()) {
      if (entity?.deletingKey !== null) continue;
      for (const [probe, found] of open) {
        const headOf = (association: AssociationType) => heads.get(association)?.[nth]?.edges ?? [];
        const isFound =
          'finds' in probe ? probe.finds(entity, probe.heads?.map(headOf) ?? []) : byEdges.get(probe)?.has(entity.id);
        if (isFound !== true || found.ids.length === foundMax) continue;
        found.ids.push(encodeGlobalId(type, entity.id));
        if (found.examples.length < examplesMax) found.examples.push(entity);
      }
    }
  }
}

/** For each probe of edges, the entities at which it finds one. */
async function findByEdges(values: StoredValues, ids: readonly EntityId[], open: readonly Running[]) {
  const ofEdges = open.flatMap(([probe, found]) =>
    'findsEdge' in probe ? { probe, found, starts: new Set<EntityId>() } : [],
  );
  for (const [association, group] of Map.groupBy(ofEdges, ({ probe }) => probe.association))
    for await (const lists of wholeLists(values, ids, association)) {
      const ends = group.some(({ probe }) => probe.needsEndTypes) ? lists.flatMap(({ edges }) => edges) : [];
      const types = new Map<EntityId, EntityType>();
      for (const part of partsOf([...new Set(ends.map(({ to }) => to))], idsPerReadMax))
        for (const end of await values.entities(part)) if (end !== null) types.set(end.id, end.type);
      for (const { probe, found, starts } of group)
        for (const { edges, complete } of lists) {
          found.isCut ||= !complete;
          const edge = edges.find((each, nth) => probe.findsEdge(each, { nth, endType: types.get(each.to) ?? '' }));
          if (edge !== undefined) starts.add(edge.from);
        }
    }
  return new Map<Probe, ReadonlySet<EntityId>>(ofEdges.map(({ probe, starts }) => [probe, starts]));
}

/** The lists of these entities, a few at a time. Only one of more than 10,000 entries is incomplete. */
async function* wholeLists(values: StoredValues, ids: readonly EntityId[], association: AssociationType) {
  let waiting = ids;
  for (const length of listLengths) {
    const longer: EntityId[] = [];
    for (const part of partsOf(waiting, Math.min(idsPerReadMax, Math.floor(edgesPerReadMax / 2 / length)))) {
      const lists = await values.lists(part, association, length);
      longer.push(...part.filter((_, nth) => lists[nth]?.complete === false));
      yield lists.filter(({ complete }) => complete || length === listLengths.at(-1));
    }
    waiting = longer;
  }
}
