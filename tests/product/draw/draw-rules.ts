import {
  abstractOf,
  fieldOf,
  fieldsOf,
  namedRights,
  typeOf,
  type App,
  type Condition,
  type EntityType,
  type Field,
  type Property,
  type Rule,
  type Statement,
} from '../model/app.ts';
import { Graph } from '../model/graph.ts';
import { fieldsIn, stepConditions } from '../model/path-steps.ts';
import { QueryDraws } from './draw-queries.ts';
import { withRoles } from './draw-roles.ts';
import type { Draws } from './draws.ts';

/** Draws the rules of a type anew, with those of its properties, associations and lists along paths. */
export function withNewRules(draws: Draws, app: App, name: string): App {
  if (!app.hasRules) return app;
  const rule = (probability: number, richness = 1): Rule =>
    drawRule(draws, app, { type: name, paths: pathsFrom(app, name, draws.pick([2, 2, 3])), probability, richness });
  // If people cannot sign up, little else happens.
  const rarely = name === app.person ? 0.3 : 1;
  const stated = withRoles(draws, app, name, {
    read: rule(0.7 * rarely, rarely),
    write: rule(0.7, 0.6 * rarely),
    create: rule(0.1, 0.3 * rarely),
    update: rule(0.1, 0.5),
    delete: rule(0.3, 0.6),
  });
  const rules = withOpenGrants(draws.aside, stated, app.forgetsGrants ? 0.25 * rarely : 0);
  const withRules = (property: Property): Property => ({
    ...property,
    read: property.name === 'secret' ? rule(0.9) : undefined,
    write: ['size', 'shade', 'secret'].includes(property.name) ? rule(0.25 * rarely, 0.5 * rarely) : undefined,
  });
  // The types of an interface share the rule of the property that they inherit.
  const shared = abstractOf(app, name) && { read: rule(0.9) };
  const redrawn = (type: string, property: Property): Property => {
    if (property.inherited) return property.name === 'secret' ? { ...property, ...shared } : property;
    return type === name ? withRules(property) : property;
  };
  const types = app.types.map((type) => ({
    ...type,
    rules: type.name !== name || (type.isBuiltIn && app.hasAccounts) ? type.rules : rules,
    properties: type.properties.map((property) => redrawn(type.name, property)),
  }));
  const drawn = fieldsOf(app, name)
    .filter(({ type }) => type === name)
    .flatMap((field) => endsWithRules(draws, app, field));
  return {
    ...app,
    types,
    fields: app.fields.map((field) => drawn.find((each) => each.name === field.name) ?? field),
    throughs: app.throughs.map((list) =>
      list.type === name && !list.isBuiltIn ? { ...list, read: rule(0.3, 0.4) } : list,
    ),
  };
}

/** Gives each type its named rights. */
export function withNamedRights(draws: Draws, app: App): App {
  const drawn = (type: string): Rule => {
    const rule = drawRule(draws, app, { type, paths: pathsFrom(app, type, 2), probability: 0.9, richness: 0.7 });
    const grants = rule?.filter(({ isDenial }) => !isDenial);
    return grants?.length === 0 ? undefined : grants;
  };
  const types = app.types.map((type) => ({
    ...type,
    named: Object.fromEntries(namedRights.map((right) => [right, drawn(type.name)])),
  }));
  return { ...app, types };
}

/** Opens what has no grant, unless the author forgets it. A grant to nobody beside `write` would be an error. */
function withOpenGrants(draws: Draws, rules: EntityType['rules'], forgetting: number): EntityType['rules'] {
  const opened = (rule: Rule = []): Rule =>
    rule.some(({ isDenial }) => !isDenial) || draws.chance(forgetting) ? rule : [...rule, { paths: ['everybody'] }];
  const adding = (rule: Rule): Rule => rule?.filter(({ paths }) => paths.length > 0);
  return {
    read: opened(rules.read),
    write: opened(rules.write),
    create: adding(rules.create),
    update: adding(rules.update),
    delete: adding(rules.delete),
  };
}

/** Both ends of an association with new rules. Nothing, if its rules are drawn at the other end or are built in. */
function endsWithRules(draws: Draws, app: App, field: Field): readonly Field[] {
  if (
    field.isBuiltIn
      ? app.hasAccounts || !['likes', 'author', 'friends'].includes(field.name)
      : field.name.endsWith('Of')
  )
    return [];
  const rule = ({ type, to }: Field, probability: number, richness: number): Rule => {
    const ofTarget = pathsFrom(app, to, 1).map((path) => (path === 'self' ? 'target' : `target.${path}`));
    return drawRule(draws, app, { type, paths: [...pathsFrom(app, type, 1), ...ofTarget], probability, richness });
  };
  const ends = [...new Set([field, fieldOf(app, field.inverse)])].map((end) => ({
    ...end,
    read: undefined,
    add: undefined,
    remove: undefined,
  }));
  // All rules of an association stand at one end.
  const stating = draws.pick(
    ends.filter(({ isUndeclared, type }) => !isUndeclared && abstractOf(app, type)?.kind !== 'union'),
  );
  const changing = field.isBuiltIn ? {} : { add: rule(stating, 0.3, 0.5), remove: rule(stating, 0.3, 0.5) };
  const read = ends.length === 1 ? rule(stating, 0.5, 2) : rule(stating, abstractOf(app, field.type) ? 0.7 : 0.3, 0.7);
  return ends.map((end) => (end === stating ? { ...end, ...changing, read } : end));
}

