import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files that take many minutes at full length, the longest first. */
const longFiles = [
  'tests/product/product.test.ts',
  'tests/manual/failed-deployments.test.ts',
  'tests/processes/product.test.ts',
  'tests/simulation/cluster/cluster-simulation.test.ts',
  'tests/processes/large-queries.test.ts',
  'tests/databases/product.test.ts',
  'tests/integration/heap-estimates.test.ts',
  'tests/product/schema-changes.test.ts',
  'tests/manual/tutorial.ci.test.ts',
  'tests/releases/released-data.test.ts',
  'tests/product/rules.test.ts',
];

/** In a new clone, Vitest starts the largest files first. The longest tests have small files, and would run alone at the end. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => {
      const rank = longFiles.indexOf(relative(this.ctx.config.root, moduleId));
      return rank === -1 ? longFiles.length : rank;
    };
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b));
  }
}
