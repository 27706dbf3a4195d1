// The lists that pages of a drawn app show, before a filter and an order.
import { inTurn, type Chance } from './chance.ts';
import { isMe, smallCircles, wideCircles } from './circles.ts';
import {
  ancestorsOf,
  hasMembers,
  membershipOf,
  plural,
  singular,
  stepsFromPerson,
  type App,
  type Level,
} from './draw-app.ts';
import { drawWord, type Tenant, type Thing } from './draw-tenant.ts';

/** Who asks, and where they are in the app. */
export interface Visit {
  readonly app: App;
  readonly tenant: Tenant;
  /** An entity of the lowest level. The visit is about it and the entities above it. */
  readonly focus: Thing;
  readonly person: Thing;
  readonly celebrity: Thing;
  /** Draws the values that differ from request to request. */
  readonly values: Chance;
}

export interface List {
  readonly name: string;
  readonly field: string;
  /** The type of its entries. */
  readonly type: string;
  /** The level of the entries. Null if the entries are tenants, people or memberships, which have no filter bar. */
  readonly level: Level | null;
  readonly kind: 'plain' | 'through' | 'search' | 'many';
  /** The fields around it, from the outside. */
  readonly path?: readonly string[];
  readonly where?: object;
  /** The order of a list that has no level. */
  readonly order?: readonly object[];
  /** Its variables of the type `String!`: `$ref` for the path, and `$text` for a search. */
  readonly strings?: { readonly ref?: string; readonly text?: string };
  /** Whether it has everything of its type that the caller may read, and so also what others have published. */
  readonly isUnconfined?: boolean;
}

/** The `where` of these lists asks about entities that are so many associations away. */
const whereStepsMax = 2;

const people = { type: 'Person', level: null, kind: 'plain', field: 'people' } as const;

export const idOf = ({ ref }: Thing): string => `@${ref}`;

/** `form` draws the same for all requests of a case. */
export function drawList(visit: Visit, form: Chance): List {
  const { item, levels, othersPublish } = visit.app;
  const level = form.oneOf([item, item, ...levels]);
  const families = [
    ofOwner,
    ofOwner,
    ofType,
    ofType,
    ofCaller,
    alongPaths,
    searches,
    searches,
    ofPeople,
    ofMembers,
    ofMembers,
    forEach,
    ofCircles,
    ofCircles,
    suggestions,
  ];
  const lists = form.oneOf(families)(visit, level);
  return form.oneOf(lists.filter(({ isUnconfined }) => !(isUnconfined && othersPublish)));
}

function ofOwner(visit: Visit, level: Level): readonly List[] {
  const { parent } = level;
  if (parent === null) return [];
  const owner = { path: [`${singular(parent)}(ref: $ref)`], strings: { ref: inFocus(visit, parent).ref } };
  return [{ ...listOf(level), ...owner, name: `the ${plural(level)} of one ${singular(parent)}` }];
}

function ofType(visit: Visit, level: Level): readonly List[] {
  return scopesOf(visit, level).map((scope) => ({
    ...listOf(level),
    ...scope,
    name: `all ${plural(level)}${scope.name}`,
  }));
}

function searches(visit: Visit, level: Level): readonly List[] {
  const { values } = visit;
  const text = values.happens(0.7) ? drawWord(values) : `${drawWord(values)} ${drawWord(values)}`;
  const search = { ...listOf(level), field: `search${level.type}s`, kind: 'search', strings: { text } } as const;
  const mine = { name: ' that I own', where: { owner: isMe } };
  return [...scopesOf(visit, level), mine].map((scope) => ({
    ...search,
    ...scope,
    name: `a search of ${plural(level)}${scope.name}`,
  }));
}

