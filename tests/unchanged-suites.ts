// Prints the suites of the second tier that `.ci/run` can leave out.
import { unchangedSuites } from './support/second-tier.ts';

process.stdout.write(
  unchangedSuites()
    .map(({ name }) => name)
    .join(' '),
);
