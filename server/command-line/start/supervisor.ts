import { setTimeout as pause } from 'node:timers/promises';
import { UsageError } from '#server/config/usage-error.ts';
import { NodeProcess, type NodeExit, type NodeProcessOptions } from './node-process.ts';

const restartPauseMsMin = 250;
const restartPauseMsMax = 10_000;
/** A node that ran this long counts as healthy: its next restart is quick again. */
const healthyAfterMs = 30_000;
const stopTimeoutMs = 8_000;
const healthTimeoutMs = 1_000;
const healthPollMs = 50;
/** How long a restarted node may take to serve again, beside its warm-up. The node bounds that itself. */
const restartBoundMs = 60_000;

export interface SupervisorOptions {
  readonly restart: boolean;
  readonly say: (line: string) => void;
  /** Called during the start for a node that the cluster has removed. It then must no longer be among those that `runOnly` gets. */
  readonly onRemoved: (id: string) => void;
}

interface Supervised {
  readonly node: NodeProcess;
  /** Whether the node belongs to the start, which waits for it. Other nodes were added later. */
  readonly isPlanned: boolean;
  pauseMs: number;
  startedAt: number;
  timer?: NodeJS.Timeout;
  /** The node is being ended and must not be restarted. */
  isDropped: boolean;
  /** Called once when its process has ended, which then is no failure. */
  onStopped: (() => void) | null;
}

/** Keeps the nodes of a cluster on this machine running. One that keeps dying is restarted after longer and longer pauses. */
export class Supervisor {
  readonly #options: SupervisorOptions;
  #all: readonly Supervised[];
  #stopping = false;
  /** Whether the start is complete. Until then, a node that refuses to start ends all. Afterwards the others go on serving. */
  #wasReady = false;
  /** The error of a node that cannot start until an operator fixes the cause. */
  #refusal: string | null = null;

  constructor(plan: readonly NodeProcessOptions[], options: SupervisorOptions) {
    this.#options = options;
    this.#all = plan.map((node) => this.#supervise(node, { isPlanned: true }));
  }

  get nodes(): readonly NodeProcess[] {
    return this.#all.filter(({ isPlanned }) => isPlanned).map(({ node }) => node);
  }

  /** With those that were added later. */
  get allNodes(): readonly NodeProcess[] {
    return this.#all.filter(({ isDropped }) => !isDropped).map(({ node }) => node);
  }

