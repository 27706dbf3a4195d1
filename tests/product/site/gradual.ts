import { smallDeletionEdgesMax } from '#server/graph/limits.ts';
import type { Graph } from '../model/graph.ts';

/** Whether the product takes several commits to reach this graph. It decides what a step waits for, never an outcome. */
export function isGradual({ deletedEdges }: Graph): boolean {
  return deletedEdges > smallDeletionEdgesMax;
}
