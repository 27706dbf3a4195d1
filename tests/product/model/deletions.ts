/** What a deletion does, as `docs/reference/types.md` describes it. */
import { isOf, type App, type Field } from './app.ts';
import { sum, type Entity, type Graph } from './graph.ts';

/** Removes an entity with its dependents, and yields the codes of what forbids that. */
export function* remove(graph: Graph, entity: Entity): Iterable<string> {
  const { app } = graph;
  const dependents = (of: Entity, onDelete: Field['onDelete']): Entity[] =>
    fieldsTo(app, of.type, onDelete).flatMap(({ inverse }) => graph.ends(of, inverse));
  const deleted = new Set([entity]);
  for (const each of deleted) for (const dependent of dependents(each, 'CASCADE')) deleted.add(dependent);
  for (const each of deleted) if (dependents(each, 'RESTRICT').some((other) => !deleted.has(other))) yield 'CONFLICT';
  // An association without an inverse is stored only at its start, and outlives its end.
  const lists = [...deleted].flatMap((from) =>
    Object.keys(from.ends)
      .filter((field) => !isEndOfOneWay(app, field))
      .map((field) => ({ from, field })),
  );
  const edges = sum(lists.map(({ from, field }) => from.ends[field]?.length ?? 0));
  graph.deletedEdges = Math.max(graph.deletedEdges, edges);
  for (const { from, field } of lists) for (const to of graph.storedEnds(from, field)) graph.unlink(from, field, to);
  for (const { tag } of deleted) graph.entities.delete(tag);
}

function fieldsTo(app: App, type: string, onDelete: Field['onDelete']): Field[] {
  return app.fields.filter((field) => field.onDelete === onDelete && isOf(app, type, field.to));
}

function isEndOfOneWay(app: App, field: string): boolean {
  return app.fields.some(({ inverse, isOneWay }) => isOneWay && inverse === field);
}
