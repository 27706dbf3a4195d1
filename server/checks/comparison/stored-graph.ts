import { isRanking } from '#server/graph/computed/ranking-types.ts';
import { decodeCursor, encodeCursor, decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import {
  allAssociations,
  allEntities,
  type GraphPages,
  type ListPosition,
} from '#server/import-export/transfer/graph-pages.ts';
import { typesIn, type PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Association, JsonValue, Properties } from '#server/graph/entity.ts';
import type { SchemaRecord, StoredData } from '#server/graph/schema-change/losses.ts';
import { storedValuesOf } from '#server/graph/schema-change/read-stored-values.ts';
import { formerDeclarations } from '#server/graph/schema-change/recorded-rules.ts';
import { propertyAt } from '#server/graph/schema-change/rule-inputs.ts';
import { searchesIn, type Lists, type StoredPages } from '#server/graph/schema-change/stored-pages.ts';
import type { StoredValues } from '#server/graph/schema-change/stored-values.ts';
import { withoutHidden } from '#server/graph/schema-names.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { defaultName, schemaEntityId, storedSchemaOf, type PropertyOwner } from '#server/graph/stored-schema.ts';
import { type GraphStore } from '#server/graph/store-port.ts';
import { commandOptions, openStore } from '#server/store/open-store.ts';
import { checkPresent } from '#server/store/recovered-store.ts';
import { textIn, textReferences, withTexts } from '#server/graph/long-texts.ts';

/** The content of a graph, as needed to compare it with a schema. Types have the names under which they are stored. */
export interface StoredGraph extends GraphPages {
  /** The entity types that have entities. `key`: the property whose values are stored as keys; undefined: not known. */
  readonly types: readonly { readonly type: string; readonly count: number; readonly key: string | null | undefined }[];
  /** The association types that have stored associations, or may have some. */
  readonly associationTypes: readonly string[];
  /** All association types that the cluster has recorded. */
  readonly recordedAssociations: readonly StoredAssociationType[];
  readonly record: SchemaRecord;
  readonly values: StoredValues;
  /** What a property without a value reads as so far. Null: no default is known. Undefined: the property is new. */
  defaultOf(owner: PropertyOwner, property: Pick<PropertyDeclaration, 'name' | 'renamed'>): JsonValue | undefined;
}

export interface StoredAssociationType {
  readonly type: string;
  readonly fromTypes: readonly string[];
  /** Null: it has none, or has had several. */
  readonly inverse: string | null;
  readonly isList: boolean;
}

export function dataOf(graph: StoredGraph): StoredData {
  // The properties came as JSON.
  const pages: StoredPages = {
    async *entities(type) {
      for await (const page of entitiesOf(graph, type))
        yield page.map(({ id, properties }) => ({ id, properties: properties as Properties }));
    },
    async *associations(lists, { withEndTypes } = { withEndTypes: false }) {
      for await (const { of, associations } of listsOf(graph, lists))
        yield associations.map(({ node, properties }, nth) => ({
          id: of.from,
          properties: properties as Properties,
          isNewest: of.after === null && nth === 0,
          endType: withEndTypes ? decodeGlobalId(node.id).type : null,
        }));
    },
    async *withoutList(lists) {
      for await (const page of entitiesOf(graph, lists.type)) {
        const having = new Set<string>();
        if (isUsed(graph, lists))
          for await (const { of, associations } of listsAt(graph, page, lists.association))
            if (associations.length > 0) having.add(of.from);
        yield page.filter(({ id }) => !having.has(id));
      }
    },
  };
  return { values: graph.values, pages, isReadWhole: true, ...searchesIn(pages) };
}

/** The ids of the entities that have at least this many of these associations. */
export async function* ownersOfLists(graph: StoredGraph, lists: Lists, length: 1 | 2): AsyncGenerator<string> {
  for await (const { of, associations } of listsOf(graph, lists))
    if (of.after === null && associations.length >= length) yield of.from;
}

/** Nodes refuse to list a type that they do not know. */
async function* entitiesOf(graph: StoredGraph, type: string) {
  if (graph.types.some((each) => each.type === type)) yield* allEntities(graph, type);
}

export async function* listsOf(graph: StoredGraph, lists: Lists) {
  if (!isUsed(graph, lists)) return;
  for await (const page of entitiesOf(graph, lists.type)) yield* listsAt(graph, page, lists.association);
}

function isUsed(graph: StoredGraph, { type, association }: Lists): boolean {
  const recorded = graph.recordedAssociations.find((each) => each.type === association);
  return recorded?.fromTypes.includes(type) === true && graph.associationTypes.includes(association);
}

/** The pages of one list of each of these entities. With `isSymmetric`, each association comes from only one of its ends. */
export function listsAt(
  graph: GraphPages,
  entities: readonly { readonly id: string }[],
  type: string,
  { isSymmetric = false } = {},
) {
  const positions = entities.map(({ id }) => ({ type, isSymmetric, from: id, after: null }));
  return allAssociations(graph, positions);
}

/** An entity may have a megabyte of long texts. */
const pageLength = 200;
const edgesPerPage = 100;

/** Reads the graph from its database, whose file no node may have open. Rejects with StoreError if that is not possible. */
export async function withDatabase<Result>(url: string, act: (graph: StoredGraph) => Promise<Result>): Promise<Result> {
  await checkPresent(url, commandOptions);
  const store = openStore(url, commandOptions);
  try {
    return await store.open().then(async () => act(await graphIn(store)));
  } finally {
    await store.close();
  }
}

/** False if the record lacks the former declarations. */
function isNew(record: SchemaRecord, { kind, type }: PropertyOwner, property: string): boolean {
  const former = formerDeclarations(record);
  return (
    former !== null &&
    propertyAt(former, { type, association: kind === 'entity' ? null : type, property }) === undefined
  );
}

async function graphIn(store: GraphStore): Promise<StoredGraph> {
  const [entity] = await valuesOf(store, [schemaEntityId]);
  const record = storedSchemaOf(entity ?? null);
  const { keys, defaults } = record;
  const associations = new Map([...record.associations].filter(([type]) => !isRanking(type)));
  const known = [...keys];
  const counted = known.map(([type]) => ({ kind: 'count-of-type', type }) as const);
  const joined = [...associations.keys()].map((type) => ({ kind: 'most-connected', type, length: 1 }) as const);
  const { results } = await store.read({ keys: [], queries: [...counted, ...joined], mutations: [] });
  const counts = results.map((result) => (result.kind === 'number' ? result.value : 0));
  const hasOne = results.slice(known.length).map((result) => result.kind === 'ids' && result.ids.length > 0);
  return {
    types: known
      .map(([type, { property }], nth) => ({ type, key: property, count: counts[nth] ?? 0 }))
      .filter(({ count }) => count > 0),
    associationTypes: [...associations.keys()].filter((_type, nth) => hasOne[nth]),
    recordedAssociations: [...associations].map(([type, { fromType, inverses, single }]) => {
      const inverse = inverses.length === 1 ? (inverses[0] ?? null) : null;
      return { type, fromTypes: typesIn(fromType), inverse, isList: !single };
    }),
    record,
    values: storedValuesOf({
      values: async (keys) => (await store.read({ keys, queries: [], mutations: [] })).values,
      result: async (query) => (await store.read({ keys: [], queries: [query], mutations: [] })).results[0],
    }),
    defaultOf: (owner, { name }) =>
      isNew(record, owner, name) ? undefined : (defaults.get(defaultName(owner, name)) ?? null),
    entities: async (type, after) => {
      const before = after === null ? null : decodeGlobalId(after).id;
      const query = { kind: 'entities-of-type', type, before, length: pageLength } as const;
      const { results } = await store.read({ keys: [], queries: [query], mutations: [] });
      const ids: readonly EntityId[] = results[0]?.kind === 'ids' ? results[0].ids : [];
      const found = await valuesOf(store, ids);
      const items = [];
      for (const { id, properties } of found) {
        const textIds = textReferences(properties).map((reference) => reference.id);
        const texts = textIds.length === 0 ? [] : await valuesOf(store, textIds);
        // As through the API: the node's own records, such as counts and credentials, are no properties of the app.
        const shown = withoutHidden(withTexts(properties, texts.map(textIn)), undefined);
        items.push({ id: encodeGlobalId(type, id), properties: shown });
      }
      const last = ids.length < pageLength ? undefined : ids.at(-1);
      return { items, next: last === undefined ? null : encodeGlobalId(type, last) };
    },
    associations: (positions) => listsIn(store, record, positions),
  };
}

async function listsIn(store: GraphStore, record: SchemaRecord, positions: readonly ListPosition[]) {
  const all = { kind: 'page', since: null, until: null, length: edgesPerPage } as const;
  const queries = positions.map(({ type, from, after }) => {
    return { ...all, type, from: decodeGlobalId(from).id, after: after === null ? null : decodeCursor(after) };
  });
  const { results } = await store.read({ keys: [], queries, mutations: [] });
  const pages = results.map((result) => (result.kind === 'page' ? result : noEdges));
  const onlyEnd = ({ type }: Association): string | undefined => {
    const [first, other] = typesIn(record.associations.get(type)?.toType ?? '');
    return other === undefined ? first : undefined;
  };
  const unknown = pages.flatMap(({ edges }) => edges.filter((edge) => onlyEnd(edge) === undefined).map(({ to }) => to));
  const types = new Map((unknown.length === 0 ? [] : await valuesOf(store, unknown)).map(({ id, type }) => [id, type]));
  return positions.map((of, nth) => {
    const { edges, complete } = pages[nth] ?? noEdges;
    const last = complete ? undefined : edges.at(-1);
    const items = edges.map((edge) => {
      const type = onlyEnd(edge) ?? types.get(edge.to);
      return { properties: edge.properties, node: type === undefined ? null : { id: encodeGlobalId(type, edge.to) } };
    });
    return { of, items, next: last === undefined ? null : encodeCursor(last) };
  });
}

const noEdges = { edges: [], complete: true };

async function valuesOf(store: GraphStore, ids: readonly EntityId[]) {
  const keys = ids.map((id) => ({ kind: 'entity', id }) as const);
  const { values } = await store.read({ keys, queries: [], mutations: [] });
  return values.flatMap((value) => (value.kind === 'entity' && value.entity !== null ? [value.entity] : []));
}
