/** Checks the candidates of a plan against the conditions that their sources leave. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import type { IndexRead } from './index-read.ts';
import { idOf } from './ordered-index.ts';
import { merged } from './sorted-rows.ts';
import { countOf, idsOf, rowsOf, type Plan, type Source } from './sources.ts';

/** Reading this many candidates is one step. */
const candidatesPerStep = 8;

/** The first matches, in the order of the query. */
export function firstMatches(read: IndexRead, plan: Plan | null, length: number): readonly EntityId[] {
  const ids: EntityId[] = [];
  if (plan === null || !read.isAnswered || length === 0) return ids;
  const all = plan.sources.map((source) => rowsOf(read, plan, source));
  const rows = (all.length === 1 ? all[0] : undefined) ?? merged(all);
  visitMatches(read, plan, rows.map(idOf), (id) => ids.push(id) < length);
  return ids;
}

export function countOfMatches(read: IndexRead, plan: Plan | null): number {
  if (plan === null) return 0;
  if (plan.where.length === 0 && !plan.mayOverlap) return sizeOf(read, plan);
  let count = 0;
  visitAllMatches(read, plan, () => () => void (count += 1));
  return count;
}

/** Visits each match once, in any order. It does not begin if it is unlikely to finish. */
export function visitAllMatches(read: IndexRead, plan: Plan, visitorOf: (source: Source) => (id: EntityId) => void) {
  const leaves = leafConditions(plan.where);
  const lookups = leaves.some(({ kind }) => kind === 'associated') ? 2 : Math.sign(leaves.length);
  if (!read.isAnswered || !read.affords(sizeOf(read, plan) * (lookups + 1 / candidatesPerStep))) return;
  const seen = plan.mayOverlap ? new Set<EntityId>() : null;
  for (const source of plan.sources) {
    const visit = visitorOf(source);
    visitMatches(read, plan, idsOf(read, plan, source), (id) => {
      if (seen?.has(id) !== true) visit(id);
      seen?.add(id);
      return true;
    });
  }
}

function sizeOf(read: IndexRead, plan: Plan): number {
  return plan.sources.reduce((sum, source) => sum + countOf(read, plan, source), 0);
}

/**
 * `visit` returns whether it wants more. An entity that cannot be decided counts as a match, so that the missing values of a whole page are found
 * together.
 */
function visitMatches(read: IndexRead, plan: Plan, ids: Iterable<EntityId>, visit: (id: EntityId) => boolean): void {
  const { where } = plan;
  const list = where.some(isAboutEdge) ? plan.within : null;
  for (const id of ids) {
    if (!read.charge(1 / candidatesPerStep)) return;
    const edge = list && read.association(list.from, list.association, id);
    if ((edge === undefined || read.meets(id, where, edge) !== false) && !visit(id)) return;
  }
}
