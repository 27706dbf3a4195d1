/** What the download of a person's data holds, as `docs/reference/accounts.md` describes it. */
import { fieldOf, isOf, type App, type Field } from './app.ts';
import type { Actor, Entity, Graph } from './graph.ts';
import { View } from './reads.ts';

/** The associations that are stored at entities of a type, also those for which it has no field. */
export function listsOf(app: App, type: string): Field[] {
  return app.fields.filter((field) => isOf(app, type, field.type) && !fieldOf(app, field.inverse).isOneWay);
}

/** An association between two of the entities is in `edges` twice, once from each end. */
export function downloadOf(graph: Graph, actor: Actor, person: Entity, along: readonly Field[]) {
  const view = new View(graph, actor);
  const entities = new Set(view.sees(person) ? [person] : []);
  const edges: { from: Entity; field: Field; to: Entity }[] = [];
  for (const from of entities)
    for (const field of listsOf(graph.app, from.type))
      for (const to of view.ends(from, field.name)) {
        edges.push({ from, field, to });
        const isAlong = from === person && along.includes(field);
        if (isAlong || fieldOf(graph.app, field.inverse).onDelete === 'CASCADE') entities.add(to);
      }
  return { entities: [...entities], edges };
}
