/** A single association is a part of its entity, like a foreign key. So it counts for `version` and `updatedAt`. */
import { isDoomed } from '../deletion/doomed.ts';
import type { EntityId } from '../identifiers.ts';
import { jsonEqual } from '../json.ts';
import type { Effect } from '../payload/log-payload.ts';
import type { GraphDraft } from './graph-draft.ts';
import type { EdgeName } from './graph-overlay.ts';
import { KeysMissing, readEach } from './graph-view.ts';

/**
 * Gives a new version to each entity whose single association the command has changed, from either end. An association
 * to a deleted entity does not count, since a large deletion removes it only in a later commit. Throws KeysMissing.
 */
export function followSingleAssociations(draft: GraphDraft): void {
  const edges = draft.effects.map((effect) => singleOfOlder(draft, effect)).filter((edge) => edge !== null);
  if (edges.length === 0) return;
  const remains = (id: EntityId): boolean => draft.entity(id)?.deletingKey === null && !isDoomed(draft, id);
  const changed = readEach(edges, (edge) =>
    remains(edge.to) && remains(edge.from) && hasChanged(draft, edge) ? draft.entity(edge.from) : null,
  );
  for (const [entity, own] of Map.groupBy(edges, (_, nth) => changed[nth])) {
    if (!entity) continue;
    const latest = own.reduce((time, edge) => Math.max(time, changedAt(draft, edge)), entity.updatedAt);
    draft.putEntity({ ...entity, updatedAt: Math.min(latest, draft.now), version: draft.index }, { created: false });
  }
}

/** A new association counts from its own time, so that loading past data does not make it look recently changed. */
function changedAt(draft: GraphDraft, { from, type, to }: EdgeName): number {
  const isNew = draft.associationBefore({ from, type, to }) === null;
  return (isNew ? draft.association(from, type, to)?.time : undefined) ?? draft.now;
}

/** The single association that the effect writes, unless the command creates or removes its entity. Null: none. */
function singleOfOlder(draft: GraphDraft, effect: Effect): EdgeName | null {
  if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') return null;
  const edge = effect.kind === 'association-put' ? effect.association : effect;
  if (draft.declarations.associations.get(edge.type)?.single !== true) return null;
  return draft.isNew(edge.from) || draft.view.entity(edge.from) === null ? null : edge;
}

/** A command may replace an association, and then set it back. */
function hasChanged(draft: GraphDraft, { from, type, to }: EdgeName): boolean {
  const before = draft.associationBefore({ from, type, to });
  if (before === undefined) throw new KeysMissing([{ kind: 'association', from, type, to }]);
  return !jsonEqual(before?.properties ?? null, draft.association(from, type, to)?.properties ?? null);
}
