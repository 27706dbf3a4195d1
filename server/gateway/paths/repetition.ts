/** Follows a step with `+` again and again, level by level, so that the cache misses of a level are one fill. */
import { endsOfPrefix, type ListEnds } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import type { AssociationStep } from '#server/graph/through-fields.ts';
import { quickItems } from '../context/long-work.ts';
import { andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { readPageBackwards } from '../lists/pages.ts';
import type { Position } from './entries.ts';
import { headLength, type PathReader } from './path-reader.ts';
import { valueAt, type Reached } from './reached.ts';

export interface RepetitionOptions {
  readonly step: AssociationStep;
  /** How many entities it may reach. */
  readonly most: number;
  readonly seesHidden: boolean;
  /** Of a list that is too long, the oldest entries are followed, and not the newest. */
  readonly prefersOldest: boolean;
  /** The lists of all owners will be read as a whole, which decides as many rules again. */
  readonly isReadWhole: boolean;
}

/** Entities may be reached many times. So this many edges may be read for each one that may be reached. */
const edgesPerEntity = 30;
/** The rules of the owners may take this many look-ups. That leaves the query enough of its limit for the page. */
const ruleLookupsMax = { lazy: 65_000, whole: 25_000 };
/** This many owners are decided at a time. The first ones are decided whatever they cost, since other fields add look-ups meanwhile. */
const decidedAtOnce = 1_000;

interface Repeated {
  readonly owners: Reached;
  readonly isCut: boolean;
  /** With `prefersOldest`: what was followed of each list that is too long, hidden entries too. */
  readonly oldest: ReadonlyMap<EntityId, ListEnds>;
}

interface Found extends Position {
  readonly distance: number;
}

/**
 * The owners of all lists that the step follows: the first ones, and those that it reaches. Each counts as one way, at
 * its shortest distance. Most entities of a tree have an empty list. They are left out before any rule is decided.
 */
export function* repeated(reader: PathReader, first: Reached, options: RepetitionOptions): Waiting<Repeated> {
  const { step, most, seesHidden } = options;
  const { unfiltered, work } = reader;
  const distances = new Map(first.ids.map((id, nth) => [id, valueAt(first.distances, nth)]));
  const met = new Set<EntityId>();
  const oldest = new Map<EntityId, ListEnds>();
  let [edgesLeft, isCut] = [edgesPerEntity * most, false];
  const rules = new RuleBudget(reader, ruleLookupsMax[options.isReadWhole ? 'whole' : 'lazy']);
  const hasList = ({ to }: Found) => andThen(unfiltered.newest(to, step.type, 'time'), isPresent);
  for (let level = first.ids; level.length > 0;) {
    const found: Found[] = [];
    const length = Math.max(headLength, Math.ceil((most + 1) / level.length));
    const take = (from: EntityId, { complete, ids, times }: ListEnds): void => {
      const distance = (distances.get(from) ?? 0) + 1;
      edgesLeft -= ids.length;
      isCut ||= !complete;
      if (!complete && options.prefersOldest) oldest.set(from, { complete, ids, times });
      for (const [nth, to] of ids.entries()) {
        if (met.size === most && !met.has(to)) return void (isCut = true);
        met.add(to);
        if (distance < (distances.get(to) ?? Infinity))
          found.push({ time: times[nth] ?? 0, to, from, type: step.type, distance });
      }
    };
    const read = (from: EntityId): MaybePromise<void> =>
      isCut || edgesLeft < 0
        ? void (isCut = true)
        : andThen(partOf(reader, from, length, options), (ends) => take(from, ends));
    yield* waitFor(work.map(level, read, quickItems));
    let owners = yield* waitFor(work.filter(found, hasList));
    if (!seesHidden) owners = yield* rules.seen(owners);
    isCut ||= rules.isCut;
    if (step.where.length > 0)
      owners = yield* waitFor(work.filter(owners, ({ to }) => reader.conditions.admits(step, to)));
    for (const { to, distance } of owners) distances.set(to, Math.min(distance, distances.get(to) ?? distance));
    level = [...new Set(owners.map(({ to }) => to))];
  }
  return { owners: { ids: [...distances.keys()], counts: 1, distances: [...distances.values()] }, isCut, oldest };
}

/** Decides the rules of owners until these have cost too much. In a chain, every entity is an owner. */
class RuleBudget {
  /** Whether owners were left undecided. */
  isCut = false;
  readonly #reader: PathReader;
  #lookupsLeft: number;
  #decided = 0;

  constructor(reader: PathReader, lookups: number) {
    this.#reader = reader;
    this.#lookupsLeft = lookups;
  }

  *seen(owners: readonly Found[]): Waiting<readonly Found[]> {
    const { unfiltered } = this.#reader;
    const seen: Found[] = [];
    for (let start = 0; start < owners.length; start += decidedAtOnce) {
      this.isCut ||= this.#lookupsLeft < 0 && this.#decided >= decidedAtOnce;
      if (this.isCut) break;
      const [part, before] = [owners.slice(start, start + decidedAtOnce), unfiltered.lookups];
      seen.push(...(yield* waitFor(this.#reader.seen(part))));
      this.#lookupsLeft -= unfiltered.lookups - before;
      this.#decided += part.length;
    }
    return seen;
  }
}

function isPresent(time: number | null): boolean {
  return time !== null;
}

function partOf(
  reader: PathReader,
  from: EntityId,
  length: number,
  options: RepetitionOptions,
): MaybePromise<ListEnds> {
  const { step, most, prefersOldest } = options;
  const newest = reader.whole(reader.unfiltered, from, step.type, most, length);
  return prefersOldest
    ? andThen(newest, (ends) => (ends.complete ? ends : perform(oldestOf(reader, from, options))))
    : newest;
}

function* oldestOf(reader: PathReader, from: EntityId, { step, most }: RepetitionOptions): Waiting<ListEnds> {
  const edges: Association[] = [];
  for (let hasMore = true; hasMore && edges.length < most;) {
    const request = { from, type: step.type, first: listLengthMax - 1, after: edges.at(-1) ?? null };
    const page = yield* waitFor(readPageBackwards(reader.unfiltered, request));
    edges.push(...page.edges);
    hasMore = page.hasNextPage && page.edges.length > 0;
  }
  return reader.charged(endsOfPrefix({ edges, complete: false }));
}