  start(): void {
    for (const supervised of this.#all) startNode(supervised);
  }

  /** Runs exactly these nodes from now on: starts the new ones, and ends those that are no longer listed. */
  runOnly(wanted: readonly NodeProcessOptions[]): void {
    if (this.#stopping) return;
    for (const supervised of this.#all)
      if (wanted.every(({ id }) => id !== supervised.node.options.id)) this.#drop(supervised);
    for (const options of wanted) {
      if (this.#all.some(({ node }) => node.options.id === options.id)) continue;
      const supervised = this.#supervise(options, { isPlanned: false });
      this.#all = [...this.#all, supervised];
      startNode(supervised);
      this.#options.say(`${options.id} was added: ${supervised.node.url}  (log ${supervised.node.folder}/node.log)`);
    }
  }

  /**
   * Resolves when every node is ready, except those that only an operator can fix in the running cluster, and those that were removed from
   * it. Rejects with the last report of the first other node that does not become ready, or if no node is ready.
   */
  async waitUntilReady(boundMs: number): Promise<void> {
    let end = performance.now() + boundMs;
    let ready = 0;
    for (const supervised of this.#all.filter(({ isPlanned }) => isPlanned)) {
      const { node } = supervised;
      while (!supervised.isDropped) {
        const health = await node.health(healthTimeoutMs);
        if (health?.ready) {
          ready += 1;
          break;
        }
        if (health?.['code'] === 'DATABASE_REFUSED')
          throw new UsageError(`${health['code']}: ${String(health['reasons'])}\nAll nodes were stopped.`);
        if (typeof health?.['code'] === 'string') {
          this.#sayOutside(node.options.id, health['code'], String(health['reasons']));
          break;
        }
        if (await this.#wasRemoved(node)) {
          this.#options.onRemoved(node.options.id);
          break;
        }
        if (this.#stopping) throw new Error('stopped');
        if (this.#refusal !== null) throw new UsageError(this.#refusal);
        if (health?.['warming'] === true) end = performance.now() + boundMs;
        if (performance.now() > end || (!node.running && !this.#options.restart)) {
          throw new UsageError(`Node ${node.options.id} is not ready: ${JSON.stringify(health)}\n${node.lastLines(5)}`);
        }
        await pause(healthPollMs);
      }
    }
    if (ready === 0) throw new UsageError('No node is ready.');
    this.#wasReady = true;
  }

  /** A removed node does not learn of its removal, because it no longer receives entries. The leader knows. */
  async #wasRemoved({ options }: NodeProcess): Promise<boolean> {
    const all = await Promise.all(this.#all.map(({ node }) => node.health(healthTimeoutMs)));
    const leader = all.find((health) => health?.ready && health['role'] === 'LEADER');
    const members = leader?.['members'];
    return Array.isArray(members) && !members.includes(options.id);
  }

  #sayOutside(id: string, code: string, reason: string): void {
    this.#options.say(`${id} does not take part in the cluster: ${code}: ${reason}`);
    if (code === 'QUARANTINED')
      this.#options.say(`  Run \`add ${id}\`. If it was a member before, run \`remove ${id}\` first.`);
  }

  /**
   * Restarts each node when the one before serves again, and the leader last, so that the cluster serves all the time and elects only once.
   * Returns false if this ended early: by the signal, or because a node does not become ready.
   */
  async restartOneByOne(signal: AbortSignal): Promise<boolean> {
    const healths = await Promise.all(this.#all.map(({ node }) => node.health(healthTimeoutMs)));
    const isLeader = new Map(this.#all.map((each, nth) => [each, healths[nth]?.['role'] === 'LEADER']));
    const leaderLast = this.#all.toSorted((left, right) => Number(isLeader.get(left)) - Number(isLeader.get(right)));
    for (const supervised of leaderLast) {
      if (signal.aborted) return false;
      await this.#stopOne(supervised);
      if (this.#stopping) return false;
      if (supervised.isDropped) continue;
      startNode(supervised);
      if (!(await this.#servesAgain(supervised, signal))) return false;
    }
    return true;
  }

  async #stopOne(supervised: Supervised): Promise<void> {
    clearTimeout(supervised.timer);
    if (!supervised.node.running) return;
    const stopped = new Promise<void>((resolve) => {
      supervised.onStopped = resolve;
    });
    void supervised.node.stop(stopTimeoutMs);
    await stopped;
  }

  async #servesAgain(supervised: Supervised, signal: AbortSignal): Promise<boolean> {
    const { node } = supervised;
    let end = performance.now() + restartBoundMs;
    while (!supervised.isDropped) {
      const health = await node.health(healthTimeoutMs);
      // With a code, only an operator can help it. The others serve without it, as before.
      if (health?.ready || typeof health?.['code'] === 'string') return true;
      if (signal.aborted || this.#stopping) return false;
      if (health?.['warming'] === true) end = performance.now() + restartBoundMs;
      if (performance.now() > end) {
        this.#options.say(
          `${node.options.id} does not serve again, so the others were not restarted: ${node.lastLines(1)}`,
        );
        return false;
      }
      await pause(healthPollMs);
    }
    return true;
  }

  /** Stops all nodes at the same time. Stopping one after the other would only cause elections. */
  async stop(): Promise<void> {
    this.#stopping = true;
    for (const { timer } of this.#all) clearTimeout(timer);
    await Promise.all(this.#all.map(({ node }) => node.stop(stopTimeoutMs)));
  }

  killNow(): void {
    this.#stopping = true;
    for (const { node } of this.#all) node.signal('SIGKILL');
  }

  #supervise(options: NodeProcessOptions, { isPlanned }: Pick<Supervised, 'isPlanned'>): Supervised {
    const supervised: Supervised = {
      node: new NodeProcess({ ...options, say: this.#options.say, onExit: (exit) => this.#onExit(supervised, exit) }),
      isPlanned,
      pauseMs: restartPauseMsMin,
      startedAt: 0,
      isDropped: false,
      onStopped: null,
    };
    return supervised;
  }

  /** The node stays in the list until its process has ended. Otherwise it could be started a second time before that. */
  #drop(supervised: Supervised): void {
    if (supervised.isDropped) return;
    supervised.isDropped = true;
    clearTimeout(supervised.timer);
    this.#options.say(`${supervised.node.options.id} was removed; ending its process`);
    void supervised.node.stop(stopTimeoutMs).then(() => {
      this.#all = this.#all.filter((each) => each !== supervised);
    });
  }

  #onExit(supervised: Supervised, { code, signal, exitReport }: NodeExit): void {
    const { onStopped } = supervised;
    supervised.onStopped = null;
    if (onStopped !== null) return onStopped();
    if (this.#stopping || supervised.isDropped) return;
    if (exitReport?.isLasting && !this.#wasReady && supervised.isPlanned) {
      this.#refusal ??= `${exitReport.error}\nAll nodes were stopped.`;
      return;
    }
    const { node } = supervised;
    const why = code ? ` (${exitReport?.error ?? node.lastLines(1)})` : '';
    const how = signal ? `was ended by ${signal}` : `ended with code ${code}${why}`;
    if (!this.#options.restart) {
      this.#options.say(`${node.options.id} ${how}; its log is ${node.folder}/node.log`);
      return;
    }
    if (performance.now() - supervised.startedAt > healthyAfterMs) supervised.pauseMs = restartPauseMsMin;
    this.#options.say(`${node.options.id} ${how}; starting it again in ${supervised.pauseMs} ms`);
    supervised.timer = setTimeout(() => startNode(supervised), supervised.pauseMs);
    supervised.pauseMs = Math.min(supervised.pauseMs * 2, restartPauseMsMax);
  }
}

function startNode(supervised: Supervised): void {
  // It was restarted for another reason in the meantime.
  if (supervised.node.running) return;
  supervised.startedAt = performance.now();
  supervised.node.start();
}
