/**
 * Keeps the keys of unique combinations true. They follow from the effects of a whole commit, because an entity gets
 * its parts in several operations, and an association can change from either end.
 */
import { combinationsOf, combinedKey, combinedValues, listText } from '../combinations.ts';
import { isOneOf, type Combination, type Declarations } from '../declarations.ts';
import { isDoomed } from '../deletion/doomed.ts';
import { GraphError } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import type { Effect } from '../payload/log-payload.ts';
import { entityTypeName } from '../schema-names.ts';
import { isCreation, type Command, type EntityReference, type Operation } from './command.ts';
import type { EvaluationContext } from './evaluation-context.ts';
import { GraphDraft } from './graph-draft.ts';
import { readEach, type GraphView } from './graph-view.ts';
import { removeHeldKey } from './unique-keys.ts';

interface CombinedEntity {
  readonly combination: Combination;
  readonly id: EntityId;
}

/**
 * Adds the changes of keys that follow from the effects of the draft. `view`: the graph before them. Returns the
 * entities whose new combination is taken; they get no key. Throws KeysMissing.
 */
export function followCombinations(draft: GraphDraft, view: GraphView): readonly CombinedEntity[] {
  const { declarations, index, now } = draft;
  const changed = changedEntities(draft, view);
  if (changed.length === 0) return [];
  const before = new GraphDraft({ view, declarations, index, now });
  const changes = readEach(changed, (entity) => {
    const graphs = draft.view.hasCreated(entity.id) ? [draft] : [draft, before];
    const [key = null, old = null] = readEach(graphs, (graph) => combinationKey(graph, entity));
    if (key === old) return [];
    readEach([key, old], (each) => each !== null && draft.unique(entity.combination.space, each));
    return { ...entity, key, old };
  }).flat();
  for (const { combination, id, old } of changes) removeHeldKey(draft, id, combination.space, old);
  return readEach(changes, ({ key, ...entity }) => {
    if (key === null || isDoomed(draft, entity.id)) return [];
    if (isTaken(draft, entity, key)) return entity;
    draft.putKey(entity.combination.space, key, entity.id);
    return [];
  }).flat();
}

function changedEntities({ declarations, effects }: GraphDraft, view: GraphView): readonly CombinedEntity[] {
  const changed: CombinedEntity[] = [];
  for (const combination of combinationsOf(declarations).values()) {
    let ids: Set<EntityId> | null = null;
    for (const effect of effects) {
      const id = changedBy(effect, combination);
      if (id !== null && !keepsParts(effect, combination, { declarations, view })) (ids ??= new Set()).add(id);
    }
    if (ids !== null) for (const id of ids) changed.push({ combination, id });
  }
  return changed;
}

/** Whether the effect updates only other properties. Most do, and then no association has to be read for the key. */
function keepsParts(
  effect: Effect,
  combination: Combination,
  { declarations, view }: { readonly declarations: Declarations; readonly view: GraphView },
): boolean {
  if (effect.kind !== 'entity-put' || effect.created) return false;
  const [before, after] = [view.entity(effect.entity.id), effect.entity];
  if (!before || before.deletingKey !== after.deletingKey) return false;
  const declaration = declarations.entities.get(after.type);
  const former = combinedValues(combination, declaration, before.properties);
  return combinedValues(combination, declaration, after.properties).every((value, nth) => value === former[nth]);
}

/** The entity whose key the effect may change. Null: none. */
export function changedBy(
  effect: Effect,
  { type, associations }: Pick<Combination, 'type' | 'associations'>,
): EntityId | null {
  if (effect.kind === 'entity-put') return effect.entity.type === type ? effect.entity.id : null;
  if (effect.kind === 'entity-removed') return effect.type === type ? effect.id : null;
  if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') return null;
  const edge = effect.kind === 'association-put' ? effect.association : effect;
  return associations.includes(edge.type) ? edge.from : null;
}

/** The entity's key in a unique combination. Null if a part is missing, or the entity is deleted or of another type. Throws KeysMissing. */
export function combinationKey(graph: GraphDraft, { combination, id }: CombinedEntity): string | null {
  const entity = graph.entity(id);
  if (entity?.type !== combination.type || entity.deletingKey !== null) return null;
  const values = { properties: entity.properties, ends: endsOf(graph, { combination, id }) };
  return combinedKey(combination, graph.declarations.entities.get(entity.type), values);
}

/** A single association that was a list before means its newest entry. */
function endsOf(graph: GraphDraft, { combination, id }: CombinedEntity): readonly (EntityId | null)[] {
  return readEach(combination.associations, (type) =>
    graph.view.count(id, type) === 0 ? null : (graph.list(id, type, 1).edges[0]?.to ?? null),
  );
}

function isTaken(draft: GraphDraft, { combination, id }: CombinedEntity, key: string): boolean {
  const holder = draft.unique(combination.space, key);
  if (holder === null || holder === id) return false;
  // For stored data of 0.4.0: its leaders changed entities and left these keys behind.
  if (combinationKey(draft, { combination, id: holder }) !== key) return false;
  // A large deletion frees the combination at once, as a small one does.
  const involved = [holder, ...endsOf(draft, { combination, id })];
  return !involved.some((each) => each !== null && isDoomed(draft, each));
}

/** It names no values, since the client may not be allowed to read them all. */
export function takenCombination({ declarations }: GraphDraft, combination: Combination): GraphError {
  const type = entityTypeName(declarations, combination.type);
  return new GraphError('CONFLICT', `another ${type} already has the same ${listText(combination.fields)}`);
}

/** Whether the operation may set a property or an association of the combination, from either end. */
export function setsPart(operation: Operation, combination: Combination, declarations: Declarations): boolean {
  if (isCreation(operation)) return operation.type === combination.type;
  if (operation.kind === 'update-entity')
    return (
      isOneOf(operation.expectedType ?? combination.type, combination.type) &&
      combination.properties.some(({ name }) => Object.hasOwn(operation.properties, name))
    );
  if (!('from' in operation)) return false;
  const type = operation.kind === 'change-association-type' ? operation.newType : operation.type;
  return combination.associations.some(
    (part) => part === type || part === declarations.associations.get(type)?.inverse,
  );
}

/** The position of the last operation that sets a part of the entity. Null: none names it. */
export function positionOfCause(
  { combination, id }: CombinedEntity,
  { operations }: Command,
  { draft, results }: EvaluationContext,
): number | null {
  const isEntity = (reference: EntityReference | null): boolean =>
    id === (typeof reference === 'number' ? reference : reference && results[reference.created]?.id);
  const position = operations.findLastIndex((operation, created) => {
    if (!setsPart(operation, combination, draft.declarations)) return false;
    if ('from' in operation) return isEntity(operation.from) || isEntity(operation.to);
    return isEntity(operation.kind === 'update-entity' ? operation.id : { created });
  });
  return position < 0 ? null : position;
}
