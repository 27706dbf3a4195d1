import type { Properties } from '../entity.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { decodeGlobalId } from '../opaque-text.ts';
import type { HeldEdge, Holder, StoredPages } from './stored-pages.ts';

/** A search ends when it has found this many entities. */
export const searchedMax = 1_000;

/** Looks for the entities of a type by their properties or those of their associations, by the ends of these, or by an empty list. */
export type Search = { readonly type: EntityType } & (
  | {
      readonly kind: 'properties';
      readonly association: AssociationType | null;
      readonly fails: (properties: Properties) => boolean;
    }
  | { readonly kind: 'ends'; readonly association: AssociationType; readonly fails: (edge: HeldEdge) => boolean }
  | { readonly kind: 'empty'; readonly association: AssociationType }
);

type Found = ReadonlyMap<Search, ReadonlySet<string>>;

/** Reads the same pages only once, however many searches need them. */
export class SharedSearch {
  readonly #pages: StoredPages;
  readonly #groups: ReadonlyMap<string, readonly Search[]>;
  readonly #found = new Map<string, Found>();

  constructor(pages: StoredPages, searches: readonly Search[]) {
    this.#pages = pages;
    this.#groups = Map.groupBy(searches, groupOf);
  }

  /** The entities that any of these searches finds, newest first. */
  async idsOf(searches: readonly Search[]): Promise<readonly string[]> {
    const ids = new Set<string>();
    for (const search of searches) {
      const group = groupOf(search);
      const found = this.#found.get(group) ?? (await searchAll(this.#pages, search, this.#groups.get(group) ?? []));
      this.#found.set(group, found);
      for (const id of found.get(search) ?? []) ids.add(id);
    }
    return [...ids].toSorted((one, other) => decodeGlobalId(other).id - decodeGlobalId(one).id).slice(0, searchedMax);
  }
}

function groupOf({ kind, type, association }: Search): string {
  return JSON.stringify([kind, type, association]);
}

function searchAll(pages: StoredPages, first: Search, group: readonly Search[]): Promise<Found> {
  const { kind, type, association } = first;
  if (kind === 'empty') return collect(pages.withoutList(first), group, () => true);
  if (kind === 'ends') {
    const edges = pages.associations(first, { withEndTypes: true });
    return collect(edges, group, (search, edge) => search.kind === 'ends' && search.fails(edge));
  }
  const holders = association === null ? pages.entities(type) : pages.associations({ type, association });
  return collect(holders, group, (search, { properties }) => search.kind === 'properties' && search.fails(properties));
}

async function collect<Item extends Pick<Holder, 'id'>>(
  pages: AsyncIterable<readonly Item[]>,
  group: readonly Search[],
  isFound: (search: Search, item: Item) => boolean,
): Promise<Found> {
  const found = new Map(group.map((search) => [search, new Set<string>()]));
  for await (const page of pages) {
    for (const [search, ids] of found)
      for (const item of page) if (ids.size < searchedMax && isFound(search, item)) ids.add(item.id);
    if (found.values().every(({ size }) => size === searchedMax)) break;
  }
  return found;
}
