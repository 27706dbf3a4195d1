/** The rows of an index on their way to another node. Copying them is several times faster than making them from the entities. */
import { bound } from '#server/graph/bound.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { ordersOf } from '#server/graph/query/indexed-query.ts';
import type { IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import { splittingVersions } from '#server/graph/query/search-words.ts';
import { textOrder } from '#server/graph/query/sorted-text.ts';
import { searchedType } from '#server/graph/query/word-search.ts';
import type { CachedIndexes } from './cached-indexes.ts';
import { columnOf, type ShapeRecipe } from './index-shapes.ts';
import { idOf, type IndexDefinition, type OrderedIndex } from './ordered-index.ts';
import type { Row } from './sorted-rows.ts';

/** Raise it if any entity gets other keys, for example by a change of `sort-keys.ts`, and none of the versions below says so. */
const rowsFormat = 1;
const versions = [rowsFormat, splittingVersions, textOrder.version];

/** A page takes either end a few milliseconds. A row weighs 1, and a key weighs as much as it has bytes, beside this. */
const weight = { pageMax: bound(32_768, { small: 24 }), key: 8 };

/** Rows that follow each other. The first `lengths[0]` ids have the first key, and so on. */
export interface CopiedRows {
  readonly keys: readonly string[];
  readonly lengths: readonly number[];
  readonly ids: readonly EntityId[];
  /** The next page begins after this row. Null: this page is the last. */
  readonly last: Row | null;
}

/**
 * A text that is equal on two nodes if both make the same rows for this index, whatever their schemas and releases. Null: it cannot be copied, since it
 * holds more than rows, or only a part of a type.
 */
export function basisOfRows(declarations: IndexDeclarations, { name, scope, shape }: IndexDefinition): string | null {
  const declared = scope.kind === 'type' ? declaredFor(declarations, shape.recipe) : undefined;
  if (declared === undefined) return null;
  return JSON.stringify([versions, name, declared], (_, value: unknown) => (value instanceof Map ? [...value] : value));
}

/** What the rows depend on in the schema. */
function declaredFor(declarations: IndexDeclarations, recipe: ShapeRecipe): object | undefined {
  if (recipe.kind === 'words') return searchedType(declarations, recipe.type);
  if (recipe.kind !== 'sorted') return undefined;
  const holders = { declarations, type: recipe.type, association: recipe.association };
  return [...recipe.groups, ...ordersOf(recipe)].map((column) => columnOf(holders, column)?.property);
}

/** The next page of a built index. Null stands for its beginning. */
export function rowsAfter(index: OrderedIndex, after: Row | null): CopiedRows {
  const [keys, lengths, ids]: [string[], number[], EntityId[]] = [[], [], []];
  let [left, start] = [weight.pageMax, 0];
  let last: Row | null = null;
  for (const row of index.rowsAfter(after)) {
    if (row.key !== keys.at(-1)) {
      keys.push(row.key);
      left -= weight.key + row.key.length;
      start = ids.length;
    }
    lengths[keys.length - 1] = ids.push(idOf(row)) - start;
    if (--left > 0) continue;
    last = row;
    break;
  }
  return { keys, lengths, ids, last };
}

/** Adds a page to an index that is being built. The page must be true at a log index between the beginning of the build and P. */
export function putRows(indexes: CachedIndexes, index: OrderedIndex, { keys, lengths, ids }: CopiedRows): void {
  let end = 0;
  for (const [nth, key] of keys.entries()) indexes.put(index, key, ids.slice(end, (end += lengths[nth] ?? 0)));
}
