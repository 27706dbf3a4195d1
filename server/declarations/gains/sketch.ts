import { declaredAssociation, type Declarations } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Condition, Conditions, IndexCondition } from '#server/graph/query/indexed-query.ts';
import { operators } from '#server/graph/query/operators.ts';
import { absentValue, declaredIndex, formsOf } from '#server/graph/query/property-indexes.ts';
import { isAboutCaller } from '#server/graph/rules/client-conditions.ts';

/** An imagined entity. */
export interface Thing {
  readonly type: string;
  /** How a condition has led to it. Absent: conditions start there. */
  readonly via?: Pick<Edge, 'from' | 'association'>;
}

export interface Edge {
  readonly from: Thing;
  readonly association: AssociationDeclaration;
  readonly to: Thing;
}

/** What is known of a property: it meets a condition, or does not. */
export interface Value {
  readonly thing: Thing;
  readonly property: PropertyDeclaration;
  readonly condition: IndexCondition;
  readonly isMet: boolean;
  /** Whether the property has this value before or after the change. Absent if the change leaves the property alone. */
  readonly time?: Time;
}

/** Before or after the change. */
export type Time = 'before' | 'after';

/** A small imagined graph, before and after one change. It has only what some conditions need. */
export interface Sketch {
  readonly declarations: Declarations;
  readonly client: Thing;
  /** The other things that have turned out to be the client. */
  readonly aliases: readonly Thing[];
  readonly edges: readonly Edge[];
  readonly values: readonly Value[];
  /** What exists at only one of the two times. */
  readonly only: Partial<Record<Time, Thing | Edge | undefined>>;
  /** The property that changes. */
  readonly changed?: Pick<Value, 'thing' | 'property'>;
}

export function isClient({ client, aliases }: Sketch, thing: Thing): boolean {
  return thing === client || aliases.includes(thing);
}

export function isSame(sketch: Sketch, one: Thing, other: Thing): boolean {
  return one === other || (isClient(sketch, one) && isClient(sketch, other));
}

/** Whether the conditions follow from the sketch. What it does not have is taken to be absent. */
export function holds(sketch: Sketch, thing: Thing, where: Conditions, time: Time): boolean {
  return where.every((condition) => meets(sketch, thing, condition, time));
}

function meets(sketch: Sketch, thing: Thing, condition: Condition, time: Time): boolean {
  if (isAboutCaller(condition))
    return condition.caller.hasConfirmedEmail !== false && holds(sketch, sketch.client, condition.caller.where, time);
  if (condition.kind === 'ids') return isClient(sketch, thing);
  if (condition.kind === 'type') return condition.type === thing.type;
  if (condition.kind === 'any') return condition.of.some((where) => holds(sketch, thing, where, time));
  if (condition.kind === 'not') return !holds(sketch, thing, condition.where, time);
  if (condition.kind === 'associated')
    return endsOf(sketch, thing, condition.association, time).some((end) => holds(sketch, end, condition.where, time));
  if (condition.kind !== 'value') return false;
  const property = propertyOf(sketch, thing, condition);
  return property === undefined || !isPossible(sketch, { thing, property, condition, isMet: false }, time);
}

/** Where an association leads from a thing. */
export function endsOf(sketch: Sketch, thing: Thing, type: string, time: Time): readonly Thing[] {
  const endOf = ({ from, association, to }: Edge): Thing | undefined => {
    if (association.type === type && isSame(sketch, from, thing)) return to;
    return association.inverse === type && isSame(sketch, to, thing) ? from : undefined;
  };
  const absent = sketch.only[time === 'before' ? 'after' : 'before'];
  const gone = absent && 'to' in absent ? endOf(absent) : absent;
  return sketch.edges
    .map(endOf)
    .filter((end): end is Thing => end !== undefined && !(gone && isSame(sketch, end, gone)));
}

/** The same edge from its other end. Null: it has no inverse. */
export function reversed(declarations: Declarations, { from, association, to }: Edge): Edge | null {
  if (association.inverse === null) return null;
  return { from: to, association: declaredAssociation(declarations, association.inverse), to: from };
}

/** The property that a condition is about. Undefined for a property of an association: sketches take those conditions as met. */
export function propertyOf(sketch: Sketch, { type }: Thing, { property, isOfAssociation = false }: IndexCondition) {
  return declaredIndex(sketch.declarations, { type, property, isOfAssociation })?.property;
}

/** Whether some value of the property fits both this and all that is known of it. */
export function isPossible(sketch: Sketch, value: Value, time: Time): boolean {
  const { thing, property } = value;
  const all = [value, ...sketch.values].filter(
    (each) => each.property === property && isSame(sketch, each.thing, thing) && (each.time ?? time) === time,
  );
  const listed = property.kind === 'Boolean' ? [true, false] : property.values;
  if (listed !== undefined)
    return [...listed, ...(property.required ? [] : [null])].some((one) => all.every((each) => fits(each, one)));
  // Other values matter only by where they lie among those that the conditions name.
  const named = all.flatMap(({ condition }) => condition.values).flatMap((text) => [text, `${text}\0`]);
  return [absentValue, ...named].some((text) => all.every((each) => compares(text, each.condition) === each.isMet));
}

/** Whether a property may have this value. Null stands for its default. */
export function fits({ property, condition, isMet }: Value, value: string | boolean | null): boolean {
  const form = formsOf(property).find(({ key }) => key === condition.property);
  return compares(form?.valueOf(value) ?? absentValue, condition) === isMet;
}

function compares(text: string, { operator, values }: IndexCondition): boolean {
  return operators[operator].holds(text, values);
}
