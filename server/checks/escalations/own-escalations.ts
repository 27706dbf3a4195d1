/** Finds the changes by which people give themselves a right. */
import { declaredInverse } from '#server/graph/declarations.ts';
import { allRules, pathOf, clausesOf, type Clause } from '#server/graph/rules/access-rules.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { creating, deleting, linking, setting, waysToMake, nameOfProperty, type Change } from './changes.ts';
import { allows, grants, needsRole, ofEntity, type Demand } from './demands.ts';
import { whoAfterwards, whoIn, type Finding } from './finding.ts';
import { fixOfChange, fixOfOwnInvitation } from './fixes.ts';
import {
  freeValueIn,
  isOpenToAll,
  isOrdinary,
  isOwnObstacle,
  ownInvitation,
  standingIn,
  type Attempt,
} from './ordinary.ts';
import { entryTypes, holderOf, type Right } from './rights.ts';
import type { Search, Way } from './search.ts';
import { holds, isClient, propertyOf, reversed, type Edge, type SymbolicEntity } from './symbolic-graph.ts';

const recipeOfAct = {
  create: 'groups',
  delete: 'groups',
  set: 'states',
  add: 'associations',
  remove: 'associations',
  change: 'owners',
} as const;

export function* escalatedRights(search: Search, rights: readonly Right[]): Generator<Finding> {
  const entries = entryTypes(rights);
  for (const right of rights)
    for (const goal of right.ways) {
      const clause = goal.grants[0]?.clause ?? right.rule.denials[0];
      if (clause === undefined || clausesOf(right.rule).every(({ isBuiltIn }) => isBuiltIn)) continue;
      if (search.isCut) return;
      for (const attempt of attemptsAt(search, right, goal)) {
        if (!isAboutRight(attempt, right, clause) || isOwnObstacle(attempt) || takesAlong(attempt.change, right.at))
          continue;
        const { change, scope } = attempt;
        const isIdle = (way: Way): boolean =>
          allows(way, { ...right, time: 'before' }) ||
          isClient(way, scope) ||
          grants(way, ofEntity(way, 'delete', scope));
        for (const way of waysToMake(search, change, isIdle)) {
          const isMovedIn = change.act === 'change' && standingIn(way, scope).length === 0;
          const who = isMovedIn ? whoAfterwards(way) : whoIn(way);
          if (who === undefined || !allows(way, right)) continue;
          const found = { place: change.place, who, privilege: right.name, location: clause.location, change, way };
          if (!isOrdinary(way, attempt, { right, entries })) {
            yield {
              ...found,
              action: actionOf(way, attempt, who),
              edits: (holes) => fixOfChange({ way, ...attempt, holes }),
              recipe: recipeOfAct[change.act],
              stoppedFor: stoppedFor(way, attempt, right),
            };
            continue;
          }
          const asking = ownInvitation(search, way, attempt);
          if (asking === undefined) continue;
          const action = `anybody, as "${who}", may create ${entityTypeName(way.declarations, attempt.holder.type)} and then set ${change.place}`;
          yield {
            ...found,
            action,
            recipe: 'states',
            edits: (holes) => fixOfOwnInvitation({ way, ...attempt, holes }, asking),
          };
        }
      }
    }
}

/** Whether the change is a deletion that deletes this entity too, or that this entity prevents. */
function takesAlong({ start }: Change, entity: SymbolicEntity): boolean {
  return start.edges
    .flatMap((edge) => [edge, reversed(start.declarations, edge)])
    .some((edge) => edge?.from === entity && edge.to === start.only.before && edge.association.onDelete !== undefined);
}

function stoppedFor(way: Way, attempt: Attempt, { right, at }: Right): Finding['stoppedFor'] {
  const { change, holder, scope } = attempt;
  const hasStanding = standingIn(way, scope).length > 0;
  // Anybody may be in charge of the group from which they move an entry.
  if (change.act === 'change' && !hasStanding) return 'everybody';
  // People are meant to join an open group, so the fault is in what its members may do.
  if (change.act === 'create' && isOpenToAll(way, scope) && !freeValueIn(way, attempt)) return 'nobody';
  // Those who manage the entries of others are meant to give out roles, except for those that take the group over.
  const isEntry = change.act === 'create' || (change.act === 'set' && holder !== scope);
  const manages = isEntry && (hasStanding || way.grants.some(({ clause }) => needsRole(clause)));
  return manages && !(at === scope && (right === 'update' || right === 'delete')) ? 'nobody' : undefined;
}

/** Like `escalatedRights`, for what a `caller` asks for. Only the rule of a field leaves a role to others, or states that it is free. */
export function* escalatedRoles(search: Search, rights: readonly Right[]): Generator<Finding> {
  const { client, declarations } = search.empty;
  const actions = [...(declarations.rules?.actions ?? [])].map(([name, rule]) => ({ name: `use ${name}`, rule }));
  const demand = ofEntity(search.empty, 'read', client, 'after');
  const told = new Set<string>();
  for (const { name, rule } of [...rights, ...actions])
    for (const { caller, location, origins = [] } of clausesOf(rule)) {
      if (caller === undefined || (origins.length > 0 && told.has(caller.key))) continue;
      told.add(caller.key);
      const where = caller.isOfDenial ? [{ kind: 'not', where: caller.where } as const] : caller.where;
      for (const goal of search.meeting(search.empty, demand, [{ entity: client, where, time: 'after' }]))
        for (const { change, ...attempt } of changesOfRole(search, demand, goal))
          for (const way of search.passing(change.start, change.demands, isLeftToOthers)) {
            if (!holds(way, client, where, 'after')) continue;
            const { act, place, chosen } = change;
            const own = chosen.find(({ entity }) => entity === client);
            const action = `people can ${act} ${own ? `their own ${propertyName(own.property)}` : place}`;
            const edits: Finding['edits'] = (holes) => fixOfChange({ ...attempt, scope: client, way, change, holes });
            yield {
              place,
              who: whoIn(way) ?? 'everybody',
              privilege: name,
              action,
              edits,
              recipe: 'appRoles',
              location,
              change,
              way,
            };
          }
    }
}

