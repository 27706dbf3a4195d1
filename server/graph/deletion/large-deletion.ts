/** Deletes an entity in several commits, if it has too many edges or dependents for one. */
import { bound } from '../bound.ts';
import {
  associationsFrom,
  dependentsOn,
  constrains,
  inverseTypes,
  keySpaces,
  storedEntityType,
} from '../declarations.ts';
import type { AssociationDeclaration, Declarations, Dependents } from '../declarations.ts';
import { combinationsOf } from '../combinations.ts';
import { followComputed } from '../computed/follow-changes.ts';
import { computationsOf } from '../computed/progress.ts';
import type { Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import type { Effect } from '../payload/log-payload.ts';
import { deletionStepEffectsMax, listLengthMax } from '../limits.ts';
import { announceDeletion, markEntity, removeBareEntity, removeWhole } from './delete-entity.ts';
import { countKeys, edgesCount, hasDependents } from './dependents.ts';
import { deletionUnderWay } from './under-way.ts';
import { followCombinations } from '../evaluation/combination-keys.ts';
import { GraphDraft, type DraftOptions } from '../evaluation/graph-draft.ts';
import { afterCommand } from '../evaluation/graph-module.ts';
import { heldKeys } from '../evaluation/unique-keys.ts';
import { textReferences } from '../long-texts.ts';

/** How many dependents one step looks at. */
const dependentsPerStepMax = bound(100, { small: 2 });
/** A dependent with more edges than this is deleted in separate steps. */
const smallDependentEdgesMax = bound(20, { small: 2 });

/** The most effects that it takes to remove an entity without edges, with its keys and its long texts. */
function bareEffects(declarations: Declarations, { type, properties }: Entity): number {
  const declaration = storedEntityType(declarations, type);
  return 2 + textReferences(properties).length + (declaration === undefined ? 0 : keySpaces(declaration).length);
}

interface StepSize {
  readonly effectsMax: number;
  /** How many edges of one list the step removes at most. */
  readonly edgesMax: number;
}

interface StepOptions extends DraftOptions, Partial<StepSize> {
  readonly id: EntityId;
  /** Called with the whole step. It may add effects. */
  readonly onChanged?: ((draft: GraphDraft) => void) | undefined;
}

/**
 * The next commit in the deletion of a marked entity. It removes as many edges as fit, each with its inverse and both counts.
 * The commit that removes the last edges also removes the entity and its key, and is `finished`. Throws KeysMissing for values that the
 * view does not know.
 * The log record has the entity's `deletingKey` as its key. Its outcome is `pending`, and `done` when `finished`.
 */
export function deletionStep(options: StepOptions): {
  readonly effects: readonly Effect[];
  readonly finished: boolean;
} {
  // With computed properties, each edge may bring the whole entity at its other end into the entry.
  // With combinations, it may remove keys of that entity.
  const share =
    computationsOf(options.declarations).length + combinationsOf(options.declarations).size === 0 ? 1 : 1 / 2;
  const { effectsMax = share * deletionStepEffectsMax, edgesMax = Infinity } = options;
  const draft = new GraphDraft(options);
  const entity = draft.entity(options.id);
  assert(entity !== null && entity.deletingKey !== null, `entity ${options.id} is not marked as being deleted`);
  // One by one, each unknown value would be a read of the database.
  const declaration = storedEntityType(options.declarations, entity.type);
  draft.need([
    deletionUnderWay,
    ...countKeys(draft, entity),
    ...(declaration === undefined ? [] : heldKeys(declaration, entity)),
  ]);
  const size = { effectsMax: effectsMax - bareEffects(draft.declarations, entity), edgesMax };
  const edgesLeft = removeNextEdges(draft, entity, size);
  if (!edgesLeft) removeBareEntity(draft, entity);
  const { length } = draft.takeEffects();
  assert(length <= effectsMax, `${length} effects in one step of a deletion`);
  // For stored data of 0.5.0, which put the key only for some rules.
  if (draft.unique(deletionUnderWay.type, deletionUnderWay.key) === null) announceDeletion(draft, entity);
  followCombinations(draft, options.view);
  followComputed(draft, options.view);
  options.onChanged?.(draft);
  afterCommand(draft, options.view, null);
  return { effects: draft.takeEffects(), finished: !edgesLeft };
}

/** Returns true if some edges are left for the next step. */
function removeNextEdges(draft: GraphDraft, entity: Entity, size: StepSize): boolean {
  const { edgesMax, effectsMax } = size;
  const cascading = dependentsOn(draft.declarations, entity.type).filter(({ rule }) => rule === 'CASCADE');
  for (const dependents of cascading) if (removeDependents(draft, { entity, dependents, ...size })) return true;
  for (const declaration of associationsFrom(draft.declarations, entity.type)) {
    const count = draft.count(entity.id, declaration.type);
    if (count === 0) continue;
    // Each edge is one effect here, and two for each inverse: the edge and its count. The entity's own count adds one, whatever the number
    // of edges.
    const effectsPerEdge = 1 + 2 * inverseTypes(declaration).length;
    const fitting = Math.max(0, Math.floor((effectsMax - draft.effectsCount - 2) / effectsPerEdge));
    const length = Math.min(count, fitting, edgesMax, listLengthMax - Number(declaration.single));
    if (length === 0) return true;
    draft.removeEdges(entity.id, declaration, nextToRemove(draft, entity.id, declaration, length));
    if (length < count) return true;
  }
  return false;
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

/**
 * Removes the next dependents of one list, as many as fit. A dependent with many edges, or with dependents, is only marked and removed
 * from the list; its deletion continues separately. One whose type has left the association is only removed from the list. Returns true if
 * some are left for the next step.
 */
function removeDependents(
  draft: GraphDraft,
  options: StepSize & { readonly entity: Entity; readonly dependents: Dependents },
): boolean {
  const { edgesMax, effectsMax, entity } = options;
  const { association, inverse } = options.dependents;
  const count = draft.count(entity.id, association.type);
  if (count === 0) return false;
  const length = Math.min(count, dependentsPerStepMax, edgesMax);
  const ids = nextToRemove(draft, entity.id, association, length);
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  const dependents = ids.flatMap((id) => (id === entity.id ? [] : (draft.entity(id) ?? [])));
  draft.need(dependents.flatMap((dependent) => countKeys(draft, dependent)));
  const small: Entity[] = [];
  const others: Entity[] = [];
  let effects = draft.effectsCount;
  for (const dependent of dependents) {
    const edges = edgesCount(draft, dependent);
    const isSmall =
      constrains(inverse, dependent.type) &&
      dependent.deletingKey === null &&
      edges <= smallDependentEdgesMax &&
      !hasDependents(draft, [dependent]);
    // The entity, its keys and its edge here with both counts; then each of its edges with its inverses and their counts.
    effects += 6 + (isSmall ? bareEffects(draft.declarations, dependent) + 6 * edges : 0);
    if (effects > effectsMax) break;
    (isSmall ? small : others).push(dependent);
  }
  removeWhole(draft, small);
  draft.removeEdges(
    entity.id,
    association,
    others.map(({ id }) => id),
  );
  for (const other of others)
    if (other.deletingKey === null && constrains(inverse, other.type)) markEntity(draft, other, null);
  return small.length + others.length < dependents.length || length < count;
}
