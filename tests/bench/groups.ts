// The pages and writes of the recipe «Groups with roles» in a group of 50,000, for a person in 1,000 groups, and for both at once. Each is compared
// with a group of 50 and a person in 20 groups. The graphs are embedded, so HTTP does not dilute the ratios.
// BENCH_CASES: a regular expression. Only the rows whose names match it are measured.
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startGroups, usesOf, variants, writeGroups } from '#tests/support/graphs/groups.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const chosen = new RegExp(process.env['BENCH_CASES'] ?? '');
const roundMs = 1_000 * secondsOf(0.03);

export async function run(): Promise<readonly BenchRow[]> {
  const rows: BenchRow[] = [];
  const [smallData, largeData] = [testFolder(), testFolder()];
  const [ofSmall, ofLarge] = [await writeGroups(smallData, 50), await writeGroups(largeData, 50_000)];
  // Without the recipe's `@unique`, a rule walks the shorter list. Its cost then grows with that list.
  for (const variant of variants.filter(({ isUnique }) => isUnique)) {
    await using small = await startGroups(smallData, variant);
    await using large = await startGroups(largeData, variant);
    const sizes = {
      '50,000 members': usesOf(large, ofLarge.inFew),
      '1,000 groups': usesOf(small, ofSmall.inMany),
      both: usesOf(large, ofLarge.inMany),
    };
    for (const [what, base] of Object.entries(usesOf(small, ofSmall.inFew)))
      for (const [size, { [what]: use }] of Object.entries(sizes)) {
        const name = `${variant.name}, ${size}: ${what}`;
        if (use === undefined || !chosen.test(name)) continue;
        const figure = await compare(use, base).catch((error) => ({ measured: Number.NaN, note: String(error) }));
        rows.push({ name, unit: '×', target: atMost({ goal: 2, bound: 2 }), ...figure });
      }
  }
  return rows;
}

/** The cheapest round counts, since the others also fill caches, compile code and collect garbage. */
async function compare(use: () => Promise<void>, base: () => Promise<void>) {
  let [useMs, baseMs] = [Infinity, Infinity];
  for (let round = 0; round < roundsOf(5); round++) {
    baseMs = Math.min(baseMs, await cpuMsOf(base));
    useMs = Math.min(useMs, await cpuMsOf(use));
  }
  return { measured: useMs / baseMs, note: `${useMs.toFixed(2)} ms of CPU time against ${baseMs.toFixed(2)} ms` };
}

async function cpuMsOf(use: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  for (let count = 1; ; count++) {
    await use();
    const { user, system } = process.cpuUsage(before);
    const usedMs = (user + system) / 1_000;
    if (usedMs >= roundMs) return usedMs / count;
  }
}
