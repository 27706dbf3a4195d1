/** Says which rules a right or a change must pass, and at which entities of a graph. It follows `authorization.ts`. */
import { declaredInverse, owningEnds, type Declarations } from '#server/graph/declarations.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { noRule, type Clause, type EntityRight, type Rule } from '#server/graph/rules/access-rules.ts';
import {
  holds,
  reversed,
  type Edge,
  type SymbolicGraph,
  type SymbolicEntity,
  type Time,
  type Value,
} from './symbolic-graph.ts';

/** A rule that must allow the client. */
export interface Demand {
  readonly rule: Rule;
  readonly right: EntityRight | 'write' | 'add' | 'remove';
  readonly at: SymbolicEntity;
  /** For the rule of an association: its other end. */
  readonly target?: SymbolicEntity;
  readonly time: Time;
  /** Set for the second check of an update, in which a grant with `after` asks for that instead of holding again. */
  readonly isAfterUpdate?: true;
}

/** What a clause asks of one entity. */
export interface Part {
  readonly entity: SymbolicEntity;
  readonly where: Conditions;
  readonly time: Time;
}

export function ofEntity(
  { declarations }: SymbolicGraph,
  right: EntityRight,
  at: SymbolicEntity,
  time: Time = 'before',
): Demand {
  return { rule: declarations.rules?.types.get(at.type)?.[right] ?? noRule, right, at, time };
}

export function ofProperty(
  { declarations }: SymbolicGraph,
  { entity, property }: Pick<Value, 'entity' | 'property'>,
): Demand {
  const rule = declarations.rules?.properties.get(entity.type)?.get(property.name)?.write ?? noRule;
  return { rule, right: 'write', at: entity, time: 'before' };
}

export function ofUpdate(graph: SymbolicGraph, entity: SymbolicEntity): readonly Demand[] {
  if (entity === graph.only.after) return [];
  return [ofEntity(graph, 'update', entity), { ...ofEntity(graph, 'update', entity, 'after'), isAfterUpdate: true }];
}

export function ofEdge(graph: SymbolicGraph, right: 'add' | 'remove', edge: Edge): readonly Demand[] {
  const { declarations } = graph;
  const { from, association, to } = asStated(declarations, edge);
  const rule = declarations.rules?.associations.get(association.type)?.[right] ?? noRule;
  const owners = rule.grants ? [] : owningEnds(edge.association, declaredInverse(declarations, edge.association));
  return [
    { rule, right, at: from, target: to, time: 'before' },
    ...owners.flatMap((end) => ofUpdate(graph, edge[end])),
  ];
}

/** An edge from the end whose field has its rules, or would get them. */
export function asStated(declarations: Declarations, edge: Edge): Edge {
  const rank = ({ association: { type, single, field } }: Edge): number =>
    declarations.rules?.associations.has(type) ? 3 : single ? 2 : field ? 1 : 0;
  const back = reversed(declarations, edge);
  return back && rank(back) > rank(edge) ? back : edge;
}

export function allows(graph: SymbolicGraph, demand: Demand): boolean {
  return grants(graph, demand) && !demand.rule.denials.some((clause) => applies(graph, demand, clause));
}

/** The same, but denials do not count. */
export function grants(graph: SymbolicGraph, demand: Demand): boolean {
  const { rule, isAfterUpdate } = demand;
  if (rule.grants === null) return true;
  const before = ofEntity(graph, 'update', demand.at);
  // A grant with `after` must itself have held before. Any grant without it can follow any other.
  const hasHeld = (clause: Clause): boolean =>
    (clause.after ? [clause] : (rule.grants ?? []).filter(({ after }) => !after)).some((each) =>
      applies(graph, before, each),
    );
  return rule.grants.some((clause) => applies(graph, demand, clause) && (!isAfterUpdate || hasHeld(clause)));
}

export function applies(graph: SymbolicGraph, demand: Demand, clause: Clause): boolean {
  // The client of a graph has a confirmed email address, since anybody can get one.
  if (clause.caller?.hasConfirmedEmail === false) return false;
  return partsOf(graph, demand, clause).every(({ entity, where, time }) => holds(graph, entity, where, time));
}

export function partsOf(
  graph: SymbolicGraph,
  { at, target, time, isAfterUpdate }: Demand,
  clause: Clause,
): readonly Part[] {
  if (isAfterUpdate && clause.after) return [{ entity: at, where: clause.after, time }];
  const part = (entity: SymbolicEntity, where: Conditions): Part => ({
    entity,
    where,
    time: entity === graph.only.after ? 'after' : time,
  });
  const parts = [part(at, clause.where), ...(target ? [part(target, clause.ofTarget ?? [])] : [])];
  return clause.caller ? [...parts, { entity: graph.client, where: clause.caller.where, time }] : parts;
}

/** Whether a clause asks more of the caller than anybody can have. */
export function needsRole({ caller }: Clause): boolean {
  return caller !== undefined && caller.where.length > 0;
}
