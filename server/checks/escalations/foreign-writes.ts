/** Finds the changes by which people act for others, or where they do not belong. */
import { associationsFrom, isOneOf, type AssociationDeclaration } from '#server/graph/declarations.ts';
import { associationName, entityTypeName } from '#server/graph/schema-names.ts';
import { creating, elsewhere, linking, nameOfEdge, waysToMake, type Change } from './changes.ts';
import { allows, applies, grants, needsRole, ofEntity } from './demands.ts';
import { whoAfterwards, whoIn, type Finding } from './finding.ts';
import { fixOfForgery, fixOfIntrusion, fixOfShare } from './fixes.ts';
import { isOpenToAll, standingIn } from './ordinary.ts';
import { entryTypes, holderOf, type Right } from './rights.ts';
import type { Search, Way } from './search.ts';
import { isClient, type Edge, type SymbolicEntity } from './symbolic-graph.ts';

export const forgery = "write in another's name";

/**
 * An author is a person whom a grant to create an entity names, or a required one who may delete or update it. An entry such as a membership
 * has none, since it is made for its person by others.
 */
export function* forgedAuthors(search: Search, rights: readonly Right[]): Generator<Finding> {
  const { declarations, client } = search.empty;
  const entries = entryTypes(rights);
  for (const { at } of rights.filter(({ right, at }) => right === 'create' && !entries.has(at.type)))
    for (const association of associationsFrom(declarations, at.type)) {
      if (!association.single || !isOneOf(association.toType, client.type)) continue;
      if (search.isCut) return;
      const isNamedBy = (granted: Right['right']): boolean =>
        rights
          .find((each) => each.at === at && each.right === granted)
          ?.ways.some(({ aliases }) =>
            aliases.some(({ via }) => via?.from === at && via.association === association),
          ) === true;
      const edge = elsewhere(search.empty, { from: at, association }, client.type);
      if (isNamedBy('create')) yield* forgeries(search, edge, () => false);
      else if (!association.required) continue;
      // If the entity records who has made it, the other person is its recipient.
      else if (isNamedBy('delete'))
        yield* forgeries(search, edge, ({ aliases }) => aliases.some(({ via }) => via?.from === at));
      // People in a group assign work to each other.
      else if (isNamedBy('update')) yield* forgeries(search, edge, ({ aliases }) => aliases.length > 0);
    }
}

function* forgeries(search: Search, edge: Edge, mayBeMeant: (way: Way) => boolean): Generator<Finding> {
  const graph = { ...search.empty, edges: [edge] };
  const place = nameOfEdge(graph, edge);
  // What everybody may change is in nobody's name.
  if (grants(graph, ofEntity(graph, 'update', edge.from))) return;
  // A rule at the field says who may name others.
  const isIdle = (way: Way): boolean =>
    isClient(way, edge.to) ||
    way.grants.some(({ demand: { at, target } }) => [at, target].includes(edge.to) && target !== undefined) ||
    way.grants.some(({ demand }) => demand.right === 'remove');
  for (const change of [creating(graph, edge.from), ...linking(graph, 'add', edge)])
    for (const way of waysToMake(search, change, isIdle)) {
      const who = whoAfterwards(way);
      if (who === undefined || createsForOthers(way, edge.from) || mayBeMeant(way)) continue;
      const isNew = change.act === 'create';
      yield {
        place,
        who,
        privilege: forgery,
        action: `"${who}" may ${isNew ? `create ${change.place} with any ${associationName(edge.association)}` : `change ${place}`}`,
        recipe: 'parents',
        edits: () => fixOfForgery(way, edge),
        change,
        way,
        location: way.grants[0]?.clause.location,
      };
    }
}

/** Those who run the app, or a group, may be meant to create entities for its people. */
function createsForOthers(way: Way, entity: SymbolicEntity): boolean {
  const runs = ({ from, to }: Edge) =>
    from === entity && to.type !== way.client.type && grants(way, ofEntity(way, 'update', to));
  const isInCharge = way.grants.some(({ clause }) => needsRole(clause)) || way.edges.some(runs);
  return isInCharge && allows(way, ofEntity(way, 'create', entity, 'after'));
}

