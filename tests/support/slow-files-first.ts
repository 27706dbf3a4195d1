import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Parts of the paths of the files that take minutes, the slowest first. `.ci/run` prints the times. */
const slowFiles = [
  'tests/product/',
  'e2e/web.',
  'largest-queries',
  'e2e/accounts',
  'tests/manual/',
  'tests/faults/',
  'e2e/deploying',
  'declared-type',
  'restore-until',
  '/product.test',
  'released-data',
  'live-lists',
  'cluster-simulation',
  // These files are small for their time, so they would come last.
  'tests/e2e/',
  'tests/clusters/',
  'fuzz-',
];

/**
 * Starts the slow files first, so that no worker still runs one when the others have finished. In a new clone Vitest knows no times, and
 * orders the files by their size.
 */
export class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}

function rankOf({ moduleId }: TestSpecification): number {
  const rank = slowFiles.findIndex((part) => moduleId.includes(part));
  return rank === -1 ? slowFiles.length : rank;
}
