import { availableParallelism } from 'node:os';
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';

/** One end of a connection between two threads. It can be passed to a thread, with its port in the transfer list. */
export interface MailboxEnd {
  readonly port: MessagePort;
  /** How many messages each end has sent. */
  readonly counts: Int32Array;
  /** The index of this end in `counts`. */
  readonly own: 0 | 1;
}

export function mailboxEnds(): readonly [MailboxEnd, MailboxEnd] {
  const { port1, port2 } = new MessageChannel();
  const counts = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  return [
    { port: port1, counts, own: 0 },
    { port: port2, counts, own: 1 },
  ];
}

/**
 * A thread gets the next message sooner if it polls a little while before it sleeps. But if both threads share a core, polling only holds up the
 * other one, and a request costs four times as much. So they poll only in a long exchange, which could otherwise run out of time.
 */
const longExchange = { messages: 16, polls: availableParallelism() > 1 ? 2_000 : 0 };

/**
 * Messages between two threads that block while they wait for each other. Only the port tells whether there is a message. The end of
 * `Atomics.wait` does not: a sender may be suspended before its `Atomics.notify`, which then wakes the wait for the next message.
 */
export class Mailbox<Sent, Received> {
  readonly #end: MailboxEnd;
  #sentInExchange = 0;

  constructor(end: MailboxEnd) {
    this.#end = end;
  }

  beginExchange(): void {
    this.#sentInExchange = 0;
  }

  send(message: Sent): void {
    this.#sentInExchange += 1;
    const { counts, own, port } = this.#end;
    port.postMessage(message);
    Atomics.add(counts, own, 1);
    Atomics.notify(counts, own);
  }

  /** Blocks the thread until there is a message. Null: none came before `untilMs`, a time of `performance.now`. */
  receive(untilMs: number): Received | null {
    const { counts, own, port } = this.#end;
    const other = 1 - own;
    const pollsMax = this.#sentInExchange > longExchange.messages ? longExchange.polls : 0;
    for (;;) {
      // Read before the port, so that a message that arrives in between ends the wait.
      const count = Atomics.load(counts, other);
      const received = receiveMessageOnPort(port);
      // The other end sends nothing else.
      if (received !== undefined) return received.message as Received;
      const waitMs = untilMs - performance.now();
      if (waitMs <= 0) return null;
      for (let polls = 0; polls < pollsMax && Atomics.load(counts, other) === count; polls++);
      Atomics.wait(counts, other, count, waitMs);
    }
  }

  /** Drops the messages that were not received. */
  close(): void {
    this.#end.port.close();
  }
}
