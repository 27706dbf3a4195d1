import { specifiedScalarTypes } from 'graphql';
import { expect, test } from 'vitest';
import type { JsonValue } from './entity.ts';
import { isReadable } from './readable-values.ts';

const values: readonly JsonValue[] = [
  '',
  ' ',
  'a',
  '6',
  '6.5',
  '1e3',
  '0x10',
  'Infinity',
  'true',
  '2147483648',
  0,
  -1,
  6.5,
  2 ** 31 - 1,
  2 ** 31,
  -(2 ** 31),
  -(2 ** 31) - 1,
  1e300,
  true,
  false,
  [],
  [6],
  ['a'],
  {},
  { a: 1 },
];

test.for(specifiedScalarTypes)('a value is readable exactly if $name writes it', (scalar) => {
  const property = { name: 'it', kind: scalar.name, list: false, required: false, defaultValue: undefined };
  const isWritten = (value: JsonValue): boolean => {
    try {
      return scalar.serialize(value) !== undefined;
    } catch {
      return false;
    }
  };
  expect(values.filter((value) => isReadable(property, value))).toEqual(values.filter(isWritten));
});
