/**
 * The graph as it will be when the large deletions have ended. Functions and rules read this one, so that a deletion
 * looks the same to them whether it takes one commit or many. Without such a deletion, it is just the draft.
 */
import { bound } from '../bound.ts';
import type { ListPrefix } from '../cache-key.ts';
import { accumulatorIn, combined, withAccumulator } from '../computed/accumulator.ts';
import type { Accumulator } from '../computed/accumulator.ts';
import { isRanked } from '../computed/ranking-types.ts';
import { accumulatorOfBest } from '../computed/rankings.ts';
import { declaredAssociation, inverseTypes, type Computation } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import { GraphOverlay } from '../evaluation/graph-overlay.ts';
import { readEach, type GraphView } from '../evaluation/graph-view.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import type { CheckProgress } from './check-progress.ts';
import { pageLength, walkOf, type DeletionWalk } from './deletion-walk.ts';
import { isDoomed, isDoomedByCommand, mayDoom, type DeletionScope } from './doomed.ts';
import { lossOfSum, remainingHead, withoutEntries } from './remaining-list.ts';

/** In a list of up to this length, each entry is checked. A walk finds what the command takes from a longer one. */
const shortListMax = bound(32, { small: 1 });
/**
 * How many entries of a list are checked for the deletions of earlier commands, which have no walk. The count of a longer
 * list follows their steps, and a read that would have to skip more entries waits for them.
 */
export const checkedEntriesMax = 100;

const none: ReadonlySet<EntityId> = new Set();

/** The remaining graph. While nothing is being deleted, that is the faster view of the draft. */
export function remainingView(scope: DeletionScope): GraphOverlay {
  const { deletions, isDeleting, view } = scope.draft;
  return isDeleting || deletions.length > 0 ? new GraphOverlay(new RemainingGraph(scope)) : view;
}

/** Every read throws KeysMissing if it lacks a value, or has to pause. */
export class RemainingGraph implements GraphView, DeletionScope {
  readonly draft: GraphDraft;
  readonly progress: CheckProgress;

  constructor({ draft, progress }: DeletionScope) {
    this.draft = draft;
    this.progress = progress;
  }

  entity(id: EntityId): Entity | null {
    const entity = this.draft.entity(id);
    return entity?.deletingKey !== null || isDoomed(this.draft, id) ? null : entity;
  }

