/**
 * When a computed property is added to the schema, the leader backfills it for the lists that are there already (`backfill.ts`), while clients go on changing them.
 * The record of the schema holds its progress. A change of an association that the leader has passed changes the accumulator (`follow-changes.ts`). Any other
 * change is left out, because the leader will find it.
 */
import type { Computation, Declarations } from '../declarations.ts';
import { oncePer } from '../once-per.ts';
import type { Association } from '../entity.ts';
import { GraphError } from '../errors.ts';
import { comparePositions } from '../opaque-text.ts';

export const computationsOf = oncePer(({ entities }: Pick<Declarations, 'entities'>): readonly Computation[] => {
  const all = [...entities.values()].flatMap(({ properties }) => [...properties.values()]);
  // Two fields may compute the same.
  return [...new Map(all.flatMap(({ computed }) => (computed ? [[computed.key, computed]] : []))).values()];
});

/** Whether every entity has its value. */
export function isComputed({ progresses }: Declarations, { key }: Computation): boolean {
  return progresses === undefined || progresses.get(key) === 'done';
}

/** Whether the accumulator of the entity at which this association starts includes it. */
export function isAccumulated({ progresses }: Declarations, { key }: Computation, edge: Association): boolean {
  const progress = progresses === undefined ? 'done' : progresses.get(key);
  if (progress === undefined || progress === 'done') return progress === 'done';
  const { entity, place } = progress;
  return edge.from === entity ? place === null || comparePositions(edge, place) <= 0 : edge.from > entity;
}

/** `name`: that of the property in the schema. */
export function notComputedYet(name: string): GraphError {
  return new GraphError(
    'DATABASE_BEHIND',
    `${name} is not computed for all entities yet, which begins when every node runs with this schema: try again`,
  );
}
