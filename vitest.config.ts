import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import type { InlineConfig } from 'vitest/node';
import { LongestFirst } from './tests/support/longest-first.ts';
import { tierOf, tiers } from './tests/support/tiers.ts';

const chosenTiers: readonly string[] = process.env['TEST_TIERS']?.split(',') ?? tiers;
const files = globSync('{schema,consensus,server,bot,web,tests}/**/*.test.{ts,tsx}')
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => chosenTiers.includes(tierOf(file)));
const filesByProject = Object.groupBy(files, projectOf);

/** A project says how its files run. */
function projectOf(file: string): string {
  const text = readFileSync(file, 'utf8');
  if (file.startsWith('web/')) return /\bvi\./.test(text) ? 'mocked web' : 'web';
  if (file.startsWith('tests/tidy/')) return 'tidy';
  if (/^tests\/e2e\/(compose|deploying|operating)\./.test(file)) return 'compose';
  const shared = file.startsWith('tests/') ? /^tests\/(functions|indexes|integration)\//.exec(file)?.[1] : 'server';
  // A fake clock would also catch the timers of work that an earlier file has begun in the same process. A mock would outlive its file.
  if (shared === undefined || /useFakeTimers|vi\.mock\(/.test(text)) return 'system';
  // It collects all garbage, which takes long in a process that has run other files.
  if (file.includes('/disconnected-clients.')) return 'system';
  return `${file} ${text}`.includes('/small-bounds.') ? 'small bounds' : shared;
}

function project(name: string, options: InlineConfig = {}) {
  return { extends: true, test: { name, include: filesByProject[name] ?? [], ...options } } as const;
}

// Vite runs the modules, since Node cannot run JSX.
const likeBrowser = { setupFiles: ['web/testing/browser-globals.ts'], experimental: { viteModuleRunner: true } };
const support = (name: string): string => fileURLToPath(new URL(`tests/support/${name}`, import.meta.url));

export default defineConfig({
  // As Node itself finds it: Vite would take another file of the package, and graphql-yoga would not know our errors for its own.
  resolve: { alias: [{ find: /^graphql$/, replacement: import.meta.resolve('graphql') }] },
  test: {
    projects: [
      // Loading the modules again for each file would take longer than most tests. So these leave nothing global behind.
      // A process gets slower with each file that it has run, so each project has its own.
      ...['server', 'functions', 'indexes', 'integration'].map((name) => project(name, { isolate: false })),
      project('small bounds', { isolate: false, env: { INSTAFACE_TEST_SMALL_BOUNDS: '1' } }),
      project('web', { ...likeBrowser, isolate: false }),
      project('mocked web', likeBrowser),
      project('tidy'),
      // All containers together may get only the CPU share of one process. They must be ready in time, so no other suite runs beside them.
      project('compose', { fileParallelism: false }),
      project('system'),
    ],
    environment: 'node',
    globalSetup: support('build-program.ts'),
    pool: 'forks',
    sequence: { sequencer: LongestFirst },
    // Node runs the sources itself. Through Vite, every use of an import is a call, and the tests take up to twice as long.
    experimental: { viteModuleRunner: false },
    setupFiles: [support('compile-cache.ts'), support('default-runs.ts')],
    // A quick suite waits a quarter of the time for timers and the disk. A slow one also waits for elections, processes and containers.
    maxWorkers: chosenTiers.includes('full') ? 4 : 3,
    // It only ends a test that hangs. On a busy machine, ten seconds of work can take more than a minute.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 30_000 } },
    reporters: ['default', './tests/support/summary-reporter.ts'],
  },
});
