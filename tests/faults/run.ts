// `npm run test:faults` runs five real nodes under load and with faults, then checks the results. Options: --minutes M
// or --seconds S (default 3 minutes), --seed S, --nodes N, --every SECONDS, --kinds kill,pause,…, --soak, --json.
// With --database galera or group-replication, the primary of three database servers fails instead of the nodes. A
// seed always gives the same faults, but the outcome may differ because processes and networks are real.
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { handleStopSignals } from '#server/node/process/stop-signals.ts';
import { faultKinds, type FaultKind } from './fault-kinds.ts';
import { kindsPossible, runFaults } from './fault-run.ts';
import { isIsolated, isolationMissing, prepareIsolation, runIsolated } from './isolation.ts';
import { checkRun } from './check-run.ts';
import { failPrimaries } from './database/fail-primaries.ts';
import { PrivateNet } from './private-net.ts';
import { SmallDisks } from './small-disks.ts';

const { values } = parseArgs({
  options: {
    minutes: { type: 'string' },
    seconds: { type: 'string' },
    every: { type: 'string', default: '5' },
    seed: { type: 'string' },
    nodes: { type: 'string', default: '5' },
    kinds: { type: 'string' },
    /** `skip-fdatasync`: disks that do not sync, to show that the checkers detect it. */
    disk: { type: 'string' },
    /** A file that receives the history of the run, to investigate a failure. */
    history: { type: 'string' },
    /** Measures memory, descriptors and disk space of nodes that are not ended, between two rolling restarts. */
    soak: { type: 'boolean', default: false },
    database: { type: 'string' },
    json: { type: 'boolean', default: false },
    'no-isolation': { type: 'boolean', default: false },
  },
});
/** The exit code of a run that was stopped before it could be checked. */
const stopped = 130;
const warmUpMsMax = 900_000;

const missing = values['no-isolation'] ? 'switched off by --no-isolation' : isolationMissing();
if (missing === null && !isIsolated()) {
  process.exitCode = await runIsolated(import.meta.filename, process.argv.slice(2));
} else {
  process.exitCode = await (values.database === undefined ? main(missing) : failDatabase(values.database));
}

function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

async function failDatabase(kind: string): Promise<number> {
  if (missing !== null) throw new Error(`--database needs a private network: ${missing}`);
  const stop = new AbortController();
  stop.signal.addEventListener('abort', () => process.exit(stopped));
  endOnSignal(stop);
  prepareIsolation();
  await failPrimaries(kind, say);
  return 0;
}

async function main(withoutIsolation: string | null): Promise<number> {
  const seed = Number(values.seed ?? Date.now() % 2 ** 31);
  const nodes = Number(values.nodes);
  const totalMs = values.seconds === undefined ? Number(values.minutes ?? 3) * 60_000 : Number(values.seconds) * 1_000;
  if (![seed, nodes, totalMs].every((value) => Number.isFinite(value) && value > 0) || nodes < 3 || nodes > 9)
    throw new Error('--seed, --minutes and --seconds must be greater than 0, --nodes from 3 to 9');
  say(`seed ${seed}: ${nodes} nodes, ${totalMs / 1_000} s, a fault every ${values.every} s`);
  const stop = new AbortController();
  endOnSignal(stop);
  if (withoutIsolation === null) prepareIsolation();
  const ids = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
  const net = withoutIsolation === null ? new PrivateNet(ids) : null;
  const disks = withoutIsolation === null ? new SmallDisks() : null;
  const possible = kindsPossible({ net, disks });
  const wanted = values.kinds === undefined ? faultKinds : readKinds(values.kinds);
  for (const kind of wanted.filter((each) => !possible.includes(each)))
    say(`left out: ${kind}: ${withoutIsolation ?? 'this kernel supports neither netem nor random drops'}`);
  const kinds = wanted.filter((kind) => possible.includes(kind));
  const everyMs = Number(values.every) * 1_000;
  const diskFaults = values.disk === undefined ? [] : values.disk.split(',');
  const soak = values.soak ? { warmUpMs: Math.min(warmUpMsMax, totalMs / 3) } : null;
  const run = { soak, seed, nodes, totalMs, everyMs, net, disks, diskFaults, kinds, signal: stop.signal, say };
  const report = await runFaults(run).catch((error: unknown) => {
    if (stop.signal.aborted) return null;
    throw error;
  });
  if (report === null) return stopped;
  if (values.history !== undefined) writeFileSync(values.history, JSON.stringify(report.history));
  const checked = checkRun(report);
  if (values.json) process.stdout.write(`${JSON.stringify({ seed, ...checked })}\n`);
  else process.stdout.write(`${checked.lines.join('\n')}\n`);
  if (checked.failures.length > 0) say(`FAILED, seed ${seed}: ${checked.failures.join('; ')}`);
  return checked.failures.length === 0 ? 0 : 1;
}

function readKinds(text: string): readonly FaultKind[] {
  return text.split(',').map((name) => {
    const kind = faultKinds.find((each) => each === name);
    if (kind === undefined) throw new Error(`unknown fault '${name}', expected one of ${faultKinds.join(', ')}`);
    return kind;
  });
}

/**
 * The first signal heals all faults and stops the run in order. A second one ends it at once, and the kernel removes
 * the rest.
 */
function endOnSignal(stop: AbortController): void {
  const end = (reason: string): void => {
    if (stop.signal.aborted) process.exit(1);
    say(`${reason}: stopping`);
    stop.abort(new Error(reason));
  };
  handleStopSignals({ onStop: (signal) => end(signal ?? 'the end of its parent process'), onInsist: end });
  if (!process.connected) return;
  process.on('message', (signal: string) => end(signal));
  process.once('disconnect', () => process.exit(1));
  process.channel?.unref();
}
