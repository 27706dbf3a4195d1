/** Follows the paths of access rules: for commands at the leader, and for queries in the gateway. */
import type { AccessPath, AccessStep, SubjectProperty } from '../access-rules.ts';
import type { EntityId } from '../identifiers.ts';
import { keyBytesMax } from '../limits.ts';
import { spellingsOf } from '../key-text.ts';
import type { GraphView } from './graph-view.ts';

/** The part of the graph that the paths of rules read. `undefined`: not known yet. */
export type RuleView = Pick<GraphView, 'entity' | 'unique' | 'association' | 'list'>;

/**
 * Whether one of the paths leads from the entity to the subject. Undefined: the view does not know enough yet. All paths are followed as far
 * as the view knows them, so that what is missing can be loaded together.
 */
export function isReached(
  view: RuleView,
  paths: readonly AccessPath[],
  { from, subject }: { readonly from: EntityId; readonly subject: EntityId },
): boolean | undefined {
  let isKnown = true;
  for (const path of paths) {
    const leads = leadsTo(view, path, from, subject);
    if (leads === true) return true;
    if (leads === undefined) isKnown = false;
  }
  return isKnown ? false : undefined;
}

/** Where a path goes on after a list, it follows the newest entries, and no more entities than this at once. */
export const followedMax = 100;

function leadsTo(view: RuleView, { steps }: AccessPath, from: EntityId, subject: EntityId): boolean | undefined {
  let at = from;
  for (const [position, { type, single }] of steps.entries()) {
    if (!single) return leadsThrough(view, steps.slice(position), [at], subject);
    const prefix = view.list(at, type, 1);
    if (prefix === undefined) return undefined;
    const [edge] = prefix.edges;
    if (edge === undefined) return false;
    at = edge.to;
  }
  return at === subject;
}

/** The same from several entities. */
function leadsThrough(
  view: RuleView,
  [step, ...others]: readonly AccessStep[],
  from: readonly EntityId[],
  subject: EntityId,
): boolean | undefined {
  if (step === undefined) return from.includes(subject);
  const { type, single } = step;
  if (!single && others.length === 0) {
    // The last list may be long, so the edge itself is looked up.
    const edges = from.map((id) => view.association(id, type, subject));
    return edges.some((edge) => edge) || (edges.includes(undefined) ? undefined : false);
  }
  const length = single ? 1 : followedMax;
  const lists = from.map((id) => view.list(id, type, length));
  if (lists.includes(undefined)) return undefined;
  const ends = new Set(lists.flatMap((list) => list?.edges.slice(0, length).map(({ to }) => to) ?? []));
  return leadsThrough(view, others, [...ends].slice(0, followedMax), subject);
}

/** The entity that the subject of a token stands for; null: there is none (yet). Undefined: the view does not know it yet. */
export function subjectEntity(
  view: Pick<RuleView, 'entity' | 'unique'>,
  { property, space, type }: SubjectProperty,
  subject: string | null,
): EntityId | null | undefined {
  if (subject === null || Buffer.byteLength(subject) > keyBytesMax) return null;
  const spellings = spellingsOf(subject);
  const ids = spellings.map((spelling) => view.unique(space, spelling));
  if (ids.includes(undefined)) return undefined;
  const id = ids.find((each) => typeof each === 'number');
  if (id === undefined) return null;
  // While another property becomes the key, the stored keys are still values of the former one.
  const entity = view.entity(id);
  if (entity === undefined) return undefined;
  const value = entity?.type === type ? entity.properties[property] : undefined;
  return typeof value === 'string' && spellings.includes(value) ? id : null;
}
