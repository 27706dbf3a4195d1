/** What `undelete` brings back, as `docs/backups.md` describes it. */
import { fieldOf, fieldsOf, typeOf } from './app.ts';
import { isDuplicate } from './combinations.ts';
import { Graph, type Entity } from './graph.ts';
import { neededBy, neededByAssociation, withIndirect, type Step } from './undelete-needs.ts';

/** `chosen`: entities of the earlier graph that were deleted since. `isComplete`: nothing is left out. */
export function undelete(now: Graph, earlier: Graph, chosen: readonly Entity[]): { after: Graph; isComplete: boolean } {
  const { app } = now;
  const after = new Graph(app, now.entities);
  // An entity only requires those of earlier types.
  for (const { name } of app.types)
    for (const old of chosen.filter(({ type }) => type === name))
      if (canComeBack(after, old)) after.entities.set(old.tag, { ...old, ends: {}, ranks: {} });
  const hasRoom = (from: Entity, field: string, to: Entity): boolean =>
    !fieldOf(app, field).isSingle || after.storedEnds(from, field).every((end) => end === to);
  const isLost = ({ field, isDenied, ...ends }: Step): boolean => {
    const [from, to] = [after.entities.get(ends.from.tag), after.entities.get(ends.to.tag)];
    if (to === undefined) return !isDenied;
    return from !== undefined && !now.entities.has(from.tag) && !hasRoom(to, fieldOf(app, field).inverse, from);
  };
  const lacks = (needed: readonly Step[]): boolean => withIndirect(earlier, needed, chosen).some(isLost);
  for (let size = Infinity; after.entities.size < size;) {
    size = after.entities.size;
    for (const old of chosen) if (lacks(neededBy(earlier, old))) after.entities.delete(old.tag);
  }
  const mayLink = (from: Entity, field: string, to: Entity): boolean =>
    !lacks(
      neededByAssociation(earlier, earlier.entities.get(from.tag) ?? from, field, earlier.entities.get(to.tag) ?? to),
    );
  let isComplete = chosen.every(({ tag }) => after.entities.has(tag));
  for (const old of chosen)
    for (const { name, inverse } of app.fields)
      for (const { tag } of earlier.storedEnds(old, name)) {
        const [from, to] = [after.entities.get(old.tag), after.entities.get(tag)];
        if (from && to && hasRoom(from, name, to) && hasRoom(to, inverse, from) && mayLink(from, name, to))
          after.link(from, name, to, old.ranks[`${name} ${tag}`] ?? null);
        // An association without an inverse belongs only to its start.
        else if (!fieldOf(app, inverse).isOneWay) isComplete = false;
      }
  return { after, isComplete };
}

function canComeBack(graph: Graph, entity: Entity): boolean {
  const { type, values } = entity;
  const { key, properties } = typeOf(graph.app, type);
  return (
    !isDuplicate(graph, entity) &&
    !properties.some(({ name, isUnique }) => (isUnique || name === key) && graph.find(type, name, values[name])) &&
    fieldsOf(graph.app, type).every(({ name, isRequired }) => !isRequired || graph.ends(entity, name).length > 0)
  );
}
