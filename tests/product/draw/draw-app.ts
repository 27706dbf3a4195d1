import {
  fieldsOf,
  longText,
  type App,
  type EntityType,
  type Field,
  type Property,
  type Rule,
  type Through,
} from '../model/app.ts';
import { withoutStatements } from '../model/features.ts';
import { newNames } from '../site/names.ts';
import { withThrough } from './draw-paths.ts';
import { withNewRules } from './draw-rules.ts';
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
  let app: App = {
    isSocial,
    hasAccounts,
    hasRules: hasAccounts || draws.chance(0.9),
    person,
    types,
    fields,
    throughs: isSocial ? [notices(hasAccounts)] : [],
    renamed: [],
  };
  for (let left = draws.between(1, 5); left > 0; left--) app = withThrough(draws, app);
  for (const { name } of types)
    app = withNewRules(draws, draws.chance(0.7) ? withComputed(draws, app, name) : app, name);
  for (const name of draws.some(0.5, own))
    app = withType(app, name, ({ properties }) => ({
      guard: { counted: properties.find(({ computed }) => computed?.by === 'count')?.computed?.list },
    }));
  return app;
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
  'a new default': (draws: Draws, app: App): App =>
    withType(app, draws.pick(['Tool', 'Loan']), ({ properties }) => ({
      properties: properties.map((each) => (each.name === 'size' ? { ...each, default: draws.below(5) } : each)),
    })),
  'a new rule': (draws: Draws, app: App): App => withNewRules(draws, app, draws.pick(app.types).name),
  'a new list along paths': withThrough,
  'a new computed property': (draws: Draws, app: App): App => withComputed(draws, app, draws.pick(app.types).name),
};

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
  const { types, fields, throughs } = withoutStatements((_, statement) => !stays(statement))(app);
  const kept = types.map((type) => ({
    ...type,
    properties: type.properties.filter(stays),
    guard: type.guard && !stays(type.guard) ? { counted: undefined } : type.guard,
  }));
  return { ...app, types: kept.filter(stays), fields: fields.filter(stays), throughs: throughs.filter(stays) };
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
  const except = ['self', 'statuses', ...(hasAccounts ? ['blocked', 'blocked.statuses'] : [])];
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
  const properties: Property[] = [
    tag,
    ...(key === undefined ? [] : [text(key, false)]),
    { name: 'size', kind: 'Int', isIndexed: true, isRequired: draws.chance(0.3), max, default: fallback },
    { name: 'shade', kind: 'Shade', isIndexed: true, default: draws.maybe(0.3, () => 'MID') },
    { name: 'title', kind: 'String', isIndexed: true, isSearched: true },
    { name: longText, kind: 'String', maxLength: 100_000 },
    ...draws.some<Property>(0.5, [
      secret,
      { name: 'slot', kind: 'String', isUnique: true },
      { name: 'cover', kind: 'Picture' },
      { name: 'due', kind: 'DateTime', isIndexed: true },
    ]),
  ];
  return { name, key, properties, rules: {} };
}

/** Only associations to earlier types are required or cascade, so every entity can be created, and deleted in one commit. */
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
  const dependent = (): Partial<End> => {
    const isRequired = draws.chance(0.4);
    const onDelete = draws.pick([
      'CASCADE',
      'CASCADE',
      'CASCADE',
      'RESTRICT',
      isRequired ? 'CASCADE' : 'DETACH',
    ] as const);
    return { isSingle: true, isRequired, onDelete };
  };
  return [
    link('Owner', person, dependent()),
    ...draws.some(0.6, [link('Fans', person, { hasRank: draws.chance(0.5) })]),
    ...draws.some(0.2, [link('Pals', person, { isOneWay: true })]),
    ...draws.some(0.3, [link('Peers', draws.pick([type, ...earlier]), {})]),
    ...(earlier.length === 0 ? [] : [link('Parent', draws.pick(earlier), dependent())]),
    ...draws.some(0.2, [link('Twin', draws.pick([person, ...earlier]), { isSingle: true }, true)]),
  ].flat();
}

function withType(app: App, name: string, change: (type: EntityType) => Partial<EntityType>): App {
  return { ...app, types: app.types.map((type) => (type.name === name ? { ...type, ...change(type) } : type)) };
}

function withComputed(draws: Draws, app: App, type: string): App {
  const lists = fieldsOf(app, type).filter(({ name, isSingle }) => !isSingle && /(Owner|Parent)Of$/.test(name));
  if (lists.length === 0) return app;
  const of = (by: 'count' | 'sum' | 'avg') => ({ isIndexed: true, computed: { by, list: draws.pick(lists).name } });
  const drawn = draws.some<Property>(0.6, [
    { name: 'tally', kind: 'Int', isRequired: true, ...of('count') },
    { name: 'amount', kind: 'Int', isRequired: true, ...of('sum') },
    { name: 'mean', kind: 'Float', ...of('avg') },
  ]);
  return withType(app, type, ({ properties }) => ({
    properties: [...properties, ...drawn.filter(({ name }) => properties.every((each) => each.name !== name))],
  }));
}
