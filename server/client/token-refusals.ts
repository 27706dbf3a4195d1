/** Nodes accept even the shortest-lived token for this long, since they allow for wrong clocks. */
const freshMs = 5_000;
const renewalsMax = 3;

/**
 * The refusals of tokens in a row, for one request or one connection. After the first, the client asks for a new token. If that one is
 * refused at once, the refusal is final. If it is refused later, it may have expired on its way, as during an outage or a sleep of the
 * computer.
 */
export class TokenRefusals {
  #count = 0;
  #lastAtMs = 0;

  get hasAny(): boolean {
    return this.#count > 0;
  }

  /** Counts a refusal. Returns whether to try a new token. */
  add(): boolean {
    // `performance.now()` may stand still during a sleep.
    const nowMs = Date.now();
    const wasFresh = this.hasAny && nowMs - this.#lastAtMs < freshMs;
    this.#lastAtMs = nowMs;
    return ++this.#count <= renewalsMax && !wasFresh;
  }

  clear(): void {
    this.#count = 0;
  }
}
