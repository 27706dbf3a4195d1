import { isOneOf } from '#server/graph/declarations.ts';
import type { Association, Entity, JsonValue } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import { hasAscendingIds, ordersOf, type IndexedQuery, type IndexOrder } from '#server/graph/query/indexed-query.ts';
import { declaredIndex, edgeTime, valueForm, valueOfEntity } from '#server/graph/query/property-indexes.ts';
import type { IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import { searchedTexts, wordsAndParts, type SearchedType } from '#server/graph/query/word-search.ts';
import { valueIn } from '#server/graph/schema-names.ts';
import { sortKey, wordKey } from './sort-keys.ts';

export type IndexedValues = readonly (JsonValue | undefined)[];

/** Which rows an entity has in an index. */
export interface IndexShape {
  /** Equal for equal shapes. */
  readonly name: string;
  /** There may be several (`joinTypes`). */
  readonly type: string;
  /** Queries name so many of the first values exactly. The rows that have the same ones are a _group_. */
  readonly groupedBy: number;
  /** Rows hold ids multiplied by this, so that all indexes are read forwards. */
  readonly sign: 1 | -1;
  readonly needsEdge: boolean;
  /** All that the keys depend on. Most changes of an entity leave these values as they are. */
  valuesOf(entity: Entity, edge: Association | null): IndexedValues;
  keysOf(values: IndexedValues): readonly string[];
}

/** None if the entity is gone or of another type. */
export function keysIn(shape: IndexShape, entity: Entity | null, edge: Association | null): readonly string[] {
  return entity !== null && isOneOf(shape.type, entity.type) ? shape.keysOf(shape.valuesOf(entity, edge)) : [];
}

/** Whose properties are meant: those of an entity type, or of the association by which its entities are listed. */
export interface Holders {
  readonly declarations: IndexDeclarations;
  readonly type: string;
  readonly association: AssociationType;
}

/** Undefined: the schema declares no such index. */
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
  const orders = ordersOf(sorted);
  let name = sorted.isOldestFirst === true ? `${holders.type} oldest` : holders.type;
  const columns = [...groups, ...orders].map((order, nth) => {
    const { isDescending, isOfAssociation = false } = order;
    const column = columnOf(holders, order);
    assert(column !== undefined, 'each column has a declared index');
    name += ` ${nth < groups.length ? '=' : isDescending ? '-' : '+'}${isOfAssociation ? '>' : ''}${order.property}`;
    return { property: column.property, form: column.form, isDescending, isOfAssociation };
  });
  return {
    name,
    type: holders.type,
    groupedBy: groups.length,
    sign: hasAscendingIds(sorted) ? 1 : -1,
    needsEdge: columns.some(({ isOfAssociation }) => isOfAssociation),
    valuesOf: (entity, edge) =>
      columns.map(({ property, isOfAssociation }) => {
        if (!isOfAssociation) return valueOfEntity(property, entity);
        return property === edgeTime ? edge?.time : valueIn(property, edge?.properties ?? {});
      }),
    keysOf: (values) => {
      const stored = columns.map(({ form }, nth) => form.valueOf(values[nth]));
      return [sortKey(stored, columns)];
    },
  };
}

/** A row for each word of an entity, and for each part of a word. */
export function wordsShape(searched: SearchedType): IndexShape {
  return {
    name: `${searched.type} words`,
    type: searched.type,
    groupedBy: 0,
    sign: 1,
    needsEdge: false,
    valuesOf: (entity) => searchedTexts(searched, entity),
    keysOf: (values) => {
      const texts = values.filter((value) => typeof value === 'string');
      return wordsAndParts(searched, texts).map(wordKey);
    },
  };
}
