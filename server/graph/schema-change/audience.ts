/** Sets of clients, with union, intersection and complement. */
import type { EntityId } from '../identifiers.ts';

/** The clients with these entities, or all others. So it also holds people who sign up later. */
export interface Audience {
  readonly ids: ReadonlySet<EntityId>;
  readonly isComplement: boolean;
}

/** Stands for the clients without an entity. No person has this id. */
export const visitor = 0 as EntityId;

export const noClients = only([]);
export const allClients = complement(noClients);
export const allPeople = complement(only([visitor]));

export function only(ids: Iterable<EntityId>): Audience {
  return { ids: new Set(ids), isComplement: false };
}

export function complement({ ids, isComplement }: Audience): Audience {
  return { ids, isComplement: !isComplement };
}

export function isEmpty({ ids, isComplement }: Audience): boolean {
  return !isComplement && ids.size === 0;
}

export function has({ ids, isComplement }: Audience, id: EntityId): boolean {
  return ids.has(id) !== isComplement;
}

/** `charge`: is told about how many ids were handled. */
export function intersection(all: readonly Audience[], charge: (ids: number) => void): Audience {
  const parts = all.filter(({ ids, isComplement }) => !isComplement || ids.size > 0);
  if (parts.length <= 1) return parts[0] ?? allClients;
  const [smallest] = parts
    .filter(({ isComplement }) => !isComplement)
    .toSorted((one, other) => one.ids.size - other.ids.size);
  const ids = new Set<EntityId>();
  if (smallest === undefined) {
    for (const part of new Set(parts.map((each) => each.ids))) {
      charge(part.size);
      for (const id of part) ids.add(id);
    }
    return { ids, isComplement: true };
  }
  charge(smallest.ids.size);
  for (const id of smallest.ids) if (parts.every((part) => has(part, id))) ids.add(id);
  return { ids, isComplement: false };
}

export function union(all: readonly Audience[], charge: (ids: number) => void): Audience {
  return complement(intersection(all.map(complement), charge));
}
