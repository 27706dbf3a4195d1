import { typeOf } from './app.ts';
import type { Entity, Graph } from './graph.ts';

/** Whether another entity of the graph has the same unique combination. */
export function isDuplicate(graph: Graph, entity: Entity): boolean {
  const { combination } = typeOf(graph.app, entity.type);
  if (combination === undefined) return false;
  const partsOf = (each: Entity) => [
    ...combination.properties.map((name) => graph.value(each, name)),
    ...combination.fields.map((name) => graph.ends(each, name)[0]?.tag ?? null),
  ];
  const own = partsOf(entity);
  const isSame = (other: Entity): boolean => partsOf(other).every((part, nth) => part === own[nth]);
  return !own.includes(null) && graph.all(entity.type).some((other) => other.tag !== entity.tag && isSame(other));
}
