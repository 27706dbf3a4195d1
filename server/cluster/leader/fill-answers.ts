import { fillWeightMax, weightOf, type CacheKey } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { nextTick } from '../clock.ts';
import type { NodeCore } from '../node-core.ts';
import { readFillRequest, sentFillAnswer, type SentFillAnswer } from '../protocol/fill-protocol.ts';
import { behind, type FetchCost, type FetchOptions, type Fills } from '../read-view/fills.ts';
import { PinnedValues } from '../read-view/pinned-values.ts';

interface FillAnswersOptions extends Pick<NodeCore, 'cache' | 'clock' | 'raftStatus' | 'progress'> {
  readonly fills: Pick<Fills, 'load' | 'query'>;
}

/** Rounds of loading. Loaded values become too old only if the log jumps, so a second round is enough; three is the bound. */
const roundsMax = 3;

/** The leader's side of a fill. It answers from its cache, and from the database what the cache lacks; all values are true at one index. */
export class FillAnswers {
  readonly #options: FillAnswersOptions;
  /** Answers share a macrotask until they have `fillWeightMax` keys and edges together. */
  #tick = { begins: Promise.resolve(), weight: 0 };

  constructor(options: FillAnswersOptions) {
    this.#options = options;
  }

  async answer(payload: unknown): Promise<SentFillAnswer> {
    const { raftStatus, clock, progress, fills, cache } = this.#options;
    const request = readFillRequest(payload);
    const { client, keys, queries, min, waitMs, isBackground } = request;
    if (raftStatus.now.role !== 'leader') throw new GraphError('NO_LEADER', 'this node is not the leader');
    const deadline = clock.monotonicMs() + waitMs;
    const cost: FetchCost = { leaderFetches: 0, databaseFetches: 0 };
    await progress.whenApplied(min, deadline);
    const weight = keys.reduce((sum, key) => sum + weightOf(key), 0);
    await this.#tickFor(weight);
    const pinned = new PinnedValues(cache);
    const [asked, isLoaded] = await Promise.all([
      fills.query(queries, { client, min, deadline, isBackground, cost }),
      this.#loadMissing(pinned, keys, { client, min, deadline, isBackground, cost }),
    ]);
    if (isLoaded) await this.#tickFor(weight);
    // From here to the return nothing waits, so all values are true at the applied index.
    const values = keys.map((key) => pinned.valueOf(key)).filter((value) => value !== undefined);
    if (values.length < keys.length) throw behind();
    const answer = {
      values,
      asOfIndex: cache.appliedIndex,
      results: asked.results,
      resultsAsOfIndex: asked.asOfIndex,
      statements: cost.databaseFetches,
    };
    return sentFillAnswer(answer);
  }

  /** A large read is asked for in many portions, and several nodes may ask at once. Together they would hold up the event loop. */
  #tickFor(weight: number): Promise<void> {
    const { clock } = this.#options;
    const { begins } = this.#tick;
    if (this.#tick.weight > 0 && this.#tick.weight + weight > fillWeightMax)
      this.#tick = { begins: begins.then(() => nextTick(clock)), weight: 0 };
    this.#tick.weight += weight;
    return this.#tick.begins;
  }

  /** Resolves to false if all of them were known. */
  async #loadMissing(pinned: PinnedValues, keys: readonly CacheKey[], options: FetchOptions): Promise<boolean> {
    const { fills, cache } = this.#options;
    for (let round = 0; round < roundsMax; round++) {
      const known = keys.map((key) => ({ key, value: pinned.valueOf(key) }));
      const missing = known.flatMap(({ key, value }) => (value === undefined ? [key] : []));
      if (missing.length === 0) return round > 0;
      // What is loaded may push the others out of the cache.
      for (const { key, value } of round === 0 ? known : [])
        if (value !== undefined) pinned.pin(key, value, cache.appliedIndex);
      const min = Math.max(options.min, cache.tail.horizon) as LogIndex;
      await fills.load(pinned, missing, { ...options, min });
    }
    return true;
  }
}
