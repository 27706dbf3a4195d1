/**
 * Follows the repeated steps of rules backwards from the client, once in a run. Under `parent+.admins`, Ada's own list names the clubs of which she is
 * an admin, and their lists name the clubs below. A query then asks whether a club is one of these, and need not climb eight steps from each row.
 *
 * It follows the conditions as `repeated-steps.ts` has expanded them, so it ends where they do, also in a cycle. It reads hidden entities, as rules do.
 */
import { bound } from '#server/graph/bound.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import type { AssociatedCondition, Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { hasReverseLookup } from '#server/graph/query/reverse-lookup.ts';
import { lookupsFor } from '#server/graph/rules/compiled-rules.ts';
import { anyOf, isNever, namesIds, never, rewritten } from '#server/graph/rules/logic.ts';
import { beginsRepetition } from '#server/graph/rules/repeated-steps.ts';
import { allOf, andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { RunMemo } from '../context/run-memo.ts';
import type { ClientSetsOptions } from './client-sets.ts';
import type { ScannedReader } from './scanned-reader.ts';

/** The most associations that one step may follow back. Beyond any of these three bounds, the query gets the repeated step as it is. */
const reachedMax = bound(2_000, { small: 6 });
/** About the most look-ups in one run. It is a fifth of all that the run may make. */
const lookupsMax = bound(20_000, { small: 200 });
/** The most ids that one query gets. Inherited rules have many copies of a step. */
const sentIdsMax = bound(100_000, { small: 40 });
/** Lists that are read together may each be this many times longer than their share of `reachedMax`. */
const unevenness = 4;

/** Conditions in two parts. An entity meets them if it has one of the ids, or meets the rest. */
interface Reach {
  readonly ids: readonly EntityId[];
  /** What does not lead to the client. Of a denial, that is the chain that goes on beyond the bound. */
  readonly rest: Conditions;
}

export class ClientReach {
  readonly #options: ClientSetsOptions;
  readonly #scanned: ScannedReader;
  /** By the JSON of a step. Null: it reaches too far. */
  readonly #steps: RunMemo<string, Reach | null>;
  /** The whole lists that were read, by type and owner. Each repetition asks for those of the one before again. */
  readonly #lists = new Map<AssociationType, Map<EntityId, readonly EntityId[]>>();
  #lookups = 0;

  constructor(options: ClientSetsOptions, scanned: ScannedReader) {
    this.#options = options;
    this.#scanned = scanned;
    this.#steps = new RunMemo(options.reader);
  }

  /** The conditions with ids in place of their repeated steps. The same entities meet them. They must have no parameters. */
  *resolved(where: Conditions): Waiting<Conditions> {
    const asked: MaybePromise<Reach | null>[] = [];
    rewritten(where, (each) => {
      if (isReplaced(each)) asked.push(this.#ofStep(each));
      return [each];
    });
    const found = yield* waitFor(allOf(asked));
    const sent = found.reduce((sum, reach) => sum + (reach?.ids.length ?? 0), 0);
    if (found.length === 0 || sent > sentIdsMax) return where;
    // No repeated step stands within another one, so this meets them in the same order.
    const inOrder = found.values();
    return rewritten(where, (each) => {
      const reach = isReplaced(each) ? inOrder.next().value : null;
      if (!reach) return [each];
      return reach.ids.length === 0 ? reach.rest : anyOf([[{ kind: 'ids', ids: reach.ids }], reach.rest]);
    });
  }

  #ofStep(step: AssociatedCondition): MaybePromise<Reach | null> {
    return this.#steps.get(JSON.stringify(step), () => perform(this.#stepBack(step)));
  }

  *#stepBack(step: AssociatedCondition): Waiting<Reach | null> {
    const { association, inverse, where } = step;
    // An edge back proves nothing if the edge must meet conditions, or must be the newest of what was a list.
    if (inverse === null || where.some(isAboutEdge) || this.#options.history.wasList(association))
      return { ids: [], rest: [step] };
    const ends = yield* this.#ofAll(where);
    const ids = ends && (yield* this.#listed(ends.ids, inverse));
    return ends && ids && { ids, rest: isNever(ends.rest) ? never : [{ ...step, where: ends.rest }] };
  }

  /** One condition leads to the entities, and the others are checked at these. */
  *#ofAll(where: Conditions): Waiting<Reach | null> {
    const start = where.find(({ kind }) => kind === 'ids') ?? where.find(hasReverseLookup) ?? where.find(namesIds);
    if (start === undefined) return { ids: [], rest: where };
    const others = where.filter((each) => each !== start);
    const reach = yield* this.#ofOne(start);
    if (reach === null || others.length === 0) return reach;
    if (!this.#affords(reach.ids.length * lookupsFor(others))) return null;
    const ids = yield* waitFor(this.#options.reader.work.filter(reach.ids, (id) => this.#scanned.holdsFor(id, others)));
    return { ids, rest: isNever(reach.rest) ? never : [...reach.rest, ...others] };
  }

  *#ofOne(condition: Condition): Waiting<Reach | null> {
    if (condition.kind === 'ids') return { ids: condition.ids, rest: never };
    if (condition.kind === 'associated') return yield* waitFor(this.#ofStep(condition));
    if (condition.kind !== 'any') return { ids: [], rest: [condition] };
    const parts = yield* waitFor(allOf(condition.of.map((each) => perform(this.#ofAll(each)))));
    if (!parts.every((part) => part !== null)) return null;
    return { ids: distinct(parts.map(({ ids }) => ids)), rest: anyOf(parts.map(({ rest }) => rest)) };
  }

  /** The entries of the lists of all owners. Null: they are too many. Each round reads fewer lists further, so that none reads much in vain. */
  *#listed(owners: readonly EntityId[], type: AssociationType): Waiting<readonly EntityId[] | null> {
    const { reader } = this.#options;
    const lists = this.#lists.getOrInsertComputed(type, () => new Map());
    for (let length = 0; ;) {
      const count = owners.reduce((sum, id) => sum + (lists.get(id)?.length ?? length), 0);
      const unread = owners.filter((id) => !lists.has(id));
      if (count > reachedMax) return null;
      if (unread.length === 0) return distinct(owners.map((id) => lists.get(id) ?? []));
      if (!this.#affords(unread.length)) return null;
      length = 1 + Math.floor(reachedMax * Math.min(1, unevenness / unread.length));
      const read = (id: EntityId) =>
        andThen(reader.ends(id, type, length), ({ ids, complete }) => complete && lists.set(id, ids));
      yield* waitFor(reader.work.map(unread, read));
    }
  }

  #affords(lookups: number): boolean {
    const fits = this.#lookups + lookups <= lookupsMax;
    if (fits) this.#lookups += lookups;
    return fits;
  }
}

/** A shared association also leads back to entities of other types, and a query takes ids to be of its own type. */
function isReplaced(condition: Condition): condition is AssociatedCondition {
  return beginsRepetition(condition) && condition.isShared !== true;
}

/** They are sorted, so that the same entities make the same query. */
function distinct(lists: readonly (readonly EntityId[])[]): readonly EntityId[] {
  return [...new Set(lists.flat())].sort((one, other) => one - other);
}
