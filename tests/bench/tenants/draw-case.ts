// A case is one page of an app: a list, what is wanted of it, a filter, and the lists in its rows.
// Its requests differ in their people and their values.
import { Chance, inTurn } from './chance.ts';
import type { App, Level } from './draw-app.ts';
import { drawFilter, whereOf, type Filter } from './draw-filter.ts';
import { drawList, type List, type Visit } from './draw-list.ts';
import { drawRow, type RowField } from './draw-row.ts';
import { celebrityOf, ownTenants, type Tenant, type Thing } from './draw-tenant.ts';
import { literalOf, nested, withArguments } from './query-text.ts';
import type { Request } from './tenant-graph.ts';

export interface Case {
  /** The seed of its app and its number there, such as `4711.3`. */
  readonly id: string;
  readonly name: string;
  /** The rules that bear on it are those of this level and the levels above. Null: it lists tenants, people or memberships. */
  readonly level: Level | null;
  /** Each request must first be sent to get the cursor for `$after`. */
  readonly isLaterPage: boolean;
  /** Each round has the same forms and places in the same order, so rounds cost about the same. People and values are new. */
  readonly requestsOf: (round: number) => readonly Request[];
}

/** The requests of a round. With a filter bar, each of them has its own conditions and order. */
const roundLength = { fixed: 6, filterBar: 30 };

const wishes = {
  plain: ['page', 'page of cards', 'later page', 'page and count', 'page and count', 'count', 'sums', 'groups'],
  through: ['page', 'page of cards', 'later page', 'page and count'],
  search: ['page', 'page by relevance', 'page by relevance', 'later page', 'page and count'],
  many: ['count', 'count', 'short page'],
} as const;
const wishesWithoutLevel = ['page', 'page and count'] as const;
type Wish = (typeof wishes)[List['kind']][number];
/** The share of the cases whose rows have lists of their own. */
const nestedShare = 0.4;
/** The share of the cases whose requests all come from the celebrity, who sends no others. */
const celebrityShare = 0.25;

interface Drawn {
  readonly visit: Visit;
  readonly list: List;
  readonly wish: Wish;
  readonly filter: Filter;
  readonly row: readonly RowField[];
}

export function drawCase(app: App, tenants: readonly Tenant[], number: number): Case {
  const isByCelebrity = new Chance(app.seed, 6, number).happens(celebrityShare);
  const draw = (round: number, position: number) => {
    const visit = drawVisit(app, tenants, { number, round, position, isByCelebrity });
    const form = new Chance(app.seed, 2, number);
    const list = drawList(visit, form);
    const row = list.kind !== 'many' && form.happens(nestedShare) ? drawRow(visit, list.type, form) : [];
    const wish = row.length > 0 ? 'page' : form.oneOf<Wish>(list.level ? wishes[list.kind] : wishesWithoutLevel);
    const hasFilterBar = list.level !== null && list.kind !== 'many' && row.length === 0 && form.happens(0.2);
    const filterForm = hasFilterBar ? new Chance(app.seed, 3, number, position) : form;
    const filter = list.level
      ? drawFilter(visit, list.level, filterForm)
      : { names: [], conditions: [], order: list.order ?? [] };
    const isSorted = list.kind !== 'search' && wish.includes('page');
    return { visit, list, wish, row, hasFilterBar, filter: isSorted ? filter : { ...filter, order: [] } };
  };
  const { list, wish, row, hasFilterBar, filter } = draw(0, 0);
  const order = filter.order.slice(0, 1).map((by) => `by ${Object.keys(by).join()}`);
  return {
    id: `${app.seed}.${number}`,
    name: [
      `${wish} of ${list.name}`,
      ...(hasFilterBar ? ['a filter bar'] : [...filter.names, ...order]),
      ...row.map(({ name }) => `in each row ${name}`),
      ...(isByCelebrity ? ['asked by the celebrity'] : []),
    ].join(', '),
    level: list.level,
    isLaterPage: wish === 'later page',
    requestsOf: (round) =>
      Array.from({ length: hasFilterBar ? roundLength.filterBar : roundLength.fixed }, (_, position) =>
        requestOf(draw(round, position)),
      ),
  };
}

