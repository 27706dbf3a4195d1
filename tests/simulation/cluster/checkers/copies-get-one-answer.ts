import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker, ObservedMutation } from './cluster-observation.ts';

type Answer = ObservedMutation['answer'];

/**
 * All copies of one command get the same commit with the same result or refusal. A refusal that depends on the graph is
 * a result too, and contains its commit.
 */
export class CopiesGetOneAnswer implements ClusterChecker {
  readonly property = 'copies get one answer';
  readonly #answers = new Map<string, Answer>();

  check({ mutationsObserved }: ClusterObservation): void {
    for (const { key, hash, node, answer } of mutationsObserved) {
      const isRefusal = answer.kind === 'refused' ? answer.index === null : isOfTheGraph(answer);
      if (isRefusal && 'code' in answer)
        throw new Violation(this.property, `${node} refuses key ${key} with ${answer.code} and names no commit`);
      if (answer.kind === 'unknown' || answer.kind === 'rejected') continue;
      const name = `${key} ${hash}`;
      const before = this.#answers.get(name);
      if (before === undefined) this.#answers.set(name, answer);
      else if (textOf(before) !== textOf(answer))
        throw new Violation(this.property, `key ${key} received ${textOf(before)}, and a copy ${textOf(answer)}`);
    }
  }
}

/** These errors depend on the graph, so they need a commit. */
function isOfTheGraph(answer: Answer): boolean {
  return answer.kind === 'rejected' && (answer.code === 'CONFLICT' || answer.code === 'NOT_FOUND');
}

function textOf(answer: Answer): string {
  return JSON.stringify(answer, Object.keys(answer).toSorted().concat('id', 'type', 'changed'));
}