interface Place {
  /** The type that conditions are about. */
  readonly type: string;
  readonly paths: readonly string[];
  /** That of a grant without a condition. */
  readonly probability: number;
  /** Multiplies the probabilities of the other statements. */
  readonly richness: number;
}

export function drawRule(draws: Draws, app: App, { type, paths: plain, probability, richness }: Place): Rule {
  const paths = draws.hasRoles ? withRicherPaths(draws, app, plain) : plain;
  const singles = fieldsOf(app, type).filter(({ isSingle, to }) => isSingle && !abstractOf(app, to));
  // A condition that an association is missing may hold halfway through a deletion.
  const condition = (): Condition =>
    singles.length > 0 && draws.chance(0.2)
      ? { kind: 'unset', field: draws.pick(singles).name }
      : new QueryDraws(draws, new Graph(app), { isForRule: true }).ruleCondition(type);
  const some = (among: readonly string[]): string[] => [
    ...new Set([...draws.some(0.8, among.slice(0, 1)), ...draws.some(Math.min(0.5, 2 / among.length), among)]),
  ];
  const conditional = (among: readonly string[]): Statement => ({
    paths: among.length === 0 || draws.chance(0.5) ? ['everybody'] : some(among),
    // Several types have no conditions in common.
    where: abstractOf(app, type) ? undefined : condition(),
  });
  const passesNoList = (path: string): boolean =>
    fieldsIn(path)
      .slice(0, -1)
      .every((name) => fieldOf(app, name).isSingle);
  const deniable = draws.shuffled(paths).filter((path) => draws.hasRoles || passesNoList(path));
  const onCaller = (among: readonly string[], likelihood: number, isDenial: boolean): Statement | undefined => {
    if (draws.isOfEarlySeed || !draws.chance(richness * likelihood)) return undefined;
    const caller = new QueryDraws(draws, new Graph(app), { isForRule: true }).condition(app.person);
    return { ...(draws.chance(0.3) ? conditional(among) : { paths: ['everybody'] }), caller, isDenial };
  };
  const isGranted = draws.chance(probability);
  const statements = [
    isGranted ? { paths: draws.chance(0.05) ? ['everybody'] : some(paths) } : undefined,
    draws.maybe(richness * (isGranted ? 0.6 : 0.2), () => conditional(paths)),
    draws.maybe(richness * (isGranted ? 0.2 : 0), () => conditional(paths)),
    draws.maybe(richness * 0.2, () => ({ paths: some(deniable), isDenial: true })),
    draws.maybe(richness * 0.2, () => ({ ...conditional(deniable), isDenial: true })),
    onCaller(paths, isGranted ? 0.4 : 0.05, false),
    onCaller(deniable, 0.15, true),
  ].filter((statement) => statement !== undefined);
  return statements.length === 0 ? undefined : statements;
}

/** Adds `signedIn` and a long path, and gives conditions to some steps. */
function withRicherPaths(draws: Draws, app: App, paths: readonly string[]): readonly string[] {
  const detours = pathsFrom(app, app.person, 2).filter((path) => path.includes('.'));
  const beginnings = draws.shuffled(paths.filter((path) => path !== 'self')).slice(0, 1);
  const long = beginnings.map((path) =>
    [path, draws.pick(detours), draws.pick(detours), draws.pick(detours)].join('.'),
  );
  return [...paths, ...draws.some(0.4, ['signedIn', ...long])].map((path) => withStepConditions(draws, app, path));
}

export function withStepConditions(draws: Draws, app: App, path: string): string {
  const withCondition = (step: string): string => {
    const hasShade = fieldsIn(step).some((name) =>
      typeOf(app, fieldOf(app, name).to).properties.some(({ kind }) => kind === 'Shade'),
    );
    return draws.hasRoles && hasShade && draws.chance(0.3)
      ? `${step}(${draws.pick(Object.keys(stepConditions))})`
      : step;
  };
  return path.split('.').map(withCondition).join('.');
}

/** The rule of a function. */
export function drawCallRule(draws: Draws, app: App): Rule {
  const caller = (): Condition => new QueryDraws(draws, new Graph(app), { isForRule: true }).condition(app.person);
  return [
    { paths: draws.pick([[], ['signedIn'], ['signedIn'], ['everybody']]) },
    ...draws.some(0.4, [true, false]).map((isDenial) => ({ paths: ['signedIn'], caller: caller(), isDenial })),
  ];
}

/** The paths that lead from a type to people, the shortest first. */
export function pathsFrom(app: App, type: string, stepsMax: number): readonly string[] {
  const further = (stepsMax === 0 ? [] : fieldsOf(app, type)).flatMap(({ name, to }) =>
    pathsFrom(app, to, stepsMax - 1).map((path) => (path === 'self' ? name : `${name}.${path}`)),
  );
  return [...(type === app.person ? ['self'] : []), ...further];
}
