/** Messages on the `fill` channel: requests for values that a node lacks, and the leader's notices of how far the database is. */
import * as is from '#consensus/collections/checks.ts';
import type { CacheKey, CacheValue, StoreQuery, StoreResult, ListPrefix } from '#server/graph/cache-key.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId, LogIndex, Term } from '#server/graph/identifiers.ts';
import type { Group } from '#server/graph/query/indexed-query.ts';
import { unparsedProperties, withoutProperties, withProperties } from '#server/graph/payload/large-properties.ts';
import { pagedTables } from '#server/graph/query/table-page.ts';
import { findStages } from '#server/graph/query/word-search.ts';
import { isWhere } from './sent-conditions.ts';

const isIndex = is.branded<LogIndex>(is.count);
const isEntity = is.branded<EntityId>(is.count);
// Entities and edges come from the leader of this cluster, so only their outer form is checked.
const isEdges = is.listOf(is.recordOf<Association>());

const isCacheKey: is.Check<CacheKey> = is.variants('kind', {
  entity: { id: isEntity },
  unique: { type: is.string, key: is.string },
  association: { from: isEntity, type: is.string, to: isEntity },
  count: { from: isEntity, type: is.string },
  list: { from: isEntity, type: is.string, length: is.count, isShort: is.optional(is.flag) },
});

/** A value as it is sent: the prefix of a list is called `stretch` there. */
type SentValue = Exclude<CacheValue, { kind: 'list' }> | { readonly kind: 'list'; readonly stretch: ListPrefix };

const isSentValue: is.Check<SentValue> = is.variants('kind', {
  entity: { entity: is.orNull(is.recordOf<Entity>()) },
  unique: { id: is.orNull(isEntity) },
  association: { association: is.orNull(is.recordOf<Association>()) },
  count: { count: is.count },
  list: { stretch: is.fields({ edges: isEdges, complete: is.flag }) },
});

const isFindPosition = is.fields({ stage: is.oneOf(findStages), by: is.count, word: is.string, id: isEntity });
const isSample = is.fields({ entities: is.count, words: is.count, having: is.listOf(is.count) });
const isRankPosition = is.fields({ score: is.count, id: isEntity, sample: isSample });
const isWithin = is.orNull(is.fields({ from: isEntity, association: is.string, isIntact: is.optional(is.flag) }));
const isDirection = { isDescending: is.flag, isMissingGreatest: is.optional(is.flag) };
export const isOrder = is.fields({ property: is.string, isOfAssociation: is.optional(is.flag), ...isDirection });

const isText = { type: is.string, text: is.string };
const isSearch = { ...isText, ofPosts: is.optional(is.flag), where: is.optional(isWhere) };
const isFind = { ...isSearch, isNear: is.flag, hasParts: is.optional(is.flag), by: is.optional(is.count) };
const isAsked = { type: is.string, within: isWithin, where: isWhere, ruleConditions: is.optional(is.count) };

const isTableRow = is.fields({ id: isEntity, type: is.string, key: is.string, count: is.count });

export const isStoreQuery: is.Check<StoreQuery> = is.variants('kind', {
  page: {
    from: isEntity,
    type: is.string,
    after: is.orNull(is.recordOf<ListPosition>()),
    since: is.orNull(is.number),
    until: is.orNull(is.number),
    isOldestFirst: is.optional(is.flag),
    length: is.count,
  },
  'entities-of-type': { type: is.string, before: is.orNull(isEntity), length: is.count },
  search: { ...isText, length: is.count },
  random: { type: is.string, length: is.count, seed: is.number },
  'most-connected': { type: is.string, length: is.count },
  'count-of-type': { type: is.string },
  deleting: { length: is.count },
  'table-page': { table: is.oneOf(pagedTables), after: is.orNull(isTableRow), length: is.count },
  'lists-page': { after: is.orNull(is.fields({ from: isEntity, type: is.string })), length: is.count },
  indexed: {
    ...isAsked,
    order: is.orNull(is.either(isOrder, is.listOf(isOrder))),
    isOldestFirst: is.optional(is.flag),
    after: is.orNull(is.fields({ value: is.orNull(is.either(is.string, is.listOf(is.string))), id: isEntity })),
    length: is.count,
  },
  'count-indexed': isAsked,
  groups: {
    ...isAsked,
    by: is.listOf(is.either(is.string, is.fields({ association: is.string, when: isWhere }))),
    of: is.orNull(is.string),
    order: is.optional(is.fields({ sumOf: is.orNull(is.string), ...isDirection })),
    length: is.count,
  },
  find: { ...isFind, after: is.orNull(isFindPosition), length: is.count, takesPartial: is.optional(is.flag) },
  'count-found': isFind,
  rank: { ...isSearch, after: is.orNull(isRankPosition), length: is.count },
});

