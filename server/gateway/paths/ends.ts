/** Where the paths of a field end: in lists that are not read yet, and at entries that no list of associations holds. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { widthMax, type ThroughField } from '#server/graph/through-fields.ts';
import { growth } from '#server/graph/lists/page-fill.ts';
import { quickItems } from '../context/long-work.ts';
import { allOf, andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';
import { compareEntries, DistinctEntries, entryOf, newEntry, type Entry, type Position } from './entries.ts';
import type { Exceptions } from './exceptions.ts';
import { edgesPerLookup, type PathReader } from './path-reader.ts';
import { waysOfList, type Lists } from './reached.ts';

/** How many counts of lists are added up. Under rules, each may need a query. */
const summedListsMax = { open: widthMax, underRules: 100 };

export class Ends {
  readonly reader: PathReader;
  readonly field: ThroughField;
  /** None is without owners. */
  readonly lists: readonly Lists[];
  /** They have met the conditions of their steps, and the client may read them. Streams copy them. */
  readonly entries: readonly Entry[];
  readonly exceptions: Exceptions | null;
  /** Whether entries of different lists may have to become one. */
  readonly mayOverlap: boolean;
  readonly listCount: number;
  readonly #indexes = new Map<Lists['owners'], ReadonlyMap<EntityId, number>>();
  #entriesByEnd: ReadonlyMap<EntityId, readonly Entry[]> | undefined;

  constructor(
    reader: PathReader,
    field: ThroughField,
    { lists, entries, exceptions }: Pick<Ends, 'lists' | 'entries' | 'exceptions'>,
  ) {
    this.reader = reader;
    this.field = field;
    this.lists = lists;
    this.entries = entries;
    this.exceptions = exceptions;
    this.listCount = lists.reduce((sum, { owners }) => sum + owners.ids.length, 0);
    const first = lists[0]?.step;
    const isOneType = first !== undefined && lists.every(({ step }) => step.type === first.type);
    const areApart =
      entries.length === 0 && (this.listCount <= 1 || (isOneType && reader.singleInverseOf(first) !== null));
    this.mayOverlap = !field.repeats && !areApart;
  }

  /** Newest first. Without `repeats`, a position is that of an end, whichever association leads there. */
  compare(left: Position, right: Position): number {
    return this.field.repeats ? compareEntries(left, right) : comparePositions(left, right);
  }

  /** Whether the entry meets the conditions of its last step. */
  readonly admits = ({ path, to }: Entry): MaybePromise<boolean> =>
    this.reader.conditions.admits(this.field.paths[path]?.steps.at(-1), to);

  /** The conditions of the last lists, with the client as a parameter. Null: they differ from list to list. */
  conditions(): Conditions | null {
    const first = this.lists[0]?.step;
    if (first === undefined || !this.field.checksEnds) return [];
    const isSame = this.lists.every(({ step }) => step.type === first.type && step.text === first.text);
    return isSame ? this.reader.conditions.searched(first.where) : null;
  }

  /** Each list once. */
  distinctLists(): readonly { readonly from: EntityId; readonly type: string }[] {
    const byType = Map.groupBy(this.lists, ({ step }) => step.type);
    return [...byType].flatMap(([type, all]) =>
      [...new Set(all.flatMap(({ owners }) => owners.ids))].map((from) => ({ from, type })),
    );
  }

  /** The number of entries, from the counts of the lists. Null: these do not tell it, or they are too many. */
  *sumOfCounts(): Waiting<number | null> {
    const [{ visible, work }, lists] = [this.reader, this.distinctLists()];
    if (this.field.checksEnds || this.exceptions !== null || this.entries.length > 0) return null;
    if (lists.length > 1 && this.mayOverlap) return null;
    if (lists.length > summedListsMax[visible instanceof VisibleGraph ? 'underRules' : 'open']) return null;
    const counts = yield* waitFor(work.map(lists, ({ from, type }) => visible.count(from, type)));
    return counts.reduce((sum, count) => sum + count, 0);
  }

  /** The entry of an entity, with all its ways. It reads none of the lists. Undefined: it has none. */
  entryOf(end: EntityId): MaybePromise<Entry | undefined> {
    return andThen(this.entriesTo(end, -Infinity), (entries) => new DistinctEntries(false).addAll(entries).all[0]);
  }

  /** The readable associations that lead to an entity and meet the conditions of their steps, of those that `isWanted` and that are not older than `since`. */
  entriesTo(end: EntityId, since: number, isWanted?: (entry: Entry) => boolean): MaybePromise<readonly Entry[]> {
    const own =
      this.entries.length === 0
        ? undefined
        : (this.#entriesByEnd ??= Map.groupBy(this.entries, ({ to }) => to)).get(end);
    return andThen(allOf(this.lists.map((lists) => this.#inLists(lists, end, since, growth))), (found) => {
      const all = [own ?? [], ...found].flat();
      const wanted = isWanted === undefined ? all : all.filter(isWanted);
      if (wanted.length === 0) return wanted;
      return andThen(this.reader.seen(wanted), (seen) =>
        this.field.checksEnds ? this.reader.work.filter(seen, this.admits) : seen,
      );
    });
  }

  /** It reads the list back from the entity, whose edges have the same times. If that is longer than the owners are many, it asks each of these. */
  #inLists(lists: Lists, end: EntityId, since: number, length: number): MaybePromise<readonly Entry[]> {
    const { reader } = this;
    const { owners, step } = lists;
    const inverse =
      owners.ids.length === 1 || length > growth * edgesPerLookup * owners.ids.length ? null : reader.inverseOf(step);
    if (inverse === null) {
      const edges = reader.work.map(owners.ids, (from) => reader.edge(from, step, end), quickItems);
      return andThen(edges, (all) =>
        all.flatMap((edge, nth) => (edge === null || edge.time < since ? [] : entryOf(edge, waysOfList(lists, nth)))),
      );
    }
    return andThen(reader.unfiltered.ends(end, inverse, length), (back) => {
      const { complete, ids, times } = reader.charged(back);
      if (!complete && (times.at(-1) ?? since) >= since) return this.#inLists(lists, end, since, growth * length);
      const entries: Entry[] = [];
      for (let at = 0, from = ids[0]; from !== undefined && (times[at] ?? 0) >= since; from = ids[++at]) {
        const nth = this.#indexesOf(owners).get(from);
        if (nth !== undefined) entries.push(newEntry(times[at] ?? 0, end, from, step.type, waysOfList(lists, nth)));
      }
      return entries;
    });
  }

  #indexesOf(owners: Lists['owners']): ReadonlyMap<EntityId, number> {
    return this.#indexes.getOrInsertComputed(owners, () => new Map(owners.ids.map((id, nth) => [id, nth])));
  }
}
