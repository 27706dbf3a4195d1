import { expect, test } from 'vitest';
import { labelOf, labelOfType, readReference, writeReference } from './entity-types.ts';
import { property } from './testing/types.ts';

const text = (name: string, isRequired = false) => property(name, 'String', { isRequired });

test.each([
  ['its name before its key', { key: 'code', properties: [text('code', true), text('name')] }, 'name'],
  ['its key', { key: 'code', properties: [text('city', true), text('code', true)] }, 'code'],
  ['a text that it must have', { key: null, properties: [text('note'), text('city', true)] }, 'city'],
  ['any text', { key: null, properties: [property('stars', 'Int'), text('note')] }, 'note'],
  [
    'nothing',
    { key: null, properties: [property('stars', 'Int'), property('tags', 'String', { isList: true })] },
    null,
  ],
])('people know an entity by %s', (_, type, name) => {
  expect(labelOfType(type)?.name ?? null).toBe(name);
});

test('an entity without a label is known by those to which it belongs or by its number, and one with a long text by its beginning', () => {
  const entity = { __typename: 'Tool', id: 't1', label_Tool: 'Drill' };
  expect(labelOf(entity)).toBe('Drill');
  const loan = { __typename: 'Loan', id: 'TG9hbjo0OTE1Mg' };
  expect(labelOf({ ...loan, part0_Loan: null })).toBe('Loan 49152');
  expect(labelOf({ ...loan, part0_Loan: entity, part1_Loan: { ...entity, label_Tool: 'Saw' } })).toBe('Drill · Saw');
  expect(labelOf({ ...entity, label_Tool: 'x'.repeat(5_000) })).toHaveLength(101);
});

test('a form refers to an entity in one line', () => {
  const written = writeReference({ __typename: 'Tool', id: 't1', label_Tool: 'Two\nlines' });
  expect(written).toBe('t1 Two lines');
  expect(readReference(written)).toEqual({ id: 't1', label: 'Two lines' });
  expect(readReference('')).toBeNull();
});
