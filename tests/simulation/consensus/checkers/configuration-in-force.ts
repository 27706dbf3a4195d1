import { Buffer } from 'node:buffer';
import type { Configuration, Entry } from '#consensus/core/types.ts';
import { Violation, type Observation, type Checker } from '../evidence.ts';
import type { Witness } from '../witness.ts';

/**
 * A configuration is in force from its append until it is truncated (thesis 4.1). The configuration in force is the
 * newest in the log, or else that of the snapshot mark.
 */
export class ConfigurationInForce implements Checker {
  readonly property = 'the newest configuration counts';

  check({ witness }: Observation): void {
    const { id, log, status } = witness;
    if (status === null || !mayHaveChanged(witness)) return;
    const entry = log.entries.findLast(({ kind }) => kind === 'configuration');
    const newest = entry === undefined ? log.mark.configuration : configurationOf(entry);
    if (said(status.configuration) === said(newest)) return;
    const index = entry?.index ?? log.mark.index;
    throw new Violation(
      this.property,
      `${id} counts on ${said(status.configuration)}; entry ${index} of its log says ${said(newest)}`,
    );
  }
}

function mayHaveChanged({ before, status, cycle }: Witness): boolean {
  if (cycle.recovered !== null || before?.configuration !== status?.configuration) return true;
  return cycle.writes.some(
    ({ reset, truncateFrom, compactTo, entries }) =>
      reset !== null ||
      truncateFrom !== null ||
      compactTo !== null ||
      entries.some(({ kind }) => kind === 'configuration'),
  );
}

/** Decoded here again, because the checker must not rely on the core's own decoding. */
function configurationOf({ data }: Entry): Configuration {
  return JSON.parse(Buffer.from(data).toString('latin1')) as Configuration;
}

function said({ voters, learners }: Configuration): string {
  return `[${voters.toSorted().join(' ')}] and learners [${learners.toSorted().join(' ')}]`;
}
