import type { ReadSession } from '#server/cluster/node-service.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Verdicts } from '../rules/verdicts.ts';
import type { OperationRequest, WhatWasRead } from './operation-plan.ts';
import { cacheKeyFor, type ResponseCacheKey } from './response-cache.ts';

/** How many live queries of a gateway have each key. */
export type Holders = Map<ResponseCacheKey, number>;

/** The verdicts of a client's last own run. */
interface View {
  /** The cache key of all who have the same request and verdicts. */
  readonly key: ResponseCacheKey;
  readonly verdicts: Verdicts;
  readonly dependencies: readonly Dependency[];
  trueSince: LogIndex;
}

/**
 * Lets those who hold the same live query share its runs, through the response cache. Clients with the same cache scope always can. Different people
 * can while the same verdicts hold for them (`server/gateway/rules/verdicts.ts`).
 */
export class LiveSharing {
  readonly #request: OperationRequest;
  readonly #holders: Holders;
  readonly #ownKey: ResponseCacheKey | null;
  /** The same for all people. Nothing is cached under it. Null: there is nothing to share between people. */
  readonly #pageKey: string | null;
  #view: View | null = null;
  #isFirst = true;
  /** The last answer was not for other people, so verdicts would be of no use. */
  #isPersonal = false;
  #hasLeft = false;

  constructor(request: OperationRequest, holders: Holders) {
    this.#request = request;
    this.#holders = holders;
    this.#ownKey = cacheKeyFor(request);
    const unscoped = request.actor?.cacheScope
      ? cacheKeyFor({ ...request, actor: undefined, cacheKey: undefined })
      : null;
    this.#pageKey = unscoped && `page ${unscoped}`;
    for (const key of [this.#ownKey, this.#pageKey]) this.#count(key, 1);
  }

  leave(): void {
    this.#hasLeft = true;
    for (const key of [this.#ownKey, this.#pageKey]) this.#count(key, -1);
    this.#setView(null);
  }

  forgetVerdicts(): void {
    this.#setView(null);
  }

  /** The request for the next answer. `onRead` gets all that this answer depends on for this client. */
  nextRequest(onRead: (read: WhatWasRead) => void): OperationRequest {
    const hasOwnKey = this.#isFirst || this.#isShared(this.#ownKey);
    this.#isFirst = false;
    const hasOthers = !this.#isPersonal && this.#isShared(this.#pageKey);
    if (hasOwnKey || !hasOthers) this.#setView(null);
    let ofLastRun: (() => Verdicts | null) | undefined;
    return {
      ...this.#request,
      cacheKeyAt: (session) => (hasOwnKey ? this.#ownKey : this.#keyOfView(session)),
      onVerdicts: hasOthers ? (given) => void (ofLastRun = given) : undefined,
      onRead: (read) => {
        this.#isPersonal = read.reuse.by !== 'everybody';
        if (ofLastRun === undefined) return onRead({ ...read, dependencies: this.#withVerdicts(read) });
        this.#setView(this.#viewOf(this.#isPersonal ? null : read.dependencies && ofLastRun(), read.trueSince));
        return onRead(read);
      },
    };
  }

  /**
   * The key under which the response is shared. Null if the verdicts may have changed, or if nobody else has them: the response would only displace
   * others from the cache.
   */
  #keyOfView(session: ReadSession | null): ResponseCacheKey | null {
    const view = this.#view;
    if (view === null || session === null || this.#isPersonal || !this.#isShared(view.key)) return null;
    if (session.index() < view.trueSince || session.isTouched(view.dependencies, view.trueSince)) return null;
    view.trueSince = session.index();
    return view.key;
  }

  /** The response of somebody else does not depend on the rights of this client. */
  #withVerdicts({ dependencies }: WhatWasRead): WhatWasRead['dependencies'] {
    const view = this.#view;
    if (view === null || dependencies === null) return dependencies;
    const others = dependencies.filter((each) => !view.verdicts.dependencies.has(each));
    return view.dependencies.concat(others);
  }

  #viewOf(verdicts: Verdicts | null, trueSince: LogIndex): View | null {
    if (verdicts === null || this.#hasLeft) return null;
    return { key: `${this.#pageKey}${verdicts.digest}`, verdicts, dependencies: [...verdicts.dependencies], trueSince };
  }

  #setView(view: View | null): void {
    this.#count(view?.key ?? null, 1);
    this.#count(this.#view?.key ?? null, -1);
    this.#view = view;
  }

  #isShared(key: string | null): boolean {
    return key !== null && (this.#holders.get(key) ?? 0) > 1;
  }

  #count(key: string | null, change: 1 | -1): void {
    if (key === null) return;
    const count = (this.#holders.get(key) ?? 0) + change;
    if (count === 0) this.#holders.delete(key);
    else this.#holders.set(key, count);
  }
}
