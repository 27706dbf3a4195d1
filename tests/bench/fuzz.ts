// Sends a million mutated requests and a million mutated frames to one node. Then it sends a tenth as many random operations to a cluster on each database, as many
// calls to random functions, and the heaviest requests. FUZZ_SEED repeats a run, and FUZZ_COUNT replaces the million.
import { fuzzFunctions } from '#tests/fuzz/function-calls.ts';
import { fuzzNode, type FuzzedNode } from '#tests/fuzz/fuzz-node.ts';
import { sendHeavyRequests } from '#tests/fuzz/heavy-requests.ts';
import { fuzzTypedRequests } from '#tests/fuzz/typed-requests.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { fuzzCountOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

/** The heap size varies with garbage collection. Only a leak keeps growing. */
const growthTarget = atMost({ goal: 1.3, bound: 1.3 });
/** No request within the limits may hold the thread of the consensus for longer. */
const stallTarget = atMost({ goal: 100, bound: 100 });

export async function run(): Promise<readonly BenchRow[]> {
  const seed = Number(process.env['FUZZ_SEED'] ?? Date.now() % 1e9);
  process.stderr.write(`FUZZ_SEED=${seed}\n`);
  const count = fuzzCountOf(1_000_000);
  const startedAtMs = performance.now();
  const fuzzed = await fuzzNode({ seed, requests: count, frames: count });
  const { reading, writing, frames, graphs, crashes, memory } = fuzzed;
  const typed = await onEachDatabase(async (database, databaseUrl) => {
    const { byCode, findings, longestStallMs } = await fuzzTypedRequests({
      seed,
      count: Math.ceil(count / 10),
      databaseUrl,
    });
    for (const finding of findings) process.stderr.write(`${finding}\n`);
    const codes = [...byCode].map(([code, times]) => `${times} × ${code}`).join(', ');
    return [
      none(`findings of random operations, ${database}`, findings.length, codes),
      stall(`random operations, ${database}`, longestStallMs),
    ];
  });
  const functions = await fuzzFunctions({ seed, count: Math.ceil(count / 10) });
  const heavy = await sendHeavyRequests();
  const findings = [reading, writing, frames, functions, ...heavy].flatMap((each) => each.findings);
  for (const finding of findings) process.stderr.write(`${finding}\n`);
  const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(0);
  return [
    none('findings', findings.length, `seed ${seed}, ${seconds} s; ${sentOf(fuzzed)}`),
    none('processes that ended', crashes),
    none('changes of the graph while nobody was allowed to write', graphs[0] === graphs[1] ? 0 : 1),
    growth('requests', memory.requests),
    growth('frames', memory.frames),
    ...typed,
    ...heavy.filter(({ stallMs }) => stallMs > 0).map(({ name, stallMs }) => stall(name, stallMs)),
  ];
}

function stall(of: string, measured: number): BenchRow {
  return {
    name: `longest stall: ${of}`,
    measured,
    unit: 'ms',
    target: stallTarget,
    note: '',
  };
}

function none(name: string, measured: number, note = ''): BenchRow {
  return { name, measured, unit: '', target: zero, note };
}

function growth(of: string, [early, late]: readonly [number, number]): BenchRow {
  const measured = late / early;
  const note = `${early.toFixed(0)} MB after a fifth, ${late.toFixed(0)} MB at the end`;
  return {
    name: `resident memory over the ${of}`,
    measured,
    unit: '×',
    target: growthTarget,
    note,
  };
}

function sentOf({ reading, writing, frames }: FuzzedNode): string {
  const statuses = [...reading.byStatus].sort(([a], [b]) => a - b).map(([status, times]) => `${times} × ${status}`);
  const requests = `${reading.sent + writing.sent} requests (of readers ${statuses.join(', ')})`;
  return `${requests}; ${frames.strangers} strangers, ${frames.frames} frames of a peer that was refused ${frames.refused} times, ${frames.bodies} bodies`;
}
