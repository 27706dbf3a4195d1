/** What a mutation does to the graph, as `docs/reference/types.md` and `docs/reference/functions.md` describe it. */
import { fieldOf, fieldsOf, keptSize, lengthMax, refusedSize, typeOf } from './app.ts';
import { makesLongChain } from './chains.ts';
import type { Change, Link } from './changes.ts';
import { isDuplicate } from './combinations.ts';
import { remove } from './deletions.ts';
import { Graph, type Actor, type Entity } from './graph.ts';
import { faultsOfRights, repliesToBlocker, unfounded } from './rights.ts';
import { changesOfTriggers, isRestless } from './triggers.ts';
import { withoutRepeats } from './upserts.ts';

export interface Outcome {
  /** The graph after the mutation, if there are no faults. */
  readonly after: Graph;
  /** The codes of all that is wrong with the mutation. The product may refuse it with any of them. */
  readonly faults: readonly string[];
  /** Those of the faults whose errors name a property. */
  readonly named?: readonly NamedFault[];
}

interface NamedFault {
  readonly code: string;
  readonly field: string;
}

type Fault = string | NamedFault;

export function write(before: Graph, actor: Actor, changes: readonly Change[]): Outcome {
  return withTriggers(before, writeAlone(before, actor, withoutRepeats(before, actor, changes)));
}

/** Triggers write as an operator, after the rules have judged the mutation. */
function withTriggers(before: Graph, outcome: Outcome): Outcome {
  const { after, faults, named = [] } = outcome;
  if (after.all().some((entity) => isRestless(after, entity)))
    return { ...outcome, faults: [...faults, 'LIMIT_EXCEEDED'] };
  const changes = changesOfTriggers(before, after);
  if (changes.length === 0) return outcome;
  const next = write(after, 'operator', changes);
  next.after.deletedEdges = Math.max(next.after.deletedEdges, after.deletedEdges);
  return { after: next.after, faults: [...faults, ...next.faults], named: [...named, ...(next.named ?? [])] };
}

function writeAlone(before: Graph, actor: Actor, changes: readonly Change[]): Outcome {
  const after = new Graph(before.app, before.entities);
  const faults = changes.flatMap((change) => [...apply(after, change)]);
  for (const entity of after.all()) faults.push(...faultsOfEntity(after, entity, !before.entities.has(entity.tag)));
  if (before.all().some((entity) => isKeptFrom(entity, { before, after }))) faults.push('REFUSED');
  if (makesLongChain(before, after)) faults.push('CONFLICT');
  if (actor !== 'operator') faults.push(...faultsOfRights({ before, after, actor }, changes));
  if (actor !== 'operator' && repliesToBlocker({ before, after, actor })) faults.push('FORBIDDEN');
  if (deletesOwnAccount(before, after, actor)) faults.push('FORBIDDEN');
  return {
    after,
    faults: faults.map((fault) => (typeof fault === 'string' ? fault : fault.code)),
    named: faults.filter((fault) => typeof fault !== 'string'),
  };
}

/** A session is not enough for that. */
function deletesOwnAccount(before: Graph, after: Graph, actor: Actor): boolean {
  const person = actor !== 'operator' && actor.hasSession ? before.personOf(actor) : undefined;
  return Boolean(person && !after.entities.has(person.tag));
}

/** Whether all that is wrong with a mutation is that it gives the right to make it. */
export function isUnfounded({ faults }: Outcome): boolean {
  return faults.join() === `FORBIDDEN,${unfounded}`;
}

/** A change that a function makes. */
export interface Call extends Change {
  /** It uses `graph.operator`. */
  readonly asOperator?: boolean;
  /** A change that the function tries first, and whose refusal it catches. */
  readonly caught?: Change;
}

/** Each call is judged on the graph that the earlier ones have left. Not even `graph.operator` takes the caller around a block. */
export function writeInFunction(before: Graph, actor: Actor, given: readonly Call[]): Outcome {
  const calls: Call[] = [];
  for (const call of given) {
    const graph = writeAlone(before, 'operator', calls).after;
    calls.push(...withoutRepeats(graph, call.asOperator ? 'operator' : callerIn(graph, before, actor), [call]));
  }
  const outcome = writeAlone(before, 'operator', calls);
  const ofRights = calls.flatMap((call, nth) => {
    const graph = writeAlone(before, 'operator', calls.slice(0, nth)).after;
    const caller = call.asOperator ? 'operator' : callerIn(graph, before, actor);
    const { after } = writeAlone(graph, 'operator', [call]);
    const leaves =
      caller !== 'operator' && actor !== 'operator' && deletesOwnAccount(graph, after, { ...actor, ...caller });
    return [...faultsOfCaller(graph, caller, call), ...(leaves ? ['FORBIDDEN'] : [])];
  });
  const isBlocked = actor !== 'operator' && repliesToBlocker({ before, after: outcome.after, actor });
  const faults = [...outcome.faults, ...ofRights, ...(isBlocked ? ['FORBIDDEN'] : [])];
  return withTriggers(before, { ...outcome, faults });
}

/** Whose rights a function has, after it has changed `before` into `graph`. A renamed caller stays the same person. */
export function callerIn(graph: Graph, before: Graph, actor: Actor): Actor {
  if (!graph.app.hasRules) return 'operator';
  const person = graph.entities.get(before.personOf(actor)?.tag ?? '');
  return person ? { handle: String(person.values['handle']) } : actor;
}

