import { declaredAssociation, isOneOf, type Declarations } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Condition, Conditions, IndexCondition } from '#server/graph/query/indexed-query.ts';
import { operators } from '#server/graph/query/operators.ts';
import { absentValue, declaredIndex, formsOf, valueForm } from '#server/graph/query/property-indexes.ts';
import { isAboutCaller } from '#server/graph/rules/client-conditions.ts';

/** An entity of which only the type is known, and what the graph says about it. */
export interface SymbolicEntity {
  readonly type: string;
  /** How a condition has led to it. Absent: conditions start there. */
  readonly via?: Pick<Edge, 'from' | 'association'>;
}

export interface Edge {
  readonly from: SymbolicEntity;
  readonly association: AssociationDeclaration;
  readonly to: SymbolicEntity;
}

/** What is known of a property: it meets a condition, or does not. */
export interface Value {
  readonly entity: SymbolicEntity;
  readonly property: PropertyDeclaration;
  readonly condition: IndexCondition;
  readonly isMet: boolean;
  /** Whether the property has this value before or after the change. Absent if the change leaves the property alone. */
  readonly time?: Time;
}

/** Before or after the change. */
export type Time = 'before' | 'after';

/** A small symbolic graph, before and after one change. It has only what some conditions need. */
export interface SymbolicGraph {
  readonly declarations: Declarations;
  readonly client: SymbolicEntity;
  /** The other entities that have turned out to be the client. */
  readonly aliases: readonly SymbolicEntity[];
  readonly edges: readonly Edge[];
  readonly values: readonly Value[];
  /** What exists at only one of the two times. */
  readonly only: Partial<Record<Time, SymbolicEntity | Edge | undefined>>;
  /** The properties that change. */
  readonly changed: readonly Pick<Value, 'entity' | 'property'>[];
}

export function isClient({ client, aliases }: SymbolicGraph, entity: SymbolicEntity): boolean {
  return entity === client || aliases.includes(entity);
}

export function isSame(graph: SymbolicGraph, one: SymbolicEntity, other: SymbolicEntity): boolean {
  return one === other || (isClient(graph, one) && isClient(graph, other));
}

/** Whether the conditions follow from the graph. What it does not have is taken to be absent. */
export function holds(graph: SymbolicGraph, entity: SymbolicEntity, where: Conditions, time: Time): boolean {
  return where.every((condition) => meets(graph, entity, condition, time));
}

function meets(graph: SymbolicGraph, entity: SymbolicEntity, condition: Condition, time: Time): boolean {
  if (isAboutCaller(condition))
    return condition.caller.hasConfirmedEmail !== false && holds(graph, graph.client, condition.caller.where, time);
  if (condition.kind === 'ids') return isClient(graph, entity);
  if (condition.kind === 'type') return condition.type === entity.type;
  if (condition.kind === 'any') return condition.of.some((where) => holds(graph, entity, where, time));
  if (condition.kind === 'not') return !holds(graph, entity, condition.where, time);
  if (condition.kind === 'associated')
    return endsOf(graph, entity, condition.association, time).some((end) => holds(graph, end, condition.where, time));
  if (condition.kind !== 'value') return false;
  const property = propertyOf(graph, entity, condition);
  return property === undefined || !isPossible(graph, { entity, property, condition, isMet: false }, time);
}

/** Where an association leads from an entity. */
export function endsOf(
  graph: SymbolicGraph,
  entity: SymbolicEntity,
  type: string,
  time: Time,
): readonly SymbolicEntity[] {
  const endOf = ({ from, association, to }: Edge): SymbolicEntity | undefined => {
    if (association.type === type && isSame(graph, from, entity)) return to;
    return association.inverse === type && isSame(graph, to, entity) ? from : undefined;
  };
  const absent = graph.only[time === 'before' ? 'after' : 'before'];
  const gone = absent && 'to' in absent ? endOf(absent) : absent;
  return graph.edges
    .map(endOf)
    .filter((end): end is SymbolicEntity => end !== undefined && !(gone && isSame(graph, end, gone)));
}

