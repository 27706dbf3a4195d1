import type { OperationRequest, WhatWasRead } from './operation-plan.ts';
import { cacheKeyFor, type ResponseCacheKey } from './response-cache.ts';

/** How many live queries of a gateway have each key. */
export type Holders = Map<ResponseCacheKey, number>;

/**
 * Lets live queries with the same cache key share their runs, through the response cache. A later response that nobody
 * else holds is not cached, since it would only displace others. Different people share runs through `shared-answers.ts`.
 */
export class LiveSharing {
  readonly #request: OperationRequest;
  readonly #holders: Holders;
  readonly #key: ResponseCacheKey | null;
  #isFirst = true;

  constructor(request: OperationRequest, holders: Holders) {
    this.#request = request;
    this.#holders = holders;
    this.#key = cacheKeyFor(request);
    this.#count(1);
  }

  leave(): void {
    this.#count(-1);
  }

  /** The request for the next answer. `onRead` gets all that this answer depends on for this client. */
  nextRequest(onRead: (read: WhatWasRead) => void): OperationRequest {
    const isCached = this.#isFirst || (this.#holders.get(this.#key ?? '') ?? 0) > 1;
    this.#isFirst = false;
    return { ...this.#request, cacheKey: isCached ? this.#key : null, onRead };
  }

  #count(change: 1 | -1): void {
    if (this.#key === null) return;
    const count = (this.#holders.get(this.#key) ?? 0) + change;
    if (count === 0) this.#holders.delete(this.#key);
    else this.#holders.set(this.#key, count);
  }
}
