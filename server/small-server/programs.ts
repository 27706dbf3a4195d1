/** Runs other programs. */
import { spawn, type SpawnOptions } from 'node:child_process';
import { UsageError } from '#server/config/usage-error.ts';

/** It only ends a program that hangs, such as a check of functions that never finish loading. */
const programMsMax = 600_000;
const outputCharactersMax = 100_000;

/** Resolves to the exit code, or to null if a signal has ended the program. Rejects with UsageError if it cannot start. */
export function exitOf(
  program: string,
  words: readonly string[],
  options: SpawnOptions,
  onOutput: (text: string) => void = () => {},
): Promise<number | null> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, words, options);
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', onOutput);
    child.on('error', (error) => {
      if (error.name !== 'AbortError') reject(new UsageError(`${program} cannot be started: ${error.message}.`));
    });
    child.on('close', resolve);
    // A process that the program has left behind may keep its output open.
    child.on('exit', (code) => setTimeout(resolve, 1_000, code).unref());
  });
}

export interface Outcome {
  readonly isOk: boolean;
  /** The end of both of its streams. */
  readonly output: string;
}

/** Runs a program on the server, and collects its output. */
export async function attempt(program: string, words: readonly string[], options: SpawnOptions = {}): Promise<Outcome> {
  let output = '';
  const bounded = { timeout: programMsMax, killSignal: 'SIGKILL' } as const;
  const code = await exitOf(program, words, { stdio: ['ignore', 'pipe', 'pipe'], ...bounded, ...options }, (text) => {
    output += text;
    // The cut is at the end of a line, since the rest of a secret would not be recognised.
    if (output.length > outputCharactersMax) output = output.slice(-outputCharactersMax).replace(/^.*/, '…');
  });
  const end = code === null ? `\n${program} was killed: it took too long, or too much memory.` : '';
  return { isOk: code === 0, output: (output + end).trim() };
}

/** Resolves to the output. Rejects with a UsageError that has it, if the program fails. */
export async function run(program: string, ...words: string[]): Promise<string> {
  const { isOk, output } = await attempt(program, words);
  if (!isOk) throw new UsageError(`${output}\n\`${[program, ...words].join(' ')}\` has failed.`);
  return output;
}
