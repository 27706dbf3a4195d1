import { attempt, run } from './programs.ts';

export const nodeUnit = 'instaface';
export const backupUnit = 'instaface-backup';
export const proxyUnit = 'caddy';

const journalLinesMax = 20;

export interface UnitState {
  /** Whether systemd has a valid file for it. */
  readonly isLoaded: boolean;
  readonly isRunning: boolean;
  /** It has failed or restarted since `start` or `forgetFailures`. */
  readonly hasFailed: boolean;
  /** It is enabled, or somebody has started it. */
  readonly isWanted: boolean;
  /** It changes with each start. */
  readonly invocation: string;
}

export async function stateOf(unit: string): Promise<UnitState> {
  const properties = '--property=LoadState,ActiveState,SubState,UnitFileState,InvocationID,NRestarts';
  const text = await run('systemctl', 'show', properties, unit);
  const value = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(text)?.[1] ?? '';
  return {
    isLoaded: value('LoadState') === 'loaded',
    isRunning: value('SubState') === 'running',
    hasFailed: /^(failed|auto-restart)/.test(value('SubState')) || Number(value('NRestarts')) > 0,
    isWanted: value('UnitFileState').startsWith('enabled') || /^(active|activating)$/.test(value('ActiveState')),
    invocation: value('InvocationID'),
  };
}

/** Stops those of the units that systemd knows. */
export async function stop(...units: string[]): Promise<void> {
  for (const unit of units) {
    const { isLoaded, isRunning } = await stateOf(unit);
    if (isLoaded || isRunning) await run('systemctl', 'stop', unit);
  }
}

/** Also if the unit has reached its limit of starts. Resolves to false if it fails: its journal has the cause. */
export async function start(unit: string, verb: 'start' | 'restart' = 'start'): Promise<boolean> {
  await forgetFailures(unit);
  return (await attempt('systemctl', [verb, unit])).isOk;
}

/** Otherwise the crashes of the former version would count against the new one. */
export async function forgetFailures(unit: string): Promise<void> {
  await attempt('systemctl', ['reset-failed', unit]);
}

export async function reloadUnits(): Promise<void> {
  await run('systemctl', 'daemon-reload');
}

/** The last lines of a unit since this time. They may contain secrets. */
export async function journalOf(unit: string, sinceMs: number): Promise<string> {
  await attempt('journalctl', ['--sync'], { timeout: 10_000 });
  const since = `--since=@${(sinceMs / 1_000).toFixed(3)}`;
  const { output } = await attempt('journalctl', ['--unit', unit, since, '--output=cat', '--no-pager', '--quiet']);
  // A stack of ten frames would push the error out. Caddy prints its environment.
  const lines = output.split('\n').filter((line) => !/^(\s+at |[\w.]+=\S*$|$)/.test(line));
  return lines.slice(-journalLinesMax).join('\n');
}
