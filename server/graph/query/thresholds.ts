import { bound } from '../bound.ts';

/** The sizes at which the planner chooses another source. Tests replace them, to force each source. */
export const thresholds = {
  /** Up to this many entities are read and sorted one by one. A longer list gets indexes. */
  shortList: bound(32, { small: 1 }),
  /**
   * A list starts from the lists that a condition leads back to: at once if they are `few`, and up to `many` if its own order has failed.
   * For a search, that is when `few` more entities have failed its conditions than have met them.
   */
  few: bound(32, { small: 2 }),
  many: bound(1_000, { small: 8 }),
  /** Within a list, the entities that a condition leads back to are looked up if the list has this many times more. */
  listedPerLookup: bound(4, { small: 1 }),
  /** Otherwise up to this many of them are marked in the table of the list. */
  marked: bound(16_000, { small: 12 }),
  /** A search looks only among that many, too, if they are at most this share of its type. */
  searchedShare: 3 / 4,
  /** It splits the texts of its candidates into words, if that is less work than passing over this many rows of the index for each. */
  rowsPerSplit: bound(32, { small: 1 }),
  /** The most edges that are loaded of a list in its own order, or read of it at once. */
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
};

export type Thresholds = typeof thresholds;
