/** Shows a line in the terminal of `up`, over the channel to that process. It may hold a secret, so it bypasses the log. */
export function sendTerminalLine(terminalLine: string): void {
  // The callback takes the error if the parent process is gone.
  process.send?.({ terminalLine }, undefined, undefined, () => undefined);
}

/** Returns null if the message is of another kind. */
export function readTerminalLine(message: unknown): string | null {
  const isLine = typeof message === 'object' && message !== null && 'terminalLine' in message;
  return isLine ? String(message.terminalLine) : null;
}
