/** Finds the changes by which people give themselves a right. */
import { declaredInverse, type PropertyDeclaration } from '#server/graph/declarations.ts';
import { valueForm } from '#server/graph/query/property-indexes.ts';
import { clausesOf, type Clause } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { creating, deleting, linking, nameOfProperty, setting, waysToMake, type Change } from './changes.ts';
import { allows, grants, needsRole, ofEntity, type Demand } from './demands.ts';
import { whoAfterwards, whoIn, type Finding } from './finding.ts';
import { freeValueIn, isOrdinary, isOwnObstacle, standingIn, type Attempt } from './ordinary.ts';
import { entryTypes, holderOf, pathOf, type Right } from './rights.ts';
import type { Search, Way } from './search.ts';
import { holds, isClient, type Edge, type Thing, type Value } from './sketch.ts';

export function* gainedRights(search: Search, rights: readonly Right[]): Generator<Finding> {
  const entries = entryTypes(rights);
  for (const right of rights)
    for (const goal of right.ways) {
      const clause = goal.grants[0]?.clause ?? right.rule.denials[0];
      if (clause === undefined || clausesOf(right.rule).every(({ isBuiltIn }) => isBuiltIn)) continue;
      if (search.isCut) return;
      for (const attempt of attemptsAt(search, right, goal)) {
        if (!isAboutRight(attempt, right, clause) || isOwnObstacle(attempt)) continue;
        const { change, scope } = attempt;
        const isIdle = (way: Way): boolean =>
          allows(way, { ...right, time: 'before' }) ||
          isClient(way, scope) ||
          grants(way, ofEntity(way, 'delete', scope));
        for (const way of waysToMake(search, change, isIdle)) {
          const isMovedIn = change.act === 'change' && standingIn(way, scope).length === 0;
          const who = isMovedIn ? whoAfterwards(way) : whoIn(way);
          if (who === undefined || !allows(way, right) || isOrdinary(way, attempt, { right, entries })) continue;
          const { place } = change;
          yield { place, who, gain: right.name, location: clause.location, ...wordsFor(way, attempt, who) };
        }
      }
    }
}

/** The same for what a `caller` asks for. Only the rule of a field leaves a role to others, or states that it is free. */
export function* gainedRoles(search: Search, rights: readonly Right[]): Generator<Finding> {
  const { client, declarations } = search.empty;
  const actions = [...(declarations.rules?.actions ?? [])].map(([name, rule]) => ({ name: `use ${name}`, rule }));
  const demand = ofEntity(search.empty, 'read', client, 'after');
  const told = new Set<string>();
  for (const { name, rule } of [...rights, ...actions])
    for (const { caller, location, origins = [] } of clausesOf(rule)) {
      if (caller === undefined || (origins.length > 0 && told.has(caller.key))) continue;
      told.add(caller.key);
      const where = caller.isOfDenial ? [{ kind: 'not', where: caller.where } as const] : caller.where;
      for (const goal of search.meeting(search.empty, demand, [{ thing: client, where, time: 'after' }]))
        for (const change of changesOfRole(search, demand, goal))
          for (const way of search.passing(change.start, change.demands, isLeftToOthers)) {
            if (!holds(way, client, where, 'after')) continue;
            const { act, place, chosen } = change;
            const own = chosen.find(({ thing }) => thing === client);
            const deed = `people can ${act} ${own ? `their own ${propertyName(own.property)}` : place}`;
            yield { place, who: whoIn(way) ?? 'everybody', gain: name, deed, mend: protection(change), location };
          }
    }
}

/** No rule need name a banned membership: by `@unique`, it stands in the way of a new one. */
export function* shedBans(search: Search, rights: readonly Right[]): Generator<Finding> {
  for (const { at, ways, name } of rights.filter(({ right }) => right === 'create')) {
    const declaration = search.empty.declarations.entities.get(at.type);
    if (declaration?.combinations === undefined) continue;
    for (const goal of ways.filter(({ aliases }) => aliases.some(({ via }) => via?.from === at)))
      for (const ban of declaration.properties.values().flatMap((property) => bansIn(at, property))) {
        const { start, demands, place } = deleting({ ...goal, values: [ban] }, at);
        if (!demands.every((demand) => allows(start, demand))) continue;
        const [way = start] = search.passing(start, demands);
        const who = whoIn(way) ?? 'everybody';
        const deed = `"${who}" may delete the ${place} that bans them`;
        yield {
          place,
          who,
          gain: name,
          deed,
          mend: 'limit that grant with a where',
          location: goal.grants[0]?.clause.location,
        };
      }
  }
}

