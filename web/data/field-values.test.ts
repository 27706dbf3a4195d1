import { assert, date, pre, property as forAll, string } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { constraintText, readField, writeField } from './field-values.ts';
import { property } from './testing/types.ts';

describe('a value in a form', () => {
  it.each([
    [property('name', 'String'), 'Ada'],
    [property('size', 'Int'), -42],
    [property('price', 'Float'), 2.5],
    [property('isOpen', 'Boolean'), false],
    [property('at', 'DateTime'), '2026-03-02T09:30:00.000Z'],
    [property('at', 'DateTime'), '2026-03-02T09:30:12.345Z'],
    [property('settings', 'JSON'), { a: [1, null], b: 'x' }],
    [property('settings', 'JSON'), 'text'],
    [property('tags', 'String', { isList: true }), ['one', 'two words']],
    [property('kind', 'Kind', { values: ['A', 'B'] }), 'B'],
    [property('name', 'String'), null],
  ])('$type survives: %j', (of, value) => {
    expect(readField(of, writeField(of, value))).toEqual({ value });
  });

  it('survives as any text with letters, and any time', async () => {
    await assert(
      forAll(string({ unit: 'grapheme', minLength: 1 }), (text) => {
        pre(text.trim() !== '');
        expect(readField(property('name', 'String'), writeField(property('name', 'String'), text))).toEqual({
          value: text,
        });
      }),
    );
    const at = property('at', 'DateTime');
    await assert(
      forAll(date({ min: new Date('1900-01-01'), max: new Date('2100-01-01'), noInvalidDate: true }), (time) => {
        expect(readField(at, writeField(at, time.toISOString()))).toEqual({ value: time.toISOString() });
      }),
    );
  });

  it.each([
    [property('name', 'String', { isRequired: true }), ' ', 'This is needed.'],
    [property('name', 'String', { minLength: 2, maxLength: 4 }), 'a', 'From 2 to 4 characters, not 1.'],
    [property('name', 'String', { maxLength: 2 }), '👩‍🔧👩‍🔧', 'At most 2 characters, not 6.'],
    [property('stars', 'Int', { min: 1, max: 5 }), '6', 'From 1 to 5.'],
    [property('stars', 'Int'), '2.5', 'Enter a whole number, up to 2,147,483,647.'],
    [property('stars', 'Int'), '3000000000', 'Enter a whole number, up to 2,147,483,647.'],
    [property('sizes', 'Float', { isList: true, min: 0 }), '1\n\n-2', 'Line 2: At least 0.'],
    [property('sizes', 'Float', { isList: true, maxItems: 2 }), '1\n2\n3', 'At most 2 lines, not 3.'],
    [property('kind', 'Kind', { values: ['A', 'B'] }), 'C', 'Choose A, B.'],
    [property('at', 'DateTime'), 'soon', 'Enter a date and a time.'],
    [property('settings', 'JSON'), '{a: 1}', 'Enter valid JSON, such as [1, 2] or {"a": true}.'],
  ])('is refused with a reason: $name %j %s', (of, written, problem) => {
    expect(readField(of, written)).toEqual({ problem });
  });

  it('may be missing if there is a default', () => {
    const kind = property('kind', 'String', { isRequired: true, defaultValue: 'HOUSE' });
    expect(readField(kind, '')).toEqual({ value: null });
  });

  it('has its constraint beside it', () => {
    expect(constraintText(property('stars', 'Int', { min: 0 }))).toBe('At least 0');
    expect(constraintText(property('stars', 'Int'))).toBeNull();
  });
});
