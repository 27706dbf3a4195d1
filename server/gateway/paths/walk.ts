/** Follows the paths of a field with `@through` from one entity, up to their last lists. The cache misses of a step are one fill. */
import type { ListEnds } from '#server/graph/cache-key.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import type { AssociationStep, FieldStep, ThroughField, ThroughStep } from '#server/graph/through-fields.ts';
import { quickItems } from '../context/long-work.ts';
import { allOf, andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { Ends } from './ends.ts';
import { compareEntries, DistinctEntries, entryOf, firstOf, positionAfter, type Entry } from './entries.ts';
import { Exceptions, type Reach } from './exceptions.ts';
import { headLength, type PathReader } from './path-reader.ts';
import { nothingReached, ReachedUnion, valueAt, waysOfList, withOnly } from './reached.ts';
import type { Lists, Reached } from './reached.ts';
import { repeated } from './repetition.ts';

export interface WalkOptions {
  /** Set if it finds what to leave out: it then reads the whole graph, has no width, and is cut beyond this many entities. */
  readonly exceptedMax?: number;
  /** See `RepetitionOptions`. */
  readonly prefersOldest?: boolean;
  /** Whether its last lists may be read as a whole, as for an order or for the step of another field. */
  readonly isReadWhole?: boolean;
  /** What another walk from the same entity and with the same bounds has reached, by the text of the steps. */
  readonly reached?: Map<string, MaybePromise<Reached>>;
}

/** Gets the ends that one of the lists leads on to. */
type Take = (nth: number, ends: Pick<ListEnds, 'ids' | 'times'>) => void;

/** The texts of the first steps, by their number. */
const textsOf = oncePer((steps: readonly ThroughStep[]) => [
  '',
  ...steps.map((_, nth) =>
    steps
      .slice(0, nth + 1)
      .map(({ text }) => text)
      .join('.'),
  ),
]);

/** The type of the associations by which a step arrives. Null: there are several, or none. */
const arrivalOf = oncePer((step: ThroughStep): AssociationType | null => {
  if (!('field' in step)) return step.type;
  const [first = null, ...others] = step.field.paths.map(({ steps }) => steps.slice(-1).map(arrivalOf)[0] ?? null);
  return others.every((other) => other === first) ? first : null;
});

const isAboutValues = oncePer(
  (where: Conditions) =>
    where.length > 0 && leafConditions(where).every((each) => each.kind === 'value' && !each.isOfAssociation),
);

export class Walk {
  readonly reader: PathReader;
  readonly field: ThroughField;
  /** Whether a list was longer than what was followed of it. */
  isCut = false;
  readonly #start: EntityId;
  readonly #options: WalkOptions;
  readonly #reached: Map<string, MaybePromise<Reached>>;
  /** The oldest entries of the lists that were too long for a repeated step, by owner and type. */
  #oldest: Map<string, ListEnds> | undefined;
  #ends: MaybePromise<Ends> | undefined;

  constructor(reader: PathReader, field: ThroughField, start: EntityId, options: WalkOptions = {}) {
    this.reader = reader;
    this.field = field;
    this.#start = start;
    this.#options = options;
    this.#reached = options.reached ?? new Map();
  }

  /** Follows all steps but the last. */
  ends(): MaybePromise<Ends> {
    return (this.#ends ??= perform(this.#findEnds()));
  }

  /** Follows the last steps too. The entries are in no order, and must still pass the exceptions. */
  *all(): Waiting<Entry[]> {
    const { lists, entries } = yield* waitFor(this.ends());
    const distinct = new DistinctEntries(this.field.repeats);
    yield* waitFor(allOf(lists.map((each) => this.#collect(each, distinct))));
    return distinct.addAll(entries).all;
  }

  get #isExcept(): boolean {
    return this.#options.exceptedMax !== undefined;
  }

  #isAllowed(): MaybePromise<boolean> {
    return this.#isExcept || this.reader.context.allows(this.field.readers, this.#start);
  }

  /** Null if they remove nothing. */
  #exceptions(): MaybePromise<Exceptions | null> {
    const { reader, field } = this;
    if (field.except.length === 0) return null;
    const reach: Reach = (start, steps, length, exceptedMax) => {
      const walk = new Walk(reader, field, start, { exceptedMax });
      return andThen(walk.#reach(steps, length), ({ ids }) => (walk.isCut ? null : ids));
    };
    return Exceptions.of(reader, reach, field, this.#start);
  }

  *#findEnds(): Waiting<Ends> {
    const { reader, field } = this;
    if (!(yield* waitFor(this.#isAllowed())))
      return new Ends(reader, field, { lists: [], entries: [], exceptions: null });
    const pending = this.#exceptions();
    const ends = yield* waitFor(allOf(field.paths.map(({ steps }, path) => perform(this.#endsOf(steps, path)))));
    const exceptions = yield* waitFor(pending);
    const all = ends.filter((each): each is Lists => 'owners' in each);
    const lists = exceptions === null ? all : yield* waitFor(allOf(all.map((each) => exceptions.withoutLists(each))));
    const entries = all.length === ends.length ? [] : ends.flatMap((each) => ('owners' in each ? [] : each));
    return new Ends(reader, field, { lists: lists.filter(({ owners }) => owners.ids.length > 0), entries, exceptions });
  }

  /** The last lists of a path, or its entries if no lists of associations hold them. */
  *#endsOf(steps: readonly ThroughStep[], path: number): Waiting<Lists | readonly Entry[]> {
    const { context, unfiltered, visible, work } = this.reader;
    const step = steps.at(-1);
    if (step === undefined) {
      const self = yield* waitFor((this.#isExcept ? unfiltered : visible).entity(this.#start));
      return self === null
        ? []
        : [entryOf(positionAfter(self.createdAt, self.id), { path, pathCount: 1, distance: 0 })];
    }
    const [before, previous] = [yield* waitFor(this.#reach(steps, steps.length - 1)), steps.at(-2)];
    const isMerged = !('field' in step || step.isRepeated || this.#options.isReadWhole || context.wasList(step.type));
    if (!isMerged) this.#noteVisible(before, previous);
    if ('field' in step) {
      const entriesAt = (nth: number) => perform(this.#entriesOfField(step, before, nth, path));
      return (yield* waitFor(work.map([...before.ids.keys()], entriesAt))).flat();
    }
    const lists = {
      owners: step.isRepeated ? yield* this.#repeated(before, step, this.#options.isReadWhole === true) : before,
      ownersBy: isMerged && previous ? arrivalOf(previous) : null,
      step,
      path,
    };
    if (!context.wasList(step.type)) return lists;
    const distinct = new DistinctEntries(true);
    yield* waitFor(this.#collect(lists, distinct));
    return distinct.all;
  }

  /** The entities that the first `length` steps lead to. */
  #reach(steps: readonly ThroughStep[], length: number): MaybePromise<Reached> {
    const step = steps[length - 1];
    if (step === undefined) return { ids: [this.#start], counts: 1, distances: 0 };
    const key = textsOf(steps)[length] ?? '';
    const reached = this.#reached.get(key) ?? perform(this.#takeStep(steps, length - 1, step));
    this.#reached.set(key, reached);
    return reached;
  }

  /** Their rules need not be decided again when their lists are read. */
  #noteVisible({ ids }: Reached, by: ThroughStep | undefined): void {
    const type = by === undefined || this.#isExcept ? null : arrivalOf(by);
    if (type !== null) this.reader.context.noteVisibleEnds(ids, type);
  }

  *#takeStep(steps: readonly ThroughStep[], taken: number, step: ThroughStep): Waiting<Reached> {
    const [before, union] = [yield* waitFor(this.#reach(steps, taken)), new ReachedUnion()];
    this.#noteVisible(before, steps[taken - 1]);
    if ('field' in step) {
      const add = (nth: number) => andThen(perform(this.#reachedByField(step, before, nth)), (each) => union.add(each));
      yield* waitFor(this.reader.work.map([...before.ids.keys()], add));
      return union.all;
    }
    const owners = step.isRepeated ? yield* this.#repeated(before, step, true) : before;
    const take: Take = (nth, { ids }) =>
      union.add({ ids, counts: valueAt(owners.counts, nth), distances: valueAt(owners.distances, nth) + 1 });
    yield* waitFor(this.#follow(owners, step, take, union));
    return union.all;
  }

  *#repeated(first: Reached, step: AssociationStep, isReadWhole: boolean): Waiting<Reached> {
    const { exceptedMax = widthMax, prefersOldest = false } = this.#options;
    const { owners, isCut, oldest } = yield* repeated(this.reader, first, {
      step,
      most: exceptedMax,
      seesHidden: this.#isExcept,
      prefersOldest,
      isReadWhole,
    });
    this.isCut ||= isCut;
    for (const [from, ends] of oldest) (this.#oldest ??= new Map()).set(`${from} ${step.type}`, ends);
    return owners;
  }

  #collect(lists: Lists, distinct: DistinctEntries): MaybePromise<unknown> {
    const { owners, step } = lists;
    const take: Take = (nth, { ids, times }) => {
      const [from = this.#start, ways] = [owners.ids[nth], waysOfList(lists, nth)];
      for (let at = 0, to = ids[0]; to !== undefined; to = ids[++at])
        distinct.add(times[at] ?? 0, to, from, step.type, ways);
    };
    return this.#follow(owners, step, take, distinct);
  }

  /** Reads lists up to their width. A step without a width ends when `taken` has enough. */
  #follow(
    { ids }: Reached,
    step: AssociationStep,
    take: Take,
    taken: { readonly size: number },
  ): MaybePromise<unknown> {
    const { reader } = this;
    const width = this.#widthOf(step);
    const most = this.#isExcept || step.isRepeated ? taken.size + width : Infinity;
    const graph = this.#isExcept ? reader.unfiltered : reader.visible;
    // A whole cache has each list, so it is read only once.
    const isWhole = reader.unfiltered.holdsAll(this.field.itemType);
    const length = isWhole ? width + 1 : Math.max(headLength, Math.ceil((widthMax + 1) / ids.length));
    const takeWithin = (nth: number, ends: ListEnds): MaybePromise<void> => {
      const isWithin = ends.complete && ends.ids.length <= width;
      this.isCut ||= !isWithin;
      const followed = isWithin ? ends : { ids: ends.ids.slice(0, width), times: ends.times };
      return step.where.length === 0
        ? take(nth, followed)
        : andThen(this.#admitted(step, followed), (met) => take(nth, met));
    };
    let next = 0;
    const read = (from: EntityId): MaybePromise<void> => {
      const nth = next++;
      if (taken.size > most) return void (this.isCut = true);
      const list =
        this.#oldestSeen(from, step) ??
        (isWhole ? this.#preselected(from, step, width) : undefined) ??
        reader.whole(graph, from, step.type, width, length);
      return andThen(list, (ends) => takeWithin(nth, ends));
    };
    return reader.work.map(ids, read);
  }

  /** A whole list without the ends whose values fail the step, so that no rule is decided for these. Undefined if that spares nothing. */
  #preselected(from: EntityId, step: AssociationStep, width: number): MaybePromise<ListEnds> | undefined {
    const [{ reader }, { type }] = [this, step];
    const { conditions, context, unfiltered, visible } = reader;
    if (this.#isExcept || !isAboutValues(step.where) || context.wasList(type)) return undefined;
    if ((unfiltered.cachedCount(from, type) ?? Infinity) > width || context.checksEntries(from, type) !== true)
      return undefined;
    return andThen(reader.whole(unfiltered, from, type, width, width + 1), ({ ids, times, complete }) => {
      if (!complete || ids.length > width) return reader.whole(visible, from, type, width, width + 1);
      const seen = andThen(conditions.mayAdmit(step, ids), (some) => context.visibleEndsAmong(from, type, some));
      return andThen(seen, (kept) => {
        const isKept = new Set(kept);
        return { ids: kept, times: times.filter((_, nth) => isKept.has(ids[nth] ?? from)), complete };
      });
    });
  }

  /** Undefined if the step follows the newest entries of this list. */
  #oldestSeen(from: EntityId, { isRepeated, type }: AssociationStep): MaybePromise<ListEnds> | undefined {
    const oldest = isRepeated ? this.#oldest?.get(`${from} ${type}`) : undefined;
    if (oldest === undefined) return undefined;
    const entries = oldest.ids.slice(0, widthMax).map((to, nth) => ({ time: oldest.times[nth] ?? 0, to, from, type }));
    return andThen(this.reader.seen(entries), (seen) => ({
      complete: false,
      ids: seen.map(({ to }) => to),
      times: seen.map(({ time }) => time),
    }));
  }

  /** Leaves out the ends that fail the conditions of the step. */
  #admitted(step: AssociationStep, { ids, times }: Parameters<Take>[1]): MaybePromise<Parameters<Take>[1]> {
    const { conditions, context, work } = this.reader;
    if (!this.#isExcept) context.noteVisibleEnds(ids, step.type);
    return andThen(
      work.map(ids, (id) => conditions.admits(step, id), quickItems),
      (areMet) => {
        const isMet = (_: unknown, nth: number): boolean => areMet[nth] === true;
        return { ids: ids.filter(isMet), times: times.filter(isMet) };
      },
    );
  }

  #widthOf(step: ThroughStep): number {
    return this.#options.exceptedMax ?? ('isRepeated' in step && step.isRepeated ? widthMax : this.field.width);
  }

  #inner({ field }: FieldStep, start: EntityId): Walk {
    const { exceptedMax } = this.#options;
    const isAlike = start === this.#start && field.width === this.field.width;
    return new Walk(this.reader, field, start, {
      isReadWhole: true,
      ...(exceptedMax && { exceptedMax }),
      ...(isAlike && { reached: this.#reached }),
    });
  }

  /** The list of another field with `@through`, as a step. Each of its entries is one way. Their times only matter beyond the width. */
  *#reachedByField(step: FieldStep, owners: Reached, nth: number): Waiting<Reached> {
    const [count, distance] = [valueAt(owners.counts, nth), valueAt(owners.distances, nth)];
    const walk = this.#inner(step, owners.ids[nth] ?? this.#start);
    const all = step.field.repeats ? null : yield* walk.#reachedByAll();
    this.isCut ||= walk.isCut;
    if (all === null || all.ids.length > this.#widthOf(step)) {
      const union = new ReachedUnion();
      for (const entry of yield* this.#entriesOfField(step, owners, nth, 0))
        union.add({ ids: [entry.to], counts: entry.pathCount, distances: entry.distance });
      return union.all;
    }
    const { conditions, work } = this.reader;
    if (step.where.length > 0) this.#noteVisible(all, step);
    const admitted = step.where.length === 0 ? all.ids : work.filter(all.ids, (id) => conditions.admits(step, id));
    const { ids, distances } = withOnly(all, yield* waitFor(admitted));
    return {
      ids,
      counts: count,
      distances: typeof distances === 'number' ? distance + distances : distances.map((each) => distance + each),
    };
  }

  *#reachedByAll(): Waiting<Reached> {
    if (!(yield* waitFor(this.#isAllowed()))) return nothingReached;
    const [pending, union] = [this.#exceptions(), new ReachedUnion()];
    for (const reached of yield* waitFor(allOf(this.field.paths.map(({ steps }) => this.#reach(steps, steps.length)))))
      union.add(reached);
    const exceptions = yield* waitFor(pending);
    return exceptions === null ? union.all : yield* waitFor(exceptions.keptOf(union.all));
  }

  *#entriesOfField(step: FieldStep, owners: Reached, nth: number, path: number): Waiting<readonly Entry[]> {
    const { conditions, work } = this.reader;
    const walk = this.#inner(step, owners.ids[nth] ?? this.#start);
    const [{ exceptions }, width] = [yield* waitFor(walk.ends()), this.#widthOf(step)];
    let entries: readonly Entry[] = yield* walk.all();
    if (exceptions !== null)
      entries = yield* waitFor(work.filter(entries, (entry) => exceptions.keeps(entry.to, entry)));
    this.isCut ||= walk.isCut || entries.length > width;
    if (entries.length > width) entries = yield* waitFor(work.finish(firstOf(entries, width, compareEntries)));
    if (step.where.length > 0) entries = yield* waitFor(work.filter(entries, ({ to }) => conditions.admits(step, to)));
    const [pathCount, distance] = [valueAt(owners.counts, nth), valueAt(owners.distances, nth)];
    return entries.map((entry) => entryOf(entry, { path, pathCount, distance: distance + entry.distance }));
  }
}
