/** Writes the queries and changes of the model as GraphQL. Names are the first ones, and ids are placeholders: `Site` replaces both. */
import { abstractOf, fieldOf, shades, throughOf, type App, type Condition } from '../model/app.ts';
import {
  idOf,
  hasSums,
  isAggregated,
  isReadByEdges,
  measures,
  namesToRead,
  type List,
  type Order,
  type Query,
  type Selection,
} from '../model/reads.ts';
import type { Change } from '../model/changes.ts';
import { associationType, plural, uncapitalized } from './names.ts';

export interface Request {
  readonly query: string;
  readonly variables?: Readonly<Record<string, unknown>>;
  readonly extensions?: { readonly instaface: { readonly plans: boolean } };
}

/** More than any list has. */
const whole = 'first: 100';

const numbers = 'count sum { size } max { size }';
const sums = `{ ${numbers} groupCount(by: [shade]) unordered: groups(by: [shade]) { keys { shade } ${numbers} } }`;

/** The answer is in the field `it`. Lists whose order the model does not know are called `unordered`. */
export function queryRequest(app: App, query: Query): Request {
  const [one, all] = [uncapitalized(query.type), uncapitalized(plural(query.type))];
  const byId = (tag: string, selected: string): Request => ({
    query: `query ($id: ID!) { it: ${one}(id: $id) ${selected} }`,
    variables: { id: idOf(tag) },
  });
  switch (query.kind) {
    case 'by id':
      return byId(query.tag, selectionText(app, query.select));
    case 'feed':
      return byId(query.tag, `{ feed${listText(app, query)} }`);
    case 'by key':
      return {
        query: `{ it: ${one}(${query.property}: ${literal(query.value)}) ${selectionText(app, query.select)} }`,
      };
    case 'by combination': {
      const ends = Object.entries(query.ends).map(([field, tag]) => [field, idOf(tag)] as const);
      const parts = [...Object.entries(query.values), ...ends].map(([name, value]) => `${name}: ${literal(value)}`);
      return { query: `{ it: ${one}(${parts.join(', ')}) ${selectionText(app, query.select)} }` };
    }
    case 'list':
      return { query: `{ it: ${all}${listText(app, query)} }` };
    case 'search': {
      const list = listText(app, query).replace('(', `(text: "${query.word}", `);
      return {
        query: `{ it: search${plural(query.type)}${query.order ? list.replace('orderBy:', 'sortBy:') : list} }`,
      };
    }
    case 'leaderboard':
      return {
        query: `{ it: ${all}Aggregate${whereText(query.where)} ${leaderboardText(app, query.field, query.order)} }`,
      };
    case 'aggregate':
      return { query: `{ it: ${all}Aggregate${whereText(query.where)} ${sums} }` };
  }
}

/** The same query after a list of this type. With another `first`, it is the same document, but no cached answer fits: only its cached parts do. */
export function afterList({ query, variables }: Request, type: string, first: number): Request {
  const [, declared = '', fields] = /^(?:query \((.*?)\) )?\{(.*)$/.exec(query) ?? [];
  const list = `${uncapitalized(plural(type))}(first: $first) { nodes { id } }`;
  return { query: `query ($first: Int ${declared}) { other: ${list}${fields}`, variables: { ...variables, first } };
}

export function selectionText(app: App, { fields, properties }: Selection): string {
  const nested = fields.map((list) => {
    if (throughOf(app, list.field)) return list.field + listText(app, list, list.order ? [] : measures);
    const { isSingle, to } = fieldOf(app, list.field);
    const text = isSingle ? ` ${selectionText(app, list.select)}` : listText(app, list);
    const fragments = abstractOf(app, to)?.members.map((member) => `... on ${member} { id tag }`);
    return list.field + (fragments ? text.replace('id tag', fragments.join(' ')) : text);
  });
  const ranks = fields
    .filter(({ field }) => !throughOf(app, field) && fieldOf(app, field).hasRank)
    .map(({ field }) => `${field}Ranks: ${field}(${whole}) { unordered: edges { node { tag } properties { rank } } }`);
  const aggregates = fields
    .filter((list) => isAggregated(app, list))
    .map(({ field, where }) => `${field}Aggregate${whereText(where)} ${hasSums(app, field) ? sums : '{ count }'}`);
  return `{ ${['id', 'tag', ...namesToRead(properties), ...nested, ...ranks, ...aggregates].join(' ')} }`;
}

function leaderboardText(app: App, field: string, order: Order): string {
  const direction = `{ ${order.by}: ${directionOf(order)} }`;
  const [shown, orderBy] =
    order.by === 'count' ? ['count', direction] : [`sum { ${order.by} }`, `{ sum: ${direction} }`];
  const end = abstractOf(app, fieldOf(app, field).to) ? '... on Entity { id }' : 'id';
  return `{ groupCount(by: [${field}]) unordered: groups(by: [${field}], ${whole}) { keys { ${field} { ${end} } } ${shown} } leaders: groups(by: [${field}], first: ${order.first}, orderBy: ${orderBy}) { ${shown} } }`;
}

export function directionOf({ isDescending, isMissingGreatest }: Order): string {
  if (isMissingGreatest === true) return isDescending ? 'DESC_NULLS_FIRST' : 'ASC_NULLS_LAST';
  return isDescending ? 'DESC' : 'ASC';
}

function whereText(where: Condition | undefined): string {
  return where === undefined ? '' : `(where: ${literal(filterOf(where))})`;
}

function listText(app: App, { order, select, where }: List, ofEdge: readonly string[] = []): string {
  const filter = where === undefined ? '' : `, where: ${literal(filterOf(where))}`;
  const selected = selectionText(app, select);
  const items = isReadByEdges({ select })
    ? `edges { ${[...ofEdge, 'node'].join(' ')} ${selected} }`
    : `nodes ${selected}`;
  if (order === undefined) return `(${whole}${filter}) { totalCount unordered: ${items} }`;
  const sorted = `orderBy: { ${order.by}: ${directionOf(order)} }, thenBy: [{ tag: ASC }]`;
  return `(first: ${order.first}${filter}, ${sorted}) { totalCount items: ${items} pageInfo { hasNextPage } }`;
}

export function filterOf(condition: Condition): object {
  switch (condition.kind) {
    case 'value':
      return { [condition.property]: { [condition.operator]: condition.value } };
    case 'id':
      return { id: { eq: idOf(condition.tag) } };
    case 'isMe':
      return { id: { isMe: condition.value } };
    case 'unset':
      return { [condition.field]: null };
    case 'leadsTo':
      return { [condition.field]: filterOf(condition.to) };
    case 'not':
      return { not: filterOf(condition.of[0]) };
    case 'and':
    case 'or':
      return { [condition.kind]: condition.of.map(filterOf) };
    default:
      return { [condition.field]: { [condition.kind]: filterOf(condition.to) } };
  }
}

export function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (typeof value === 'string' && shades.includes(value)) return value;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const members = Object.entries(value).map(([name, each]) => `${name}: ${literal(each)}`);
  return `{ ${members.join(', ')} }`;
}

