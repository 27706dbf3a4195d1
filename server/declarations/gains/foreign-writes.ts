/** Finds the changes by which people act for others, or where they do not belong. */
import { associationsFrom, isOneOf } from '#server/graph/declarations.ts';
import { associationName, entityTypeName } from '#server/graph/schema-names.ts';
import { creating, elsewhere, linking, nameOfEdge, waysToMake, type Change } from './changes.ts';
import { allows, applies, grants, needsRole, ofEntity } from './demands.ts';
import { whoAfterwards, whoIn, type Finding } from './finding.ts';
import { isOpenToAll, standingIn } from './ordinary.ts';
import { entryTypes, holderOf, type Right } from './rights.ts';
import type { Search, Way } from './search.ts';
import { isClient, type Edge, type Thing } from './sketch.ts';

/** Fields that say by their name who has written an entity. */
const namesOfAuthors = /^(author|creator|sender|reporter|writer|(created|written|posted|sent)By)$/;
/** Lists that say by their name that they hold the ordinary people of a group. */
const namesOfMembers = /^(members|memberships|participants)$/;

/** An author is whom a grant to create names, or whom the name of the field calls so. */
export function* forgedAuthors(search: Search, rights: readonly Right[]): Generator<Finding> {
  const { declarations, client } = search.empty;
  const entries = entryTypes(rights);
  for (const { at, ways } of rights.filter(({ right }) => right === 'create'))
    for (const association of associationsFrom(declarations, at.type)) {
      if (!association.single || !isOneOf(association.toType, client.type)) continue;
      const isGranted = ways.some(({ aliases }) =>
        aliases.some(({ via }) => via?.from === at && via.association === association),
      );
      if ((isGranted && !entries.has(at.type)) || namesOfAuthors.test(associationName(association)))
        yield* forgeries(search, elsewhere({ from: at, association }, client.type));
    }
}

function* forgeries(search: Search, edge: Edge): Generator<Finding> {
  const sketch = { ...search.empty, edges: [edge] };
  const place = nameOfEdge(sketch, edge);
  // What everybody may change is in nobody's name.
  if (grants(sketch, ofEntity(sketch, 'update', edge.from))) return;
  // A rule at the field says who may name others.
  const isIdle = (way: Way): boolean =>
    isClient(way, edge.to) ||
    way.grants.some(({ demand: { at, target } }) => [at, target].includes(edge.to) && target !== undefined) ||
    way.grants.some(({ demand }) => demand.right === 'remove');
  for (const change of [creating(sketch, edge.from), ...linking(sketch, 'add', edge)])
    for (const way of waysToMake(search, change, isIdle)) {
      const who = whoAfterwards(way);
      if (who === undefined || createsForOthers(way, edge.from)) continue;
      const isNew = change.act === 'create';
      yield {
        place,
        who,
        gain: "write in another's name",
        deed: `"${who}" may ${isNew ? `create ${change.place} with any ${associationName(edge.association)}` : `change ${place}`}`,
        mend: `protect ${place} with @access(add: ["target"], remove: [])`,
        location: way.grants[0]?.clause.location,
      };
    }
}

/** Those who run the app, or a group, may be meant to create things for its people. */
function createsForOthers(way: Way, thing: Thing): boolean {
  const runs = ({ from, to }: Edge) =>
    from === thing && to.type !== way.client.type && grants(way, ofEntity(way, 'update', to));
  const isInCharge = way.grants.some(({ clause }) => needsRole(clause)) || way.edges.some(runs);
  return isInCharge && allows(way, ofEntity(way, 'create', thing, 'after'));
}

/** Tries the first association of each grant, such as `club` of `club.members`, as somebody for whom that grant is not. */
export function* misplacedEntities(search: Search, rights: readonly Right[]): Generator<Finding> {
  const entries = entryTypes(rights);
  for (const right of rights) {
    if (right.name.includes('.') || right.right === 'create') continue;
    for (const goal of right.ways)
      for (const { trail, value } of goal.reasons) {
        const [from, to] = trail;
        if (value || from !== right.at || !to?.via || trail.length < 3 || holderOf(goal, to)) continue;
        const edge = { ...to.via, to };
        const sketch = { ...search.empty, edges: [edge], values: goal.values.filter(({ thing }) => thing === from) };
        const changes = linking(sketch, 'add', edge);
        for (const change of changes) yield* foreignShares(search, change, { right, edge });
        if (right.right !== 'read' || entries.has(from.type) || from.type === goal.client.type) continue;
        const isInCharge = grants(goal, ofEntity(goal, 'update', to));
        const isForMembers =
          edge.association.required === true &&
          trail.some(({ via }) => via && namesOfMembers.test(associationName(via.association))) &&
          (!isInCharge || goal.values.length === 0);
        // What only those in charge read is sent to them, like an application.
        if (!isForMembers && isInCharge) continue;
        for (const change of [creating(sketch, from), ...changes])
          yield* intrusions(search, change, { right, edge, isForMembers });
      }
  }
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
      gain: `let others ${right.name}`,
      deed: `"${who}" may ${act} ${place} of any ${type} that they can read`,
      mend: `let its rule for add also ask whose ${type} it is, with isMe in a where`,
      location: way.grants[0]?.clause.location,
    };
  }
}

function* intrusions(
  search: Search,
  change: Change,
  { right, edge, isForMembers }: Placing & { readonly isForMembers: boolean },
): Generator<Finding> {
  // Authors who read their own entry may be writing to the staff, unless the readers are plain members.
  const readsThere = (way: Way): boolean =>
    right.ways.some(({ grants: [grant], reasons }) => {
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
      gain: 'write where they cannot read',
      deed: `anybody, as "${who}", may ${change.act === 'create' ? `create ${type} in` : `move ${type} to`} any ${other}`,
      mend: `let the rule ask who they are in ${place}, with isMe in a where`,
      location: way.grants[0]?.clause.location,
    };
  }
}
