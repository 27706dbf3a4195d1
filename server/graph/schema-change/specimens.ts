/** Chooses where a right is decided. Stored entities and associations also stand in for those that people will create and add. */
import { typesIn } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { valueIn } from '../schema-names.ts';
import { visitor } from './audience.ts';
import type { Candidate } from './find-audiences.ts';
import type { GraphSample } from './graph-sample.ts';
import type { SchemaChange } from './meanings.ts';
import { type Right } from './rights.ts';

/** An entity at which a rule stands, or one of its associations. */
export interface Specimen {
  readonly entity: Pick<Entity, 'id' | 'type' | 'properties'>;
  readonly candidate: Candidate;
}

/** The rule of an action is about no entity. */
export const ofAction: Specimen = {
  entity: { id: visitor, type: '', properties: {} },
  candidate: { id: visitor, edge: null },
};

/** The right to add is also tried with this many entities of each type that are not in the list. */
const otherTargetsMax = 8;

/** `isCut`: a list was not read to its end. */
export async function specimensAt(
  at: Right,
  entities: readonly Entity[],
  source: SchemaChange & { readonly sample: GraphSample },
): Promise<{ readonly specimens: readonly Specimen[]; readonly isCut: boolean }> {
  const { own, sample } = source;
  const computed = at.right === 'reveal' ? own.entities.get(at.from)?.properties.get(at.member)?.computed : undefined;
  const association = at.kind === 'association' ? own.associations.get(at.member) : undefined;
  const type = association?.type ?? computed?.association;
  const lists =
    type === undefined
      ? []
      : await sample.lists(
          entities.map(({ id }) => id),
          type,
        );
  const others = at.right === 'add' ? await someOf(sample, at.to ?? '') : [];
  const specimens = entities.flatMap((entity, nth): Specimen | Specimen[] => {
    const [{ id }, edges] = [entity, lists[nth]?.edges ?? []];
    if (association === undefined) {
      const hasData = computed === undefined ? hasValue(source, at, entity) : edges.length > 0;
      return hasData ? { entity, candidate: { id, edge: null } } : [];
    }
    // A symmetric association is in the lists of both ends.
    const isRepeated = (to: EntityId): boolean => at.right === 'read' && association.inverse === at.member && to < id;
    const shown = association.single && at.right === 'read' ? edges.slice(0, 1) : edges;
    const targets = [
      ...shown.flatMap((edge) => (isRepeated(edge.to) ? [] : { id: edge.to, edge })),
      ...others.flatMap((other) => (edges.some(({ to }) => to === other) ? [] : { id: other, edge: null })),
    ];
    return targets.map((target) => ({ entity, candidate: { id, edge: null, target } }));
  });
  return { specimens, isCut: lists.some(({ complete }) => !complete) };
}

async function someOf(sample: GraphSample, types: string): Promise<readonly EntityId[]> {
  const ids: EntityId[] = [];
  for (const type of typesIn(types)) {
    const newest = await sample.pages(type).next();
    if (newest.done !== true) ids.push(...newest.value.slice(0, otherTargetsMax).map(({ id }) => id));
  }
  return ids;
}

/** False if the right is to read a property, and the entity has nothing to show. */
function hasValue({ own }: SchemaChange, { kind, member, right }: Right, { properties, type }: Entity): boolean {
  if (kind !== 'property' || right !== 'read') return true;
  const property = own.entities.get(type)?.properties.get(member);
  return property !== undefined && (valueIn(property, properties) ?? property.defaultValue ?? null) !== null;
}
