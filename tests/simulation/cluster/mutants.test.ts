// Goal: outdated mutants are noticed. Method: search for each expression in its file, and for each checker in the list of
// checkers.
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import path from 'node:path';
import { expect, test } from 'vitest';
import { mutate } from '#tests/simulation/plant-mutant.ts';
import { allClusterCheckers } from './checkers/all-cluster-checkers.ts';
import { clusterMutants } from './mutants.ts';

const root = path.resolve(import.meta.dirname, '../../..');
const properties = new Set(['assertion', 'liveness', ...allClusterCheckers().map(({ property }) => property)]);

test.each(clusterMutants.map((mutant) => [mutant.name, mutant] as const))('%s can be planted', (_name, mutant) => {
  expect([...properties]).toContain(mutant.checker);
  for (const file of new Set(mutant.edits.map((edit) => edit.file))) {
    const source = readFileSync(path.join(root, file), 'utf8');
    const mutated = mutate(mutant, { file, source });
    expect(mutated).not.toBe(source);
    // A mutant with a syntax error would be caught for the wrong reason.
    expect(stripTypeScriptTypes(mutated)).not.toBe('');
  }
});

test('no two mutants have the same name', () => {
  expect(new Set(clusterMutants.map(({ name }) => name)).size).toBe(clusterMutants.length);
});
