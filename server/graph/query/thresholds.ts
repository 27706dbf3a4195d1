import { bound } from '../bound.ts';

/** The sizes at which the planner chooses another source. Tests replace them, to force each source. */
export const thresholds = {
  /** Up to this many entities are read and sorted one by one. A longer list gets indexes. */
  shortList: bound(32, { small: 1 }),
  /** A list starts from the lists that a condition leads back to: at once if they are `few`, and up to `many` if its own order has failed. */
  few: bound(32, { small: 2 }),
  many: bound(1_000, { small: 8 }),
  /** Within a list, the entities that a condition leads back to are looked up if the list has this many times more. */
  listedPerLookup: bound(4, { small: 1 }),
  /** Otherwise up to this many of them are marked in the table of the list. */
  marked: bound(16_000, { small: 12 }),
  /** A search looks only among that many, too, if they are at most this share of its type. */
  searchedShare: 3 / 4,
  /** It starts from `few` lists at once, and from `many` when this many more entities have failed its conditions than have met them. */
  failedChecks: bound(32, { small: 2 }),
  /** It splits the texts of its candidates into words, if that is less work than passing over this many rows of the index for each. */
  rowsPerSplit: bound(32, { small: 1 }),
  /** This many edges are read of a list in its own order, before an index is. */
  edges: bound(2_000, { small: 6 }),
  /** Reading and sorting an entity costs as much as passing over this many rows of an index. */
  rowsPerSorted: 20,
  /** An equality gets its own index if its type has more than `largeType` entities, and at most `keyedShare` of them meet it. */
  largeType: bound(1_000, { small: 12 }),
  keyedShare: 1 / 16,
  /** It gets none if the type has this many indexes already. So they do not multiply with the filters. */
  keyedIndexes: bound(12, { small: 2 }),
  /** A larger type gets no table. */
  tableRows: bound(200_000, { small: 24 }),
  /** A longer list gets no index of its entities, since dropping one takes a step for each of them. */
  listRows: 50_000,
  /** Without a table, the key of an index has up to this many compared properties, and a query reads up to this many of its groups. */
  keyedProperties: 3,
  keyedGroups: 128,
  /** Without a whole cache, this many entities are loaded for the head of a type. */
  head: bound(500, { small: 6 }),
  /** A page along a path takes this many entries from indexes. Beyond them, most are hidden or fail other conditions. */
  pathEntries: bound(2_000, { small: 40 }),
};

export type Thresholds = typeof thresholds;

/** The sizes at which the loop of a field leaves a list to the planner. */
export const loopThresholds = {
  /** The most look-ups for one list, and for all lists of a run. */
  lookups: bound(4_000, { small: 60 }),
  lookupsOfRun: 400_000,
  /** How often the loop of one list waits for values that it has missed. */
  waits: bound(6, { small: 2 }),
  /** The most entries of a long list that are found from the client, and then checked one by one. */
  named: bound(256, { small: 3 }),
  /** The longest list whose ids are checked against a set of the client, or counted under rules. */
  intersected: bound(1_024, { small: 5 }),
  counted: bound(256, { small: 3 }),
  /** From this length on, what all clients read of each entry is cached between requests. */
  shared: bound(8, { small: 1 }),
  /** The head of a long list is read while one of this many entries matches. */
  sparseness: 4,
};

/** The sizes at which the rules that are left of a list become conditions of a query, instead of being checked entry by entry. */
export const ruleThresholds = {
  /** The most entries of a list that are checked. */
  checked: bound(10_000, { small: 8 }),
  /** In shorter lists, no query looks for the visible entries. */
  longList: bound(1_000, { small: 1 }),
  /** A list of up to this many edges is read even if a rule names the visible ones. Once it is cached, it answers for all clients. */
  namedHead: bound(16, { small: 1 }),
  /** A list of up to this many entries gets no index for its count. */
  unindexedCount: bound(64, { small: 1 }),
  /** Up to this many, one query counts it. In a longer one, the public entities and the exceptions are counted apart. */
  unsplitCount: bound(256, { small: 2 }),
  /** The checks for the counts of one operation may take about this many look-ups. */
  countLookups: 50_000,
  /** For a page of a query, this many times its length is checked at most. That is enough unless most entities are hidden. */
  headFactor: 4,
  /** An index in memory is cheap to ask again, so it is asked for only this many times as much as is needed. */
  spareFactor: 1.4,
  /** If fewer than one in this many entries are visible, reading on is not worth it. */
  sparseness: 10,
};
