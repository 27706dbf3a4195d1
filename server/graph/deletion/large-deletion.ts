/**
 * Removes the rows of a large deletion, from the leaves upwards. It descends from the marked entity until it finds
 * dependents that fit into one commit. An entity keeps its associations with `CASCADE` until it is removed, so it stays doomed.
 */
import { bound } from '../bound.ts';
import {
  associationsFrom,
  dependentsOn,
  constrains,
  inverseTypes,
  keySpaces,
  storedEntityType,
} from '../declarations.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import { combinationsOf } from '../combinations.ts';
import { followComputed } from '../computed/follow-changes.ts';
import { computationsOf } from '../computed/progress.ts';
import type { Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import type { Effect } from '../payload/log-payload.ts';
import { deletionStepEffectsMax, listLengthMax } from '../limits.ts';
import { announceDeletion, markEntity, removeBareEntity, removeWhole } from './delete-entity.ts';
import { countKeys, edgesCount, withDependents } from './dependents.ts';
import { doomsAny } from './doomed.ts';
import { isTriggered, keyOfJobs, noteTriggered, releaseJobs } from './kept-jobs.ts';
import { deletionUnderWay } from './under-way.ts';
import { followCombinations } from '../evaluation/combination-keys.ts';
import { GraphDraft, type DraftOptions } from '../evaluation/graph-draft.ts';
import { afterCommand } from '../evaluation/graph-module.ts';
import { heldKeys } from '../evaluation/unique-keys.ts';
import { textReferences } from '../long-texts.ts';

/** How many dependents are looked at together. */
const dependentsTogetherMax = bound(100, { small: 2 });
/** How often one step descends or removes something. Each time may take several rounds of loading. */
const movesPerStepMax = bound(50, { small: 2 });
/** The most effects that the removal of an edge takes, with its inverses and their counts. */
const edgeEffects = 6;

/** The dependents through which a deletion has descended from its marked entity, each below the one before. */
export type Descent = readonly Pick<Entity, 'id' | 'version'>[];

interface StepOptions extends DraftOptions {
  readonly id: EntityId;
  /** That of the step before. Without it, the deletion descends again. */
  readonly descent?: Descent | undefined;
  readonly effectsMax?: number;
  /** How many edges of one list the step removes at most. */
  readonly edgesMax?: number;
  /** Called with the whole step, unless the triggers have run before the deletion began. It may add effects. */
  readonly runTriggers?: ((draft: GraphDraft) => void) | undefined;
}

/**
 * The next commit in the deletion of a marked entity. The one that removes the entity itself is `finished`. Throws
 * KeysMissing. The log record has the entity's `deletingKey` as its key. Its outcome is `pending`, and `done` at the end.
 */
export function deletionStep(options: StepOptions): {
  readonly effects: readonly Effect[];
  readonly finished: boolean;
  readonly descent: Descent;
} {
  const draft = new GraphDraft(options);
  const entity = draft.entity(options.id);
  assert(entity !== null && entity.deletingKey !== null, `entity ${options.id} is not marked as being deleted`);
  draft.need([deletionUnderWay, keyOfJobs(entity.id), ...countKeys(draft, entity)]);
  const step = new Step(draft, entity, options);
  step.fill();
  // For stored data of 0.5.0, which put the key only for some rules.
  if (draft.unique(deletionUnderWay.type, deletionUnderWay.key) === null) announceDeletion(draft, entity);
  followCombinations(draft, options.view);
  followComputed(draft, options.view);
  if (step.runsTriggers) options.runTriggers?.(draft);
  afterCommand(draft, options.view, null);
  return { effects: draft.takeEffects(), finished: draft.entity(entity.id) === null, descent: step.descent };
}

/** Whether a step would remove rows that the deferred triggers of these marks may read. `before`: the graph without it. */
export function takesFromTriggers(
  before: GraphDraft,
  effects: readonly Effect[],
  marks: ReadonlySet<EntityId>,
): boolean {
  if (marks.size === 0) return false;
  const ids = effects.flatMap((effect) => {
    if (effect.kind === 'entity-removed') return before.declarations.entities.has(effect.type) ? effect.id : [];
    return effect.kind === 'association-removed' && before.declarations.associations.has(effect.type)
      ? effect.from
      : [];
  });
  return doomsAny(before, marks, [...new Set(ids)]);
}

class Step {
  readonly descent: Descent[number][];
  readonly runsTriggers: boolean;
  readonly #draft: GraphDraft;
  readonly #root: Entity;
  readonly #effectsMax: number;
  readonly #edgesMax: number;

  constructor(draft: GraphDraft, root: Entity, options: StepOptions) {
    const { declarations } = draft;
    // With computed properties, each edge may bring the whole entity at its other end into the entry.
    // With combinations, it may remove keys of that entity.
    const share = computationsOf(declarations).length + combinationsOf(declarations).size === 0 ? 1 : 1 / 2;
    this.descent = [...(options.descent ?? [])];
    this.runsTriggers = options.runTriggers !== undefined && !isTriggered(draft, root.id);
    this.#draft = draft;
    this.#root = root;
    this.#effectsMax = options.effectsMax ?? share * deletionStepEffectsMax;
    this.#edgesMax = options.edgesMax ?? Infinity;
  }

  fill(): void {
    const draft = this.#draft;
    // The leader fits a step with triggers to their time, by `edgesMax`.
    const movesMax = this.runsTriggers ? 1 : movesPerStepMax;
    for (let moves = 0; moves < movesMax && draft.effectsCount < this.#effectsMax / 2; moves++) {
      const last = this.descent.at(-1);
      const entity = last === undefined ? this.#root : draft.entity(last.id);
      // With another version, it may have been removed by another deletion, and brought back since.
      if (entity === null || (last !== undefined && entity.version !== last.version)) this.descent.pop();
      else if (this.#reduceDependents(entity)) continue;
      else if (!this.#remove(entity) || this.descent.pop() === undefined) return;
    }
  }

  get #room(): number {
    return this.#effectsMax - this.#draft.effectsCount;
  }

  /** Removes some dependents of the entity, or descends to one. Returns false if it has none. */
  #reduceDependents(entity: Entity): boolean {
    const draft = this.#draft;
    const declaration = storedEntityType(draft.declarations, entity.type);
    draft.need([...countKeys(draft, entity), ...(declaration === undefined ? [] : heldKeys(declaration, entity))]);
    const list = dependentsOn(draft.declarations, entity.type).find(
      ({ association, rule }) => rule === 'CASCADE' && draft.count(entity.id, association.type) > 0,
    );
    if (list === undefined) return false;
    const { association, inverse } = list;
    const fitting = Math.min(dependentsTogetherMax, this.#edgesMax, Math.floor(this.#room / edgeEffects));
    const length = Math.min(draft.count(entity.id, association.type), fitting);
    const ids = nextToRemove(draft, entity.id, association, length);
    draft.need(ids.map((id) => ({ kind: 'entity', id })));
    // A marked entity has a deletion of its own. One whose type has left the association stays.
    const detached = ids.filter((id) => {
      const dependent = draft.entity(id);
      return dependent?.deletingKey !== null || !constrains(inverse, dependent.type);
    });
    const dependents = ids.flatMap((id) => draft.entity(id) ?? []);
    const [first] = dependents;
    if (first === undefined || detached.length > 0) draft.removeEdges(entity.id, association, detached);
    else if (!this.#removeSome(dependents)) this.#descend({ from: entity, to: first });
    return true;
  }

  /** Removes the first of these entities with their dependents. Returns false if not even one fits. */
  #removeSome(entities: readonly Entity[]): boolean {
    const draft = this.#draft;
    for (let length = entities.length; length > 0; length = Math.floor(length / 2)) {
      const all = withDependents(draft, entities.slice(0, length), this.#room / edgeEffects);
      if (all === null || all.length > this.#edgesMax) continue;
      const effects = all.map((each) => bareEffects(draft.declarations, each) + edgeEffects * edgesCount(draft, each));
      if (effects.reduce((sum, each) => sum + each) > this.#room) continue;
      removeWhole(draft, all);
      return true;
    }
    return false;
  }

  #descend({ from, to }: Record<'from' | 'to', Entity>): void {
    // Every cycle leads to an entity that is not newer at some point. Few other descents do, which saves the search.
    const closesCycle = to.id <= from.id && this.descent.some(({ id }) => id === to.id);
    // A mark lets the next move cut the cycle. It also shows the entity to its trigger while it is still whole.
    if (closesCycle || this.runsTriggers) this.#mark(to);
    if (!closesCycle) this.descent.push({ id: to.id, version: to.version });
  }

  #mark(entity: Entity): void {
    if (entity.deletingKey !== null) return;
    markEntity(this.#draft, entity, null);
    if (!this.runsTriggers) noteTriggered(this.#draft, entity.id);
  }

  /** Removes an entity without dependents. Returns false if a part is left for the next step. */
  #remove(entity: Entity): boolean {
    const draft = this.#draft;
    const bare = bareEffects(draft.declarations, entity);
    const associations = associationsFrom(draft.declarations, entity.type);
    const cascades = associations.filter(({ onDelete }) => onDelete === 'CASCADE');
    if (!associations.every((each) => cascades.includes(each) || this.#empty(entity, each))) return false;
    if (draft.effectsCount > 0 && bare + edgeEffects * edgesCount(draft, entity) > this.#room) return false;
    if (!cascades.every((each) => this.#empty(entity, each))) {
      // One of them was a list in an earlier schema. The edge that doomed the entity may be gone now.
      this.#mark(entity);
      return false;
    }
    if (entity.deletingKey !== null && !releaseJobs(draft, entity.id)) return false;
    removeBareEntity(draft, entity);
    return true;
  }

  /** Removes as many edges of a list as fit. Returns whether it is empty then. */
  #empty(entity: Entity, association: AssociationDeclaration): boolean {
    const draft = this.#draft;
    const count = draft.count(entity.id, association.type);
    // Each edge is one effect here, and two for each inverse: the edge and its count. The entity's own count adds one.
    const effectsPerEdge = 1 + 2 * inverseTypes(association).length;
    const room = Math.max(0, this.#room - bareEffects(draft.declarations, entity) - 2);
    const fitting = Math.floor(room / effectsPerEdge);
    const length = Math.min(count, fitting, this.#edgesMax, listLengthMax - Number(association.single));
    if (length > 0) draft.removeEdges(entity.id, association, nextToRemove(draft, entity.id, association, length));
    return length === count;
  }
}

/** The most effects that it takes to remove an entity without edges, with its keys and its long texts. */
function bareEffects(declarations: Declarations, { type, properties }: Entity): number {
  const declaration = storedEntityType(declarations, type);
  return 2 + textReferences(properties).length + (declaration === undefined ? 0 : keySpaces(declaration).length);
}

/**
 * The other ends of the next edges that a list loses. Usually these are the newest. But of a single association that was a
 * list, the newest goes last: older ones would move up, and grant rights that they never had.
 */
function nextToRemove(
  draft: GraphDraft,
  from: EntityId,
  association: AssociationDeclaration,
  length: number,
): readonly EntityId[] {
  const spared = Number(association.single);
  const read = Math.min(length + spared, draft.count(from, association.type));
  const ends = draft
    .list(from, association.type, read)
    .edges.slice(0, read)
    .map(({ to }) => to);
  assert(
    ends.length === read,
    `at least ${read} ${association.type} from ${from} are counted and ${ends.length} found`,
  );
  return spared === 0 ? ends : ends.slice(-length).toReversed();
}
