/** What an upsert turns out to be, as `docs/reference/queries.md` describes it. */
import { fieldOf, propertyOf, typeOf } from './app.ts';
import type { Change, Link } from './changes.ts';
import type { Actor, Entity, Graph } from './graph.ts';
import { View } from './reads.ts';

/** The update of the entity that an upsert has found, without what is already so and needs no right. */
export function updateOf(graph: Graph, actor: Actor, found: Entity, { type, values, links }: Change): Change {
  const view = new View(graph, actor);
  const hasValue = (name: string): boolean => {
    const { read, default: fallback = null } = propertyOf(graph.app, type, name);
    return graph.allows(actor, read, found) && (found.values[name] ?? null) === (values[name] ?? fallback);
  };
  const hasLink = ({ how, field, rank, to }: Link): boolean =>
    view.ends(found, field).some(({ tag }) => tag === to) &&
    (how === 'add' || graph.storedEnds(found, field).length === 1) &&
    (rank === undefined || found.ranks[`${field} ${to}`] === rank);
  const all = links.map((link): Link => (fieldOf(graph.app, link.field).isSingle ? { ...link, how: 'set' } : link));
  const update = { act: 'update', type, tag: found.tag, values, links: all } as const;
  if (actor === 'operator' || !view.sees(found)) return update;
  return {
    ...update,
    values: Object.keys(values).every(hasValue) ? {} : values,
    links: all.filter((link) => !hasLink(link)),
  };
}

/** The entity whose combination has the values and associations of a creation, as far as the actor sees. */
export function foundByCombination(graph: Graph, actor: Actor, { type, values, links }: Change): Entity | undefined {
  const { properties = [], fields = [] } = typeOf(graph.app, type).combination ?? {};
  const valueOf = (name: string) => values[name] ?? propertyOf(graph.app, type, name).default ?? null;
  return new View(graph, actor).withCombination(type, {
    values: Object.fromEntries(properties.map((name) => [name, valueOf(name)])),
    ends: Object.fromEntries(fields.map((name) => [name, links.find(({ field }) => field === name)?.to ?? ''])),
  });
}

/** The changes without the single associations that only repeat what the actor reads, as a form does. */
export function withoutRepeats<Each extends Change>(graph: Graph, actor: Actor, changes: readonly Each[]): Each[] {
  const view = new View(graph, actor);
  const earlier: (Link & { readonly from: string })[] = [];
  let hasDeleted = false;
  const isRepeat = (entity: Entity, { how, field, to }: Link): boolean => {
    const { inverse } = fieldOf(graph.app, field);
    const touching = earlier.filter(
      (each) =>
        (each.field === field && each.from === entity.tag) ||
        (each.field === inverse && (each.to === entity.tag || (each.how === 'set' && each.from === to))),
    );
    const [end] = view.ends(entity, field);
    if (how !== 'set' || !view.sees(entity) || (end?.tag ?? null) !== to) return false;
    if (to === null) return touching.every((each) => each.how === 'remove' || each.to === null);
    return graph.storedEnds(entity, field).length === 1 && touching.length === 0 && !hasDeleted;
  };
  return changes.map((change) => {
    const entity = actor === 'operator' || change.act !== 'update' ? undefined : graph.entities.get(change.tag);
    hasDeleted ||= change.act === 'delete';
    const links = change.links.filter(
      (link) => !(entity && isRepeat(entity, link)) && earlier.push({ ...link, from: change.tag }),
    );
    return { ...change, links };
  });
}