/** The ways in which a list of a whole type names its part of the graph. */
function scopesOf(visit: Visit, level: Level): readonly Pick<List, 'name' | 'where' | 'isUnconfined'>[] {
  const { app, tenant } = visit;
  const above = ancestorsOf(level);
  const upTo = (ancestor: Level, where: object): object =>
    along(above.slice(0, above.indexOf(ancestor) + 1).map(singular), where);
  const unnamed = { name: '', isUnconfined: true };
  const bySlug = {
    name: ` in one ${singular(app.tenant)} by its slug`,
    where: upTo(app.tenant, { slug: { eq: tenant.slug } }),
  };
  const stepsToMe = stepsFromPerson(app.membership, app.tenant).length;
  const mine = above
    .slice(0, whereStepsMax - stepsToMe)
    .filter(hasMembers)
    .map((ancestor) => ({ name: ` in my ${plural(ancestor)}`, where: upTo(ancestor, hasMember(app, isMe)) }));
  return [
    unnamed,
    unnamed,
    ...above.slice(0, whereStepsMax).map((ancestor) => ({
      name: ` in one ${singular(ancestor)}`,
      where: upTo(ancestor, { id: { eq: idOf(inFocus(visit, ancestor)) } }),
    })),
    ...(above.length <= whereStepsMax ? [bySlug] : []),
    ...mine,
  ];
}

function ofCaller(visit: Visit, level: Level): readonly List[] {
  const mine = (field: string, of: Level): List => ({ ...listOf(of), ...atCaller(visit), field, name: `my ${field}` });
  return [
    mine(`assigned${level.type}s`, level),
    mine(`owned${level.type}s`, level),
    mine('watching', visit.app.item),
    { ...listOf(level), name: `all ${plural(level)} that are assigned to me`, where: { assignee: isMe } },
  ];
}

function alongPaths(visit: Visit): readonly List[] {
  const { app, tenant } = visit;
  const lowest = inTurn(app.levels, app.levels.length - 1);
  const atTenant = { path: [`${singular(app.tenant)}(ref: $ref)`], strings: { ref: tenant.root.ref } };
  return [
    { ...listOf(app.item), ...atCaller(visit), kind: 'through', field: 'feed', name: 'my feed' },
    { ...listOf(app.item), ...atCaller(visit), kind: 'through', field: 'news', name: 'my news' },
    { ...listOf(lowest), ...atCaller(visit), kind: 'through', field: 'inbox', name: 'my inbox' },
    { ...listOf(lowest), ...atTenant, kind: 'through', field: 'everything', name: 'everything of a tenant' },
  ];
}

function ofPeople({ app, tenant, values }: Visit): readonly List[] {
  const named = { id: { eq: idOf(tenant.root) } };
  const [list = '', single] = stepsFromPerson(app.membership, app.tenant);
  const where = { [list]: { some: single === undefined ? named : { [single]: named } } };
  const text = drawWord(values).slice(0, 2 + values.below(3));
  const ofTypeNamed = (type: Pick<Level, 'type'>): List => ({
    ...people,
    type: type.type,
    field: plural(type),
    name: `all ${plural(type)}`,
  });
  return [
    { ...people, name: 'a picker of people', kind: 'search', field: 'searchPeople', where, strings: { text } },
    { ...people, name: 'the people of a tenant', where },
    {
      ...people,
      name: 'the people of a tenant by the beginning of a name',
      where: { ...where, name: { startsWith: text } },
    },
    ofTypeNamed(app.tenant),
    ofTypeNamed(app.membership === 'list' ? { type: 'Tag' } : membershipOf(app.tenant)),
  ];
}

/** People who have to do with the caller, such as mutual friends. */
function ofCircles({ values, focus, celebrity }: Visit): readonly List[] {
  const among = (list: List, circles: Readonly<Record<string, object>>): readonly List[] =>
    Object.entries(circles).map(([name, where]) => ({ ...list, name: `${list.name} (${name})`, where }));
  const colleague = values.oneOf(focus.team);
  return [
    ...among({ ...people, ...atPerson(colleague), field: 'friends', name: 'the friends of a person' }, wideCircles),
    ...among(
      { ...people, ...atPerson(celebrity), field: 'followers', name: 'the followers of the celebrity' },
      smallCircles,
    ),
    ...among({ ...people, name: 'all people' }, smallCircles),
  ];
}

