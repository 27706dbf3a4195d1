import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { RememberedDocuments } from './remembered-documents.ts';

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');

it('gives a text back for its hash, and takes none under the hash of another', () => {
  const documents = new RememberedDocuments();
  expect(documents.add(hashOf('{ a }'), '{ a }')).toBe(true);
  expect(documents.add(hashOf('{ a }'), '{ b }')).toBe(false);
  expect(documents.get(hashOf('{ a }'))).toBe('{ a }');
  expect(documents.get(hashOf('{ b }'))).toBeUndefined();
});

it('forgets the one that was used longest ago, by number and by size', () => {
  const documents = new RememberedDocuments();
  const texts = Array.from({ length: 1_001 }, (_, position) => `{ f${position} }`);
  for (const text of texts.slice(0, 1_000)) documents.add(hashOf(text), text);
  documents.get(hashOf('{ f0 }'));
  documents.add(hashOf('{ f1000 }'), '{ f1000 }');
  expect([0, 1, 1_000].map((position) => documents.get(hashOf(`{ f${position} }`)) !== undefined)).toEqual([
    true,
    false,
    true,
  ]);
  const long = '語'.repeat(4 * 1024 * 1024 - 200);
  documents.add(hashOf(long), long);
  expect(documents.get(hashOf('{ f0 }'))).toBeUndefined();
  expect(documents.get(hashOf(long))).toBe(long);
});
