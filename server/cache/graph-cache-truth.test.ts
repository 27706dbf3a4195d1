/**
 * Goal: whatever happens to a cache, in whatever order, every value it holds equals replay(log up to max(asOfIndex, P)) of its key, and every
 * look-up answers what the log says at P.
 * Method: a log of random real commands, and random events: the next entry is applied, a fill comes from a source that is behind or ahead,
 * a snapshot arrives, the tail is trimmed, the graph is preloaded. In some runs memory is so small that values are evicted all the time. After each event a checker
 * reads the whole cache. The same checker must then find five deliberate faults.
 */
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { cacheKeyText, endsOfPrefix, isAbsent, type CacheKey, type CacheValue } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { changedKey } from '#server/graph/payload/log-payload.ts';
import { commandSketch } from '#server/graph/testing/arbitrary-command.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { GraphCache } from './graph-cache.ts';
import { assertTrue, checkTruth } from './testing/check-truth.ts';
import { historyOf, type History } from './testing/random-history.ts';

interface Event {
  readonly kind: 'apply' | 'fill' | 'clear' | 'trim' | 'track' | 'preload';
  readonly pick: number;
  readonly keys: readonly number[];
}
const event: fc.Arbitrary<Event> = fc.record({
  kind: fc.oneof(
    { weight: 12, arbitrary: fc.constantFrom('apply' as const, 'fill' as const) },
    { weight: 1, arbitrary: fc.constantFrom('clear' as const, 'trim' as const) },
    { weight: 1, arbitrary: fc.constantFrom('track' as const, 'preload' as const) },
  ),
  pick: fc.nat(10_000),
  keys: fc.array(fc.nat(10_000), { minLength: 1, maxLength: 8 }),
});
const scenario = fc.record({
  sketches: fc.array(commandSketch, { minLength: 10, maxLength: 60, size: 'max' }),
  events: fc.array(event, { minLength: 20, maxLength: 150, size: 'max' }),
  bytesMax: fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom(600, 2_000, 1_000_000) },
    fc.integer({ min: 300, max: 8_000 }),
  ),
  /** Entries up to this index are only noted, before anything else happens. */
  notedTo: fc.constantFrom(0, 0, 20),
});

const faults = [
  'asOfIndex later than truth',
  'accept before the horizon',
  'accept over a newer effect',
  'P before rolling',
  'evicted values count as absent',
] as const;
type Fault = (typeof faults)[number] | null;

/** Counts of what happened, so that a run in which nothing happened does not pass. */
interface Seen {
  checks: number;
  accepted: number;
  refused: number;
  ahead: number;
  rolled: number;
  evicted: number;
  noted: number;
  past: number;
  whole: number;
  /** Absent values that a partial cache has answered without a record. */
  covered: number;
}

const nothingSeen: Seen = {
  checks: 0,
  accepted: 0,
  refused: 0,
  ahead: 0,
  rolled: 0,
  evicted: 0,
  noted: 0,
  past: 0,
  whole: 0,
  covered: 0,
};

test('every cached value is what the log says, after every event', async () => {
  const seen = { ...nothingSeen };
  const property = fc.property(scenario, ({ sketches, events, bytesMax, notedTo }) => {
    new Run(historyOf(sketches), { bytesMax, notedTo, fault: null }, seen).all(events);
  });
  await fc.assert(property, { numRuns: scaled(140) });
  if (isFullLength) for (const [what, times] of Object.entries(seen)) expect(times, what).toBeGreaterThan(100);
});

test.each(faults)('the checker notices: %s', async (fault) => {
  const seen = { ...nothingSeen };
  const property = fc.property(scenario, ({ sketches, events }) => {
    const bytesMax = fault === 'evicted values count as absent' ? 600 : 1_000_000;
    new Run(historyOf(sketches), { bytesMax, notedTo: 0, fault }, seen).all(events);
  });
  await expect(fc.assert(property, { numRuns: 50, endOnFailure: true })).rejects.toHaveProperty(
    'cause.message',
    expect.stringMatching(/is cached as|was answered/),
  );
});

