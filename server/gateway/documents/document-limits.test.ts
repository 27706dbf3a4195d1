import { parse } from 'graphql';
import { describe, expect, it } from 'vitest';
import {
  aliasCharactersMax,
  documentAliasesMax,
  documentBreadthMax,
  documentFieldsMax,
  documentLimitErrors,
  mutationsPerDocumentMax,
} from './document-limits.ts';

const depthMax = 6;

function times(count: number, write: (nth: number) => string): string {
  return Array.from({ length: count }, (_, nth) => write(nth)).join(' ');
}

/** A chain of nested fields. */
function deep(count: number): string {
  return count === 1 ? 'a' : `a { ${deep(count - 1)} }`;
}

/** Fields in groups of ten, so that no selection set is too broad. */
function wide(count: number): string {
  const groups = Math.floor(count / 10);
  return `${times(groups, () => `a { ${times(9, () => 'b')} }`)} ${times(count - 10 * groups, () => 'c')}`;
}

/** For each limit, creates selections that reach a given count without exceeding any other limit. */
const bounds: readonly (readonly [string, number, (count: number) => string, string])[] = [
  ['depth', depthMax, deep, 'query'],
  ['fields', documentFieldsMax, wide, 'query'],
  ['breadth', documentBreadthMax, (count) => times(count, () => 'a'), 'query'],
  ['aliases', documentAliasesMax, (count) => `x { ${times(count, (nth) => `a${nth}: b`)} }`, 'query'],
  ['the length of an alias', aliasCharactersMax, (count) => `x { ${'a'.repeat(count)}: b }`, 'query'],
  ['mutations', mutationsPerDocumentMax, (count) => times(count, () => 'a'), 'mutation'],
];

describe.each(bounds)('the bound of %s', (_name, max, selections, kind) => {
  const isTaken = (text: string): boolean => documentLimitErrors(parse(text), depthMax).length === 0;

  it('is taken exactly, and nothing beyond it', () => {
    expect([max, max + 1].map((count) => isTaken(`${kind} { ${selections(count)} }`))).toEqual([true, false]);
  });

  it('holds inside fragments, also those that other fragments spread', () => {
    const inline = (count: number): string => `${kind} { ... on T { ${selections(count)} } }`;
    const spread = (count: number): string =>
      `${kind} { ...f } fragment f on T { ...g } fragment g on T { ${selections(count)} }`;
    expect(isTaken(inline(max))).toBe(true);
    expect([inline(max + 1), spread(max + 1)].map(isTaken)).toEqual([false, false]);
  });
});
