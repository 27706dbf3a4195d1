/** One commit by which the leader backfills a computed property for lists that were there before it. See `progress.ts`. */
import { bound } from '../bound.ts';
import type { ListPrefix } from '../cache-key.ts';
import type { Computation, Progress, Summation } from '../declarations.ts';
import type { Entity, ListPosition } from '../entity.ts';
import { assert } from '../errors.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import type { EntityId } from '../identifiers.ts';
import { ownersOf, putAccumulator, putBest } from './follow-changes.ts';
import { isRanked, rankingOf } from './ranking-types.ts';
import { keysOfRank, rank } from './rankings.ts';
import { keysOfSummand, summandOf } from './summands.ts';
import { emptyAccumulator, exchanged, accumulatorIn } from './accumulator.ts';

/** The entities of one commit. All of them are written as a whole, and must fit into one entry of the log. */
export const backfillEntitiesMax = bound(200, { small: 2 });
/** The associations that are read for one commit. */
export const backfillEdgesMax = bound(1_000, { small: 2 });

/** The associations of an entity between two positions of its list, as they are now. */
export interface ListPart {
  readonly from: EntityId;
  /** Exclusive. Null: the part begins with the list. */
  readonly after: ListPosition | null;
  /** Inclusive. Null: the part ends with the list. */
  readonly upTo: ListPosition | null;
  readonly edges: ListPrefix['edges'];
}

/** `ids`: the next entities, at least one. Throws KeysMissing. */
export function backfillCounts(draft: GraphDraft, computation: Computation, ids: readonly EntityId[]): Progress {
  const { association: type } = computation;
  draft.need(ids.map((from) => ({ kind: 'count', from, type })));
  for (const owner of ownersOf(draft, computation, ids))
    putAccumulator(draft, { owner, computation, accumulator: [draft.count(owner.id, type), '0'] });
  const entity = ids.at(-1);
  assert(entity !== undefined, 'a page has entities');
  return { entity, place: null };
}

/** `parts`: those of the next entities, at least one. A list that goes on after its part ends the page. Throws KeysMissing. */
export function backfillSums(draft: GraphDraft, summation: Summation, parts: readonly ListPart[]): Progress {
  const last = parts.find(({ upTo }) => upTo !== null) ?? parts.at(-1);
  assert(last !== undefined, 'a page has entities');
  const taken = new Map(parts.filter(({ from }) => from >= last.from).map((part) => [part.from, part]));
  draft.need(
    [...taken.values()].flatMap(({ edges }) => edges.flatMap((edge) => keysOfSummand(draft, summation, edge))),
  );
  const owners = ownersOf(draft, summation, [...taken.keys()]);
  if (!isRanked(summation)) addParts(draft, summation, owners, taken);
  else if (
    clearRankings(
      draft,
      summation,
      owners.filter(({ id }) => taken.get(id)?.after === null),
    )
  )
    return progressBefore(parts[0] ?? last);
  else rankParts(draft, summation, owners, taken);
  return { entity: last.from, place: last.upTo };
}

type Parts = ReadonlyMap<EntityId, ListPart>;

function addParts(draft: GraphDraft, summation: Summation, owners: readonly Entity[], parts: Parts): void {
  for (const owner of owners) {
    const { after = null, edges = [] } = parts.get(owner.id) ?? {};
    // An earlier schema may have left an accumulator behind.
    let accumulator = after === null ? emptyAccumulator : accumulatorIn(summation, owner.properties);
    for (const edge of edges)
      accumulator = exchanged(accumulator, { before: null, now: summandOf(draft, summation, edge) });
    putAccumulator(draft, { owner, computation: summation, accumulator });
  }
}

function rankParts(draft: GraphDraft, summation: Summation, owners: readonly Entity[], parts: Parts): void {
  const edges = owners.flatMap(({ id }) => parts.get(id)?.edges ?? []);
  draft.need(edges.flatMap((edge) => keysOfRank(summation, edge)));
  for (const edge of edges) rank(draft, summation, edge, summandOf(draft, summation, edge));
  putBest(draft, summation, owners);
}

/** Removes a part of the rankings that an earlier schema has left behind. Returns false if there are none. */
function clearRankings(draft: GraphDraft, summation: Summation, owners: readonly Entity[]): boolean {
  const ranking = rankingOf(summation);
  const { type } = ranking;
  draft.need(owners.map(({ id: from }) => ({ kind: 'count', from, type })));
  let left = backfillEdgesMax;
  const lists = owners.flatMap(({ id: from }) => {
    const length = Math.min(left, draft.count(from, type));
    left -= length;
    return length === 0 ? [] : ({ kind: 'list', from, type, length } as const);
  });
  draft.need(lists);
  for (const { from, length } of lists)
    for (const { to } of draft.list(from, type, length).edges.slice(0, length))
      draft.removeEdge({ from, declaration: ranking, to });
  return lists.length > 0;
}

/** The progress with which this part comes next. */
function progressBefore({ from, after }: ListPart): Progress {
  return after === null ? { entity: (from + 1) as EntityId, place: null } : { entity: from, place: after };
}
