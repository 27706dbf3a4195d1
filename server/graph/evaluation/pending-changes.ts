import { newestOfPrefix, withChanges, type ListPrefix } from '../cache-key.ts';
import { declaredAssociation, inverseTypes } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { AssociatedCondition, KeyedCombination } from '../query/indexed-query.ts';
import type { ScannedGraph, Truth } from '../query/scan.ts';
import { SearchResults, type CheckedGraph } from './checked-graph.ts';
import type { GraphDraft } from './graph-draft.ts';
import type { EdgeName } from './graph-overlay.ts';
import { KeysMissing, readEach } from './graph-view.ts';

/** A change whose right is checked after the command: a new or changed entity, or an association with its own rule. */
export type Change = EntityId | symbol;

/** An association that the command adds or removes. That counts once all of `needs` are accepted. */
export interface PendingEdge extends EdgeName {
  readonly needs: readonly Change[];
}

interface FormerEdge {
  readonly before: Association | null;
  readonly needs: Set<Change>;
}

const noEdges: ReadonlyMap<EntityId, FormerEdge> = new Map();

/** What the pending changes of a command have replaced. */
export class PendingChanges {
  /** The changed entities, as they were before the command. */
  readonly entities: ReadonlyMap<EntityId, Entity>;
  readonly #lists = new Map<string, Map<EntityId, FormerEdge>>();

  /** Throws KeysMissing. */
  constructor(draft: GraphDraft, entities: PendingChanges['entities'], edges: readonly PendingEdge[]) {
    this.entities = entities;
    readEach(edges, ({ from, type, to, needs }) => {
      const before = draft.associationBefore({ from, type, to });
      if (before === undefined) throw new KeysMissing([{ kind: 'association', from, type, to }]);
      const list = this.#lists.getOrInsertComputed(`${from} ${type}`, () => new Map<EntityId, FormerEdge>());
      const former = list.getOrInsertComputed(to, () => ({ before, needs: new Set() }));
      for (const change of needs) former.needs.add(change);
    });
  }

  /** The entries of a list that the command has added or removed. */
  inList(from: EntityId, type: AssociationType): ReadonlyMap<EntityId, FormerEdge> {
    return this.#lists.get(`${from} ${type}`) ?? noEdges;
  }
}

export function bothDirections({ declarations }: GraphDraft, edge: PendingEdge): readonly PendingEdge[] {
  const types = inverseTypes(declaredAssociation(declarations, edge.type));
  return [edge, ...types.map((type) => ({ from: edge.to, type, to: edge.from, needs: edge.needs }))];
}

/** The graph after a command, as if some of its changes had not been made. */
export class GraphWithout implements ScannedGraph {
  readonly #after: CheckedGraph;
  readonly #pending: PendingChanges;
  readonly #leftOut: ReadonlySet<Change>;
  readonly #searched = new SearchResults();

  constructor(after: CheckedGraph, pending: PendingChanges, leftOut: ReadonlySet<Change>) {
    this.#after = after;
    this.#pending = pending;
    this.#leftOut = leftOut;
  }

  charge(steps: number): boolean {
    return this.#after.charge(steps);
  }

  entity(id: EntityId): Entity | null | undefined {
    const after = this.#after.entity(id);
    return after && this.#leftOut.has(id) ? (this.#pending.entities.get(id) ?? null) : after;
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    const former = this.#pending.inList(from, type).get(to);
    return former && this.#isLeftOut(former) ? this.#restored(former) : this.#after.association(from, type, to);
  }

  /** These include all entities that the command has changed, so also those that are left out. */
  holdersOf(combination: KeyedCombination, key: string): readonly EntityId[] | null | undefined {
    return this.#after.holdersOf(combination, key);
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    const undone = this.#undone(from, type);
    const after = this.#after.list(from, type, length + undone.size);
    return after === undefined || undone.size === 0 ? after : withChanges(after, undone);
  }

  newest(from: EntityId, type: AssociationType): EntityId | null | undefined {
    const prefix = this.list(from, type, 1);
    return prefix && newestOfPrefix(prefix, 'to');
  }

  once(condition: AssociatedCondition, part: EntityId | string, search: () => Truth): Truth {
    return this.#searched.once(condition, part, search);
  }

  #undone(from: EntityId, type: AssociationType): ReadonlyMap<EntityId, Association | null> {
    const undone = new Map<EntityId, Association | null>();
    for (const [to, former] of this.#pending.inList(from, type))
      if (this.#isLeftOut(former)) undone.set(to, this.#restored(former));
    return undone;
  }

  #isLeftOut({ needs }: FormerEdge): boolean {
    return !needs.isDisjointFrom(this.#leftOut);
  }

  /** Deletions are never left out, so an association of a deleted entity stays away. */
  #restored({ before }: FormerEdge): Association | null {
    return before && this.#after.entity(before.from) && this.#after.entity(before.to) ? before : null;
  }
}
