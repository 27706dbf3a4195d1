/**
 * Finds out whether an edit stops something that no warning reports. If coaches can make themselves the owner, a rule that forbids all changes of
 * the level ends the warning. But «set the level from APPLIED to PLAYER» was open to coaches, is no hole, and is now closed to them.
 *
 * So each kind of use is searched in both schemas. For each former way, a new one must ask for no further role.
 */
import { associationsFrom, declaredInverse } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { clauseKey } from '#server/declarations/digest.ts';
import { creating, deleting, elsewhere, linking, setting, type Change } from '../escalations/changes.ts';
import { ofEntity } from '../escalations/demands.ts';
import type { Finding } from '../escalations/finding.ts';
import type { Search, Way } from '../escalations/search.ts';
import { havingValue, isClient, isPossible, valuesMeeting } from '../escalations/symbolic-graph.ts';
import type { Edge, SymbolicEntity, Value } from '../escalations/symbolic-graph.ts';

type Hole = Finding & Required<Pick<Finding, 'change' | 'way'>>;

/** One kind of thing that people do with an entity. */
interface Use {
  readonly entity: SymbolicEntity;
  /** Any of these will do. */
  readonly changes: readonly Pick<Change, 'start' | 'demands'>[];
  /** Whether this is what a warning reports, by whichever grant. */
  readonly isHole: (hole: Hole, way: Way) => boolean;
}

/** `findings`: all that are warned of. `fixed`: the one that the edit is for. */
export function stopsOtherUse(
  { before, after }: Readonly<Record<'before' | 'after', Search>>,
  findings: readonly Finding[],
  fixed: Finding,
): boolean {
  const holes = findings.filter((each): each is Hole => each.change !== undefined && each.way !== undefined);
  const later = usesIn(after.empty, holes);
  for (const use of usesIn(before.empty, holes)) {
    const { value: now } = later.next();
    if (!now || !before.charge(10)) return true;
    if (rulesKey(use) === rulesKey(now)) continue;
    if (losesLastGrant(use, now)) return true;
    const left = waysOf(after, now).map((way) => rolesIn(way, now.entity));
    const isKept = (way: Way): boolean => {
      const roles = rolesIn(way, use.entity);
      // A finding without a change is that a grant asks for too little. It is enough that somebody still has it.
      return left.some((asked) => fixed.change === undefined || asked.isSubsetOf(roles));
    };
    const isReported = (way: Way): boolean => holes.some((hole) => mayStop(hole, way) && use.isHole(hole, way));
    if (
      !waysOf(before, use)
        .filter(hasOneGrant)
        .every((way) => isKept(way) || isReported(way))
    )
      return true;
  }
  return before.isCut || after.isCut;
}

/** Two schemas that differ only in their rules have the same uses, in the same order. */
function* usesIn(empty: Way, holes: readonly Hole[]): Generator<Use, undefined> {
  for (const [type, { properties }] of empty.declarations.entities) {
    const entity = { type };
    yield { entity, changes: [{ start: empty, demands: [ofEntity(empty, 'read', entity)] }], isHole: () => false };
    yield* usesOfEntity(empty, entity);
    for (const property of properties.values()) yield* usesOfProperty(empty, { entity, property }, holes);
    for (const association of associationsFrom(empty.declarations, type))
      if (association.single || !declaredInverse(empty.declarations, association)?.single)
        yield* usesOfEdge(empty, elsewhere(empty, { from: entity, association }));
  }
}

/** Creating and deleting an entity that has the facts of `graph`. */
function* usesOfEntity(graph: Way, entity: SymbolicEntity): Generator<Use> {
  for (const [time, change] of [
    ['after', creating],
    ['before', deleting],
  ] as const) {
    const isHole = (hole: Hole, way: Way): boolean => {
      const other = hole.way.only[time];
      if (other === undefined || 'to' in other || other.type !== entity.type) return false;
      const harmful = hole.change.start.values.filter((each) => each.entity === other);
      return isClient(way, entity) || graph.values.every((value) => agrees(graph, value, harmful));
    };
    yield { entity, changes: [change(graph, entity)], isHole };
  }
}

