import * as fc from 'fast-check';
import { buildSchema, OverlappingFieldsCanBeMergedRule, parse, validate } from 'graphql';
import { expect, it } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { fieldConflicts } from './field-conflicts.ts';
import { validationRules } from './validation-rules.ts';

const schema = buildSchema(`
  interface Pet { name(a: Int, b: Int): String, friend(a: Int): Pet }
  type Cat implements Pet { name(a: Int, b: Int): String, friend(a: Int): Pet, lives: Int }
  type Dog implements Pet { name(a: Int, b: Int): String, friend(a: Int): Pet, breed: String }
  type Query { pet: Pet }
`);

const leaves = fc.constantFrom(
  'name',
  'x: name(a: 1, b: 2)',
  'x: name(b: 2, a: 1)',
  'x: name(a: 2)',
  '... on Pet { ... on Cat { y: lives } }',
  '... on Pet { ... on Dog { y: breed } }',
  '... on Pet { ... on Dog { x: breed } }',
  '... on Pet { ... on Cat { x: name } }',
);

const { selections } = fc.letrec<{ selections: string; selection: string }>((tie) => ({
  selections: fc.array(tie('selection'), { minLength: 1, maxLength: 3 }).map((some) => `{ ${some.join(' ')} }`),
  selection: fc.oneof(
    { maxDepth: 3 },
    { weight: 2, arbitrary: fc.constantFrom('name', 'x: name(a: 1, b: 2)') },
    leaves,
    fc.tuple(fc.constantFrom('friend', 'friend', 'friend(a: 1)', '...'), tie('selections')).map((two) => two.join(' ')),
    fc
      .tuple(fc.constantFrom('Cat', 'Dog'), tie('selections'))
      .map(([type, inner]) => `... on Pet { ... on ${type} ${inner} }`),
  ),
}));

it('accepts the same documents as the rule of graphql-js', async () => {
  const results = { accepted: 0, refused: 0 };
  const agrees = fc.property(selections, selections, (own, shared) => {
    const document = parse(`{ pet ${own} pet { ...f friend { ...f } } } fragment f on Pet ${shared}`);
    expect(validate(schema, document, validationRules)).toEqual([]);
    const isValid = validate(schema, document, [OverlappingFieldsCanBeMergedRule]).length === 0;
    results[isValid ? 'accepted' : 'refused'] += 1;
    expect(fieldConflicts(schema, document, 50).length === 0).toBe(isValid);
  });
  await fc.assert(agrees, { numRuns: scaled(1_000) });
  if (isFullLength) expect(Math.min(results.accepted, results.refused)).toBeGreaterThan(50);
});

it('names two of many different fields, where they stand in the text', () => {
  const fields = Array.from({ length: 400 }, (_, nth) => `name(a: ${nth})`);
  const errors = fieldConflicts(schema, parse(`{ pet {\n${fields.join('\n')} } }`), 50);
  expect(errors.map(({ message, locations }) => [message, locations?.map(({ line }) => line)])).toEqual([
    [expect.stringContaining('Fields "name" conflict because they have differing arguments'), [2, 3]],
  ]);
});
