import { BriefMap } from '#consensus/collections/brief-map.ts';
import { lengthOfKey, type CacheKey, type CacheValue } from '#server/graph/cache-key.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { KeyMap } from '#server/graph/key-map.ts';
import { SharedDemand, withoutDeadline, type Demand } from './demand.ts';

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

/** One fetch. */
interface Flight extends PromiseWithResolvers<Fetched> {
  readonly keys: CacheKey[];
  readonly demand: SharedDemand;
}

/** The position of a key in a fetch. */
interface Seat {
  readonly flight: Flight;
  readonly position: number;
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
  readonly #seats = new KeyMap<Seat>();
  readonly #flights = new BriefMap<number, Flight>();
  #started = 0;

  constructor(options: { readonly fetch: Fetch }) {
    this.#fetch = options.fetch;
  }

  get size(): number {
    return this.#seats.size;
  }

  /**
   * Values with their indexes, none below `min`, in the order of the keys. Rejects with the error of the fetch or of `failAll`, or with BUSY
   * after `roundsMax` answers that did not suffice.
   */
  async load(keys: readonly CacheKey[], min: LogIndex, demand = withoutDeadline): Promise<Loaded> {
    const values: CacheValue[] = [];
    const asOfIndexes: LogIndex[] = [];
    let missing = keys.map((_, nth) => nth);
    for (let round = 0; missing.length > 0; round++) {
      if (round === roundsMax)
        throw new GraphError('BUSY', `${missing.length} values were not fresh enough ${roundsMax} times in a row`);
      const seats = this.#joinOrStart(round === 0 ? keys : missing.flatMap((nth) => keys[nth] ?? []), min, demand);
      const flights = [...new Set(seats.map(({ flight }) => flight))];
      for (const flight of flights) flight.demand.add(demand);
      const landed = await Promise.all(flights.map(({ promise }) => promise));
      missing = missing.filter((nth, at) => {
        const seat = seats[at];
        const fetched = seat && landed[flights.indexOf(seat.flight)];
        const value = seat && fetched?.values[seat.position];
        assert(seat !== undefined && fetched !== undefined && value !== undefined, 'a flight landed without its value');
        if (fetched.asOfIndex < min || !isLongEnough(value, seat.flight.keys[seat.position], keys[nth])) return true;
        values[nth] = value;
        asOfIndexes[nth] = fetched.asOfIndex;
        return false;
      });
    }
    return { values, asOfIndexes };
  }

  /** For when the leader changed and the source must not be used any more: every flight fails, and late answers are ignored. */
  failAll(error: Error): void {
    for (const [number] of this.#flights) this.#end(number)?.reject(error);
  }

  #joinOrStart(keys: readonly CacheKey[], min: LogIndex, demand: Demand): Seat[] {
    const flight: Flight = { ...Promise.withResolvers<Fetched>(), keys: [], demand: new SharedDemand().add(demand) };
    const seats = keys.map((key) => {
      let seat = this.#seats.get(key);
      if (seat === undefined) this.#seats.set(key, (seat = { flight, position: flight.keys.push(key) - 1 }));
      else if (seat.flight === flight && lengthOfKey(flight.keys[seat.position]) < lengthOfKey(key))
        flight.keys[seat.position] = key;
      return seat;
    });
    if (flight.keys.length > 0) this.#start(flight, min);
    return seats;
  }

  #start(flight: Flight, min: LogIndex): void {
    const number = ++this.#started;
    this.#flights.set(number, flight);
    const fetch = async (): Promise<Fetched> => this.#fetch(flight.keys, min, flight.demand);
    fetch().then(
      (answer) => this.#end(number)?.resolve(answer),
      (error: unknown) => this.#end(number)?.reject(error),
    );
  }

  /** Frees the keys before their callers continue, so that these can start the next flight. Undefined: it has ended already. */
  #end(number: number): Flight | undefined {
    const flight = this.#flights.delete(number);
    for (const key of flight?.keys ?? []) this.#seats.delete(key);
    return flight;
  }
}

function isLongEnough(value: CacheValue, fetched: CacheKey | undefined, wanted: CacheKey | undefined): boolean {
  if (value.kind !== 'list' || value.prefix.complete) return true;
  return Math.max(lengthOfKey(fetched), value.prefix.edges.length) >= lengthOfKey(wanted);
}
