import { expect, test } from 'vitest';
import { parseFile } from './parse-file.ts';

function parsed(text: string) {
  const { definitions, errors, broken } = parseFile('types.graphql', text);
  return {
    names: definitions.flatMap((definition) => ('name' in definition ? [definition.name?.value] : [])),
    lines: errors.map((error) => error.locations?.[0]?.line),
    broken,
  };
}

test('a file without errors is parsed as a whole', () => {
  expect(parsed('type A { a: Int }\ntype B { b: Int }')).toEqual({ names: ['A', 'B'], lines: [], broken: [] });
});

test('the errors of all definitions are found, and the others are kept', () => {
  const text = `"First."
type A {
  a: }

"""
Second,
with two lines.
"""
type B { b: Int }

enum C { }
extend type D { d: Int }
`;
  expect(parsed(text)).toEqual({ names: ['B', 'D'], lines: [3, 11], broken: ['A', 'C'] });
});

test('a description where none is allowed is an error of that definition alone', () => {
  const text = 'type A { a: Int }\n"More."\nextend type B { b: Int }\n';
  expect(parsed(text)).toEqual({ names: ['A'], lines: [2], broken: ['B'] });
});

test('a missing brace costs only the definition that lacks it', () => {
  expect(parsed('type A {\n  a: Int\n\ntype B {\n  b: Int\n}\n')).toEqual({ names: ['B'], lines: [4], broken: ['A'] });
});

test('a file that is no schema at all has an error, and no end of them', () => {
  expect(parsed('{ "name": "x" }\n')).toMatchObject({ names: [], lines: [1] });
  expect(parsed('# Nothing yet.\n')).toEqual({ names: [], lines: [], broken: [] });
});

test('an indented text that lacks its last brace gets one error', () => {
  const { errors } = parseFile('schema', '  type Note @entity {\n    text: String\n');
  expect(errors.map(({ message }) => message)).toEqual(['Syntax Error: Expected Name, found <EOF>.']);
});