/** The people who are two steps away from the caller. */
function suggestions(visit: Visit): readonly List[] {
  return ['friendsOfFriends', 'whomToFollow'].flatMap((field) => {
    const list: List = { ...people, ...atCaller(visit), kind: 'through', field, name: `my ${field}` };
    return [list, { ...list, order: [{ pathCount: 'DESC' }] }];
  });
}

/** Who belongs to a tenant or a group, and where the caller belongs. */
function ofMembers(visit: Visit): readonly List[] {
  const { app } = visit;
  const level = app.item.parent ?? app.tenant;
  const all = { ...listOf(level), level: level === app.tenant ? null : level };
  const joined = [{ ...all, name: `all ${plural(level)}` }, ...ofOwner(visit, level)].map((list) => ({
    ...list,
    name: `${list.name} that I belong to`,
    where: hasMember(app, isMe),
  }));
  const ofOne = (field: string, type: string): List => ({
    name: `the ${field} of one ${singular(level)}`,
    field,
    type,
    level: null,
    kind: 'plain',
    path: [`${singular(level)}(ref: $ref)`],
    strings: { ref: inFocus(visit, level).ref },
  });
  if (app.membership === 'list')
    return [...joined, ofOne('members', 'Person'), { ...all, ...atCaller(visit), name: `my ${plural(level)}` }];
  const { type } = membershipOf(level);
  const memberships = { field: plural({ type }), type, level: null, kind: 'plain' } as const;
  return [
    ...joined,
    ofOne('memberships', type),
    { ...memberships, ...atCaller(visit), name: `my ${memberships.field}` },
    { ...memberships, name: `all ${memberships.field} that are mine`, where: { person: isMe } },
  ];
}

/** A list for each entry of another list. */
function forEach(visit: Visit): readonly List[] {
  const { app, tenant } = visit;
  const { item } = app;
  const parent = item.parent ?? app.tenant;
  const members =
    app.membership === 'list' ? ['members(first: 20)', 'nodes'] : ['memberships(first: 20)', 'nodes', 'person'];
  const each = { ...listOf(item), kind: 'many', strings: { ref: tenant.root.ref } } as const;
  const atTenant = `${singular(app.tenant)}(ref: $ref)`;
  const [mine = '', ...toParent] = stepsFromPerson(app.membership, parent);
  return [
    {
      ...each,
      name: `the ${plural(item)} of each member in one ${singular(parent)}`,
      path: [atTenant, ...members],
      field: `assigned${item.type}s`,
      where: { [singular(parent)]: { id: { eq: idOf(inFocus(visit, parent)) } } },
    },
    { ...each, name: `the ${plural(item)} of each tag`, path: [atTenant, 'tags(first: 20)', 'nodes'] },
    {
      ...each,
      name: `the ${plural(item)} of each of my ${plural(parent)}`,
      path: ['person(ref: $ref)', `${mine}(first: 20)`, 'nodes', ...toParent],
      strings: { ref: visit.person.ref },
    },
  ];
}

function listOf(level: Level): Omit<List, 'name'> {
  return { field: plural(level), type: level.type, level, kind: 'plain' };
}

function atCaller({ person }: Visit): Pick<List, 'path' | 'strings'> {
  return atPerson(person);
}

function atPerson({ ref }: Thing): Pick<List, 'path' | 'strings'> {
  return { path: ['person(ref: $ref)'], strings: { ref } };
}

/** The entity of this level that the visit is about. */
function inFocus({ focus }: Visit, { type }: Level): Thing {
  let thing = focus;
  while (thing.type !== type && thing.parent !== null) thing = thing.parent;
  return thing;
}

function hasMember({ membership }: App, person: object): object {
  return membership === 'list' ? { members: { some: person } } : { memberships: { some: { person } } };
}

/** A condition on the entity at the end of these single associations. */
function along(steps: readonly string[], where: object): object {
  return steps.reduceRight((inner, step) => ({ [step]: inner }), where);
}
