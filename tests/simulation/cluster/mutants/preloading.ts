import { type Mutant, mutant } from '#tests/simulation/mutant.ts';

const preloader = 'server/cluster/read-view/preloader.ts';
const source = 'server/cache/README.md, A whole cache';
const checker = 'caches are true';

/** Bugs that make a cache take for absent what it only lacks. */
export const preloadingMutants: readonly Mutant[] = [
  mutant({
    name: 'evicted value counts as absent',
    checker,
    source,
    file: 'server/cache/graph-cache.ts',
    find: 'this.coverage.onEvicted(record)',
    replace: 'undefined',
  }),
  mutant({
    name: 'cache stays whole after a snapshot',
    checker,
    source,
    file: 'server/cache/graph-cache.ts',
    find: 'this.#records.clear();\n    this.coverage.end();',
    replace: 'this.#records.clear();',
  }),
  mutant({
    name: 'page is older than the tracking',
    checker,
    source,
    file: preloader,
    find: 'this.#since = cache.appliedIndex;\n    cache.coverage.track(this.#since);',
    replace: 'cache.coverage.track(cache.appliedIndex);',
  }),
  mutant({
    name: 'older idempotency keys are not loaded',
    checker: 'exactly once',
    source,
    file: preloader,
    find: 'recentKeys.addOlder(key)',
    replace: 'key !== null',
  }),
];
