import { runBot } from '#bot/bot.ts';
import type { BotCounters } from '#bot/report.ts';
import { endBySignal, handleStopSignals } from '#server/node/process/stop-signals.ts';
import { noteWaiting } from '#server/import-export/transfer/wait-for-cluster.ts';

export interface BotCommand {
  readonly urls: readonly string[];
  readonly rate: number;
  readonly seed: number;
  readonly count: number | null;
  readonly quiet: boolean;
  readonly json: boolean;
}

/** Runs the bot until it is done or stopped, and prints how many mutations had which outcome. */
export async function botCommand(command: BotCommand): Promise<void> {
  const stop = new AbortController();
  handleStopSignals({ onStop: () => stop.abort(), onInsist: endBySignal });
  const counters = await runBot({
    ...command,
    reports: true,
    signal: stop.signal,
    ...(command.quiet ? {} : { onRetry: noteWaiting }),
    onProgress: (now) => {
      if (!command.quiet && process.stderr.isTTY) process.stderr.write(`\r${describe(now)}   `);
    },
  });
  if (command.json) process.stdout.write(`${JSON.stringify(counters)}\n`);
  else if (!command.quiet) process.stdout.write(`\n${describe(counters)}\n`);
  // An open channel to a supervisor would keep this process alive.
  if (process.connected) process.disconnect?.();
}

function describe({ sent, committed, refused, retried, replayed, unanswered }: BotCounters): string {
  return `sent ${sent} = committed ${committed} + refused ${refused} + unanswered ${unanswered}; retried ${retried}, answered with the first result ${replayed}`;
}
