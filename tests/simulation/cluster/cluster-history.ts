import type { EntityId } from '#server/graph/identifiers.ts';
import { checkByKey, type CheckResult } from '#tests/support/checkers/linearizability.ts';
import type { Operation } from '#tests/support/checkers/operation.ts';
import { edgeModel, versionedModel } from '#tests/support/checkers/linearizability-models.ts';
import type {
  EdgeInput,
  EdgeOutput,
  VersionedInput,
  VersionedOutput,
} from '#tests/support/checkers/linearizability-models.ts';
import { Violation } from '../consensus/evidence.ts';

interface Named extends Operation<VersionedInput, VersionedOutput> {
  readonly user: EntityId;
}

interface Befriended extends Operation<EdgeInput, EdgeOutput> {
  readonly friendship: string;
}

/**
 * The operations of clients on names and friendships of people who are never deleted, and their results, with times in
 * simulated microseconds.
 */
export class ClusterHistory {
  readonly names: Named[] = [];
  readonly friendships: Befriended[] = [];

  /** Throws Violation. */
  check(): void {
    check(
      'names',
      checkByKey(versionedModel({ value: '', version: null }), this.names, { keyOf: ({ user }) => String(user) }),
    );
    check('friendships', checkByKey(edgeModel(null), this.friendships, { keyOf: ({ friendship }) => friendship }));
  }
}

/** A friendship is the same from both sides. */
export function friendshipOf(one: EntityId, other: EntityId): string {
  return `${Math.min(one, other)} ${Math.max(one, other)}`;
}

function check(what: string, result: CheckResult): void {
  // An undecided check proves nothing. If this happens, shorten the run instead of ignoring it.
  if (result.kind === 'undecided')
    throw new Error(`${what} of ${result.key}: ${result.configurations} explanations tried`);
  if (result.kind === 'not-linearizable')
    throw new Violation('history is linearizable', `${what} of ${result.key}: ${result.explanation}`);
}
