/** Which changes a person may make, as `docs/reference/rules.md` and `docs/reference/accounts.md` describe it. */
import { fieldOf, permits, propertyOf, ruleOf, type Field, type Statement } from './app.ts';
import { isFounded, type Claims } from './founding.ts';
import type { Actor, Entity, Graph } from './graph.ts';
import { isFromTarget } from './inheritance.ts';
import type { Change, Link } from './changes.ts';

interface Graphs {
  readonly before: Graph;
  readonly after: Graph;
  readonly actor: Actor;
}

interface Commit extends Graphs {
  readonly claims: Claims;
}

/** Stands beside `FORBIDDEN` among the faults if the rules allow a commit only because of that commit. */
export const unfounded = 'an unfounded right';

export function faultsOfRights(given: Graphs, changes: readonly Change[]): readonly string[] {
  const commit = { ...given, after: given.after.judgedAfter(given.before), claims: { rights: [], links: [] } };
  const faults = [...faultsOfChanges(commit, changes)];
  return faults.length > 0 || isFounded(commit) ? faults : ['FORBIDDEN', unfounded];
}

/** The single rights of a commit, each by itself. `after` is the graph that an update would leave. */
export function rightsOf(before: Graph, actor: Actor, after = before) {
  const commit = { before, after, actor, claims: { rights: [], links: [] } };
  return {
    update: (entity: Entity): boolean => !isHidden(commit, entity.tag) && mayUpdate(commit, entity.tag),
    delete: (entity: Entity): boolean =>
      before.may(actor, 'delete', entity) && (!isHidden(commit, entity.tag) || isOwn(commit, entity)),
    link: (how: 'add' | 'remove', from: Entity, field: string, to: Entity): boolean =>
      mayChangeEnds(commit, how, fieldOf(before.app, field), [from.tag, to.tag]),
  };
}

/** Whether a right to an entity holds after the commit. It is noted, since it must be founded too. */
function claim({ after, claims }: Commit, tag: string, holds: (graph: Graph, entity: Entity) => boolean): boolean {
  const holdsIn = (graph: Graph): boolean => {
    const entity = graph.entities.get(tag);
    return entity === undefined || holds(graph, entity);
  };
  if (after.entities.has(tag)) claims.rights.push({ change: tag, holdsIn });
  return holdsIn(after);
}

function* faultsOfChanges(commit: Commit, changes: readonly Change[]): Iterable<string> {
  const { actor, after, before } = commit;
  for (const { act, type, tag, values, links } of changes) {
    const [old, now] = [before.entities.get(tag), after.entities.get(tag)];
    if (isHidden(commit, tag) && !(act === 'delete' && old && isOwn(commit, old))) yield 'NOT_FOUND';
    if (links.some((link) => isHidden(commit, link.to) && !takesBack(commit, tag, link))) yield 'NOT_FOUND';
    if (act === 'delete' && old && !before.may(actor, 'delete', old)) yield 'FORBIDDEN';
    if (act === 'create' && !claim(commit, tag, (graph, entity) => graph.may(actor, 'create', entity)))
      yield 'FORBIDDEN';
    if (act === 'create' && now && type === before.app.person && now !== after.personOf(actor)) yield 'FORBIDDEN';
    if (old && now && old.values['handle'] !== now.values['handle']) yield 'FORBIDDEN';
    for (const name of Object.keys(values))
      if (!mayUpdate(commit, tag) || (old && !before.allows(actor, propertyOf(before.app, type, name).read, old)))
        yield 'FORBIDDEN';
    if (!Object.keys(values).every((name) => mayWrite(commit, tag, name))) yield 'FORBIDDEN';
    if (!links.every((link) => mayLink(commit, tag, link))) yield 'FORBIDDEN';
  }
}

function isHidden({ actor, before }: Commit, tag: string | null): boolean {
  const entity = before.entities.get(tag ?? '');
  return entity !== undefined && !before.may(actor, 'read', entity);
}

/** People can delete a hidden entity by a grant that names them alone. */
function isOwn({ actor, before }: Commit, entity: Entity): boolean {
  const namesOne = (fields: readonly string[] | null): boolean =>
    fields !== null && fields.length <= 1 && fields.every((name) => fieldOf(before.app, name).isSingle);
  return before.may(actor, 'delete', entity, namesOne);
}

/** People can remove an association to a hidden entity from themselves, or from what they may change. */
function takesBack(commit: Commit, from: string, link: Link): boolean {
  const { actor, before } = commit;
  const own = before.entities.get(from);
  if (link.how !== 'remove' || !own?.ends[link.field]?.includes(link.to ?? '')) return false;
  return (own === before.personOf(actor) || before.may(actor, 'update', own)) && mayLink(commit, from, link);
}

/** The right is needed before and after the change, unless its grant has `after`. New entities need the right to create instead. */
function mayUpdate(commit: Commit, tag: string): boolean {
  const { actor, before } = commit;
  const old = before.entities.get(tag);
  if (old === undefined || actor === 'operator') return true;
  const rule = ruleOf(before.app, old.type, 'update');
  const held = rule.filter((each) => !each.isDenial && before.holds(actor, each, old));
  const counts = (graph: Graph, entity: Entity, each: Statement): boolean => {
    if (each.after !== undefined) return held.includes(each) && graph.meets(actor, entity, each.after);
    return (each.isDenial || held.some(({ after }) => after === undefined)) && graph.holds(actor, each, entity);
  };
  const mayAfterwards = (graph: Graph, entity: Entity): boolean =>
    graph.canChange(actor) && permits(rule, (each) => counts(graph, entity, each), true);
  return before.may(actor, 'update', old) && claim(commit, tag, mayAfterwards);
}

