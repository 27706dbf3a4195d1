import { withoutCredentials, type Log } from './logger.ts';

export interface FunctionLine {
  /** In milliseconds of the wall clock. */
  readonly time: number;
  readonly function: string;
  readonly isProblem: boolean;
  readonly text: string;
}

export const functionLinesMax = 200;
const lineCharactersMax = 1_000;

interface Fields {
  readonly function?: string;
  readonly stack?: string;
  readonly err?: { readonly message?: string };
}

/** Passes all lines on to the log of the node. Keeps the last ones that name a function, whatever the level of that log is. */
export function functionLog(log: Log): Log & { readonly lines: readonly FunctionLine[] } {
  const lines: FunctionLine[] = [];
  const at = (level: keyof Log) => (fields: Fields, message: string) => {
    log[level](fields, message);
    if (fields.function === undefined) return;
    const reason = fields.stack ?? fields.err?.message;
    const text = withoutCredentials(
      (reason === undefined ? message : `${message}: ${reason}`).slice(0, lineCharactersMax),
    ).toWellFormed();
    const line = {
      time: Date.now(),
      function: fields.function,
      isProblem: level === 'warn' || level === 'error',
      text,
    };
    if (lines.push(line) > functionLinesMax) lines.shift();
  };
  return { lines, debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}
