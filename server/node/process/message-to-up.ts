/** What a node tells the process that started it, over the channel between them. */
export interface MessageToUp {
  /** For the terminal of `up`. It may hold a secret, so it bypasses the log. */
  readonly terminalLine?: string;
  /** The last message of a node that ends because of an error. Its log may be on a full disk, and `up` must know whether a restart can help. */
  readonly exitReport?: {
    /** Code and message; if the disk is the reason, also what to do. */
    readonly error: string;
    /** The next start would fail in the same way. */
    readonly isLasting: boolean;
  };
}

export function sendToUp(message: MessageToUp): Promise<void> {
  // An error means that the parent process is gone.
  return new Promise((resolve) => process.send?.(message, undefined, undefined, () => resolve()) ?? resolve());
}
