import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import { Violation } from '#tests/simulation/consensus/evidence.ts';
import { type EntityId, idsPerEntryMax } from '#server/graph/identifiers.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

/**
 * Each id is used once, and belongs to the entry that creates the entity. A unique key belongs to one entity at a time.
 */
export class IdsAreUnique implements ClusterChecker {
  readonly property = 'ids are unique';
  readonly #created = new Set<EntityId>();
  readonly #owners = new Map<string, EntityId>();

  check({ committed }: ClusterObservation): void {
    for (const { index, payload } of committed) {
      if (payload?.kind !== 'mutations') continue;
      for (const effect of payload.records.flatMap(({ effects }) => effects)) {
        if (effect.kind === 'entity-put' && effect.created) this.#create(effect.entity.id, index);
        if (effect.kind === 'key-removed') this.#owners.delete(`${effect.type} ${effect.key}`);
        // The key of the deletions belongs to no entity.
        if (effect.kind !== 'key-put' || effect.type === deletionUnderWay.type) continue;
        const owner = this.#owners.get(`${effect.type} ${effect.key}`) ?? effect.id;
        this.#owners.set(`${effect.type} ${effect.key}`, effect.id);
        if (owner !== effect.id)
          throw new Violation(this.property, `entry ${index} gives the key ${effect.key} of ${owner} to ${effect.id}`);
      }
    }
  }

  #create(id: EntityId, index: number): void {
    if (Math.floor(id / idsPerEntryMax) !== index)
      throw new Violation(this.property, `entry ${index} creates ${id}, which is of another entry`);
    if (this.#created.has(id)) throw new Violation(this.property, `${id} is created again at ${index}`);
    this.#created.add(id);
  }
}