/** The values of a property that are bans by their names. */
function bansIn(thing: Thing, property: PropertyDeclaration): readonly Value[] {
  const isBan = (name: string): boolean => /^(is)?(banned|blocked|suspended)$/i.test(name);
  const bans =
    property.kind === 'Boolean' && isBan(propertyName(property)) ? [true] : (property.values ?? []).filter(isBan);
  const form = valueForm(property);
  return bans.map((ban) => {
    const condition = { kind: 'value', property: form.key, operator: '=', values: [form.valueOf(ban)] } as const;
    return { thing, property, condition, isMet: true };
  });
}

/** What a role needs can also be stated when an entity is created, as at signing up. */
function* changesOfRole(search: Search, demand: Demand, goal: Way): Generator<Change> {
  for (const { change, holder, isLifting } of attemptsAt(search, demand, goal)) {
    yield change;
    if (isLifting || change.act === 'create') continue;
    const { start, demands, chosen } = creating(goal, holder);
    if (change.act !== 'set' || chosen.length > 0) yield { ...change, start, demands };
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
  const scopeOf = (thing: Thing): Thing => (isClient(way, thing) ? thing.via?.from : holderOf(way, thing)) ?? thing;
  for (const edge of edges) {
    const { from, to, association } = edge;
    const known = { holder: from, scope: association.single ? scopeOf(from) : from, isLifting };
    for (const change of linking(way, isLifting ? 'remove' : 'add', edge)) yield { ...known, change };
    if (isLifting && to.type !== way.client.type) yield { ...known, change: deleting(way, to) };
    if (!isLifting && belongsToEnd(way, edge)) yield { ...known, change: creating(way, to) };
  }
  for (const value of values)
    for (const change of setting(way, value, isLifting ? 'before' : 'after'))
      yield { change, holder: value.thing, scope: scopeOf(value.thing), isLifting };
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
  const [, inherited, path = ''] = /^may(\w+)\((.*)\)$/s.exec(pathOf(clause)) ?? [];
  if (inherited === undefined || (inherited === 'Read' && right !== 'read')) return true;
  const steps = path.split('.').filter((step) => step !== 'self' && step !== 'target');
  return trail.length <= steps.length + (path.endsWith(')') ? 1 : 0);
}

function wordsFor(way: Way, attempt: Attempt, who: string): Pick<Finding, 'deed' | 'mend'> {
  const { change, scope } = attempt;
  const { act, place } = change;
  const isStranger = standingIn(way, scope).length === 0 && !way.grants.some(({ clause }) => needsRole(clause));
  const deed = `${isStranger && act !== 'set' && !attempt.isLifting ? `anybody, as "${who}",` : `"${who}"`} may ${act} ${place}`;
  if (act !== 'create') return { deed, mend: protection(change) };
  const free = freeValueIn(way, attempt);
  const isAsked = way.reasons.some(({ demand, trail }) => demand.right !== 'read' && trail.includes(scope));
  if (!isAsked)
    return { deed, mend: `let the rule for create ask about its ${entityTypeName(way.declarations, scope.type)}` };
  return { deed, mend: `limit ${free ? nameOfProperty(way, free) : 'that grant'} with a where` };
}

function protection({ act, demands }: Change): string {
  if (act === 'create' || act === 'delete') return `grant ${act} to fewer people`;
  const right = act === 'set' ? 'write' : act === 'change' ? 'remove' : act;
  const isStated = demands.some((demand) => demand.right === right && demand.rule.grants !== null);
  return isStated ? `narrow its @access(${right}:)` : `protect it with @access(${right}: [])`;
}
