// Goal: a long text is written only when it changes, and none is left behind. Method: the effects of commands.
import { expect, test } from 'vitest';
import type { Declarations, PropertyDeclaration } from './declarations.ts';
import { change as changeAny, join, remove, SocialGraph } from './testing/social-graph.ts';

const text = 'x'.repeat(10_000);
const names = Array.from('abcdefghij');
const long = (name: string): PropertyDeclaration => ({
  name,
  kind: 'String',
  list: false,
  required: false,
  defaultValue: undefined,
  constraint: { maxLength: text.length },
});
const ends = { fromType: 'Photo', toType: 'Photo' };
const declarations: Declarations = {
  entities: new Map([
    ['Photo', { type: 'Photo', key: null, properties: new Map(names.map((name) => [name, long(name)])) }],
  ]),
  associations: new Map([
    ['of', { ...ends, type: 'of', inverse: 'has', single: true, onDelete: 'CASCADE' }],
    ['has', { ...ends, type: 'has', inverse: 'of', single: false }],
  ]),
  digest: 'photos',
};

const change: typeof changeAny = (id, properties) => changeAny(id, properties, { expectedType: 'Photo' });

test('a text is not written again with another property, or if it stays the same', () => {
  const graph = new SocialGraph(declarations);
  const id = graph.photo();
  expect(graph.run(change(id, { a: text })).effects).toHaveLength(2);
  expect(graph.run(change(id, { a: text })).effects).toEqual([]);
  const { effects } = graph.run(change(id, { a: text, title: 'Sea' }));
  expect(effects).toHaveLength(1);
  expect(JSON.stringify(effects).length).toBeLessThan(400);
  expect(() => graph.run(change(id, { a: `${text}x` }))).toThrow('at most 10000 characters');
});

test('a text is removed when it is cleared or becomes short, and with its entity', () => {
  const graph = new SocialGraph(declarations);
  const id = graph.photo();
  const steps = [
    change(id, { a: text, b: text, c: text }),
    change(id, { a: null }),
    change(id, { b: 'x' }),
    remove(id),
  ];
  expect(steps.map((step) => graph.codeOf(step) ?? graph.replayed.entities.size)).toEqual([4, 3, 2, 0]);
});

test('the steps of a large deletion leave room for the texts', () => {
  const graph = new SocialGraph(declarations);
  const id = graph.photo();
  const properties = Object.fromEntries(names.map((name) => [name, text.slice(0, 300)]));
  graph.run(change(id, properties));
  for (let nth = 0; nth < 201; nth++)
    graph.run({ kind: 'create-entity', type: 'Photo', properties }, join({ created: 0 }, 'of', id));
  expect(graph.run(remove(id)).outcome.kind).toBe('pending');
  while (graph.replayed.entity(id) !== null) expect(graph.deletionStep(id, 50).effects.length).toBeLessThanOrEqual(50);
  expect(graph.replayed.entities.size).toBe(0);
});
