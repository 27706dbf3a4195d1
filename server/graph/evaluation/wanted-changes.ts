/** The changes for which a trigger runs. An app names them in its export `triggers`. */
import { constrains, inverseTypes } from '../declarations.ts';
import type { AssociationDeclaration, Declarations, PropertyDeclaration } from '../declarations.ts';
import type { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Entity } from '../entity.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Effect } from '../payload/log-payload.ts';
import { hasSameValue } from './same-value.ts';

export interface WantedChanges {
  readonly create: boolean;
  readonly update: boolean | WatchedFields;
  readonly delete: boolean;
}

export interface WatchedFields {
  readonly properties: readonly PropertyDeclaration[];
  readonly associations: readonly AssociationType[];
}

export const allChanges: WantedChanges = { create: true, update: true, delete: true };

interface Change {
  readonly now: Entity | null;
  readonly before: Entity | null;
  /** The effects on the entity between the two. */
  readonly effects: readonly Effect[];
  readonly graphs: () => Graphs;
}

type Graphs = Readonly<Record<'now' | 'before', RemainingGraph>>;

/** Throws KeysMissing. */
export function wantsChange(wanted: WantedChanges, { now, before, effects, graphs }: Change): boolean {
  if (now === null) return wanted.delete;
  if (before === null) return wanted.create;
  const { update } = wanted;
  if (typeof update === 'boolean') return update;
  const isWatched = (effect: Effect): boolean =>
    (effect.kind === 'association-put' && wantsAssociation(wanted, effect.association.type)) ||
    (effect.kind === 'association-removed' && wantsAssociation(wanted, effect.type));
  return (
    update.properties.some((property) => !hasSameValue(property, now, before)) ||
    effects.some(isWatched) ||
    listsBehind(update).some((type) => losesEntries(graphs(), now.id, type))
  );
}

export function wantsAssociation({ update }: WantedChanges, type: AssociationType): boolean {
  return typeof update === 'boolean' ? update : update.associations.includes(type);
}

/** Whether the trigger of a type wants what follows when an entity is deleted from which `association` leads to it. */
export function wantsLoss(
  wanted: WantedChanges,
  { association, type }: { readonly association: AssociationDeclaration; readonly type: EntityType },
  { associations }: Declarations,
): boolean {
  const { update } = wanted;
  return inverseTypes(association).some((inverse) => {
    const back = associations.get(inverse);
    if (back?.onDelete === 'CASCADE' && back.inverse === association.type && constrains(back, type))
      return wanted.delete;
    return typeof update === 'boolean' ? update : listsBehind(update).includes(inverse);
  });
}

/** The watched associations, and those from which watched properties are computed. */
const listsBehind = oncePer(({ associations, properties }: WatchedFields): readonly AssociationType[] => [
  ...associations,
  ...properties.flatMap(({ computed }) => computed?.association ?? []),
]);

/** What a large deletion takes from a list is not among the effects, since later commits remove it. */
function losesEntries({ now, before }: Graphs, id: EntityId, type: AssociationType): boolean {
  if (now.draft.deletions.length === before.draft.deletions.length) return false;
  const association = now.draft.declarations.associations.get(type);
  if (association === undefined || inverseTypes(association).length === 0) return false;
  return now.lostByCommand(id, type).size > before.lostByCommand(id, type).size;
}
