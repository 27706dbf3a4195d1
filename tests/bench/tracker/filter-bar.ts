// The filter bar of a project's tickets: what a person chooses there, and the arguments that a node gets for it.
import { at, oneOf, type Random } from '../support/draws.ts';
import { labelsOf, membersOf, stages, type Project } from './contents.ts';
import type { Ids } from './write-contents.ts';

const orders = {
  NEWEST: { createdAt: 'DESC' },
  PRIORITY: { priority: 'DESC' },
  DUE: { dueDay: 'ASC' },
  STARS: { stars: 'DESC' },
} as const;

/** Mercurius gets it as it is. A part that is undefined was not chosen. */
export interface FilterBar {
  readonly order: keyof typeof orders;
  readonly stages?: readonly string[] | undefined;
  readonly priorityMin?: number | undefined;
  readonly dueBefore?: number | undefined;
  /** An id. Null: the tickets that have no assignee. */
  readonly assignee?: string | null | undefined;
  /** An id. */
  readonly label?: string | undefined;
}

export function drawFilterBar(random: Random, { nth }: Project, ids: Ids): FilterBar {
  const sometimes = <Value>(share: number, draw: () => Value): Value | undefined =>
    random() < share ? draw() : undefined;
  return {
    order: oneOf(['NEWEST', 'PRIORITY', 'DUE', 'STARS'] as const, random),
    stages: sometimes(0.8, () => (random() < 0.6 ? ['OPEN', 'STARTED'] : [oneOf(stages, random)])),
    priorityMin: sometimes(0.25, () => oneOf([2, 3, 4], random)),
    dueBefore: sometimes(0.15, () => Math.floor(random() * 365)),
    assignee: sometimes(0.35, () => (random() < 0.3 ? null : at(ids.people, oneOf(at(membersOf, nth), random).nth))),
    label: sometimes(0.3, () => at(ids.labels, oneOf(at(labelsOf, nth), random).nth)),
  };
}

export function argumentsOf({ order, stages: chosen, priorityMin, dueBefore, assignee, label }: FilterBar): object {
  const where = {
    ...(chosen !== undefined && { stage: { in: chosen } }),
    ...(priorityMin !== undefined && { priority: { gte: priorityMin } }),
    ...(dueBefore !== undefined && { dueDay: { lt: dueBefore } }),
    ...(assignee !== undefined && { assignee: assignee === null ? null : { id: { eq: assignee } } }),
    ...(label !== undefined && { labels: { some: { id: { eq: label } } } }),
  };
  return { where, orderBy: orders[order] };
}
