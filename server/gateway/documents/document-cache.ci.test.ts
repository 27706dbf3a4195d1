import { buildSchema } from 'graphql';
import { expect, test } from 'vitest';
import { DocumentCache } from './document-cache.ts';

const schema = buildSchema('type Query { again: Query }');
const cache = (): DocumentCache => new DocumentCache({ schema, depthMax: 16 });

function textsOf500Tokens(length: number): readonly string[] {
  return Array.from({ length }, (_, nth) => `{ a${nth}: ${'__typename '.repeat(496)} }`);
}

/** What each text became when it was asked for the last time. */
const latest = new Map<string, unknown>();

function ask(documents: DocumentCache, text: string): unknown {
  const compiled = documents.compile(text);
  latest.set(text, compiled);
  return compiled;
}

function isCached(documents: DocumentCache, text: string): boolean {
  const before = latest.get(text);
  return ask(documents, text) === before;
}

test('a document is compiled once if it comes again', () => {
  const documents = cache();
  const [first, second, third, fourth] = Array.from({ length: 4 }, () => documents.compile('{ __typename }'));
  expect([second === first, third === second, fourth === second]).toEqual([false, true, true]);
});

test.each([
  ['that asks for what there is not', '{ nobody }'],
  ['beyond a limit', `{ ${'again { '.repeat(20)}__typename${' }'.repeat(20)} }`],
  ['of a length that few have', `{ __typename } #${'x'.repeat(40_000)}`],
])('one %s is not cached: thousands of them would fill the memory', (_what, text) => {
  const documents = cache();
  for (const again of [text, text]) ask(documents, again);
  expect(isCached(documents, text)).toBe(false);
});

test('texts that come once, such as those with an id in them, evict nothing', () => {
  const documents = cache();
  for (const text of ['{ __typename }', '{ __typename }']) ask(documents, text);
  for (const text of textsOf500Tokens(300)) ask(documents, text);
  expect(isCached(documents, '{ __typename }')).toBe(true);
});

test('the cache has a bound in tokens, and evicts the document that was used longest ago', () => {
  const documents = cache();
  // The cache holds 100,000 tokens.
  const texts = textsOf500Tokens(202);
  const [first = '', second = '', ...others] = texts;
  for (const text of [first, first, second, second]) ask(documents, text);
  for (const text of others) {
    documents.compile(first);
    for (const again of [text, text]) ask(documents, again);
  }
  expect([first, ...texts.slice(3)].filter((text) => !isCached(documents, text))).toEqual([]);
  expect(texts.slice(1, 3).map((text) => isCached(documents, text))).toEqual([false, false]);
});
