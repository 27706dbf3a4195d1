import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { isFullRun, passedFiles } from './tests/support/passed-files.ts';

// `npm test` has the quick suites. Those that take long, or need a service, a browser or Docker, join in `npm run test:all`.
const slow = isFullRun ? [] : ['tests/{clusters,databases,e2e,faults,manual,processes}/**'];
const compose = 'tests/e2e/compose*.test.ts';
const passed = passedFiles();
const exclude = ['**/node_modules/**', '.cache/**', ...slow, ...passed];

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
          include: ['{schema,consensus,server,bot}/**/*.test.ts'],
          // Loading the modules again for each file would take twice as long as the tests. So these tests leave nothing global behind.
          isolate: false,
        },
      },
      {
        extends: true,
        test: { name: 'web', include: ['web/**/*.test.{ts,tsx}'], setupFiles: ['web/testing/browser-globals.ts'] },
      },
      { extends: true, test: { name: 'tidy', include: ['tests/tidy/*.test.ts'] } },
      // Its containers must be ready within a minute, so no other suite runs beside one of these.
      { extends: true, test: { name: 'compose', include: [compose], fileParallelism: false } },
      // Left out by `npm test`, and part of `npm run check`.
      { extends: true, test: { name: 'simulation', include: ['tests/simulation/**/*.test.ts'] } },
      {
        extends: true,
        test: {
          name: 'system',
          include: ['tests/**/*.test.ts'],
          exclude: ['tests/{simulation,tidy}/**', compose],
        },
      },
    ],
    passWithNoTests: passed.length > 0,
    environment: 'node',
    globalSetup: fileURLToPath(new URL('tests/support/build-program.ts', import.meta.url)),
    pool: 'forks',
    // Two at a time: the real clusters of the integration suites want a core each.
    maxWorkers: 2,
    testTimeout: 60_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 10_000 } },
    reporters: ['default', './tests/support/summary-reporter.ts'],
  },
});
