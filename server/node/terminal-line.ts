/** Lines that a node shows in the terminal of `up`. They may hold secrets, so they bypass its log. */

export function sendTerminalLine(terminalLine: string): void {
  // The callback takes the error if the parent process is gone.
  process.send?.({ terminalLine }, undefined, undefined, () => undefined);
}

/** Returns null if the message is of another kind. */
export function readTerminalLine(message: unknown): string | null {
  const isLine = typeof message === 'object' && message !== null && 'terminalLine' in message;
  return isLine ? String(message.terminalLine) : null;
}
