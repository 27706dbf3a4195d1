/** Narrows a search down to the entities that its conditions lead back to, such as the issues of the project that it names. */
import { dependencyOfAll, dependencyOnKey } from '#server/graph/dependencies.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import { namesIds } from '#server/graph/rules/logic.ts';
import { checksPerTable, ColumnRead, columnsFor, testOfAll } from './column-read.ts';
import type { IndexRead } from './index-read.ts';
import type { KeptValues } from './kept-values.ts';
import { startsOf } from './planner.ts';
import { estimatedSize, restOf, type Starts } from './starts.ts';

interface SetOf<Member> {
  readonly size: number;
  has(member: Member): boolean;
  values(): Iterable<Member>;
}

interface Kept<Members> {
  /** The members of the lists that were searched last. */
  readonly ofLists: KeptValues<Members>;
  /** It changes when a member may no longer stand for its entity. */
  readonly generation: number;
}

/** `lengthMax`: see `startsOf`. `sizeMax`: the most candidates. `stepsMax`: the most work for the reverse lookup. */
type Bounds = Readonly<Record<'lengthMax' | 'sizeMax' | 'stepsMax', number>>;

/** The page may be full soon. So before any check has failed, the reverse lookup gets only one step for this many matches. */
const matchesPerStep = 8;
/** Checking an entity costs as much as gathering this many candidates. */
const candidatesPerCheck = 32;

/** A `Member` is an entity as the index knows it: an id or a document. */
export abstract class SearchScope<Member, Members extends SetOf<Member>> {
  /** The only entities that can match. Null: each entity that has the words must be checked. */
  candidates: Members | null = null;
  protected readonly read: IndexRead;
  protected readonly type: string;
  /** Whether it has looked for the candidates. */
  protected hasNarrowed = false;
  readonly #kept: Kept<Members>;
  /** The conditions that a candidate may still fail. */
  #where: Conditions;
  #test: ((member: Member) => boolean) | undefined;
  /** How many more entities have failed the conditions than have met them. */
  #failures = 0;
  /** At most this many entities with the words are still to be checked. If they are few, they are the smallest source. */
  #matches = Infinity;

  constructor(read: IndexRead, query: { readonly type: string; readonly where?: Conditions }, kept: Kept<Members>) {
    this.read = read;
    this.type = query.type;
    this.#where = query.where ?? [];
    this.#kept = kept;
  }

  /** Finds the candidates if a condition leads back to few lists. `matches`: at most this many entities have the words. */
  narrow(matches = Infinity): void {
    this.#matches = matches;
    const { few, marked } = this.read.limits;
    const stepsMax = Math.max(few, matches / matchesPerStep);
    if (!this.hasNarrowed) this.#narrowBy(this.#where, { lengthMax: few, sizeMax: marked, stepsMax });
  }

  /** At most this many entities will be checked. */
  expect(matches: number): void {
    this.#matches = Math.min(this.#matches, matches);
  }

  /** It takes no look-up, so it comes before any other work on an entity. */
  isCandidate(member: Member): boolean {
    return this.candidates === null || this.candidates.has(member);
  }