/** Whether two entities have the same ends in a unique combination of associations. No real graph is like that. */
export function breaksCombination(graph: SymbolicGraph, time: Time): boolean {
  const entities = [...new Set(graph.edges.flatMap(({ from, to }) => [from, to]))].filter(
    (entity) => !isClient(graph, entity),
  );
  const shareEnd = (one: SymbolicEntity, other: SymbolicEntity, type: string): boolean =>
    endsOf(graph, one, type, time).some((end) =>
      endsOf(graph, other, type, time).some((each) => isSame(graph, end, each)),
    );
  return entities.some((one, nth) =>
    graph.declarations.entities
      .get(one.type)
      ?.combinations?.some(
        ({ properties, associations }) =>
          properties.length === 0 &&
          entities
            .slice(nth + 1)
            .some((other) => other.type === one.type && associations.every((type) => shareEnd(one, other, type))),
      ),
  );
}

/** The types at the end of an association, in the order of the schema. `typesIn` sorts them by name. */
export function typesAt({ entities }: Declarations, types: string): readonly string[] {
  return entities.has(types) ? [types] : [...entities.keys()].filter((type) => isOneOf(types, type));
}

/** The same edge from its other end. Null: it has no inverse. */
export function reversed(declarations: Declarations, { from, association, to }: Edge): Edge | null {
  if (association.inverse === null) return null;
  return { from: to, association: declaredAssociation(declarations, association.inverse), to: from };
}

/** The property that a condition is about. Undefined for a property of an association: graphs take those conditions as met. */
export function propertyOf(
  graph: SymbolicGraph,
  { type }: SymbolicEntity,
  { property, isOfAssociation = false }: IndexCondition,
) {
  return declaredIndex(graph.declarations, { type, property, isOfAssociation })?.property;
}

/** Whether some value of the property fits both this and all that is known of it. */
export function isPossible(graph: SymbolicGraph, value: Value, time: Time): boolean {
  const { entity, property } = value;
  const all = [value, ...graph.values].filter(
    (each) => each.property === property && isSame(graph, each.entity, entity) && (each.time ?? time) === time,
  );
  const listed = valuesMeeting(property, all);
  if (listed !== undefined) return listed.length > 0;
  // Other values matter only by where they lie among those that the conditions name.
  const named = all.flatMap(({ condition }) => condition.values).flatMap((text) => [text, `${text}\0`]);
  return [absentValue, ...named].some((text) => all.every((each) => compares(text, each.condition) === each.isMet));
}

/** A value of an enum by its stored name, or a Boolean. Null: the value is missing. */
export type ListedValue = string | boolean | null;

/** The values of an enum or a Boolean that fit all that is known. Undefined for other kinds, whose values cannot be listed. */
export function valuesMeeting(property: PropertyDeclaration, known: readonly Value[] = []) {
  const listed: readonly ListedValue[] | undefined = property.kind === 'Boolean' ? [true, false] : property.values;
  const mayBeMissing = !property.required && property.defaultValue === undefined;
  return listed?.concat(mayBeMissing ? [null] : []).filter((one) => known.every((each) => fits(each, one)));
}

/** The fact that a property has this value. */
export function havingValue(entity: SymbolicEntity, property: PropertyDeclaration, value: ListedValue): Value {
  const { key, valueOf } = valueForm(property);
  const condition = { kind: 'value', property: key, operator: '=', values: [valueOf(value)] } as const;
  return { entity, property, condition, isMet: true };
}

/** What a graph knows of one property at one time. */
export function knownOf(
  { values }: Pick<SymbolicGraph, 'values'>,
  { entity, property }: Pick<Value, 'entity' | 'property'>,
  time: Time,
): readonly Value[] {
  return values.filter((each) => each.entity === entity && each.property === property && (each.time ?? time) === time);
}

/** Whether a property may have this value. Null stands for its default. */
export function fits({ property, condition, isMet }: Value, value: ListedValue): boolean {
  const form = formsOf(property).find(({ key }) => key === condition.property);
  return compares(form?.valueOf(value) ?? absentValue, condition) === isMet;
}

function compares(text: string, { operator, values }: IndexCondition): boolean {
  return operators[operator].holds(text, values);
}
