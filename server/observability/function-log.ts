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
/** A function that fails at each request must not flood the terminal. */
const shownMax = { problems: 10, withinMs: 10_000 } as const;

interface Fields {
  readonly function?: string;
  readonly stack?: string;
  readonly reason?: string;
  readonly err?: { readonly message?: string; readonly stack?: string };
}

type Say = (line: string) => void;

/**
 * Passes all lines on to the log of the node. Keeps the last ones that name a function, whatever the level of that log
 * is. `say` gets the problems, for the terminal of `up`.
 */
export function functionLog(log: Log, say?: Say): Log & { readonly lines: readonly FunctionLine[] } {
  const show = say && throttled(say);
  const lines: FunctionLine[] = [];
  const at = (level: keyof Log) => (fields: Fields, message: string) => {
    log[level](fields, message);
    if (level === 'error' || (level === 'warn' && fields.function !== undefined)) show?.(terminalText(fields, message));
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

/** An error may repeat what a client has sent, so its control characters are replaced. */
function terminalText({ function: name, stack, reason, err }: Fields, message: string): string {
  const cause = stack ?? err?.stack ?? err?.message ?? reason;
  const text = `${name === undefined ? 'Functions' : `Function ${name}`}: ${message}${cause ? `\n${cause}` : ''}`;
  const cut = text.length > lineCharactersMax ? `${text.slice(0, lineCharactersMax)}…` : text;
  return withoutCredentials(cut).replaceAll(/\p{Cc}/gu, (character) => (character === '\n' ? '\n  ' : ' '));
}

function throttled(say: Say): Say {
  let [count, untilMs] = [0, 0];
  return (line) => {
    if (performance.now() >= untilMs) [count, untilMs] = [0, performance.now() + shownMax.withinMs];
    count += 1;
    if (count <= shownMax.problems) say(line);
    if (count === shownMax.problems + 1) say('More functions fail. For some seconds, only the log gets their errors.');
  };
}
