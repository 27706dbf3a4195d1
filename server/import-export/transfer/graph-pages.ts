/** Reads a whole graph page by page, for an export. */
import type { AssociationOutline } from '#server/declarations/graph-outline.ts';

export interface Page<Item> {
  readonly items: readonly Item[];
  /** The cursor of the next page; null: this is the last. */
  readonly next: string | null;
}

export interface StoredEntity {
  /** As clients see it. */
  readonly id: string;
  /** JSON values by the names under which they are stored. */
  readonly properties: Readonly<Record<string, unknown>>;
}

export interface StoredEdge {
  readonly properties: Readonly<Record<string, unknown>>;
  /** Null if it was just deleted, with its associations. */
  readonly node: { readonly id: string } | null;
}

/** A position in the list of one entity's associations. */
export interface ListPosition extends AssociationOutline {
  readonly from: string;
  readonly after: string | null;
}

/** Reads a graph page by page, through the API of its nodes. */
export interface GraphPages<Edge extends StoredEdge = StoredEdge> {
  entities(type: string, after: string | null): Promise<Page<StoredEntity>>;
  /** A page of each of these lists, of which there may be `listsPerRequest`. */
  associations(positions: readonly ListPosition[]): Promise<readonly (Page<Edge> & { readonly of: ListPosition })[]>;
}

export const listsPerRequest = 50;

/** All entities of a type, page by page. */
export async function* allEntities(graph: GraphPages, type: string): AsyncGenerator<readonly StoredEntity[]> {
  let after: string | null = null;
  do {
    const page: Page<StoredEntity> = await graph.entities(type, after);
    yield page.items;
    after = page.next;
  } while (after !== null);
}

/**
 * The associations of these lists, page by page. A symmetric association is in the lists of both its ends, and is returned for only one of
 * them. `waiting` holds at most one position per list, that of its next page.
 */
export async function* allAssociations<Edge extends StoredEdge>(
  graph: GraphPages<Edge>,
  positions: readonly ListPosition[],
): AsyncGenerator<{
  readonly of: ListPosition;
  readonly associations: readonly (Edge & { readonly node: { readonly id: string } })[];
}> {
  const waiting = [...positions];
  while (waiting.length > 0) {
    for (const { of, items, next } of await graph.associations(waiting.splice(0, listsPerRequest))) {
      const isWanted = (edge: Edge): edge is Edge & { readonly node: { readonly id: string } } =>
        edge.node !== null && (!of.isSymmetric || of.from <= edge.node.id);
      yield { of, associations: items.filter(isWanted) };
      if (next !== null) waiting.push({ ...of, after: next });
    }
  }
}
