/**
 * Finds the entities that a client may read from its own end: it follows the paths of the rules backwards, over the inverses of their
 * associations. So a person with a few tools finds them among a million that are hidden.
 */
import { indexedSteps } from '#server/graph/query/indexed-answer.ts';
import { foundSteps } from '#server/graph/query/found-answer.ts';
import { idsIn, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { AccessPath } from '#server/graph/access-rules.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { pageOfList } from '#server/graph/query/page-of-list.ts';
import { noOthers, Scan, weakened } from '#server/graph/query/scan.ts';
import { searchedTypes } from '#server/graph/query/word-search.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { RunMemo } from '../context/run-memo.ts';
import type { UnfilteredReader } from './read-authorizer.ts';

/** If the paths lead to more associations than this, the entities are found from the other end. */
const associationsMax = 10_000;

/** A query for so many entities or associations. */
export type LongQuery = Exclude<
  Extract<StoreQuery, { readonly length: number }>,
  { readonly kind: 'deleting' | 'table-page' | 'groups' }
>;

/** The association types from a subject back to the entities at which a path begins. */
type WayBack = readonly AssociationType[];

export interface SubjectEndOptions {
  readonly reader: UnfilteredReader;
  readonly declarations: Declarations;
  /** Whether every association of a type has its inverse. */
  readonly isPaired: (type: AssociationType) => boolean;
}

const setOf = oncePer((ids: readonly EntityId[]) => new Set(ids));

export class SubjectEnd {
  readonly #options: SubjectEndOptions;
  /** What the paths of a rule lead to in this run. */
  readonly #known: RunMemo<readonly AccessPath[], readonly EntityId[] | null>;

  constructor(options: SubjectEndOptions) {
    this.#options = options;
    this.#known = new RunMemo(options.reader);
  }

  /**
   * All entities of the type from which one of the paths may lead to the subject; whether it does is still to be checked. Null: there may be
   * too many, or an association has no inverse.
   */
  entities(
    type: EntityType,
    paths: readonly AccessPath[],
    subject: EntityId,
  ): MaybePromise<readonly EntityId[] | null> {
    return this.#known.get(paths, () => this.#find(type, paths, subject));
  }

  #find(type: EntityType, paths: readonly AccessPath[], subject: EntityId): MaybePromise<readonly EntityId[] | null> {
    const ways = paths.map((path) => this.#wayBack(path));
    if (ways.includes(null)) return null;
    const found = allOf(ways.map((way) => this.#follow(way ?? [], [subject])));
    return andThen(found, (ends) => {
      const ids = ends.includes(null) ? null : [...new Set(ends.flatMap((end) => end ?? []))];
      if (ids === null || ids.length > associationsMax) return null;
      // An association may start at entities of several types.
      const isOfType = paths.every(({ steps: [first] }) => first !== undefined && this.#startOf(first.type) === type);
      return isOfType
        ? ids
        : andThen(this.#read(ids), (all) => all.flatMap((each) => (each.type === type ? each.id : [])));
    });
  }

  #startOf(type: AssociationType): string | undefined {
    return this.#options.declarations.associations.get(type)?.fromType;
  }

  #read(ids: readonly EntityId[]): MaybePromise<readonly Entity[]> {
    const { reader } = this.#options;
    const entities = reader.work.map(ids, (id) => reader.entity(id));
    return andThen(entities, (all) => all.filter((entity) => entity !== null));
  }

  #wayBack({ steps }: AccessPath): WayBack | null {
    const { declarations, isPaired } = this.#options;
    const way: AssociationType[] = [];
    for (const { type } of steps.toReversed()) {
      const inverse = declarations.associations.get(type)?.inverse ?? null;
      if (inverse === null || !isPaired(type) || !isPaired(inverse)) return null;
      way.push(inverse);
    }
    return way;
  }

  #follow([type, ...others]: WayBack, from: readonly EntityId[]): MaybePromise<readonly EntityId[] | null> {
    if (type === undefined) return from;
    const { reader } = this.#options;
    return andThen(
      reader.work.map(from, (id) => reader.count(id, type)),
      (counts) => {
        if (counts.reduce((sum, count) => sum + count, 0) > associationsMax) return null;
        const owners = from
          .map((id, position) => ({ id, count: counts[position] ?? 0 }))
          .filter(({ count }) => count > 0);
        const lists = reader.work.map(owners, ({ id, count }) => reader.list(id, type, count + 1));
        return andThen(lists, (prefixes) =>
          this.#follow(others, [...new Set(prefixes.flatMap(({ edges }) => edges.map(({ to }) => to)))]),
        );
      },
    );
  }

  /** The associations that lead from an entity to one of these, in the order of their list. */
  associations(
    { from, type }: { readonly from: EntityId; readonly type: AssociationType },
    ids: readonly EntityId[],
  ): MaybePromise<readonly Association[]> {
    const { reader } = this.#options;
    return andThen(reader.count(from, type), (count) => {
      // A query may ask this for many short lists.
      if (count < ids.length)
        return andThen(reader.list(from, type, count + 1), ({ edges }) => edges.filter(({ to }) => setOf(ids).has(to)));
      const edges = reader.work.map(ids, (id) => reader.association(from, type, id));
      return andThen(edges, (all) => all.filter((edge) => edge !== null).sort(comparePositions));
    });
  }

  /** The answer to a query if there were no other entities than these. Conditions on others are left out: they are still to be checked. */
  answer(query: LongQuery, ids: readonly EntityId[]): MaybePromise<StoreResult> {
    const { declarations, reader } = this.#options;
    switch (query.kind) {
      case 'page':
        return andThen(this.associations(query, ids), (edges) => pageOfList(edges, query));
      case 'entities-of-type': {
        const { before, length } = query;
        const older = ids.filter((id) => before === null || id < before);
        return { kind: 'ids', ids: older.sort((left, right) => right - left).slice(0, length) };
      }
      case 'find': {
        const where = weakened(query.where ?? [], null);
        const scan = new Scan(declarations, noOthers);
        const isAsked = (entity: Entity): boolean => scan.meets({ entity, edge: null }, where) === true;
        return andThen(this.#read(ids), (entities) =>
          reader.work.finish(foundSteps(entities, query, searchedTypes(declarations), isAsked)),
        );
      }
      case 'search': {
        const { type, text, length } = query;
        const found = this.answer({ kind: 'find', type, text, isNear: false, after: null, length }, ids);
        return andThen(found, (result) => ({ kind: 'ids', ids: idsIn(result) }));
      }
      case 'random': {
        const start = Math.floor(query.seed * ids.length);
        return { kind: 'ids', ids: [...ids.slice(start), ...ids.slice(0, start)].slice(0, query.length) };
      }
      case 'most-connected': {
        const { type, length } = query;
        return andThen(
          reader.work.map(ids, (id) => reader.count(id, type)),
          (counts) => {
            const counted = ids
              .map((id, position) => ({ id, count: counts[position] ?? 0 }))
              .filter(({ count }) => count > 0);
            const sorted = counted.sort((one, other) => other.count - one.count || one.id - other.id);
            return { kind: 'ids', ids: sorted.slice(0, length).map(({ id }) => id) };
          },
        );
      }
      case 'indexed': {
        const { within } = query;
        const list = within && { from: within.from, type: within.association };
        const edges = list === null ? [] : this.associations(list, ids);
        return andThen(edges, (all) => {
          const byEnd = new Map(all.map((edge) => [edge.to, edge]));
          return andThen(this.#read(list === null ? ids : [...byEnd.keys()]), (entities) =>
            reader.work.finish(
              indexedSteps(entities, { ...query, where: weakened(query.where, null) }, declarations, {
                associationTo: (_list, id) => byEnd.get(id) ?? null,
              }),
            ),
          );
        });
      }
    }
  }
}
