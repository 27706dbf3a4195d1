/** The changes that bring about one fact of a graph, or end it. */
import { associationsFrom, type PropertyDeclaration } from '#server/graph/declarations.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { associationName, entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { allows, asStated, ofEdge, ofEntity, ofProperty, ofUpdate, type Demand } from './demands.ts';
import type { Search, Way } from './search.ts';
import {
  endsOf,
  fits,
  isSame,
  propertyOf,
  reversed,
  typesAt,
  type Edge,
  type SymbolicEntity,
  type Value,
} from './symbolic-graph.ts';

export interface Change {
  readonly act: 'create' | 'delete' | 'set' | 'add' | 'remove' | 'change';
  /** The type or field, such as `Club.owner`. */
  readonly place: string;
  readonly start: Way;
  readonly demands: readonly Demand[];
  /** The existing entities that the change names. The client must be able to read them. */
  readonly named: readonly SymbolicEntity[];
  /** The values that the client gives to properties. */
  readonly chosen: readonly Value[];
}

export function creating(way: Way, entity: SymbolicEntity): Change {
  const { declarations } = way;
  const required = associationsFrom(declarations, entity.type)
    .filter(({ type, required }) => required && endsOf(way, entity, type, 'after').length === 0)
    .map((association) => elsewhere(way, { from: entity, association }));
  const start = begin(way, { after: entity }, required);
  const edges = start.edges.filter(({ from, to }) => from === entity || to === entity);
  const chosen = way.values.filter((value) => value.entity === entity && !fits(value, null));
  const stated = [...(declarations.entities.get(entity.type)?.properties.values() ?? [])].filter(
    (property) => needsValue(property) || chosen.some((value) => value.property === property),
  );
  const demands = [
    ofEntity(start, 'create', entity),
    ...edges.flatMap((edge) => ofEdge(start, 'add', edge)),
    ...stated.map((property) => ofProperty(start, { entity, property })),
  ];
  const named = edges.map(({ from, to }) => (from === entity ? to : from));
  return { act: 'create', place: entityTypeName(declarations, entity.type), start, demands, named, chosen };
}

/** Whether a new entity must be given a value of this property. */
export function needsValue({ required, defaultValue, computed }: PropertyDeclaration): boolean {
  return required && defaultValue === undefined && computed === undefined;
}

export function deleting(way: Way, entity: SymbolicEntity): Change {
  const [place, start] = [entityTypeName(way.declarations, entity.type), begin(way, { before: entity })];
  // People can take back an entity that they cannot read.
  return { act: 'delete', place, start, demands: [ofEntity(way, 'delete', entity)], named: [], chosen: [] };
}

/** `time`: when the value is as the graph has it. */
export function setting(way: Way, value: Value, time: 'before' | 'after' = 'after'): readonly Change[] {
  const { entity, property } = value;
  const { entities, rules } = way.declarations;
  const isSubject = entity.type === rules?.subject?.type && property.name === rules.subject.property;
  if (isSubject || !entities.get(entity.type)?.properties.has(property.name)) return [];
  const values: readonly Value[] = [
    ...way.values.map((each) => (each.entity === entity && each.property === property ? { ...each, time } : each)),
    { ...value, isMet: !value.isMet, time: time === 'after' ? 'before' : 'after' },
  ];
  const start = { ...begin(way, {}), values, changed: [value] };
  const demands = [ofProperty(start, value), ...ofUpdate(start, entity)];
  return withStatedUpdates({
    act: 'set',
    place: nameOfProperty(way, value),
    start,
    demands,
    named: [entity],
    chosen: [value],
  });
}

/** Adds or removes an edge. If an end is single, it can also take the place of another, or give way to one. */
export function linking(way: Way, act: 'add' | 'remove', edge: Edge): readonly Change[] {
  const single = [edge, reversed(way.declarations, edge)].find((each) => each?.association.single);
  const change = (other?: Edge): Change => {
    const [before, after] = act === 'add' ? [other, edge] : [edge, other];
    const start = begin(way, { before, after }, other && [other]);
    return {
      act: other ? 'change' : act,
      place: nameOfEdge(way, asStated(way.declarations, edge)),
      start,
      demands: [...(before ? ofEdge(start, 'remove', before) : []), ...(after ? ofEdge(start, 'add', after) : [])],
      named: after ? [after.from, after.to] : [],
      chosen: [],
    };
  };
  return [
    ...(single?.association.required ? [] : [change()]),
    ...(single ? [change(elsewhere(way, single))] : []),
  ].flatMap(withStatedUpdates);
}

