// Goal: the pages and writes of the recipe «Groups with roles» are right in a group of 50,000, and for a person in 1,000 groups.
// Method: each graph is written once, and then served from memory and from SQL, with and without the unique combination.
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startGroups, usesOf, variants, writeGroups } from '#tests/support/graphs/groups.ts';

test.for([50, 50_000])('a group of %i members', { timeout: 900_000 }, async (memberCount) => {
  const data = testFolder();
  const scenes = await writeGroups(data, memberCount);
  const failures: string[] = [];
  for (const variant of variants) {
    await using graph = await startGroups(data, variant);
    for (const scene of Object.values(scenes))
      for (const [what, use] of Object.entries(usesOf(graph, scene)))
        await use().catch((error) => failures.push(`${variant.name}, ${scene.admin.handle}, ${what}: ${error}`));
  }
  expect(failures).toEqual([]);
});
