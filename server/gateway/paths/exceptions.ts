/**
 * Decides whether the paths of `except` lead to an entity. It reads the whole graph, and is never cut, since either would
 * let entries through. A few ends are collected in a set. Otherwise the entity is traced back, so their number does not matter.
 */
import { bound } from '#server/graph/bound.ts';
import type { ListEnds } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import type {
  AssociationStep,
  FieldStep,
  ThroughField,
  ThroughPath,
  ThroughStep,
} from '#server/graph/through-fields.ts';
import { quickItems } from '../context/long-work.ts';
import { allOf, andThen, isPromise, perform, waitFor } from '../context/maybe-promise.ts';
import type { MaybePromise, Waiting } from '../context/maybe-promise.ts';
import { Ancestry } from './ancestry.ts';
import type { Position } from './entries.ts';
import { edgesPerLookup, headLength, type PathReader } from './path-reader.ts';
import { withOnly, type Lists, type Reached } from './reached.ts';

/** The entities that the first `length` steps lead to. Null: they are more than about `most`. */
export type Reach = (
  start: EntityId,
  steps: readonly ThroughStep[],
  length: number,
  most: number,
) => MaybePromise<readonly EntityId[] | null>;

/** Up to this many ends of a path are collected. */
const collectedMax = bound(2_000, { small: 2 });
/** An entity is traced back along a list only as far as a query may read at all. */
const tracedMax = 500_000;

export class Exceptions {
  readonly #paths: readonly PathEnds[];

  /** Null if the exceptions of the field remove nothing. */
  static of(
    reader: PathReader,
    reach: Reach,
    { except }: ThroughField,
    start: EntityId,
  ): MaybePromise<Exceptions | null> {
    const all = except.map(({ steps }) => new PathEnds(reader, reach, start, steps));
    return andThen(allOf(all.map((each) => each.isEmpty())), (areEmpty) =>
      areEmpty.includes(false) ? new Exceptions(all.filter((_, nth) => !areEmpty[nth])) : null,
    );
  }

  private constructor(paths: readonly PathEnds[]) {
    this.#paths = paths;
  }

  /** `by`: an association that leads to the entity. It may save a look-up. */
  keeps(id: EntityId, by?: Position, first = 0): MaybePromise<boolean> {
    for (let nth = first, path = this.#paths[nth]; path !== undefined; path = this.#paths[++nth]) {
      const isEnd = path.has(id, by);
      if (isPromise(isEnd)) return this.#keepsUnless(isEnd, id, by, nth + 1);
      if (isEnd) return false;
    }
    return true;
  }

  /** Apart from `keeps`, where its closure would take memory for each entry. */
  #keepsUnless(isEnd: Promise<boolean>, id: EntityId, by: Position | undefined, next: number): MaybePromise<boolean> {
    return andThen(isEnd, (yes) => !yes && this.keeps(id, by, next));
  }

  keptOf(reached: Reached): MaybePromise<Reached> {
    return this.#without(reached, this.#paths, 0);
  }

  /** Leaves out the lists whose entries would all be removed, so that they are not read. */
  withoutLists(lists: Lists): MaybePromise<Lists> {
    const paths = this.#paths.filter((path) => path.endsWithAllOf(lists.step));
    return andThen(this.#without(lists.owners, paths, 1), (owners) => ({ ...lists, owners }));
  }

  /** Leaves out what the paths reach without their last `spared` steps. */
  #without(reached: Reached, paths: readonly PathEnds[], spared: number): MaybePromise<Reached> {
    const without = (ids: MaybePromise<readonly EntityId[]>, path: PathEnds) =>
      andThen(ids, (all) => path.notReached(all, spared));
    return andThen(paths.reduce(without, reached.ids), (ids) => withOnly(reached, ids));
  }
}

/** The ends of one path, and of its beginnings. */
class PathEnds {
  readonly #reader: PathReader;
  readonly #reach: Reach;
  readonly #start: EntityId;
  readonly #steps: readonly ThroughStep[];
  /** For each step, the single association by which an entity is traced back, if there is one. */
  readonly #backs: readonly (string | null)[];
  /** By the number of steps. Null: there are too many. */
  readonly #sets: MaybePromise<ReadonlySet<EntityId> | null>[] = [];
  readonly #wholes: MaybePromise<ReadonlySet<EntityId>>[] = [];
  readonly #ancestries: Ancestry[] = [];
  readonly #inner = new Map<string, readonly (readonly PathEnds[])[]>();

  constructor(reader: PathReader, reach: Reach, start: EntityId, steps: readonly ThroughStep[]) {
    this.#reader = reader;
    this.#reach = reach;
    this.#start = start;
    this.#steps = steps;
    this.#backs = steps.map((step) => ('field' in step || step.isRepeated ? null : reader.singleInverseOf(step)));
  }

