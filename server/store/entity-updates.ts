/**
 * Finds out which properties of stored entities have changed, so that only their index values and words are written.
 * A change of an issue's status then replaces three index values, and leaves the other rows of the issue as they are.
 */
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { changedNames, namesInEntity } from '#server/graph/query/property-indexes.ts';
import { valueIn } from '#server/graph/schema-names.ts';
import type { RowChanges } from './row-changes.ts';
import { rowsInSlices } from './rows-in-slices.ts';

/** The new state of an entity that the database has already. */
export interface EntityUpdate {
  readonly entity: Entity;
  /** The names whose values differ from the stored ones. Null: they are not known, so all rows are written again. */
  readonly names: readonly string[] | null;
}

/** An entity as the database has it. Undefined: that is not certain. */
export type FormerEntities = (id: EntityId) => Entity | undefined;

/** The entities that have got a new version. */
export function updatesOf({ entitiesPut }: RowChanges, formerOf: FormerEntities): Promise<readonly EntityUpdate[]> {
  return rowsInSlices(entitiesPut, ({ entity, change }) => {
    if (change !== 'updated') return [];
    const former = formerOf(entity.id);
    return [{ entity, names: former === undefined ? null : changedNames(former, entity) }];
  });
}

/** Whether the rows that follow from the property must be written again. */
export function hasChanged({ entity, names }: EntityUpdate, property: PropertyDeclaration): boolean {
  if (names === null || namesInEntity(property).some((name) => names.includes(name))) return true;
  if (property.computed !== undefined) return false;
  // A value under a new name may be older than the `@was` by which it counts. Its rows then have another value.
  const { properties } = entity;
  return valueIn(property, properties) !== properties[property.name];
}
