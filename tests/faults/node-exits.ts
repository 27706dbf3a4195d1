import type { NodeExit } from '#tests/support/cluster/cluster-process.ts';
import type { Stage } from './fault-injection.ts';

const restartPauseMs = 500;
/** After a disk fault ends, a node may still exit or fail to start because of it for this long. */
const diskEchoMs = 15_000;
/** The end of a killed process may be reported this much later. */
const killEchoMs = 3_000;
const linesOfLog = 4;
/** Node prints this line last after an uncaught error, which no fault excuses. */
const uncaught = /^Node\.js v\d/m;

/**
 * Restarts nodes that ended by themselves, like the supervisor of a cluster, and records those that ended without a
 * known reason.
 */
export class NodeExits {
  readonly #excusedUntilMs = new Map<string, number>();
  readonly #killableUntilMs = new Map<string, number>();
  readonly #unexplained: string[] = [];
  #explained = 0;
  #stage: Stage | null = null;
  #say: (line: string) => void = () => {};

  watch(stage: Stage, say: (line: string) => void): void {
    this.#stage = stage;
    this.#say = say;
  }

  /** From now on nodes may end. */
  stop(): void {
    this.#stage = null;
  }

  /** The disks of these nodes fail for this long. A node that cannot write must end. */
  excuse(ids: readonly string[], lastsMs: number): void {
    for (const id of ids) this.#excusedUntilMs.set(id, performance.now() + lastsMs + diskEchoMs);
  }

  /**
   * These nodes are suspended for this long. The next leader may kill such a process, which would otherwise keep
   * SQLite's lock for ever.
   */
  excuseKill(ids: readonly string[], lastsMs: number): void {
    for (const id of ids) this.#killableUntilMs.set(id, performance.now() + lastsMs + killEchoMs);
  }

  get unexplained(): readonly string[] {
    return this.#unexplained;
  }

  get explained(): number {
    return this.#explained;
  }

  add(id: string, { code, signal }: NodeExit): void {
    const stage = this.#stage;
    if (stage === null || stage.keptDown.has(id)) return;
    const node = stage.cluster.node(id);
    const lines = node.lastLines(linesOfLog);
    const reason = `${id} ended by itself (${signal ?? `code ${code}`}): ${lines}`;
    const now = performance.now();
    const isKilled = signal === 'SIGKILL' && now < (this.#killableUntilMs.get(id) ?? 0);
    const isOfDisk = !uncaught.test(lines) && now < (this.#excusedUntilMs.get(id) ?? 0);
    if (isKilled || isOfDisk) this.#explained += 1;
    else this.#unexplained.push(reason);
    this.#say(reason);
    setTimeout(() => {
      if (this.#stage !== null && !stage.keptDown.has(id) && !node.running) node.start();
    }, restartPauseMs);
  }
}
