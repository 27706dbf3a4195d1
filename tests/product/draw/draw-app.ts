import { freeTypes } from '#tests/support/graphs/built-in-names.ts';
import {
  fieldOf,
  fieldsOf,
  longText,
  propertyOf,
  type App,
  type Condition,
  type EntityType,
  type Field,
  type Property,
  type Rule,
  type Through,
} from '../model/app.ts';
import { withConditions, withFields, withLists, withoutStatements } from '../model/features.ts';
import { newNames, storedAssociationType } from '../site/names.ts';
import { withInheritedGrants, withoutInvalidGrants } from './draw-inherited.ts';
import { withThrough } from './draw-paths.ts';
import { withRepeatedSteps } from './draw-repeated.ts';
import { withConditionsAfter, withMemberships } from './draw-roles.ts';
import { drawCallRule, withNamedRights, withNewRules } from './draw-rules.ts';
import { withNullableRequired, withSpellings } from './draw-spellings.ts';
import type { Draws } from './draws.ts';

export function drawApp(draws: Draws): App {
  const [isSocial, hasAccounts] = [draws.chance(0.4), draws.chance(0.5)];
  const person = isSocial ? 'User' : 'Member';
  const own = ['Tool', 'Loan', 'Note'].slice(0, draws.between(2, 3));
  const types = [...(isSocial ? socialTypes(hasAccounts) : [member]), ...own.map((name) => drawType(draws, name))];
  const fields = [
    ...(isSocial ? socialFields(hasAccounts) : []),
    ...own.flatMap((type, nth) => drawFields(draws, { type, person, earlier: own.slice(0, nth) })),
  ];
  const hasRules = hasAccounts || draws.chance(0.9);
  let app: App = {
    isSocial,
    hasAccounts,
    hasRules,
    hasRoles: draws.hasRoles,
    forgetsGrants: hasRules && draws.isOfLateSeed && draws.aside.chance(0.6),
    person,
    types,
    abstractTypes: [],
    fields,
    throughs: isSocial ? [notices(hasAccounts)] : [],
    renamed: [],
    namesakes: [],
  };
  if (hasRules && draws.hasRoles) app = { ...app, call: drawCallRule(draws, app) };
  if (hasRules && draws.hasRoles && draws.chance(0.7)) app = withMemberships(draws, app);
  if (draws.chance(0.6)) app = withSymmetric(app, draws.pick([person, 'Tool']));
  // The last type may be purged, so it is a member of no abstract type.
  if (own.length > 2 && draws.chance(0.7)) app = withInterface(draws, app);
  if (draws.chance(0.4)) app = withUnion(draws, app, draws.pick(own.slice(1)));
  for (let left = draws.between(1, 5); left > 0; left--) app = withThrough(draws, app);
  for (const { name } of types)
    app = withNewRules(draws, draws.chance(0.7) ? withComputed(draws, app, name) : app, name);
  for (const { name, kind } of app.abstractTypes) if (kind === 'interface') app = withNewRules(draws, app, name);
  if (hasRules && draws.hasNamedRights) app = withNamedRights(draws.aside, app);
  for (const { name } of [...types, ...app.abstractTypes]) app = withInheritedGrants(draws.aside, app, name);
  for (const name of draws.some(0.5, own))
    app = withType(app, name, ({ properties }) => ({
      guard: { counted: properties.find((each) => each.name === 'tally')?.computed?.list },
    }));
  if (draws.hasCombinations) for (const name of own) app = withCombination(draws.aside, app, name);
  if (draws.hasConditionsAfter && app.hasMemberships) app = withConditionsAfter(draws.aside, app);
  if (hasRules && draws.hasRepeatedSteps && draws.aside.chance(0.6)) app = withRepeatedSteps(draws.aside, app);
  if (draws.hasNullableRequired) app = withNullableRequired(draws.aside.aside.aside.aside, app);
  // The audit at the end of a run draws from the first two streams aside.
  return { ...withSpellings(draws.aside.aside.aside, app), namesakes: drawNamesakes(draws.aside, app) };
}

/** Few are entity types, since each of these slows down the start of a node. */
function drawNamesakes(draws: Draws, { isSocial }: App): App['namesakes'] {
  // Requests name the generated inputs of users and statuses.
  const names = draws.some(
    0.5,
    freeTypes.filter((name) => !isSocial || !/User|Status/.test(name)),
  );
  const entities = new Set(['Job', draws.pick(names), draws.pick(names)]);
  return names.map((name) => ({
    name,
    kind: entities.has(name) ? 'entity' : draws.pick(['type', 'input', 'enum'] as const),
  }));
}

