/**
 * Counts the entities of a list that a client may read, without deciding each. The index keeps the count for a stranger (`PublicTotal`). The client
 * differs from a stranger only at the entities from which a path of the rule leads to it: the posts of those whom it follows, or has blocked. These
 * exceptions are found backwards from the client, and only they are decided.
 */
import { dependenciesOfQuery, type Dependency } from '#server/graph/dependencies.ts';
import type { AssociationType, EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import type {
  AssociatedCondition,
  Condition,
  Conditions,
  IndexedCountQuery,
} from '#server/graph/query/indexed-query.ts';
import { valueOfEntity, type IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import { reverseLookup } from '#server/graph/query/reverse-lookup.ts';
import { leafConditions, namesIds, withoutIds } from '#server/graph/rules/logic.ts';
import type { IndexRead } from './index-read.ts';
import { columnOf, type IndexShape } from './index-shapes.ts';
import { defineIndex } from './ordered-index.ts';
import type { PublicTotal } from './public-total.ts';

/** If the reverse lookup from the client has more edges for each entity of the list, it is faster to decide all entities. */
const edgesPerEntityMax = 8;
/** All entities have the same key, so the rows only say which are listed. */
const sameKey = [''];

/** The conditions must be those of rules, since each gets an index. `read` must be at `applied`. Undefined: it cannot be counted in this way now. */
export function countUnderRules(read: IndexRead, query: IndexedCountQuery, applied: LogIndex): number | undefined {
  const { type, within: list, where } = query;
  const count = list === null ? undefined : read.graph.view.count(list.from, list.association);
  if (list === null || count === undefined || !read.graph.isWhole(type) || where.some(isAboutEdge)) return undefined;
  const exceptions = exceptionsOf(read, where, edgesPerEntityMax * count);
  if (exceptions === null) return undefined;
  const stranger = { where: withoutIds(where), steps: exceptions.steps };
  const index = read.index(
    defineIndex(publicShape(read.graph.declarations, type, stranger), { kind: 'list', list, count }),
  );
  const known = index?.publicTotal;
  if (!index || !known) return undefined;

  const ofOthers = dependenciesOnOthers(read, stranger.where);
  if (known.isWasteful || (read.graph.versionOf(ofOthers) ?? Infinity) > known.checkedAt) known.forgetAll();
  known.checkedAt = applied;
  if (!decideRest(read, known, stranger)) return undefined;
  read.note(index.dependencyOnTotal);
  read.ofValues.push(...ofOthers);

  let { total } = known;
  for (const id of new Set([...exceptions.named, ...exceptions.ends.flatMap((end) => known.leadingTo(end))])) {
    const isPublic = known.isPublic(id);
    if (isPublic !== undefined) total += Number(read.meets(id, where)) - Number(isPublic);
    if (!read.isAnswered) return undefined;
  }
  return total;
}

interface Stranger {
  readonly where: Conditions;
  /** The single associations by whose ends the entities are found. */
  readonly steps: readonly AssociationType[];
}

/** The index follows the values and associations of the listed entities themselves. */
export function publicShape(declarations: IndexDeclarations, type: string, { where, steps }: Stranger): IndexShape {
  const leaves = leafConditions(where);
  const holders = { declarations, type, association: '' };
  const properties = leaves.flatMap((each) => (each.kind === 'value' ? (columnOf(holders, each)?.property ?? []) : []));
  return {
    name: `${type} public ${steps.join()} ${JSON.stringify(where)}`,
    recipe: { kind: 'public', type, where, steps },
    type,
    groupedBy: 0,
    sign: 1,
    needsEdge: false,
    followed: [...steps, ...leaves.filter(isAssociated).map(({ association }) => association)],
    valuesOf: (entity) => [entity.deletingKey, ...properties.map((property) => valueOfEntity(property, entity))],
    keysOf: () => sameKey,
  };
}

/** What the conditions read of other entities, such as whether any author is private. A change of that outdates all decisions. */
function dependenciesOnOthers({ graph }: IndexRead, conditions: Conditions): readonly Dependency[] {
  return leafConditions(conditions)
    .filter(isAssociated)
    .flatMap(
      ({ type, where }) =>
        dependenciesOfQuery({ kind: 'count-indexed', type, within: null, where }, graph.declarations) ?? [],
    );
}

/** Returns whether no entity is left. A long list takes several calls. The count does not depend on the single values that this reads. */
function decideRest(counting: IndexRead, known: PublicTotal, { where, steps }: Stranger): boolean {
  if (known.undecided.size === 0) return true;
  const read = counting.another();
  for (const id of known.undecided) {
    const isPublic = read.meets(id, where);
    const ends = steps.map((step) => read.list(id, step, 1)?.edges[0]?.to).filter((end) => end !== undefined);
    if (isPublic === undefined || !read.isAnswered) break;
    known.decide(id, isPublic, ends);
  }
  return counting.charge(read.steps) && known.undecided.size === 0;
}

/** At least the entities for which it matters which ids the conditions name. */
interface Exceptions {
  /** Single associations, and the entities at their ends. The index finds the listed entities by these. */
  readonly steps: readonly AssociationType[];
  readonly ends: readonly EntityId[];
  readonly named: readonly EntityId[];
}

/** The entities that the conditions admit, found by following them backwards. Null if there is no reverse lookup, it is too long, or values are missing. */
function exceptionsOf(read: IndexRead, where: Conditions, lengthMax: number): Exceptions | null {
  const naming = leafConditions(where).filter(namesIds);
  const single = naming.filter(isAssociated).filter(({ newest }) => newest === 1);
  const others = naming.filter((each) => !single.some((one) => one === each));
  const source = { graph: read, parameters: undefined };
  const [ends, named] = [single.flatMap((each) => each.where), others].map((some) =>
    reverseLookup(waysToIds(some), source, lengthMax),
  );
  return ends && named ? { steps: [...new Set(single.map(({ association }) => association))], ends, named } : null;
}

/** Met by each entity from which the associations of the conditions lead to an id that they name, whether that counts for or against it. */
function waysToIds(where: Conditions): Conditions {
  const ways = leafConditions(where).filter(namesIds);
  return [
    { kind: 'any', of: ways.map((each) => [isAssociated(each) ? { ...each, where: waysToIds(each.where) } : each]) },
  ];
}

function isAssociated(condition: Condition): condition is AssociatedCondition {
  return condition.kind === 'associated';
}
