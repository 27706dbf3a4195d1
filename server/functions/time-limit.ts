/** The leader answers nobody while a function runs, and is replaced if that takes as long as an election timeout. */
export const functionMsMax = 100;
/**
 * The same on a busy machine, where the process did not run for all of that time. The last heartbeat may be 100 ms old
 * when a function begins, and followers wait for 350 ms.
 */
const busyMsMax = 200;

/** The time that all functions of one command have together. It begins with the first of them. */
export class TimeLimit {
  /** How many triggers were sent to the thread within this time. */
  triggers = 0;
  /** The name of that first function. */
  readonly name: string;
  /** The names of all that have run within it. */
  readonly names = new Set<string>();
  /** Whether the process has had less CPU time than the functions may take. */
  wasStarved = false;
  readonly beganMs = performance.now();
  readonly #usedBefore = process.cpuUsage();
  #untilMs = this.beganMs + functionMsMax;
  readonly #latestMs: number;

  /** A function that seems endless gets no more time on a busy machine. */
  constructor(name: string, { seemsEndless }: { readonly seemsEndless: boolean }) {
    this.#latestMs = this.beganMs + (seemsEndless ? functionMsMax : busyMsMax);
    this.name = name;
  }

  /** The time of `performance.now` at which to ask again. Null: the time is up. */
  untilMs(): number | null {
    const nowMs = performance.now();
    if (nowMs < this.#untilMs) return this.#untilMs;
    const { user, system } = process.cpuUsage(this.#usedBefore);
    const unusedMs = 0.9 * functionMsMax - (user + system) / 1_000;
    this.wasStarved = unusedMs > 0;
    this.#untilMs = Math.min(nowMs + Math.ceil(unusedMs), this.#latestMs);
    return nowMs < this.#untilMs ? this.#untilMs : null;
  }
}
