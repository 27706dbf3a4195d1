/** Goal: there is one list of error codes, docs/reference/errors.md explains it, and the code answers with these and no others. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { errorCodes } from '#server/graph/errors.ts';

const server = join(import.meta.dirname, '..', '..');
const sourcesOf = (rooms: string): string =>
  globSync(`${rooms}/**/*.ts`, { cwd: server })
    .filter((file) => !file.endsWith('.test.ts') && !file.includes('testing') && file !== join('graph', 'errors.ts'))
    .map((file) => readFileSync(join(server, file), 'utf8'))
    .join('\n');

test('docs/reference/errors.md explains every code, in this order', () => {
  const page = readFileSync(join(server, '..', 'docs', 'reference', 'errors.md'), 'utf8');
  const explained = [...page.matchAll(/^\| `([A-Z_]+)` +\| .+ \| .+ \|$/gm)].map(([, code]) => code);
  expect(explained).toEqual(errorCodes);
});

test('every code of the catalogue is answered somewhere', () => {
  const sources = sourcesOf('{gateway,graph,cluster,modules}');
  expect(sources.length).toBeGreaterThan(100_000);
  expect(errorCodes.filter((code) => !sources.includes(`'${code}'`))).toEqual([]);
});

test('the gateway gives no other code to an error', () => {
  const sources = sourcesOf('gateway');
  const given = [...sources.matchAll(/(?:extensions: \{|\bcode:|GraphError\()\s*(?:code: )?'([A-Z][A-Z_]+)'/g)].map(
    ([, code]) => code,
  );
  expect(new Set(given).size).toBeGreaterThan(5);
  expect([...new Set(given)].filter((code) => !errorCodes.some((known) => known === code))).toEqual([]);
});
