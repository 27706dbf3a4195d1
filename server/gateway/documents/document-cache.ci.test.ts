import { buildSchema } from 'graphql';
import { expect, test } from 'vitest';
import { CompiledDocument } from './compiled-document.ts';
import { DocumentCache } from './document-cache.ts';
import { compiledBytesMax } from './document-memory.ts';

const schema = buildSchema('type Query { again: Query }');
const cache = (bytesMax = 2 ** 25): DocumentCache => new DocumentCache({ schema, depthMax: 16, bytesMax });

function compiled(documents: DocumentCache, text: string): CompiledDocument {
  const document = documents.compile(text);
  return document instanceof CompiledDocument ? document : expect.unreachable();
}

function textsOf500Tokens(length: number): readonly string[] {
  return Array.from({ length }, (_, nth) => `{ a${nth}: ${'__typename '.repeat(496)} }`);
}

/** What each text became when it was asked for the last time. */
const latest = new Map<string, unknown>();

function ask(documents: DocumentCache, text: string): unknown {
  latest.set(text, documents.compile(text));
  return latest.get(text);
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

test('the cache has a bound in bytes, and evicts the document that was used longest ago', () => {
  const texts = textsOf500Tokens(202);
  const documents = cache(200 * compiled(cache(), texts[201] ?? '').memory.bytes);
  const [first = '', second = '', ...others] = texts;
  for (const text of [first, first, second, second]) ask(documents, text);
  for (const text of others) {
    documents.compile(first);
    for (const again of [text, text]) ask(documents, again);
  }
  expect([first, ...texts.slice(3)].filter((text) => !isCached(documents, text))).toEqual([]);
  expect(texts.slice(1, 3).map((text) => isCached(documents, text))).toEqual([false, false]);
});

test('what is compiled later counts too, and a document that has compiled too much leaves the cache', () => {
  const documents = cache();
  const [, document] = [0, 1].map(() => compiled(documents, '{ __typename }'));
  const before = documents.bytes;
  expect([document?.memory.keep(1_000), documents.bytes - before]).toEqual([true, 1_000]);
  expect([document?.memory.keep(compiledBytesMax), document?.memory.keep(1), documents.bytes]).toEqual([
    true,
    false,
    0,
  ]);
  expect(compiled(documents, '{ __typename }')).not.toBe(document);
});
