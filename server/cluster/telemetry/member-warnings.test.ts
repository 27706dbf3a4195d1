import { expect, test } from 'vitest';
import type { NodeId } from '#server/graph/identifiers.ts';
import { appWarnings, functionsWarning, mixtureWarning } from './member-warnings.ts';

test.each([
  ['0.2.0', null],
  ['0.1.0', null],
  ['0.3.1', null],
  ['0.4.0', /this node runs 0\.2\.0, n2 runs 0\.4\.0; stop all nodes/],
])('0.2.0 beside %s', (version, warning) => {
  const found = mixtureWarning('0.2.0', [{ id: 'n2' as NodeId, version }]);
  if (warning === null) expect(found).toBe(null);
  else expect(found).toMatch(warning);
});

test.each([
  [true, false, 'is at n1, but not at n2'],
  [false, true, 'is at n2, but not at n1'],
  [true, true, null],
  [false, false, null],
])('functions here: %s, at the other node: %s', (own, hasFunctions, warning) => {
  const other = { id: 'n2' as NodeId, hasFunctions };
  const found = functionsWarning([{ id: 'n1' as NodeId, hasFunctions: own }, other]);
  expect(found).toEqual(warning === null ? null : expect.stringContaining(warning));
});

// Each node has a letter for its schema and one for its functions. A node that was given no digests has neither.
test.each([
  [['af', 'af', 'af'], []],
  [['bf', 'af', 'af'], ['the schema of n1 differs from that of n2, n3']],
  [['af', 'ag', 'ah'], ['the functions of n2, n3 differ from those of n1']],
  [['af', 'a', ''], []],
])('nodes with the apps %j', (apps, expected) => {
  const reports = apps.map(([schema, functions = null], nth) => ({
    id: `n${nth + 1}` as NodeId,
    ...(schema !== undefined && { appDigests: { schema, functions } }),
  }));
  for (const order of [reports, reports.toReversed()])
    expect(appWarnings(order).map((text) => text.split(':')[0])).toEqual(expected);
});