  /** It reads only as far as the rest can be traced back. */
  isEmpty(): MaybePromise<boolean> {
    const length = this.#backs.lastIndexOf(null) + 1;
    return length > 0 && andThen(this.#setOf(length), (ends) => ends?.size === 0);
  }

  has(id: EntityId, by?: Position): MaybePromise<boolean> {
    return this.#has(this.#steps.length, id, by);
  }

  /** Whether its last step follows whole lists of this step, and no other list has their entries. */
  endsWithAllOf({ type }: AssociationStep): boolean {
    const last = this.#steps.at(-1);
    return (
      last !== undefined &&
      'type' in last &&
      last.type === type &&
      last.where.length === 0 &&
      this.#backs.at(-1) !== null
    );
  }

  /** The entities that it does not reach without its last `spared` steps. */
  notReached(ids: readonly EntityId[], spared: number): MaybePromise<readonly EntityId[]> {
    const length = this.#steps.length - spared;
    return andThen(this.#backs[length - 1] === null ? this.#setOf(length) : null, (ends) =>
      ends === null
        ? this.#reader.work.filter(ids, (id) => andThen(this.#has(length, id), isFalse))
        : ids.filter((id) => !ends.has(id)),
    );
  }

  #has(length: number, id: EntityId, by?: Position): MaybePromise<boolean> {
    const [step, back] = [this.#steps[length - 1], this.#backs[length - 1]];
    if (step === undefined || back === undefined) return id === this.#start;
    if (back === null) {
      const ends = this.#setOf(length);
      if (!isPromise(ends) && ends !== null) return ends.has(id);
      return andThen(
        ends,
        (known) => known?.has(id) ?? this.#admitted(step, id, perform(this.#traced(step, length, id))),
      );
    }
    const owner = 'type' in step && step.type === by?.type ? by.from : this.#reader.unfiltered.newest(id, back, 'to');
    return this.#admitted(
      step,
      id,
      andThen(owner, (from) => from !== null && this.#has(length - 1, from)),
    );
  }

  #admitted(step: ThroughStep, id: EntityId, isReached: MaybePromise<boolean>): MaybePromise<boolean> {
    return step.where.length === 0
      ? isReached
      : andThen(isReached, (yes) => yes && this.#reader.conditions.admits(step, id));
  }

  #setOf(length: number): MaybePromise<ReadonlySet<EntityId> | null> {
    const known = this.#sets[length];
    if (known !== undefined) return known;
    const ids = this.#reach(this.#start, this.#steps, length, collectedMax);
    // The result replaces its promise, so that later entries need not wait.
    return (this.#sets[length] = andThen(ids, (all) => (this.#sets[length] = all && new Set(all))));
  }

  /** For the few steps that nothing leads back from. */
  #wholeOf(length: number): MaybePromise<ReadonlySet<EntityId>> {
    return (this.#wholes[length] ??= andThen(this.#reach(this.#start, this.#steps, length, widthMax), (ids) => {
      if (ids !== null) return new Set(ids);
      throw this.#tooMany(length);
    }));
  }

  #tooMany(length: number): GraphError {
    const { text = '' } = this.#steps[length - 1] ?? {};
    return new GraphError(
      'LIMIT_EXCEEDED',
      `the step ${text} in except leads to too many entities, and cannot be traced back`,
    );
  }

  /** Whether the last of these steps leads to the entity, apart from its conditions. */
  *#traced(step: ThroughStep, length: number, id: EntityId): Waiting<boolean> {
    const { unfiltered } = this.#reader;
    if ('field' in step)
      return yield* this.#some([...(yield* waitFor(this.#wholeOf(length - 1)))], (owner) =>
        perform(this.#isInField(step, owner, id)),
      );
    const inverse = this.#reader.inverseOf(step);
    if (step.isRepeated)
      return inverse === null
        ? (yield* waitFor(this.#wholeOf(length))).has(id)
        : yield* waitFor((this.#ancestries[length] ??= this.#ancestry(step, inverse, length)).has(id));
    const owners = yield* waitFor(inverse === null ? this.#wholeOf(length - 1) : this.#setOf(length - 1));
    // The shorter side is read: the lists of the owners, or the list back from the entity.
    if (inverse !== null && (owners === null || owners.size > 1)) {
      const back = yield* waitFor(
        this.#reader.whole(
          unfiltered,
          id,
          inverse,
          edgesPerLookup * (owners?.size ?? tracedMax / edgesPerLookup),
          headLength,
        ),
      );
      if (back.complete) return yield* this.#some(back.ids, (from) => this.#has(length - 1, from));
    }
    if (owners === null) throw this.#tooMany(length);
    const { context } = this.#reader;
    const edgeOf = (from: EntityId) =>
      context.wasList(step.type) ? context.onlyEdge(from, step.type, unfiltered) : this.#reader.edge(from, step, id);
    return yield* this.#some([...owners], (from) => andThen(edgeOf(from), (edge) => edge?.to === id));
  }

  #ancestry(step: AssociationStep, inverse: string, length: number): Ancestry {
    const reader = this.#reader;
    const idsOf = ({ complete, ids }: ListEnds): readonly EntityId[] => {
      if (!complete) throw this.#tooMany(length);
      return ids;
    };
    return new Ancestry(
      {
        ownersOf: (id) => andThen(reader.whole(reader.unfiltered, id, inverse, tracedMax, headLength), idsOf),
        isStart: (id) => this.#has(length - 1, id),
        admits: (id) => reader.conditions.admits(step, id),
      },
      reader.work,
    );
  }

  *#isInField({ field, text }: FieldStep, owner: EntityId, id: EntityId): Waiting<boolean> {
    const endsOf = (paths: readonly ThroughPath[]) =>
      paths.map(({ steps }) => new PathEnds(this.#reader, this.#reach, owner, steps));
    const key = `${owner} ${text}`;
    const [paths = [], except = []] = this.#inner.get(key) ?? [endsOf(field.paths), endsOf(field.except)];
    this.#inner.set(key, [paths, except]);
    return (yield* this.#some(paths, (path) => path.has(id))) && !(yield* this.#some(except, (path) => path.has(id)));
  }

  *#some<Item>(items: readonly Item[], holds: (item: Item) => MaybePromise<boolean>): Waiting<boolean> {
    return (yield* waitFor(this.#reader.work.map(items, holds, quickItems))).includes(true);
  }
}

function isFalse(value: boolean): boolean {
  return !value;
}
