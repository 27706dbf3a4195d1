/** A mistake that the user can correct. The message says how, and no stack is shown. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
