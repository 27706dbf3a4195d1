import type { DocumentNode, FieldNode } from 'graphql';
import type { FieldMiss } from '#schema/response-report.ts';
import type { NodeRole, ReadSession } from '#server/cluster/node-service.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { MissPredictor } from '../context/miss-predictor.ts';
import type { Need } from '../context/needs.ts';
import { fieldPlacesIn } from '../documents/field-places.ts';

/** Only the first ones of an operation are noted. */
export const fieldMissesMax = 32;

const reasonsOfKeys: Readonly<Record<CacheKey['kind'], string>> = {
  entity: 'the entity is not in the cache',
  unique: 'the unique key is not in the cache',
  association: 'the association is not in the cache',
  count: 'the count is not in the cache',
  list: 'this part of the list is not in the cache',
};
const prepared = 'an index in memory had to be built first, or its values had to be loaded';

/** Notes which fields of one operation have asked the leader or the database, and why. */
export class FieldMisses {
  /** Bounded by the look-ups of the operation. Why a query was missed is only known after its fill. */
  readonly #needs = new Map<FieldNode, Need[]>();
  readonly #predictor = new MissPredictor();

  /** Returns the keys that will probably be missed next. */
  note(node: FieldNode, need: Need): readonly CacheKey[] {
    const needs = this.#needs.get(node);
    if (needs !== undefined) needs.push(need);
    else if (this.#needs.size < fieldMissesMax) this.#needs.set(node, [need]);
    return 'key' in need ? this.#predictor.after(node, need.key) : [];
  }

  /** In the order of the first miss of each field. `role`: that of this node. */
  list(document: DocumentNode, session: ReadSession, role: NodeRole): readonly FieldMiss[] {
    const places = fieldPlacesIn(document);
    const reasonOf = (need: Need): string =>
      'key' in need ? reasonsOfKeys[need.key.kind] : (session.reasonFor(need.query) ?? prepared);
    const all = [...this.#needs].flatMap(([node, needs]) =>
      [...Map.groupBy(needs, reasonOf)].map(([reason, same]): FieldMiss => {
        const source = role === 'LEADER' || same.some((need) => 'query' in need) ? 'database' : 'leader';
        const field = places.get(node)?.field ?? node.name.value;
        const line = node.loc?.startToken.line ?? 1;
        return { field, line, asked: reason === prepared ? 'index' : source, reason, count: same.length };
      }),
    );
    return all.slice(0, fieldMissesMax);
  }
}
