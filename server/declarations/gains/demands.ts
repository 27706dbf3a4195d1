/** Says which rules a right or a change must pass, and at which things of a sketch. It follows `authorization.ts`. */
import { declaredInverse, owningEnds, type Declarations } from '#server/graph/declarations.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { noRule, type Clause, type EntityRight, type Rule } from '#server/graph/rules/access-rules.ts';
import { holds, reversed, type Edge, type Sketch, type Thing, type Time, type Value } from './sketch.ts';

/** A rule that must allow the client. */
export interface Demand {
  readonly rule: Rule;
  readonly right: EntityRight | 'write' | 'add' | 'remove';
  readonly at: Thing;
  /** For the rule of an association: its other end. */
  readonly target?: Thing;
  readonly time: Time;
}

/** What a clause asks of one thing. */
export interface Part {
  readonly thing: Thing;
  readonly where: Conditions;
  readonly time: Time;
}

export function ofEntity({ declarations }: Sketch, right: EntityRight, at: Thing, time: Time = 'before'): Demand {
  return { rule: declarations.rules?.types.get(at.type)?.[right] ?? noRule, right, at, time };
}

export function ofProperty({ declarations }: Sketch, { thing, property }: Value): Demand {
  const rule = declarations.rules?.properties.get(thing.type)?.get(property.name)?.write ?? noRule;
  return { rule, right: 'write', at: thing, time: 'before' };
}

export function ofUpdate(sketch: Sketch, thing: Thing): readonly Demand[] {
  if (thing === sketch.only.after) return [];
  return [ofEntity(sketch, 'update', thing), ofEntity(sketch, 'update', thing, 'after')];
}

export function ofEdge(sketch: Sketch, right: 'add' | 'remove', edge: Edge): readonly Demand[] {
  const { declarations } = sketch;
  const { from, association, to } = asStated(declarations, edge);
  const rule = declarations.rules?.associations.get(association.type)?.[right] ?? noRule;
  const owners = rule.grants ? [] : owningEnds(edge.association, declaredInverse(declarations, edge.association));
  return [
    { rule, right, at: from, target: to, time: 'before' },
    ...owners.flatMap((end) => ofUpdate(sketch, edge[end])),
  ];
}

/** An edge from the end whose field has its rules, or would get them. */
export function asStated(declarations: Declarations, edge: Edge): Edge {
  const rank = ({ association: { type, single, field } }: Edge): number =>
    declarations.rules?.associations.has(type) ? 3 : single ? 2 : field ? 1 : 0;
  const back = reversed(declarations, edge);
  return back && rank(back) > rank(edge) ? back : edge;
}

export function allows(sketch: Sketch, demand: Demand): boolean {
  return grants(sketch, demand) && !demand.rule.denials.some((clause) => applies(sketch, demand, clause));
}

/** The same, but denials do not count. */
export function grants(sketch: Sketch, demand: Demand): boolean {
  return demand.rule.grants?.some((clause) => applies(sketch, demand, clause)) ?? true;
}

export function applies(sketch: Sketch, demand: Demand, clause: Clause): boolean {
  // The client of a sketch has a confirmed address, since anybody can get one.
  if (clause.caller?.hasConfirmedEmail === false) return false;
  return partsOf(sketch, demand, clause).every(({ thing, where, time }) => holds(sketch, thing, where, time));
}

export function partsOf(sketch: Sketch, { at, target, time }: Demand, clause: Clause): readonly Part[] {
  const part = (thing: Thing, where: Conditions): Part => ({
    thing,
    where,
    time: thing === sketch.only.after ? 'after' : time,
  });
  const parts = [part(at, clause.where), ...(target ? [part(target, clause.ofTarget ?? [])] : [])];
  return clause.caller ? [...parts, { thing: sketch.client, where: clause.caller.where, time }] : parts;
}

/** Whether a clause asks more of the caller than anybody can have. */
export function needsRole({ caller }: Clause): boolean {
  return caller !== undefined && caller.where.length > 0;
}
