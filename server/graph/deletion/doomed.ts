/** An entity is doomed if a large deletion has marked it, or one on which it depends by `CASCADE`. */
import { dependentsOn, typesIn } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { Deletion, GraphDraft } from '../evaluation/graph-draft.ts';
import { readEach } from '../evaluation/graph-view.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { CheckProgress } from './check-progress.ts';
import { cascadesFrom } from './doomed-conditions.ts';

export interface DeletionScope {
  readonly draft: GraphDraft;
  readonly progress: CheckProgress;
}

/** Whether a deletion of this command dooms the entity. Throws KeysMissing. */
export function isDoomedByCommand(draft: GraphDraft, id: EntityId): boolean {
  return draft.deletions.length > 0 && searchesOf(draft).own.isDoomed(id);
}

/** Whether a deletion of this command, or of an earlier one, dooms the entity. Throws KeysMissing. */
export function isDoomed(draft: GraphDraft, id: EntityId): boolean {
  return isDoomedByCommand(draft, id) || (draft.isDeleting && searchesOf(draft).all.isDoomed(id));
}

/** Whether one of these marks dooms any of the entities. Throws KeysMissing. */
export function doomsAny(draft: GraphDraft, marks: ReadonlySet<EntityId>, ids: readonly EntityId[]): boolean {
  const search = new MarkSearch(draft, null, (marked) => marks.has(marked));
  return readEach(ids, (id) => search.isDoomed(id)).includes(true);
}

/** Whether a deletion of this command can doom entities of these types. */
export function mayDoom(draft: GraphDraft, types: string): boolean {
  return draft.deletions.length > 0 && searchesOf(draft).own.concerns(types);
}

/** Names entities that the command is known to doom. In a long chain of dependents, that saves the way to its top. */
export function noteDoomed(draft: GraphDraft, ids: ReadonlySet<EntityId>): void {
  searchesOf(draft).own.doomed.push(ids);
}

function searchesOf(draft: GraphDraft) {
  return searchesByDeletions(draft)(draft.deletions);
}

const searchesByDeletions = oncePer((draft: GraphDraft) =>
  oncePer((deletions: readonly Deletion[]) => {
    const types = new Set<EntityType>();
    for (const { isLarge, type } of deletions) if (isLarge) types.add(type);
    for (const type of types)
      for (const { association, rule } of dependentsOn(draft.declarations, type))
        if (rule === 'CASCADE') for (const below of typesIn(association.toType)) types.add(below);
    return {
      own: new MarkSearch(draft, types, (marked) => deletions.some(({ id }) => id === marked)),
      all: new MarkSearch(draft, null, () => true),
    };
  }),
);

/** Searches for a mark, from an entity up its cascades. */
class MarkSearch {
  readonly doomed: ReadonlySet<EntityId>[] = [];
  readonly #known = new Map<EntityId, boolean>();
  readonly #draft: GraphDraft;
  /** The types that can be doomed. Null: all. */
  readonly #types: ReadonlySet<EntityType> | null;
  readonly #counts: (marked: EntityId) => boolean;

  constructor(draft: GraphDraft, types: ReadonlySet<EntityType> | null, counts: (marked: EntityId) => boolean) {
    this.#draft = draft;
    this.#types = types;
    this.#counts = counts;
  }

  concerns(types: string): boolean {
    return typesIn(types).some((type) => this.#types?.has(type) !== false);
  }

  isDoomed(start: EntityId): boolean {
    const reached = new Set([start]);
    for (const id of reached) {
      const entity = this.#known.get(id) === false ? null : this.#draft.entity(id);
      if (entity === null) continue;
      const isMarked = entity.deletingKey !== null && this.#counts(id);
      if (isMarked || this.#known.has(id) || this.doomed.some((ids) => ids.has(id))) {
        this.#known.set(start, true);
        return true;
      }
      for (const parent of this.#parentsOf(entity)) reached.add(parent);
    }
    for (const id of reached) this.#known.set(id, false);
    return false;
  }

  #parentsOf({ id, type }: Entity): readonly EntityId[] {
    const draft = this.#draft;
    const cascades = cascadesFrom(draft.declarations, type).filter((each) => this.concerns(each.toType));
    return readEach(cascades, (each) => draft.ends(id, each.type)).flat();
  }
}
