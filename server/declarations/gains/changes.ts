/** The changes that bring about one fact of a sketch, or end it. */
import { associationsFrom, typesIn } from '#server/graph/declarations.ts';
import { associationName, entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { allows, asStated, ofEdge, ofEntity, ofProperty, ofUpdate, type Demand } from './demands.ts';
import type { Search, Way } from './search.ts';
import { endsOf, fits, reversed, type Edge, type Thing, type Value } from './sketch.ts';

export interface Change {
  readonly act: 'create' | 'delete' | 'set' | 'add' | 'remove' | 'change';
  /** The type or field, such as `Club.owner`. */
  readonly place: string;
  readonly start: Way;
  readonly demands: readonly Demand[];
  /** The existing entities that the change names. The client must be able to read them. */
  readonly named: readonly Thing[];
  /** The values that the client gives to properties. */
  readonly chosen: readonly Value[];
}

export function creating(way: Way, thing: Thing): Change {
  const { declarations } = way;
  const required = associationsFrom(declarations, thing.type)
    .filter(({ type, required }) => required && endsOf(way, thing, type, 'after').length === 0)
    .map((association) => elsewhere({ from: thing, association }));
  const start = begin(way, { after: thing }, required);
  const edges = start.edges.filter(({ from, to }) => from === thing || to === thing);
  const chosen = way.values.filter((value) => value.thing === thing && !fits(value, null));
  const demands = [
    ofEntity(start, 'create', thing),
    ...edges.flatMap((edge) => ofEdge(start, 'add', edge)),
    ...chosen.map((value) => ofProperty(start, value)),
  ];
  const named = edges.map(({ from, to }) => (from === thing ? to : from));
  return { act: 'create', place: entityTypeName(declarations, thing.type), start, demands, named, chosen };
}

export function deleting(way: Way, thing: Thing): Change {
  const [place, start] = [entityTypeName(way.declarations, thing.type), begin(way, { before: thing })];
  // People can take back an entity that they cannot read.
  return { act: 'delete', place, start, demands: [ofEntity(way, 'delete', thing)], named: [], chosen: [] };
}

/** `time`: when the value is as the sketch has it. */
export function setting(way: Way, value: Value, time: 'before' | 'after' = 'after'): readonly Change[] {
  const { thing, property } = value;
  const { entities, rules } = way.declarations;
  const isSubject = thing.type === rules?.subject?.type && property.name === rules.subject.property;
  if (isSubject || !entities.get(thing.type)?.properties.has(property.name)) return [];
  const values: readonly Value[] = [
    ...way.values.map((each) => (each.thing === thing && each.property === property ? { ...each, time } : each)),
    { ...value, isMet: !value.isMet, time: time === 'after' ? 'before' : 'after' },
  ];
  const start = { ...begin(way, {}), values, changed: value };
  const demands = [ofProperty(start, value), ...ofUpdate(start, thing)];
  return [{ act: 'set', place: nameOfProperty(way, value), start, demands, named: [thing], chosen: [value] }];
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
  return [...(single?.association.required ? [] : [change()]), ...(single ? [change(elsewhere(single))] : [])];
}

/** The ways in which the client may make a change. For each, one way to read what it names is enough. */
export function waysToMake(
  search: Search,
  { start, demands, named }: Change,
  isIdle: (way: Way) => boolean,
): Iterable<Way> {
  const reading = named.map((thing) => ofEntity(start, 'read', thing));
  const isAllowed = (way: Way): boolean => demands.every((demand) => allows(way, demand));
  return search
    .passing(start, demands, isIdle)
    .flatMap((way) => search.passing(way, reading, isIdle).filter(isAllowed).take(1));
}

/** An edge to a thing of which nothing is known. */
export function elsewhere({ from, association }: Omit<Edge, 'to'>, type = typesIn(association.toType)[0] ?? ''): Edge {
  return { from, association, to: { type, via: { from, association } } };
}

export function nameOfEdge({ declarations }: Way, { from, association }: Omit<Edge, 'to'>): string {
  return `${entityTypeName(declarations, from.type)}.${associationName(association)}`;
}

export function nameOfProperty({ declarations }: Way, { thing, property }: Pick<Value, 'thing' | 'property'>): string {
  return `${entityTypeName(declarations, thing.type)}.${propertyName(property)}`;
}

function begin(way: Way, only: Way['only'], edges: readonly Edge[] = []): Way {
  return { ...way, only, edges: [...way.edges, ...edges], grants: [], reasons: [], obstacles: [] };
}
