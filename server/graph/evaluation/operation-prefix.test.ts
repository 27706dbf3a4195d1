import { expect, test } from 'vitest';
import { GraphError } from '../errors.ts';
import { errorOfBatch } from './operation-prefix.ts';

test.each([
  ['the position', 'no prefix', { position: 4 }, 'no prefix', 'no prefix'],
  [
    'a path of 0.3.0',
    'operations[4].properties.age is required',
    {},
    'operations[2].properties.age is required',
    'age is required',
  ],
  ['a sentence of 0.3.0', 'operation 4 has no id', {}, 'operation 2 has no id', 'it has no id'],
])('the operation of a batch is found by %s', (_name, given, details, message, problem) => {
  const error = errorOfBatch(new GraphError('BAD_INPUT', given, details), (position) => position / 2);
  expect(error).toEqual(new GraphError('BAD_INPUT', message, { operation: 2, problem }));
});
