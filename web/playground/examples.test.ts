import { parse } from 'graphql';
import { expect, test } from 'vitest';
import { examplesOfType } from './examples.ts';

test('the examples of a type use its own queries and mutations, with a value for each required field', () => {
  const required = (name: string, type: string | null, values: readonly string[] | null = null) => ({
    name,
    type: { kind: 'NON_NULL', ofType: { name: type, enumValues: values?.map((value) => ({ name: value })) ?? null } },
  });
  const optional = { name: 'caption', type: { kind: 'SCALAR', ofType: null } };
  const inputFields = [required('url', 'String'), required('kind', 'Kind', ['SEA']), required('sizes', null), optional];
  const photo = { type: 'Photo', singular: 'photo', plural: 'photos', properties: [{ name: 'url', maxLength: null }] };
  const queries = examplesOfType(photo, { inputFields }).map(({ query }) => query);
  for (const query of queries) expect(() => parse(query)).not.toThrow();
  expect(queries[0]).toContain('photos(first: 10)');
  expect(queries[0]).toContain('nodes { id url }');
  expect(queries[1]).toContain(
    'createPhoto(input: { url: "example", kind: SEA, sizes: [], idempotencyKey: "playground-photo" })',
  );
  expect(queries[2]).toContain('entitiesChanged(types: ["Photo"])');
});
