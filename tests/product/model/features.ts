/** Apps without one of their features. A feature has only been tested if the model would have answered otherwise without it. */
import {
  abstractOf,
  fieldOf,
  isNamedRight,
  namedRights,
  partsOfStatement,
  throughOf,
  type App,
  type Condition,
  type Field,
  type Rule,
  type Statement,
  type Through,
} from './app.ts';
import { allPartsOf, partsOf } from './conditions.ts';
import { inheritedBy } from './inheritance.ts';
import { fieldsIn, hasConditions } from './path-steps.ts';

type Place = 'type' | 'named right' | 'property' | 'association' | 'list' | 'function';
type Without = (app: App) => App;

export const withoutForReads = {
  'a read by a condition on a property': withoutConditions(['value']),
  'a read by a condition on a single association': withoutConditions(['leadsTo', 'unset']),
  'a read by a condition on a list': withoutConditions(['some', 'none', 'every']),
  'a read by a condition with or or not': withoutConditions(['or', 'not']),
  'a read by a condition on the caller': withoutStatements((_, { caller }) => caller !== undefined),
  'a read by everybody': withoutPaths(/^everybody$/),
  'a read by an inherited grant': withoutInherited('type'),
  'a property that is read by an inherited grant': withoutInherited('property'),
  'an association that is read by an inherited grant': withoutInherited('association'),
  'a denied entity': withoutRules('type', ({ isDenial }) => isDenial === true),
  'a denied property': withoutRules('property', ({ isDenial }) => isDenial === true),
  'a denied association': withoutRules('association', ({ isDenial }) => isDenial === true),
  'a hidden association': withoutRules('association'),
  'an association that its target reads': withoutPaths(/^target/),
  'an association that a condition hides': withoutRules('association', ({ where }) => where !== undefined),
  'a hidden symmetric association': withFields(({ name, inverse }) => (name === inverse ? { read: undefined } : {})),
  'a hidden association of an interface': withFields(({ type, to }, app) =>
    [type, to].some((end) => abstractOf(app, end)?.kind === 'interface') ? { read: undefined } : {},
  ),
  'a mute': withLists(({ except }) => ({ except: except.filter((path) => !path.startsWith('muted')) })),
  'a hidden list along paths': withoutRules('list'),
  'several paths': withLists(({ paths }) => ({ paths: paths.slice(0, 1) })),
  except: withLists(() => ({ except: [] })),
  repeats: withLists(() => ({ repeats: false })),
  'a repeated step': withLists(({ paths }) => ({ paths: paths.map((path) => path.replaceAll('+', '')) })),
  'a step along other paths': withLists(({ paths }, app) => ({
    paths: paths.filter((path) => !fieldsIn(path).some((step) => throughOf(app, step))),
  })),
} satisfies Record<string, Without>;

export const withoutForChanges = {
  'a change by a condition': withoutStatements((right, { where }) => right !== 'read' && where !== undefined),
  'a change by a condition on the caller': withoutStatements(
    (right, { caller }) => right !== 'read' && caller !== undefined,
  ),
  'a change by everybody': withoutStatements((right, { paths }) => right !== 'read' && paths.includes('everybody')),
  'a change by an inherited grant': withoutStatements(
    (right, { inherits }) => right !== 'read' && inherits !== undefined,
  ),
  'a denied change of an entity': withoutDenials(['write', 'create', 'update', 'delete'], 'type'),
  'a denied change of an association': withoutDenials(['add', 'remove'], 'association'),
  'a protected property': withoutStatements((right, _, place) => right === 'write' && place === 'property'),
} satisfies Record<string, Without>;

/** Each of these is in few apps. So `rules.test.ts`, which tries the most, checks that they occur. */
export const withoutForRoleReads = {
  'a read by isMe': withoutRules('type', (each) => !each.isDenial && hasIsMe(each)),
  'a denial by isMe': withoutStatements((_, each) => each.isDenial === true && hasIsMe(each)),
  'a property that isMe decides': withoutRules('property', hasIsMe),
  'an association that isMe decides': withoutRules('association', hasIsMe),
  'a read by a step with a condition': withoutStatements((_, each) => pathsOf(each).some(hasConditions)),
  'a read by signedIn': withoutPaths(/^signedIn$/),
  'a read by a path of more than five steps': withoutPaths(/(\..*){5}/),
  'a denial through a list': (app) =>
    withoutStatements((_, each) => each.isDenial === true && passesList(app, each))(app),
  'a condition or denial that is inherited through a list': (app) =>
    withoutStatements(
      (_, each) =>
        each.inherits !== undefined &&
        passesList(app, each) &&
        inheritedBy(app, each.inherits).some(({ where, isDenial }) => where !== undefined || isDenial),
    )(app),
} satisfies Record<string, Without>;