function drawVisit(
  app: App,
  tenants: readonly Tenant[],
  {
    number,
    round,
    position,
    isByCelebrity,
  }: Record<'number' | 'round' | 'position', number> & { isByCelebrity: boolean },
): Visit {
  const celebrity = celebrityOf(tenants);
  const mayAsk = (person: Thing): boolean => (person === celebrity) === isByCelebrity;
  const tenant = inTurn(tenants, isByCelebrity ? 0 : position % ownTenants);
  const place = new Chance(app.seed, 4, number, position);
  const focus = place.oneOf(
    tenant.things.filter(({ type, team }) => type === app.levels.at(-1)?.type && team.some(mayAsk)),
  );
  const person = inTurn(focus.team.filter(mayAsk), place.below(focus.team.length) + round);
  return { app, tenant, focus, person, celebrity, values: new Chance(app.seed, 5, number, round, position) };
}

function requestOf({ visit, list, wish, filter, row }: Drawn): Request {
  const { type, path = [], strings = {} } = list;
  const conditions = [...(list.where ? [list.where] : []), ...filter.conditions];
  const [orderBy, ...thenBy] = filter.order;
  const given = [
    ...(strings.text === undefined ? [] : [{ name: 'text', type: 'String!', value: strings.text }]),
    ...(conditions.length === 0 ? [] : [{ name: 'where', type: `${type}Filter`, value: whereOf(conditions) }]),
    ...(wish === 'later page' ? [{ name: 'after', type: 'String', value: null }] : []),
  ];
  const variables = [
    ...(strings.ref === undefined ? [] : [{ name: 'ref', type: 'String!', value: strings.ref }]),
    ...given,
    ...row.flatMap((each) => each.variables),
  ];
  const field = fieldOf(list, { wish, row }, [
    ...given.map(({ name }) => `${name}: $${name}`),
    ...(orderBy ? [`orderBy: ${literalOf(orderBy)}`] : []),
    ...(thenBy.length > 0 ? [`thenBy: [${thenBy.map(literalOf).join(', ')}]`] : []),
  ]);
  const head = withArguments(
    'query',
    variables.map((each) => `$${each.name}: ${each.type}`),
  );
  return {
    person: visit.person,
    document: nested([head, ...path], field),
    variables: Object.fromEntries(variables.map(({ name, value }) => [name, value])),
  };
}

/** Only a later page selects a cursor. Nothing else in an answer may differ between two graphs. */
function fieldOf({ field, level }: List, { wish, row }: Pick<Drawn, 'wish' | 'row'>, given: readonly string[]): string {
  const list = (...more: readonly string[]): string => withArguments(field, [...given, ...more]);
  const aggregate = withArguments(`${field}Aggregate`, given);
  const tags = level?.kind === 'item' ? ' tags { nodes { ref } } watchers { totalCount }' : '';
  switch (wish) {
    case 'page':
      return `${list('first: 20')} { nodes { ${['ref', ...row.map(({ selection }) => selection)].join(' ')} } }`;
    case 'short page':
      return `${list('first: 3')} { nodes { ref } }`;
    case 'page of cards':
      return `${list('first: 20')} { nodes { ref title amount assignee { name }${tags} } }`;
    case 'page by relevance':
      return `${list('orderBy: RELEVANCE', 'first: 20')} { nodes { ref } }`;
    case 'later page':
      return `${list('first: 10')} { nodes { ref } pageInfo { endCursor } }`;
    case 'page and count':
      return `${list('first: 20')} { totalCount nodes { ref } }`;
    case 'count':
      return `${list()} { totalCount }`;
    case 'sums':
      return `${aggregate} { count sum { amount } max { dueAt } }`;
    case 'groups':
      return `${aggregate} { groups(by: [status]) { keys { status } count sum { priority } } }`;
  }
}
