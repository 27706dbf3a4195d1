import { isOneOf } from '#server/graph/declarations.ts';
import type { Association, Entity, JsonValue } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import { directionMark } from '#server/graph/query/directions.ts';
import { hasAscendingIds, ordersOf } from '#server/graph/query/indexed-query.ts';
import type { Conditions, Direction, IndexedQuery, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { declaredIndex, edgeTime, indexValue, valueForm, valueOfEntity } from '#server/graph/query/property-indexes.ts';
import type { IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import type { ScannedGraph } from '#server/graph/query/scan.ts';
import { searchedTexts, searchedValue, wordsAndParts, type SearchedType } from '#server/graph/query/word-search.ts';
import { valueIn } from '#server/graph/schema-names.ts';
import { noEnd, type Cell } from './column-table.ts';
import { sortKey, wordKey } from './sort-keys.ts';

export type IndexedValues = readonly (JsonValue | undefined)[];

/** A column of a table: a property of the entities or of their edges, or a single association. */
export type ColumnName =
  | { readonly property: string; readonly isOfAssociation: boolean }
  | { readonly association: AssociationType };

/** Reads the value of a column for one row. Undefined if `graph` lacks an association. */
type CellReader<Value = Cell> = (
  entity: Entity,
  edge: Association | null,
  graph: Pick<ScannedGraph, 'list'>,
) => Value | undefined;

/** What a shape is made from, beside the schema. It can be sent to another node. */
export type ShapeRecipe = { readonly type: string } & (
  | { readonly kind: 'words' | 'documents' | 'edges' }
  | { readonly kind: 'public'; readonly where: Conditions; readonly steps: readonly AssociationType[] }
  | {
      readonly kind: 'sorted';
      readonly association: AssociationType;
      readonly groups: readonly IndexOrder[];
      readonly order: IndexedQuery['order'];
      readonly isOldestFirst: boolean;
    }
  | { readonly kind: 'table'; readonly association: AssociationType; readonly columns: readonly ColumnName[] }
);

/** Which rows an entity has in an index. */
export interface IndexShape {
  /** Equal for equal shapes. */
  readonly name: string;
  readonly recipe: ShapeRecipe;
  /** There may be several (`joinTypes`). */
  readonly type: string;
  /** Queries name this many of the first values exactly. The rows that have the same ones are a _group_. */
  readonly groupedBy: number;
  /** Rows hold ids multiplied by this, so that all indexes are read forwards. */
  readonly sign: 1 | -1;
  readonly needsEdge: boolean;
  /** No computed property is among its values. Absent: one may be. */
  readonly ignoresComputed?: boolean;
  /** The index has an `InvertedIndex` of these texts. */
  readonly counted?: SearchedType;
  /** The index has a `ColumnTable`. */
  readonly table?: { readonly columns: readonly ColumnName[]; readonly cellsOf: CellReader<readonly Cell[]> };
  /** Its table or its `PublicTotal` also depends on these associations of its entities. */
  readonly followed?: readonly AssociationType[];
  /** All that the keys depend on. Most changes of an entity leave these values as they are. */
  valuesOf(entity: Entity, edge: Association | null): IndexedValues;
  keysOf(values: IndexedValues): readonly string[];
}

/** Null if the entity is gone or of another type, so it has no rows. */
export function rowValues(shape: IndexShape, entity: Entity | null, edge: Association | null): IndexedValues | null {
  return entity !== null && isOneOf(shape.type, entity.type) ? shape.valuesOf(entity, edge) : null;
}

/** Whose properties are meant: those of an entity type, or of the association by which its entities are listed. */
export interface Holders {
  readonly declarations: IndexDeclarations;
  readonly type: string;
  readonly association: AssociationType;
}

/** The column of an indexed property. Undefined if the schema declares no such index. */
export function columnOf(
  { declarations, type, association }: Holders,
  { property, isOfAssociation = false }: Pick<IndexOrder, 'property' | 'isOfAssociation'>,
) {
  if (property === edgeTime.name) return { property: edgeTime, form: valueForm(edgeTime) };
  return declaredIndex(declarations, { type: isOfAssociation ? association : type, property, isOfAssociation });
}

/** One row for each entity, sorted by its group and then by the orders. */
export function sortedShape(
  holders: Holders,
  groups: readonly IndexOrder[],
  sorted: Pick<IndexedQuery, 'order' | 'isOldestFirst'>,
): IndexShape {
  const sign = hasAscendingIds(sorted) ? 1 : -1;
  const { association, type } = holders;
  const { order, isOldestFirst = false } = sorted;
  let name = isOldestFirst ? `${type} oldest` : type;
  const columns: KeyColumn[] = [];
  const add = (column: IndexOrder, mark: string): void => {
    name += ` ${mark}${column.isOfAssociation ? '>' : ''}${column.property}`;
    columns.push(propertyColumn(holders, column));
  };
  for (const group of groups) add(group, '=');
  for (const each of ordersOf(sorted)) add(each, directionMark(each));
  return {
    name,
    recipe: { kind: 'sorted', type, association, groups, order, isOldestFirst },
    type,
    groupedBy: groups.length,
    sign,
    needsEdge: columns.some(({ isOfAssociation }) => isOfAssociation),
    ignoresComputed: !columns.some(({ isComputed }) => isComputed),
    valuesOf: (entity, edge) => columns.map(({ read }) => read(entity, edge)),
    keysOf: (values) => {
      const stored = columns.map(({ encode }, nth) => encode(values[nth]));
      return [sortKey(stored, columns)];
    },
  };
}

interface KeyColumn extends Direction {
  readonly isOfAssociation: boolean;
  readonly isComputed: boolean;
  readonly read: (entity: Entity, edge: Association | null) => JsonValue | undefined;
  readonly encode: (value: JsonValue | undefined) => string;
}

function propertyColumn(holders: Holders, order: Pick<IndexOrder, 'property'> & Partial<IndexOrder>): KeyColumn {
  const { isDescending = false, isMissingGreatest = false, isOfAssociation = false } = order;
  const declared = columnOf(holders, order);
  assert(declared !== undefined, 'each column has a declared index');
  const { property, form } = declared;
  const read: KeyColumn['read'] = (entity, edge) => {
    if (!isOfAssociation) return valueOfEntity(property, entity);
    return property === edgeTime ? edge?.time : valueIn(property, edge?.properties ?? {});
  };
  const isComputed = property.computed !== undefined;
  return { isDescending, isMissingGreatest, isOfAssociation, isComputed, read, encode: form.valueOf };
}

/** A table of these columns, and no rows. All tables of a list have the same name, so a wider one replaces the other. */
export function tableShape(holders: Holders, wanted: readonly ColumnName[]): IndexShape {
  const { type, association } = holders;
  const columns = wanted.filter((column, nth) => wanted.findIndex((other) => isSameColumn(column, other)) === nth);
  const properties = columns.flatMap((column) => ('property' in column ? propertyColumn(holders, column) : []));
  const readers = columns.map((column) => cellReader(holders, column));
  const cellsOf: CellReader<readonly Cell[]> = (entity, edge, graph) => {
    const cells = readers.map((cellOf) => cellOf(entity, edge, graph));
    return cells.every((cell) => cell !== undefined) ? cells : undefined;
  };
  return {
    name: `${type} table`,
    recipe: { kind: 'table', type, association, columns },
    type,
    groupedBy: 0,
    sign: 1,
    needsEdge: properties.some(({ isOfAssociation }) => isOfAssociation),
    table: { columns, cellsOf },
    followed: columns.flatMap((column) => ('association' in column ? column.association : [])),
    valuesOf: (entity, edge) => properties.map(({ read }) => read(entity, edge)),
    keysOf: () => [],
  };
}

export function cellReader(holders: Holders, column: ColumnName): CellReader {
  if ('association' in column)
    return ({ id }, _, graph) => {
      const prefix = graph.list(id, column.association, 1);
      return prefix && (prefix.edges[0]?.to ?? noEnd);
    };
  const { read, encode } = propertyColumn(holders, column);
  return (entity, edge) => encode(read(entity, edge));
}

/** -1: the shape has no such column. */
export function positionOfColumn({ table }: IndexShape, column: ColumnName): number {
  return table?.columns.findIndex((other) => isSameColumn(column, other)) ?? -1;
}

function isSameColumn(one: ColumnName, other: ColumnName): boolean {
  if ('association' in one) return 'association' in other && one.association === other.association;
  return 'property' in other && one.property === other.property && one.isOfAssociation === other.isOfAssociation;
}

/** A row for each edge of a list, the oldest first. It reads no entity, so the list may have any length. */
export const edgesShape: IndexShape = {
  name: 'edges',
  recipe: { kind: 'edges', type: '' },
  type: '',
  groupedBy: 0,
  sign: 1,
  needsEdge: true,
  valuesOf: () => [],
  keysOf: () => [],
};

/** The key of an edge in `edgesShape`. */
export function keyOfTime(time: number): string {
  return sortKey([indexValue(edgeTime, time)]);
}

/** A row for each word of an entity, and for each part of a word. */
export function wordsShape(searched: SearchedType): IndexShape {
  return {
    name: `${searched.type} words`,
    recipe: { kind: 'words', type: searched.type },
    type: searched.type,
    groupedBy: 0,
    sign: 1,
    needsEdge: false,
    ignoresComputed: searched.properties.every(({ computed }) => computed === undefined),
    valuesOf: (entity) => searchedTexts(searched, entity),
    keysOf: (values) => {
      const texts = values.filter((value) => typeof value === 'string');
      return wordsAndParts(searched, texts).map(wordKey);
    },
  };
}

/** The counted words of the entities, and no rows. */
export function documentsShape(searched: SearchedType): IndexShape {
  return {
    name: `${searched.type} documents`,
    recipe: { kind: 'documents', type: searched.type },
    type: searched.type,
    groupedBy: 0,
    sign: 1,
    needsEdge: false,
    counted: searched,
    valuesOf: (entity) => searched.properties.map((property) => JSON.stringify(searchedValue(property, entity))),
    keysOf: () => [],
  };
}
