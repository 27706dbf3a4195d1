/** Finds what a visitor and a signed-in stranger can do with other people's data. Only `instaface check` asks, so no node waits for it. */
import { associationsFrom, declaredAssociation, declaredInverse } from '#server/graph/declarations.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { isOpen, mapConditions, noRule, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { ruleOfAction } from '#server/graph/rules/actions.ts';
import { withoutIds } from '#server/graph/rules/logic.ts';
import { associationName, entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import type { FunctionField } from '#server/declarations/function-fields.ts';
import { creating, deleting, elsewhere, linking, nameOfEdge, nameOfProperty } from './changes.ts';
import { asStated, ofEntity, ofProperty, ofUpdate, type Demand } from './demands.ts';
import { ofAnyChange, plansFor, type Goal, type Plan, type Step } from './plans.ts';
import { rightsForFunctions } from './rights.ts';
import { valueText } from './rule-texts.ts';
import { Search, type Way } from './search.ts';
import { isClient, knownOf, typesAt, valuesMeeting } from './symbolic-graph.ts';
import type { Edge, Value } from './symbolic-graph.ts';
import { triggeredBy, type TriggerOf } from './triggers.ts';

/** The most changes that a stranger makes first. */
export const changesMax = 3;
/** The bound of the whole search. This many steps take a few seconds. */
const searchStepsMax = 3_000_000;
/** The share of one goal with one number of changes, so that a single hard goal does not hide the others. */
const shareOfGoal = 1 / 20;

export const verbs = [
  'read',
  'create',
  'move',
  'update',
  'set',
  'add',
  'remove',
  'delete',
  'call',
  'have the right',
] as const;

export interface Exposure {
  readonly visitor: readonly Ability[];
  /** What a stranger can do in addition. */
  readonly stranger: readonly Ability[];
  /** Set if the search has used up its steps: plans with this many changes or more may be missing. */
  readonly cutAtChanges: number | null;
}

export interface Ability {
  readonly verb: (typeof verbs)[number];
  /** A type, a field such as `Club.members`, or a function. */
  readonly place: string;
  /** For a new or moved entity: its field that leads to another person's entity. */
  readonly field: string | null;
  /** The changes that they make first, such as `add themselves to Club.members`. */
  readonly after: readonly { readonly text: string; readonly hasTrigger: boolean }[];
  /** What must be so already, such as `Club.isOpen is true`. */
  readonly conditions: readonly string[];
  /** A trigger runs for the change, and may refuse it. */
  readonly hasTrigger: boolean;
}

interface NamedGoal extends Goal, Pick<Ability, 'verb' | 'place' | 'field'> {}

interface App {
  readonly declarations: Declarations;
  readonly functionFields: readonly FunctionField[];
  readonly triggerOf: TriggerOf;
}

/** Tries all goals without a change first, then with one, and so on. So the shortest plans are found before the steps run out. */
export function exposureOf(app: App, stepsMax = searchStepsMax): Exposure {
  const search = new Search(app.declarations, { stepsMax: stepsMax * shareOfGoal, reusesEntries: true });
  const goals = [...goalsIn(search.empty), ...app.functionFields.map((field) => calling(search.empty, field))];
  const found: Ability[] = [];
  let steps = 0;
  let cutAtChanges: number | null = null;
  const collect = (goal: NamedGoal, changes: number): readonly Ability[] => {
    // Moving an entity somewhere is a longer way to create it there.
    const isCovered = ({ conditions }: Pick<Ability, 'conditions'>): boolean =>
      found.some(
        (each) =>
          (each.verb === goal.verb || (each.verb === 'create' && goal.verb === 'move')) &&
          each.place === goal.place &&
          each.field === goal.field &&
          each.conditions.every((condition) => conditions.includes(condition)),
      );
    if (isCovered({ conditions: [] })) return [];
    search.restart();
    const plans = steps > stepsMax ? [] : [...plansFor(search, goal, changes)];
    if (steps > stepsMax || search.isCut) cutAtChanges ??= changes;
    steps += search.steps;
    const abilities = plans.map((plan) => abilityOf(goal, plan, app.triggerOf));
    return abilities
      .toSorted((a, b) => a.conditions.length - b.conditions.length)
      .filter((each) => !isCovered(each) && found.push(each));
  };
  const isForVisitors = ({ verb, place }: NamedGoal): boolean =>
    verb === 'read' ||
    (verb === 'call' && app.functionFields.some((each) => each.isForVisitors && each.name.value === place));
  const visitor = goals.filter(isForVisitors).flatMap((goal) => collect(asVisitor(goal), 0));
  const stranger: Ability[] = [];
  for (let changes = 0; changes <= changesMax; changes++)
    stranger.push(...goals.flatMap((goal) => collect(goal, changes)));
  return { visitor, stranger, cutAtChanges };
}

/** All that can be done with an entity, a property or an association. */
export function* goalsIn(start: Way): Generator<NamedGoal> {
  const { declarations } = start;
  const { entities, rules } = declarations;
  for (const { type, name, rule } of rightsForFunctions(declarations)) {
    const demand = { rule, right: 'read', at: { type }, time: 'before' } as const;
    yield {
      verb: 'have the right',
      place: name,
      field: null,
      start,
      demands: [demand],
      named: [],
      foreign: [demand.at],
    };
  }
  for (const [type, { properties }] of entities) {
    const [entity, place] = [{ type }, entityTypeName(declarations, type)];
    const on = { place, field: null, start, named: [entity], foreign: [entity] };
    const reading = (rule: Rule): readonly Demand[] => [{ rule, right: 'read', at: entity, time: 'before' }];
    yield { ...on, verb: 'read', demands: [] };
    yield changing({ ...on, verb: 'update', demands: ofUpdate(start, entity) });
    yield changing({ ...on, ...deleting(start, entity), verb: 'delete', named: [entity] });
    for (const property of properties.values()) {
      const { read = noRule, write = noRule } = rules?.properties.get(type)?.get(property.name) ?? {};
      const field = { entity, property };
      const onField = { ...on, place: nameOfProperty(start, field) };
      if (!isOpen(read)) yield { ...onField, verb: 'read', demands: reading(read) };
      if (isOpen(read) && isOpen(write)) continue;
      const demands = [ofProperty(start, field), ...ofUpdate(start, entity), ...reading(read)];
      yield changing({ ...onField, verb: 'set', start: { ...start, changed: [field] }, demands });
    }
    for (const [field, rule] of rules?.lists.get(type) ?? [])
      yield { ...on, verb: 'read', place: `${place}.${field}`, demands: reading(rule) };
    for (const association of associationsFrom(declarations, type).filter(({ field }) => field !== undefined))
      for (const other of typesAt(declarations, association.toType))
        yield* goalsAt(start, elsewhere(start, { from: entity, association }, other));
  }
}

function* goalsAt(empty: Way, edge: Edge): Generator<NamedGoal> {
  const { declarations, client } = empty;
  const { from, association, to } = edge;
  const start = { ...empty, edges: [edge] };
  const stated = asStated(declarations, edge);
  const rules = declarations.rules?.associations.get(stated.association.type);
  const on = { place: nameOfEdge(empty, edge), field: null };
  if (rules && !isOpen(rules.read) && (stated === edge || stated.association.field === undefined)) {
    const demands = [{ rule: rules.read, right: 'read', at: stated.from, target: stated.to, time: 'before' } as const];
    yield { ...on, verb: 'read', start, demands, named: [from, to], foreign: [from, to, edge] };
  }
  if (association.single && from.type !== client.type) {
    const placing = {
      place: entityTypeName(declarations, from.type),
      field: associationName(association),
      foreign: [to],
      isAdding: true,
    };
    yield changing({ ...creating(start, from), ...placing, verb: 'create' });
    // Giving something to a person changes nothing of theirs.
    for (const change of to.type === client.type ? [] : linking(start, 'add', edge))
      yield changing({ ...change, ...placing, verb: 'move' });
  }
  // Without a rule of its own, an association follows the right to update. A list of single associations is changed at their end.
  if (rules === undefined || (!association.single && declaredInverse(declarations, association)?.single)) return;
  if (rules.add.grants !== null)
    for (const change of linking(start, 'add', edge))
      yield changing({ ...change, ...on, verb: 'add', foreign: [from], isAdding: true });
  if (rules.remove.grants !== null && stated === edge)
    for (const change of linking(start, 'remove', edge).filter(({ act }) => act === 'remove'))
      yield changing({ ...change, ...on, verb: 'remove', named: [from, to], foreign: [from, to, edge] });
}

function changing(goal: NamedGoal): NamedGoal {
  return { ...goal, demands: [...goal.demands, ofAnyChange(goal.start)] };
}

function calling(start: Way, { action, name }: FunctionField): NamedGoal {
  const { rules } = start.declarations;
  const demand = { ...ofAnyChange(start), rule: rules ? ruleOfAction(rules, action) : noRule };
  return { verb: 'call', place: name.value, field: null, start, demands: [demand], named: [], foreign: [] };
}

/** No path leads to a visitor, and they meet no `caller`. */
function asVisitor(goal: NamedGoal): NamedGoal {
  const left = (clauses: readonly Clause[]) =>
    clauses.filter(({ caller }) => !caller).map((clause) => mapConditions(clause, withoutIds));
  const all = [...goal.demands, ...goal.named.map((entity) => ofEntity(goal.start, 'read', entity))];
  const demands = all.map(({ rule: { grants, denials }, ...demand }) => ({
    ...demand,
    rule: { grants: grants && left(grants), denials: left(denials) },
  }));
  return { ...goal, demands, named: [] };
}

function abilityOf({ verb, place, field, foreign: [first] }: NamedGoal, plan: Plan, triggerOf: TriggerOf): Ability {
  const { steps, last } = plan;
  const hasTrigger = (start: Way): boolean => triggeredBy({ start }, triggerOf).length > 0;
  const isWatched =
    verb === 'update' && first !== undefined && 'type' in first && Boolean(triggerOf(first.type)?.update);
  const after = steps.map((step) => ({ text: stepText(step), hasTrigger: hasTrigger(step.way) }));
  return { verb, place, field, after, conditions: conditionsOf(plan), hasTrigger: isWatched || hasTrigger(last) };
}

function stepText({ change: { act, place, chosen }, way }: Step): string {
  const { after } = way.only;
  if (after && 'to' in after) {
    const edge = asStated(way.declarations, after);
    if (isClient(way, edge.to))
      return edge.association.single ? `make themselves ${place}` : `add themselves to ${place}`;
    return `${edge.association.single ? 'set' : 'add to'} ${isClient(way, edge.from) ? 'their ' : ''}${place}`;
  }
  const texts = (values: readonly Value[]) =>
    [...Map.groupBy(values, ({ property }) => property)].flatMap(([property, [value]]) => {
      const text = value && valuesText(knownOf(way, value, 'after'));
      return text ? { name: propertyName(property), text } : [];
    });
  if (act === 'set')
    return `set ${place}${texts(chosen)
      .map(({ text }) => ` to ${text}`)
      .join('')}`;
  const stated = texts(way.values.filter(({ entity }) => entity === after)).map(({ name, text }) => `${name} ${text}`);
  return `create ${place}${stated.length === 0 ? '' : ` with ${stated.join(' and ')}`}`;
}

function conditionsOf({ steps, last, values, edges, obstacles }: Plan): readonly string[] {
  const ofValues = values.map((value) => {
    const text = valuesText(knownOf({ values }, value, 'before'));
    return `${nameOfProperty(last, value)} ${text === undefined ? 'meets the rule' : `is ${text}`}`;
  });
  const ofEdges = edges.map((edge) => `${nameOfEdge(last, edge)} is not empty`);
  const ofObstacles = obstacles.flatMap(({ entity: from, where }) =>
    where.flatMap((each) =>
      each.kind === 'associated'
        ? `${nameOfEdge(last, { from, association: declaredAssociation(last.declarations, each.association) })} ${each.where.length === 0 ? 'is empty' : 'meets the rule'}`
        : [],
    ),
  );
  const ofOthers = steps.flatMap(({ change, supplied: [first] }) =>
    first ? `others add ${entityTypeName(last.declarations, first.from.type)} to their ${change.place}` : [],
  );
  return [...new Set([...ofOthers, ...ofValues, ...ofEdges, ...ofObstacles])];
}

/** The values of one property, such as `MEMBER or ADMIN`. Undefined if they cannot be listed. */
function valuesText(known: readonly Value[]): string | undefined {
  const property = known[0]?.property;
  return (
    property &&
    valuesMeeting(property, known)
      ?.map((value) => valueText(property, value))
      .join(' or ')
  );
}
