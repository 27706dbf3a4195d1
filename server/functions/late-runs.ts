/** How often one command may be late, and how many of these runs may have had the processor for all their time. */
const runsMax = 6;
const fullRunsMax = 3;
/** If a sender has been late so often within `latelyMs`, its runs are not repeated. */
const oftenMin = 12;
/** From this many late senders on, they rest together. Otherwise they could take all of the leader's time in turns. */
const crowdMin = 3;
/** A sender rests this many times as long as its late run has held up the others. */
const restFactor = 2;
const latelyMs = 10_000;
/** A late run takes 100 ms at least, so no more than 600 are kept. */
const keptMs = 60_000;

/** The functions of one command. */
export interface Run {
  /** The name of the first function. */
  readonly name: string;
  /** The client that is charged. */
  readonly sender: string;
  /** It is the same each time that the command is evaluated. */
  readonly key: string;
}

interface LateRun extends Run {
  readonly beganMs: number;
  /** When the thread could take the next call. That includes its restart. */
  endMs: number;
  /** The process had to wait for a processor. */
  readonly wasStarved: boolean;
  /** It did not stop when it was told to, so its thread was replaced. */
  wasKilled?: boolean;
  /** It is a small part of a large deletion, and is repeated whatever else its sender has done. */
  readonly isPart: boolean;
}

/**
 * Decides what follows when a function runs out of time or memory.
 *
 * One late run says little: garbage collection, compilation and other threads count as its time too, and the machine
 * may have stalled. So its command is evaluated again, and only fails if it stays late.
 *
 * The sender pays with a rest, during which its other commands wait for their functions. If a run and the restart of the
 * thread took 300 ms, the next 600 ms belong to the other clients. Nobody is refused for an earlier command.
 */
export class LateRuns {
  #runs: readonly (LateRun & { readonly hasFailed: boolean })[] = [];

  add(run: LateRun): 'again' | 'failed' {
    this.#forgetOld(run.endMs);
    const ofSender = this.#runs.filter(({ sender }) => sender === run.sender);
    const own = [...ofSender.filter(({ key }) => key === run.key), run];
    const hasRunsLeft = own.length < runsMax && own.filter(({ wasStarved }) => !wasStarved).length < fullRunsMax;
    const lately = ofSender.filter(({ endMs }) => run.beganMs - endMs < latelyMs);
    const isExpected =
      lately.length + 1 >= oftenMin ||
      (!run.wasStarved && lately.some(({ hasFailed, name }) => hasFailed && name === run.name));
    const hasFailed = !hasRunsLeft || (isExpected && !run.isPart);
    this.#runs = [...this.#runs, { ...run, hasFailed }];
    return hasFailed ? 'failed' : 'again';
  }

  /** Charges the last late run for the time until the thread was ready again. */
  noteReady(nowMs: number, { wasKilled = false } = {}): void {
    const last = this.#runs.at(-1);
    if (last !== undefined) [last.endMs, last.wasKilled] = [nowMs, wasKilled];
  }

  /** Whether the function had to be killed more than once lately, for this sender. */
  seemsEndless({ name, sender }: Run, nowMs: number): boolean {
    const killed = this.#runs.filter((run) => run.wasKilled && nowMs - run.endMs < latelyMs);
    return killed.filter((run) => run.name === name && run.sender === sender).length > 1;
  }

  /** How long a run has to wait before it may begin. */
  restMs({ key, name, sender }: Run, nowMs: number): number {
    this.#forgetOld(nowMs);
    const last = this.#runs.at(-1);
    if (last === undefined) return 0;
    const after = ({ beganMs, endMs }: LateRun, factor: number) =>
      Math.max(0, endMs + factor * (endMs - beganMs) - nowMs);
    const own = this.#runs.filter((run) => run.sender === sender);
    const lastOwn = own.at(-1);
    // A function may be late for everybody. Its new callers then wait too, but they go before those who were late.
    if (lastOwn === undefined) return this.#hasCrowd(name) ? after(last, 1) : 0;
    if (this.#hasCrowd()) return after(last, restFactor);
    return own.every((run) => run.key === key && !run.hasFailed) ? 0 : after(lastOwn, restFactor);
  }

  /** Whether many senders have been late, with this function or with any. */
  #hasCrowd(name?: string): boolean {
    const runs = this.#runs.filter((run) => name === undefined || run.name === name);
    return new Set(runs.map(({ sender }) => sender)).size >= crowdMin;
  }

  #forgetOld(nowMs: number): void {
    const [oldest] = this.#runs;
    if (oldest !== undefined && nowMs - oldest.endMs >= keptMs)
      this.#runs = this.#runs.filter(({ endMs }) => nowMs - endMs < keptMs);
  }
}
