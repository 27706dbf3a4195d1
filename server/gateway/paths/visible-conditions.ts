import type { ListPrefix } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { AssociatedCondition, Conditions } from '#server/graph/query/indexed-query.ts';
import { associatedMax, headLength, meets, tooManyAssociated, type Scanned } from '#server/graph/query/scan.ts';
import type { LongWork } from '../context/long-work.ts';
import { allOf, andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';

/** Decides whether entities meet the conditions of one query, by what the client may read of the entities that these are about. */
export class VisibleConditions {
  readonly #declarations: Declarations;
  readonly #visible: GraphReader;
  readonly #work: LongWork;
  /** Many entities lead to the same one, as notes to their tag. Its list is checked once, not once for each of them. */
  readonly #known = new Map<AssociatedCondition, Map<EntityId, MaybePromise<boolean>>>();

  constructor(declarations: Declarations, visible: GraphReader, work: LongWork) {
    this.#declarations = declarations;
    this.#visible = visible;
    this.#work = work;
  }

  meets(scanned: Scanned, where: Conditions): MaybePromise<boolean> {
    return this.#work.step(() => {
      const waiting: Promise<boolean>[] = [];
      const isMet = meets(this.#declarations, scanned, where, (id, condition) => {
        const leads = this.#leadsTo(id, condition);
        if (!isPromise(leads)) return leads;
        waiting.push(leads);
        return undefined;
      });
      return isMet ?? andThen(allOf(waiting), () => this.meets(scanned, where));
    });
  }

  #leadsTo(from: EntityId, condition: AssociatedCondition): MaybePromise<boolean> {
    const known = this.#known.get(condition) ?? new Map<EntityId, MaybePromise<boolean>>();
    this.#known.set(condition, known);
    let leads = known.get(from);
    if (leads !== undefined) return leads;
    leads = andThen(this.#hasMatch(from, condition, headLength), (isMet) => {
      known.set(from, isMet);
      return isMet;
    });
    known.set(from, leads);
    return leads;
  }

  #hasMatch(from: EntityId, condition: AssociatedCondition, length: number): MaybePromise<boolean> {
    const check = ({ edges, complete }: ListPrefix): MaybePromise<boolean> => {
      const results = this.#work.map(edges.slice(0, length), (edge) =>
        andThen(
          this.#visible.entity(edge.to),
          (entity) => entity !== null && this.meets({ entity, edge }, condition.where),
        ),
      );
      return andThen(results, (all) => {
        if (all.includes(true)) return true;
        if (complete && edges.length <= length) return false;
        if (length > associatedMax) throw tooManyAssociated();
        // One more shows whether the list ends there.
        return this.#hasMatch(from, condition, associatedMax + 1);
      });
    };
    return andThen(this.#visible.list(from, condition.association, length), check);
  }
}
