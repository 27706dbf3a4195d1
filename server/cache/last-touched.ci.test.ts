// Goal: whatever was read from a key, and whatever the entries since have done to the graph, a changed value is never taken for the old one.
// Method: random histories of real commands; the values of all keys before and after are compared with what the table says.
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { dependencyOnKey, dependenciesOfQuery, touchDependencies } from '#server/graph/dependencies.ts';
import { commandSketch } from '#server/graph/testing/arbitrary-command.ts';
import type { ReplayedGraph } from '#server/graph/testing/replayed-graph.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { LastTouched } from './last-touched.ts';
import { historyOf, type History } from './testing/random-history.ts';

const histories = fc.array(commandSketch, { minLength: 10, maxLength: 60, size: 'max' }).map(historyOf);
const at = (index: number): LogIndex => index as LogIndex;

/** Every key about the entities of a history. */
function* keysOf({ ids }: History): Generator<CacheKey> {
  for (const key of ['a', 'b', 'c', 'd', 'é']) yield { kind: 'unique', type: 'User', key };
  for (const from of ids) {
    yield { kind: 'entity', id: from };
    for (const type of socialDeclarations.associations.keys()) {
      yield { kind: 'count', from, type };
      yield { kind: 'list', from, type, length: 100 };
      for (const to of ids.slice(0, 5)) yield { kind: 'association', from, type, to };
    }
  }
}

interface Found {
  /** Values that changed. */
  changed: number;
  /** Those of them that the table does not report. */
  missed: number;
  /** Values that did not change, and how many of them the table reports. */
  same: number;
  reported: number;
}

/** Compares the graph after some entries with the graph after all of them. */
function compare(history: History, options: { readonly bytesMax: number; readonly skip?: Effect['kind'] }): Found {
  const touched = new LastTouched(options.bytesMax);
  for (const { index, payload } of history.entries)
    for (const { effects } of payload?.kind === 'mutations' ? payload.records : [])
      for (const effect of effects)
        if (effect.kind !== options.skip) touchDependencies(effect, (dependency) => touched.touch(dependency, index));
  const found: Found = { changed: 0, missed: 0, same: 0, reported: 0 };
  const last = history.graphs.at(-1);
  for (let index = 0; index < history.graphs.length; index += 7) {
    const check = (isChanged: boolean, dependencies: readonly number[]): void => {
      const isTouched = touched.isTouched(dependencies, at(index));
      if (isChanged) found.changed += 1;
      else found.same += 1;
      if (isChanged && !isTouched) found.missed += 1;
      if (!isChanged && isTouched) found.reported += 1;
    };
    const then = history.graphs[index];
    for (const key of keysOf(history))
      check(!isDeepStrictEqual(then?.value(key), last?.value(key)), [dependencyOnKey(key)]);
    for (const type of ['User', 'Status'])
      check(
        !isDeepStrictEqual(idsOf(then, type), idsOf(last, type)),
        dependenciesOfQuery({ kind: 'entities-of-type', type, before: null, length: 100 }, socialDeclarations) ?? [],
      );
  }
  return found;
}

function idsOf(graph: ReplayedGraph | undefined, type: string): readonly number[] {
  return [...(graph?.entities.values() ?? [])].filter((entity) => entity.type === type).map(({ id }) => id);
}

test.each([64, 1_000, 1_000_000])('no change goes unnoticed, with a table of %i bytes', async (bytesMax) => {
  let changed = 0;
  const property = fc.property(histories, (history) => {
    const found = compare(history, { bytesMax });
    changed += found.changed;
    expect(found.missed).toBe(0);
  });
  await fc.assert(property, { numRuns: scaled(40) });
  if (isFullLength) expect(changed).toBeGreaterThan(1_000);
});

test.each(['entity-put', 'entity-removed', 'key-put', 'association-put', 'association-removed', 'count-put'] as const)(
  'the comparison finds it if the dependencies of %s are forgotten',
  async (skip) => {
    let missed = 0;
    const property = fc.property(histories, (history) => {
      missed += compare(history, { bytesMax: 1_000_000, skip }).missed;
    });
    await fc.assert(property, { numRuns: 20 });
    expect(missed).toBeGreaterThan(0);
  },
);

test('a large table reports hardly anything that did not change', async () => {
  const sum = { same: 0, reported: 0 };
  const property = fc.property(histories, (history) => {
    const { same, reported } = compare(history, { bytesMax: 1_000_000 });
    sum.same += same;
    sum.reported += reported;
  });
  await fc.assert(property, { numRuns: 40 });
  // Some values were changed and changed back.
  expect(sum.reported / sum.same).toBeLessThan(0.05);
});

test('the table never grows beyond its bytes', () => {
  for (const bytes of [1, 64, 1_000, 2 ** 21]) {
    const touched = new LastTouched(bytes);
    expect(touched.bytes).toBeLessThanOrEqual(Math.max(64, bytes));
    expect(touched.bytes).toBeGreaterThan(Math.max(63, bytes / 2 - 1));
  }
});
