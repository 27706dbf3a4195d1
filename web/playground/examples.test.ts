import { parse } from 'graphql';
import { expect, test } from 'vitest';
import { examplesOfType, socialExamples } from './examples.ts';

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
  const [read, write, follow] = queries.map((query) => query.replaceAll(/\s+/g, ' '));
  expect(read).toContain('photos(first: 10)');
  expect(read).toContain('nodes { id url }');
  expect(write).toContain('createPhoto(input: { url: "example" kind: SEA sizes: [] idempotencyKey: "photo-1" })');
  expect(follow).toContain('entitiesChanged( types: ["Photo"] )');
});

test('the examples fit an editor of 36 columns and 30 lines, however many properties a type has', () => {
  const properties = Array.from({ length: 40 }, (_, nth) => ({ name: `best${nth}kSeconds`, maxLength: null }));
  const own = examplesOfType({ type: 'Activity', singular: 'activity', plural: 'activities', properties }, null);
  for (const query of [...socialExamples, ...own.map((example) => example.query)]) {
    const lines = query.split('\n');
    expect(lines.filter((line) => line.length > 36)).toEqual([]);
    expect(lines.length).toBeLessThanOrEqual(30);
  }
});
