import type { Log } from '#server/observability/logger.ts';
import type { HealthCheck } from './health-checks.ts';

/** A node that starts has more urgent work. */
const firstPauseMs = 5_000;
/** A check of the decoder starts a process, so it runs less often. */
const pausesMs = {
  decoder: { passed: 3_600_000, failed: 30_000 },
  store: { passed: 60_000, failed: 5_000 },
  disk: { passed: 2_000, failed: 2_000 },
};

/** Repeats the health checks while a node runs, so that operators learn of a failure before an upload fails. */
export class HealthWatch {
  readonly #log: Pick<Log, 'info' | 'warn'>;
  readonly #timers = new Map<HealthCheck, NodeJS.Timeout>();
  readonly #passed = new Map<HealthCheck, boolean>();

  constructor(checks: readonly HealthCheck[], log: Pick<Log, 'info' | 'warn'>) {
    this.#log = log;
    for (const check of checks) this.#runAfter(check, firstPauseMs);
  }

  warnings(): readonly string[] {
    return [...this.#passed].flatMap(([{ message, advice }, passed]) => (passed ? [] : `${message}: ${advice}`));
  }

  /** Whether each part works. Null: the app does not need it, or it has not been checked yet. */
  stats(): Record<HealthCheck['part'], boolean | null> {
    const checked = Object.fromEntries(this.#passed.entries().map(([{ part }, passed]) => [part, passed]));
    return { decoder: null, store: null, disk: null, ...checked };
  }

  stop(): void {
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
  }

  #runAfter(check: HealthCheck, ms: number): void {
    this.#timers.set(check, setTimeout(() => void this.#run(check), ms).unref());
  }

  async #run(check: HealthCheck): Promise<void> {
    const reason = await check.run();
    if (!this.#timers.has(check)) return;
    const passed = reason === null;
    const hadPassed = this.#passed.get(check) ?? true;
    if (hadPassed && !passed) this.#log.warn({ code: 'PICTURES_UNAVAILABLE', reason }, check.message);
    if (passed && !hadPassed) this.#log.info({}, `the ${check.part} of pictures works again`);
    this.#passed.set(check, passed);
    this.#runAfter(check, pausesMs[check.part][passed ? 'passed' : 'failed']);
  }
}
