/**
 * Finds the associations of some types that a large deletion will remove. It walks from the marked entities down their
 * cascades, but only along those that can lead to such an association. Other commands are committed while it pauses, so
 * it first catches up with their effects each time that it goes on.
 */
import { bound } from '../bound.ts';
import { portionsOf, type ListPrefix } from '../cache-key.ts';
import { associationsFrom, constrains, declaredInverse, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import type { ListPosition } from '../entity.ts';
import type { GraphDraft, Deletion } from '../evaluation/graph-draft.ts';
import type { EdgeName } from '../evaluation/graph-overlay.ts';
import { readEach } from '../evaluation/graph-view.ts';
import { Refusal } from '../evaluation/refusal.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import { checkedDeletionEdgesMax } from '../limits.ts';
import { oncePer } from '../once-per.ts';
import type { EffectHead } from '../payload/log-payload.ts';
import type { CheckProgress, LeaderState } from './check-progress.ts';

/** How many entities or lists are loaded together. */
export const loadedTogetherMax = bound(250, { small: 2 });
/** A longer list is read from the database, in pages of this length. */
export const pageLength = bound(1_000, { small: 3 });

interface WalkOptions {
  /** Tells the walks of one command apart. */
  readonly name: string;
  /** What the walk depends on beside the graph, such as a version of the triggers. With another one it begins again. */
  readonly basis?: object | undefined;
  readonly roots: readonly Deletion[];
  readonly isWanted: (association: AssociationDeclaration) => boolean;
  /** The roots count as ends too. */
  readonly visitsRoots?: boolean;
}

interface UnreadList {
  readonly from: EntityId;
  readonly type: AssociationType;
  /** The end of the last page. Null: none was read. */
  readonly after: ListPosition | null;
}

const walksOf = oncePer<CheckProgress, Map<string, DeletionWalk>>(() => new Map());

/** The walk that an earlier evaluation of the command has begun, if it is still valid, or else a new one. */
export function walkOf(draft: GraphDraft, progress: CheckProgress, options: WalkOptions): DeletionWalk {
  // Each of many deferred triggers may add a small deletion, and must not begin the walk again.
  const roots = draft.isPartOfDeletion ? options.roots.filter(({ isLarge }) => isLarge) : options.roots;
  const key = `${options.name} ${roots.map(({ id }) => id).join()}`;
  const begun = walksOf(progress).get(key);
  if (begun?.basis === options.basis && begun?.catchUp(draft)) return begun;
  const walk = new DeletionWalk(draft.declarations, progress, options);
  walksOf(progress).set(key, walk);
  return walk;
}

export class DeletionWalk {
  /** It grows whenever an association is found or dropped. */
  version = 0;
  /** The roots, and their dependents as far as they are reached. */
  readonly doomed = new Set<EntityId>();
  /** As the leader counted them when this walk began. */
  readonly deletionsBegun: number | undefined;
  readonly basis: WalkOptions['basis'];
  readonly #declarations: Declarations;
  readonly #progress: CheckProgress;
  /** The cascades that are followed, each with the association from the dependent back. */
  readonly #cascades: ReadonlyMap<AssociationType, AssociationDeclaration>;
  /** For each wanted type: the starts of its associations, by their ends. Most ends have one, which needs no set. */
  readonly #found: ReadonlyMap<AssociationType, Map<EntityId, EntityId | Set<EntityId>>>;
  readonly #visitedRoots: ReadonlySet<EntityId>;
  readonly #unvisited: Set<EntityId>;
  /** Dependents whose lists are not in `#lists` yet. */
  readonly #dependents = new Map<EntityId, AssociationDeclaration>();
  readonly #lists: UnreadList[] = [];
  /** The page that was loaded during a pause, for the last of `#lists`. */
  #page: ListPrefix | null = null;
  #edges = 0;
  /** The associations that were found with an entity that the command creates. */
  readonly #ofCreated: (EdgeName & { readonly isEndCreated: boolean })[] = [];
  /** That of the evaluation with which the walk has last caught up. */
  #leader: LeaderState | null;

  constructor(declarations: Declarations, progress: CheckProgress, options: WalkOptions) {
    const { basis, roots, isWanted, visitsRoots } = options;
    const wanted = [...declarations.associations.values()].filter(isWanted);
    this.basis = basis;
    this.#declarations = declarations;
    this.#progress = progress;
    this.#leader = progress.leader;
    this.deletionsBegun = progress.leader?.deletionsBegun;
    this.#found = new Map(wanted.map(({ type }) => [type, new Map()]));
    this.#cascades = cascadesTowards(declarations, wanted);
    for (const root of roots) if (root.isLarge) this.#enter(root);
    this.#visitedRoots = new Set(visitsRoots === true ? this.doomed : []);
    this.#unvisited = new Set(this.#visitedRoots);
  }

  /** The doomed entities from which a wanted association leads to this entity. */
  startsOf(to: EntityId): ReadonlySet<EntityId> {
    const sets = [...this.#found.values()].flatMap((ends) => {
      const starts = ends.get(to);
      return typeof starts === 'number' ? new Set([starts]) : (starts ?? []);
    });
    return sets.length === 0 ? new Set() : sets.reduce((all, each) => all.union(each));
  }

  get hasFoundAny(): boolean {
    return this.#found.values().some(({ size }) => size > 0);
  }

  /**
   * Walks to the end, or throws KeysMissing. `visit` gets each entity at the end of a wanted association, and gets it
   * again if another command has changed it since. `isLeftOut` names dependents that the walk does not enter.
   */
  finish(draft: GraphDraft, visit?: (id: EntityId) => void, isLeftOut?: (id: EntityId) => boolean): void {
    for (;;) {
      if (visit === undefined) this.#unvisited.clear();
      if (this.#unvisited.size + this.#dependents.size + this.#lists.length === 0) return;
      this.#progress.pauseIfTimeIsUp();
      if (visit !== undefined && this.#unvisited.size > 0) this.#visitNext(draft, visit);
      else if (this.#dependents.size > 0) this.#enterNext(draft, isLeftOut);
      else this.#readNext(draft);
    }
  }

  /** Takes in what has happened since the last evaluation. Returns false if the walk has to begin again. */
  catchUp(draft: GraphDraft): boolean {
    const [last, now] = [this.#leader, this.#progress.leader];
    if (last === now || last === null || now === null) return true;
    const changes = now.changesAfter(last.appliedIndex);
    if (changes === undefined || draft.declarations !== this.#declarations) return false;
    this.#leader = now;
    if (changes.length > 0 || now.appliedIndex > last.appliedIndex) this.#forgetCreated();
    // The page may be older than some of the changes, so it comes first.
    this.#takePage(draft);
    const removed = new Set(changes.flatMap((change) => (change.kind === 'entity-removed' ? change.id : [])));
    for (const change of changes) {
      if (change.kind === 'association-removed' && this.#leadsToDependent(change) && !removed.has(change.to))
        return false;
      this.#follow(draft, change);
    }
    // Pages lack what the command itself adds.
    for (const effect of draft.effects) if (effect.kind === 'association-put') this.#add(draft, effect.association);
    return true;
  }

  /** After another command, the entities that this one creates get other ids. */
  #forgetCreated(): void {
    for (const edge of this.#ofCreated.splice(0)) {
      this.#remove(edge);
      if (!edge.isEndCreated || !this.#cascades.has(edge.type)) continue;
      this.doomed.delete(edge.to);
      this.#dependents.delete(edge.to);
    }
  }

  #leadsToDependent({ from, type, to }: EdgeName): boolean {
    return this.#cascades.has(type) && this.doomed.has(from) && (this.doomed.has(to) || this.#dependents.has(to));
  }

  #follow(draft: GraphDraft, change: EffectHead): void {
    if (change.kind === 'entity-put') this.visitAgain(change.entity.id);
    else if (change.kind === 'association-put') {
      this.#add(draft, change.association);
      this.visitAgain(change.association.from);
    } else if (change.kind === 'association-removed') {
      this.#remove(change);
      this.visitAgain(change.from);
    }
  }

  visitAgain(id: EntityId): void {
    if (this.isEnd(id)) this.#unvisited.add(id);
  }

  /** Whether a wanted association leads to this entity. */
  isEnd(id: EntityId): boolean {
    for (const ends of this.#found.values()) if (ends.has(id)) return true;
    return this.#visitedRoots.has(id);
  }

  #visitNext(draft: GraphDraft, visit: (id: EntityId) => void): void {
    const ids = this.#unvisited.values().take(loadedTogetherMax).toArray();
    draft.need(ids.map((id) => ({ kind: 'entity', id })));
    readEach(ids, (id) => {
      // The first is always visited, so that each evaluation gets further.
      if (id !== ids[0]) this.#progress.pauseIfTimeIsUp();
      if (this.isEnd(id)) visit(id);
      this.#unvisited.delete(id);
      this.#progress.done += 1;
    });
  }

  #enterNext(draft: GraphDraft, isLeftOut?: (id: EntityId) => boolean): void {
    const next = this.#dependents.entries().take(loadedTogetherMax).toArray();
    draft.need(next.map(([id]) => ({ kind: 'entity', id })));
    readEach(next, ([id, back]) => {
      const entity = isLeftOut?.(id) ? null : draft.entity(id);
      if (entity !== null && constrains(back, entity.type)) this.#enter(entity);
      this.#dependents.delete(id);
      this.#progress.done += 1;
    });
  }

  #enter(entity: { readonly id: EntityId; readonly type: EntityType }): void {
    this.doomed.add(entity.id);
    for (const { type } of associationsFrom(this.#declarations, entity.type))
      if (this.#found.has(type) || this.#cascades.has(type)) this.#lists.push({ from: entity.id, type, after: null });
  }

  /** Reads the last of the unread lists: several short ones, or a page of a long one. */
  #readNext(draft: GraphDraft): void {
    const next = this.#lists.slice(-loadedTogetherMax).reverse();
    draft.need(next.map(({ from, type }) => ({ kind: 'count', from, type })));
    const counted = next.map((list) => ({ ...list, length: draft.count(list.from, list.type) }));
    const [portion = []] = portionsOf(counted, ({ length }) => length);
    const [first] = portion;
    if (first !== undefined && first.length > pageLength && this.#leader !== null)
      this.#progress.awaitPage({ ...first, length: pageLength }, (page) => (this.#page = page));
    const filled = portion.filter(({ length }) => length > 0);
    draft.need(filled.map(({ from, type, length }) => ({ kind: 'list', from, type, length })));
    for (const { from, type, length } of filled)
      for (const edge of draft.list(from, type, length).edges) this.#add(draft, edge);
    this.#lists.length -= portion.length;
    this.#progress.done += portion.length;
  }

  #takePage(draft: GraphDraft): void {
    const page = this.#page;
    const list = page && this.#lists.pop();
    if (!page || !list) return;
    this.#page = null;
    this.#progress.done += 1;
    for (const edge of page.edges) this.#add(draft, edge);
    const last = page.complete ? undefined : page.edges.at(-1);
    if (last !== undefined) this.#lists.push({ ...list, after: { time: last.time, to: last.to } });
  }

  #add(draft: GraphDraft, { from, type, to }: EdgeName): void {
    if (!this.doomed.has(from) || draft.view.hasRemoved({ from, type, to })) return;
    const [back, ends] = [this.#cascades.get(type), this.#found.get(type)];
    const starts = ends?.get(to);
    const isNewDependent = back !== undefined && !this.doomed.has(to) && !this.#dependents.has(to);
    const isNewEdge = ends !== undefined && !(typeof starts === 'object' ? starts.has(from) : starts === from);
    if (!isNewDependent && !isNewEdge) return;
    if (++this.#edges > checkedDeletionEdgesMax)
      throw new Refusal(
        'TOO_LARGE',
        `more than ${checkedDeletionEdgesMax} associations would have to be checked for this deletion: delete a part first`,
      );
    const isEndCreated = draft.view.hasCreated(to);
    if (isEndCreated || draft.view.hasCreated(from)) this.#ofCreated.push({ from, type, to, isEndCreated });
    if (isNewDependent) this.#dependents.set(to, back);
    if (!isNewEdge) return;
    this.version += 1;
    if (!this.isEnd(to)) this.#unvisited.add(to);
    ends.set(to, typeof starts === 'number' ? new Set([starts, from]) : (starts?.add(from) ?? from));
  }

  #remove({ from, type, to }: EdgeName): void {
    const ends = this.#found.get(type);
    const starts = ends?.get(to);
    if (starts !== undefined) this.version += 1;
    if (typeof starts === 'object') starts.delete(from);
    if (typeof starts === 'object' ? starts.size === 0 : starts === from) ends?.delete(to);
  }
}

/** The lists of dependents by which a deletion can reach these associations, each with its inverse. */
function cascadesTowards(declarations: Declarations, wanted: readonly AssociationDeclaration[]) {
  // An entity with RESTRICT may be doomed itself. The walk must notice if that changes.
  const restricting = wanted.filter((each) => declaredInverse(declarations, each)?.onDelete === 'RESTRICT');
  const ends = [...wanted.map(({ fromType }) => fromType), ...restricting.map(({ toType }) => toType)];
  const types = new Set(ends.flatMap(typesIn));
  const cascades = new Map<AssociationType, AssociationDeclaration>();
  for (const type of types)
    for (const back of associationsFrom(declarations, type)) {
      if (back.onDelete !== 'CASCADE' || back.inverse === null) continue;
      cascades.set(back.inverse, back);
      for (const above of typesIn(back.toType)) types.add(above);
    }
  return cascades;
}
