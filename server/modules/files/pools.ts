/** The pools that bound the work on files. They reject with OVERLOADED. */
import { FairPool } from '#server/scheduling/fair-pool.ts';
import { GraphError } from '#server/graph/errors.ts';

/** For uploads or downloads. None of them waits. */
export function transferPool(max: Readonly<Record<'all' | 'ofClient', number>>): FairPool {
  const refusal = () => new GraphError('OVERLOADED', 'too many files are being sent at once');
  return new FairPool({ ...max, waiting: { max: 0, refusal } });
}

/** Runs one task at a time. */
export function serialPool(): FairPool {
  const refusal = () => new GraphError('OVERLOADED', 'too many pictures are waiting already');
  return new FairPool({ all: 1, waiting: { max: 256, refusal } });
}
