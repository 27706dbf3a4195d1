// Goal: nodes of this version and of 0.9.0 understand each other's fills. Method: they are compared with the forms that 0.9.0 has.
import { expect, test } from 'vitest';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { readFillAnswer, readFillRequest, sentFillAnswer } from './fill-protocol.ts';
import type { FillAnswer, FillRequest } from './fill-protocol.ts';

const nothing: FillRequest = {
  keys: [],
  queries: [],
  min: 0 as LogIndex,
  isBackground: false,
  client: 'ada',
  waitMs: 5,
};
const words = { type: 'User', text: 'ada', isNear: false };
const where = [{ kind: 'ids', ids: [7 as EntityId] }] as const;

test.each<StoreQuery>([
  { kind: 'find', ...words, after: null, length: 3 },
  { kind: 'find', ...words, where, after: null, length: 3 },
  { kind: 'count-found', ...words },
  { kind: 'count-found', ...words, where },
  { kind: 'indexed', type: 'User', within: null, where, order: null, isOldestFirst: true, after: null, length: 3 },
  { kind: 'count-indexed', type: 'User', within: null, where },
])('a query of the kind $kind is read as it is', (query) => {
  const request = { ...nothing, queries: [query] };
  expect(readFillRequest(request)).toEqual(request);
});

test('an answer is sent and read with labels and stretches', () => {
  const request: FillRequest = { ...nothing, keys: [{ kind: 'list', from: 7 as EntityId, type: 'friend', length: 3 }] };
  const prefix = { edges: [], complete: true };
  const indexes = { asOfIndex: 4 as LogIndex, resultsAsOfIndex: 2 as LogIndex };
  const answer: FillAnswer = { values: [{ kind: 'list', prefix }], ...indexes, results: [], statements: 1 };
  const sent = { values: [{ kind: 'list', stretch: prefix }], label: 4, results: [], resultsLabel: 2, statements: 1 };
  expect(sentFillAnswer(answer)).toEqual(sent);
  expect(readFillAnswer(sent, request)).toEqual(answer);
});

test('nested conditions are read, unless one is unknown', () => {
  const asking = (inner: readonly object[]) => {
    const nested = [{ kind: 'not', where: [{ kind: 'any', of: [inner] }] }];
    return { ...nothing, queries: [{ kind: 'count-indexed', type: 'User', within: null, where: nested }] };
  };
  const request = asking([{ kind: 'value', property: 'name', operator: '=', values: ['1ada'] }, { kind: 'deleting' }]);
  expect(readFillRequest(request)).toEqual(request);
  expect(() => readFillRequest(asking([{}]))).toThrow('does not understand');
});
