import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { cacheBytesWith, cacheParts, planMemory } from '#server/config/memory.ts';
import { nearlyFullShare } from '#server/graph/limits.ts';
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
    const plan = planMemory({ cores, memoryBytes: gibibytes * 2 ** 30 }, {});
    const allBytes = cacheBytesWith(plan, 0);
    const { values } = cacheParts(allBytes);
    const graphBytes = values * filledShare;
    const withThreads =
      plan.gatewayThreads === 0 ? graphBytes : cacheParts(plan.cacheBytesMax).values * nearlyFullShare;
    // Two digits, rounded down, so that so many people do fit.
    const unit = 10 ** (Math.floor(Math.log10(graphBytes / personBytes)) - 1);
    const people = Math.floor(graphBytes / personBytes / unit) * unit;
    const sizes = [allBytes, withThreads, graphBytes].map((bytes) => Math.round(bytes / mebibyte));
    expect(stated).toEqual([plan.gatewayThreads, ...sizes, people]);
    expect(read('README.md')).toMatch(new RegExp(`${people.toLocaleString('en')}[a-z ]* in ${gibibytes} GiB`));
  }
});
