// Clients write, read and conditionally change a few users through any node. They record when each operation was sent,
// when it was answered, and the answer. This history is checked for linearizability.
import { v7 as uuidv7 } from 'uuid';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { createUser } from '#tests/support/load/recording-client.ts';
import type { Operation } from '#tests/support/checkers/operation.ts';
import type { RegisterInput, RegisterOutput } from '#tests/support/checkers/linearizability-models.ts';
import type { Random } from '../simulation/random.ts';

/**
 * One operation on a user's name. Each value is written only once, so a value identifies its write, and a version
 * identifies its value. Invariant: an operation without an output has no return time.
 */
export interface RegisterOperation extends Operation<RegisterInput, RegisterOutput> {
  readonly register: string;
}

export interface RegisterClientsOptions {
  readonly urls: readonly string[];
  readonly random: Random;
  readonly registers: number;
  readonly clients: number;
  /** Pause between the operations of a client. */
  readonly pauseMs: number;
}

/** The first value of every register. */
export const initialValue = 'initial';

const requestTimeoutMs = 2_500;
const retryPauseMs = 20;
const update = 'mutation Write($input: UpdateUserInput!) { updateUser(input: $input) { commit { index } } }';
const look = 'query Look($id: ID!) @read(consistency: LINEARIZABLE) { user(id: $id) { name version } }';

interface Seen {
  readonly value: string;
  readonly version: string;
}

export class RegisterClients {
  readonly #options: RegisterClientsOptions;
  readonly history: RegisterOperation[] = [];
  readonly #registers: string[] = [];
  readonly #lastSeen = new Map<string, Seen>();
  readonly #work: Promise<void>[] = [];
  readonly #stop = new AbortController();
  #values = 0;
  #answers = 0;

  constructor(options: RegisterClientsOptions) {
    this.#options = options;
  }

  /** The number of operations answered so far. */
  get answered(): number {
    return this.#answers;
  }

  async start(): Promise<void> {
    const { urls, registers, clients, random } = this.#options;
    for (let nth = 0; nth < registers; nth += 1) {
      const handle = `register.${nth}.${uuidv7().slice(-8)}`;
      this.#registers.push(await createUser(urls, { handle, name: initialValue }));
    }
    for (let nth = 0; nth < clients; nth += 1) this.#work.push(this.#client(nth, random.fork()));
  }

  /** Waits briefly for operations under way. The others stay unanswered. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#work);
  }

  async #client(nth: number, random: Random): Promise<void> {
    for (let sequence = nth; !this.#stop.signal.aborted; sequence += 1) {
      await this.#operate(random.pick(this.#registers), sequence, random);
      await pause(this.#options.pauseMs);
    }
  }

  async #operate(register: string, sequence: number, random: Random): Promise<void> {
    const drawn = random.next();
    const seen = this.#lastSeen.get(register);
    if (drawn < 0.45 || (drawn < 0.6 && seen === undefined)) return this.#read(register, sequence);
    this.#values += 1;
    const value = `value ${this.#values}`;
    if (drawn < 0.6 && seen !== undefined) await this.#change(register, { seen, value, sequence });
    else await this.#write(register, { input: { kind: 'write', value }, variables: { name: value }, sequence });
  }

  #change(register: string, { seen, value, sequence }: { seen: Seen; value: string; sequence: number }): Promise<void> {
    return this.#write(register, {
      input: { kind: 'change', expected: seen.value, value },
      variables: { name: value, ifVersion: seen.version },
      sequence,
    });
  }

  /**
   * Sends the same key to one node after the other until one answers. The write takes effect once, between the first
   * attempt and the answer.
   */
  async #write(
    register: string,
    write: {
      readonly input: RegisterInput;
      readonly variables: Readonly<Record<string, string>>;
      readonly sequence: number;
    },
  ): Promise<void> {
    const input = { id: register, ...write.variables, idempotencyKey: uuidv7() };
    const invoke = performance.now();
    for (let attempt = write.sequence; ; attempt += 1) {
      const outcome = await this.#send(attempt, update, { input });
      const output = outcome === null ? null : writeOutput(outcome);
      if (output !== null) return this.#record({ register, input: write.input, output, invoke });
      if (this.#stop.signal.aborted) return this.#record({ register, input: write.input, output: null, invoke });
      await pause(retryPauseMs);
    }
  }

  /** A read without an answer is not recorded, and the next attempt is a new read. */
  async #read(register: string, sequence: number): Promise<void> {
    for (let attempt = sequence; !this.#stop.signal.aborted; attempt += 1) {
      const invoke = performance.now();
      const outcome = await this.#send(attempt, look, { id: register });
      const user = outcome?.data?.['user'] as { readonly name: string; readonly version: string } | null | undefined;
      if (user) {
        this.#lastSeen.set(register, { value: user.name, version: user.version });
        const output = { kind: 'value', value: user.name } as const;
        return this.#record({ register, input: { kind: 'read' }, output, invoke });
      }
      await pause(retryPauseMs);
    }
  }

  #record(operation: Omit<RegisterOperation, 'return'>): void {
    if (operation.output !== null) this.#answers += 1;
    this.history.push({ ...operation, return: operation.output === null ? Infinity : performance.now() });
  }

  async #send(attempt: number, query: string, variables: Readonly<Record<string, unknown>>): Promise<Sent | null> {
    const url = this.#options.urls[attempt % this.#options.urls.length] ?? '';
    try {
      return await ask<Readonly<Record<string, unknown>>>(url, query, variables, { timeoutMs: requestTimeoutMs });
    } catch {
      return null;
    }
  }
}

type Sent = Awaited<ReturnType<typeof ask<Readonly<Record<string, unknown>>>>>;

/** Null if the write was not carried out or its outcome is unknown. Then it is sent again. */
function writeOutput({ data, errors }: Sent): RegisterOutput | null {
  const [error] = errors ?? [];
  if (error?.extensions?.['code'] === 'CONFLICT') return { kind: 'conflict' };
  return error === undefined && data?.['updateUser'] ? { kind: 'written' } : null;
}

function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, milliseconds);
  });
}