class Run {
  readonly #history: History;
  readonly #cache: GraphCache;
  readonly #notedTo: number;
  readonly #fault: Fault;
  readonly #seen: Seen;

  constructor(
    history: History,
    { bytesMax, notedTo, fault }: { readonly bytesMax: number; readonly notedTo: number; readonly fault: Fault },
    seen: Seen,
  ) {
    this.#history = history;
    this.#notedTo = notedTo;
    this.#cache = new GraphCache({ bytesMax, horizon: 0 as LogIndex });
    this.#fault = fault;
    this.#seen = seen;
    this.#cache.expectPastReads();
    if (fault === 'evicted values count as absent') vi.spyOn(this.#cache.coverage, 'onEvicted').mockReturnValue();
  }

  all(events: readonly Event[]): void {
    for (const entry of this.#history.entries.slice(0, this.#notedTo)) {
      this.#cache.note(logged(entry));
      this.#seen.noted += 1;
    }
    for (const event of events) {
      this.#happen(event);
      this.#check(event);
    }
  }

  #happen(event: Event): void {
    const cache = this.#cache;
    const last = this.#history.entries.length;
    switch (event.kind) {
      case 'apply':
        return this.#apply();
      case 'fill':
        for (const key of this.#keys(event)) this.#fillAt(key, (event.pick % (last + 1)) as LogIndex);
        return;
      case 'clear':
        // A snapshot never moves a node back.
        if (event.pick % 4 === 0) cache.clear(Math.min(last, cache.appliedIndex + (event.pick % 5)) as LogIndex);
        return;
      case 'trim':
        return cache.tail.trim({ keepAfter: last as LogIndex, bytesMax: 10_000, entriesMax: event.pick % 10 });
      case 'track':
        return cache.coverage.isTracking ? undefined : cache.coverage.track(cache.appliedIndex);
      case 'preload':
        return cache.coverage.isTracking ? this.#preload(event.pick) : undefined;
    }
  }

  /** Some lists are left out, and some come as prefixes or from ahead. Sometimes the graph does not fit: values are only noted, from some id on. */
  #preload(pick: number): void {
    const { appliedIndex, coverage } = this.#cache;
    const next = Math.min(appliedIndex + 1, this.#history.entries.length) as LogIndex;
    const { ids } = this.#history;
    const [fits, firstId] = [pick % 3 > 0, pick % 6 === 0 ? (ids[(pick >>> 3) % ids.length] ?? 0) : 0];
    if (!fits) coverage.setPartial();
    for (const [nth, key] of this.#changedKeys().entries()) {
      const truth = this.#truth(key, appliedIndex);
      if (key.kind === 'association' || isAbsent(truth)) continue;
      if ((key.kind === 'entity' ? key.id : key.kind === 'unique' ? 0 : key.from) < firstId) continue;
      const length = (pick + nth) % 4;
      if (key.kind === 'count' && length > 0)
        this.#fillAt({ ...key, kind: 'list', length }, nth % 3 === 0 ? next : appliedIndex);
      if (fits || nth % 2 === 0) this.#fillAt(key, appliedIndex);
      else coverage.noteUncached(key, truth.kind === 'entity' ? truth.entity?.type : undefined);
    }
    if (firstId === 0) coverage.coverAll();
    else coverage.coverFrom(firstId);
  }

  /** The keys that the entries after an index have changed, up to P. */
  #changedKeys(after = 0): readonly CacheKey[] {
    return this.#history.entries
      .slice(after, this.#cache.appliedIndex)
      .flatMap(({ payload }) => (payload?.kind === 'mutations' ? payload.records : []))
      .flatMap(({ effects }) => effects.map(changedKey));
  }

  #apply(): void {
    const entry = this.#history.entries[this.#cache.appliedIndex];
    if (entry === undefined) return;
    const before = this.#cache.stats().entries;
    this.#cache.apply(logged(this.#fault === 'P before rolling' ? { ...entry, payload: null } : entry));
    if (this.#cache.stats().entries < before) this.#seen.evicted += 1;
  }

  #fillAt(key: CacheKey, index: LogIndex): void {
    const cache = this.#cache;
    const value = this.#truth(key, index);
    let asOfIndex: number = index;
    if (this.#fault === 'asOfIndex later than truth') asOfIndex += 1;
    if (this.#fault === 'accept before the horizon') asOfIndex = Math.max(asOfIndex, cache.horizon);
    if (this.#fault === 'accept over a newer effect') asOfIndex = Math.max(asOfIndex, cache.appliedIndex);
    const before = cache.stats().entries;
    const accepted = cache.fill(key, value, asOfIndex as LogIndex);
    if (cache.stats().entries < before) this.#seen.evicted += 1;
    if (index < cache.horizon && this.#fault === null) expect(accepted).toBe(false);
    this.#seen[accepted ? 'accepted' : 'refused'] += 1;
    if (accepted && index > cache.appliedIndex) this.#seen.ahead += 1;
    if (accepted && index < cache.appliedIndex) this.#seen.rolled += 1;
  }

  #check(event: Event): void {
    const cache = this.#cache;
    cache.assertInvariants();
    this.#seen.checks += checkTruth(cache, (key, index) => this.#truth(key, index));
    if (cache.coverage.isWhole) this.#seen.whole += 1;
    // A value that lacks its record would count as absent.
    const tracked = cache.coverage.isTracking ? this.#changedKeys(cache.appliedIndex - 1) : [];
    if (cache.coverage.isPartial) this.#checkCovered();
    for (const key of [...this.#keys(event), ...tracked]) {
      this.#checkPast(key, event.pick);
      const answered = cache.valueAt(key);
      if (answered === undefined) continue;
      expect(answered.asOfIndex).toBeGreaterThanOrEqual(cache.appliedIndex);
      assertTrue(key, answered.value, this.#truth(key, answered.asOfIndex), answered.asOfIndex);
      this.#checkLookUp(key);
    }
  }

  /** No value that was evicted or left out counts as absent, and a type counts as whole only if all of its entities are cached. */
  #checkCovered(): void {
    const cache = this.#cache;
    const records = new Set(cache.cachedValues().map(({ key }) => cacheKeyText(key)));
    for (const key of this.#changedKeys()) {
      if (records.has(cacheKeyText(key))) continue;
      const truth = this.#truth(key, cache.appliedIndex);
      if (truth.kind === 'entity' && truth.entity !== null)
        expect(cache.coverage.coversType(truth.entity.type), 'was answered').toBe(false);
      const answered = cache.coverage.covers(key) ? cache.valueAt(key) : undefined;
      if (answered === undefined) continue;
      assertTrue(key, answered.value, this.#truth(key, answered.asOfIndex), answered.asOfIndex);
      if (isAbsent(truth)) this.#seen.covered += 1;
    }
  }

  /** Whatever is known of an earlier index is what the log says there. */
  #checkPast(key: CacheKey, pick: number): void {
    const { appliedIndex, horizon } = this.#cache;
    const index = (appliedIndex - (pick % (appliedIndex - horizon + 1))) as LogIndex;
    const value = this.#cache.pastValue(key, index);
    if (value === undefined || (value.kind === 'list' && value.prefix.edges.length === 0 && !value.prefix.complete))
      return;
    const expected = this.#truth(key, index);
    // More edges may be known than were asked for.
    const whole = value.kind === 'list' ? this.#truth({ ...key, length: 1_000 } as CacheKey, index) : expected;
    if (value.kind === 'list' && whole.kind === 'list') {
      const { edges, complete } = value.prefix;
      expect(edges, `was answered for ${index}`).toEqual(whole.prefix.edges.slice(0, edges.length));
      if (complete) expect(edges, `was answered for ${index}`).toHaveLength(whole.prefix.edges.length);
    } else expect(value, `was answered for ${index}`).toEqual(expected);
    if (index < appliedIndex) this.#seen.past += 1;
  }

  #checkLookUp(key: CacheKey): void {
    const cache = this.#cache;
    const truth = this.#history.graphs[cache.appliedIndex];
    if (key.kind === 'count') {
      const count = cache.count(key.from, key.type);
      if (count !== undefined) expect(count, 'was answered').toBe(truth?.count(key.from, key.type));
    } else if (key.kind === 'list') {
      const prefix = cache.list(key.from, key.type, key.length);
      const expected = truth?.list(key.from, key.type, key.length);
      if (prefix !== undefined) expect(prefix.edges, 'was answered').toEqual(expected?.edges);
      const ends = cache.ends(key.from, key.type, key.length);
      if (ends !== undefined) expect(ends, 'was answered').toEqual(prefix && endsOfPrefix(prefix));
      const newest = truth?.list(key.from, key.type, 1).edges[0];
      for (const name of ['to', 'time'] as const)
        expect(cache.newest(key.from, key.type, name), 'was answered').toBeOneOf([undefined, newest?.[name] ?? null]);
      if (newest === undefined) return;
      const rest = truth?.list(key.from, key.type, key.length + 1).edges.slice(1) ?? [];
      expect(cache.ends(key.from, key.type, key.length, newest)?.ids).toBeOneOf([undefined, rest.map(({ to }) => to)]);
      expect(cache.newest(key.from, key.type, 'time', newest)).toBeOneOf([undefined, rest[0]?.time ?? null]);
    }
  }

  #truth(key: CacheKey, index: LogIndex): CacheValue {
    const graph = this.#history.graphs[Math.min(index, this.#history.entries.length)];
    if (graph === undefined) throw new Error(`no graph at ${index}`);
    return graph.value(key);
  }

  #keys(event: Event): CacheKey[] {
    return event.keys.map((pick) => keyOf(pick, this.#history));
  }
}

const types = [...socialDeclarations.associations.values()];

function keyOf(pick: number, history: History): CacheKey {
  const from = history.ids[pick % history.ids.length] ?? (1 as EntityId);
  const to = history.ids[(pick >>> 3) % history.ids.length] ?? (1 as EntityId);
  const fitting = types.filter((type) => type.fromType === history.graphs.at(-1)?.entity(from)?.type);
  const type = (fitting[pick % fitting.length] ?? types[pick % types.length])?.type ?? '';
  switch (pick % 6) {
    case 0:
      return { kind: 'entity', id: from };
    case 1:
      return {
        kind: 'unique',
        type: pick % 5 === 0 ? 'Photo' : 'User',
        key: ['a', 'b', 'c', 'd', 'é'][pick % 7] ?? 'nobody',
      };
    case 2:
      return { kind: 'association', from, type, to };
    case 3:
      return { kind: 'count', from, type };
    default:
      return { kind: 'list', from, type, length: 1 + (pick % 4) };
  }
}

test('what entries say that were only noted is answered when it is asked for', async () => {
  let recalled = 0;
  const sketches = fc.array(commandSketch, { minLength: 10, maxLength: 60, size: 'max' });
  const property = fc.property(
    sketches,
    fc.array(fc.nat(10_000), { minLength: 60, maxLength: 60 }),
    (commands, picks) => {
      const history = historyOf(commands);
      const cache = new GraphCache({ bytesMax: 1_000_000, horizon: 0 as LogIndex });
      for (const entry of history.entries) cache.note(logged(entry));
      const made = new Set(history.graphs.flatMap((graph) => [...graph.entities.keys()]));
      for (const key of picks.map((pick) => keyOf(pick, history))) {
        const answered = cache.valueAt(key);
        const truth = history.graphs.at(-1)?.value(key);
        // The log holds everything about entities that were created in it.
        if (key.kind === 'entity' && made.has(key.id)) expect(answered).toBeDefined();
        if (answered === undefined || truth === undefined) continue;
        assertTrue(key, answered.value, truth, answered.asOfIndex);
        recalled += 1;
      }
    },
  );
  await fc.assert(property, { numRuns: scaled(60) });
  if (isFullLength) expect(recalled).toBeGreaterThan(1_000);
});