/**
 * A grant with `after` may allow only an update that changes certain properties, such as a role from INVITED to MEMBER. Any other change
 * can be a part of that update. So this returns the change alone, and together with the properties of each such grant.
 */
function withStatedUpdates(change: Change): readonly Change[] {
  const { start } = change;
  const together = change.demands
    .filter(({ isAfterUpdate }) => isAfterUpdate)
    .flatMap(({ rule, at: entity }) =>
      (rule.grants ?? []).map(({ after = [] }) =>
        leafConditions(after)
          .flatMap((each) => (each.kind === 'value' && propertyOf(start, entity, each)) || [])
          .filter((property) => !start.changed.some((each) => each.entity === entity && each.property === property))
          .map((property) => ({ entity, property })),
      ),
    );
  const alsoChanging = (changed: Way['changed']): Change => {
    const values = start.values.map((value): Value =>
      changed.some((each) => each.entity === value.entity && each.property === value.property)
        ? { ...value, time: 'after' }
        : value,
    );
    const demands = [...change.demands, ...changed.map((each) => ofProperty(start, each))];
    return { ...change, start: { ...start, values, changed: [...start.changed, ...changed] }, demands };
  };
  return [change, ...together.filter(({ length }) => length > 0).map(alsoChanging)];
}

/** The graph before its change, as one without a change. `alsoNew`: further entities that did not exist yet. */
export function beforeChange(way: Way, alsoNew: readonly SymbolicEntity[] = []): Way {
  const { after } = way.only;
  const isNew = (entity: SymbolicEntity): boolean => entity === after || alsoNew.includes(entity);
  const isAdded = (edge: Edge | null): boolean =>
    edge !== null &&
    after !== undefined &&
    'to' in after &&
    edge.association === after.association &&
    isSame(way, edge.from, after.from) &&
    isSame(way, edge.to, after.to);
  const edges = way.edges.filter(
    (edge) => !isNew(edge.from) && !isNew(edge.to) && !isAdded(edge) && !isAdded(reversed(way.declarations, edge)),
  );
  const values = way.values
    .filter(({ entity, time }) => time !== 'after' && !isNew(entity))
    .map(({ entity, property, condition, isMet }) => ({ entity, property, condition, isMet }));
  return { ...way, edges, values, only: {}, changed: [] };
}

/** The ways in which the client may make a change. For each, one way to read what it names is enough. */
export function waysToMake(
  search: Search,
  { start, demands, named }: Change,
  isIdle: (way: Way) => boolean,
): Iterable<Way> {
  const reading = named.map((entity) => ofEntity(start, 'read', entity));
  const isAllowed = (way: Way): boolean => demands.every((demand) => allows(way, demand));
  return search
    .passing(start, demands, isIdle)
    .flatMap((way) => search.passing(way, reading, isIdle).filter(isAllowed).take(1));
}

/** An edge to an entity of which nothing is known. */
export function elsewhere(
  { declarations }: Way,
  { from, association }: Omit<Edge, 'to'>,
  type = typesAt(declarations, association.toType)[0] ?? '',
): Edge {
  return { from, association, to: { type, via: { from, association } } };
}

export function nameOfEdge({ declarations }: Way, { from, association }: Omit<Edge, 'to'>): string {
  return `${entityTypeName(declarations, from.type)}.${associationName(association)}`;
}

export function nameOfProperty(
  { declarations }: Way,
  { entity, property }: Pick<Value, 'entity' | 'property'>,
): string {
  return `${entityTypeName(declarations, entity.type)}.${propertyName(property)}`;
}

function begin(way: Way, only: Way['only'], edges: readonly Edge[] = []): Way {
  return { ...way, only, changed: [], edges: [...way.edges, ...edges], grants: [], reasons: [], obstacles: [] };
}
