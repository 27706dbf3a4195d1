/** What a user needs of its `Reservation`. */
interface User {
  bytesOf(use: 'shared'): number;
  resize(use: 'shared', bytes: number): void;
}

/** The parts are made equal again when one exceeds the mean by this factor and these bytes. That takes a step for each user. */
const uneven = { factor: 4, bytes: 1_024 };

/**
 * Something that many requests use at once, such as a document. It counts once, in parts of about equal size. So a
 * popular document makes no client a large holder, and a rare one counts for those who keep it in memory.
 */
export class SharedMemory {
  #bytes: number;
  /** Invariant: unless it is empty, the parts of the users add up to `#bytes`. The first gets what the others leave. */
  readonly #users = new Set<User>();

  constructor(bytes: number) {
    this.#bytes = bytes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get hasUsers(): boolean {
    return this.#users.size > 0;
  }

  /** The first user must have paid for all of it. */
  join(user: User): void {
    this.#users.add(user);
    this.#charge(0);
  }

  leave(user: User): void {
    const part = user.bytesOf('shared');
    user.resize('shared', 0);
    this.#users.delete(user);
    if (part > 0) this.#charge(part);
  }

  /** Counts memory that is in use already. */
  grow(bytes: number): void {
    this.#bytes += bytes;
    this.#charge(bytes);
  }

  #charge(bytes: number): void {
    const first = this.#users.values().next().value;
    if (first === undefined) return;
    const { size } = this.#users;
    const [part, mean] = [first.bytesOf('shared') + bytes, Math.floor(this.#bytes / size)];
    if (part <= uneven.factor * mean + uneven.bytes) return first.resize('shared', part);
    for (const user of this.#users) user.resize('shared', user === first ? this.#bytes - mean * (size - 1) : mean);
  }
}
