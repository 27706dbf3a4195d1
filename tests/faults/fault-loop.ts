// Starts each fault at its time and ends it at its own.
import type { Random } from '../simulation/random.ts';
import type { TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';
import { brokenDisks, describeFault, type DrawnFault, type Fault, type FaultKind, FaultPlan } from './fault-kinds.ts';
import { type Heal, inject, netFaults, setLink, setPlugged, type Stage } from './fault-injection.ts';
import type { NodeExits } from './node-exits.ts';

const healedBoundMs = 90_000;

export interface FaultLoopOptions {
  readonly random: Random;
  /** Only these kinds of faults. */
  readonly kinds: readonly FaultKind[];
  readonly totalMs: number;
  readonly everyMs: number;
  readonly exits: NodeExits;
  /** The number of client operations answered so far. */
  readonly answered: () => number;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

interface ActiveFault extends DrawnFault {
  readonly endAtMs: number;
  readonly heal: Heal;
}

/** Injects a fault at regular intervals for the given time, and heals each after its duration. */
export async function breakAgainAndAgain(
  stage: Stage,
  { exits, ...options }: FaultLoopOptions,
): Promise<{ readonly faults: number; readonly notInjected: number }> {
  const { signal, say, answered } = options;
  const plan = new FaultPlan({
    random: options.random,
    kinds: options.kinds,
    nodes: stage.cluster.nodes.map(({ options: node }) => node.id),
  });
  let active: readonly ActiveFault[] = [];
  let faults = 0;
  let notInjected = 0;
  const startedAtMs = performance.now();
  for (
    let dueAtMs = startedAtMs;
    dueAtMs < startedAtMs + options.totalMs && !signal.aborted;
    dueAtMs += options.everyMs
  ) {
    active = await healDue(active, { untilMs: dueAtMs, signal, say });
    const drawn = plan.next(await leaderNow(stage.cluster));
    // A new fault ends the active ones of the same family, which would interfere with it.
    for (const fault of active.filter(({ fault }) => familyOf(fault.kind) === familyOf(drawn.fault.kind))) {
      await healOne(fault, say);
    }
    active = active.filter(({ fault }) => familyOf(fault.kind) !== familyOf(drawn.fault.kind));
    const atS = ((performance.now() - startedAtMs) / 1_000).toFixed(1);
    try {
      const heal = await injectAndExcuse(drawn.fault, stage, exits);
      faults += 1;
      say(`${atS} s: ${describeFault(drawn.fault)}, ${drawn.lastsMs} ms; ${answered()} operations answered so far`);
      active = [...active, { ...drawn, heal, endAtMs: performance.now() + drawn.lastsMs }];
    } catch (error) {
      notInjected += 1;
      say(`${atS} s: ${describeFault(drawn.fault)} could not be injected: ${String(error)}`);
    }
  }
  await healDue(active, { untilMs: Math.max(0, ...active.map(({ endAtMs }) => endAtMs)), signal, say });
  return { faults, notInjected };
}

/** The ends of nodes that a fault causes are excused until it is healed, which may be later than planned. */
async function injectAndExcuse(fault: Fault, stage: Stage, exits: NodeExits): Promise<Heal> {
  const excuseFor = (lastsMs: number): void => {
    exits.excuse(brokenDisks(fault), lastsMs);
    if (fault.kind === 'pause') exits.excuseKill(fault.nodes, lastsMs);
  };
  const heal = await inject(fault, stage);
  excuseFor(Infinity);
  return () => {
    excuseFor(0);
    return heal();
  };
}

/** Heals faults when they are due, until the given time. Returns those that are still active. */
async function healDue(
  active: readonly ActiveFault[],
  {
    untilMs,
    signal,
    say,
  }: { readonly untilMs: number; readonly signal: AbortSignal; readonly say: (line: string) => void },
): Promise<readonly ActiveFault[]> {
  for (const fault of active.toSorted((a, b) => a.endAtMs - b.endAtMs)) {
    if (fault.endAtMs > untilMs && !signal.aborted) continue;
    await untilTime(fault.endAtMs, signal);
    await healOne(fault, say);
  }
  await untilTime(untilMs, signal);
  return active.filter(({ endAtMs }) => endAtMs > untilMs && !signal.aborted);
}

async function healOne({ fault, heal }: ActiveFault, say: (line: string) => void): Promise<void> {
  try {
    await heal();
  } catch (error) {
    // The node may have been killed since, which also resets its switches. `healEverything` checks all nodes at the
    // end.
    say(`${describeFault(fault)} could not be healed yet: ${String(error)}`);
  }
}

function familyOf(kind: FaultKind): string {
  if (netFaults.includes(kind)) return 'net';
  if (kind.endsWith('-disk')) return 'disk';
  return kind === 'unplug' || kind === 'cut-link' ? 'switch' : kind === 'transfer' ? 'transfer' : 'process';
}

async function leaderNow(cluster: TestCluster): Promise<string | null> {
  const healths = await Promise.all(cluster.nodes.map((node) => node.health(300)));
  return cluster.nodes.find((_, at) => healths[at]?.['role'] === 'LEADER')?.options.id ?? null;
}

/** Also resolves faults that could not be healed before. */
export async function healEverything({ cluster, disks, keptDown }: Stage): Promise<void> {
  keptDown.clear();
  for (const node of cluster.nodes) {
    node.signal('SIGCONT');
    disks?.free(node.options.id);
  }
  cluster.start();
  for (const node of cluster.nodes) {
    await waitFor(
      `${node.options.id} to be plugged in and its links to be joined: ${node.lastLines(3)}`,
      async () => {
        await setPlugged(node, true);
        for (const { options: other } of cluster.nodes) {
          if (other.id !== node.options.id)
            await setLink(node, { from: node.options.id, to: other.id, connected: true });
        }
        return true;
      },
      healedBoundMs,
    );
  }
  await cluster.waitUntilReady(healedBoundMs);
}

function untilTime(atMs: number, signal: AbortSignal): Promise<void> {
  const leftMs = atMs - performance.now();
  if (leftMs <= 0 || signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, leftMs);
    signal.addEventListener('abort', done, { once: true });
  });
}
