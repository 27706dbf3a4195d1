import { chmodSync, cpSync, globSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ownProgram, programFolder } from '#server/config/program-folder.ts';

const variable = 'TESTED_PACKAGE';
const folderOfRun = process.env[variable];

/** The program for the processes of tests. Outside of Vitest, as in benchmarks, it is that of the clone. */
export const packagedProgram = folderOfRun === undefined ? ownProgram : join(folderOfRun, 'dist', 'instaface.js');

/** What Node compiles of the copy is removed with it. */
export const packagedEnvironment =
  folderOfRun === undefined ? {} : { NODE_COMPILE_CACHE: join(folderOfRun, '.cache', 'compiled') };

/**
 * Copies the compiled program away from the clone's sources and development packages, for this run. So a test fails if the
 * program needs something that the package lacks.
 */
export function packageProgram(): void {
  const folder = testFolder();
  // Some tests run the program as another user.
  chmodSync(folder, 0o755);
  const copied = ['package.json', 'dist', 'schema/**/*.graphql', 'server/modules/*/*.graphql'];
  for (const path of globSync(copied, { cwd: programFolder }))
    cpSync(join(programFolder, path), join(folder, path), { recursive: true });
  const manifest: { dependencies: object } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const packages = [
    ...Object.keys(manifest.dependencies),
    '@msgpackr-extract',
    'node-gyp-build-optional-packages',
    'sharp',
  ];
  // Tests may build the console later.
  for (const path of ['docs', 'web/dist', ...packages.map((name) => `node_modules/${name}`)]) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    symlinkSync(join(programFolder, path), join(folder, path), 'junction');
  }
  process.env[variable] = folder;
}