/** Tries the first association of each grant, such as `club` of `club.members`, as somebody for whom that grant is not. */
export function* misplacedEntities(search: Search, rights: readonly Right[]): Generator<Finding> {
  const entries = entryTypes(rights);
  for (const right of rights) {
    if (right.name.includes('.') || right.right === 'create') continue;
    for (const goal of right.ways)
      for (const { trail, value } of goal.reasons) {
        if (!search.charge(1)) return;
        const [from, to] = trail;
        if (value || from !== right.at || !to?.via || trail.length < 3 || holderOf(goal, to)) continue;
        const edge = { ...to.via, to };
        const graph = { ...search.empty, edges: [edge], values: goal.values.filter(({ entity }) => entity === from) };
        const changes = linking(graph, 'add', edge);
        for (const change of changes) yield* foreignShares(search, change, { right, edge });
        if (right.right !== 'read' || entries.has(from.type) || from.type === goal.client.type) continue;
        const mayUpdate = grants(goal, ofEntity(goal, 'update', to));
        // What only those in charge read is sent to them, like an application.
        if (mayUpdate && !isPlainMember(goal, trail)) continue;
        const isForMembers =
          !mayUpdate &&
          edge.association.required === true &&
          trail.some(({ via }) => via?.association.single === false);
        for (const change of [creating(graph, from), ...changes])
          yield* intrusions(search, change, { right, edge, isForMembers });
      }
  }
}

/** Whether the client is in the only list of people that a group has, without a role there and below those who may delete it. */
function isPlainMember(goal: Way, [, group, entry]: readonly SymbolicEntity[]): boolean {
  const { declarations, client } = goal;
  const leadsToPeople = (association: AssociationDeclaration): boolean =>
    !association.single && association.field !== undefined && isOneOf(association.toType, client.type);
  if (!group || entry?.via?.association.single !== false || goal.values.length > 0) return false;
  const others = associationsFrom(declarations, group.type).filter((each) => each !== entry.via?.association);
  return !others.some(leadsToPeople) && !grants(goal, ofEntity(goal, 'delete', group));
}

interface Placing {
  readonly right: Right;
  readonly edge: Edge;
}

function* foreignShares(search: Search, change: Change, { right, edge }: Placing): Generator<Finding> {
  const isIdle = (way: Way): boolean =>
    standingIn(way, edge.from).length > 0 ||
    isOpenToAll(way, edge.from) ||
    isClient(way, edge.to) ||
    way.grants.some(({ clause }) => needsRole(clause)) ||
    grants(way, ofEntity(way, 'update', edge.from));
  // A person who is added to a group is not shared with it.
  if (edge.from.type === search.empty.client.type) return;
  const { place, act } = change;
  const type = entityTypeName(search.empty.declarations, edge.from.type);
  for (const way of waysToMake(search, change, isIdle)) {
    const who = whoIn(way);
    if (who === undefined) continue;
    yield {
      place,
      who,
      privilege: `let others ${right.name}`,
      action: `"${who}" may ${act} ${place} of any ${type} that they can read`,
      recipe: 'associations',
      edits: () => fixOfShare(way, edge),
      change,
      way,
      location: way.grants[0]?.clause.location,
    };
  }
}

function* intrusions(
  search: Search,
  change: Change,
  { right, edge, isForMembers }: Placing & { readonly isForMembers: boolean },
): Generator<Finding> {
  // Authors who read their own entry may be writing to the staff, unless it must belong to a group whose people read it.
  const readsThere = (way: Way): boolean =>
    right.ways.some(({ grants: [grant], reasons }) => {
      if (!search.charge(1)) return true;
      const isOwn = reasons.some(({ trail, value }) => !value && trail.length === 2);
      return grant && !(isOwn && isForMembers) && applies(way, right, grant.clause);
    });
  const isIdle = (way: Way): boolean =>
    standingIn(way, edge.to).length > 0 ||
    isClient(way, edge.to) ||
    grants(way, ofEntity(way, 'update', edge.to)) ||
    isOpenToAll(way, edge.to) ||
    way.grants.some(({ clause }) => needsRole(clause)) ||
    readsThere(way);
  const [type, other] = [edge.from, edge.to].map((each) => entityTypeName(search.empty.declarations, each.type));
  for (const way of waysToMake(search, change, isIdle)) {
    const [who, place] = [whoAfterwards(way), nameOfEdge(way, edge)];
    if (who === undefined) continue;
    yield {
      place,
      who,
      privilege: 'write where they cannot read',
      action: `anybody, as "${who}", may ${change.act === 'create' ? `create ${type} in` : `move ${type} to`} any ${other}`,
      recipe: 'parents',
      edits: () => fixOfIntrusion(way, edge),
      change,
      way,
      location: way.grants[0]?.clause.location,
    };
  }
}
