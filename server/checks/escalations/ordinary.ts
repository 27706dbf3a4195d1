/** Decides whether an escalation is probably meant, such as accepting an invitation. Those get no warning. */
import { beforeChange, creating, waysToMake, type Change } from './changes.ts';
import { allows, grants, needsRole, ofEdge, ofEntity, type Demand } from './demands.ts';
import type { Right } from './rights.ts';
import type { Reason, Search, Way } from './search.ts';
import { isClient, type SymbolicEntity, type Time, type Value } from './symbolic-graph.ts';

/** A change that would give the client a right. */
export interface Attempt {
  readonly change: Change;
  /** The entity that has the property or association. */
  readonly holder: SymbolicEntity;
  /** The entity in which the client gets a role. For the role of a membership, it is the group. */
  readonly scope: SymbolicEntity;
  /** The change ends an obstacle, such as a ban. */
  readonly isLifting: boolean;
}

interface Escalation {
  readonly right: Right;
  /** See `entryTypes`. */
  readonly entries: ReadonlySet<string>;
}

export function isOrdinary(way: Way, attempt: Attempt, escalation: Escalation): boolean {
  const { change, scope, isLifting } = attempt;
  const { right, at } = escalation.right;
  const standing = standingIn(way, scope);
  const byRole = way.grants.filter(({ demand, clause }) => demand.right !== 'read' && needsRole(clause));
  if (standing.length + byRole.length === 0) return !isLifting && isJoining(way, attempt, escalation);
  const takesOver = at === scope && (right === 'update' || right === 'delete') && !isLifting;
  // The right to update an entity is not about this field, unless its conditions name it.
  const isStated =
    freeValueIn(way, attempt) === undefined &&
    (change.act === 'set' || [...standing, ...byRole].some(({ demand }) => demand.right !== 'update'));
  if (isStated)
    return !takesOver || standing.every((reason) => !isOneOfMany(reason, scope) || isInvited(way, reason, scope));
  // Those who may update a group decide on the roles in it, but they do not move it or choose its owner.
  const isMoved = [way.only.before, way.only.after].every((edge) => edge && 'to' in edge && edge.from === scope);
  return !takesOver && !isMoved && (byRole.length > 0 || grants(way, ofEntity(way, 'update', scope)));
}

/** What the rules of a change ask the client to be in the scope. */
export function standingIn({ reasons }: Way, scope: SymbolicEntity): readonly Reason[] {
  return reasons.filter(({ demand, trail, value }) => demand.right !== 'read' && !value && trail.includes(scope));
}

/** Whether the rules of a change ask for a property of the scope, such as `isOpen`, or of what it belongs to. */
export function isOpenToAll({ reasons }: Way, scope: SymbolicEntity): boolean {
  return reasons.some(
    ({ demand, trail, value }) =>
      demand.right !== 'read' &&
      value &&
      trail.includes(scope) &&
      trail.slice(trail.indexOf(scope) + 1).every(({ via }) => via?.association.single),
  );
}

/** A value that the client chooses, and that no rule of the change is about. */
export function freeValueIn(way: Way, { change, scope }: Attempt): Value | undefined {
  const guards = [...standingIn(way, scope), ...way.grants.filter(({ clause }) => needsRole(clause))];
  if (guards.some(({ demand }) => demand.right === 'write')) return undefined;
  const asked = way.reasons.flatMap(
    ({ demand, value }) => (demand.right !== 'read' && value?.time !== 'before' && value) || [],
  );
  return change.chosen.find(
    ({ entity, property }) => !asked.some((value) => value.entity === entity && value.property === property),
  );
}

/** Whether the client has set up the obstacle, such as a block or a mute. A ban in a group is never their own. */
export function isOwnObstacle({ change: { start, demands }, scope, isLifting }: Attempt): boolean {
  const gone = start.only.before;
  if (!isLifting || gone === undefined) return false;
  const isAmongPeople = scope.type === start.client.type;
  const may = (demand: Demand): boolean => allows({ ...start, only: {} }, demand);
  if (!('to' in gone)) return isAmongPeople && may(ofEntity(start, 'create', gone));
  if (isAmongPeople && demands.some(({ at, target }) => target && isClient(start, at))) return true;
  return (isAmongPeople || start.only.after === undefined) && ofEdge(start, 'add', gone).every(may);
}

/** People join what is open to them, and take part. That gives them no power over what others have made. */
function isJoining(way: Way, attempt: Attempt, { right: { right, at, target }, entries }: Escalation): boolean {
  const { change, scope } = attempt;
  if (freeValueIn(way, attempt)) return false;
  const isOwn = at !== scope && way.edges.some(({ from, to }) => from === at && isClient(way, to));
  if ((right === 'update' || right === 'delete') && !isOwn) return false;
  if (change.act === 'set') return isAccepting(way);
  if (isOpenToAll(way, scope)) return true;
  if (change.act !== 'add' || !way.grants.some(({ demand }) => demand.right === 'add')) return false;
  // The list says that people add themselves. Either only some can see it, or it only lets them contribute.
  if (way.reasons.some(({ trail }) => trail.includes(scope))) return true;
  return !entries.has(at.type) && (isOwn || right === 'create' || (right === 'add' && target === scope));
}

/** Whether a rule names the values before and after a change: with `where` and `after`, or as the only two, as in `[INVITED, MEMBER]`. */
function isAccepting({ grants, reasons }: Way): boolean {
  const named = (time: Time) =>
    reasons.flatMap(({ demand, value }) => (demand.right === 'update' && value?.time === time ? value : []));
  if (grants.some(({ demand, clause }) => demand.isAfterUpdate && clause.after))
    return named('after').every(({ property }) => named('before').some((each) => each.property === property));
  return named('after').some(({ isMet, condition }) => isMet && condition.values.length === 2);
}

/**
 * Accepting an invitation is ordinary only if somebody else has sent it. This finds a way in which a stranger creates the entry
 * that they then accept, although they could not create the accepted one.
 */
export function ownInvitation(search: Search, way: Way, { change, holder, scope }: Attempt): Way | undefined {
  const isInvolved = (each: Way): boolean =>
    standingIn(each, scope).length > 0 || each.grants.some(({ clause }) => needsRole(clause));
  if (change.act !== 'set' || holder === scope || isInvolved(way)) return undefined;
  const accepted = way.values.filter(({ time }) => time === 'after');
  const isChanged = ({ entity, property }: Value): boolean =>
    entity === holder && accepted.some((each) => each.property === property);
  return Iterator.from(waysToMake(search, creating(beforeChange(way), holder), isInvolved)).find((asking) => {
    const values = [...asking.values.filter((value) => !isChanged(value)), ...accepted];
    const { start, demands } = creating({ ...asking, values }, holder);
    return !demands.every((demand) => allows(start, demand));
  });
}

/** Whether the client is in a list of the scope, and not its one owner, or somebody above it. */
function isOneOfMany({ trail }: Reason, scope: SymbolicEntity): boolean {
  return trail[trail.indexOf(scope) + 1]?.via?.association.single === false;
}

/** Whether the same grant also asks that the role goes to the client, as in «the person, if invited». */
function isInvited({ reasons }: Way, { demand }: Reason, scope: SymbolicEntity): boolean {
  return reasons.some((other) => other.demand === demand && !other.value && !other.trail.includes(scope));
}