  /** The result means nothing if the read has missed a value. If most entities fail, it follows the conditions further back, once. */
  meets(member: Member): boolean {
    if (!this.isCandidate(member)) return false;
    const isMet = (this.#test ??= this.testOf(this.#where))(member);
    this.#matches -= 1;
    this.#failures += isMet ? -1 : 1;
    if (!isMet && this.candidates === null && this.#failures >= this.read.limits.few) {
      this.#failures = -Infinity;
      // The rules are the last conditions. What they lead back to is the client's own data.
      const { limits, stepsLeft } = this.read;
      const sizeMax = Math.min(stepsLeft, candidatesPerCheck * this.#matches);
      this.#narrowBy(this.#where.toReversed(), { lengthMax: limits.many, sizeMax, stepsMax: this.#matches });
    }
    return isMet;
  }

  protected abstract memberOf(id: EntityId): Member | undefined;

  protected abstract setOf(members: readonly Member[]): Members;

  protected abstract testOf(where: Conditions): (member: Member) => boolean;

  #narrowBy(where: Conditions, { lengthMax, sizeMax, stepsMax }: Bounds): void {
    const { read, type } = this;
    this.hasNarrowed = true;
    if (!this.#isWorthNarrowing({ lengthMax, sizeMax })) return;
    const starts = startsOf(read, lengthMax);
    const start = read.trying(stepsMax, (trial) => startsOf(trial, lengthMax).of(type, where, namesIds));
    const shareMax = read.graph.countOfType(type) * read.limits.searchedShare;
    if (start === null || starts.sizeOf(start) > Math.min(sizeMax, shareMax)) return;
    const parts = start.lists.map((list) => this.#ofList(starts, list));
    const [only] = parts.length === 1 && start.ids.length === 0 ? parts : [];
    this.candidates = only ?? this.setOf(this.#membersOf(start.ids).concat(...parts.map((part) => [...part.values()])));
    this.#where = restOf(this.#where, start);
    this.#test = undefined;
  }

  /** A reverse lookup that fails costs more than checking some hundred entities. For so few, the counts must show that it is short. */
  #isWorthNarrowing({ lengthMax, sizeMax }: Omit<Bounds, 'stepsMax'>): boolean {
    const { read } = this;
    const { few, many, listedPerLookup } = read.limits;
    if (this.#matches > many || !read.graph.isWhole(this.type)) return true;
    if (this.#matches <= few) return false;
    const listsMax = Math.min(lengthMax, Math.max(few, this.#matches / listedPerLookup));
    return estimatedSize(read, this.#where, listsMax) <= sizeMax;
  }

  #ofList(starts: Starts, list: IndexedList): Members {
    const [{ read }, { ofLists, generation }] = [this, this.#kept];
    const dependency = dependencyOnKey({ kind: 'list', from: list.from, type: list.association, length: 1 });
    const version = read.graph.versionOf([dependency, dependencyOfAll]);
    const key = `${list.from} ${list.association} ${generation}`;
    read.ofValues.push(dependency);
    const kept = ofLists.get(key, () => version);
    if (kept !== undefined) return kept;
    const ids = starts.meeting({ lists: [list], ids: [] });
    const all = this.setOf(this.#membersOf(ids));
    // An entity that is not in the index may come without a change of the list.
    if (read.isAnswered && all.size === ids.length) ofLists.set(key, version, all);
    return all;
  }

  #membersOf(ids: readonly EntityId[]): Member[] {
    return ids.map((id) => this.memberOf(id)).filter((member) => member !== undefined);
  }
}

type IdTest = (id: EntityId) => boolean;

/** For an index that has a row for each word of each entity. */
export class IdScope extends SearchScope<EntityId, ReadonlySet<EntityId>> {
  protected memberOf(id: EntityId): EntityId {
    return id;
  }

  protected setOf(ids: readonly EntityId[]): ReadonlySet<EntityId> {
    return new Set(ids);
  }

  /** It reads each entity until many have failed. Then the table of the type decides what it can. */
  protected testOf(where: Conditions): IdTest {
    let failuresLeft = checksPerTable(this.read, this.type);
    let byTable: IdTest | undefined;
    return (id) => {
      if (failuresLeft < 0) return (byTable ??= this.#testByTable(where))(id);
      const isMet = this.read.meets(id, where) !== false;
      if (!isMet) failuresLeft -= 1;
      return isMet;
    };
  }

  #testByTable(where: Conditions): IdTest {
    const { read, type } = this;
    const holders = { declarations: read.graph.declarations, type, association: '' };
    const tested = where.filter((each) => columnsFor(holders, each) !== null);
    if (tested.length === 0) return (id) => read.meets(id, where) !== false;
    const names = tested.flatMap((each) => columnsFor(holders, each) ?? []);
    const index = read.tableOf(holders, { kind: 'type' }, names);
    // The search ends soon, and runs again when the table is built.
    if (index === undefined) return () => true;
    const columns = new ColumnRead(read, index, holders);
    const passes = testOfAll(tested.map((each) => columns.testOf(each)));
    const rest = where.filter((each) => !tested.includes(each));
    return (id) => {
      const slot = columns.table.slotOf(id);
      return slot !== undefined && passes(slot) && read.meets(id, rest) !== false;
    };
  }
}
