/**
 * An operation is run again if the graph changes under it. Some optimizations can cause that in every run, so later runs do without them. That is
 * why an operation ends.
 */

/** How often something is read before it fails with BUSY. */
export const runsMax = 8;

/** What the nth run of an operation may do. */
export function policyOf(nth: number): RunPolicy {
  return policies[Math.min(nth, runsMax)] ?? newPolicy(nth);
}

export type RunPolicy = Readonly<ReturnType<typeof newPolicy>>;

function newPolicy(nth: number) {
  return {
    /** If it had to wait, it is repeated so that its parts can be cached. */
    repeatsForParts: nth <= 1,
    /** If an index in memory changes under it, the next run still uses indexes. Otherwise the database answers, which can read the past. */
    retriesIndexes: nth <= 1,
    /** The same for an operation that has fetched nothing. Another run costs it far less than the database would. */
    retriesInMemory: nth <= 3,
    /** It may loop over a list although the cache lacks a part of the graph. Each loop may miss another value. */
    triesLoops: nth <= 1,
    /** It may make an answer for other people too. That reads more values, each of which may be missing. */
    sharesAnswer: nth <= 2,
    /** If it exceeds the limit on look-ups while it loads values, it is repeated. A warm cache takes fewer. */
    excusesLookups: nth <= 3,
    /** A list may spare its entities their own check of the rules. Whether it does depends on what is in memory, so each run may miss other values. */
    skipsChecks: nth <= 5,
    isLast: nth >= runsMax,
  };
}

const policies = Array.from({ length: runsMax + 1 }, (_, nth) => newPolicy(nth));