/** The ways in which the author of an app changes its schema. */
export const schemaChanges = {
  '@was': (draws: Draws, app: App): App => {
    const names = [...newNames.keys()].filter((name) => !app.renamed.includes(name));
    return {
      ...app,
      renamed: [...app.renamed, ...draws.some(0.5, names).filter((name) => name !== 'handle' || !app.isSocial)],
    };
  },
  'a new default': (draws: Draws, app: App): App => {
    const type = draws.pick(['Tool', 'Loan']);
    const former = `${type}.size with the default ${propertyOf(app, type, 'size').default ?? null}`;
    return withType(abandoning(app, former), type, ({ properties }) => ({
      properties: properties.map((each) => (each.name === 'size' ? { ...each, default: draws.below(5) } : each)),
    }));
  },
  'a new rule': (draws: Draws, app: App): App => {
    const { name } = draws.pick(app.types);
    return withInheritedGrants(draws.aside, withoutInvalidGrants(withNewRules(draws, app, name)), name);
  },
  'a new list along paths': withThrough,
  'a new computed property': (draws: Draws, app: App): App => withComputed(draws, app, draws.pick(app.types).name),
};

/** The lists that can become single associations. */
export function possibleSingles(app: App): Field[] {
  return manyToMany(app).filter(({ name, hasRank }) => /(Fans|Peers|crew)$/.test(name) && !hasRank);
}

export function manyToMany(app: App): Field[] {
  return app.fields.filter(
    ({ inverse, isSingle, isUndeclared }) => !isUndeclared && !isSingle && !fieldOf(app, inverse).isSingle,
  );
}

/** A list becomes a single association. The conditions of rules about it take the form that this needs. */
export function withSingle(app: App, field: string): App {
  const single = withFields(({ name }) => (name === field ? { isSingle: true } : {}))(app);
  return withConditions((part) => ('to' in part && part.field === field ? { ...part, kind: 'leadsTo' } : part))(
    abandoning(single, `${storedAssociationType(app, fieldOf(app, field)).replace('.inverse', '')} as a list`),
  );
}

function abandoning(app: App, data: string): App {
  return { ...app, abandoned: [...(app.abandoned ?? []), data] };
}

/** Removes the property `secret` from all types, and the statements and the conditions of steps that name it. */
export function withoutSecrets(app: App): App {
  const plain = (paths: readonly string[]) => [
    ...new Set(paths.map((path) => path.replaceAll(/\([^)]*secret.*?\)/g, ''))),
  ];
  const changed = withLists(({ paths, except }) => ({ paths: plain(paths), except: plain(except) }))(app);
  const { types, ...rest } = withoutStatements((_, statement) => JSON.stringify(statement).includes('"secret"'))(
    changed,
  );
  return withoutInvalidGrants({
    ...rest,
    types: types.map((type) => ({ ...type, properties: type.properties.filter(({ name }) => name !== 'secret') })),
  });
}

/** Removes a type, and all that names one of its associations. */
export function withoutType(app: App, removed: string): App {
  const names = new Set(
    app.fields.filter(({ type, to }) => type === removed || to === removed).map(({ name }) => name),
  );
  const stays = (part: object): boolean =>
    JSON.stringify(part)
      .split(/\W/)
      .every((word) => word !== removed && !names.has(word));
  for (const list of app.throughs) if (!stays(list)) names.add(list.name);
  const { types, fields, throughs, call } = withoutStatements((_, statement) => !stays(statement))(app);
  const kept = types.map((type) => ({
    ...type,
    properties: type.properties.filter(stays),
    guard: type.guard && !stays(type.guard) ? { counted: undefined } : type.guard,
  }));
  return withoutInvalidGrants({
    ...app,
    call,
    types: kept.filter(stays),
    fields: fields.filter(stays),
    throughs: throughs.filter(stays),
  });
}

const tag: Property = { name: 'tag', kind: 'String', isIndexed: true };
const secret: Property = { name: 'secret', kind: 'Int', isIndexed: true };
const text = (name: string, isBuiltIn: boolean): Property => ({ name, kind: 'String', isRequired: true, isBuiltIn });
const member: EntityType = {
  name: 'Member',
  key: 'handle',
  properties: [text('handle', false), tag, secret],
  rules: {},
};

const grant = (...paths: string[]): Rule => [{ paths }];

function socialTypes(hasAccounts: boolean): readonly EntityType[] {
  const ofUser = { write: grant('self') };
  const ofStatus = {
    write: grant('author'),
    read: [{ paths: ['author.blocked', 'author.blockedBy'], isDenial: true }],
  };
  const properties = [text('handle', true), text('name', true), tag, secret];
  return [
    { name: 'User', isBuiltIn: true, key: 'handle', properties, rules: hasAccounts ? ofUser : {} },
    { name: 'Status', isBuiltIn: true, properties: [text('text', true), tag], rules: hasAccounts ? ofStatus : {} },
  ];
}

