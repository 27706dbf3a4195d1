// The lists that each row of a page shows, such as a count of replies or «my membership».
import type { Chance } from './chance.ts';
import { isMe, isMyFriend, wideCircles } from './circles.ts';
import { hasMembers, membershipOf, plural, singular, type App, type Level } from './draw-app.ts';
import { drawFilter, whereOf } from './draw-filter.ts';
import type { Visit } from './draw-list.ts';
import { literalOf, nested, withArguments, type Variable } from './query-text.ts';

export interface RowField {
  readonly name: string;
  readonly selection: string;
  readonly variables: readonly Variable[];
}

/** A list that a row can show. */
interface Offer {
  /** The single associations from the row to the owner of the list. */
  readonly path: readonly string[];
  readonly field: string;
  /** The type of its entries. */
  readonly type: string;
  readonly entries: Level | 'people' | 'memberships';
}

/** What is asked of a list. */
interface Choice {
  readonly names: readonly string[];
  readonly conditions: readonly object[];
  readonly order: readonly object[];
  readonly groupKey: string;
}

const isNotMe = { id: { isMe: false } };

/** One to three lists for rows of this type. `form` draws the same for all requests of a case. */
export function drawRow(visit: Visit, type: string, form: Chance): readonly RowField[] {
  const offers = offersOf(visit.app, type);
  return Array.from({ length: form.oneOf([1, 1, 1, 2, 3]) }, (_, nth) =>
    drawField(visit, form.oneOf(offers), { form, alias: `list${nth}` }),
  );
}

function drawField(visit: Visit, offer: Offer, { form, alias }: { form: Chance; alias: string }): RowField {
  const { path, field, type } = offer;
  const { names, conditions, order, groupKey } = drawChoice(visit, offer, form);
  const variables = conditions.length === 0 ? [] : [{ name: alias, type: `${type}Filter`, value: whereOf(conditions) }];
  const where = variables.map(({ name }) => `where: $${name}`);
  const orderBy = order.slice(0, 1).map((by) => `orderBy: ${literalOf(by)}`);
  const page = orderBy.length === 0 ? 'page' : 'sorted page';
  const first = withArguments(field, [...where, ...orderBy, 'first: 3']);
  const [wish, selection] = form.oneOf([
    [page, `${first} { nodes { ref } }`],
    [`${page} and count`, `${first} { totalCount nodes { ref } }`],
    ['count', `${withArguments(field, where)} { totalCount }`],
    ['groups', `${withArguments(`${field}Aggregate`, where)} { groups(by: [${groupKey}]) { count } }`],
  ] as const);
  return {
    name: `${wish} of ${[...path, field].join('.')}${names.length === 0 ? '' : ` (${names.join(', ')})`}`,
    selection: nested(path, `${path.length === 0 ? '' : 'ref '}${alias}: ${selection}`),
    variables,
  };
}

function drawChoice(visit: Visit, { entries }: Offer, form: Chance): Choice {
  if (typeof entries !== 'string')
    return { ...drawFilter(visit, entries, form), groupKey: form.oneOf(['status', 'priority', 'assignee']) };
  const offered =
    entries === 'people'
      ? { me: isMe, 'not me': isNotMe, ...wideCircles }
      : {
          mine: { person: isMe },
          'not mine': { person: isNotMe },
          'of my friends': { person: isMyFriend },
          admins: { role: { eq: 'ADMIN' } },
        };
  const chosen = form.someOf(Object.entries<object>(offered), form.happens(0.8) ? 1 : 0);
  return {
    names: chosen.map(([name]) => name),
    conditions: chosen.map(([, condition]) => condition),
    order: form.happens(0.3) ? [entries === 'people' ? { name: 'ASC' } : { role: 'DESC' }] : [],
    groupKey: entries === 'people' ? 'isStaff' : 'role',
  };
}

function offersOf(app: App, type: string): readonly Offer[] {
  if (type === 'Person') return ofPerson(app);
  if (type === 'Tag') return [listOf(app.item)];
  for (const level of [app.tenant, ...app.levels]) {
    const { parent } = level;
    const own = ofLevel(app, level);
    if (type === level.type) return [...own, ...own, ...(parent ? behind(singular(parent), ofLevel(app, parent)) : [])];
    if (type === membershipOf(level).type) return [...behind('person', ofPerson(app)), ...behind(singular(level), own)];
  }
  throw new Error(`the app has no type ${type}`);
}

function ofLevel({ levels, item, membership }: App, level: Level): readonly Offer[] {
  const memberships: Offer = { path: [], field: 'memberships', ...membershipOf(level), entries: 'memberships' };
  return [
    ...levels.filter(({ parent }) => parent === level).map((child) => listOf(child)),
    ...(hasMembers(level) ? [membership === 'list' ? people('members') : memberships] : []),
    ...(level === item ? [people('watchers')] : []),
  ];
}

function ofPerson({ levels, item }: App): readonly Offer[] {
  return [
    people('friends'),
    people('follows'),
    listOf(item, 'watching'),
    ...levels.map((level) => listOf(level, `assigned${level.type}s`)),
  ];
}

function listOf(level: Level, field = plural(level)): Offer {
  return { path: [], field, type: level.type, entries: level };
}

function people(field: string): Offer {
  return { path: [], field, type: 'Person', entries: 'people' };
}

function behind(step: string, offers: readonly Offer[]): readonly Offer[] {
  return offers.map((offer) => ({ ...offer, path: [step] }));
}
