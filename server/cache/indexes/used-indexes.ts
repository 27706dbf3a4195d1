/** Describes the indexes of a cache as plain data, so that a starting node can build the same ones. */
import { isLongProperty, type Declarations } from '#server/graph/declarations.ts';
import { ordersOf } from '#server/graph/query/indexed-query.ts';
import type { IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import { searchedType, searchedTypes } from '#server/graph/query/word-search.ts';
import type { CachedIndexes } from './cached-indexes.ts';
import { publicShape } from './count-under-rules.ts';
import { columnOf, documentsShape, edgesShape, sortedShape, tableShape, wordsShape } from './index-shapes.ts';
import type { IndexShape, ShapeRecipe } from './index-shapes.ts';
import type { IndexScope } from './ordered-index.ts';

/** The indexes that have one shape. */
export interface UsedIndexes {
  readonly recipe: ShapeRecipe;
  readonly scopes: readonly IndexScope[];
}

/** The largest indexes, at most `countMax`. */
export function usedIndexes(indexes: CachedIndexes, countMax: number): readonly UsedIndexes[] {
  const largest = [...indexes.all()].sort((left, right) => right.size - left.size).slice(0, countMax);
  const byShape = new Map<string, { recipe: ShapeRecipe; scopes: IndexScope[] }>();
  for (const { definition } of largest) {
    const { scope, shape } = definition;
    const name = JSON.stringify(shape.recipe);
    byShape.getOrInsert(name, { recipe: shape.recipe, scopes: [] }).scopes.push(scope);
  }
  return [...byShape.values()];
}

/** The indexes that the searches of a schema read. They take longest to build, and SQL is slowest without them. */
export function searchIndexes(declarations: Pick<Declarations, 'entities'>): readonly UsedIndexes[] {
  return searchedTypes(declarations).flatMap(({ type, properties, isRanked }) => {
    const recipes: ShapeRecipe[] = [];
    if (isRanked === true) recipes.push({ kind: 'documents', type });
    if (!properties.some(isLongProperty)) recipes.push({ kind: 'words', type });
    return recipes.map((recipe): UsedIndexes => ({ recipe, scopes: [{ kind: 'type' }] }));
  });
}

/**
 * The shape of the index that a recipe describes. Undefined if the recipe comes from a node with another schema, and this one does not declare what
 * it needs.
 */
export function shapeOf(declarations: IndexDeclarations, recipe: ShapeRecipe): IndexShape | undefined {
  const { type } = recipe;
  if (recipe.kind === 'edges') return edgesShape;
  if (recipe.kind === 'public') return publicShape(declarations, type, recipe);
  if (recipe.kind === 'sorted') {
    const { association, groups } = recipe;
    const holders = { declarations, type, association };
    const isDeclared = [...groups, ...ordersOf(recipe)].every((column) => columnOf(holders, column));
    return isDeclared ? sortedShape(holders, groups, recipe) : undefined;
  }
  if (recipe.kind === 'table') {
    const holders = { declarations, type, association: recipe.association };
    const isDeclared = recipe.columns.every((column) => 'association' in column || columnOf(holders, column));
    return isDeclared ? tableShape(holders, recipe.columns) : undefined;
  }
  const searched = searchedType(declarations, type);
  return searched && (recipe.kind === 'words' ? wordsShape(searched) : documentsShape(searched));
}