function socialFields(hasAccounts: boolean): readonly Field[] {
  const [self, either] = [
    { add: grant('self'), remove: grant('self') },
    { add: grant(), remove: grant('self', 'target') },
  ];
  const user = (name: string, association: string, more = {}): End => ({ type: 'User', name, association, ...more });
  const status = (name: string, association: string, more = {}): End => ({
    ...user(name, association, more),
    type: 'Status',
  });
  const friends = user('friends', 'friend', hasAccounts ? either : {});
  const ofAccounts = [
    ...joined(
      user('friendRequests', 'askedby', { ...either, read: grant('self', 'target') }),
      user('askedFriends', 'asks'),
    ),
    ...joined(
      user('blocked', 'blocks', { ...self, read: grant('self') }),
      user('blockedBy', 'blockedby', { isUndeclared: true }),
    ),
    ...joined(
      user('muted', 'mutes', { ...self, read: grant('self') }),
      user('mutedBy', 'mutedby', { isUndeclared: true }),
    ),
  ];
  return [
    ...joined(friends, friends).slice(1),
    ...joined(status('author', 'postedby', { isSingle: true }), user('statuses', 'posted')),
    ...joined(user('likes', 'likes', hasAccounts ? self : {}), status('likedBy', 'likedby')),
    ...joined(status('inReplyTo', 'repliesto', { isSingle: true }), status('replies', 'repliedby')),
    ...(hasAccounts ? ofAccounts : []),
  ].map((field) => ({ ...field, isBuiltIn: true }));
}

function notices(hasAccounts: boolean): Through {
  const paths = [...(hasAccounts ? ['friendRequests'] : []), 'friends', 'statuses.likedBy', 'statuses.replies'];
  const except = [
    'self',
    'statuses',
    ...(hasAccounts ? ['blocked', 'blocked.statuses', 'muted', 'muted.statuses'] : []),
  ];
  return {
    type: 'User',
    name: 'notices',
    to: 'Entity',
    paths,
    except,
    repeats: true,
    isBuiltIn: true,
    read: hasAccounts ? grant('self') : undefined,
  };
}

type End = Omit<Field, 'to' | 'inverse'>;

function joined(one: End, other: End): readonly Field[] {
  return [
    { ...one, to: other.type, inverse: other.name },
    { ...other, to: one.type, inverse: one.name },
  ];
}

function drawType(draws: Draws, name: string): EntityType {
  const key = draws.maybe(0.7, () => 'code');
  const [max, fallback] = [draws.maybe(0.5, () => 8), draws.maybe(0.4, () => draws.below(5))];
  const searchWeight = draws.aside.maybe(0.7, () => draws.aside.pick([1, 3]));
  const properties: Property[] = [
    tag,
    ...(key === undefined ? [] : [text(key, false)]),
    { name: 'size', kind: 'Int', isIndexed: true, isRequired: draws.chance(0.3), max, default: fallback },
    { name: 'shade', kind: 'Shade', isIndexed: true, default: draws.maybe(0.3, () => 'MID') },
    { name: 'title', kind: 'String', isIndexed: true, isSearched: true, searchWeight },
    { name: longText, kind: 'String', maxLength: 100_000, isSearched: searchWeight === 3 },
    ...draws.some<Property>(0.5, [
      draws.hasPrivateDefaults ? { ...secret, default: draws.aside.maybe(0.8, () => draws.aside.below(10)) } : secret,
      { name: 'slot', kind: 'String', isUnique: true },
      { name: 'cover', kind: 'Picture' },
      { name: 'due', kind: 'DateTime', isIndexed: true },
    ]),
  ];
  return { name, key, properties, rules: {} };
}

/** Only associations to earlier types are required or cascade, so every entity can be created and deleted. */
function drawFields(
  draws: Draws,
  { type, person, earlier }: { type: string; person: string; earlier: string[] },
): Field[] {
  const link = (role: string, to: string, own: Partial<End>, isBackSingle = false): readonly Field[] => {
    const [name, association] = [`${type.toLowerCase()}${role}`, `${role.toLowerCase()}${earlier.length}`];
    const back = {
      type: to,
      name: `${name}Of`,
      association: `${association}back`,
      isSingle: isBackSingle,
      isUndeclared: own.isOneWay ?? false,
      hasRank: own.hasRank ?? false,
    };
    return joined({ type, name, association, ...own }, back);
  };

  return [
    link('Owner', person, drawDependent(draws)),
    ...draws.some(0.6, [link('Fans', person, { hasRank: draws.chance(0.5) })]),
    ...draws.some(0.2, [link('Pals', person, { isOneWay: true })]),
    ...draws.some(0.3, [link('Peers', draws.pick([type, ...earlier]), {})]),
    ...(earlier.length === 0 ? [] : [link('Parent', draws.pick(earlier), drawDependent(draws))]),
    ...draws.some(0.2, [link('Twin', draws.pick([person, ...earlier]), { isSingle: true }, true)]),
  ].flat();
}

