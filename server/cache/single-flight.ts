import { BriefMap } from '#consensus/collections/brief-map.ts';
import { cacheKeyText, type CacheKey, type CacheValue } from '#server/graph/cache-key.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { SharedDemand, withoutDeadline, type Demand } from './demand.ts';
import type { ValueAsOf } from './graph-cache.ts';

/** Values in the order of the keys, all true at `asOfIndex`. */
export interface Fetched {
  readonly asOfIndex: LogIndex;
  readonly values: readonly CacheValue[];
}

/** Asks the next level: the leader, or the database. The `asOfIndex` must be at least `min`. `demand` grows when further callers join. */
export type Fetch = (keys: readonly CacheKey[], min: LogIndex, demand: Demand) => Promise<Fetched>;

/** Values and indexes in the order of the keys. Different fetches may have brought them, so each value has its own `asOfIndex`. */
export interface Loaded {
  readonly values: readonly CacheValue[];
  readonly asOfIndexes: readonly LogIndex[];
}

interface Flight {
  /** For a list: the length of the prefix that was asked for; else 0. */
  readonly length: number;
  readonly position: number;
  /** The answer to the fetch, which all of its keys share. */
  readonly fetched: PromiseWithResolvers<Fetched>;
  readonly demand: SharedDemand;
}

/** The most fetches that one call waits for: while the `asOfIndex` of an answer is too old, it joins or starts the next one. */
const roundsMax = 8;

/**
 * Fetches values, with at most one fetch under way for each key. A caller that wants a key under way waits for that fetch. The key is
 * fetched again only if the answer has too old an `asOfIndex`, or too short a prefix. The new keys of one call go into one fetch. Nothing is kept
 * after the answer, so memory is bounded by the keys that callers wait for.
 */
export class SingleFlight {
  readonly #fetch: Fetch;
  readonly #flights = new BriefMap<string, Flight>();

  constructor(options: { readonly fetch: Fetch }) {
    this.#fetch = options.fetch;
  }

  get size(): number {
    return this.#flights.size;
  }

  /**
   * Values with their indexes, none below `min`, in the order of the keys. Rejects with the error of the fetch or of `failAll`, or with BUSY
   * after `roundsMax` answers that did not suffice.
   */
  async load(keys: readonly CacheKey[], min: LogIndex, demand = withoutDeadline): Promise<Loaded> {
    const values: CacheValue[] = [];
    const asOfIndexes: LogIndex[] = [];
    let missing = keys.map((key, position) => ({ key, position }));
    for (let round = 0; missing.length > 0; round++) {
      if (round === roundsMax) {
        throw new GraphError('BUSY', `${missing.length} values were not fresh enough ${roundsMax} times in a row`);
      }
      const flights = this.#joinOrStart(
        missing.map(({ key }) => key),
        min,
        demand,
      );
      const fetches = [...new Set(flights.map(({ fetched }) => fetched))];
      const landed = await Promise.all(fetches.map(({ promise }) => promise));
      missing = missing.filter(({ key, position }, nth) => {
        const flight = flights[nth];
        const { value, asOfIndex, length } = valueOf(flight, flight && landed[fetches.indexOf(flight.fetched)]);
        if (asOfIndex < min || !isLongEnough(key, value, length)) return true;
        values[position] = value;
        asOfIndexes[position] = asOfIndex;
        return false;
      });
    }
    return { values, asOfIndexes };
  }

  /** For when the leader changed and the source must not be used any more: every flight fails, and late answers are ignored. */
  failAll(error: Error): void {
    const flights = [...this.#flights].map(([, flight]) => flight);
    this.#flights.clear();
    for (const { fetched } of flights) fetched.reject(error);
  }

  #joinOrStart(keys: readonly CacheKey[], min: LogIndex, demand: Demand): Flight[] {
    const starting = new Map<string, CacheKey>();
    const texts = keys.map((key) => {
      const text = cacheKeyText(key);
      const other = starting.get(text);
      if (other === undefined ? this.#flights.get(text) === undefined : lengthOf(other) < lengthOf(key))
        starting.set(text, key);
      return text;
    });
    if (starting.size > 0) this.#start(starting, min, new SharedDemand().add(demand));
    return texts.map((text) => {
      const flight = this.#flights.get(text);
      assert(flight !== undefined, 'a flight was not started');
      flight.demand.add(demand);
      return flight;
    });
  }

  #start(keys: ReadonlyMap<string, CacheKey>, min: LogIndex, demand: SharedDemand): void {
    const fetched = Promise.withResolvers<Fetched>();
    // Callers that wait get the error. If there are none left, it must not count as an unhandled rejection.
    fetched.promise.catch(() => undefined);
    const texts = [...keys.keys()];
    [...keys.values()].forEach((key, position) => {
      this.#flights.set(texts[position] ?? '', { length: lengthOf(key), position, fetched, demand });
    });
    // The flights are removed before their callers continue, so that these can start the next ones.
    const end = (): void => {
      for (const text of texts) if (this.#flights.get(text)?.fetched === fetched) this.#flights.delete(text);
    };
    const land = (answer: Fetched): void => {
      end();
      fetched.resolve(answer);
    };
    const fail = (error: unknown): void => {
      end();
      fetched.reject(error);
    };
    try {
      this.#fetch([...keys.values()], min, demand).then(land, fail);
    } catch (error) {
      fail(error);
      throw error;
    }
  }
}

function valueOf(flight: Flight | undefined, fetched: Fetched | undefined): ValueAsOf & { readonly length: number } {
  const value = fetched?.values[flight?.position ?? -1];
  assert(value !== undefined && fetched !== undefined && flight !== undefined, 'a flight landed without its value');
  return { value, asOfIndex: fetched.asOfIndex, length: flight.length };
}

function isLongEnough(key: CacheKey, value: CacheValue, length: number): boolean {
  if (key.kind !== 'list' || value.kind !== 'list') return true;
  return length >= key.length || value.prefix.complete || value.prefix.edges.length >= key.length;
}

function lengthOf(key: CacheKey): number {
  return key.kind === 'list' ? key.length : 0;
}
