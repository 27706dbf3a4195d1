/**
 * A generator that `return` ends at once. A plain one that waits for its next value does not return before it has that. `generate` must stop
 * waiting when its signal is aborted.
 */
export function endable<Value>(
  generate: (returned: AbortSignal) => AsyncGenerator<Value, void, void>,
): AsyncGenerator<Value, void, void> {
  const returned = new AbortController();
  const values = generate(returned.signal);
  const end = values.return.bind(values);
  return Object.assign(values, { return: () => (returned.abort(), end()) });
}
