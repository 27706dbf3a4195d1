// The SDL of a drawn app.
import { hasMembers, membershipOf, plural, singular, stepsFromPerson, type App, type Level } from './draw-app.ts';

export const statuses = ['NEW', 'OPEN', 'WAITING', 'DONE', 'ARCHIVED'] as const;

type Named = Pick<Level, 'type'>;

/** The type of an association, from the type and the field that declare it. */
export const edgeOf = ({ type }: Named, field: string): string => `${type}${field}`.toLowerCase();

const person = { type: 'Person' };
const tag = { type: 'Tag' };
const friendship = edgeOf(person, 'friends');

export function schemaOf(app: App): string {
  const { tenant, item, levels } = app;
  const declare = (type: string, directives: string): string => `type ${type} ${directives} { ref: String! }`;
  return [
    `enum Status { ${statuses.join(' ')} }`,
    'enum Visibility { PRIVATE INTERNAL PUBLIC }',
    'enum MemberRole { INVITED MEMBER ADMIN }',
    declare('Person', `@entity(key: "ref", plural: "people") @subject ${app.rules.person}`),
    'extend type Person { name: String! @search @index isStaff: Boolean! @index @access(write: []) }',
    association([person, 'blocked', 'list'], [person, 'blockedBy', 'list']),
    `extend type Person { friends: [Person!]! @association(type: "${friendship}", inverse: "${friendship}") }`,
    association([person, 'follows', 'list'], [person, 'followers', 'list']),
    declare('Tag', `@entity @access(read: ["mayRead(${singular(tenant)})"])`),
    association([tag, singular(tenant), 'single'], [tenant, 'tags', 'list']),
    ...[tenant, ...levels].map(({ type, rule }) => declare(type, `@entity(key: "ref") ${rule}`)),
    `extend type ${tenant.type} { slug: String! @index }`,
    association([tenant, 'banned', 'list'], [person, 'bannedFrom', 'list']),
    ...[tenant, ...levels].filter(hasMembers).flatMap((level) => members(app, level)),
    ...levels.flatMap((level) => fields(app, level)),
    association([item, 'tags', 'list'], [tag, plural(item), 'list']),
    association([item, 'watchers', 'list', app.rules.watchers], [person, 'watching', 'list']),
    ...throughLists(app),
  ].join('\n');
}

function fields(app: App, level: Level): readonly string[] {
  const { parent, type } = level;
  return [
    `extend type ${type} {
      title: String! ${app.search} @index status: Status! @index visibility: Visibility! @index priority: Int! @index
      dueAt: DateTime @index amount: Int @index ${level === app.item ? app.rules.amount : ''} }`,
    parent ? association([level, singular(parent), 'single'], [parent, plural(level), 'list']) : '',
    association([level, 'owner', 'single'], [person, `owned${type}s`, 'list']),
    association([level, 'assignee', 'single'], [person, `assigned${type}s`, 'list']),
  ];
}

function members({ membership: kind }: App, level: Level): readonly string[] {
  if (kind === 'list')
    return [
      association([level, 'members', 'list'], [person, plural(level), 'list']),
      association([level, 'admins', 'list'], [person, `managed${level.type}s`, 'list']),
    ];
  const membership = membershipOf(level);
  const unique = kind === 'unique entities' ? `@unique(fields: ["${singular(level)}", "person"])` : '';
  return [
    `type ${membership.type} @entity ${unique} @access(read: ["person", "mayRead(${singular(level)})"]) {
      ref: String! role: MemberRole! @index }`,
    association([membership, singular(level), 'single'], [level, 'memberships', 'list']),
    association([membership, 'person', 'single'], [person, plural(membership), 'list']),
  ];
}

/**
 * `feed` has the items of a person's tenants or groups, `inbox` what concerns them, and `news` the items of the people
 * around them. `everything` has the lowest level of a tenant.
 */
function throughLists({ tenant, item, levels, membership }: App): readonly string[] {
  const lowest = levels.at(-1) ?? item;
  const feed = [...stepsFromPerson(membership, item.parent ?? tenant), plural(item)].join('.');
  const watched = lowest === item ? 'watching' : `watching.${plural(lowest)}`;
  return [
    `extend type Person {
      feed: [${item.type}!]! @through(paths: ["${feed}"])
      news: [${item.type}!]! @through(paths: ["friends.owned${item.type}s", "follows.owned${item.type}s"])
      friendsOfFriends: [Person!]! @through(paths: ["friends.friends"], except: ["self", "friends"])
      whomToFollow: [Person!]! @through(paths: ["follows.follows", "friends.follows"], except: ["self", "follows"])
      inbox: [${lowest.type}!]! @through(paths: ["assigned${lowest.type}s", "${watched}"]) @access(read: ["self"]) }`,
    `extend type ${tenant.type} { everything: [${lowest.type}!]! @through(paths: ["${levels.map(plural).join('.')}"]) }`,
  ];
}

type End = readonly [owner: Named, field: string, kind: 'single' | 'list', rule?: string];

/** The fields at both ends. */
function association(one: End, other: End): string {
  const declare = ([owner, field, kind, rule = '']: End, [target, inverse]: End): string =>
    `extend type ${owner.type} { ${field}: ${kind === 'list' ? `[${target.type}!]!` : target.type}
      @association(type: "${edgeOf(owner, field)}", inverse: "${edgeOf(target, inverse)}") ${rule} }`;
  return `${declare(one, other)}\n${declare(other, one)}`;
}
