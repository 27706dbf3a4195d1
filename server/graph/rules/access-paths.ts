/** Decides rules for single entities: for commands at the leader, and for queries in the gateway. */
import type { Declarations } from '../declarations.ts';
import type { GraphView } from '../evaluation/graph-view.ts';
import type { EntityId } from '../identifiers.ts';
import { keyBytesMax } from '../limits.ts';
import { spellingsOf } from '../key-text.ts';
import { Scan } from '../query/scan.ts';
import { followedMax, type AccessStep, type Clause, type Rule, type SubjectProperty } from './access-rules.ts';

/** The part of the graph that rules read. `undefined`: not known yet. */
export type RuleView = Pick<GraphView, 'entity' | 'unique' | 'association' | 'list'> & {
  readonly declarations: Declarations;
};

/** Who asks for a right to what. */
export interface Claim {
  /** Null: the client has no entity. */
  readonly subject: EntityId | null;
  /** The entity at which the rule stands. */
  readonly from: EntityId;
  /** For an association: the entity at its other end. */
  readonly target?: EntityId;
}

/**
 * Whether a grant holds, and no denial. Undefined: the view does not know enough yet. All clauses are followed as far as the view knows them,
 * so that what is missing can be loaded together.
 */
export function isAllowed(view: RuleView, { grants, denials }: Rule, claim: Claim): boolean | undefined {
  const isGranted = grants === null || holdsAny(view, grants, claim);
  if (isGranted === false || denials.length === 0) return isGranted;
  const isDenied = holdsAny(view, denials, claim);
  return isDenied === undefined ? undefined : !isDenied && isGranted;
}

export function holdsAny(view: RuleView, clauses: readonly Clause[], claim: Claim): boolean | undefined {
  let isKnown = true;
  for (const clause of clauses) {
    const result = holds(view, clause, claim);
    if (result === true) return true;
    if (result === undefined) isKnown = false;
  }
  return isKnown ? false : undefined;
}

function holds(view: RuleView, clause: Clause, { subject, from, target = from }: Claim): boolean | undefined {
  const { steps, where, isFromTarget } = clause;
  const leads = steps === null || (subject !== null && leadsTo(view, clause, isFromTarget ? target : from, subject));
  if (leads === false || where.length === 0) return leads;
  const entity = view.entity(from);
  const isMet = entity && new Scan(view.declarations, view).meets({ entity, edge: null }, where);
  return isMet === undefined ? undefined : isMet === true && leads;
}

function leadsTo(view: RuleView, { steps, ends }: Clause, from: EntityId, subject: EntityId): boolean | undefined {
  let at = from;
  for (const [position, { type, single }] of steps?.entries() ?? []) {
    if (!single) return leadsThrough(view, steps?.slice(position) ?? [], [at], subject);
    const prefix = view.list(at, type, 1);
    if (prefix === undefined) return undefined;
    const [edge] = prefix.edges;
    if (edge === undefined) return false;
    at = edge.to;
  }
  return ends?.includes(at) ?? at === subject;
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
