import type { Change } from '../model/changes.ts';
import type { Actor, Graph } from '../model/graph.ts';
import { callerIn, faultsOfCaller, write, type Call } from '../model/writes.ts';
import { ChangeDraws } from './draw-changes.ts';
import type { Draws } from './draws.ts';

/** Chooses with whose rights a function makes each change. Before some, it tries one that the rules refuse. */
export function drawCalls(draws: Draws, before: Graph, actor: Actor, changes: readonly Change[]): Call[] {
  return changes.map((change, nth) => {
    const graph = write(before, 'operator', changes.slice(0, nth)).after;
    const caller = callerIn(graph, before, actor);
    const isRefused = (each: Change): boolean => faultsOfCaller(graph, caller, each).length > 0;
    const tried = new ChangeDraws(draws, 'operator', []).one(graph);
    return {
      ...change,
      asOperator: draws.chance(isRefused(change) ? 0.7 : 0.2),
      ...(isRefused(tried) && { caught: tried }),
    };
  });
}
