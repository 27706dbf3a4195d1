// A random app with tenants: the names of its types, and who may read what.
import { Chance } from './chance.ts';

/** The tenant, and the types below it from top to bottom. An app with one level has only the items. */
const themes = [
  { tenant: 'Organisation', group: 'Project', item: 'Issue', detail: 'Remark' },
  { tenant: 'Firm', group: 'Pipeline', item: 'Deal', detail: 'Call' },
  { tenant: 'Shop', group: 'Outlet', item: 'Purchase', detail: 'Parcel' },
  { tenant: 'Workspace', group: 'Channel', item: 'Message', detail: 'Answer' },
  { tenant: 'School', group: 'Course', item: 'Exercise', detail: 'Submission' },
  { tenant: 'Site', group: 'Space', item: 'Article', detail: 'Revision' },
];

/** An entity type: the tenant, or one below it. */
export interface Level {
  readonly kind: 'tenant' | 'group' | 'item' | 'detail';
  readonly type: string;
  readonly parent: Level | null;
  /** The directives that say who may read its entities. */
  readonly rule: string;
  /** The paths of that rule, if it has only plain paths. A level below can then spell them out instead of inheriting them. */
  readonly readers: readonly string[] | null;
}

export interface App {
  readonly seed: number;
  /** How people belong to tenants and groups: by a list, or by entities with a role, which may be unique for their two ends. */
  readonly membership: 'list' | 'entities' | 'unique entities';
  /**
   * Whether other tenants have entities that everybody may read. Then only lists that are confined to the caller's data are drawn, since the
   * others rightly grow.
   */
  readonly othersPublish: boolean;
  readonly search: string;
  readonly tenant: Level;
  /** The main type, such as the issues of a tracker. */
  readonly item: Level;
  /** The types below the tenant, from top to bottom. */
  readonly levels: readonly Level[];
  /** The rules of people, and of two fields of the items. Empty: the field has none. */
  readonly rules: { readonly person: string; readonly amount: string; readonly watchers: string };
}

/** The name of a single association to this level, and of the query for one of its entities. */
export const singular = ({ type }: Pick<Level, 'type'>): string => type.charAt(0).toLowerCase() + type.slice(1);
export const plural = (level: Pick<Level, 'type'>): string => `${singular(level)}s`;
export const hasMembers = ({ kind }: Level): boolean => kind === 'tenant' || kind === 'group';
export const membershipOf = ({ type }: Level): Pick<Level, 'type'> => ({ type: `${type}Membership` });

/** The levels above one, the nearest first. */
export const ancestorsOf = ({ parent }: Level): readonly Level[] => (parent ? [parent, ...ancestorsOf(parent)] : []);

/** The steps from a person to the tenants or groups to which they belong. */
export function stepsFromPerson(membership: App['membership'], level: Level): readonly string[] {
  return membership === 'list' ? [plural(level)] : [plural(membershipOf(level)), singular(level)];
}

export function drawApp(seed: number): App {
  const chance = new Chance(seed);
  const theme = chance.oneOf(themes);
  const membership = chance.oneOf(['list', 'list', 'entities', 'unique entities', 'unique entities'] as const);
  const paths =
    membership === 'list'
      ? { members: 'members', admins: 'admins' }
      : { members: 'memberships(role: [MEMBER, ADMIN]).person', admins: 'memberships(role: ADMIN).person' };
  const tenant: Level = { kind: 'tenant', type: theme.tenant, parent: null, ...granted([paths.members]) };
  const below = (parent: Level, kind: Level['kind']): Level => ({
    kind,
    type: theme[kind],
    parent,
    ...drawRule(chance, { parent, kind, paths }),
  });
  const depth = chance.oneOf([1, 2, 2, 3, 3]);
  const groups = depth > 1 ? [below(tenant, 'group')] : [];
  const item = below(groups[0] ?? tenant, 'item');
  const levels = [...groups, item, ...(depth > 2 ? [below(item, 'detail')] : [])];
  const colleagues = [...stepsFromPerson(membership, tenant), paths.members].join('.');
  const admins = [...ancestorsOf(item).map(singular), paths.admins].join('.');
  return {
    seed,
    membership,
    othersPublish: levels.some(({ rule }) => rule.includes('eq: PUBLIC')) && chance.happens(0.5),
    search: chance.oneOf(['@search(weight: 3)', '@search(posts: true, weight: 3)']),
    tenant,
    item,
    levels,
    rules: {
      person:
        access(chance.happens(0.6) ? ['everybody'] : ['self', colleagues]) +
        (chance.happens(0.5) ? ' @deny(read: ["blocked", "blockedBy"])' : ''),
      amount: chance.happens(0.3) ? access(['owner', admins]) : '',
      watchers: chance.happens(0.3) ? access(['owner', 'target']) : '',
    },
  };
}

type Rule = Pick<Level, 'rule' | 'readers'>;

interface Place {
  readonly parent: Level;
  readonly kind: Level['kind'];
  /** From a tenant or a group to its people. */
  readonly paths: { readonly members: string; readonly admins: string };
}

function drawRule(chance: Chance, { parent, kind, paths }: Place): Rule {
  const tenant = [parent, ...ancestorsOf(parent)].map(singular).join('.');
  const inherited = [`mayRead(${singular(parent)})`];
  const spelledOut = parent.readers?.map((path) => `${singular(parent)}.${path}`) ?? inherited;
  const own = kind === 'group' ? [paths.members, `${tenant}.${paths.admins}`] : ['owner'];
  const internal = `${access(own)} ${access(inherited, 'where: { visibility: { in: [INTERNAL, PUBLIC] } }')}`;
  const published = `${internal} ${access(['everybody'], 'where: { visibility: { eq: PUBLIC } }')}`;
  const circle = chance.oneOf(['friends', 'friends.friends', 'followers', 'follows']);
  const grants = chance.oneOf([
    granted(inherited),
    granted(spelledOut),
    granted(kind === 'group' ? own : inherited),
    granted(kind === 'group' ? own : ['owner', 'assignee', `${tenant}.${paths.admins}`]),
    granted([...own, `owner.${circle}`]),
    { rule: internal, readers: null },
    { rule: kind === 'detail' ? internal : published, readers: null },
  ]);
  if (chance.happens(0.65)) return grants;
  const more = chance.oneOf([
    `@deny(read: ["${tenant}.banned"])`,
    '@deny(read: ["owner.blocked"])',
    '@deny(read: ["owner.blocked", "owner.blockedBy"])',
    '@deny(read: ["everybody"], where: { status: { eq: ARCHIVED } })',
    access(['everybody'], 'caller: { isStaff: { eq: true } }'),
  ]);
  return { rule: `${grants.rule} ${more}`, readers: null };
}

function granted(readers: readonly string[]): Rule {
  return { rule: access(readers), readers: readers.some((path) => path.startsWith('mayRead(')) ? null : readers };
}

function access(paths: readonly string[], condition?: string): string {
  return `@access(read: [${paths.map((path) => `"${path}"`).join(', ')}]${condition ? `, ${condition}` : ''})`;
}
