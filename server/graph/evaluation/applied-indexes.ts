/**
 * Lets the indexes in memory answer for a list in the middle of a command. They know only the applied graph. So the entries that later changes
 * concern are taken out of their answer, and must be decided one by one.
 */
import { idsIn } from '../cache-key.ts';
import { declaredAssociation, inverseTypes } from '../declarations.ts';
import { mayDoom } from '../deletion/doomed.ts';
import type { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Association } from '../entity.ts';
import { createdIn, type EntityId } from '../identifiers.ts';
import type { EffectHead } from '../payload/log-payload.ts';
import type { IndexedCountQuery, IndexedList, IndexedQuery } from '../query/indexed-query.ts';
import { thresholds } from '../query/thresholds.ts';
import { nestedConditions } from '../rules/logic.ts';
import { changedEdges, concernedBy } from './changed-matches.ts';
import type { CheckedGraph } from './checked-graph.ts';
import type { GraphDraft } from './graph-draft.ts';

type ListQuery = Pick<IndexedQuery, 'type' | 'where'> & { readonly within: IndexedList };

export interface UnchangedEntries {
  /** The entries of the list to which the answers do not apply. */
  readonly changed: readonly Association[];
  /** Of all other entries. Null: no index answers. */
  count(): number | null;
  first(order: IndexedQuery['order'], length: number): readonly EntityId[] | null;
}

/** The most entries of a list that changes may concern. */
const changedMax = 1_000;

/**
 * The entries that the command has not changed, from an index. Null if the indexes cannot help. `graph` reads `whole`, and `draft` is that of the
 * command. Throws KeysMissing.
 */
export function unchangedEntries(
  { whole, graph, draft }: { readonly whole: RemainingGraph; readonly graph: CheckedGraph; readonly draft: GraphDraft },
  query: ListQuery,
  need: { readonly rows: number; readonly isNeeded: boolean },
): UnchangedEntries | null {
  const { progress } = whole;
  const { leader } = progress;
  if (leader?.indexes === undefined) return null;
  const { appliedIndex, indexes } = leader;
  const own = changedEntries(query, draft.effectsOfCommand(Infinity) ?? undefined, graph);
  const lost = lostEntries(query, whole);
  if (own === null || lost === null) return null;
  // An index still has the entities that the large deletion of an earlier command dooms.
  const ofOthers = draft.isDeleting ? null : changedEntries(query, leader.changesAfter(appliedIndex), graph);
  if (ofOthers === null) return need.isNeeded ? progress.pause({ kind: 'commits' }) : null;
  const changed = new Map([...own, ...ofOthers]);
  for (const id of lost) changed.set(id, null);
  const outdated = [...changed.keys()].filter((id) => createdIn(id) <= appliedIndex);
  const ask = (asked: IndexedQuery | IndexedCountQuery) => indexes.answer(asked, { ...need, progress });
  const countOf = (where: ListQuery['where']): number | null => {
    const result = ask({ kind: 'count-indexed', ...query, where });
    return result?.kind === 'number' ? result.value : null;
  };
  return {
    changed: [...changed.values()].filter((edge) => edge !== null),
    count: () => {
      let count = countOf(query.where);
      for (let start = 0; count !== null && start < outdated.length; start += thresholds.few) {
        const fewer = countOf([{ kind: 'ids', ids: outdated.slice(start, start + thresholds.few) }, ...query.where]);
        count = fewer === null ? null : count - fewer;
      }
      return count;
    },
    first: (order, length) => {
      const result = ask({ kind: 'indexed', ...query, order, after: null, length: length + outdated.length });
      const ids = result && idsIn(result).filter((id) => !changed.has(id));
      return ids && ids.slice(0, length);
    },
  };
}

/** The entries that the large deletions of the command take. Null: they are too many, or the deletions may change the answer in other ways. */
function lostEntries({ type, within, where }: ListQuery, whole: RemainingGraph): ReadonlySet<EntityId> | null {
  const { draft } = whole;
  if (nestedConditions(where).some((each) => each.kind === 'associated' && mayDoom(draft, each.type))) return null;
  if (!mayDoom(draft, type)) return new Set();
  if (inverseTypes(declaredAssociation(draft.declarations, within.association)).length === 0) return null;
  const lost = whole.lostByCommand(within.from, within.association);
  return lost.size > changedMax ? null : lost;
}

/** The entities that may have joined or left the answer, or moved in it, each with its present edge. Null: they are not known, or too many. */
function changedEntries(
  query: ListQuery,
  changes: readonly EffectHead[] | undefined,
  graph: CheckedGraph,
): ReadonlyMap<EntityId, Association | null> | null {
  const { from, association } = query.within;
  const concerned = changes && concernedBy(query, changes, graph);
  if (!concerned) return null;
  const relisted = new Set(changedEdges(association, changes).flatMap((edge) => (edge.from === from ? edge.to : [])));
  const changed = new Map<EntityId, Association | null>();
  for (const id of relisted.union(concerned)) {
    const edge = graph.association(from, association, id) ?? null;
    if (edge !== null || relisted.has(id)) changed.set(id, edge);
  }
  graph.needAll();
  return changed.size > changedMax ? null : changed;
}
