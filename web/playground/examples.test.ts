import { parse } from 'graphql';
import { expect, test } from 'vitest';
import type { EntityType } from '../data/entity-types.ts';
import { association, property, tool } from '../data/testing/types.ts';
import { fixedExamples, followExample, readExample, writeExample } from './examples.ts';

const required = { isRequired: true };
const ada = async (types: readonly string[]) => (types.includes('User') ? 'VXNlcjox' : undefined);
const write = (changes: Partial<EntityType>) => writeExample({ ...tool, associations: [], ...changes }, ada);

test('the mutation has a value for each required field, within its constraint', async () => {
  const query = await write({
    properties: [
      property('code', 'String', { ...required, isUnique: true, maxLength: 5 }),
      property('name', 'String', { ...required, minLength: 9 }),
      property('stars', 'Int', { ...required, min: 3 }),
      property('kind', 'Kind', { ...required, values: ['SEA'] }),
      property('sizes', 'Float', { ...required, isList: true }),
      property('caption', 'String'),
    ],
    associations: [association('owner', ['User'], required), association('shelf', ['Shelf'])],
  });
  expect(query?.replaceAll(/\s+/g, ' ')).toMatch(
    /createTool\(input: { code: "e\d{4}" name: "examplexx" stars: 3 kind: SEA sizes: \[] owner: "VXNlcjox" idempotencyKey: "key-\d{4}" }\)/,
  );
});

test.each([
  ['the reader may not create the type', { mayCreate: false }],
  ['it needs a picture', { properties: [property('photo', 'Picture', required)] }],
  ['it needs an entity that is not there', { associations: [association('shelf', ['Shelf'], required)] }],
])('there is no mutation if %s', async (_, changes) => {
  expect(await write(changes)).toBeNull();
});

test('the examples fit an editor of 36 columns and 30 lines, however many properties a type has', async () => {
  const properties = Array.from({ length: 40 }, (_, nth) => property(`best${nth}kSeconds`, 'Int'));
  const type = { ...tool, properties };
  for (const query of [...fixedExamples, readExample(type), followExample(type), String(await write({ properties }))]) {
    expect(() => parse(query)).not.toThrow();
    const lines = query.split('\n');
    expect(lines.filter((line) => line.length > 36)).toEqual([]);
    expect(lines.length).toBeLessThanOrEqual(30);
  }
});
