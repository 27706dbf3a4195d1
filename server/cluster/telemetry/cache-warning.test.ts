import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { cacheParts, planMemory } from '#server/config/memory.ts';
import { filledShare } from '../read-view/preloader.ts';
import { cacheWarning } from './cache-warning.ts';

const mebibyte = 2 ** 20;
const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

test('the warning begins where the alert does', () => {
  const fill = Number(/instaface_cache_fill_ratio >= ([\d.]+)/.exec(read('server/operations/alerts.yml'))?.[1]);
  expect(cacheWarning(fill - 0.01, mebibyte)).toBeNull();
  expect(cacheWarning(fill, mebibyte)).toContain('will soon outgrow');
});

test('the sizes in the manual, to which the warning refers, are those of the code', () => {
  const page = read('docs/scaling.md');
  const personBytes = Number(/takes ([\d.]+) KiB/.exec(page)?.[1]) * 1_024;
  const rows = page.match(/^\| \d+ GiB .*/gm) ?? [];
  expect(rows).toHaveLength(3);
  for (const row of rows) {
    const [gibibytes = 0, cores = 0, ...stated] = row.replaceAll(',', '').match(/\d+/g)?.map(Number) ?? [];
    const { cacheBytesMax, gatewayThreads } = planMemory({ cores, memoryBytes: gibibytes * 2 ** 30 }, {}, Infinity);
    const graphBytes = cacheParts(cacheBytesMax).values * filledShare;
    // Two digits, rounded down, so that so many people do fit.
    const unit = 10 ** (Math.floor(Math.log10(graphBytes / personBytes)) - 1);
    const people = Math.floor(graphBytes / personBytes / unit) * unit;
    expect(stated).toEqual([gatewayThreads, cacheBytesMax / mebibyte, Math.floor(graphBytes / mebibyte), people]);
  }
});