export function faultsOfCaller(before: Graph, actor: Actor, change: Change): string[] {
  if (actor === 'operator') return [];
  // Visitors have only the role `read`.
  if (before.app.hasAccounts && actor.handle === null) return ['FORBIDDEN'];
  const changes = withoutRepeats(before, actor, [change]);
  return [...faultsOfRights({ before, after: writeAlone(before, 'operator', changes).after, actor }, changes)];
}

function* apply(graph: Graph, { act, type, tag, values, links }: Change): Iterable<Fault> {
  const entity: Entity | undefined =
    act === 'create' ? { tag, type, values: {}, ends: {}, ranks: {} } : graph.entities.get(tag);
  if (act !== 'delete') yield* faultsOfValues(graph, { act, type, tag, values, links });
  if (entity === undefined) return yield 'NOT_FOUND';
  if (act === 'delete') return yield* remove(graph, entity);
  graph.entities.set(tag, entity);
  for (const { name, default: fallback = null } of typeOf(graph.app, type).properties)
    if (act === 'create' || name in values) entity.values[name] = values[name] ?? fallback;
  for (const link of links) yield* applyLink(graph, entity, link);
}

function* faultsOfValues(graph: Graph, { act, type, tag, values }: Change): Iterable<Fault> {
  const { key, properties } = typeOf(graph.app, type);
  for (const { name, computed, default: fallback = null, isRequired, isUnique, max = Infinity } of properties) {
    if (computed !== undefined || (act === 'update' && !(name in values))) continue;
    const value = values[name] ?? fallback;
    if (isRequired && (value === null || values[name] === null)) yield 'BAD_INPUT';
    if (typeof value === 'number' && value > max) yield { code: 'BAD_INPUT', field: name };
    if ((isUnique || name === key) && (graph.find(type, name, value)?.tag ?? tag) !== tag)
      yield { code: 'CONFLICT', field: name };
  }
}

function* applyLink(graph: Graph, from: Entity, { how, field, rank, to: tag }: Link): Iterable<string> {
  const { inverse, isSingle } = fieldOf(graph.app, field);
  const present = graph.storedEnds(from, field);
  if (how === 'set') for (const other of present) if (other.tag !== tag) graph.unlink(from, field, other);
  if (tag === null) return;
  const to = graph.entities.get(tag);
  if (to === undefined) return yield 'NOT_FOUND';
  if (how === 'remove') return graph.unlink(from, field, to);
  graph.link(from, field, to, rank ?? null);
  if (present.includes(to)) return;
  if (isSingle && graph.storedEnds(from, field).length > 1) yield 'CONFLICT';
  if (fieldOf(graph.app, inverse).isSingle && graph.storedEnds(to, inverse).length > 1) yield 'CONFLICT';
}

/** What must hold at the end of a commit, and need not in between. */
function* faultsOfEntity(graph: Graph, entity: Entity, isNew: boolean): Iterable<Fault> {
  for (const { name, isRequired } of fieldsOf(graph.app, entity.type))
    if (isRequired && graph.ends(entity, name).length === 0) yield isNew ? 'BAD_INPUT' : 'CONFLICT';
  if (isDuplicate(graph, entity)) yield 'CONFLICT';
  const { guard } = typeOf(graph.app, entity.type);
  if (guard === undefined) return;
  if (graph.value(entity, 'size') === refusedSize) yield { code: 'REFUSED', field: 'size' };
  if (guard.counted !== undefined && graph.ends(entity, guard.counted).length > lengthMax)
    yield { code: 'REFUSED', field: 'tally' };
}

/** Whether the guard of an entity with `keptSize` refuses the change. */
function isKeptFrom(entity: Entity, { before, after }: { readonly before: Graph; readonly after: Graph }): boolean {
  const { guard } = typeOf(before.app, entity.type);
  if (guard === undefined || entity.values['size'] !== keptSize) return false;
  const now = after.entities.get(entity.tag);
  if (now === undefined) return true;
  return (
    guard.counted !== undefined &&
    after.storedEnds(now, guard.counted).length < before.storedEnds(entity, guard.counted).length
  );
}

/** `befriend`, which with accounts is a request until the other one asks too. */
export function befriend(graph: Graph, actor: Actor, user: Entity, friend: Entity): Outcome {
  const link = (how: Link['how'], field: string): Link => ({ how, field, to: friend.tag });
  const update = (by: Actor, ...links: Link[]): Outcome =>
    write(graph, by, [{ act: 'update', type: 'User', tag: user.tag, values: {}, links }]);
  const leadsToFriend = (field: string): boolean => graph.ends(user, field).includes(friend);
  if (!graph.app.hasAccounts) return update(actor, link('add', 'friends'));
  if (actor !== 'operator' && graph.personOf(actor) !== user) return { after: graph, faults: ['FORBIDDEN'] };
  if (leadsToFriend('friends')) return { after: graph, faults: [] };
  if (actor !== 'operator' && leadsToFriend('blockedBy')) return { after: graph, faults: ['FORBIDDEN'] };
  if (actor !== 'operator' && !leadsToFriend('friendRequests')) return update('operator', link('add', 'askedFriends'));
  return update('operator', link('add', 'friends'), link('remove', 'friendRequests'), link('remove', 'askedFriends'));
}
