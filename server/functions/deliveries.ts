import { randomUUID } from 'node:crypto';
import { hasFairShareLeft } from '#server/scheduling/fair-queue.ts';
import { delay, processClock } from '#consensus/collections/timer-clock.ts';
import type { Delivery } from '#server/gateway/context/module-services.ts';
import type { Log } from '#server/observability/logger.ts';
import type { JobCall } from './job-process.ts';
import type { JobOutcome } from './job-runner.ts';

interface DeliveriesOptions {
  /** The async functions of the app. */
  readonly names: () => readonly string[];
  readonly run: (call: JobCall) => Promise<JobOutcome>;
  /** Shows a line in the terminal of `up`. */
  readonly say: ((line: string) => void) | undefined;
  readonly log: Pick<Log, 'warn'>;
}

/** Before each attempt. After the last one, the person has to ask again. */
const pausesMs = [0, 1_000, 10_000, 60_000];
/** One client gets half of them at most. */
const atOnceMax = 200;

/** Passes secrets to functions of the app, at the node that has made them. They are only ever in memory. */
export class Deliveries {
  readonly #options: DeliveriesOptions;
  readonly #closed = new AbortController();
  readonly #running = new Set<Delivery>();

  constructor(options: DeliveriesOptions) {
    this.#options = options;
  }

  readonly deliver = (delivery: Delivery): void => {
    const { names, say } = this.#options;
    if (!names().includes(delivery.function)) {
      say?.(delivery.line);
      return this.#warn(delivery, 'the app exports no async function of this name');
    }
    const used = this.#running.size;
    const own = [...this.#running].filter(({ client }) => client === delivery.client).length;
    if (!hasFairShareLeft({ max: atOnceMax, used, own }))
      return this.#warn(delivery, `${used} others are under way, ${own} of them for this client`);
    this.#running.add(delivery);
    void this.#attempt(delivery)
      .catch((error: unknown) => this.#warn(delivery, String(error)))
      .finally(() => this.#running.delete(delivery));
  };

  close(): void {
    this.#closed.abort();
  }

  async #attempt(delivery: Delivery): Promise<void> {
    const call = { function: delivery.function, input: delivery.input, key: randomUUID() };
    // A signal of its own, since Node warns of many listeners on one.
    const signal = AbortSignal.any([this.#closed.signal]);
    for (const pauseMs of pausesMs) {
      await delay(processClock, pauseMs, signal);
      if (signal.aborted) return;
      const outcome = await this.#options.run(call);
      if (outcome.kind === 'done') return;
      this.#warn(
        delivery,
        outcome.kind === 'failed' ? (outcome.error.stack ?? outcome.error.message) : 'this node runs no jobs now',
      );
    }
  }

  #warn({ function: name, secret }: Delivery, reason: string): void {
    const fields = { code: 'NOT_DELIVERED', function: name, reason: reason.replaceAll(secret, '…') };
    this.#options.log.warn(fields, 'a message to a person was not sent');
  }
}
