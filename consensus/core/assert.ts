/** Thrown when an invariant is broken. The node must stop: its state can no longer be trusted. */
export class AssertionFailed extends Error {
  override readonly name = 'AssertionFailed';
  readonly code = 'ASSERTION_FAILED';
}

/** For messages that are constant text. If the message contains values, test the condition first and call `impossible`. */
export function assert(condition: boolean, sentence: string): asserts condition {
  if (!condition) throw new AssertionFailed(sentence);
}

/** Throws `AssertionFailed`. Separate from `assert` so that a hot path builds the message only when the check fails. */
export function impossible(sentence: string): never {
  throw new AssertionFailed(sentence);
}
