// `npm run test:all`: runs every suite, including the slow ones and those that need a service. A missing service is a failure.
import { runWithFairShare } from './support/fair-share.ts';
import { leftOutSuites, prepareRecord } from './support/second-tier.ts';
import { isMissing, privateDatabase } from './support/services/services.ts';

function run(options: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<boolean> {
  return runWithFairShare('vitest', ['run', ...options], { ...process.env, REQUIRE_SERVICES: '1', ...env });
}

/** Starts the server that `sharedDatabase()` gives to the suites. Without one, they say what is missing. */
async function runWithSharedDatabase(options: readonly string[]): Promise<boolean> {
  const database = await privateDatabase();
  if (isMissing(database)) return run(options);
  const passed = await run(options, { TEST_SHARED_DATABASE_URL: database.url });
  await database.stop();
  return passed;
}

async function runEverything(): Promise<boolean> {
  const recordPass = prepareRecord();
  const results = [await run(['--project', 'compose']), await runWithSharedDatabase(['--project', '!compose'])];
  const passed = results.every(Boolean);
  if (passed && leftOutSuites.length === 0) recordPass();
  return passed;
}

const chosen = process.argv.slice(2);
process.exit((await (chosen.length > 0 ? run(chosen) : runEverything())) ? 0 : 1);