const isStoreResult: is.Check<StoreResult> = is.variants('kind', {
  page: { edges: isEdges, complete: is.flag },
  ids: { ids: is.listOf(isEntity), isPartial: is.optional(is.flag) },
  found: { places: is.listOf(isFindPosition), isPartial: is.flag },
  ranked: { places: is.listOf(isRankPosition) },
  number: { value: is.number },
  rows: { rows: is.listOf(isTableRow) },
  groups: { groups: is.listOf(is.recordOf<Group>()) },
  'too-many': { checked: is.count },
  'index-missing': { property: is.string },
});

const isRequest = is.fields({
  keys: is.listOf(isCacheKey),
  queries: is.listOf(isStoreQuery),
  /** The answer must be true at this index or a later one. */
  min: isIndex,
  waitMs: is.number,
  /** See `Demand`. */
  isBackground: is.optional(is.flag),
  client: is.optional(is.string),
});
export type FillRequest = is.Checked<typeof isRequest>;

export interface FillAnswer {
  /** In the order of the keys, all true at `asOfIndex`. */
  readonly values: readonly CacheValue[];
  readonly asOfIndex: LogIndex;
  /** In the order of the queries, all true at `resultsAsOfIndex`. */
  readonly results: readonly StoreResult[];
  readonly resultsAsOfIndex: LogIndex;
  /** SQL statements that this answer took. */
  readonly statements: number;
}

/** An answer as it is sent: its indexes are called labels there. */
const isSentAnswer = is.fields({
  values: is.listOf(isSentValue),
  label: isIndex,
  results: is.listOf(isStoreResult),
  resultsLabel: isIndex,
  statements: is.count,
});
export type SentFillAnswer = is.Checked<typeof isSentAnswer>;

/** The leader's notice to all nodes: how far the database is, and up to where the log may be dropped. */
export const isMaterializedNotice = is.variants('kind', {
  materialized: { term: is.branded<Term>(is.count), materialized: isIndex, compactTo: isIndex },
});
export type MaterializedNotice = is.Checked<typeof isMaterializedNotice>;

const hasWait = is.fields({ waitMs: is.number });

export function readFillRequest(payload: unknown): FillRequest {
  if (hasWait(payload)) {
    const request: unknown = { ...payload, waitMs: Math.max(0, Math.min(60_000, payload.waitMs)) };
    if (isRequest(request)) return request;
  }
  throw new GraphError('BAD_INPUT', 'this version does not understand the request for values');
}

/** Checks that every value has the kind of its key. Another kind would be misread later on. */
export function readFillAnswer(payload: unknown, { keys, queries }: FillRequest): FillAnswer {
  const isWhole =
    isSentAnswer(payload) &&
    payload.values.length === keys.length &&
    payload.results.length === queries.length &&
    payload.values.every(({ kind }, position) => kind === keys[position]?.kind);
  if (!isWhole) throw new Error('the answer of the leader to a request for values is not valid');
  return {
    values: payload.values.map((value) =>
      value.kind === 'list' ? { kind: 'list', prefix: withEdges(value.stretch, received) } : converted(value, received),
    ),
    asOfIndex: payload.label,
    results: payload.results.map((result) => (result.kind === 'page' ? withEdges(result, received) : result)),
    resultsAsOfIndex: payload.resultsLabel,
    statements: payload.statements,
  };
}

/** The answer as it is sent. Large properties that were not parsed here are sent as JSON. */
export function sentFillAnswer(answer: FillAnswer): SentFillAnswer {
  return {
    values: answer.values.map((value) =>
      value.kind === 'list' ? { kind: 'list', stretch: withEdges(value.prefix, sent) } : converted(value, sent),
    ),
    label: answer.asOfIndex,
    results: answer.results.map((result) => (result.kind === 'page' ? withEdges(result, sent) : result)),
    resultsLabel: answer.resultsAsOfIndex,
    statements: answer.statements,
  };
}

/** An entity or an association in an answer. On the way, `json` stands for its properties. */
type Holder = (Entity | Association) & { readonly json?: string };
type Convert = <Given extends Holder>(holder: Given) => Given;

const sent: Convert = (holder) => {
  const json = unparsedProperties(holder);
  return json === undefined ? holder : { ...withoutProperties(holder), json };
};

const received: Convert = (holder) => {
  const { json } = holder;
  if (json === undefined) return holder;
  Reflect.deleteProperty(holder, 'json');
  return withProperties(holder, json);
};

function converted(value: Exclude<CacheValue, { kind: 'list' }>, convert: Convert): typeof value {
  if (value.kind === 'entity') return { ...value, entity: value.entity && convert(value.entity) };
  if (value.kind === 'association') return { ...value, association: value.association && convert(value.association) };
  return value;
}

function withEdges<List extends ListPrefix>(list: List, convert: Convert): List {
  return { ...list, edges: list.edges.map(convert) };
}

/** The error for a query that reads many entities, and was not answered in time. */
export function tooLongRead(): GraphError {
  return new GraphError(
    'DEADLINE_EXCEEDED',
    'the database did not count or add up these entities in time: if there are many, add a condition that fewer of them meet',
  );
}
