/** Narrows a search down to the entities that its conditions lead back to, such as the issues of the project that it names. */
import { dependencyOfAll, dependencyOnKey } from '#server/graph/dependencies.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import { namesIds } from '#server/graph/rules/logic.ts';
import type { IndexRead } from './index-read.ts';
import type { KeptValues } from './kept-values.ts';
import { startsOf } from './planner.ts';
import { restOf, type Starts } from './starts.ts';

interface SetOf<Member> {
  readonly size: number;
  has(member: Member): boolean;
  values(): Iterable<Member>;
}

/** How an index of words knows its entities: by their ids, or as documents. */
export interface Members<Member, Some> {
  readonly type: string;
  /** The members of the lists that were searched last. */
  readonly ofLists: KeptValues<Some>;
  /** It changes when a member may no longer stand for its entity. */
  readonly generation: number;
  memberOf(id: EntityId): Member | undefined;
  setOf(members: readonly Member[]): Some;
  testOf(where: Conditions): (member: Member) => boolean;
}

export class SearchScope<Member, Some extends SetOf<Member>> {
  /** No others meet the conditions. Null: each entity that has the words must be checked. */
  candidates: Some | null = null;
  /** Whether it has looked for the candidates. */
  hasNarrowed = false;
  readonly #read: IndexRead;
  readonly #members: Members<Member, Some>;
  /** The conditions that a candidate may still fail. */
  #where: Conditions;
  #test: ((member: Member) => boolean) | undefined;
  /** How many more entities have failed the conditions than have met them. */
  #failures = 0;

  constructor(read: IndexRead, members: Members<Member, Some>, where: Conditions = []) {
    this.#read = read;
    this.#members = members;
    this.#where = where;
  }

  /** Finds the candidates if a condition leads back to few lists. */
  narrow(): void {
    if (!this.hasNarrowed) this.#narrowBy(this.#where, this.#read.limits.few, this.#read.limits.marked);
  }

  /** It takes no look-up, so it comes before any other work on an entity. */
  isCandidate(member: Member): boolean {
    return this.candidates === null || this.candidates.has(member);
  }

  /** The result means nothing if the read has missed a value. */
  meets(member: Member): boolean {
    return this.isCandidate(member) && this.passes(member);
  }

  /** The same for a candidate. If most entities fail, it follows the conditions further back, once. */
  passes(member: Member): boolean {
    const isMet = (this.#test ??= this.#members.testOf(this.#where))(member);
    this.#failures += isMet ? -1 : 1;
    if (!isMet && this.candidates === null && this.#failures >= this.#read.limits.failedChecks) {
      this.#failures = -Infinity;
      // The rules are the last conditions. What they lead back to is the client's own data.
      this.#narrowBy(this.#where.toReversed(), this.#read.limits.many, this.#read.stepsLeft);
    }
    return isMet;
  }

  /** `lengthMax`: see `startsOf`. `sizeMax`: the most candidates. */
  #narrowBy(where: Conditions, lengthMax: number, sizeMax: number): void {
    const [read, members] = [this.#read, this.#members];
    this.hasNarrowed = true;
    const starts = startsOf(read, lengthMax);
    const start = starts.of(members.type, where, namesIds);
    const shareMax = read.graph.countOfType(members.type) * read.limits.searchedShare;
    if (start === null || starts.sizeOf(start) > Math.min(sizeMax, shareMax)) return;
    const parts = start.lists.map((list) => this.#ofList(starts, list));
    const [only] = parts.length === 1 && start.ids.length === 0 ? parts : [];
    this.candidates =
      only ?? members.setOf(this.#membersOf(start.ids).concat(...parts.map((part) => [...part.values()])));
    this.#where = restOf(this.#where, start);
    this.#test = undefined;
  }

  #ofList(starts: Starts, list: IndexedList): Some {
    const [read, members] = [this.#read, this.#members];
    const dependency = dependencyOnKey({ kind: 'list', from: list.from, type: list.association, length: 1 });
    const version = read.graph.versionOf([dependency, dependencyOfAll]);
    const key = `${list.from} ${list.association} ${members.generation}`;
    read.ofValues.push(dependency);
    const kept = members.ofLists.get(key, () => version);
    if (kept !== undefined) return kept;
    const ids = starts.idsOf({ lists: [list], ids: [] });
    const all = members.setOf(this.#membersOf(ids));
    // An entity that is not in the index may come without a change of the list.
    if (read.isAnswered && all.size === ids.length) members.ofLists.set(key, version, all);
    return all;
  }

  #membersOf(ids: readonly EntityId[]): Member[] {
    return ids.map((id) => this.#members.memberOf(id)).filter((member) => member !== undefined);
  }
}
