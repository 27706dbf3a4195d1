/** Traces entities back along a step with `+`. The traces share their work, so the replies of a long chain read it only once. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { quickItems, type LongWork } from '../context/long-work.ts';
import { andThen, isPromise, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';

export interface WayBack {
  /** The entities whose lists have this one. */
  readonly ownersOf: (id: EntityId) => MaybePromise<readonly EntityId[]>;
  /** Whether the step begins at the entity. */
  readonly isStart: (id: EntityId) => MaybePromise<boolean>;
  /** Whether the step goes on from the entity, once it has reached it. */
  readonly admits: (id: EntityId) => MaybePromise<boolean>;
}

export class Ancestry {
  readonly #way: WayBack;
  readonly #work: LongWork;
  readonly #met = new Set<EntityId>();
  readonly #reached = new Set<EntityId>();
  /** For an entity, those that are reached if it is. */
  readonly #below = new Map<EntityId, EntityId[]>();
  /** They were met, and their owners are not read yet. */
  #unread: EntityId[] = [];
  /** Null: all that were met are decided. */
  #tracing: MaybePromise<void> | null = null;

  constructor(way: WayBack, work: LongWork) {
    this.#way = way;
    this.#work = work;
  }

  /** Whether the step leads to the entity, apart from the conditions on that one. */
  has(id: EntityId): MaybePromise<boolean> {
    this.#meet(id);
    const tracing = this.#tracing ?? perform(this.#trace());
    if (!isPromise(tracing)) return this.#reached.has(id);
    this.#tracing = tracing;
    return andThen(tracing, () => this.#reached.has(id));
  }

  #meet(id: EntityId): void {
    if (this.#met.size < this.#met.add(id).size) this.#unread.push(id);
  }

  /** Goes level by level, so that the cache misses of a level are one fill. */
  *#trace(): Waiting<void> {
    while (this.#unread.length > 0) {
      const level = this.#unread;
      this.#unread = [];
      yield* waitFor(this.#work.map(level, (id) => perform(this.#traceOnce(id)), quickItems));
    }
    this.#tracing = null;
  }

  *#traceOnce(id: EntityId): Waiting<void> {
    const { ownersOf, isStart, admits } = this.#way;
    const owners = yield* waitFor(ownersOf(id));
    if ((yield* waitFor(this.#work.map(owners, isStart, quickItems))).includes(true)) return this.#reach(id);
    const admitted = yield* waitFor(this.#work.filter(owners, admits));
    if (admitted.some((owner) => this.#reached.has(owner))) return this.#reach(id);
    for (const owner of admitted) {
      const below = this.#below.getOrInsert(owner, []);
      below.push(id);
      this.#meet(owner);
    }
  }

  #reach(first: EntityId): void {
    const due = [first];
    for (let id = due.pop(); id !== undefined; id = due.pop()) {
      this.#reached.add(id);
      for (const below of this.#below.get(id) ?? []) due.push(below);
      this.#below.delete(id);
    }
  }
}