/** With accounts, people choose their names. So a role that goes by a name belongs to whoever takes it first. An email address is confirmed. */
export function* chosenNames({ empty }: Search): Generator<Finding> {
  const { entities, hasAccounts, rules } = empty.declarations;
  const subject = hasAccounts === true && rules?.subject?.isEmail !== true ? rules?.subject : null;
  const property = subject && entities.get(subject.type)?.properties.get(subject.property);
  if (!rules || !subject || !property || rules.types.get(subject.type)?.create.grants?.length === 0) return;
  const asksForName = ({ caller }: Clause): boolean =>
    leafConditions(caller?.where ?? []).some(
      (each) => each.kind === 'value' && propertyOf(empty, empty.client, each) === property,
    );
  for (const { location } of allRules(rules).flatMap(({ grants }) => grants?.filter(asksForName) ?? []))
    yield {
      place: nameOfProperty(empty, { entity: empty.client, property }),
      who: 'self',
      privilege: 'take a role',
      action: `people can sign up with any free ${propertyName(property)} that a caller names`,
      hint: 'let the rule ask for a property with @access(write: [])',
      recipe: 'appRoles',
      edits: () => [],
      location,
    };
}

/** What a role needs can also be stated when an entity is created, as at signing up. */
function* changesOfRole(search: Search, demand: Demand, goal: Way): Generator<Attempt> {
  for (const attempt of attemptsAt(search, demand, goal)) {
    yield attempt;
    const { change, holder, isLifting } = attempt;
    if (isLifting || change.act === 'create') continue;
    const { start, demands, chosen } = creating(goal, holder);
    if (change.act !== 'set' || chosen.length > 0) yield { ...attempt, change: { ...change, start, demands } };
  }
}

function isLeftToOthers(way: Way): boolean {
  return way.grants.some(
    ({ demand: { right }, clause: { caller, text } }) =>
      caller?.where.length || (['write', 'add', 'remove'].includes(right) && text !== 'self' && text !== 'target'),
  );
}

/** Each change that completes a way: it brings about one of its facts, or ends one fact of an obstacle. */
function* attemptsAt(search: Search, demand: Demand, goal: Way): Generator<Attempt> {
  yield* attemptsIn(goal, goal, { isLifting: false });
  for (const obstacle of goal.obstacles)
    for (const way of search.meeting(goal, demand, [obstacle])) {
      const facts = { edges: way.edges.slice(goal.edges.length), values: way.values.slice(goal.values.length) };
      yield* attemptsIn(way, facts, { isLifting: true });
    }
}

function* attemptsIn(
  way: Way,
  { edges, values }: Pick<Way, 'edges' | 'values'>,
  { isLifting }: Pick<Attempt, 'isLifting'>,
): Generator<Attempt> {
  const scopeOf = (entity: SymbolicEntity): SymbolicEntity =>
    (isClient(way, entity) ? entity.via?.from : holderOf(way, entity)) ?? entity;
  for (const edge of edges) {
    const { from, to, association } = edge;
    const known = { holder: from, scope: association.single ? scopeOf(from) : from, isLifting };
    for (const change of linking(way, isLifting ? 'remove' : 'add', edge)) yield { ...known, change };
    if (isLifting && to.type !== way.client.type) yield { ...known, change: deleting(way, to) };
    if (!isLifting && belongsToEnd(way, edge)) yield { ...known, change: creating(way, to) };
  }
  for (const value of values)
    for (const change of setting(way, value, isLifting ? 'before' : 'after'))
      yield { change, holder: value.entity, scope: scopeOf(value.entity), isLifting };
}

function belongsToEnd({ declarations }: Way, { association }: Edge): boolean {
  return declaredInverse(declarations, association)?.single === true;
}

/**
 * Whether the fact belongs to this right. False if the fact is about the caller, about an entity that does not exist yet, or reported at the right
 * that is inherited.
 */
function isAboutRight({ holder, change }: Attempt, { right, at }: Right, clause: Clause): boolean {
  const trail = [holder];
  for (const { via } of trail) if (via) trail.push(via.from);
  if (trail.includes(change.start.client) || (right === 'create' && holder === at)) return false;
  const [, inherited, path = ''] = /^may(\w+)\(((?:(?! and ).)*)\)$/s.exec(pathOf(clause)) ?? [];
  if (inherited === undefined || (inherited === 'Read' && right !== 'read')) return true;
  const steps = path.split('.').filter((step) => step !== 'self' && step !== 'target');
  if (steps.some((step) => /^\w+\+/.test(step))) return true;
  return trail.length <= steps.length + (path.endsWith(')') ? 1 : 0);
}

function actionOf(way: Way, { change: { act, place }, scope, isLifting }: Attempt, who: string): string {
  const isStranger = standingIn(way, scope).length === 0 && !way.grants.some(({ clause }) => needsRole(clause));
  return `${isStranger && act !== 'set' && !isLifting ? `anybody, as "${who}",` : `"${who}"`} may ${act} ${place}`;
}
