import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { UsageError } from '#server/config/usage-error.ts';

/** Reads a line from standard input. A terminal does not show what is typed. */
export async function readPassword(): Promise<string> {
  const { stdin, stderr } = process;
  const isTerminal = stdin.isTTY;
  if (isTerminal) stderr.write('New password: ');
  const nowhere = new Writable({ write: (_part, _encoding, done) => done() });
  const lines = createInterface({ input: stdin, output: nowhere, terminal: isTerminal });
  try {
    for await (const line of lines) return line;
    throw new UsageError('No password was given: type it, or write it to the standard input.');
  } finally {
    lines.close();
    if (isTerminal) stderr.write('\n');
  }
}
