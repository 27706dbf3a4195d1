import type { Clock } from '../clock.ts';

/** A clock that a test moves forward. Timers run in the order of their times. */
export class ManualClock implements Clock {
  #now = 1_790_000_000_000;
  readonly #start = this.#now;
  #timers: { readonly at: number; readonly run: () => void }[] = [];
  #soon: (() => void)[] = [];

  nowMs(): number {
    return this.#now;
  }

  monotonicMs(): number {
    return this.#now - this.#start;
  }

  after(delayMs: number, run: () => void): () => void {
    const timer = { at: this.#now + delayMs, run };
    this.#timers.push(timer);
    return () => {
      this.#timers = this.#timers.filter((other) => other !== timer);
    };
  }

  soon(run: () => void): void {
    this.#soon.push(run);
  }

  /** As if the process was paused: time passes, and nothing runs. */
  pause(ms: number): void {
    this.#now += ms;
  }

  /** Runs the calls planned with `soon`, and the promise callbacks that follow, until nothing is left. Throws if that does not end. */
  async settle(): Promise<void> {
    for (let tick = 0; tick < 200; tick++) {
      await new Promise(setImmediate);
      const run = this.#soon.shift();
      if (run !== undefined) run();
      else if (tick > 3) return;
    }
    throw new Error('something asks for another tick without end');
  }

  async advance(ms: number): Promise<void> {
    const end = this.#now + ms;
    await this.settle();
    for (;;) {
      const due = this.#timers.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at)[0];
      if (due === undefined) break;
      this.#timers = this.#timers.filter((other) => other !== due);
      this.#now = Math.max(this.#now, due.at);
      due.run();
      await this.settle();
    }
    this.#now = end;
  }
}
