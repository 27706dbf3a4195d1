import type { Duplex } from 'node:stream';

/** A client that results are pushed to. */
export interface Consumer {
  /** Whether some of the written data is still unsent. */
  isBehind(): boolean;
  /** How many bytes the client has taken so far. */
  taken(): number;
  cutOff(): void;
  /** How long it may take nothing. Default: `behindMsMax`. */
  readonly patienceMs?: number | undefined;
}

/** How long a consumer that is behind may take nothing before it is disconnected. */
export const behindMsMax = 15_000;
/**
 * The same for a download. The system buffers up to 4 MB of a socket, and takes more only when a third of that is free.
 * So a client that reads 1 kB/s behind a proxy seems to take nothing for 23 minutes.
 */
export const downloadBehindMsMax = 30 * 60_000;
const sweepMs = 1_000;

/** When a consumer that is behind last took something, and how much it had taken by then. */
interface LastProgress {
  readonly sinceMs: number;
  readonly taken: number;
}

/**
 * Disconnects clients that have stopped reading, since unsent results would fill the memory of this process. Each stream creates a result
 * only after the last one was sent, so at most a few results are waiting for a consumer. A client that reads slowly gets all the time that
 * it needs: after a disconnection it would only ask for the same large answer again.
 */
export class SlowConsumers {
  /** Each consumer with its last progress, which is null unless it is behind. */
  readonly #progress = new Map<Consumer, LastProgress | null>();
  readonly #nowMs: () => number;
  #timer: NodeJS.Timeout | null = null;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  watch(consumer: Consumer): void {
    this.#progress.set(consumer, null);
    this.#timer ??= setInterval(() => this.sweep(), sweepMs).unref();
  }

  forget(consumer: Consumer): void {
    this.#progress.delete(consumer);
    if (this.#progress.size > 0 || this.#timer === null) return;
    clearInterval(this.#timer);
    this.#timer = null;
  }

  sweep(): void {
    const now = this.#nowMs();
    for (const [consumer, last] of this.#progress) {
      if (!consumer.isBehind()) {
        this.#progress.set(consumer, null);
        continue;
      }
      const taken = consumer.taken();
      if (last === null || taken !== last.taken) {
        this.#progress.set(consumer, { sinceMs: now, taken });
      } else if (now - last.sinceMs >= (consumer.patienceMs ?? behindMsMax)) {
        this.forget(consumer);
        consumer.cutOff();
      }
    }
  }
}

interface SocketHandle {
  readonly bytesWritten: number;
  readonly writeQueueSize: number;
}

/**
 * How many bytes of a socket the operating system has accepted. The public members of a socket count a write only once it is complete, and
 * a large answer is one write.
 */
export function takenBytes({ _handle: handle }: Duplex & { readonly _handle?: SocketHandle | null }): number {
  return handle ? handle.bytesWritten - handle.writeQueueSize : 0;
}