export const withoutForRepeatedReads = {
  'a read by a repeated step': withoutRepetitions((each, place) => place === 'type' && !each.isDenial),
  'a denial by a repeated step': withoutRepetitions(({ isDenial }) => isDenial === true),
  'a right that is inherited through a repeated step': withoutRepetitions(({ inherits }) => inherits !== undefined),
} satisfies Record<string, Without>;

export const withoutForListReads = {
  'a condition of a last step': withoutListConditions('paths', /\([^(]*\)$/),
  'a condition of an earlier step': withoutListConditions('paths', /\([^(]*\)(?=\.)/g),
  'a condition of a repeated step': withoutListConditions('paths', /(?<=\+)\(.*?\)/g),
  'a condition of a step along other paths': withoutListConditions('paths', /(?<=reach\d)\(.*?\)/g),
  'a condition in except': withoutListConditions('except', /\(.*?\)/g),
} satisfies Record<string, Without>;

export const withoutForRoleChanges = {
  'an update by a condition for afterwards': withRules((rule) => rule?.map((each) => ({ ...each, after: undefined }))),
  'a change by isMe': withoutStatements((right, each) => right !== 'read' && hasIsMe(each)),
  'a change by a step with a condition': withoutStatements(
    (right, each) => right !== 'read' && pathsOf(each).some(hasConditions),
  ),
} satisfies Record<string, Without>;

export const withoutForNamedReads = {
  'a read by a named right': withoutRules('type', (each) => !each.isDenial && usesNamedRight(each)),
  'a denial by a named right': withoutStatements((_, each) => each.isDenial === true && usesNamedRight(each)),
  'a property that a named right decides': withoutRules('property', usesNamedRight),
  'an association that a named right decides': withoutRules('association', usesNamedRight),
  'a named right that uses another': withoutRules('named right', usesNamedRight),
  'a read that and narrows': withoutJoinedParts(({ isDenial }) => !isDenial),
  'a denial that and narrows': withoutJoinedParts(({ isDenial }) => isDenial === true),
} satisfies Record<string, Without>;

export const withoutForNamedChanges = {
  'a change by a named right': withoutStatements(
    (right, each, place) => right !== 'read' && place !== 'named right' && usesNamedRight(each),
  ),
  'a change that and narrows': withoutJoinedParts((_, right, place) => right !== 'read' && place !== 'named right'),
} satisfies Record<string, Without>;

/** For each feature that the app has, the app without it. */
export function appsWithoutFeatures(app: App): Map<string, App> {
  const whole = JSON.stringify(withRules((rule) => rule)(app));
  const all = Object.entries({ ...withoutForReads, ...withoutForChanges });
  const apps = all.map(([feature, without]) => [feature, without(app)] as const);
  return new Map(apps.filter(([, lacking]) => JSON.stringify(withRules((rule) => rule)(lacking)) !== whole));
}

function withoutConditions(kinds: readonly string[]): Without {
  return withoutStatements(
    (_, { where }) => where !== undefined && partsOf(where).some(({ kind }) => kinds.includes(kind)),
  );
}

function withoutPaths(pattern: RegExp): Without {
  return withRules((rule) =>
    rule?.map((each) => ({ ...each, paths: each.paths.filter((path) => !pattern.test(path)) })),
  );
}

function withoutRules(at: Place, isDropped: (statement: Statement) => boolean = () => true): Without {
  return withoutStatements((_, statement, place) => place === at && isDropped(statement));
}

function withoutInherited(at: Place): Without {
  return withoutRules(at, ({ inherits }) => inherits !== undefined);
}

/** Each repeated step of these statements is taken only once. */
export function withoutRepetitions(isConcerned: (statement: Statement, place: Place) => boolean): Without {
  const once = ({ paths, inherits, and, ...rest }: Statement): Statement => ({
    ...rest,
    paths: paths.map((path) => path.replace('+', '')),
    inherits: inherits && { ...inherits, path: inherits.path.replace('+', '') },
    and: and?.map(once),
  });
  return withRules((rule, _, place) => rule?.map((each) => (isConcerned(each, place) ? once(each) : each)));
}

function withoutJoinedParts(isConcerned: (statement: Statement, right: string, place: Place) => boolean): Without {
  return withRules((rule, right, place) =>
    rule?.map((each) => (isConcerned(each, right, place) ? { ...each, and: undefined } : each)),
  );
}

function usesNamedRight(statement: Statement): boolean {
  return partsOfStatement(statement).some(({ inherits }) => inherits !== undefined && isNamedRight(inherits.right));
}

function withoutDenials(rights: readonly string[], at: Place): Without {
  return withoutStatements((right, { isDenial }, place) => place === at && isDenial === true && rights.includes(right));
}

export function withoutStatements(isDropped: (right: string, statement: Statement, place: Place) => boolean): Without {
  return withRules((rule, right, place) => {
    const kept = rule?.filter((statement) => !isDropped(right, statement, place));
    return kept?.length === 0 ? undefined : kept;
  });
}

export function withRules(change: (rule: Rule, right: string, place: Place) => Rule): Without {
  const at = <Right extends string>(place: Place, rules: { readonly [Each in Right]?: Rule }, ...rights: Right[]) =>
    Object.fromEntries(rights.map((right) => [right, change(rules[right], right, place)]));
  return (app) => ({
    ...app,
    types: app.types.map((type) => ({
      ...type,
      rules: at('type', type.rules, 'read', 'write', 'create', 'update', 'delete'),
      named: type.named && at('named right', type.named, ...namedRights),
      properties: type.properties.map((property) => ({ ...property, ...at('property', property, 'read', 'write') })),
    })),
    fields: app.fields.map((field) => ({ ...field, ...at('association', field, 'read', 'add', 'remove') })),
    ...at('function', app, 'call'),
    throughs: app.throughs.map((list) => ({ ...list, ...at('list', list, 'read') })),
  });
}

/** Changes each part of each condition of the rules, the inner parts first. */
export function withConditions(change: (part: Condition) => Condition): Without {
  const changed = (where: Condition): Condition => {
    if (where.kind === 'not') return change({ ...where, of: [changed(where.of[0])] });
    if ('of' in where) return change({ ...where, of: where.of.map(changed) });
    return change('to' in where ? { ...where, to: changed(where.to) } : where);
  };
  return withRules((rule) =>
    rule?.map((each) => ({
      ...each,
      where: each.where && changed(each.where),
      after: each.after && changed(each.after),
      caller: each.caller && changed(each.caller),
    })),
  );
}

function withoutListConditions(argument: 'paths' | 'except', pattern: RegExp): Without {
  return withLists((list) => ({ [argument]: list[argument].map((path) => path.replace(pattern, '')) }));
}

export function withLists(change: (list: Through, app: App) => Partial<Through>): Without {
  return (app) => ({ ...app, throughs: app.throughs.map((list) => ({ ...list, ...change(list, app) })) });
}

export function withFields(change: (field: Field, app: App) => Partial<Field>): Without {
  return (app) => ({ ...app, fields: app.fields.map((field) => ({ ...field, ...change(field, app) })) });
}

/** The lists after which a path of a rule goes on. */
export function followedLists({ types, fields, throughs }: App): ReadonlySet<string> {
  const rules = [
    ...types.flatMap((type) => [
      ...Object.values({ ...type.rules, ...type.named }),
      ...type.properties.flatMap(({ read, write }) => [read, write]),
    ]),
    ...fields.flatMap(({ read, add, remove }) => [read, add, remove]),
    ...throughs.map(({ read }) => read),
  ];
  return new Set(rules.flatMap((rule = []) => rule.flatMap(partsOfStatement).flatMap(followedBy)));
}

function followedBy({ paths, inherits }: Statement): string[] {
  return inherits ? fieldsIn(inherits.path) : paths.flatMap((path) => fieldsIn(path).slice(0, -1));
}

function passesList(app: App, statement: Statement): boolean {
  return followedBy(statement).some((name) => !fieldOf(app, name).isSingle);
}

function pathsOf({ paths, inherits }: Statement): readonly string[] {
  return inherits ? [inherits.path] : paths;
}

function hasIsMe({ where }: Statement): boolean {
  return allPartsOf(where).some(({ kind }) => kind === 'isMe');
}
