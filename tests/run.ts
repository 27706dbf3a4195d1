// `npm test`, `npm run test:ci` and `npm run test:all`. Further arguments go to Vitest. Files that they name run whatever
// their tier is.
import { join } from 'node:path';
import { parseCLI } from 'vitest/node';
import { runWithFairShare } from './support/fair-share.ts';
import { tiers } from './support/tiers.ts';

/** The environment of each command. With REQUIRE_SERVICES, a missing service is a failure. */
const commands: Readonly<Record<string, NodeJS.ProcessEnv>> = {
  quick: { TEST_TIERS: 'quick', TEST_SCALE: '0.05' },
  ci: { TEST_TIERS: 'ci', TEST_SCALE: '0.1', REQUIRE_SERVICES: '1', TEST_SERVICES: 'local' },
  all: { TEST_TIERS: tiers.join(), TEST_SCALE: '1', REQUIRE_SERVICES: '1' },
};

const [command = '', ...options] = process.argv.slice(2);
if (!(command in commands)) throw new Error(`usage: run.ts ${Object.keys(commands).join('|')} [arguments of Vitest]`);
for (const [name, value] of Object.entries(commands[command] ?? {})) process.env[name] ??= value;
if (options.length > 0 && parseCLI(['vitest', 'run', ...options]).filter.length > 0) delete process.env['TEST_TIERS'];
process.exit((await runCommand()) ? 0 : 1);

async function runCommand(): Promise<boolean> {
  if (command === 'quick' || options.length > 0) return run(options);
  if (command === 'ci') return runWithSharedDatabase([]);
  return [await run(['--project', 'compose']), await runWithSharedDatabase(['--project', '!compose'])].every(Boolean);
}

function run(words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<boolean> {
  const vitest = join(import.meta.dirname, '..', 'node_modules', 'vitest', 'vitest.mjs');
  return runWithFairShare(process.execPath, [vitest, 'run', ...words], { ...process.env, ...env });
}

/** Starts the server that `sharedDatabase()` gives to the suites. Without one, they say what is missing. */
async function runWithSharedDatabase(words: readonly string[]): Promise<boolean> {
  const { isMissing, privateDatabase } = await import('./support/services/services.ts');
  const database = await privateDatabase();
  if (isMissing(database)) return run(words);
  const passed = await run(words, { TEST_SHARED_DATABASE_URL: database.url });
  await database.stop();
  return passed;
}
