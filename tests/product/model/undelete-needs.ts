/** The associations without which `undelete` leaves something out: those that it requires, and those that could hide it. */
import {
  partsOfStatement,
  fieldOf,
  fieldsOf,
  isOf,
  typeOf,
  type App,
  type Condition,
  type Rule,
  type Statement,
} from './app.ts';
import { pathsToMe } from './conditions.ts';
import { withRules } from './features.ts';
import type { Entity, Graph } from './graph.ts';
import { effectiveOf, inheritedBy, isFromTarget, namesSomebody, withInherited } from './inheritance.ts';
import { fieldsIn } from './path-steps.ts';

/** An association on the way of a rule. `isDenied`: it leads to a person who is denied, and so is not needed. */
export interface Step {
  readonly from: Entity;
  readonly field: string;
  readonly to: Entity;
  readonly isDenied: boolean;
}

export function neededBy(graph: Graph, entity: Entity): Step[] {
  const { app } = graph;
  const { properties, rules } = typeOf(app, entity.type);
  const guarded = [rules, ...properties, ...app.throughs.filter(({ type }) => type === entity.type)];
  return [
    ...fieldsOf(app, entity.type).flatMap(({ name, isRequired }) => (isRequired ? along(graph, entity, [name]) : [])),
    ...guarded.flatMap(({ read }) => stepsOf(graph, read, entity, entity)),
    ...(entity.type === app.person ? bansIn(app) : []).flatMap(({ fields }) => along(graph, entity, fields)),
    ...blocksOf(app, entity.type).flatMap((field) => along(graph, entity, [field], true)),
    ...denyingFields(app).flatMap((field) =>
      graph
        .all()
        .flatMap((from) =>
          graph.ends(from, field).includes(entity) ? neededByAssociation(graph, from, field, entity) : [],
        ),
    ),
  ];
}

/** Adds what the associations on these steps need, if they come back with a chosen entity. */
export function withIndirect(graph: Graph, steps: readonly Step[], chosen: readonly Entity[]): Step[] {
  const keyOf = ({ from, field, to, isDenied }: Step): string => `${from.tag} ${field} ${to.tag} ${isDenied}`;
  const all = new Map(steps.map((step) => [keyOf(step), step]));
  for (const { from, field, to } of all.values())
    if (chosen.some(({ tag }) => tag === from.tag || tag === to.tag))
      for (const step of neededByAssociation(graph, from, field, to)) all.set(keyOf(step), step);
  return [...all.values()];
}

export function neededByAssociation(graph: Graph, from: Entity, field: string, to: Entity): Step[] {
  const { read, inverse } = fieldOf(graph.app, field);
  return [...stepsOf(graph, read, from, to), ...stepsOf(graph, fieldOf(graph.app, inverse).read, to, from)];
}

/** The associations that lead to denied people, and so come back with them. */
function denyingFields(app: App): string[] {
  const guarded = [
    ...app.types.flatMap(({ rules, properties }) => [rules, ...properties]),
    ...app.throughs,
    ...app.fields,
  ];
  const paths = guarded.flatMap(({ read }) => pathsOf(app, effectiveOf(app, read)));
  return [
    ...paths.flatMap(({ fields, isDenial }) => (isDenial ? fields.slice(-1) : [])),
    ...app.types.flatMap(({ name }) => blocksOf(app, name)),
  ];
}

/** The lists of people who must not add associations to entities of this type. */
function blocksOf(app: App, type: string): string[] {
  const paths = app.fields.flatMap(({ add = [] }) => pathsOf(app, add));
  const denied = new Set(paths.filter(({ isDenial }) => isDenial).map(({ fields }) => fields.join('.')));
  const own = app.fields.filter((field) => isOf(app, type, field.type)).map(({ name }) => name);
  return own.filter((name) => denied.has(name));
}

/** The paths from a person to associations without which they could have more rights. */
function bansIn(app: App): Path[] {
  const bans: Path[] = [];
  const withNamedDenials = (rule: readonly Statement[]): readonly Statement[] => [
    ...rule,
    ...withInherited(
      app,
      rule.filter((each) => each.isDenial && namesSomebody(app, each)),
    ),
  ];
  withRules((rule, right) => {
    for (const each of withNamedDenials(right === 'read' ? effectiveOf(app, rule) : (rule ?? [])))
      if (each.caller && namesSomebody(app, each)) bans.push(...hidingPaths(each.caller, each.isDenial ?? false));
    return rule;
  })(app);
  return bans;
}

function stepsOf(graph: Graph, rule: Rule, self: Entity, target: Entity): Step[] {
  return pathsOf(graph.app, effectiveOf(graph.app, rule)).flatMap(({ fields, isDenial, isAtTarget }) =>
    along(graph, isAtTarget ? target : self, fields, isDenial),
  );
}

/** Without these associations, a rule may allow more. `isDenial`: they lead to denied people. */
interface Path {
  readonly fields: readonly string[];
  readonly isDenial?: boolean;
  readonly isAtTarget?: boolean;
}

function pathsOf(app: App, rule: readonly Statement[]): Path[] {
  const parts = rule.filter((statement) => namesSomebody(app, statement)).flatMap(partsOfStatement);
  return parts.flatMap((statement) => {
    const { paths, where, isDenial = false, inherits } = statement;
    // An inherited denial with a condition needs the way to its entity.
    const ofWhere = where ? [...hidingPaths(where, isDenial), ...(isDenial ? [{ fields: [] }] : [])] : [];
    const denied = isDenial && !inherits ? paths.filter((path) => path !== 'everybody' && path !== 'signedIn') : [];
    const after = (path: string, rest: Path): Path => ({
      ...rest,
      fields: [...fieldsIn(path), ...rest.fields],
      isAtTarget: isFromTarget(path),
    });
    return [
      ...ofWhere,
      ...denied.map((path) => after(path, { fields: [], isDenial })),
      ...(inherits ? pathsOf(app, inheritedBy(app, inherits)).map((rest) => after(inherits.path, rest)) : []),
    ];
  });
}

function along(graph: Graph, from: Entity, [field, ...rest]: readonly string[], isDenial = false): Step[] {
  if (field === undefined) return [];
  const isDenied = isDenial && rest.length === 0;
  return graph.ends(from, field).flatMap((to) => [{ from, field, to, isDenied }, ...along(graph, to, rest, isDenial)]);
}

/** The paths to associations without which more may be shown. `hides`: whether the condition hides if it is met. */
function hidingPaths(condition: Condition, hides: boolean): Path[] {
  if ('of' in condition) return condition.of.flatMap((each) => hidingPaths(each, hides !== (condition.kind === 'not')));
  if (!('field' in condition)) return [];
  const { field, kind } = condition;
  const inner = 'to' in condition ? hidingPaths(condition.to, hides !== (kind === 'none')) : [];
  const isHiding = hides === (kind === 'some' || kind === 'leadsTo');
  const isDenial = 'to' in condition && pathsToMe(condition.to, kind === 'every').some(({ length }) => length === 0);
  const longer = inner.map((path) => ({ ...path, fields: [field, ...path.fields] }));
  return isHiding ? [{ fields: [field], isDenial }, ...longer] : longer;
}
