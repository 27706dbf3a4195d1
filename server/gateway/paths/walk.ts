/** Follows the paths of a field with `@through` from one entity. It goes level by level, so that the cache misses of a level are one fill. */
import { bound } from '#server/graph/bound.ts';
import { endsOfPrefix, type ListEnds } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import type {
  AssociationStep,
  FieldStep,
  ThroughField,
  ThroughPath,
  ThroughStep,
} from '#server/graph/through-fields.ts';
import { quickItems, type LongWork } from '../context/long-work.ts';
import { allOf, andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import type { Reader } from '../context/reader.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';
import { compareEntries, DistinctEntries, entryAt, entryOf, firstOf, joined, positionAfter } from './entries.ts';
import type { Entry, List, Position } from './entries.ts';
import { StepConditions } from './seen-conditions.ts';

/** If more is needed of a list, this many times as much is read. */
export const growth = 4;
/** Of many lists that are all needed, this many edges are read first. Most lists are short, and a fill is limited by the edges that it asks for. */
const headLength = bound(16, { small: 1 });
/** Reading this many edges counts as one look-up. */
const edgesPerLookup = 8;
/** How many counts of lists are added up. Under rules, each may need a query. */
const summedListsMax = { open: widthMax, underRules: 100 };

/** Where paths end: in lists that are not read yet, and at entries that no list of associations holds. */
export interface Ends {
  readonly lists: readonly List[];
  readonly entries: readonly Entry[];
}

/** A path of `except`. Its last steps are not followed if each has a single inverse: an entry is traced back along them instead. */
interface Exception {
  readonly reached: ReadonlySet<EntityId>;
  /** The last one first. */
  readonly steps: readonly { readonly step: AssociationStep; readonly inverse: string }[];
}

/** Gets the ends of a list, of which the first `count` are followed. */
type Take = (list: List, ends: ListEnds, count: number) => void;

/** How a walk within another one differs. */
interface InnerWalk {
  /** It finds what to leave out. It reads the whole graph and is never cut, since either would let entries through. */
  readonly isExcept: boolean;
  readonly outer: Walk;
}

export class Walk {
  readonly field: ThroughField;
  readonly reader: OperationContext['reader'];
  /** Reads hidden associations too. They must pass `visible` before they are used. */
  readonly unfiltered: Reader;
  readonly work: LongWork;
  /** Whether a list was longer than what was followed of it. */
  isCut = false;
  readonly #context: OperationContext;
  readonly #start: EntityId;
  readonly #isExcept: boolean;
  readonly #outer: Walk | undefined;
  #ownConditions: StepConditions | undefined;
  /** By the text of the steps, which several paths may begin with. */
  readonly #reached = new Map<string, MaybePromise<readonly Entry[]>>();
  #exceptions: readonly Exception[] = [];
  #ends: MaybePromise<Ends> | undefined;
  #byEnd: MaybePromise<{ readonly known: ReadonlyMap<EntityId, Entry>; readonly long: readonly List[] }> | undefined;

  constructor(context: OperationContext, field: ThroughField, start: EntityId, inner?: InnerWalk) {
    const isExcept = inner?.isExcept ?? false;
    this.field = field;
    this.reader = isExcept ? context.unfiltered : context.reader;
    this.unfiltered = context.unfiltered;
    this.work = context.unfiltered.work;
    this.#context = context;
    this.#start = start;
    this.#isExcept = isExcept;
    this.#outer = inner?.outer;
  }

  /** They see only what the client may read, also in `except`. A list would otherwise tell hidden values. */
  get #conditions(): StepConditions {
    if (this.#outer !== undefined) return this.#outer.#conditions;
    return (this.#ownConditions ??= new StepConditions(this.#context));
  }

  /** Follows all steps but the last. */
  ends(): MaybePromise<Ends> {
    return (this.#ends ??= perform(this.#findEnds()));
  }

  /** Follows the last steps too. The entries are in no order, and must still pass `kept`. */
  *all(): Waiting<readonly Entry[]> {
    const entries = yield* this.#entriesOf(yield* waitFor(this.ends()), this.field.repeats);
    return this.#exceptions.length === 0 ? entries : entries.filter(({ to }) => !this.#isExcepted(to));
  }

  /** The number of entries, from the counts of the last lists. Null: these do not tell it, or they are too many. */
  *sumOfCounts(): Waiting<number | null> {
    if (this.field.checksEnds) return null;
    const ends = yield* waitFor(this.ends());
    const lists = [...new Map(ends.lists.map((list) => [`${list.from} ${list.step.type}`, list])).values()];
    if (this.#exceptions.length > 0 || ends.entries.length > 0 || (lists.length > 1 && this.mayOverlap(ends)))
      return null;
    if (lists.length > summedListsMax[this.reader instanceof VisibleGraph ? 'underRules' : 'open']) return null;
    const counts = yield* waitFor(this.work.map(lists, ({ from, step }) => this.reader.count(from, step.type)));
    return counts.reduce((sum, count) => sum + count, 0);
  }

  /** The entries that neither a condition nor `except` removes. They must come from `ends`. */
  kept<Item extends Entry>(entries: readonly Item[]): MaybePromise<readonly Item[]> {
    return andThen(this.admitted(entries), (admitted) => this.#notExcepted(admitted));
  }

  /** The entries that meet the conditions of their last steps. It returns the same array if all do. */
  admitted<Item extends Entry>(entries: readonly Item[]): MaybePromise<readonly Item[]> {
    const { checksEnds, paths } = this.field;
    if (!checksEnds) return entries;
    return this.work.filter(entries, ({ path, to }) => this.#conditions.admits(paths[path]?.steps.at(-1), to));
  }

  /** The conditions of the last lists, as `SeenConditions` gives them. Null: they differ from list to list. */
  conditionsOf({ lists }: Ends): MaybePromise<Conditions | null> {
    const first = lists[0]?.step;
    if (first === undefined || !this.field.checksEnds) return [];
    const isSame = ({ step }: List): boolean => step.type === first.type && step.text === first.text;
    return lists.every(isSame) ? this.#conditions.where(first) : null;
  }

  #notExcepted<Item extends Entry>(entries: readonly Item[]): MaybePromise<readonly Item[]> {
    if (this.#exceptions.length === 0) return entries;
    const traced = this.#exceptions.filter(({ steps }) => steps.length > 0);
    const isKept = (entry: Entry) =>
      andThen(allOf(traced.map((each) => this.#removes(each, entry))), (by) => !by.includes(true));
    return this.work.filter(entries, (entry) => !this.#isExcepted(entry.to) && (traced.length === 0 || isKept(entry)));
  }

  /** Whether the entity is in one of the sets that need no further look-up. */
  #isExcepted(id: EntityId): boolean {
    for (const { reached, steps } of this.#exceptions) if (steps.length === 0 && reached.has(id)) return true;
    return false;
  }

  /** The entries that the client may read. */
  visible(entries: readonly Entry[], onHidden?: (entry: Entry) => void): MaybePromise<readonly Entry[]> {
    const { reader } = this;
    if (!(reader instanceof VisibleGraph)) return entries;
    const checks = this.work.map(entries, (entry) => entry.type === '' || reader.sees(entry), quickItems);
    return andThen(checks, (areVisible) => {
      for (const [index, entry] of entries.entries()) if (!areVisible[index]) onHidden?.(entry);
      return entries.filter((_, index) => areVisible[index]);
    });
  }

  /** Call it before the entities of visible entries are read or followed, so that their rules are not decided again. */
  noteVisible(entries: readonly Entry[]): void {
    if (!(this.reader instanceof VisibleGraph)) return;
    for (const type of typesOf(entries)) {
      const ends = entries.filter((entry) => entry.type === type).map(({ to }) => to);
      if (type !== '') this.#context.noteVisibleEnds(ends, type);
    }
  }

  /** Newest first. Without `repeats`, a position is that of an end, whichever association leads there. */
  compare(left: Position, right: Position): number {
    return this.field.repeats ? compareEntries(left, right) : comparePositions(left, right);
  }

  /** Whether entries of different lists may have to become one. */
  mayOverlap({ lists, entries }: Ends): boolean {
    const first = lists[0]?.step;
    if (this.field.repeats) return false;
    if (first === undefined || entries.length > 0) return true;
    return this.#singleInverse(first) === null || lists.some(({ step }) => step.type !== first.type);
  }

  /** The entry with the ways of all lists that have its end, also far behind it. */
  *withAllWays(entry: Entry): Waiting<Entry> {
    const { known, long } = yield* waitFor((this.#byEnd ??= perform(this.#readByEnd())));
    const others = yield* waitFor(this.entriesTo(entry.to, long));
    return [known.get(entry.to) ?? [], others].flat().reduce(joined, { ...entry, pathCount: 0 });
  }

  /** Looks an entity up in these lists, without reading them. */
  entriesTo(end: EntityId, lists: readonly List[]): MaybePromise<readonly Entry[]> {
    const found = this.work.map(lists, (list) =>
      andThen(this.reader.association(list.from, list.step.type, end), (edge) => edge && entryOf(edge, list)),
    );
    return andThen(found, (entries) => this.admitted(entries.filter((entry) => entry !== null)));
  }

  /** Counts edges that were read against the limit on look-ups. */
  charge(edges: readonly unknown[]): void {
    this.#context.unfiltered.charge(Math.floor(edges.length / edgesPerLookup));
  }

  *#findEnds(): Waiting<Ends> {
    const { paths, except, readers } = this.field;
    if (!this.#isExcept && !(yield* waitFor(this.#context.allows(readers, this.#start))))
      return { lists: [], entries: [] };
    const exceptions = allOf(except.map((path) => this.#exceptionOf(path)));
    const ends = yield* waitFor(allOf(paths.map(({ steps }, path) => perform(this.#endsOf(steps, path)))));
    this.#exceptions = (yield* waitFor(exceptions)).filter(({ reached }) => reached.size > 0);
    let lists = ends.reduce<readonly List[]>((all, each) => all.concat(each.lists), []);
    // A list whose entries would all be removed is not read.
    for (const { reached, steps } of this.#exceptions)
      if (steps.length === 1 && steps[0]?.step.where.length === 0)
        lists = lists.filter(({ from, step }) => step.type !== steps[0]?.step.type || !reached.has(from));
    return { lists, entries: ends.flatMap(({ entries }) => entries) };
  }

  *#endsOf(steps: readonly ThroughStep[], path: number): Waiting<Ends> {
    const step = steps.at(-1);
    if (step === undefined) {
      const self = yield* waitFor(this.reader.entity(this.#start));
      return { lists: [], entries: self === null ? [] : [{ ...startAt(self.id), time: self.createdAt, path }] };
    }
    const before = yield* waitFor(this.#reach(steps.slice(0, -1)));
    this.noteVisible(before);
    if ('field' in step) {
      const lists = yield* waitFor(this.work.map(before, (owner) => perform(this.#listOf(step, owner, path))));
      return { lists: [], entries: lists.flat() };
    }
    const owners = step.isRepeated ? yield* this.#closure(before, step) : before;
    const lists = owners.map((owner) => listAt(owner, step, path));
    return this.#context.wasList(step.type) ? { lists: [], entries: yield* this.#read(lists) } : { lists, entries: [] };
  }

  /** The entities that these steps lead to, each once. */
  #reach(steps: readonly ThroughStep[]): MaybePromise<readonly Entry[]> {
    if (steps.length === 0) return [startAt(this.#start)];
    const key = steps.map(({ text }) => text).join('.');
    const reached =
      this.#reached.get(key) ??
      andThen(perform(this.#endsOf(steps, 0)), (ends) => perform(this.#entriesOf(ends, false)));
    this.#reached.set(key, reached);
    return reached;
  }

  /** `long`: see `#follow`. */
  *#entriesOf({ lists, entries }: Ends, repeats: boolean, long?: List[]): Waiting<readonly Entry[]> {
    if (lists.length === 1 && entries.length === 0) return yield* this.#read(lists, long);
    const distinct = new DistinctEntries(repeats);
    yield* this.#follow(lists, distinct.addList.bind(distinct), long);
    return (yield* waitFor(this.work.finish(distinct.addAll(entries)))).all;
  }

  /** An entry for each edge of the lists. */
  *#read(lists: readonly List[], long?: List[]): Waiting<Entry[]> {
    const entries: Entry[] = [];
    const take: Take = (list, ends, count) => {
      for (let nth = 0; nth < count; nth++) entries.push(entryAt(list, ends, nth));
    };
    yield* this.#follow(lists, take, long);
    return entries;
  }

  /** Reads lists up to their width. `long`: takes the lists that are longer, which are then left out instead of cut. */
  *#follow(lists: readonly List[], take: Take, long?: List[]): Waiting<void> {
    for (let open = lists, length = 0; open.length > 0;) {
      const longer: List[] = [];
      length = Math.max(growth * length, headLength, Math.ceil((widthMax + 1) / open.length));
      const read = (list: List): MaybePromise<void> => {
        if (this.#context.wasList(list.step.type))
          return andThen(this.#context.onlyEdge(list.from, list.step.type, this.reader), (edge) =>
            edge === null
              ? undefined
              : this.#takeAdmitted(take, list, endsOfPrefix({ edges: [edge], complete: true }), 1),
          );
        const width = this.#widthOf(list.step);
        // A whole cache has each list, so it is read only once.
        const wanted = this.unfiltered.holdsAll(this.field.itemType) ? width + 1 : Math.min(length, width + 1);
        return andThen(this.reader.ends(list.from, list.step.type, wanted), (ends) => {
          const { complete, ids } = ends;
          this.charge(ids);
          if (!complete && wanted <= width) return void longer.push(list);
          if (!complete || ids.length > width) {
            if (long !== undefined) return void long.push(list);
            this.#cut(list.step);
          }
          return this.#takeAdmitted(take, list, ends, Math.min(width, ids.length));
        });
      };
      yield* waitFor(this.work.map(open, read));
      open = longer;
    }
  }

  /** Leaves out those of the first `count` ends that fail the conditions of the step. */
  #takeAdmitted(take: Take, list: List, ends: ListEnds, count: number): MaybePromise<void> {
    return list.step.where.length === 0 ? take(list, ends, count) : this.#takeMatches(take, list, ends, count);
  }

  /** Apart from `#takeAdmitted`, where its closures would take memory for every list. */
  #takeMatches(take: Take, list: List, { complete, ids, times }: ListEnds, count: number): MaybePromise<void> {
    const { step } = list;
    const followed = ids.slice(0, count);
    if (this.reader instanceof VisibleGraph) this.#context.noteVisibleEnds(followed, step.type);
    const decisions = this.work.map(followed, (id) => this.#conditions.admits(step, id), quickItems);
    return andThen(decisions, (areMet) => {
      const isMet = (_: unknown, nth: number): boolean => areMet[nth] === true;
      const matches = { complete, ids: followed.filter(isMet), times: times.slice(0, count).filter(isMet) };
      take(list, matches, matches.ids.length);
    });
  }

  /** The entities, and all that the step reaches from them again and again. Each counts as one way, at its shortest distance. */
  *#closure(first: readonly Entry[], step: AssociationStep): Waiting<readonly Entry[]> {
    const reached = new Map<EntityId, Entry>();
    for (let found = first; found.length > 0;) {
      const nearer = new Map<EntityId, List>();
      for (const entry of found) {
        if (entry.distance >= (reached.get(entry.to)?.distance ?? Number.POSITIVE_INFINITY)) continue;
        reached.set(entry.to, { ...entry, pathCount: 1 });
        nearer.set(entry.to, listAt(entry, step, 0));
        if (reached.size > first.length + widthMax) this.#cut(step);
      }
      found = yield* this.#read([...nearer.values()]);
      this.noteVisible(found);
    }
    return [...reached.values()];
  }

  /** The list of another field with `@through`, as a step. Each of its entries is one way. */
  *#listOf(step: FieldStep, owner: Entry, path: number): Waiting<readonly Entry[]> {
    const walk = new Walk(this.#context, step.field, owner.to, { isExcept: this.#isExcept, outer: this });
    const all = yield* waitFor(walk.kept(yield* walk.all()));
    const width = this.#widthOf(step);
    if (walk.isCut || all.length > width) this.#cut(step);
    let followed = all.length > width ? yield* waitFor(this.work.finish(firstOf(all, width, compareEntries))) : all;
    if (step.where.length > 0)
      followed = yield* waitFor(this.work.filter(followed, ({ to }) => this.#conditions.admits(step, to)));
    const { pathCount, distance } = owner;
    return followed.map((entry) => entryOf(entry, { path, pathCount, distance: distance + entry.distance }));
  }

  *#readByEnd(): Waiting<{ readonly known: ReadonlyMap<EntityId, Entry>; readonly long: readonly List[] }> {
    const long: List[] = [];
    const all = yield* this.#entriesOf(yield* waitFor(this.ends()), false, long);
    return { known: new Map(all.map((entry) => [entry.to, entry])), long };
  }

  #isNeverCut(step: ThroughStep): boolean {
    return this.#isExcept || ('isRepeated' in step && step.isRepeated);
  }

  #widthOf(step: ThroughStep): number {
    return this.#isNeverCut(step) ? widthMax : this.field.width;
  }

  #cut(step: ThroughStep): void {
    this.isCut = true;
    if (!this.#isNeverCut(step)) return;
    const where = this.#isExcept ? ' in except' : '';
    throw new GraphError('LIMIT_EXCEEDED', `the step ${step.text}${where} leads to more than ${widthMax} entities`);
  }

  #exceptionOf(path: ThroughPath): MaybePromise<Exception> {
    const steps: Exception['steps'][number][] = [];
    for (const step of path.steps.toReversed()) {
      const inverse = 'field' in step || step.isRepeated ? null : this.#singleInverse(step);
      if ('field' in step || inverse === null) break;
      steps.push({ step, inverse });
    }
    const walk = new Walk(this.#context, this.field, this.#start, { isExcept: true, outer: this });
    const reached = walk.#reach(path.steps.slice(0, path.steps.length - steps.length));
    return andThen(reached, (entries) => ({ reached: new Set(entries.map(({ to }) => to)), steps }));
  }

  #removes({ reached, steps }: Exception, entry: Entry): MaybePromise<boolean> {
    const traceBack = (id: EntityId | null, done: number): MaybePromise<boolean> => {
      const traced = steps[done];
      if (id === null || traced === undefined) return id !== null && reached.has(id);
      const { step, inverse } = traced;
      const before = done === 0 && step.type === entry.type ? entry.from : this.unfiltered.newest(id, inverse, 'to');
      const isReached = andThen(before, (end) => traceBack(end, done + 1));
      return step.where.length === 0
        ? isReached
        : andThen(isReached, (yes) => yes && this.#conditions.admits(step, id));
    };
    return traceBack(entry.to, 0);
  }

  /** Associations from before a change of the schema may lack their inverse, or have several. */
  #singleInverse({ type, singleInverse }: AssociationStep): string | null {
    return singleInverse !== null &&
      this.#context.isPaired(type) &&
      !this.#context.wasList(type) &&
      !this.#context.wasList(singleInverse)
      ? singleInverse
      : null;
  }
}

function typesOf(entries: readonly Entry[]): readonly string[] {
  const types: string[] = [];
  for (const { type } of entries) if (!types.includes(type)) types.push(type);
  return types;
}

function startAt(id: EntityId): Entry {
  return entryOf(positionAfter(0, id), { path: 0, pathCount: 1, distance: 0 });
}

function listAt({ to, pathCount, distance }: Entry, step: AssociationStep, path: number): List {
  return { from: to, step, path, pathCount, distance: distance + 1 };
}
