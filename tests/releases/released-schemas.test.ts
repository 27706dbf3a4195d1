// Goal: what released apps have written and stored stays valid, whatever graphql-js refuses or prints. Method: small apps.
import { expect, test } from 'vitest';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { appWith } from '#tests/functions/app-with-functions.ts';

test.each([
  ['name: String @deprecated', /^schema:2: Interface field Named.name is not deprecated/],
  ['name: String @deprecated(reason: null)', /^schema:2: .*reason/],
])('the deprecation in `%s` is refused with its line', (field, message) => {
  const text = `interface Named { name: String }
    type Note implements Named @entity { ${field} }`;
  expect(() => readDeclarations({ text })).toThrow(message);
});

test('a function gets the defaults of its arguments', async () => {
  const schema = `
    type Note @entity { text: String }
    enum Mood { GLAD SAD }
    input Asked { times: Int = 2 }
    extend type Mutation { echo(other: Mood = SAD, asked: Asked = {}, at: DateTime = "2020-01-01T00:00:00Z"): JSON }`;
  const { graph } = await appWith(schema, 'export const echo = (input) => input;', { memory: true, social: false });
  expect(await graph.mutate('mutation { echo }')).toEqual({
    echo: { other: 'SAD', asked: { times: 2 }, at: '2020-01-01T00:00:00.000Z' },
  });
});

test('a default of the wrong type is refused with its line', () => {
  const text = `type Note @entity { text: String }
    enum Mood { GLAD SAD }
    input Asked { times: Int = "2", mood: Mood = SAD }
    extend type Mutation { echo(mood: Mood = "GLAD", asked: Asked = {}): JSON }`;
  expect(() => readDeclarations({ text })).toThrow(
    /:3: Asked.times has invalid default value.*\n.*:4: Mutation.echo\(mood:\)/,
  );
});

test('the recorded text of a long rule has one line, and no space within braces', () => {
  const where = `{name: {in: [${Array.from({ length: 20 }, (_, nth) => `"name ${nth}"`).join(', ')}]}}`;
  const text = `type Note @entity @access(read: ["everybody"], where: ${where}) { name: String @index }`;
  const { rules } = readDeclarations({ text }).declarations;
  const json = JSON.stringify(rules, (_, value: unknown) => (value instanceof Map ? [...value] : value));
  expect(json).toContain(JSON.stringify(`everybody where ${where}`));
});
