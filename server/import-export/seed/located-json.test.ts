import { expect, test } from 'vitest';
import { parseLocatedJson, type JsonObject } from './located-json.ts';

test('it reads what JSON.parse reads, and knows where each object begins', () => {
  const text = '{\n "a": [1, -2.5e3, "}\\"{", null],\n "b": { "c": true,\n  "d": [{ "é": "\\u00e9\\n" }, {}] }\n}\n';
  const { value, lines } = parseLocatedJson('a.json', text);
  expect(value).toEqual(JSON.parse(text));
  const { b } = value as { readonly b: { readonly d: readonly JsonObject[] } };
  expect([value, b, ...b.d].map((each) => lines.get(each as JsonObject))).toEqual([1, 3, 4, 4]);
});

test('lines of JSON are a list', () => {
  const { value, lines } = parseLocatedJson('a.jsonl', '{"a":1}\r\n{"a":"}"}\n\n{"a":3}\n');
  expect(value).toEqual([{ a: 1 }, { a: '}' }, { a: 3 }]);
  expect([...lines.values()]).toEqual([1, 2, 4]);
});

test.each([
  ['[\n{"a":1}\n{"a":2}]', 'line 3, column 1'],
  ['{"a":1}\n{"a":}', 'line 2, column 1'],
])('%j is refused at the location of the error', (text, location) => {
  expect(() => parseLocatedJson('a.json', text)).toThrow(`a.json, ${location}: no JSON`);
});
