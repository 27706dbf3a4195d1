import { expect, test } from 'vitest';
import { CachedIndexes } from '#server/cache/indexes/cached-indexes.ts';
import { publicShape } from '#server/cache/indexes/count-under-rules.ts';
import { documentsShape, sortedShape, tableShape, wordsShape } from '#server/cache/indexes/index-shapes.ts';
import { defineIndex } from '#server/cache/indexes/ordered-index.ts';
import { shapeOf, usedIndexes } from '#server/cache/indexes/used-indexes.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { readIndexesAnswer } from './index-protocol.ts';

const type = 'Book';
const plain = { list: false, required: false, defaultValue: undefined };
const title = { ...plain, name: 'title', kind: 'String', isSearched: true } as const;
const pages = { ...plain, name: 'pages', kind: 'Int', isIndexed: true } as const;
const properties = new Map([title, pages].map((each) => [each.name, each]));
const declarations = { entities: new Map([[type, { type, key: null, properties }]]) };

test('each kind of index arrives as the same index, and an unknown kind is left out', () => {
  const holders = { declarations, type, association: 'holds' };
  const order = { property: 'pages', isDescending: true };
  const query = { kind: 'indexed', type, within: null, where: [], order, after: null, length: 5 } as const;
  const list = { kind: 'list', list: { from: 7 as EntityId, association: 'holds' }, count: 40 } as const;
  const where = [{ kind: 'value', property: 'pages', operator: '=', values: ['1'] }] as const;
  const missingFirst = { ...query, order: { ...order, isMissingGreatest: true } };
  const definitions = [
    defineIndex(sortedShape(holders, [], missingFirst), { kind: 'head', group: '', query: missingFirst }),
    defineIndex(sortedShape(holders, [], query), { kind: 'head', group: '', query }),
    defineIndex(sortedShape(holders, [order], { order: null, isOldestFirst: true }), list),
    defineIndex(tableShape(holders, [{ property: 'pages', isOfAssociation: false }, { association: 'on' }]), list),
    defineIndex(wordsShape({ type, properties: [title] }), { kind: 'type' }),
    defineIndex(documentsShape({ type, properties: [title] }), { kind: 'type' }),
    defineIndex(publicShape(declarations, type, { where, steps: ['on'] }), list),
  ];
  const indexes = new CachedIndexes(() => 2 ** 20);
  for (const definition of definitions) indexes.begin(definition);
  const sent = structuredClone([{ recipe: { kind: 'later', type }, scopes: [list] }, ...usedIndexes(indexes, 10)]);
  const received = readIndexesAnswer(sent).flatMap(({ recipe, scopes }) =>
    scopes.map((scope) => defineIndex(shapeOf(declarations, recipe) ?? expect.fail('it is declared'), scope).name),
  );
  expect(received).toEqual(definitions.map(({ name }) => name));
  expect(usedIndexes(indexes, 2)).toHaveLength(2);
});
