import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';

/** For an entity: its entry in a Map, and its share of the arrays of `#byEnd`. */
const entityBytes = 140;
const none: readonly EntityId[] = [];

/**
 * How many entities of a list a stranger may read: a client to whom no path of the rule leads. It also finds the entities by the ends of their single
 * associations, such as the posts by their author. Entries only mark entities as undecided. The next count decides them (`count-under-rules.ts`).
 */
export class PublicTotal {
  readonly undecided = new Set<EntityId>();
  /** The log index at which the decisions were last known to be true. */
  checkedAt = 0 as LogIndex;
  readonly #arePublic = new Map<EntityId, boolean>();
  /** It may also have an entity under its former ends, or twice. */
  readonly #byEnd = new Map<EntityId, EntityId[]>();
  #total = 0;
  #decisions = 0;

  /** Of the decided entities. */
  get total(): number {
    return this.#total;
  }

  /** An estimate for the time when all are decided. All of it is in the heap. */
  get bytes(): number {
    return entityBytes * (this.#arePublic.size + this.undecided.size);
  }

  /** Whether most of `#byEnd` is outdated. */
  get isWasteful(): boolean {
    return this.#decisions > 2 * (this.#arePublic.size + this.undecided.size);
  }

  /** Whether everybody may read the entity. Undefined if it is not in the list, or is undecided. */
  isPublic(id: EntityId): boolean | undefined {
    return this.#arePublic.get(id);
  }

  /** At least the decided entities that lead to this one. */
  leadingTo(end: EntityId): readonly EntityId[] {
    return this.#byEnd.get(end) ?? none;
  }

  decide(id: EntityId, isPublic: boolean, ends: readonly EntityId[]): void {
    this.undecided.delete(id);
    this.#arePublic.set(id, isPublic);
    this.#total += Number(isPublic);
    this.#decisions += 1;
    for (const end of ends) {
      const others = this.#byEnd.get(end);
      if (others === undefined) this.#byEnd.set(end, [id]);
      else others.push(id);
    }
  }

  /** The entity has changed, or has entered or left the list. */
  change(id: EntityId, isListed: boolean): void {
    if (this.#arePublic.get(id) === true) this.#total -= 1;
    this.#arePublic.delete(id);
    if (isListed) this.undecided.add(id);
    else this.undecided.delete(id);
  }

  forgetAll(): void {
    for (const id of this.#arePublic.keys()) this.undecided.add(id);
    this.#arePublic.clear();
    this.#byEnd.clear();
    this.#total = 0;
    this.#decisions = 0;
  }
}