function drawDependent(draws: Draws): Partial<End> {
  const isRequired = draws.chance(0.4);
  const onDelete = draws.pick([
    'CASCADE',
    'CASCADE',
    'CASCADE',
    'CASCADE',
    'RESTRICT',
    isRequired ? 'CASCADE' : 'DETACH',
  ] as const);
  return { isSingle: true, isRequired, onDelete };
}

function withSymmetric(app: App, type: string): App {
  return { ...app, fields: [...app.fields, { type, name: 'mates', to: type, association: 'mate', inverse: 'mates' }] };
}

/** Two types inherit two properties and a list of people. */
function withInterface(draws: Draws, app: App): App {
  const members = ['Tool', 'Loan'];
  const crew = joined(
    { type: 'Thing', name: 'crew', association: 'crewedby' },
    { type: app.person, name: 'crewOf', association: 'crews' },
  );
  const inherit = ({ properties }: EntityType): Partial<EntityType> => ({
    properties: [
      { ...tag, inherited: 'silently' },
      { ...secret, inherited: draws.chance(0.3) ? 'repeated' : 'silently' },
      ...properties.filter((each) => each !== tag && each.name !== secret.name),
    ],
  });
  return {
    ...members.reduce((changed, name) => withType(changed, name, inherit), app),
    abstractTypes: [...app.abstractTypes, { name: 'Thing', kind: 'interface', members }],
    fields: [...app.fields, ...crew],
  };
}

/** The entities of a type are about a person or a tool. */
function withUnion(draws: Draws, app: App, type: string): App {
  const topic = joined(
    { type, name: 'topic', association: 'about', ...drawDependent(draws) },
    { type: 'Topic', name: 'topicOf', association: 'aboutback' },
  );
  return {
    ...app,
    abstractTypes: [...app.abstractTypes, { name: 'Topic', kind: 'union', members: [app.person, 'Tool'] }],
    fields: [...app.fields, ...topic],
  };
}

export function withType(app: App, name: string, change: (type: EntityType) => Partial<EntityType>): App {
  return { ...app, types: app.types.map((type) => (type.name === name ? { ...type, ...change(type) } : type)) };
}

/** With an optional association, the result of `undelete` would depend on the order of its rows. */
function withCombination(draws: Draws, app: App, type: string): App {
  if (app.hasMemberships && type === 'Loan') return app;
  const required = fieldsOf(app, type).flatMap(({ name, isRequired }) => (isRequired ? name : []));
  const fields = draws.some(0.8, required);
  const properties = fields.length === 0 ? ['title', 'shade'] : [draws.pick(['title', 'shade'])];
  return withType(app, type, () => ({ combination: draws.maybe(0.6, () => ({ properties, fields })) }));
}

function conditionOfEntry(draws: Draws): Condition {
  const ofSize: Condition = { kind: 'value', property: 'size', operator: 'gte', value: draws.between(1, 6) };
  const ofShade: Condition = { kind: 'value', property: 'shade', operator: 'eq', value: 'MID' };
  return draws.pick<Condition>([ofSize, { kind: 'not', of: [ofShade] }, { kind: 'or', of: [ofSize, ofShade] }]);
}

function withComputed(draws: Draws, app: App, type: string): App {
  const lists = fieldsOf(app, type).filter(({ name, isSingle }) => !isSingle && /(Owner|Parent)Of$/.test(name));
  if (lists.length === 0) return app;
  const of = (by: NonNullable<Property['computed']>['by'], where?: Condition) => ({
    isIndexed: true,
    computed: { by, list: draws.pick(lists).name, where },
  });
  const drawn = draws.some<Property>(0.6, [
    { name: 'tally', kind: 'Int', isRequired: true, ...of('count') },
    { name: 'amount', kind: 'Int', isRequired: true, ...of('sum') },
    { name: 'mean', kind: 'Float', ...of('avg') },
  ]);
  if (draws.hasComputedConditions)
    drawn.push(
      ...draws.some<Property>(0.6, [
        { name: 'chosen', kind: 'Int', isRequired: true, ...of('count', conditionOfEntry(draws)) },
        {
          name: 'least',
          kind: 'Int',
          ...of(
            'min',
            draws.maybe(0.5, () => conditionOfEntry(draws)),
          ),
        },
        {
          name: 'greatest',
          kind: 'Int',
          ...of(
            'max',
            draws.maybe(0.5, () => conditionOfEntry(draws)),
          ),
        },
      ]),
    );
  return withType(app, type, ({ properties }) => ({
    properties: [...properties, ...drawn.filter(({ name }) => properties.every((each) => each.name !== name))],
  }));
}
