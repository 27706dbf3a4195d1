import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { isFullRun, passedFiles } from './tests/support/passed-files.ts';
import { leftOutSuites } from './tests/support/second-tier.ts';
import { SlowFilesFirst } from './tests/support/slow-files-first.ts';

// `npm test` has the quick suites. Those that take long, or need a service, a browser or Docker, join in `npm run test:all`.
const slow = isFullRun ? [] : ['tests/{clusters,databases,e2e,faults,manual,processes}/**'];
const compose = 'tests/e2e/{compose,operating}.test.ts';
// Searches the whole heap, which takes many seconds in a process that has run other files.
const heapSearch = 'server/gateway/http/disconnected-clients.test.ts';
const serverTests = '{schema,consensus,server,bot}/**/*.test.ts';
// A fake clock would also catch the timers of work that an earlier file has begun in the same process.
const withFakeTimers = globSync(serverTests).filter((file) => readFileSync(file, 'utf8').includes('useFakeTimers'));
const isolated = [heapSearch, ...withFakeTimers];
const leftOut = [...passedFiles(), ...leftOutSuites.flatMap(({ tests }) => tests)];
const exclude = ['**/node_modules/**', '.cache/**', ...slow, ...leftOut];

export default defineConfig({
  // As Node itself finds it: Vite would take another file of the package, and graphql-yoga would not know our errors for its own.
  resolve: { alias: [{ find: /^graphql$/, replacement: import.meta.resolve('graphql') }] },
  test: {
    exclude,
    projects: [
      {
        extends: true,
        test: {
          name: 'server',
          include: [serverTests],
          exclude: isolated,
          // Loading the modules again for each file would take twice as long as the tests. So these tests leave nothing global behind.
          isolate: false,
        },
      },
      {
        extends: true,
        test: {
          name: 'web',
          include: ['web/**/*.test.{ts,tsx}'],
          setupFiles: ['web/testing/browser-globals.ts'],
          // Node cannot run JSX.
          experimental: { viteModuleRunner: true },
        },
      },
      { extends: true, test: { name: 'tidy', include: ['tests/tidy/*.test.ts'] } },
      // All containers together may get only the CPU share of one process. They must be ready in time, so no other suite runs beside them.
      { extends: true, test: { name: 'compose', include: [compose], fileParallelism: false } },
      // Left out by `npm test`, and part of `npm run check`.
      { extends: true, test: { name: 'simulation', include: ['tests/simulation/**/*.test.ts'] } },
      {
        extends: true,
        test: {
          name: 'system',
          include: ['tests/**/*.test.ts', ...isolated],
          exclude: ['tests/{simulation,tidy}/**', compose],
        },
      },
    ],
    passWithNoTests: leftOut.length > 0,
    environment: 'node',
    globalSetup: fileURLToPath(new URL('tests/support/build-program.ts', import.meta.url)),
    pool: 'forks',
    // Node runs the sources itself. Through Vite, every use of an import is a call, and the tests take up to twice as long.
    experimental: { viteModuleRunner: false },
    setupFiles: [fileURLToPath(new URL('tests/support/compile-cache.ts', import.meta.url))],
    // A quick suite waits a quarter of the time for timers and the disk. A slow one also waits for elections, processes and containers.
    maxWorkers: isFullRun ? 4 : 3,
    sequence: { sequencer: SlowFilesFirst },
    // It only ends a test that hangs. On a busy machine, ten seconds of work can take more than a minute.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 30_000 } },
    reporters: ['default', './tests/support/summary-reporter.ts'],
  },
});