/** If a hole depends on the value of the property, each step from one value to another is a use. */
function* usesOfProperty(
  empty: Way,
  field: Pick<Value, 'entity' | 'property'>,
  holes: readonly Hole[],
): Generator<Use> {
  const { entity, property } = field;
  const isOfField = (value: Value): boolean =>
    value.entity.type === entity.type && value.property.name === property.name;
  const harmfulIn = ({ change, way }: Hole): readonly Value[] =>
    way.changed.length > 0 ? change.chosen.filter(isOfField) : [];
  const changes = (values: readonly Value[]) =>
    setting(empty, havingValue(entity, property, null)).map(({ start, demands }) => ({
      start: { ...start, values },
      demands,
    }));
  yield { entity, changes: changes([]), isHole: (hole) => harmfulIn(hole).length > 0 };
  const named = holes.flatMap(({ change }) => change.start.values.filter(isOfField));
  const values = named.length === 0 ? [] : valuesToTry(field, named);
  for (const to of values) {
    yield* usesOfEntity({ ...empty, values: [to] }, entity);
    for (const from of values) {
      if (from === to && valuesMeeting(property)) continue;
      // People who must not choose their role in the app lose all its values.
      const isHole = (hole: Hole, way: Way): boolean =>
        harmfulIn(hole).some(
          (each) => isClient(way, entity) || agrees(empty, from, [each]) !== agrees(empty, to, [each]),
        );
      yield {
        entity,
        changes: changes([
          { ...from, time: 'before' },
          { ...to, time: 'after' },
        ]),
        isHole,
      };
    }
  }
}

/** All values of an enum or a Boolean. Other values are told apart by the conditions that name them. */
function valuesToTry(
  { entity, property }: Pick<Value, 'entity' | 'property'>,
  named: readonly Value[],
): readonly Value[] {
  const conditions = new Map(named.map(({ condition }) => [JSON.stringify(condition), condition]));
  return (
    valuesMeeting(property)?.map((value) => havingValue(entity, property, value)) ??
    [...conditions.values()].flatMap((condition) =>
      [true, false].map((isMet) => ({ entity, property, condition, isMet })),
    )
  );
}

/** Whether a value can meet what the others say about its property, at whichever entity. */
function agrees(graph: Way, value: Value, others: readonly Value[]): boolean {
  const values = others
    .filter(({ property }) => property === value.property)
    .map(({ condition, isMet }) => ({ ...value, condition, isMet }));
  return isPossible({ ...graph, values }, value, 'after');
}

function* usesOfEdge(empty: Way, edge: Edge): Generator<Use> {
  const { from: entity, association } = edge;
  const graph = { ...empty, edges: [edge] };
  const isHole = ({ way: { only } }: Hole): boolean =>
    Object.values(only).some(
      (each) => each && 'to' in each && [association.type, association.inverse].includes(each.association.type),
    );
  const all = [...linking(graph, 'add', edge), ...linking(graph, 'remove', edge)];
  for (const changes of Map.groupBy(all, ({ act }) => act).values()) yield { entity, changes, isHole };
  if (association.single && !association.required) yield* usesOfEntity(graph, entity);
}

/** Whether a right that was granted is left to operators, as by `mayUpdate(self)` where nobody may update. */
function losesLastGrant(before: Use, after: Use): boolean {
  const granted = demandsOf(before).filter(({ rule }) => rule.grants?.length);
  const closed = (use: Use, right: string): number =>
    demandsOf(use).filter((each) => each.right === right && each.rule.grants?.length === 0).length;
  return granted.some(({ right }) => closed(after, right) > closed(before, right));
}

function demandsOf({ changes }: Use): Change['demands'] {
  return changes.flatMap(({ demands }) => demands);
}

function rulesKey(use: Use): string {
  return demandsOf(use)
    .map(({ rule }) => ruleKey(rule))
    .join();
}

const ruleKey = oncePer(({ grants, denials }: Rule) =>
  JSON.stringify([grants?.map(clauseKey), denials.map(clauseKey)]),
);

function waysOf(search: Search, { changes }: Use): readonly Way[] {
  return changes.flatMap(({ start, demands }) => search.passing(start, demands).toArray());
}

/** An update that one grant allows before and another one afterwards is nothing that a rule plainly states. */
function hasOneGrant({ grants }: Way): boolean {
  const updates = grants.filter(({ demand }) => demand.right === 'update');
  return updates.every(({ demand, clause }) =>
    updates.every((other) => other.demand.at !== demand.at || other.clause === clause),
  );
}

/** What a way asks for, apart from the values of the entity itself: the paths to the client, and the values of other entities. */
function rolesIn({ aliases, values }: Way, own: SymbolicEntity): ReadonlySet<string> {
  const pathTo = ({ via }: SymbolicEntity): string => (via ? `${pathTo(via.from)}/${via.association.type}` : '');
  const ofOthers = values.filter(({ entity }) => entity !== own);
  return new Set([
    ...aliases.map(pathTo),
    ...ofOthers.map(({ entity, condition, isMet }) => JSON.stringify([pathTo(entity), condition, isMet])),
  ]);
}

function mayStop({ stoppedFor, way: { grants } }: Hole, way: Way): boolean {
  if (stoppedFor !== undefined) return stoppedFor === 'everybody';
  const used = grants.filter(({ demand }) => demand.right !== 'read' && !demand.isAfterUpdate);
  return used.length === 0 || way.grants.some(({ clause }) => used.some((each) => each.clause.text === clause.text));
}