/** The rule of a property is only asked if the property gets another value than it had, or than its default. */
function mayWrite(commit: Commit, tag: string, name: string): boolean {
  const { actor, after, before } = commit;
  const [old, now] = [before.entities.get(tag), after.entities.get(tag)];
  if (now === undefined) return true;
  const { write, default: fallback = null } = propertyOf(after.app, now.type, name);
  if (after.value(now, name) === (old ? before.value(old, name) : fallback)) return true;
  return old
    ? before.allows(actor, write, old)
    : claim(commit, tag, (graph, entity) => graph.allows(actor, write, entity));
}

function mayLink(commit: Commit, from: string, { how, field: name, to }: Link): boolean {
  const { app, entities } = commit.before;
  const field = fieldOf(app, name);
  const replaced = how === 'set' ? (entities.get(from)?.ends[name] ?? []).filter((other) => other !== to) : [];
  if (!replaced.every((other) => mayChangeEnds(commit, 'remove', field, [from, other]))) return false;
  if (to !== null) return mayChangeEnds(commit, how === 'remove' ? how : 'add', field, [from, to]);
  return replaced.length > 0 || hasGrants(field) || hasGrants(fieldOf(app, field.inverse)) || mayUpdate(commit, from);
}

function mayChangeEnds(commit: Commit, act: 'add' | 'remove', field: Field, ends: readonly [string, string]): boolean {
  const { actor, after, before } = commit;
  const [from, to] = ends;
  const inverse = fieldOf(before.app, field.inverse);
  if (!hasRules(field) && hasRules(inverse)) return mayChangeEnds(commit, act, inverse, [to, from]);
  const isNew = (tag: string): boolean => !before.entities.has(tag);
  const appliesAt = (later: Graph, statement: Statement, self: string, target: string): boolean => {
    const { paths, where, inherits, and = [] } = statement;
    const startOf = (path: string): string | null =>
      path === 'everybody' || path === 'signedIn' ? null : isFromTarget(path) ? target : self;
    return paths.some((first) => {
      const parts = [
        { path: first, inherits },
        ...and.flatMap((part) => part.paths.map((path) => ({ ...part, path }))),
      ];
      const starts = [...parts.flatMap(({ path }) => startOf(path) ?? []), ...(where ? [self] : [])];
      // A statement is asked before the commit, unless it is about a new entity.
      const graph = starts.some(isNew) ? later : before;
      const holdsAt = (tag: string | null, holds: (entity: Entity) => boolean): boolean => {
        const entity = graph.arriveAt(tag ?? '');
        return tag === null || (entity !== undefined && holds(entity));
      };
      // As with `caller`, only a denial counts for a person who is just created.
      const isSignedIn = (statement.isDenial ? after : before).personOf(actor) !== undefined;
      return (
        (isSignedIn || parts.every(({ path }) => path !== 'signedIn')) &&
        parts.every((part) =>
          holdsAt(startOf(part.path), (at) => graph.leads(part.inherits ?? part.path, at, actor)),
        ) &&
        holdsAt(where ? self : null, (own) => graph.meets(actor, own, where))
      );
    });
  };
  // The client chooses from which end it names a symmetric association, so a denial counts at both.
  const applies = (graph: Graph, each: Statement): boolean =>
    after.concerns(actor, each) &&
    (appliesAt(graph, each, from, to) ||
      (inverse === field && each.isDenial === true && appliesAt(graph, each, to, from)));
  const holdsIn = (graph: Graph): boolean => permits(field[act], (each) => applies(graph, each), true);
  const owners = field[act]?.some(({ isDenial }) => !isDenial) ? [] : ownersOf(field, inverse, ends);
  const change = `${act} ${from} ${field.name} ${to}`;
  if (ends.some(isNew)) commit.claims.rights.push({ change, holdsIn });
  commit.claims.links.push({ from, field: field.name, to, needs: [change, ...ends.filter(isNew), ...owners] });
  return (
    (before.canChange(actor) || after.canChange(actor)) &&
    holdsIn(after) &&
    owners.every((tag) => !isHidden(commit, tag) && mayUpdate(commit, tag))
  );
}

/** An association belongs to its single end, or else to both. Without an inverse, it belongs to its start. */
export function ownersOf(field: Field, inverse: Field, [from, to]: readonly [string, string]): readonly string[] {
  if (field.isOneWay) return [from];
  return Boolean(field.isSingle) === Boolean(inverse.isSingle) ? [from, to] : [field.isSingle ? from : to];
}

function hasRules({ add, remove }: Field): boolean {
  return add !== undefined || remove !== undefined;
}

/** Denials alone leave the default in force. */
function hasGrants({ add = [], remove = [] }: Field): boolean {
  return [...add, ...remove].some(({ isDenial }) => !isDenial);
}

/** Whether a status that is new, edited or moved answers somebody who has blocked its author. */
export function repliesToBlocker({ after, before }: Graphs): boolean {
  return after.all('Status').some((status) => {
    const essence = (graph: Graph): string => {
      const { values, ends } = graph.entities.get(status.tag) ?? {};
      return JSON.stringify([values, ends?.['author'] ?? [], ends?.['inReplyTo'] ?? []]);
    };
    const answered = after.ends(status, 'inReplyTo').flatMap((question) => after.ends(question, 'author'));
    const blockers = new Set(after.ends(status, 'author').flatMap((author) => after.ends(author, 'blockedBy')));
    return essence(before) !== essence(after) && answered.some((person) => blockers.has(person));
  });
}