/** A mutation, an operation of a batch, or a call of a function's `graph`. */
export interface Operation {
  readonly name: string;
  readonly input: object;
  /** The tag of the entity that it creates. */
  readonly creates?: string | undefined;
}

export function mutationRequest({ name, input }: Operation, selected = '{ __typename }'): Request {
  const type = inputTypes[name] ?? `${name.charAt(0).toUpperCase()}${name.slice(1)}Input`;
  const named = type.replace(/^Upsert/, 'Create').replace(/^Delete\w+(?<!s)Input|^DeleteStatusInput/, 'DeleteInput');
  return { query: `mutation ($input: ${named}!) { it: ${name}(input: $input) ${selected} }`, variables: { input } };
}

const inputTypes: Readonly<Record<string, string>> = {
  addAssociation: 'AssociationInput',
  befriend: 'FriendshipInput',
  likeStatus: 'LikeInput',
  unlikeStatus: 'UnlikeInput',
};

/** The fields of a typed input. `nameOf` writes the other end of an association. */
export function inputOf(app: App, { act, links, values }: Change, nameOf: (tag: string) => unknown = idOf): object {
  const ends = links.map(({ how, field, rank, to }) => {
    if (to === null || fieldOf(app, field).isSingle) return [field, to === null ? null : nameOf(to)] as const;
    const list = [how === 'add' && rank !== undefined ? { id: nameOf(to), rank } : nameOf(to)];
    return [field, act === 'create' ? list : { [how === 'add' ? 'connect' : 'disconnect']: list }] as const;
  });
  return { ...values, ...Object.fromEntries(ends) };
}

export function typedOperation(app: App, change: Change): Operation {
  const { act, tag, type } = change;
  if (act === 'create') return { name: `create${type}`, input: inputOf(app, change), creates: tag };
  return { name: `${act}${type}`, input: { id: idOf(tag), ...inputOf(app, change) } };
}

/** They cannot replace a single association in one step, so no link of the change may be a `set`. */
export function genericOperations(app: App, { act, links, tag, type, values }: Change): Operation[] {
  const id = idOf(tag);
  const ofEntity = {
    create: { name: 'createEntity', input: { type, properties: values }, creates: tag },
    update: { name: 'updateEntity', input: { id, properties: values } },
    delete: { name: 'deleteEntity', input: { id } },
  };
  const ofLinks = links.map(({ how, field, rank, to }) => ({
    name: `${how}Association`,
    input: {
      from: id,
      type: associationType(app, fieldOf(app, field)),
      to: idOf(to ?? ''),
      ...(how === 'add' && rank !== undefined ? { properties: { rank } } : {}),
    },
  }));
  const isOnlyLinks = act === 'update' && Object.keys(values).length === 0 && links.length > 0;
  return isOnlyLinks ? ofLinks : [ofEntity[act], ...ofLinks];
}

/** Entities that the operations create have no ids yet. They are named by the position of their operation, as `#0`. */
export function withPositions(operations: readonly Operation[]): Operation[] {
  const replace = (text: string, { creates = '' }: Operation, nth: number) => text.replaceAll(idOf(creates), `#${nth}`);
  return JSON.parse(operations.reduce(replace, JSON.stringify(operations)));
}