  unique(type: EntityType, key: string): EntityId | null {
    const id = this.draft.unique(type, key);
    return id === null || isDoomed(this.draft, id) ? null : id;
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null {
    const edge = this.draft.association(from, type, to);
    if (edge === null || isDoomed(this.draft, from)) return null;
    return this.#mayShrink(type) && isDoomed(this.draft, to) ? null : edge;
  }

  count(from: EntityId, type: AssociationType): number {
    return isDoomed(this.draft, from) ? 0 : this.draft.count(from, type) - this.#lost(from, type).size;
  }

  /** `order`: another list of the same entity to read instead, which has some of these entries in its own order. */
  list(from: EntityId, type: AssociationType, length: number, order = type): ListPrefix {
    if (isDoomed(this.draft, from)) return { edges: [], complete: true };
    if (!this.#mayShrink(type)) return this.draft.list(from, order, length);
    for (const skipped of [0, checkedEntriesMax]) {
      const head = this.#headAfterCommand(from, type, length + skipped, order);
      if (!this.draft.isDeleting) return head;
      const read = head.edges.slice(0, length + skipped);
      const edges = readEach(read, (edge) => (isDoomed(this.draft, edge.to) ? [] : edge)).flat();
      const complete = head.complete && read.length === head.edges.length;
      if (complete || edges.length >= length) return { edges, complete };
    }
    return this.progress.pause({ kind: 'deletions' });
  }

  /** The entity with the accumulator that is left of a computed property. */
  withComputed(id: EntityId, computation: Computation): Entity | null {
    const owner = isDoomed(this.draft, id) ? null : this.draft.entity(id);
    return owner && (withAccumulator(owner, computation, this.#accumulatorOf(owner, computation)) ?? owner);
  }

  #accumulatorOf({ id: from, properties }: Entity, computation: Computation): Accumulator {
    const { association: type } = computation;
    if (isRanked(computation))
      return this.#mayShrink(type)
        ? accumulatorOfBest(computation, this.list(from, type, 1, computation.key))
        : accumulatorIn(computation, properties);
    const [stored, lost] = [accumulatorIn(computation, properties), this.#lost(from, type)];
    if (computation.kind === 'count') return combined(stored, [-lost.size, '0']);
    if (lost.size <= checkedEntriesMax)
      return withoutEntries(this.draft, stored, { summation: computation, from, ids: [...lost] });
    return combined(stored, lossOfSum(this, { from, type, walk: this.#walkTo(type) }, computation));
  }

  /** At least `length` of the newest entries that the deletions of this command leave, or all. */
  #headAfterCommand(from: EntityId, type: AssociationType, length: number, order: AssociationType): ListPrefix {
    const lost = this.lostByCommand(from, type);
    const count = this.draft.count(from, order);
    if (count === 0 || lost.size === this.draft.count(from, type)) return { edges: [], complete: true };
    if (lost.size > pageLength && this.progress.leader !== null)
      return remainingHead(this, { from, type: order, walk: this.#walkTo(type) }, length);
    const read = Math.min(count, length + lost.size);
    const edges = this.draft.list(from, order, read).edges.slice(0, read);
    return { edges: edges.filter(({ to }) => !lost.has(to)), complete: read === count };
  }

  /** Whether a list may have entries to leave out. An association without an inverse outlives its end. */
  #mayShrink(type: AssociationType): boolean {
    if (!this.draft.isDeleting && this.draft.deletions.length === 0) return false;
    const declaration = this.draft.declarations.associations.get(type);
    if (declaration === undefined || inverseTypes(declaration).length === 0) return false;
    return this.draft.isDeleting || mayDoom(this.draft, declaration.toType);
  }

  /** The doomed entries of a list. */
  #lost(from: EntityId, type: AssociationType): ReadonlySet<EntityId> {
    if (!this.#mayShrink(type)) return none;
    if (!this.draft.isDeleting) return this.lostByCommand(from, type);
    const count = this.draft.count(from, type);
    if (count <= checkedEntriesMax) return this.#entriesWith(from, type, (id) => isDoomed(this.draft, id));
    const lost = this.lostByCommand(from, type);
    // A list that will be empty never counts as filled.
    if (lost.size < count && this.list(from, type, 1).edges.length === 0) this.progress.pause({ kind: 'deletions' });
    return lost;
  }

  /** The entries of a list that the deletions of this command doom. The association must have an inverse. */
  lostByCommand(from: EntityId, type: AssociationType): ReadonlySet<EntityId> {
    const { draft } = this;
    const declaration = draft.declarations.associations.get(type);
    if (declaration === undefined || !mayDoom(draft, declaration.toType)) return none;
    if (draft.count(from, type) <= shortListMax)
      return this.#entriesWith(from, type, (id) => isDoomedByCommand(draft, id));
    return this.#walkTo(type).startsOf(from);
  }

  /** The finished walk that finds what the lists of this type lose. */
  #walkTo(type: AssociationType): DeletionWalk {
    const { draft, progress } = this;
    const inverses = inverseTypes(declaredAssociation(draft.declarations, type));
    const walk = walkOf(draft, progress, {
      name: `list ${type}`,
      roots: draft.deletions,
      isWanted: (each) => inverses.includes(each.type),
    });
    walk.finish(draft);
    return walk;
  }

  #entriesWith(from: EntityId, type: AssociationType, test: (id: EntityId) => boolean): ReadonlySet<EntityId> {
    return new Set(readEach(this.draft.ends(from, type), (id) => (test(id) ? id : [])).flat());
  }
}
